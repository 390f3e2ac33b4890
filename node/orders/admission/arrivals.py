"""The line in which pushed envelopes wait to be verified, apart from votes.

Each validator's envelopes wait in a queue of their own, and each turn takes a bounded number from
all queues. So one validator that pushes too much delays only what it pushes. If those of two wait
for long, the network gets more than this node can verify: votes would wait for envelopes, rounds
would last seconds, and so the node takes none from clients until it has caught up.
"""

from collections import defaultdict, deque
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from heapq import nlargest
from itertools import islice

import msgspec
import structlog
import trio

from outcry.node.orders.backpressure.forecast import WAIT_MS_MAX
from outcry.node.orders.mempool.mempool import PUSHED_ITEMS_MAX
from outcry.node.sync.wire import unpack
from outcry.node.telemetry.repetition import Repeated

log = structlog.get_logger(__name__)

QUEUE_BYTES_MAX = 4 << 20  # of one validator; further messages are dropped, as beyond
#                            `PUSHED_ITEMS_MAX`, and envelopes are fetched by id if they are needed
TURN_ITEMS_MAX = 128  # of one validator in one turn; more wait for the next
LONE_TURN_ITEMS_MIN = 16  # of the only late queue: its turns must not make others late
LATE_MS = 200  # a queue is late if its first envelope has waited so long,
LATE_ITEMS_MIN = 32  # and it has so many: fewer show no more than a hiccup of this machine
LATE_QUEUES_MIN = 2  # then this node is behind; one queue may be that of a validator who floods
AWAITED_TURNS_MAX = 2  # a fetch waits for the turn under way and the next one, at most
AWAITED_MS_MAX = 100  # a fetch waits no longer for those turns


class _Pushed(msgspec.Struct, frozen=True, gc=False):
    since_s: float
    sender: int
    wire: bytes


@dataclass(slots=True)
class _Queue:
    items: deque[_Pushed] = field(default_factory=deque)
    bytes: int = 0


class PackedLine:
    """A queue of envelopes pushed by validators. Checking their signatures never delays a vote."""

    def __init__(self) -> None:
        self._queues: defaultdict[int, _Queue] = defaultdict(_Queue)
        self._wake = trio.Event()
        self._turn_ended = trio.lowlevel.ParkingLot()
        self._dropped = Repeated("envelopes_dropped", logger=log)

    def offer(self, payload: bytes, sender: int) -> None:
        """Take a message of validator `sender` if there is room.

        Errors: `Malformed`, `Oversized`.
        """
        queue = self._queues[sender]
        if queue.bytes + len(payload) > QUEUE_BYTES_MAX or len(queue.items) >= PUSHED_ITEMS_MAX:
            self._dropped.log(sender, validator=sender, bytes=len(payload))
            return
        wires, now_s = unpack(payload), trio.current_time()
        queue.items += [_Pushed(now_s, sender, wire) for wire in wires]
        queue.bytes += sum(map(len, wires))
        self._wake.set()

    def is_behind(self) -> bool:
        """Whether more is pushed than this node can verify."""
        return len(self._late()) >= LATE_QUEUES_MIN

    async def wait_for_queued(self) -> None:
        """Wait until the queued envelopes are verified, unless that takes long."""
        with trio.move_on_after(AWAITED_MS_MAX / 1_000):
            for _ in range(AWAITED_TURNS_MAX):
                if not self._is_empty:
                    await self._turn_ended.park()

    @property
    def _is_empty(self) -> bool:
        return not any(queue.items for queue in self._queues.values())

    def _late(self) -> list[int]:
        late_s = trio.current_time() - LATE_MS / 1_000
        return [
            sender
            for sender, queue in self._queues.items()
            if len(queue.items) >= LATE_ITEMS_MIN and queue.items[0].since_s < late_s
        ]

    def _next_turn(self) -> list[_Pushed]:
        late, turn = self._late(), list[_Pushed]()
        for sender, queue in self._queues.items():
            share = self._lone_share(sender) if late == [sender] else TURN_ITEMS_MAX
            turn += islice(queue.items, share)
        return sorted(turn, key=lambda item: item.since_s)

    def _lone_share(self, late: int) -> int:
        """How many envelopes a turn takes from the only late queue.

        It may be a flood, so it gets little more than the load that other validators confirm. With
        less, an honest queue that was late once would fall ever further behind on a busy node. One
        that still comes to wait longer than admission allows counts as a flood.
        """
        if self._queues[late].items[0].since_s < trio.current_time() - WAIT_MS_MAX / 1_000:
            return LONE_TURN_ITEMS_MIN
        others = [len(queue.items) for sender, queue in self._queues.items() if sender != late]
        _, confirmed = nlargest(2, [*others, 0, 0])
        return min(confirmed + LONE_TURN_ITEMS_MIN, TURN_ITEMS_MAX)

    async def run(self, take: Callable[[Mapping[bytes, int]], Awaitable[None]]) -> None:
        """Hand envelopes to `take` for ever, in the order of their coming, each with its sender."""
        while True:
            await self._wake.wait()
            turn = self._next_turn()
            pushed: dict[bytes, int] = {}
            for item in turn:
                pushed.setdefault(item.wire, item.sender)
            await take(pushed)
            for item in turn:  # only now: they have waited until they were verified
                queue = self._queues[item.sender]
                queue.bytes -= len(queue.items.popleft().wire)
            if self._is_empty:
                self._wake = trio.Event()
            self._turn_ended.unpark_all()
            self._dropped.flush_due()
