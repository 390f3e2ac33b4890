"""Subscriptions: a snapshot, then numbered updates, for as long as anybody listens.

    async with viewer.stream("book", market="BTC-USD") as updates:
        async for update in updates:
            print(update.book.bids[0])

A missing number, a checksum that differs, a lost connection: the stream reconnects, to another
node when there is one, and begins again with a snapshot. The listener sees that as an update
with `is_snapshot`, after which all that it knew before is to be forgotten.

A stream waits for its node however long that is away. It ends only if the node refuses it, or keeps
sending what cannot be used.
"""

from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, TypeVar

import msgspec
import trio

from outcry.answers.account_events import EVENT_KINDS, EventView, OtherView
from outcry.answers.markets import BookData, BookView
from outcry.client.background import beside
from outcry.client.faults import (
    BookDiverged,
    ClientFault,
    NodeMisbehaved,
    RefusedByNode,
    StreamBroken,
)
from outcry.client.logs import get_logger
from outcry.client.markets.book import LocalBook
from outcry.client.transport.http import Nodes
from outcry.client.transport.polling import PASSING
from outcry.primitives import codec
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.text.mismatch import complaint

if TYPE_CHECKING:
    from outcry.client.transport.websocket import Socket
    from outcry.exchange.types.events import AccountEvent

E = TypeVar("E", bound="AccountEvent")

log = get_logger(__name__)

UPDATES_WAITING_ITEMS_MAX = 256  # unread updates; then the socket is not read further
ATTEMPTS_MAX = 8  # connections with unusable frames, and no update between: `StreamBroken`
QUIET_ATTEMPTS_MAX = 8  # in a row without a snapshot; then `on_outage` hears of it, once
PAUSE_S_MIN = 0.1  # between two connections, doubled each time
PAUSE_S_MAX = 3.0
STEADY_S_MIN = 30.0  # a connection that lasted so long counts as a good one, updates or not
SNAPSHOT_TIMEOUT_S = 10.0  # a node that does not send one counts as lost


@dataclass(frozen=True, slots=True)
class Update:
    """One message from a channel. The API reference describes `data` for each channel.

    `height` is the block that caused the update. If `more` is true, the next update continues the
    same block.

    On the "book" channel, `book` is the full order book after the update, in ticks and lots. On the
    "account" channel, `events` lists the block's effects on the account in order; see
    `outcry.answers.account_events`. Events from a newer node that this release does not recognize
    appear only in `data`.
    """

    channel: str
    is_snapshot: bool
    sequence: int
    height: int
    data: dict[str, Any]
    book: BookView | None = None
    events: tuple[EventView, ...] = ()
    more: bool = False

    def events_of(self, kind: type[E]) -> list[E]:
        """Decode the `other` events that belong to a feature's event class, such as `BidSet`.

        Errors: `NodeMisbehaved`.
        """
        name = kind.stream_name()
        found = [one for one in self.events if isinstance(one, OtherView) and one.name == name]
        try:
            records = [bytes.fromhex(one.record.removeprefix("0x")) for one in found]
            return [codec.decode(kind, record, bytes_max=len(record)) for record in records]
        except (ValueError, codec.Malformed):
            raise NodeMisbehaved("the node", f"an event {name} without a valid record") from None


@dataclass(frozen=True, slots=True)
class StreamStatistics:
    """Counts of a stream's connections, snapshots, updates and detected gaps."""

    connections: int
    snapshots: int
    updates: int
    gaps: int


class Frame(msgspec.Struct):
    """A message of a node on a subscription."""

    type: str
    sequence: int = 0
    height: int = 0
    more: bool = False
    room: str = ""
    data: dict[str, Any] = {}
    error: dict[str, str] = {}


class Lost(Exception):
    """Raised when a stream has to reconnect."""


class Unusable(Lost):
    """Raised when a node sends a frame that is malformed or out of order."""


