"""Envelopes at hand: admitted and waiting, or executed a moment ago.

An envelope stays until it is executed and its neighbours had time to fetch it, or until no
block can order it any more. What is here can be handed to any validator that needs it for a
vote; the driver journals it before this validator's report names it.
"""

from collections import defaultdict, deque
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from itertools import islice, takewhile

import msgspec

from outcry.exchange import Admitted, Refused, SealedEnvelope
from outcry.exchange.work.pacing import LargeEnvelopes, is_large

ENVELOPES_ITEMS_MAX = 100_000  # more: refused with E494 until some are executed
ENVELOPES_BYTES_MAX = 128 << 20  # more: refused with E494, too
EXECUTED_HEIGHTS_MAX = 400  # an executed envelope is handed out this long, then its batch is
EXECUTED_ITEMS_MAX = 20_000  # more executed ones: the oldest go earlier, so that they fill no room
EXECUTED_BYTES_MAX = ENVELOPES_BYTES_MAX // 4  # likewise
OPEN_ROOM = 0.5  # of the mempool is for anybody; voters share the rest by power; more: E429
PUSHED_ITEMS_MAX = ENVELOPES_ITEMS_MAX // 8  # that one validator pushed and that wait; more: E429
TAKEN_ITEMS_MAX = PUSHED_ITEMS_MAX * 4 // 5  # that wait and that nobody pushed; of clients no more
#                    are taken (E494), or validators that are behind would drop some of them
WAITING_HEIGHTS_MAX = 8_000  # an envelope that no block ordered is dropped after these


Passed = Callable[[Collection[bytes], Collection[bytes]], None]


def _unheard(_batch: Collection[bytes], _dropped: Collection[bytes]) -> None:
    """No-op callback."""


class Held(msgspec.Struct, frozen=True, gc=False):
    """An envelope: its bytes, the verdict on them, the height when it came, and the validator that
    pushed it, if one did."""

    wire: bytes
    verdict: Admitted | Refused
    height: int
    sender: int | None


@dataclass(frozen=True)
class MempoolStatistics:
    """Envelopes that the node holds in memory.

    envelopes    envelopes in memory
    bytes        bytes of these envelopes
    waiting      those of them that are not executed yet
    expired      envelopes that were dropped without being executed, since start
    """

    envelopes: int
    bytes: int
    waiting: int
    expired: int


