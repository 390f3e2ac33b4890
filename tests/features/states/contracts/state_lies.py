"""The lies against `States` and its modules."""

from unittest.mock import patch

from outcry.features.states.settlement.connection import COIN
from outcry.features.states.types.slots import Slot, Target
from outcry.primitives.bn254.field import ORDER
from tests.features.states.contracts.machines import ALICE, BOB, OPERATOR, Refused
from tests.features.states.contracts.rig import (
    FEE_MAX,
    FUNDS,
    A,
    B,
    RigBlock,
    credit,
    points,
    without_grace,
)
from tests.features.states.contracts.switches import NO_GAIN, gained, lie
from tests.features.states.world import DAY, ETH, USD, forged_proof

NOT_STATES, NOT_ACCOUNTS = "not the state's owner", "not the account's owner"
NEXT_ENTRY, NEXT_TOKEN = 6, 3

# ---- states


@lie(NOT_STATES)
@lie("close: self._check_owner", NOT_STATES)
def a_stranger_closes(rig):
    rig.states.close(1, by=BOB)


@lie("list_token: self._check_owner", NOT_STATES)
def a_stranger_lists(rig):
    rig.registry.register(COIN, 1)
    rig.states.list_token(1, 4, by=BOB)


@lie("set_fee: self._check_owner", NOT_STATES)
def a_stranger_sets_the_fee(rig):
    rig.states.set_fee(1, 1, by=BOB)


@lie("set_sharing: self._check_owner", NOT_STATES)
def a_stranger_consents_to_sharing(rig):
    rig.states.set_sharing(1, 2, True, by=BOB)


@lie("fee above maximum")
def the_owner_makes_exits_dearer(rig):
    rig.states.set_fee(1, FEE_MAX + 1)


@lie("maximum fee above 0.02 coins")
def a_state_is_registered_that_nobody_could_afford_to_leave(rig):
    terms = rig.states.states(1)[0]
    rig.states.register_state((*terms[:3], 10**24), terms[0])


@lie("token not registered")
def a_token_is_listed_before_it_is_known(rig):
    rig.states.list_token(1, 4)


@lie("token listed")
@lie("add_token: self.ids", "token listed")
def a_token_is_listed_twice(rig):
    rig.register(tokens=[USD, USD])


@lie("no such entry")
def an_entry_that_nobody_made_is_overdue(rig):
    rig = without_grace(rig)
    rig.states.close_overdue(1, NEXT_ENTRY)


@lie("entry is final")
def a_served_entry_is_overdue(rig):
    rig = without_grace(rig)
    rig.wait(2 * DAY)
    rig.states.close_overdue(1, NEXT_ENTRY - 1)


@lie("entry not overdue")
def an_entry_is_overdue_a_second_early(rig):
    rig = without_grace(rig)
    rig.states.rekey(1, A, 0, by=ALICE)
    rig.wait(DAY)
    rig.states.close_overdue(1, NEXT_ENTRY)


# ---- accounts and the inbox


@lie("no such state")
def a_stranger_takes_the_fee_account_of_the_next_state(rig):
    rig.states.open(3, 0, 0, 0, by=BOB)


@lie("too many accounts")
def an_accounts_number_overflows_into_the_kind(rig, one):
    storage = rig.evm.state
    with patch.object(storage, "get_storage", wraps=storage.get_storage) as reads:
        accounts = rig.states.states(1)[2]
    for read in reads.call_args_list:
        if storage.get_storage(**read.kwargs) == accounts:
            storage.set_storage(**read.kwargs, value=2**24)
    one.open(BOB)


@lie("_add_account: self.states", NO_GAIN)
def a_newcomer_takes_the_last_account(one):
    gained(one.open(ALICE) == one.open(BOB))


@lie("_enter: self.states", NO_GAIN)
def an_entry_replaces_the_last_one(rig):
    rig.states.deposit(1, A, ALICE, USD, 5)
    rig.states.rekey(1, B, 0, by=BOB)
    gained(Slot.of(rig.states.entries(1, NEXT_ENTRY)).account == B)


