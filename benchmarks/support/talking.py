"""Chat messages from many accounts, sent at a fixed rate and counted when a subscriber gets them.

    with talking(state, genesis, TalkPlan(rate=300, seconds=30, ...)) as report:
        ...                          # meanwhile
    report()                         # TalkReport(said=9000, heard=9000, ...)

A separate process sends them. All messages are signed before it begins, each with the time at which
it is due. The messages of each beat go to the next node in one request. One node gets none, and has
a subscriber to all rooms. The latency is the time from a message's signed time to its receipt
there.
"""

import gc
import multiprocessing
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from multiprocessing.queues import Queue
from typing import Any

import httpx
import msgspec
import trio
from httpx_ws import WebSocketDisconnect, aconnect_ws

from outcry.chat import HEADS_ITEMS_MAX, Say, sign_message
from outcry.chat.admission import cid_of_wire
from outcry.devnet.funding import load_accounts
from outcry.devnet.layout import ClusterState
from outcry.devnet.load import LatencyView
from outcry.devnet.report import percentile
from outcry.exchange.types.network import NetworkGenesis

BEAT_MS = 20  # between two requests, each to another node
REQUEST_ITEMS_MAX = 32  # messages that a node takes at once; more are sent in further requests
READ_AFTER_MS = 250  # what was said so long ago an author has read: he follows it
SIGNING_MS = 0.5  # for each message, before the first one is due
SETTLE_S_MAX = 10.0  # to wait for the last ones
REPORT_S_MAX = 300.0  # a run that takes longer has failed
REQUEST_S_MAX = 15.0
FRAME_BYTES_MAX = 4 << 20
_TEXT = "a message as people write them, of some sixty letters, number "


@dataclass(frozen=True)
class TalkPlan:
    """`rate` messages a second in all `rooms` together, from the accounts `people` of a load.

    Without `listen`, no message follows another, because followers of a refused one would wait.
    The node called `spare` gets no messages, and has no subscriber.
    """

    rate: int
    seconds: int
    rooms: tuple[str, ...]
    people: range
    listen: bool = True
    spare: str = ""


class TalkReport(msgspec.Struct, frozen=True):
    """The result; `refused` by code."""

    said: int
    heard: int
    latency_ms: LatencyView
    refused: dict[str, int]


class _Seen(msgspec.Struct, frozen=True):
    cid: str
    time_ms: int


class _SeenMessages(msgspec.Struct, frozen=True):
    messages: list[_Seen] = []


class _Update(msgspec.Struct, frozen=True):
    """The part of an update that matters here."""

    type: str
    data: _SeenMessages = _SeenMessages()


class _Told(msgspec.Struct, frozen=True):
    code: str


class _Said(msgspec.Struct, frozen=True):
    error: _Told | None = None


class _Answer(msgspec.Struct, frozen=True):
    results: list[_Said] = []
    error: _Told | None = None


@dataclass
class _Run:
    said: int = 0
    heard: dict[str, float] = field(default_factory=dict)  # latency in ms by CID
    refused: Counter[str] = field(default_factory=Counter)


@contextmanager
def talking(
    state: ClusterState, genesis: NetworkGenesis, plan: TalkPlan
) -> Iterator[Callable[[], TalkReport]]:
    """Send messages while the body runs; the report is ready when all are sent.

    Raises `queue.Empty` when there is none in time.
    """
    context = multiprocessing.get_context("spawn")
    told: Queue[Any] = context.Queue()
    process = context.Process(target=_talk, args=(state, genesis, plan, told), daemon=True)
    process.start()
    try:
        told.get(timeout=REPORT_S_MAX)  # they begin
        yield lambda: msgspec.convert(told.get(timeout=REPORT_S_MAX), TalkReport)
    finally:
        process.terminate()
        process.join()


def _talk(state: ClusterState, genesis: NetworkGenesis, plan: TalkPlan, told: "Queue[Any]") -> None:
    report = trio.run(run_talk, state, genesis, plan, lambda: told.put("begun"))
    told.put(msgspec.to_builtins(report))


