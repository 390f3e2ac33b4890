"""After the end the pool pays each note once, and never with the money of accounts."""

import pytest
from msgspec import structs

from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.notes.claims import TransactionClaim, exit_context, payment_context
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.pool import notes_call, open_call
from tests.exchange.pool_world import GAMMA, KEYS, forge, known_key
from tests.settlement.conftest import CHAIN_ID
from tests.settlement.ending import BITCOIN, COIN, DOLLAR, USED, Ending, somebody
from tests.settlement.vault.test_vault_disputes import WINDOW_S, dispute, only_second_vault

ALICE = b"\x01" * 20


@pytest.fixture(scope="module")
def end(make_bench):
    """An open pool with 1,000 units of each token."""
    return Ending(make_bench, [1_000] * 3).commit([1_000] * 3).stop().open()


@pytest.mark.long
def test_the_pool_opens_once_after_the_end_and_with_the_last_annex_only(make_bench):
    end = Ending(make_bench, [100])
    earlier = end.commit([70, 0, 0]).opening()
    end.commit([60, 0, 0], [(ALICE, (40, 0, 0))])
    assert end.refusal(end.opening()) == "not stopped"
    end.stop()
    assert end.refusal(end.take(DOLLAR, 1, ALICE)) == "not open"
    others = [{name: keccak(b"other")} for name in ("notes", "nullifiers", "keys", "tokens")]
    others += [{"hidden": hidden} for hidden in ([61, 0, 0], [60, 0])]
    wrong = [earlier, open_call(end.annex, bytes(32)), *(end.opening(**one) for one in others)]
    assert {end.refusal(call) for call in wrong} == {"wrong annex"}
    assert not end.pool.is_open()
    assert end.open().pool.is_open()
    assert end.refusal(end.opening()) == "open already"


@pytest.mark.long
def test_false_proofs_take_what_is_hidden_and_leave_accounts_whole(make_bench):
    end, forger, owner = Ending(make_bench, [100, 5]), somebody(), somebody()
    end.commit([60, 0, 0], [(owner, (40, 5, 0))]).stop().open()
    assert end.refusal(end.take(DOLLAR, 61, forger, fee=1)) == "more than hidden"
    assert end.refusal(end.take(BITCOIN, 1, forger)) == "more than hidden"
    end.send(end.take(DOLLAR, 60, forger))
    assert end.refusal(end.take(DOLLAR, 1, forger)) == "more than hidden"
    end.send(end.exit(0, DOLLAR), end.vault)
    assert [end.units(one, DOLLAR) for one in (forger, owner, end.vault)] == [60, 40, 0]


@pytest.mark.long
@only_second_vault
def test_after_a_dispute_the_annex_before_it_counts(make_bench):
    end, owner = Ending(make_bench, [100], window_s=WINDOW_S), somebody()
    true, before = end.commit([60, 0, 0]).opening(), end.bench.ask("last_rollup")
    second = end.bench.statement()
    stolen = end.commit([100, 0, 0]).opening()
    end.bench.send("dispute", *dispute(end.bench, before, end.statement, second))
    assert end.refusal(true) == "not final yet"
    end.bench.advance(WINDOW_S)
    assert end.refusal(stolen) == "wrong annex"
    end.send(true)
    end.send(end.take(DOLLAR, 60, owner))
    assert (end.units(owner, DOLLAR), end.pool.left(DOLLAR)) == (60, 0)


@pytest.mark.long
def test_only_the_pool_can_use_what_is_set_aside(end):
    assert end.bench.ask("pool") == checksum_address(end.pool.address)
    for name in ("release", "take_in"):
        call = calldata(f"{name}(address,uint256,uint256)", end.me, DOLLAR, 1)
        assert end.refusal(call, end.vault) == "not the pool"
    told = (*end.annex.hashes(), end.annex.hidden), end.balances.accounts_root
    assert end.bench.refusal("set_aside", *told) == "not the pool"


def test_notes_are_paid_once_and_their_sender_gets_the_fee(end):
    owner, before, left = somebody(), end.units(end.me, BITCOIN), end.pool.left(BITCOIN)
    claim = end.notes(BITCOIN, 30, owner, fee=2)
    end.send(end.taking(claim, owner, fee=2))
    assert (end.units(owner, BITCOIN), end.units(end.me, BITCOIN)) == (28, before + 2)
    assert end.pool.left(BITCOIN) == left - 30
    for spent in (claim.nullifier_0, claim.nullifier_1):
        again = end.notes(BITCOIN, 30, owner, nullifier_1=spent)
        assert end.refusal(end.taking(again, owner)) == "spent"
    assert end.pool.is_spent(to_word(claim.nullifier_0))
    assert not end.pool.is_spent(to_word(claim.position_nullifier))