@lie("wrong signature")
@lie("open_for: signatures.check", "wrong signature")
def a_stranger_chooses_an_owners_key(one):
    one.open_for(ALICE, BOB)


@lie("no signer")
def a_malformed_signature_is_that_of_address_zero(rig):
    rig.states.open_for(1, bytes(20), 7, 2**32, (0, bytes(32), bytes(32)))


@lie("signature expired")
def an_account_is_opened_late(rig, one):
    one.open_for(ALICE, ALICE, rig.evm.now - 1)


@lie("open_for: self.nonces", "wrong signature")
def one_signature_opens_two_accounts(one):
    one.open_for(ALICE, ALICE)
    one.open_for(ALICE, ALICE)


@lie(NOT_ACCOUNTS)
def a_deposit_overflows_into_an_entry_that_no_slot_fits(rig):
    rig.states.deposit(1, 2**30, bytes(20), USD, 1)


@lie("deposit: self._check_account", NOT_ACCOUNTS)
def a_deposit_goes_to_another_owner(rig):
    rig.states.deposit(1, B, ALICE, USD, 1)


@lie(f"{NOT_ACCOUNTS} (2)")
@lie("rekey: self._check_account", NOT_ACCOUNTS)
def a_stranger_replaces_a_key(rig):
    rig.states.rekey(1, A, 7)


@lie("force_withdrawal: self._check_account", NOT_ACCOUNTS)
def a_stranger_empties_an_account(rig):
    rig.states.force_withdrawal(1, A, USD)


@lie("register_order: self._check_account", NOT_ACCOUNTS)
def a_stranger_registers_an_order(rig, one):
    rig.states.register_order(*one.registration(one.order(least=0)))


@lie("key is no scalar")
def a_key_cannot_be_hashed(rig):
    rig.states.rekey(1, A, ORDER, by=ALICE)


@lie("state closed")
def a_closed_state_takes_a_deposit(rig):
    rig.states.close(1)
    rig.states.deposit(1, A, ALICE, USD, 1)


@lie("state full")
def a_balance_outgrows_a_forced_withdrawal(rig):
    rig.states.deposit(1, A, ALICE, USD, 2**63 - FUNDS)


@lie("too little coin")
def a_deposit_of_the_coin_is_not_paid(rig):
    rig.states.deposit(1, A, ALICE, ETH, 10, value=9)


@lie("pull: signatures.check", "wrong signature")
def a_stranger_pulls_from_a_wallet(one):
    one.pull(one.order(), BOB)


@lie("order expired")
def funds_are_pulled_late(rig, one):
    one.pull(one.order(until=rig.evm.now - 1))


@lie("order registered")
@lie("_register_order: self.orders", "order registered")
def funds_are_pulled_twice(one, order_hash=None):
    order = one.order()
    one.pull(order, order_hash=order_hash)
    one.pull(order, order_hash=order_hash)


@lie("hash is no scalar")
def a_pull_leaves_no_trace(one):
    funds_are_pulled_twice(one, order_hash=0)


@lie("hash is no scalar (2)")
def an_order_has_a_second_hash(one):
    order = one.order()
    one.pull(order, order_hash=order.hash(one.domain) + ORDER)


@lie("coin cannot be pulled")
def an_owner_gets_what_the_sender_of_a_pull_offered_as_the_fee(rig, one):
    one.pull(one.order(sells=ETH, most=FEE_MAX), value=FEE_MAX)
    assert rig.states.held(1, ETH) == FUNDS + FEE_MAX


# ---- payments


def crooked(rig, one, mode):
    """List a token of which the state holds 10 units before it begins to cheat."""
    token = rig.deploy("CrookedToken", 100)
    one.list(token)
    rig.states.deposit(1, A, ALICE, NEXT_TOKEN, 10)
    token.behave(mode)


