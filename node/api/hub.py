"""Builds each change of a topic once, and sends it once to each host that has subscribers.

The hosts number the updates and write them to the sockets: see `node.api.sockets`.
A large change is split into several updates, each with the next number.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any, Final, NamedTuple, Protocol

import msgspec
import structlog
import trio
from msgspec.structs import replace

from outcry.node.api.faults import FeedLost
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.sockets.interface import HostInterface
from outcry.node.api.sockets.subscription import Covered, Updates
from outcry.node.api.topics import RequestId, SnapshotMessage, Topic, UpdateMessage
from outcry.node.execution.feed import BlockUpdate, Update
from outcry.node.supervision import Supervisor
from outcry.node.telemetry.repetition import Repeated
from outcry.primitives.faults import RemoteFault

log = structlog.get_logger(__name__)

PART_BYTES_MAX: Final = 128 << 10  # of the data of an update; a longer list is split

_SEQUENCE: Final = b',"sequence":'
_encode = msgspec.json.Encoder().encode


@dataclass(frozen=True)
class Snapshot:
    """The state that a subscription begins with.

    Changes up to `height` are part of it, and those whose `name` is in `covers`.
    """

    height: int
    data: Any
    covers: Collection[object] = ()


@dataclass(frozen=True)
class Change:
    """An update of one topic. With a `name`, not the height but the name says whether a
    snapshot has it. `listed` names the list in `data` that may be split; without one, its channel
    bounds the size."""

    topic: Topic
    height: int
    data: Any
    name: object = None
    listed: str = ""


Publish = Callable[[Change], None]


class Channel(Protocol):
    """The interface of a channel, which serves one kind of topic.

    A change's data is encoded once for all subscriptions.
    """

    async def snapshot(self, topic: Topic, publish: Publish, /) -> Snapshot:
        """The state now. May first publish what others have not heard yet."""

    def changes(self, update: Update, topics: Collection[Topic], /) -> Iterable[Change]:
        """What an update of the node means for those `topics`; must not wait."""

    def left(self, topic: Topic, /) -> None:
        """Nobody is subscribed to `topic` any more."""

    async def run(self, publish: Publish, /) -> None:
        """Work of the channel's own, until cancelled."""


def updates_of(change: Change) -> Updates:
    """Encode a change for all its subscribers."""
    parts = _parts(change.data, change.listed)
    halves = [
        _around_sequence(change.topic, change.height, data, more=number < len(parts))
        for number, data in enumerate(parts, 1)
    ]
    return Updates(halves[0][0], [tail for _, tail in halves], change.height, change.name)


def head_of(topic: Topic) -> bytes:
    """The bytes with which all updates of a topic begin."""
    return _around_sequence(topic, 0, b"null", more=False)[0]


def _around_sequence(topic: Topic, height: int, data: bytes, *, more: bool) -> tuple[bytes, bytes]:
    """The bytes of an update before and after its sequence number."""
    message = UpdateMessage(
        **topic.fields(), sequence=0, height=height, more=more, data=msgspec.Raw(data)
    )
    before, _, after = _encode(message).partition(_SEQUENCE + b"0")
    return before + _SEQUENCE, after


