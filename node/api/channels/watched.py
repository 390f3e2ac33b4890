"""The base class of channels that publish a state of the exchange in full whenever it changes.

Prices change such a state without any event, so all topics are read after blocks, and compared
with what their subscribers know.
"""

from abc import ABC, abstractmethod
from collections.abc import Collection, Iterable
from typing import Any, Final

import structlog
import trio

from outcry.node.api.hub import Change, Publish, Snapshot
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.topics import Topic
from outcry.node.execution.feed import BlockUpdate, Update

log = structlog.get_logger(__name__)

LOOK_INTERVAL_S: Final = 1.0  # between two looks at all topics
PAUSE_TIMES_MIN: Final = 4  # or so many times as long as a look has worked, if that is longer

_UNKNOWN: Final = object()  # subscribers know different states: the next one is sent in any case


class Watched(ABC):
    """A channel that publishes each changed topic, at most once per `LOOK_INTERVAL_S`."""

    def __init__(self, node: NodeInterface) -> None:
        self._node = node
        self._published: dict[Topic, object] = {}
        self._wake = trio.Event()

    @abstractmethod
    def state(self, topic: Topic) -> Any:
        """The published state of a topic after the newest block."""

    def essence(self, state: Any) -> object:
        """What of a state makes it news."""
        return state

    async def snapshot(self, topic: Topic, _publish: Publish) -> Snapshot:
        state = self.state(topic)
        essence = self.essence(state)
        if self._published.setdefault(topic, essence) != essence:
            self._published[topic] = _UNKNOWN
        return Snapshot(self._node.exchange.height, state)

    def changes(self, update: Update, _topics: Collection[Topic]) -> Iterable[Change]:
        if isinstance(update, BlockUpdate):
            self._wake.set()
        return ()

    def left(self, topic: Topic) -> None:
        self._published.pop(topic, None)

    async def run(self, publish: Publish) -> None:
        """Look at all topics after blocks, for ever; the node's other work goes on in between."""
        while True:
            await self._wake.wait()
            self._wake = trio.Event()
            worked_s, has_failed = 0.0, False
            for topic in list(self._published):
                begun_s = trio.current_time()
                try:
                    self._look(topic, publish)
                except Exception:  # guard: a mistake about one topic must not end the node
                    if not has_failed:
                        log.exception("channel_failed", **topic.fields())
                    has_failed = True
                worked_s += trio.current_time() - begun_s
                await trio.lowlevel.checkpoint()
            await trio.sleep(max(LOOK_INTERVAL_S, PAUSE_TIMES_MIN * worked_s))

    def _look(self, topic: Topic, publish: Publish) -> None:
        if topic not in self._published:  # its subscribers have left meanwhile
            return
        state = self.state(topic)
        essence = self.essence(state)
        if essence != self._published[topic]:
            self._published[topic] = essence
            publish(Change(topic, self._node.exchange.height, state))