class Stream:
    """An asynchronous iterator of `Update`."""

    def __init__(self, nodes: Nodes, channel: str, key: Mapping[str, str]) -> None:
        self._nodes = nodes
        self._channel = channel
        self._key = dict(key)
        self._sender, self._receiver = trio.open_memory_channel[Update](UPDATES_WAITING_ITEMS_MAX)
        self._book = LocalBook(key.get("market", "")) if channel == "book" else None
        self._fault: ClientFault | None = None
        self._failures = self._unusable = self._absences = 0  # connections in a row
        self._connections = self._snapshots = self._updates = self._gaps = 0

    def __aiter__(self) -> "Stream":
        return self

    async def __anext__(self) -> Update:
        """Wait for the next update and return it.

        Errors: `RefusedByNode`, `StreamBroken`.
        """
        try:
            return await self._receiver.receive()
        except trio.EndOfChannel:
            if self._fault is not None:
                raise self._fault from None
            raise StopAsyncIteration from None

    def statistics(self) -> StreamStatistics:
        """Return the number of connections, snapshots, updates and gaps so far."""
        return StreamStatistics(self._connections, self._snapshots, self._updates, self._gaps)

    async def pump(self) -> None:
        """Keep the subscription alive; ends when it cannot be, with the reason for listeners."""
        # Imported here, because most programs open no stream.
        from outcry.client.transport.websocket import SocketEnded, open_socket

        pause = PAUSE_S_MIN
        # Without a checkpoint: a listener that left meanwhile would cancel what is raised here.
        with self._sender:
            while True:
                self._connections += 1
                began = trio.current_time()
                endpoint = self._nodes.endpoints[0]
                try:
                    async with open_socket(self._nodes) as socket:
                        await self._follow(socket)
                except (SocketEnded, Lost) as lost:
                    reason, is_unusable = str(lost), isinstance(lost, Unusable)
                except ClientFault as fault:
                    self._fault = fault
                    return
                if trio.current_time() - began > STEADY_S_MIN:
                    self._failures = self._unusable = 0
                self._failures += 1
                self._absences += 1
                self._unusable += is_unusable
                if self._unusable >= ATTEMPTS_MAX:
                    self._fault = StreamBroken(self._channel, self._unusable, reason)
                    return
                if self._absences == QUIET_ATTEMPTS_MAX:
                    self._nodes.on_outage(StreamBroken(self._channel, self._absences, reason))
                log.info("stream_lost", channel=self._channel, reason=reason)
                self._nodes.demote(endpoint)
                pause = PAUSE_S_MIN if self._failures == 1 else min(pause * 2, PAUSE_S_MAX)
                await trio.sleep(pause)

    async def _follow(self, socket: "Socket") -> None:
        """One connection's life. Errors: `Lost`, `SocketEnded`, `RefusedByNode`."""
        await socket.send({"op": "subscribe", "channel": self._channel, **self._key})
        expected: int | None = None
        with trio.move_on_after(SNAPSHOT_TIMEOUT_S) as waiting:
            while True:
                frame = read_frame(await socket.receive())
                if frame.type == "error":
                    refuse(frame.error)
                elif frame.type == "snapshot":
                    waiting.deadline = float("inf")
                    expected = frame.sequence + 1
                    self._snapshots += 1
                    self._absences = 0
                    await self._hand_on(frame, is_snapshot=True)
                elif frame.type == "update":
                    if frame.sequence != expected:
                        self._gaps += 1
                        raise Unusable(f"update {frame.sequence} where {expected} was due")
                    expected += 1
                    self._updates += 1
                    await self._hand_on(frame, is_snapshot=False)
                    self._failures = self._unusable = 0
        raise Lost(f"no snapshot within {SNAPSHOT_TIMEOUT_S:g} s")

    async def _hand_on(self, frame: Frame, *, is_snapshot: bool) -> None:
        events = read_events(frame.data) if self._channel == "account" else ()
        book = None
        if self._book is not None:
            try:
                change = msgspec.convert(frame.data, BookData)
                take = self._book.begin if is_snapshot else self._book.change
                book = take(change, frame.height)
            except (BookDiverged, msgspec.ValidationError) as error:
                self._gaps += 1
                raise Unusable(complaint(error)) from None
        fields = frame.sequence, frame.height, frame.data, book, events, frame.more
        await self._sender.send(Update(self._channel, is_snapshot, *fields))


@asynccontextmanager
async def open_stream(nodes: Nodes, channel: str, key: Mapping[str, str]) -> AsyncIterator[Stream]:
    """A subscription that lives as long as the body; see the module."""
    stream = Stream(nodes, channel, key)
    async with beside(stream.pump):
        yield stream


def read_frame(data: bytes) -> Frame:
    """Decode a frame of the stream, or raise `Unusable`."""
    try:
        return msgspec.json.decode(data, type=Frame)
    except UNDECODABLE as error:
        raise Unusable(f"a frame that cannot be read: {complaint(error)}") from None


def read_events(data: dict[str, Any]) -> tuple[EventView, ...]:
    """The events of an account, without kinds that are not known here. Errors: `Unusable`."""
    try:
        raw_events = msgspec.convert(data.get("events", []), list[dict[str, Any]])
        known = ((EVENT_KINDS.get(event.get("type", "")), event) for event in raw_events)
        return tuple(msgspec.convert(event, kind) for kind, event in known if kind is not None)
    except msgspec.ValidationError as error:
        raise Unusable(f"an event that cannot be read: {complaint(error)}") from None


def refuse(error: dict[str, str]) -> None:
    """Raise a node's error: `Lost` if it is temporary, otherwise `RefusedByNode`."""
    code, message = error.get("code", ""), error.get("message", "")
    if code in PASSING:
        raise Lost(message)
    raise RefusedByNode(code, message, error.get("next", ""))