async def run_talk(
    state: ClusterState, genesis: NetworkGenesis, plan: TalkPlan, begin: Callable[[], None]
) -> TalkReport:
    """Sign, call `begin`, send, and listen until all messages have arrived."""
    *targets, observer = [node.api for node in state.nodes if node.name != plan.spare]
    run = _Run()
    limits = httpx.Limits(max_connections=None)
    async with (
        httpx.AsyncClient(timeout=REQUEST_S_MAX, trust_env=False, limits=limits) as http,
        trio.open_nursery() as nursery,
    ):
        await nursery.start(_listen, http, observer, plan.rooms, run)
        start_ms = _now_ms() + 1_000 + int(plan.rate * plan.seconds * SIGNING_MS)
        beats = _beats(genesis, plan, start_ms)
        gc.freeze()
        begin()
        async with trio.open_nursery() as sending:
            for number, (due_ms, wires) in enumerate(beats):
                await trio.sleep(max(0, due_ms - _now_ms()) / 1_000)
                sending.start_soon(_post, http, targets[number % len(targets)], wires, run)
        with trio.move_on_after(SETTLE_S_MAX):
            while len(run.heard) < run.said - run.refused.total():
                await trio.sleep(BEAT_MS / 1_000)
        nursery.cancel_scope.cancel()
    found = list(run.heard.values())
    latency = [round(percentile(found, share), 1) for share in (0.5, 0.95, 0.99, 1.0)]
    return TalkReport(run.said, len(found), LatencyView(*latency), dict(run.refused))


def _beats(genesis: NetworkGenesis, plan: TalkPlan, start_ms: int) -> list[tuple[int, list[str]]]:
    """The messages of each request, and when to send it."""
    people = load_accounts(genesis, plan.people.stop)[plan.people.start :]
    network = genesis.network_id()
    said: dict[str, list[tuple[int, bytes]]] = {room: [] for room in plan.rooms}
    beats: dict[int, list[str]] = {}
    for number in range(plan.rate * plan.seconds):
        due_ms = start_ms + number * 1_000 // plan.rate // BEAT_MS * BEAT_MS
        room, wallet = plan.rooms[number % len(plan.rooms)], people[number % len(people)].wallet
        heads = _heads(said[room], due_ms) if plan.listen else []
        told = room, wallet.account, due_ms, heads, Say(f"{_TEXT}{number}")
        wire = sign_message(wallet.trading, network, *told)
        said[room].append((due_ms, cid_of_wire(wire)))
        beats.setdefault(due_ms, []).append("0x" + wire.hex())
    return [
        (due_ms, wires[start : start + REQUEST_ITEMS_MAX])
        for due_ms, wires in beats.items()
        for start in range(0, len(wires), REQUEST_ITEMS_MAX)
    ]


def _heads(said: list[tuple[int, bytes]], now_ms: int) -> list[bytes]:
    """The newest messages that an author has read, and that no earlier message follows."""
    read = [cid for time_ms, cid in said if time_ms <= now_ms - READ_AFTER_MS]
    followed = [cid for time_ms, cid in said if time_ms <= now_ms - 2 * READ_AFTER_MS]
    del said[: max(0, len(followed) - 1)]
    return (read[len(followed) :] or read[-1:])[-HEADS_ITEMS_MAX:]


async def _post(http: httpx.AsyncClient, api: str, wires: list[str], run: _Run) -> None:
    run.said += len(wires)
    try:
        answer = await http.post(f"{api}/v1/chat", json={"messages": wires})
    except httpx.HTTPError as error:
        run.refused[type(error).__name__] += len(wires)
        return
    told = msgspec.json.decode(answer.content, type=_Answer)
    if told.error is not None:
        run.refused[told.error.code] += len(wires)
    run.refused.update(said.error.code for said in told.results if said.error is not None)


async def _listen(
    http: httpx.AsyncClient,
    api: str,
    rooms: tuple[str, ...],
    run: _Run,
    task_status: Any = trio.TASK_STATUS_IGNORED,
) -> None:
    """Receive new messages of all rooms, until cancelled or disconnected for reading too slowly."""
    url = api.replace("http://", "ws://") + "/v1/stream"
    decoder = msgspec.json.Decoder(_Update)
    socket: Any
    async with aconnect_ws(url, http, max_message_size_bytes=FRAME_BYTES_MAX) as socket:
        for room in rooms:
            await socket.send_text(f'{{"op": "subscribe", "channel": "chat", "room": "{room}"}}')
            await socket.receive_text()
        task_status.started()
        with suppress(WebSocketDisconnect):
            while True:
                update = decoder.decode(await socket.receive_text())
                now_ms = time.time() * 1_000
                for message in update.data.messages:
                    run.heard.setdefault(message.cid, now_ms - message.time_ms)


def _now_ms() -> int:
    return time.time_ns() // 1_000_000
