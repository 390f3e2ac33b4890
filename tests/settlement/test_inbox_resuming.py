"""The inbox resumes where the exchange is, without the logs and states of earlier entries."""

from contextlib import ExitStack, closing, suppress

import pytest
from msgspec.structs import replace

from outcry.settlement import Chain
from outcry.settlement.faults import ChainBehind, ChainContradiction
from tests.providers import FewLogs
from tests.settlement.manners import Forgetful, Pruned, Stretched

pytestmark = [pytest.mark.long, pytest.mark.endpoint(empty_block_s=None)]  # they count blocks


@pytest.fixture
def start(served):
    """Opens the chain as a node does at its start, behind an endpoint with some manners."""
    with ExitStack() as stack:

        def make(deployment, *manners, **options):
            return stack.enter_context(closing(Chain([served(*manners)], deployment, **options)))

        yield make


def deposit(bench, *amounts):
    """Return the block of the last deposit."""
    return [bench.send("deposit", 0, units, bench.vault.address) for units in amounts][-1].block


def mine(bench, blocks):
    for _ in range(blocks):
        bench.advance(1)


async def waiting(chain, bench, consumed):
    """The amounts that an exchange still needs after so many entries."""
    accumulator = bench.ask("accumulator_at", consumed)
    for _ in range(10):
        with suppress(ChainBehind):
            view = await chain.entries_view(consumed, 10, accumulator)
            return [entry.units for entry in view.entries]
    pytest.fail("the search does not end")


async def test_no_log_before_the_first_waiting_entry_is_needed(bench, start):
    oldest = deposit(bench, 1, 2, 3)
    deposit(bench, 4)
    chain = start(bench.deployment, Forgetful(0), Pruned(oldest))
    assert await waiting(chain, bench, 2) == [3, 4]
    deposit(bench, 5)
    assert await waiting(chain, bench, 3) == [4, 5]


async def test_a_node_that_catches_up_reads_no_entry_that_a_rollup_block_has_consumed(bench, start):
    deposit(bench, 1, 2)
    bench.commit(bench.statement())
    chain = start(bench.deployment, pruned := Pruned(deposit(bench, 3)))
    assert await waiting(chain, bench, 0) == await waiting(chain, bench, 1) == []
    assert pruned.asked["eth_getLogs"] == 0
    assert await waiting(chain, bench, 2) == [3]


@pytest.mark.parametrize("consumed", [1, 2])
async def test_an_exchange_that_has_consumed_other_entries_is_told_so(shared, start, consumed):
    count = shared.ask("entry_count") + consumed
    deposit(shared, 1, 2)
    with pytest.raises(ChainContradiction, match="not those that the exchange has consumed"):
        await start(shared.deployment).entries_view(count, 10, b"?" * 32)


async def test_the_stored_block_shortens_the_search_and_a_wrong_one_does_no_harm(
    bench, start, tmp_path
):
    file = tmp_path / "inbox.block"

    async def requests(file=file):
        chain = start(bench.deployment, pruned := Pruned(block), hint_file=file)
        assert await waiting(chain, bench, 1) == [2]
        return pruned.asked["eth_getLogs"]

    deposit(bench, 1)
    assert await waiting(start(bench.deployment, hint_file=file), bench, 1) == []
    block = deposit(bench, 2)
    mine(bench, 70)
    assert await requests() < await requests(tmp_path / "no folder" / "inbox.block") / 2
    for wrong in b"", b"\xff", b"-1", b"9" * 30, b"%d" % (block - 2), b"%d" % (block + 1):
        file.write_bytes(wrong)
        await requests()
        assert int(file.read_bytes()) == block


async def test_an_archive_finds_an_old_entry_in_few_requests(bench, start):
    deposit(bench, 1, 2)
    mine(bench, 1)
    deployment = replace(bench.deployment, block=bench.deployment.block * 10**6)
    chain = start(deployment, Stretched(10**6), few := FewLogs(blocks=10))
    assert await waiting(chain, bench, 1) == [2]
    assert few.asked.total() < 100


@pytest.mark.parametrize("version", [1, 2])
async def test_each_version_of_the_vault_is_followed_without_old_logs(make_bench, start, version):
    bench = make_bench(window_s=100, version=version)
    bench.fund()
    deposit(bench, 1)
    bench.commit(first := bench.statement())
    bench.commit(second := bench.statement())
    chain = start(bench.deployment, Forgetful(0), Pruned(deposit(bench, 2)))
    assert await waiting(chain, bench, 1) == [2]
    for _ in ("within the window", "after it"):
        assert await chain.confirms_rollup(first, second)
        assert not await chain.confirms_rollup(first, replace(second, withdrawal_root=b"?" * 32))
        assert not await chain.confirms_rollup(replace(first, state_root=b"?" * 32), second)
        bench.advance(100)
