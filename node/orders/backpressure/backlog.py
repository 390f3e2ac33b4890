"""Envelopes that wait to be executed: how many are ahead of a new one, and which are reported.

    if backlog.arrived(envelope_id, owner, sender, now_ms):    # then it is reported now
    for envelope_id in backlog.executed(batch, now_ms).due:    # these are reported now

A validator reports only a limited number of envelopes of one owner that came through one node. The
others keep their order, and each is reported when an earlier one was executed. So an owner's excess
delays that owner alone, and a node that accepts everything fills nobody else's queue.

There is a share for each node because all validators get what one node has taken in one order:
their reports name the same envelopes, and these get their places. With a single share, the reports
on an owner who sends to several nodes at once could name different ones, and none had a quorum.
"""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field
from itertools import islice
from typing import NamedTuple

SHARE_ITEMS_MAX = 500  # of one owner through one node; more are reported later. A batch has as many
OVERTAKEN_MS = 10_000  # what came so much earlier than an executed envelope may never be executed:
#                        it delays nobody any more, and takes no room in its owner's share


@dataclass(slots=True)
class _Share:
    """Envelopes of one owner from one node: how many are reported, and those that come later."""

    reported: int = 0
    later: dict[bytes, None] = field(default_factory=dict)


class _Source(NamedTuple):
    """Whose an envelope is, and the validator that pushed it; None if it came in another way."""

    owner: bytes
    sender: int | None


class _Reported(NamedTuple):
    source: _Source
    since_ms: int


class Passed(NamedTuple):
    """A block's effect on the backlog: how many envelopes were executed, the newest of them after
    `waited_ms`, and those that are `due` can be reported now."""

    executed: int
    waited_ms: int
    due: list[bytes]


class Backlog:
    """Envelopes at hand that are not executed, by owner; times are those of one local clock."""

    def __init__(self) -> None:
        self._reported: dict[bytes, _Reported] = {}  # in the order in which they were
        self._later: dict[bytes, _Source] = {}
        self._shares: dict[_Source, _Share] = {}
        self._owned: Counter[bytes] = Counter()
        self._pushed: Counter[int | None] = Counter()  # reported ones, by sender
        self._moved_ms = 0  # when the last of them was executed

    @property
    def reported(self) -> int:
        """Envelopes ahead of a new one, from any sender."""
        return len(self._reported)

    @property
    def most_pushed(self) -> int:
        """The most of these that a single other validator has pushed."""
        return max((n for sender, n in self._pushed.items() if sender is not None), default=0)

    @property
    def later(self) -> int:
        """Envelopes that are not reported yet."""
        return len(self._later)

    def owned_by(self, owner: bytes) -> int:
        """An owner's envelopes, reported or not."""
        return self._owned[owner]

    def is_later(self, envelope_id: bytes) -> bool:
        """Whether an envelope is not to be reported yet."""
        return envelope_id in self._later

    def arrived(self, envelope_id: bytes, owner: bytes, sender: int | None, now_ms: int) -> bool:
        """Take an envelope that is new here; whether it can be reported now."""
        source = _Source(owner, sender)
        share = self._shares.setdefault(source, _Share())
        self._owned[owner] += 1
        if share.reported < SHARE_ITEMS_MAX and not share.later:
            self._report(envelope_id, source, share, now_ms)
            return True
        share.later[envelope_id] = None
        self._later[envelope_id] = source
        return False

    def executed(self, batch: Iterable[bytes], now_ms: int, gone: Iterable[bytes] = ()) -> Passed:
        """Note what a block has executed, what that has overtaken, and what is at hand no more."""
        envelope_ids = list(batch)
        times = [
            self._reported[envelope_id].since_ms
            for envelope_id in envelope_ids
            if envelope_id in self._reported
        ]
        if times:
            self._moved_ms = now_ms
        # If blocks come, and none has one of these, they have been overtaken by nothing.
        is_stuck = self._moved_ms < now_ms - OVERTAKEN_MS
        newest_ms = max(times, default=now_ms if is_stuck else 0)
        touched = dict.fromkeys(map(self._forget, [*envelope_ids, *gone]))
        while self._reported:
            envelope_id, first = next(iter(self._reported.items()))
            if first.since_ms >= newest_ms - OVERTAKEN_MS:
                break
            touched[self._forget(envelope_id)] = None
        due: list[bytes] = []
        for source in filter(None, touched):
            due += self._next(source, now_ms)
        return Passed(len(times), now_ms - newest_ms if times else 0, due)

    def _report(self, envelope_id: bytes, source: _Source, share: _Share, now_ms: int) -> None:
        share.reported += 1
        self._pushed[source.sender] += 1
        self._reported[envelope_id] = _Reported(source, now_ms)

    def _next(self, source: _Source, now_ms: int) -> list[bytes]:
        """Those that have room in their share now, in their order."""
        share = self._shares.get(source)
        if share is None:
            return []
        due = list(islice(share.later, SHARE_ITEMS_MAX - share.reported))
        for envelope_id in due:
            del share.later[envelope_id], self._later[envelope_id]
            self._report(envelope_id, source, share, now_ms)
        return due

    def _forget(self, envelope_id: bytes) -> _Source | None:
        """Where an envelope came from that does not count any longer; None if it did not."""
        if envelope_id in self._reported:
            source = self._reported.pop(envelope_id).source
            share = self._shares[source]
            share.reported -= 1
            self._pushed[source.sender] -= 1
        elif envelope_id in self._later:
            source = self._later.pop(envelope_id)
            share = self._shares[source]
            del share.later[envelope_id]
        else:
            return None
        self._owned[source.owner] -= 1
        if not self._owned[source.owner]:
            del self._owned[source.owner]
        if not share.reported and not share.later:
            del self._shares[source]
        return source
