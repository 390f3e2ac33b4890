"""Stream workers as tasks of the test's process, behind the same sockets as real ones."""

from contextlib import asynccontextmanager

import pytest
import trio

from outcry.node.api import stream
from outcry.node.api.sockets import pool
from outcry.node.api.sockets.worker import run_worker
from tests.waiting import WAIT_S

HOSTS = ["node", pytest.param("worker", marks=pytest.mark.long)]


@asynccontextmanager
async def _as_task(calls, descriptors):
    async def work():
        with calls:
            await run_worker(calls, descriptors)

    async with trio.open_nursery() as nursery:
        nursery.start_soon(work)
        yield
        nursery.cancel_scope.cancel()


def use_host(monkeypatch, host):
    """With "worker", each stream moves to a worker when it subscribes."""
    if host == "worker":
        monkeypatch.setattr(stream, "LOCAL_SUBSCRIBERS_MAX", 0)
        monkeypatch.setattr(stream, "FALLBACK_SUBSCRIBERS_MAX", 0)
        monkeypatch.setattr(pool, "MOVE_S_MAX", WAIT_S)
        monkeypatch.setattr(pool, "_started", _as_task)
