"""Nothing outside the state machine stops a node from recording blocks."""

import threading
import time
from contextlib import contextmanager

import httpx
import pytest
import trio

from outcry.chat import ChatService
from outcry.chat.faults import HistoryDamaged
from outcry.client import RefusedByNode
from outcry.client.synchronous import Trader
from outcry.features.notes.service.proofs import Proofs
from outcry.features.rooms.service.service import RoomsRecorder, RoomsService
from outcry.node.api.channels.book import BookChannel
from outcry.node.chat.speakers import Speakers
from outcry.node.execution import executor, ledger, recording
from outcry.node.faults import ConfigInvalid, NotReady
from outcry.node.history.service import IndexerService
from outcry.node.supervision import RESTART_PAUSE_S_MAX, Supervisor
from outcry.node.sync.snapshots.service import Snapshots
from outcry.primitives.ipfs.cid import cid_of
from outcry.storage.faults import PagesDamaged
from outcry.testing import local_node

PARTS = [
    (ChatService, "set_rooms"),
    (ChatService, "recheck"),
    (Speakers, "follow"),
    (RoomsService, "prepare"),
    (RoomsService, "run"),
    (RoomsService, "at_checkpoint"),
    (RoomsRecorder, "add_block"),
    (RoomsRecorder, "add_state"),
    (Proofs, "of_block"),
    (IndexerService, "run"),
    (Snapshots, "before"),
    (BookChannel, "run"),
    (executor, "with_postings"),
    (recording, "order_rows"),
    (ledger, "fee_shares"),
]


@contextmanager
def trading_node():
    with local_node() as node, Trader.connect(node.url, node.wallet(USD=100, XOM=10_000)) as trader:
        trader.confirm(trader.authorize())
        yield node, trader


def failures(node):
    lines = httpx.get(f"{node.url}/metrics", trust_env=False).text.splitlines()
    [line] = [one for one in lines if one.startswith("outcry_supervisor_failures_total")]
    return float(line.split()[1])


def test_blocks_are_recorded_while_every_other_part_fails(monkeypatch):
    called = set()

    def failing(name):
        def fail(*_arguments):
            called.add(name)
            raise ValueError("a defect")

        return fail

    for part in PARTS:
        monkeypatch.setattr(*part, failing(part))
    with trading_node() as (node, trader):
        trader.confirm(trader.rooms.set_room("lounge"))
        node.advance(20)
        trader.confirm(trader.rooms.set_room("lobby"))
        assert failures(node) > 0
    assert called == set(PARTS) - {(ChatService, "recheck")}  # `follow` fails before it


@pytest.mark.long
def test_blocks_do_not_wait_for_a_chat_that_hangs(monkeypatch):
    hangs, released = threading.Event(), threading.Event()

    def hang(*_arguments):
        hangs.set()
        released.wait()

    monkeypatch.setattr(ChatService, "recheck_room", hang)
    with trading_node() as (node, trader):
        try:
            trader.confirm(trader.rooms.set_room("lounge"))
            assert hangs.wait(60)
            for number in range(ledger.UNRECORDED_BLOCKS_MAX + 1):
                trader.confirm(trader.rooms.set_room("lounge", about=str(number)))
        finally:
            released.set()
        assert failures(node) == 0


@pytest.mark.long
def test_a_block_is_recorded_without_rows_that_cannot_be_stored(monkeypatch):
    class Careless(RoomsRecorder):
        def add_state(self, record, events, _exchange):
            return record.with_rows([(2**64,)] if events else [])

    monkeypatch.setattr(executor, "recorders", lambda: [RoomsRecorder(), Careless()])
    with trading_node() as (node, trader):
        trader.confirm(trader.rooms.set_room("lounge"))
        assert failures(node) > 0


@pytest.mark.long
def test_a_post_is_refused_if_the_chat_fails_and_the_next_one_is_taken(monkeypatch):
    with trading_node() as (_, trader):
        with monkeypatch.context() as broken:
            broken.setattr(ChatService, "accept", lambda *_: 1 / 0)
            with pytest.raises(RefusedByNode) as refused:
                trader.say("XOM-USD", "first")
        assert refused.value.code == NotReady.code
        trader.say("XOM-USD", "second")


async def test_a_failed_task_starts_again_after_bounded_pauses(autojump_clock):  # noqa: ARG001
    starts, supervisor = [], Supervisor()

    async def task():
        starts.append(trio.current_time())
        if len(starts) < 10:
            raise HistoryDamaged(cid_of(b""), "it is empty")

    await supervisor.keep("chat", task)
    assert starts[:4] == [0, 1, 3, 7]
    assert starts[-1] - starts[-2] == RESTART_PAUSE_S_MAX
    assert supervisor.statistics().failures == 9


@pytest.mark.parametrize("fault", [MemoryError(), PagesDamaged("pages", "torn"), ConfigInvalid()])
def test_a_fault_of_the_machine_or_its_settings_still_ends_the_node(fault):
    with pytest.raises(ExceptionGroup), Supervisor().containing("chat"):
        raise ExceptionGroup("of a nursery", [ValueError(), ExceptionGroup("inner", [fault])])


@pytest.mark.long
def test_a_room_takes_messages_once_it_is_confirmed_while_the_chat_is_slow(monkeypatch):
    set_rooms = ChatService.set_rooms

    def slowly(chat, names):
        time.sleep(0.5)
        set_rooms(chat, names)

    with trading_node() as (_, trader):
        monkeypatch.setattr(ChatService, "set_rooms", slowly)
        trader.confirm(trader.rooms.set_room("lounge"))
        trader.say("#lounge", "hello")
        assert len(trader.heads("#lounge")) == 1
