"""Fans the node's updates out to all subscribers, building each change only once.

A subscription joins its topic first and asks for a snapshot then. What is published meanwhile
waits in it; once the snapshot is there, whatever the snapshot covers is dropped, and the rest
follows it. So nothing is missing between a snapshot and its updates, and nothing comes twice.

A large change is split into several updates, each with the next number.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Final, Protocol

import msgspec
import structlog
import trio
from msgspec.structs import replace

from outcry.node.api.faults import FeedLost, TooSlow
from outcry.node.api.integers import Integers, written
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.outbox import LargeUpdate
from outcry.node.api.topics import RequestId, SnapshotMessage, Topic, UpdateMessage
from outcry.node.execution.feed import BlockUpdate, Update
from outcry.node.telemetry.repetition import Repeated
from outcry.primitives.faults import RemoteFault

log = structlog.get_logger(__name__)

WAITING_ITEMS_MAX: Final = 512  # changes held back for one snapshot; more: the stream is cut off
COPIED_BYTES_MAX: Final = 32 << 10  # of a change; a larger one is held once for all streams
PART_BYTES_MAX: Final = 128 << 10  # of the data of an update; a longer list is split

_NO_DATA: Final = b"null}"  # how an update ends before its data, which all share, is put there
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


class Encoded(dict[Integers, bytes]):
    """A change's data in JSON, by the form of its integers: each is made once, if it is needed."""

    def __init__(self, data: Any) -> None:
        self["numbers"] = _encode(data)

    def __missing__(self, integers: Integers) -> bytes:
        self[integers] = written(self["numbers"], integers)
        return self[integers]


class Updates:
    """A change as all subscriptions get it: the data of each update. If they are too much to be
    copied for each stream, they are `large`."""

    def __init__(self, change: Change) -> None:
        self.height, self.name = change.height, change.name
        self.parts = _parts(change.data, change.listed)
        size = sum(len(part["numbers"]) for part in self.parts)
        cause = change.name or change.height
        self.large = LargeUpdate(cause, size) if size > COPIED_BYTES_MAX else None


def _parts(data: Any, listed: str) -> list[Encoded]:
    """Copies of `data` that share its list `listed` among them, each within `PART_BYTES_MAX`."""
    whole = Encoded(data)
    items, size = getattr(data, listed) if listed else (), len(whole["numbers"])
    if size <= PART_BYTES_MAX or len(items) <= 1:
        return [whole]
    step = max(1, len(items) * PART_BYTES_MAX // size * 7 // 8)  # items differ in size
    pieces = (replace(data, **{listed: items[at : at + step]}) for at in range(0, len(items), step))
    return [part for piece in pieces for part in _parts(piece, listed)]


class Listener(Protocol):
    """A stream, as the hub sees it; no call waits."""

    def offer(self, payload: bytes) -> None: ...

    def offer_large(self, update: LargeUpdate, payloads: Iterator[bytes]) -> None: ...

    def end(self, fault: RemoteFault) -> None: ...


@dataclass(eq=False)
class Subscription:
    """One topic of one stream, with the numbers of its messages."""

    topic: Topic
    listener: Listener
    integers: Integers = "numbers"
    sequence: int = 0
    _snapshot: Snapshot | None = None
    _waiting: list[Updates] = field(default_factory=list)

    def take(self, change: Updates) -> None:
        """Hand a change on, or keep it until the snapshot is there."""
        if self._snapshot is not None:
            self._hand_on(self._snapshot, change)
        elif len(self._waiting) < WAITING_ITEMS_MAX:
            self._waiting.append(change)
        else:
            self.listener.end(TooSlow())

    def begin(self, snapshot: Snapshot, request: RequestId) -> None:
        """Send the snapshot, then what has waited and is not part of it."""
        self._snapshot = snapshot
        message = SnapshotMessage(
            **self.topic.fields(),
            id=request,
            sequence=self.sequence,
            height=snapshot.height,
            data=snapshot.data,
        )
        self.listener.offer(written(_encode(message), self.integers))
        waiting, self._waiting = self._waiting, []
        for change in waiting:
            self._hand_on(snapshot, change)

    def _hand_on(self, snapshot: Snapshot, change: Updates) -> None:
        if change.name in snapshot.covers if change.name else change.height <= snapshot.height:
            return
        payloads = self._payloads(change, self.sequence)
        self.sequence += len(change.parts)
        if change.large is None:
            self.listener.offer(next(payloads))
        else:
            self.listener.offer_large(change.large, payloads)

    def _payloads(self, change: Updates, before: int) -> Iterator[bytes]:
        """The messages of a change, numbered on from `before`."""
        for number, data in enumerate(change.parts, 1):
            message = UpdateMessage(
                **self.topic.fields(),
                sequence=before + number,
                height=change.height,
                more=number < len(change.parts),
                data=None,
            )
            head = written(_encode(message), self.integers).removesuffix(_NO_DATA)
            yield b"%b%b}" % (head, data[self.integers])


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
        self._topics: dict[str, dict[Topic, set[Subscription]]] = {name: {} for name in channels}
        self._changes = 0
        self._feeds_lost = 0
        self.log_failed = Repeated("channel_failed", logger=log)
        self.on_batch: Callable[[BlockUpdate], None] = lambda _: None  # a block with envelopes

    async def run(self, task_status: Any = trio.TASK_STATUS_IGNORED) -> None:
        """Spread the node's updates until cancelled."""
        async with trio.open_nursery() as nursery:
            for channel in self._channels.values():
                nursery.start_soon(channel.run, self.publish)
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

    async def subscribe(
        self, topic: Topic, listener: Listener, request: RequestId, integers: Integers = "numbers"
    ) -> Subscription:
        """Join `topic` and send its snapshot.

        Errors: those of the channel's snapshot; then the listener has not joined.
        """
        channel = self._channels[topic.channel]
        subscription = Subscription(topic, listener, integers)
        self._topics[topic.channel].setdefault(topic, set()).add(subscription)
        try:
            subscription.begin(await channel.snapshot(topic, self.publish), request)
        except BaseException:
            self.leave(subscription)
            raise
        return subscription

    def leave(self, subscription: Subscription) -> None:
        """End a subscription; again: nothing happens."""
        topic = subscription.topic
        members = self._topics[topic.channel].get(topic)
        if members is None:
            return
        members.discard(subscription)
        if not members:
            del self._topics[topic.channel][topic]
            self._channels[topic.channel].left(topic)

    def publish(self, change: Change) -> None:
        """Hand a change to all who are subscribed to its topic."""
        members = self._topics[change.topic.channel].get(change.topic)
        if not members:
            return
        self._changes += 1
        updates = Updates(change)
        for subscription in list(members):
            subscription.take(updates)

    def statistics(self) -> HubStatistics:
        topics = [members for group in self._topics.values() for members in group.values()]
        return HubStatistics(len(topics), sum(map(len, topics)), self._changes, self._feeds_lost)

    def _spread(self, update: Update) -> None:
        if isinstance(update, BlockUpdate) and update.transactions:
            try:
                self.on_batch(update)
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

    def _end(self, topics: Mapping[Topic, set[Subscription]], fault: RemoteFault) -> None:
        for members in list(topics.values()):
            for subscription in list(members):
                subscription.listener.end(fault)
