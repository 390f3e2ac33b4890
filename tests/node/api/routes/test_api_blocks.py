"""A block whose height a node has told can be read, although it is recorded later."""

import threading

import pytest
import trio

from tests.node.api.api_perpetual_world import open_perpetual
from tests.waiting import WAIT_S, until


@pytest.mark.parametrize("path", ["blocks/{0}", "blocks?from={0}&to={0}", "export?from={0}&to={0}"])
async def test_a_request_waits_for_a_block_that_is_not_recorded_yet(tmp_path, monkeypatch, path):
    async with open_perpetual(tmp_path) as world, trio.open_nursery() as nursery:
        index, height = world.node.index, world.node.exchange.height + 1
        record, newest, was_read = index.record_executed, index.newest, threading.Event()

        def record_late(records):
            was_read.wait(WAIT_S)
            record(records)

        def read_first():
            found = newest()
            was_read.set()
            return found

        monkeypatch.setattr(index, "record_executed", record_late)
        nursery.start_soon(world.trade, world.alice, world.bob, 100)
        await until(lambda: world.node.exchange.height == height)
        monkeypatch.setattr(index, "newest", read_first)
        answer = await world.client.get(f"/v1/{path.format(height)}")
        was_read.set()
    assert answer.is_success
    assert answer.content != b'{"blocks":[]}'
