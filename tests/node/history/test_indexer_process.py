"""The indexer gets a process when its node is busy, and the node outlives that process."""

import signal

import pytest
import trio

from outcry.node.history import service
from outcry.node.tables import feature_tables
from outcry.storage import Index
from tests.children import children_running
from tests.sizes import sized
from tests.storage.chain_writer import NETWORK, record_of


def workers():
    return children_running("outcry.node.history.worker")


@pytest.mark.process
@pytest.mark.parametrize("fate", sized([signal.SIGKILL], [signal.SIGKILL, signal.SIGSTOP]))
async def test_every_fill_is_found_while_the_process_fails_and_is_replaced(
    tmp_path, monkeypatch, fate
):
    for name, value in {"BUSY_ROWS": 1, "RESTART_PAUSE_S": 0}.items():
        monkeypatch.setattr(service, name, value)
    monkeypatch.setattr(service, "QUERY_WAIT_S_MAX", 60)
    if fate == signal.SIGSTOP:
        monkeypatch.setattr(service, "STEP_S_MAX", 5)
    records = map(record_of, range(1, 10**6))

    async def trade():
        index.record_block(record := next(records))
        assert await trio.to_thread.run_sync(index.trades, 0, 1) == record.trades[-1:]

    async def next_worker():
        while not indexer.statistics().processes:
            await trade()
            await trio.sleep(0.2)
        await trade()
        [worker] = workers()
        return worker

    with (
        Index.open(tmp_path / "index.db", NETWORK, tables=feature_tables()) as index,
        trio.fail_after(90),
    ):
        indexer = service.IndexerService(index, NETWORK)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(indexer.run)
            first = await next_worker()
            first.send_signal(fate)
            await trade()
            assert await next_worker() != first
            nursery.cancel_scope.cancel()
    assert (workers(), indexer.statistics().failures) == ([], 0)


async def test_a_block_that_is_still_being_flushed_does_not_make_a_node_busy(tmp_path, monkeypatch):
    outcomes = []

    async def end_with(outcome):
        outcomes.append(outcome)
        scope.cancel()
        await trio.sleep_forever()

    monkeypatch.setattr(service, "next_tick", lambda _: end_with("pause"))
    monkeypatch.setattr(service, "_Worker", lambda *_: None)
    monkeypatch.setattr(service.IndexerService, "_employ", lambda *_: end_with("process"))
    with Index.open(tmp_path / "index.db", NETWORK) as index, trio.CancelScope() as scope:
        index.record_block(record_of(1))
        index.history.expect([record_of(2)])
        await service.IndexerService(index, NETWORK).run()
    assert outcomes == ["pause"]
