"""What a proven state can do, through circuit and contracts."""

from copy import deepcopy

import eth_abi
import pytest

from outcry.features.states.settlement.connection import COIN
from outcry.features.states.types.slots import Target
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.evm.anchors import keccak
from outcry.privacy.circuit import Untrue
from tests.features.states.contracts.machines import ALICE, BOB, CAROL, OPERATOR, Refused
from tests.features.states.contracts.rig import (
    BOND,
    BURNT,
    FEE_MAX,
    FUNDS,
    STATE_FEE,
    TOKEN_FEE,
    WALLET,
    A,
    B,
    C,
    RigState,
    credit,
    relay,
)
from tests.features.states.world import DAY, ETH, USD, XOM

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("state-contracts")]


def test_a_ring_of_three_orders_is_settled_across_pieces(one):
    ring = (A, USD, XOM, 30, 20), (B, XOM, ETH, 20, 10), (C, ETH, USD, 10, 30)
    assert one.settle(*(one.filled(*terms) for terms in ring), size=2).payouts == []
    assert [*map(one.balances, (A, B, C))] == [[970, 20, 0], [0, 980, 10], [30, 0, 990]]


def test_an_order_is_filled_in_parts_up_to_its_size(one):
    order = one.order()
    one.settle(one.fill(order, 6, 6))
    one.settle(one.fill(order, 4, 4))
    with pytest.raises(Untrue, match="overfilled"):
        one.settle(one.fill(order, 1, 1))


def test_all_or_none_is_filled_only_whole(one):
    one.settle(one.filled(whole=1))
    with pytest.raises(Untrue, match="all or none"):
        one.settle(one.fill(one.order(whole=1), 9, 9))


@pytest.mark.parametrize(("wait_s", "guard"), [(0, "has begun"), (2, "not expired")])
def test_an_order_holds_only_between_its_times(rig, one, wait_s, guard):
    slot = one.filled(since=rig.evm.now + 1, until=rig.evm.now + 1)
    rig.wait(wait_s)
    one.settle(one.filled(since=rig.evm.now, until=rig.evm.now))
    with pytest.raises(Untrue, match=guard):
        one.settle(slot)


def test_a_transfer_reaches_its_payee(one):
    one.settle(one.filled(target=Target.PAYEE, other=B), credit(B, USD, 10))
    assert [one.balances(A)[USD], one.balances(B)[USD]] == [FUNDS - 10, 10]


@pytest.mark.parametrize("is_paid_out", [False, True])
@pytest.mark.parametrize("is_pulled", [False, True])
def test_a_trade_goes_from_account_or_wallet_to_account_or_wallet(rig, one, is_pulled, is_paid_out):
    order = one.order(A, USD, XOM, 30, 20, target=Target.WALLET if is_paid_out else Target.OWN)
    if is_pulled:
        one.pull(order)
    slot = one.registered(order) if is_pulled else one.fill(order)
    one.settle(*one.inbox(), slot, one.filled(B, XOM, USD, 20, 30)).claim()
    pulled, paid = 30 * is_pulled, 20 * is_paid_out
    assert rig.wallet(ALICE)[:2] == [WALLET - 2 * FUNDS - pulled, WALLET + paid]
    assert one.balances(A) == [FUNDS - 30 + pulled, 20 - paid, 0]


def test_the_coin_is_deposited_and_withdrawn(rig, one):
    before = rig.wallet(BOB)[ETH]
    rig.states.deposit(1, B, BOB, ETH, 30, by=BOB, value=30)
    one.settle(*one.inbox(), one.filled(B, ETH, ETH, target=Target.WALLET)).claim()
    assert (rig.wallet(BOB)[ETH], one.balances(B)[ETH]) == (before - 20, 20)


def test_anybody_opens_an_account_with_its_owners_signature(rig, one):
    one.open_for(BOB, BOB)
    one.settle(*one.inbox())
    assert (rig.states.owners(1, 4), one.ledger.account(4).key) == ("0x" + BOB.hex(), 7)


