"""Finds out in whose turn each commit and proof reaches the chain's head.

The chain shows only who sent a call, and that sender may have copied it from another.
"""

from collections.abc import Sequence
from typing import NamedTuple

from outcry.features.proven.service.duties import jobs
from outcry.features.proven.service.duties.views import BuiltHeader, HeadView
from outcry.features.proven.types.reports import ProvenCall, ProvenTurnReport
from outcry.features.states.types.blocks import PROVING_S

_Call = tuple[BuiltHeader, ProvenCall]


class _Schedule(NamedTuple):
    """The `starts` of turns with their senders, from `first_s` on, and the last turn's end."""

    starts: list[tuple[float, bytes]]
    first_s: float
    end_s: float

    def sender_at(self, time_s: float) -> bytes | None:
        begun = [turn for turn in self.starts if turn[0] <= max(time_s, self.first_s)]
        return max(begun)[1] if begun and time_s < self.end_s else None


class TurnWitness:
    """Times the turns of all validators, whose polls may be `poll_s` ahead of this one's.

    Call `observe` with each head and the time at which it was read. Then, if `is_new_call`, call
    `schedule`.
    """

    def __init__(self, turn_s: float, takeover_s: float, poll_s: float) -> None:
        self._turn_s, self._takeover_s, self._poll_s = turn_s, takeover_s, poll_s
        self._due: list[_Call] = []
        self._schedules: dict[_Call, _Schedule] = {}
        self._found: dict[_Call, bytes] = {}
        self._observed_s = 0.0

    @property
    def is_new_call(self) -> bool:
        """Whether a call is due that has no schedule yet."""
        return len(self._due) > len(self._schedules)

    def observe(
        self, head: HeadView, built: Sequence[BuiltHeader], read_s: float
    ) -> list[ProvenTurnReport]:
        """The turns of the blocks' calls, except those that were mined as a turn was ending."""
        self._due = [(job.block, "prove") for job in jobs.proofs_due(head, built)]
        if commit := jobs.next_commit(head, built):
            self._due.append((commit.block, "commit"))
        for call in [one for one in self._schedules if one not in self._due]:
            schedule = self._schedules.pop(call)
            sender = schedule.sender_at(self._observed_s)
            is_mined = call[0].number <= head.outline.last
            if is_mined and sender and sender == schedule.sender_at(read_s + self._poll_s):
                self._found.setdefault(call, sender)
        self._observed_s, blocks = read_s, set(built)
        self._found = {call: one for call, one in self._found.items() if call[0] in blocks}
        return [
            ProvenTurnReport(block.serial, call, sender)
            for (block, call), sender in self._found.items()
        ]

    def schedule(
        self, head: HeadView, senders: Sequence[bytes], bonded: Sequence[bytes], now_s: float
    ) -> None:
        """Begin the turns of new calls. A sender without a bond may run no provers, so its turn
        counts for nobody."""
        for block, call in set(self._due) - self._schedules.keys():
            if call == "commit":
                first_s, turn_s = now_s, self._turn_s
                waits = {one: jobs.turn_wait_s(bonded, one, block.number, turn_s) for one in bonded}
            else:
                commit, turn_s = head.unproved[block.number], self._takeover_s
                committed_s = commit.deadline_s - PROVING_S
                first_s = now_s - (head.time_s - committed_s)
                waits = {
                    one: jobs.takeover_wait_s(senders, one, commit, turn_s, committed_s)
                    for one in senders
                }
            starts = [(first_s + waits[one], one if one in bonded else b"") for one in waits]
            end_s = first_s + max(waits.values(), default=0) + turn_s
            self._schedules[block, call] = _Schedule(starts, first_s, end_s)
