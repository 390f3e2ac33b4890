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

from collections import defaultdict
from collections.abc import Collection, Iterable
from itertools import islice, takewhile
from typing import NamedTuple

import msgspec

SHARE_ITEMS_MAX = 500  # of one owner through one node; more are reported later. A batch has as many
OVERTAKEN_MS = 10_000  # what came so much earlier than an executed envelope may never be executed:
#                        it delays nobody any more, and takes no room in its owner's share


class _Share(msgspec.Struct, eq=False, gc=False):
    """Envelopes of one owner from one node: how many are reported, and those that come later.

    `sender` is the validator that pushed them; None if they came in another way.
    """

    owner: bytes
    sender: int | None
    reported: int = 0
    later: dict[bytes, None] = msgspec.field(default_factory=dict)


class Passed(NamedTuple):
    """A block's effect on the backlog: how many envelopes were executed, the newest of them after
    `waited_ms`, and those that are `due` can be reported now."""

    executed: int
    waited_ms: int
    due: list[bytes]


class Backlog:
    """Envelopes at hand that are not executed, by owner; times are those of one local clock."""

    def __init__(self) -> None:
        self._reported: dict[bytes, tuple[_Share, int]] = {}  # with the time, and in its order
        self._later: dict[bytes, _Share] = {}
        self._shares: dict[tuple[bytes, int | None], _Share] = {}
        self._owned: dict[bytes, int] = {}
        self._pushed = defaultdict[int | None, int](int)  # reported ones, by sender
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
        return self._owned.get(owner, 0)

    def is_later(self, envelope_id: bytes) -> bool:
        """Whether an envelope is not to be reported yet."""
        return envelope_id in self._later

    def arrived(self, envelope_id: bytes, owner: bytes, sender: int | None, now_ms: int) -> bool:
        """Take an envelope that is new here; whether it can be reported now."""
        if (share := self._shares.get((owner, sender))) is None:
            share = self._shares[owner, sender] = _Share(owner, sender)
        self._owned[owner] = self._owned.get(owner, 0) + 1
        if share.reported < SHARE_ITEMS_MAX and not share.later:
            self._report(envelope_id, share, now_ms)
            return True
        share.later[envelope_id] = None
        self._later[envelope_id] = share
        return False

    def executed(self, batch: Collection[bytes], now_ms: int, gone: Iterable[bytes] = ()) -> Passed:
        """Note what a block has executed, what that has overtaken, and what is at hand no more."""
        times = [since_ms for _, since_ms in filter(None, map(self._reported.get, batch))]
        if times:
            self._moved_ms = now_ms
        # If blocks come, and none has one of these, they have been overtaken by nothing.
        is_stuck = self._moved_ms < now_ms - OVERTAKEN_MS
        newest_ms = max(times, default=now_ms if is_stuck else 0)
        touched = [*map(self._forget, batch), *map(self._forget, gone)]
        touched += map(self._forget, self._reported_before(newest_ms - OVERTAKEN_MS))
        due: list[bytes] = []
        for share in dict.fromkeys(touched) if self._later else ():
            due += self._next(share, now_ms) if share else ()
        return Passed(len(times), now_ms - newest_ms if times else 0, due)

    def _reported_before(self, time_ms: int) -> list[bytes]:
        reported = self._reported
        return list(takewhile(lambda envelope_id: reported[envelope_id][1] < time_ms, reported))

    def _report(self, envelope_id: bytes, share: _Share, now_ms: int) -> None:
        share.reported += 1
        self._pushed[share.sender] += 1
        self._reported[envelope_id] = share, now_ms

    def _next(self, share: _Share, now_ms: int) -> list[bytes]:
        """Those that have room in their share now, in their order."""
        due = list(islice(share.later, SHARE_ITEMS_MAX - share.reported))
        for envelope_id in due:
            del share.later[envelope_id], self._later[envelope_id]
            self._report(envelope_id, share, now_ms)
        return due

    def _forget(self, envelope_id: bytes) -> _Share | None:
        """The share of an envelope that does not count any longer; None if it did not."""
        if envelope_id in self._reported:
            share, _ = self._reported.pop(envelope_id)
            share.reported -= 1
            self._pushed[share.sender] -= 1
        elif envelope_id in self._later:
            share = self._later.pop(envelope_id)
            del share.later[envelope_id]
        else:
            return None
        if left := self._owned.pop(share.owner) - 1:
            self._owned[share.owner] = left
        if not share.reported and not share.later:
            del self._shares[share.owner, share.sender]
        return share