def test_an_entry_costs_the_owners_fee_and_the_rest_comes_back(rig):
    before = [rig.wallet(owner)[ETH] for owner in (ALICE, OPERATOR)]
    rig.states.set_fee(1, 7)
    rig.states.force_withdrawal(1, A, USD, by=ALICE, value=FEE_MAX)
    rig.states.pay_inbox_fees(OPERATOR, by=BOB)
    assert [rig.wallet(ALICE)[ETH] + 7, rig.wallet(OPERATOR)[ETH] - 7] == before


def test_blocks_of_both_sizes_are_proved_in_any_order(rig, one):
    blocks = [one.commit(one.withdrawal(), size=size) for size in (1, 2, 1)]
    for index, final in (2, 1), (0, 2), (1, 4):
        blocks[index].prove()
        assert rig.blocks.final(1) == final


def test_a_revert_drops_proved_blocks_too_and_their_entries_wait_again(rig, one):
    rig.states.deposit(1, A, ALICE, USD, 5)
    first = one.commit(*one.inbox())
    one.settle(one.withdrawal())
    one.revert()
    assert [rig.blocks.owed(BOB), rig.blocks.owed(BURNT)] == [BOND // 10, BOND * 9 // 10]
    rig.blocks.post_bond(1)
    one.ledger = deepcopy(rig.two.ledger)
    one.settle(first.pieces[0].slots[0][0])
    assert (rig.blocks.final(1), one.balances(A)[USD]) == (2, FUNDS + 5)


def test_a_better_tier_burns_less_for_a_year(rig, one):
    rig.registry.upgrade(rig.usd.address, 3)
    for burnt in 30, 30 + 50:
        one.settle(one.filled(most=100, least=0)).claim()
        assert rig.usd.balanceOf(rig.burner.address) == burnt
        rig.wait(365 * DAY)


def test_the_burner_sells_its_share_for_stake_tokens_that_are_burnt(rig, one):
    one.settle(one.filled(C, ETH, ETH, 100, 0)).claim()
    rig.burner.start(COIN)
    rig.wait(DAY)
    price, burnt, (usd, xom, eth) = (
        rig.burner.price(COIN),
        rig.xom.balanceOf(BURNT),
        rig.wallet(BOB),
    )
    rig.burner.buy(COIN, 30, price, by=BOB)
    assert rig.wallet(BOB) == [usd, xom - price, eth + 30]
    assert rig.xom.balanceOf(BURNT) == burnt + price


def test_credits_share_what_the_burning_leaves_of_a_fee(rig, one):
    one.settle(one.filled(most=100, least=0), credit(B, USD, 20)).claim()
    assert (one.balances(B)[USD], rig.usd.balanceOf(OPERATOR)) == (20, WALLET + 30)
    with pytest.raises(Refused, match="money out of nothing"):
        one.commit(one.filled(most=100, least=0), credit(B, USD, 51))


def test_two_authors_sign_a_ring_with_their_next_nonce_or_none(one):
    orders = one.order(A, USD, XOM, other=C), one.order(B, XOM, USD, other=A)
    ring = [one.fill(order, 2, 2) for order in orders]
    without_nonce = one.run(ring, author=A, signer=ALICE)
    for nonce in 1, 2:
        one.settle(*ring, runs=[one.run(ring, nonce), without_nonce])
    with pytest.raises(Refused, match="wrong nonce"):
        one.commit(*ring, runs=[one.run(ring, 4), without_nonce])


def test_a_revert_does_not_give_an_authors_nonce_back(rig, one):
    slot = one.filled(other=C)
    one.commit(slot, runs=[one.run([slot], nonce=1)])
    one.revert()
    assert rig.blocks.author_nonces(1, C) == 1


def test_a_contract_owns_an_account_and_trades_by_registration(rig, one):
    owner, order = rig.deploy("Puppet"), one.order(4, USD, ETH, target=Target.WALLET)
    relay(owner, rig.states, "open", (1, 0, 0, 0))
    rig.states.deposit(1, 4, owner.address, USD, 10)
    relay(owner, rig.states, "register_order", one.registration(order))
    one.settle(*one.inbox(), one.registered(order), one.filled(C, ETH, USD)).claim()
    assert rig.wallet(owner.address) == [0, 0, 10]


@pytest.mark.parametrize(
    ("higher", "guard"), [({"fence": 1}, "fence"), ({"number": 1_025}, "newer")]
)
def test_an_order_of_nothing_with_a_higher_fence_or_number_cancels(one, higher, guard):
    cancelled = one.filled(number=1)
    one.settle(one.filled(most=0, least=0, **higher))
    with pytest.raises(Untrue, match=guard):
        one.settle(cancelled)


def test_a_key_of_zero_and_a_forced_withdrawal_close_an_account(rig, one):
    rig.states.rekey(1, A, 0, by=ALICE)
    rig.states.force_withdrawal(1, A, USD, by=ALICE)
    one.settle(*one.inbox()).claim()
    assert rig.usd.balanceOf(ALICE) == WALLET - FUNDS
    with pytest.raises(Untrue, match="the key is the account's"):
        one.settle(one.filled(most=0, least=0))


def test_a_broker_trades_and_cannot_transfer(one):
    account = one.open(ALICE, may_move=False)
    trade, transfer = one.order(account, USD, XOM), one.order(account, target=Target.PAYEE, other=B)
    one.settle(*one.inbox(), one.fill(trade, may_move=False), one.filled(B, XOM, USD))
    with pytest.raises(Untrue, match="a broker moves no money"):
        one.settle(one.fill(transfer, may_move=False), credit(B, USD, 10))


def test_anybody_registers_a_state_or_a_token_for_a_burnt_fee(rig):
    burnt = rig.xom.balanceOf(BURNT)
    rig.states.register_state((BOB, rig.by_stake.address, 0, 0), BOB, by=BOB)
    rig.registry.register(COIN, 9, by=BOB)
    rig.states.list_token(3, 4, by=BOB)
    assert rig.xom.balanceOf(BURNT) == burnt + STATE_FEE + TOKEN_FEE


def test_in_state_zero_the_drawn_staker_commits_and_the_burner_gets_the_fees(rig):
    zero = RigState(rig, 0)
    rig.states.list_token(0, USD + 1, by=ALICE)
    zero.open(ALICE)
    for staker in BOB, CAROL:  # Carol comes after the draw
        rig.evm.height += 128
        rig.by_stake.set_seats(0, 1, by=staker)
        rig.blocks.post_bond(0, by=staker)
    zero.build(*zero.inbox(), zero.filled(least=0)).commit(by=BOB).prove().claim()
    assert rig.usd.balanceOf(rig.burner.address) == 10
    with pytest.raises(Refused, match="no operator"):
        zero.build().commit(by=CAROL)


def test_two_states_share_a_trade_and_each_can_pay_its_side(rig, one):
    other = rig.register(rig.deploy("Puppet"), tokens=[XOM, USD])
    bob = other.open(BOB, token=0)
    rig.states.set_sharing(1, 3, True)
    rig.states.set_sharing(3, 1, True)
    first = one.build(one.filled(A, USD, XOM, 30, 20))
    second = other.build(*other.inbox(), other.filled(bob, 0, 1, 20, 30))
    flows = [(0, (USD, 1), 30), (1, (XOM, 0), 20)]
    with pytest.raises(Refused, match="money out of nothing"):
        rig.share(first, second, [(0, (USD, 1), 31), flows[1]])
    types = "bytes32", "uint256", "uint256", "(uint256,uint256[2],uint256)[]"
    credential = keccak(eth_abi.encode(types, (second.block.hash(), 1, 1, flows)))
    rig.share(first, second, flows, [b"", credential])
    for state, account in (one, A), (other, bob):
        rig.states.close(state.number)
        state.exit(account, 1)
    assert [rig.xom.balanceOf(ALICE), rig.usd.balanceOf(BOB)] == [WALLET + 20, WALLET + 30]


def test_a_flood_of_senseless_entries_is_provable_and_each_adds_a_second(rig, one):
    for token in XOM, XOM, 255:
        rig.states.force_withdrawal(1, A, token, by=ALICE)
    rig.states.deposit(1, A, ALICE, USD, 0)
    rig.states.rekey(1, A, ORDER - 1, by=ALICE)
    flood = one.inbox()
    assert [entry.slot.number - rig.evm.now - DAY for entry in flood] == [0, 1, 2, 3, 4]
    assert one.settle(*flood).payouts == []
