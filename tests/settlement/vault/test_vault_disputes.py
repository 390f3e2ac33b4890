"""Stolen keys: what they sign pays nobody for a while, and the true signatures end the exchange."""

import pytest

from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Exits
from outcry.settlement.publication import PublishedWithdrawal
from tests.settlement.books import Books

WINDOW_S = 1_000
SILENCE_S = 5_000
ALICE, THIEF = b"\x01" * 20, b"\x66" * 20

only_second_vault = pytest.mark.parametrize("version", [2], indirect=True)
pytestmark = only_second_vault  # the third has its guard for disputes


@pytest.fixture
def bench(make_bench):
    made = make_bench(silence_s=SILENCE_S, deadline_s=SILENCE_S, window_s=WINDOW_S)
    made.fund()
    made.send("deposit", 0, 100, checksum_address(ALICE))
    return made


def state(bench):
    """The last rollup block as `dispute` takes it."""
    return bench.ask("last_rollup")


def dispute(bench, before, committed, true, absent=()):
    """The arguments that show a second rollup block of the same number."""
    present = [key for place, key in enumerate(bench.keys) if place not in absent]
    signature = bls.aggregate([key.sign(true.digest()) for key in present])
    missing = sum(1 << place for place in absent)
    table = anchors.signers_table(bench.signers)
    said = committed.content(), true.content()
    return [before, *said, table, missing, bls.evm_signature(signature)]


def steal(bench):
    """A rollup block that gives a thief everything; what was before it, itself, and his claim."""
    before = state(bench)
    leaf = anchors.withdrawal_leaf(before[0] + 1, 0, THIEF, 0, 100, 0)
    forged = bench.statement(withdrawal_root=leaf)
    bench.commit(forged)
    claim = forged.number, 0, checksum_address(THIEF), 0, 100, 0, []
    return before, forged, claim


@pytest.mark.long
def test_what_thieves_signed_is_undone_and_everybody_has_his_money(bench):
    books = Books(bench)
    books.commit({0: (ALICE, (100, 0))})
    bench.advance(WINDOW_S)
    true = bench.statement(balance_root=bench.ask("last_rollup")[3])
    before, forged, claim = steal(bench)
    assert bench.refusal("claim", *claim) == "not final yet"
    bench.send("dispute", *dispute(bench, before, forged, true))
    assert (bench.ask("stopped"), bench.ask("disputed"), state(bench)) == (True, 2, before)
    bench.advance(WINDOW_S)
    assert bench.refusal("claim", *claim) == "disputed"
    assert bench.refusal("commit", *bench.arguments(bench.statement())) == "stopped"
    proof = books.balances.proof(0)
    bench.send("exit", 0, checksum_address(ALICE), [100, 0], 0, proof)
    held = bench.tokens[0].functions.balanceOf(bench.vault.address).call()
    assert held == 0


@pytest.mark.long
def test_later_ones_of_the_thieves_do_not_cover_the_first(bench):
    true = bench.statement()
    before, forged, _ = steal(bench)
    for _ in range(3):
        bench.commit(bench.statement())
    bench.send("dispute", *dispute(bench, before, forged, true))
    assert state(bench)[0] == 0


@pytest.mark.long
def test_what_was_undone_is_not_brought_back_by_a_later_dispute(bench):
    first = bench.statement()
    before, forged, _ = steal(bench)
    second = bench.statement()
    later = dispute(bench, *steal(bench)[:2], second)
    bench.send("dispute", *dispute(bench, before, forged, first))
    assert bench.refusal("dispute", *later) == "disputed"
    assert state(bench)[0] == 0


@pytest.mark.long
def test_a_deposit_that_only_a_disputed_one_consumed_comes_back(bench):
    true = bench.statement(entries=0, accumulator=bytes(32))
    before, forged, _ = steal(bench)
    bench.send("dispute", *dispute(bench, before, forged, true))
    bench.advance(WINDOW_S)
    bench.send("refund", 0, checksum_address(ALICE), 0, 100)
    assert bench.refusal("refund", 0, checksum_address(ALICE), 0, 100) == "already paid"


def test_a_dispute_needs_two_signed_contents_in_time(bench):
    true = bench.statement()
    before, forged, _ = steal(bench)
    valid = dispute(bench, before, forged, true)

    def refusal_with(place, value):
        return bench.refusal("dispute", *valid[:place], value, *valid[place + 1 :])

    assert bench.refusal("dispute", *dispute(bench, before, forged, forged)) == "the same"
    by_half = dispute(bench, before, forged, true, absent=(0, 1))
    assert bench.refusal("dispute", *by_half) == "too little power"
    assert refusal_with(0, (*before[:4], before[4] + 1, *before[5:])) == "not committed"
    assert refusal_with(1, anchors.keccak(b"another content")) == "not committed"
    assert refusal_with(3, anchors.signers_table(bench.signers[::-1])) == "wrong signers"
    bench.advance(WINDOW_S)
    assert bench.refusal("dispute", *valid) == "final"


@pytest.mark.long
def test_without_a_window_it_pays_at_once_and_nothing_can_be_disputed(make_bench):
    bench = make_bench()
    bench.fund()
    bench.send("deposit", 0, 100, checksum_address(ALICE))
    true = bench.statement()
    before, forged, claim = steal(bench)
    assert bench.refusal("dispute", *dispute(bench, before, forged, true)) == "not committed"
    bench.send("claim", *claim)


@pytest.mark.long
def test_nobody_leaves_by_a_rollup_block_that_can_be_disputed(bench):
    books = Books(bench)
    books.commit({0: (ALICE, (100, 0))}, [])
    bench.send("request", 1, 0, 0)
    bench.advance(SILENCE_S + 1)
    books.commit({0: (ALICE, (100, 0))}, entries=1)
    bench.send("stop", 1)
    leaving = 0, checksum_address(ALICE), [100, 0], 0, books.balances.proof(0)
    assert bench.refusal("exit", *leaving) == "not final yet"
    bench.advance(WINDOW_S)
    bench.send("exit", *leaving)


@pytest.mark.long
def test_who_reads_the_chain_alone_follows_it_back(bench):
    books = Books(bench)
    books.commit({0: (ALICE, (100, 0))})
    url, vault = bench.endpoints.current, bench.deployment.vault_bytes
    with Exits([url], vault, ALICE) as exits:
        before, true = state(bench), bench.statement()
        made = [PublishedWithdrawal(THIEF, 0, 100)]
        forged = books.commit({0: (ALICE, (0, 0))}, made)
        list(exits.follow())
        assert exits.number == 2
        bench.send("dispute", *dispute(bench, before, forged, true))
        list(exits.follow())
        assert exits.number == 1
        assert [one.units for one in exits.payments()] == [100]