def _parts(data: Any, listed: str) -> list[bytes]:
    """Copies of `data` that share its list `listed` among them, each within `PART_BYTES_MAX`."""
    whole = _encode(data)
    items, size = getattr(data, listed) if listed else (), len(whole)
    if size <= PART_BYTES_MAX or len(items) <= 1:
        return [whole]
    step = max(1, len(items) * PART_BYTES_MAX // size * 7 // 8)  # items differ in size
    pieces = (replace(data, **{listed: items[at : at + step]}) for at in range(0, len(items), step))
    return [part for piece in pieces for part in _parts(piece, listed)]


class Subscriber(NamedTuple):
    """A stream, as the hub sees it."""

    host: HostInterface
    number: int


_Members = dict[HostInterface, set[int]]


@dataclass(frozen=True)
class HubStatistics:
    """The subscriptions of WebSocket streams.

    topics           different subscriptions at this moment
    subscriptions    subscriptions of all streams at this moment
    changes          updates that were sent to subscribers, since start
    feeds_lost       times since start that the node missed updates and closed all streams
    """

    topics: int
    subscriptions: int
    changes: int
    feeds_lost: int


class Hub:
    """All topics of a node and who is subscribed to them."""

    def __init__(self, node: NodeInterface, channels: Mapping[str, Channel]) -> None:
        self._node = node
        self._channels = channels
        self._topics: dict[str, dict[Topic, _Members]] = {name: {} for name in channels}
        self._subscriptions = 0
        self._changes = 0
        self._feeds_lost = 0
        self.log_failed = Repeated("channel_failed", logger=log)
        self.on_batch: list[Callable[[BlockUpdate], None]] = []  # hear of blocks with envelopes

    async def run(self, task_status: Any = trio.TASK_STATUS_IGNORED) -> None:
        """Spread the node's updates until cancelled."""
        async with trio.open_nursery() as nursery:
            supervisor = Supervisor()
            for name, channel in self._channels.items():
                nursery.start_soon(supervisor.keep, name, partial(channel.run, self.publish))
            first = task_status
            while True:
                with self._node.feed.subscribe() as updates:
                    first.started()
                    first = trio.TASK_STATUS_IGNORED
                    async for update in updates:
                        self._spread(update)
                self._feeds_lost += 1
                log.warning("feed_lost", streams="all were closed: clients connect again")
                for topics in self._topics.values():
                    self._end(topics, FeedLost())

    async def subscribe(self, topic: Topic, subscriber: Subscriber, request: RequestId) -> None:
        """Join `topic` and send its snapshot.

        Errors: those of the channel's snapshot; then the subscriber has not joined.
        """
        (host, number), head = subscriber, head_of(topic)
        self._topics[topic.channel].setdefault(topic, {}).setdefault(host, set()).add(number)
        self._subscriptions += 1
        host.join(number, head)
        try:
            snapshot = await self._channels[topic.channel].snapshot(topic, self.publish)
            message = SnapshotMessage(
                **topic.fields(), id=request, sequence=0, height=snapshot.height, data=snapshot.data
            )
            host.begin(number, head, _encode(message), Covered(snapshot.height, snapshot.covers))
        except BaseException:
            self.leave(topic, subscriber)
            raise

    def leave(self, topic: Topic, subscriber: Subscriber) -> None:
        """End a subscription."""
        (host, number), members = subscriber, self._topics[topic.channel][topic]
        host.leave(number, head_of(topic))
        self._subscriptions -= 1
        members[host].remove(number)
        if not members[host]:
            del members[host]
        if not members:
            del self._topics[topic.channel][topic]
            self._channels[topic.channel].left(topic)

    def publish(self, change: Change) -> None:
        """Hand a change to the hosts of its topic's subscribers."""
        members = self._topics[change.topic.channel].get(change.topic)
        if not members:
            return
        self._changes += 1
        updates = updates_of(change)
        for host in members:
            host.publish(updates)

    def statistics(self) -> HubStatistics:
        topics = sum(map(len, self._topics.values()))
        return HubStatistics(topics, self._subscriptions, self._changes, self._feeds_lost)

    def _spread(self, update: Update) -> None:
        if isinstance(update, BlockUpdate) and update.transactions:
            try:
                for hear in self.on_batch:
                    hear(update)
            except Exception:  # guard: clients ask for an outcome that is not pushed
                self.log_failed.exception("outcomes", channel="outcomes")
        for name, channel in self._channels.items():
            topics = self._topics[name]
            if not topics:
                continue
            try:
                for change in channel.changes(update, topics.keys()):
                    self.publish(change)
            except Exception:  # guard: a mistake in one channel must not end the node
                self.log_failed.exception(name, channel=name)
                self._end(topics, FeedLost())

    def _end(self, topics: Mapping[Topic, _Members], fault: RemoteFault) -> None:
        for members in topics.values():
            for host, numbers in members.items():
                for number in numbers:
                    host.end(number, fault)
