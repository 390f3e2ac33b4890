"""Envelopes at hand: admitted and waiting, or executed a moment ago.

An envelope stays until it is executed and its neighbours had time to fetch it, or until no
block can order it any more. What is here can be handed to any validator that needs it for a
vote; the driver journals it before this validator's report names it.
"""

from collections import Counter, deque
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass
from itertools import islice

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
        self._executed: deque[tuple[int, bytes]] = deque()
        self._arrived: deque[tuple[int, bytes]] = deque()
        self._done: set[bytes] = set()
        self._sealed: dict[bytes, int] = {}
        self._pushed: Counter[int | None] = Counter()
        self._pushed_bytes: Counter[int | None] = Counter()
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
        if verdict.id in self._held:
            return None
        held = self._held[verdict.id] = Held(wire, verdict, height, sender)
        self._wires.add(wire)
        self._arrived.append((height, verdict.id))
        if (ordered := self._ordered_by(verdict.id)) is not None:
            self._late.append((ordered, verdict.id))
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

    def unexecuted(self) -> Iterator[Held]:
        """Envelopes that were not executed, oldest first; not to be kept over a wait."""
        return (held for envelope_id, held in self._held.items() if envelope_id not in self._done)

    def is_executed(self, envelope_id: bytes) -> bool:
        """Whether it was executed within `EXECUTED_HEIGHTS_MAX`."""
        return envelope_id in self._done

    def executed(self, batch: Collection[bytes], height: int) -> list[bytes]:
        """Note what the block at `height` executed; the ids of those dropped now."""
        late = []  # came after their blocks, as from a validator that is behind
        while self._late and self._late[0][0] <= height:
            late.append(self._late.popleft()[1])
        for envelope_id in (*batch, *late):
            if envelope_id in self._held and envelope_id not in self._done:
                self._done.add(envelope_id)
                self._count(self._held[envelope_id], -1)
                self._executed.append((height, envelope_id))
        dropped = []
        waiting_bytes = self._pushed_bytes.total()
        while self._executed and (
            self._executed[0][0] < height - EXECUTED_HEIGHTS_MAX
            or len(self._executed) > EXECUTED_ITEMS_MAX
            or self._bytes - waiting_bytes > EXECUTED_BYTES_MAX
        ):
            envelope_id = self._executed.popleft()[1]
            self._done.discard(envelope_id)
            dropped += self._drop(envelope_id)
        while self._arrived:
            arrived, envelope_id = self._arrived[0]
            held = self._held.get(envelope_id)
            # One that was executed, forgotten and came again has a later entry, too.
            is_waiting = (
                held is not None and held.height == arrived and envelope_id not in self._done
            )
            if is_waiting and arrived >= height - WAITING_HEIGHTS_MAX:
                break
            self._arrived.popleft()
            if is_waiting:
                self._expired += 1
                self._count(self._held[envelope_id], -1)
                dropped += self._drop(envelope_id)
        self.passed(batch, dropped + late)
        return dropped

    def statistics(self) -> MempoolStatistics:
        waiting = len(self._held) - len(self._done)
        return MempoolStatistics(len(self._held), self._bytes, waiting, self._expired)

    def _drop(self, envelope_id: bytes) -> list[bytes]:
        held = self._held.pop(envelope_id, None)
        if held is None:
            return []
        self._wires.discard(held.wire)
        self._bytes -= len(held.wire)
        return [envelope_id]


def _room(envelopes: int, size: int) -> float:
    """The part of the mempool that so many envelopes take, with `size` bytes in all."""
    return max(envelopes / ENVELOPES_ITEMS_MAX, size / ENVELOPES_BYTES_MAX)
