"""Backpressure on admission: a node takes no envelope that would wait for long.

    with gate.entering(wires) as refusals:        # a fault for each, or None
        ...                                       # check and keep those without one
        later = gate.arrived(fresh, shut)         # those that are not to be reported yet
    due, shut = gate.executed(batch, dropped)     # those that are to be reported now

It looks at senders and at how much waits, never at the content, which is sealed. Signatures are
checked afterwards, so a refusal costs next to nothing; an impostor fails there.

An owner may have as many envelopes waiting as would still be free: one alone up to half of the
room, five together up to five sixths, and the next one always finds some. `node.api.shares` shares
connections by the same rule, and names its source. Likewise, what one other validator has pushed
takes no more than half of the room: it cannot close this node to its clients.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import contextmanager
from math import ceil
from time import monotonic_ns
from typing import Any

from outcry.exchange import Admitted
from outcry.exchange.envelope import ENVELOPE_BYTES_MAX, Transaction
from outcry.exchange.work.pacing import Pace, expected_actions, is_large
from outcry.node.faults import NetworkBusy, ShareWaits
from outcry.node.orders.admission_state import NOBODY, AdmissionState
from outcry.node.orders.backpressure.backlog import Backlog
from outcry.node.orders.backpressure.cover import OwnerWindows
from outcry.node.orders.backpressure.credit import CreditWindow
from outcry.node.orders.backpressure.forecast import Forecast
from outcry.node.orders.mempool.mempool import Held, Mempool
from outcry.primitives import codec
from outcry.primitives.codec import Malformed, Oversized

Busy = NetworkBusy | ShareWaits

RETRY_S_MAX = 5  # nobody is asked to wait longer before the next attempt; the SDK would give up

_TRANSACTION: Any = Transaction


def _now_ms() -> int:
    """By a clock that nobody sets."""
    return monotonic_ns() // 1_000_000


class Gate:
    """Tracks the envelopes that wait on one node, and decides whether there is room for more.

    There is none while the node `is_behind` with what other validators have taken: it does not even
    know how much waits.
    """

    def __init__(
        self,
        state: AdmissionState,
        mempool: Mempool,
        is_behind: Callable[[], bool],
        own_account: bytes = b"",
    ) -> None:
        self._is_behind = is_behind
        self._state = state
        self._mempool = mempool
        self._now_ms = _now_ms
        self._backlog = Backlog()
        self._forecast = Forecast()
        self._own_account = own_account
        self._credit = CreditWindow(_now_ms)
        self._cover = OwnerWindows(_now_ms)
        self._entering = 0  # let in, and still being checked
        self._return_ms = 0.0  # when the last one that was refused is to come back
        self._shut: set[bytes] = set()  # to be reported later, and not to be opened by this node

    @contextmanager
    def entering(self, wires: Sequence[bytes]) -> Iterator[list[Busy | None]]:
        """For each envelope of a client why there is no room for it, or None if there is."""
        refusals = self._judge(wires, self._now_ms())
        entering = refusals.count(None)
        self._entering += entering
        try:
            yield refusals
        finally:
            self._entering -= entering

    def _judge(self, wires: Sequence[bytes], now_ms: int) -> list[Busy | None]:
        room = 0 if self._is_behind() else self._forecast.room(now_ms)
        excess = max(0, self._backlog.most_pushed - room // 2)
        ahead = self._entering + self._backlog.reported - excess
        if 2 * (ahead + self._backlog.later + len(wires)) <= room:  # whosever they are
            return [None] * len(wires)
        entered: Counter[bytes] = Counter()
        refusals: list[Busy | None] = []
        for wire in wires:
            owner = self._owner_in(wire)
            mine = 0 if owner is None else self._backlog.owned_by(owner) + entered[owner]
            if owner is not None and mine >= room - ahead:
                refusals.append(self._refusal(mine, ahead, now_ms))
                continue
            refusals.append(None)
            if owner is not None:
                entered[owner] += 1
                ahead += 1
        return refusals

    def _owner_in(self, wire: bytes) -> bytes | None:
        """Who claims to have sent an envelope; None if it is at hand, or malformed."""
        if self._mempool.has_wire(wire):
            return None
        try:
            envelope: Transaction = codec.decode(_TRANSACTION, wire, bytes_max=ENVELOPE_BYTES_MAX)
        except (Malformed, Oversized):
            return None
        return self._owner_of(envelope.account)

    def _owner_of(self, address: bytes) -> bytes:
        """The main account of the owner of the one at `address`; `NOBODY` if there is none."""
        owner, _ = self._state.account(address)
        return owner

    def _refusal(self, mine: int, ahead: int, now_ms: int) -> Busy:
        """Those refused are to come back one by one, as fast as there is room, not all at once."""
        self._forecast.refused(now_ms)
        wait_ms = self._forecast.wait_ms(ahead, now_ms)
        turn_ms = max(self._return_ms, now_ms) + self._forecast.wait_ms(1, now_ms)
        self._return_ms = min(turn_ms, now_ms + 1_000 * RETRY_S_MAX)
        retry_s = ceil((self._return_ms - now_ms) / 1_000)
        if 2 * mine > ahead > 0:
            return ShareWaits(wait_ms, retry_s, mine)
        return NetworkBusy(wait_ms, retry_s)

    def take_place(self, verdict: Admitted, pace: Pace, sealed: int, *, is_on_credit: bool) -> None:
        """Count a paced envelope in its window, after `sealed` others of its account.

        The node's own account needs no place: it relays payments, which have their own bound.

        Errors: `Busy`.
        """
        owner = self._mempool.large.owner_of(verdict.transaction.account)
        if owner == self._own_account:
            return
        if is_on_credit:
            is_first = pace.covered == 0 and not sealed and not is_large(verdict)
            self._credit.take(verdict.id, owner, is_first=is_first)
        elif not pace.spares(verdict):
            extra = pace.paid + (0 if is_large(verdict) else pace.reveals)
            self._cover.take(verdict.id, owner, expected_actions(verdict), extra)

    def arrived(self, fresh: Iterable[Held], shut: Collection[bytes]) -> frozenset[bytes]:
        """Take envelopes that are new here; the ids of those that are to be reported later.

        This node could not help to open those in `shut`.
        """
        now_ms = self._now_ms()
        self._forecast.arrived(now_ms)
        later = []
        for held in fresh:
            verdict, owner = held.verdict, NOBODY
            if isinstance(verdict, Admitted):
                owner = self._owner_of(verdict.transaction.account)
            if not self._backlog.arrived(verdict.id, owner, held.sender, now_ms):
                later.append(verdict.id)
        self._shut.update(set(later).intersection(shut))
        return frozenset(later)

    def later(self, envelope_ids: Iterable[bytes], shut: Collection[bytes]) -> frozenset[bytes]:
        """Those of `envelope_ids` that are to be reported later; see again which are `shut`."""
        seen = frozenset(envelope_ids)
        found = frozenset(filter(self._backlog.is_later, seen))
        self._shut = (self._shut - seen) | found.intersection(shut)
        return found

    def executed(
        self, batch: Collection[bytes], gone: Collection[bytes]
    ) -> tuple[tuple[bytes, ...], tuple[bytes, ...]]:
        """Note what a block has executed, and what else waits no more; the ids of those that are to
        be reported now, and which of them are shut."""
        now_ms = self._now_ms()
        passed = self._backlog.executed(batch, now_ms, gone)
        # One validator's pushes prove no overload: as a leader, it could also delay the block.
        left = self._backlog.reported - self._backlog.most_pushed
        self._forecast.executed(passed.executed, passed.waited_ms, now_ms, left)
        self._credit.executed(batch, self._forecast.least_wait_ms)
        self._cover.executed(batch, self._forecast.least_wait_ms)
        shut = self._shut.intersection(passed.due)
        self._shut.difference_update(batch, gone, shut)
        return tuple(passed.due), tuple(shut)

    def statistics(self) -> tuple[int, int]:
        """For how long a new envelope would wait, and how many are reported later."""
        return self._forecast.wait_ms(self._backlog.reported, self._now_ms()), self._backlog.later