@lie("other amount taken")
def a_token_delivers_less(rig, one):
    crooked(rig, one, mode=1)
    rig.states.deposit(1, A, ALICE, NEXT_TOKEN, 10)


@lie("other amount paid")
def a_payment_that_the_token_declines_counts(rig, one):
    crooked(rig, one, mode=2)
    rig.states.close(1)
    rig.states.refund(1, NEXT_ENTRY)


@lie("other payouts")
def a_payout_is_made_up(rig):
    rig.states.claim(1, 1, [credit(0, USD, FUNDS).slot.word], [0])


@lie("claim: self.claimed", NO_GAIN)
def a_payout_is_claimed_twice(rig, one):
    one.settle(one.withdrawal()).claim(0, 0)
    gained(rig.states.held(1, USD) < FUNDS - 10)


@lie("more than the state holds")
@lie("release: self.held", "more than the state holds")
def a_forger_in_one_state_takes_the_money_of_another(one):
    slots = [one.filled(most=units, least=units, target=Target.WALLET) for units in (FUNDS, 1)]
    RigBlock(one, one.build(*slots).block).commit().prove().claim()


@lie("state not closed")
def a_balance_leaves_and_stays(one):
    one.exit()


@lie("blocks not final")
def a_balance_leaves_and_is_withdrawn_too(rig, one):
    rig.states.deposit(1, B, BOB, USD, FUNDS)
    call, block = one.exit_call(), one.commit(one.withdrawal())
    rig.states.close(1)
    rig.states.exit(*call)
    block.prove().claim()


@lie("exited")
@lie("exit: self.has_exited", "exited")
def a_balance_leaves_twice(rig, one):
    rig.states.deposit(1, B, BOB, USD, FUNDS)
    rig.states.close(1)
    one.exit()
    one.exit()


@lie("wrong exit path")
def a_balance_leaves_to_another_account(rig, one):
    rig.states.close(1)
    rig.states.exit(1, B << 8, *one.exit_call()[2:])


@lie("place outside the tree")
def a_balance_leaves_again_from_a_place_with_more_bits(rig, one):
    rig.states.deposit(1, B, BOB, USD, FUNDS)
    rig.states.close(1)
    one.exit()
    _, place, units, path = one.exit_call()
    rig.states.exit(1, place + 2**64, units, path)
    assert rig.states.held(1, USD) == 0


@lie("units above any balance")
def a_path_holds_for_units_that_are_larger_by_the_fields_order(rig, one):
    rig.states.close(1)
    _, place, _, path = one.exit_call(A, ETH)
    try:
        rig.states.exit(1, place, ORDER, path)
    except Refused as refusal:
        if str(refusal) != "more than the state holds":  # a richer state would pay
            raise


@lie("no scalar")
def a_proof_holds_for_a_second_claim(rig):
    proof = points(forged_proof(rig.keys.small, [1, 2, 3]))
    assert rig.verifier.holds(1, [[1, 2 + ORDER, 3]], [proof])


@lie("deposit is final")
def a_credited_deposit_is_refunded(rig):
    rig.states.close(1)
    rig.states.refund(1, NEXT_ENTRY - 1)


@lie("refund: self.entries", NO_GAIN)
def a_deposit_is_refunded_twice(rig):
    rig.states.deposit(1, B, BOB, USD, 10)
    rig.states.close(1)
    rig.states.refund(1, NEXT_ENTRY)
    rig.states.refund(1, NEXT_ENTRY)
    gained(rig.states.held(1, USD) < FUNDS)


@lie("pay_inbox_fees: self.inbox_fees", NO_GAIN)
def inbox_fees_are_paid_twice(rig):
    rig.states.set_fee(1, 5)
    rig.states.rekey(1, A, 0, by=ALICE, value=5)
    rig.states.pay_inbox_fees(OPERATOR)
    rig.states.pay_inbox_fees(OPERATOR)
    gained(rig.wallet(rig.states.address)[ETH] < 2 * FUNDS)