class Mempool:
    """All envelopes at hand, by id.

    If an envelope has its place already, `ordered_by` gives a height at or above that of its block.
    """

    def __init__(
        self,
        ordered_by: Callable[[bytes], int | None] = lambda _: None,
        owner_of: Callable[[bytes], bytes] = lambda account: account,
    ) -> None:
        self._ordered_by = ordered_by
        self._late: deque[tuple[int, bytes]] = deque()
        self._held: dict[bytes, Held] = {}
        self._wires: set[bytes] = set()
        self._waiting: dict[bytes, Held] = {}  # in the order of their coming
        self._executed: deque[tuple[int, bytes]] = deque()
        self._sealed: dict[bytes, int] = {}
        self._pushed = defaultdict[int | None, int](int)
        self._pushed_bytes = defaultdict[int | None, int](int)
        self._bytes = 0
        self._expired = 0
        self.large = LargeEnvelopes(owner_of)
        """The large envelopes that were not executed yet."""
        self.passed: Passed = _unheard
        """Hears of each block's batch, and of the other envelopes that wait no longer."""

    def __contains__(self, envelope_id: bytes) -> bool:
        return envelope_id in self._held

    def has_wire(self, wire: bytes) -> bool:
        """Whether the envelope with these bytes is at hand; cheaper than computing its id."""
        return wire in self._wires

    @property
    def is_full(self) -> bool:
        return len(self._held) >= ENVELOPES_ITEMS_MAX or self._bytes >= ENVELOPES_BYTES_MAX

    def get(self, envelope_id: bytes) -> Held | None:
        return self._held.get(envelope_id)

    def add(
        self, wire: bytes, verdict: Admitted | Refused, height: int, sender: int | None = None
    ) -> Held | None:
        """Keep an envelope; None if it is not new here."""
        name = verdict.id
        if name in self._held:
            return None
        held = self._held[name] = self._waiting[name] = Held(wire, verdict, height, sender)
        self._wires.add(wire)
        if (ordered := self._ordered_by(name)) is not None:
            self._late.append((ordered, name))
        self._bytes += len(wire)
        self._count(held, 1)
        return held

    def sealed_by(self, account: bytes) -> int:
        """How many sealed envelopes of an account were not executed yet."""
        return self._sealed.get(account, 0)

    def pushed_by(self, sender: int | None) -> int:
        """How many of the envelopes that a validator pushed were not executed yet; with None, of
        those that came in another way."""
        return self._pushed[sender]

    @property
    def is_crowded(self) -> bool:
        """Whether the room that is open to anybody is taken."""
        return _room(len(self._held), self._bytes) >= OPEN_ROOM

    def share_of(self, sender: int) -> float:
        """A validator's waiting envelopes, as a part of the room that voters share by power."""
        return _room(self._pushed[sender], self._pushed_bytes[sender]) / (1 - OPEN_ROOM)

    def _count(self, held: Held, change: int) -> None:
        """Note that an envelope begins to wait, or does no longer."""
        self._pushed[held.sender] += change
        self._pushed_bytes[held.sender] += change * len(held.wire)
        verdict = held.verdict
        if not isinstance(verdict, Admitted):
            return
        account = verdict.transaction.account
        if change < 0:
            self.large.discard(verdict.id)
        elif is_large(verdict):
            self.large.add(verdict.id, account)
        if isinstance(verdict.transaction, SealedEnvelope):
            if count := self._sealed.get(account, 0) + change:
                self._sealed[account] = count
            else:
                del self._sealed[account]

    def waiting(self, count_max: int) -> list[bytes]:
        """The bytes of up to `count_max` envelopes that were not executed, oldest first."""
        return [held.wire for held in islice(self.unexecuted(), count_max)]

    def unexecuted(self) -> Iterable[Held]:
        """Envelopes that were not executed, oldest first; not to be kept over a wait."""
        return self._waiting.values()

    def is_executed(self, envelope_id: bytes) -> bool:
        """Whether it was executed within `EXECUTED_HEIGHTS_MAX`."""
        return envelope_id in self._held and envelope_id not in self._waiting

    def executed(self, batch: Collection[bytes], height: int) -> list[bytes]:
        """Note what the block at `height` executed; the ids of all that wait no longer."""
        late = []  # came after their blocks, as from a validator that is behind
        while self._late and self._late[0][0] <= height:
            late.append(self._late.popleft()[1])
        for name in (*batch, *late):
            if held := self._waiting.pop(name, None):
                self._count(held, -1)
                self._executed.append((height, name))
        self._drop_executed(height)
        others = self._expire(height) + late
        self.passed(batch, others)
        return [*batch, *others]

    def _drop_executed(self, height: int) -> None:
        executed, oldest = self._executed, height - EXECUTED_HEIGHTS_MAX
        bytes_max = sum(self._pushed_bytes.values()) + EXECUTED_BYTES_MAX
        while executed and (
            len(executed) > EXECUTED_ITEMS_MAX or executed[0][0] < oldest or self._bytes > bytes_max
        ):
            self._drop(executed.popleft()[1])

    def _expire(self, height: int) -> list[bytes]:
        """Drop the envelopes that no block has ordered in time, and return their ids."""
        oldest = height - WAITING_HEIGHTS_MAX
        old = takewhile(lambda held: held.height < oldest, self._waiting.values())
        names = [held.verdict.id for held in old]
        for name in names:
            self._count(self._waiting.pop(name), -1)
            self._drop(name)
        self._expired += len(names)
        return names

    def _drop(self, name: bytes) -> None:
        wire = self._held.pop(name).wire
        self._wires.discard(wire)
        self._bytes -= len(wire)

    def statistics(self) -> MempoolStatistics:
        return MempoolStatistics(len(self._held), self._bytes, len(self._waiting), self._expired)


def _room(envelopes: int, size: int) -> float:
    """The part of the mempool that so many envelopes take, with `size` bytes in all."""
    return max(envelopes / ENVELOPES_ITEMS_MAX, size / ENVELOPES_BYTES_MAX)
