"""The two ends of the agreement's process."""

import logging
import os
import signal
import socket
from contextlib import asynccontextmanager
from types import SimpleNamespace

import pytest
import trio
import trio.testing

from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, CancelAll
from outcry.node.faults import ProcessStuck
from outcry.node.files.blocks import reader_of
from outcry.node.ipc import child, parent
from outcry.node.ipc.channel import Channel
from outcry.node.ipc.parent import AgreementProcess, _Remote
from outcry.node.keys import create_keys
from outcry.node.listener import Listener
from outcry.node.telemetry.sparing import SparingHandler
from outcry.storage import Index
from tests.node.api.api_world import Trader, open_world
from tests.storage.test_verification import chain, damage


def test_log_lines_that_the_child_only_counted_are_written_before_it_ends(tmp_path, monkeypatch):
    path = tmp_path / "log"

    async def warn(_config, _end):
        logging.getLogger().handlers = [SparingHandler(path.open("w"))]
        for number in range(3):
            logging.getLogger().error("line %d", number)

    monkeypatch.setattr(child, "serve_node", warn)
    with AgreementProcess(None) as process, process._new_socket() as end:
        assert not end.recv(1)
    assert path.read_text().splitlines() == ["line 0", "line 2 (more: 1)"]


def test_a_node_stops_if_its_child_is_suspended(monkeypatch):
    async def host(self, _genesis, _keys):
        self._parent.opened()

    async def suspend(process):
        async with process.open(SimpleNamespace(domain=bytes), None, [].append) as remote:
            await remote.child.ping()
            os.kill(process._pid, signal.SIGSTOP)
            for _ in range(1_000):
                clock.jump(1)
                await trio.testing.wait_all_tasks_blocked()
            os.kill(process._pid, signal.SIGCONT)

    clock = trio.testing.MockClock()
    monkeypatch.setattr(child._Child, "host", host)
    with AgreementProcess(None) as process, pytest.RaisesGroup(ProcessStuck):
        trio.run(suspend, process, clock=clock)


async def test_a_slow_child_and_a_pause_of_both_processes_stop_nothing(autojump_clock):
    async def ping():
        await trio.sleep(parent.SILENT_S_MAX / 2)
        autojump_clock.jump(3_600)
        await trio.sleep(parent.PING_INTERVAL_S)

    with trio.move_on_after(5 * 3_600) as scope:
        await parent.wait_unresponsive(ping)
    assert scope.cancelled_caught


async def test_other_tasks_run_while_a_strangers_large_request_is_checked(tmp_path, nursery):
    async def take_turns():
        for _ in range(8):
            await trio.lowlevel.checkpoint()

    async with open_world(tmp_path) as world:
        wire = Trader(42).sign(world.network, *[CancelAll(None)] * ACTIONS_ITEMS_MAX)
        with socket.socket() as end:
            remote = _Remote(Channel(end), world.node.genesis.domain())
            remote.connect(Listener(None), world.node.exchange)
            nursery.start_soon(take_turns)
            await remote.checks([wire] * 256)
            assert not nursery.child_tasks


async def test_damage_that_the_child_meets_is_reported_once(tmp_path, monkeypatch):
    @asynccontextmanager
    async def serve_block(_config, _genesis, _keys, view):
        assert await reader_of(view.blocks, {})(view.block(2).batch) is None
        was_read.set()
        yield await trio.sleep_forever()

    monkeypatch.setattr(child, "open_resources", serve_block)
    monkeypatch.setattr(child, "signer_of", lambda *_: None)
    was_read, (ours, theirs) = trio.Event(), socket.socketpair()
    with Index.open(tmp_path / "index.db", bytes(32)) as index, ours, theirs:
        index.record_executed(list(chain(3)))
        damage(index, 2, "batch")
        near, far = Channel(ours), Channel(theirs)
        hosting = child._Child(SimpleNamespace(index_path=index.path), far)
        far.serve(child.ChildInterface)(hosting)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(near.run)
            nursery.start_soon(far.run)
            genesis = SimpleNamespace(network_id=lambda: bytes(32))
            nursery.start_soon(hosting.host, genesis, create_keys())
            await was_read.wait()
            remote = near.proxy(child.ChildInterface)
            await parent._ping(remote, index.segments.note_damage)
            assert index.segments.damaged == {2}
            assert await remote.ping() == []
            nursery.cancel_scope.cancel()
