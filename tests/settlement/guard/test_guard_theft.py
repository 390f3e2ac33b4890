"""All voters sign a theft, and the other validators stop it."""

from outcry.primitives.evm.guard import Terms
from outcry.settlement.publication import PublishedWithdrawal
from tests.settlement.books import Books
from tests.settlement.conftest import USD
from tests.settlement.guard.bench import ALLOWANCE, WINDOW_S, GuardedBench, Validators

ALICE, BOB, THIEF = (bytes([n]) * 20 for n in (1, 2, 3))


def test_a_thief_gets_less_than_the_allowance_and_all_holders_share_the_loss(evm):
    bench = GuardedBench(evm.url)
    bench.fund()
    bench.send("deposit", 0, 1_000_000, ALICE)
    books = Books(bench)
    leaves = {0: (ALICE, (750_000, 0)), 1: (BOB, (250_000, 0))}
    true = books.commit(leaves)
    thefts = [(THIEF, 0, units, 0) for units in (900_000, 2_000, 1_801, 1_000, 1_000)]
    terms = Terms(Validators([1], b"thief").tree.root, {0: 10**9}).encode()
    books.commit({}, [PublishedWithdrawal(*one) for one in thefts], terms=terms)

    bench.send("claim_all", 2, thefts, 0b11111)
    bench.alarm(2)
    bench.advance(WINDOW_S)
    bench.send("claim_all", 2, thefts, 0b11111)
    bench.confirm(true)
    bench.advance(WINDOW_S)
    for index, (owner, units) in leaves.items():
        bench.send("exit", index, owner, list(units), 0, books.balances.proof(index))

    owned = [bench.tokens[0].functions.balanceOf(one).call() for one in (ALICE, BOB, THIEF)]
    assert [amount // USD.scale for amount in owned] == [747_000, 249_000, 4_000]
    assert bench.ask("allowance", 3, 0) == [ALLOWANCE, 4_000, 0]