def test_one_note_is_not_two(end):
    claim = end.notes(DOLLAR, 2, ALICE)
    assert end.refusal(end.taking(claim._replace(nullifier_1=claim.nullifier_0), ALICE)) == "spent"


@pytest.mark.parametrize("place", [0, 1])
def test_a_note_that_the_exchange_has_spent_fits_no_gap(end, place):
    claim = end.notes(DOLLAR, 1, ALICE, **{f"nullifier_{place}": USED[0]})
    below, above = end.gap(USED[0] - 1), end.gap(USED[0] + 1)
    for gap in (below, above, below._replace(high=above.high)):
        gaps = [end.gap(USED[-1] + 1)] * 2
        gaps[place] = gap
        assert end.refusal(end.taking(claim, ALICE, gaps=gaps)) == "wrong gap"


def test_a_nullifier_plus_the_order_is_no_new_one(end):
    claim = end.notes(DOLLAR, 1, ALICE, nullifier_0=USED[0])
    disguised = claim._replace(nullifier_0=USED[0] + ORDER)
    assert end.refusal(end.taking(disguised, ALICE, proof=forge(claim))) == "no scalar"


@pytest.mark.long
def test_a_proof_for_any_other_input_is_refused(end):
    claim = end.notes(DOLLAR, 1, ALICE)
    for name in TransactionClaim._fields:
        proof = forge(claim._replace(**{name: getattr(claim, name) + 1}))
        assert end.refusal(end.taking(claim, ALICE, proof=proof)) == "wrong proof", name


def test_a_proof_holds_for_one_recipient_fee_pool_and_chain_and_not_for_the_exchange(end):
    claim = end.notes(DOLLAR, 5, ALICE, fee=1)
    assert end.refusal(end.taking(claim, somebody(), fee=1)) == "wrong proof"
    assert end.refusal(end.taking(claim, ALICE, fee=2)) == "wrong proof"
    for context in (
        exit_context(CHAIN_ID, end.vault, ALICE, 1),
        exit_context(1, end.pool.address, ALICE, 1),
        payment_context(bytes(32), end.me, ALICE, 1, 0, b""),
    ):
        elsewhere = claim._replace(context=context)
        assert end.refusal(end.taking(elsewhere, ALICE, fee=1)) == "wrong proof"


def test_what_would_burn_money_or_make_it_is_refused(end):
    assert end.refusal(end.take(DOLLAR, 5, bytes(20))) == "zero account"
    assert end.refusal(end.take(DOLLAR, 5, ALICE, fee=6)) == "fee too large"


def test_no_other_key_checks_a_proof(end):
    claim = end.notes(DOLLAR, 1, ALICE)
    told = claim, forge(claim), ALICE, 0, [end.gap(claim.nullifier_0)] * 2
    for keys in (
        structs.replace(KEYS, transaction=known_key(len(claim), delta=11)),
        structs.replace(KEYS, transaction=KEYS.opening, opening=KEYS.transaction),
    ):
        assert end.refusal(notes_call(keys, *told)) == "wrong keys"


def test_a_key_whose_gamma_is_its_delta_proves_nothing(make_bench):
    keys = structs.replace(KEYS, transaction=known_key(len(TransactionClaim._fields), GAMMA))
    end = Ending(make_bench, [], keys).commit([1, 0, 0]).stop().open()
    assert end.refusal(end.take(DOLLAR, 1, ALICE)) == "unsound key"


def test_notes_that_a_receiver_refuses_can_go_to_another(end):
    owner, refuser = somebody(), end.bench.deployment.tokens[DOLLAR].address_bytes
    claim = end.notes(COIN, 7, refuser)
    assert end.refusal(end.taking(claim, refuser)) == ""
    anew = claim._replace(context=exit_context(CHAIN_ID, end.pool.address, owner, 0))
    end.send(end.taking(anew, owner))
    assert end.units(owner, COIN) == 7


@pytest.mark.long
def test_a_receiver_of_the_coin_cannot_call_back(end, odd_contract):
    greedy = end.bench.create(odd_contract("Greedy"))
    address, within = bytes.fromhex(greedy.address[2:]), end.take(DOLLAR, 0, ALICE)
    end.bench.send("prepare", end.contract.address, within, contract=greedy)
    end.send(end.take(COIN, 7, address))
    assert greedy.functions.was_refused().call()
    assert end.units(address, COIN) == 7
    end.send(within)


def test_without_loans_there_are_no_positions_and_no_lenders(end):
    position = end.position([1, 0, 0, 0], 0)
    assert end.refusal(end.unlock(position, 0, ALICE)) == "no loans"
    present = calldata("present(uint256,address,uint256[],bytes32[])", 0, ALICE, [1, 0, 0], [])
    assert end.refusal(present) == "no lenders"
    assert end.pool.owed(ALICE, DOLLAR) == 0
