"""Private notes and funds bear their share of a third vault's loss, and collect what comes back."""

import json

import pytest
from msgspec.structs import replace

from outcry.primitives.evm.balances import balance_root
from outcry.primitives.evm.pool_commitment import WITHOUT_NOTES, LaterToken, tokens_hash
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.pool import register_call
from outcry.settlement.publication import PublishedWithdrawal, withdrawal_tree
from tests.cli.notes.test_exit_funds import ANN, ELSEWHERE, EndedWorld
from tests.cli.notes.test_exit_notes import ANN as NOTE_OWNER
from tests.cli.notes.test_exit_notes import ANNS, BOBS, IN_ACCOUNT, Exchange
from tests.features.funds.rules.world import FUND
from tests.settlement.conftest import evm_here
from tests.settlement.guard.bench import WINDOW_S, GuardedBench

pytestmark = pytest.mark.long

THIEF = b"T" * 20


@pytest.fixture(scope="module")
def evm(tmp_path_factory):
    with evm_here(tmp_path_factory) as chain:
        yield chain


@pytest.fixture
def leave(evm, outcry):
    def run(bench, *words):
        where = "--evm", evm.url, "--vault", bench.deployment.vault
        done = outcry("exit", *where, "--notes-to", checksum_address(ELSEWHERE), *words)
        assert done.code == 0, done.err + done.out
        return done.out

    return run


def overpay(bench, *row):
    """Commit a rollup block that pays one withdrawal at once, and return its number."""
    number = bench.ask("last_rollup")[0] + 1
    root = withdrawal_tree(number, [PublishedWithdrawal(*row)]).root
    bench.commit(bench.statement(withdrawal_root=root))
    bench.send("claim", number, 0, *row, [])
    return number


@pytest.mark.usefixtures("_forged_proofs")
def test_notes_wait_for_the_charges_and_bear_the_same_share_as_accounts(evm, leave):
    NOTE_OWNER.save("outcry-wallet.json", "secret", light=True)
    exchange = Exchange(bench := GuardedBench(evm.url, [1]))
    bench.mined(bench.sender.submit(NOTE_OWNER.account, b"", 10**18))
    true = exchange.commit()
    bench.advance(WINDOW_S)
    overpay(bench, THIEF, 0, (IN_ACCOUNT + ANNS + BOBS) // 2, 0)
    bench.confirm(true)
    assert "holds payments back" in leave(bench)
    bench.advance(WINDOW_S)
    rows = json.loads(leave(bench, "--json"))["payments"]
    assert [(row["received"], row["loss"]) for row in rows] == [("0.0025",) * 2, ("0.0034",) * 2]
    assert exchange.held(ELSEWHERE) == [ANNS // 2, 0]


def test_a_fund_is_registered_again_bears_its_share_and_collects_a_deduction(evm, leave):
    ANN.save("outcry-wallet.json", "secret", light=True)
    world = EndedWorld(evm.url, GuardedBench)
    bench, quote = world.bench, world.owned[1]
    me, entry = bench.sender.address, bench.ask("entry_count")
    bench.send("mint", me, 10**9, contract=bench.tokens[1])
    bench.send("approve", bench.vault.address, 10**9, contract=bench.tokens[1])
    bench.send("deposit", 1, 2_000, me)
    number = overpay(bench, me, 1, 2_000, 0)
    forged = [LaterToken(FUND, THIEF, 1)]
    annex = replace(WITHOUT_NOTES, tokens=tokens_hash(forged))
    bench.commit(bench.statement(balance_root=balance_root(bytes(32), annex)))
    bench.mined(bench.sender.submit(world.vault, register_call(annex, bytes(32), forged, 0)))
    bench.confirm(world.statement)
    bench.advance(WINDOW_S)

    assert "fund 192 bears" in leave(bench)
    assert world.held(ELSEWHERE)[1] == quote * quote // (quote + 2_000) // 2 < quote // 2
    bench.send("charge", number, [(me, 1, 2_000, 0)], 1, contract=bench.guard)
    bench.send("refund", entry, me, 1, 2_000)
    assert "fund 192 bears" not in leave(bench)
    assert world.held(ELSEWHERE)[1] == quote // 2
