"""The limits that make a takeover of the validator set take days instead of epochs.

    pace = Pace(PaceRecord(day_ms, block.time_ms))
    pace.see(block.time_ms, clocks)                  # with every block
    judgement = pace.close_epoch(rules, measured, measured_set, standings, in_force)
    election = pace.elect(rules, in_force, judgement.standings, candidates, epoch_ms)

A waiting time begins at a block's time. Half of the power can set that time ahead, so the wait ends
only when members with more than two thirds of the power have reported a later time.

See docs/internals/participation.md.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Final

from outcry.consensus.participation.election import CHANGE_POWER_MAX, Election, elect
from outcry.consensus.participation.judgement import Judgement, judge
from outcry.consensus.participation.power import POWER_TOTAL
from outcry.consensus.participation.records import Candidate, Measurement, Standing
from outcry.consensus.participation.rules import Rules
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.validator_set import ValidatorSet

JAIL_WINDOW_DAYS: Final = 7  # for so long a jail for silence counts towards the next limit
JAILED_POWER_MAX: Final = CHANGE_POWER_MAX  # or one member; further silent members stay in the set


class PaceRecord(Record):
    """The stored state of `Pace`.

    day_ms        the length of a day in these rules
    time_ms       the time of the newest block
    confirmed_ms  the latest time that more than two thirds of the power reported in a closed epoch
    clocks        (place, the time in its member's newest link of the running epoch)
    jailed        (block time, power) of each jail for silence that still counts
    changed_ms    the block time of the last election in which power could change hands
    wait_ms       how long after that no more may
    """

    day_ms: Unsigned
    time_ms: Unsigned
    confirmed_ms: Unsigned = 0
    clocks: tuple[tuple[Unsigned, Unsigned], ...] = ()
    jailed: tuple[tuple[Unsigned, Unsigned], ...] = ()
    changed_ms: Unsigned = 0
    wait_ms: Unsigned = 0


class Pace:
    """The recent changes of the validator set, and the limits that follow from them."""

    def __init__(self, record: PaceRecord) -> None:
        self.day_ms = record.day_ms
        self._time_ms = record.time_ms
        self._confirmed_ms = record.confirmed_ms
        self._clocks = dict(record.clocks)
        self._jailed = record.jailed
        self._changed_ms = record.changed_ms
        self._wait_ms = record.wait_ms

    def record(self) -> PaceRecord:
        """All that is remembered between two blocks."""
        return PaceRecord(
            day_ms=self.day_ms,
            time_ms=self._time_ms,
            confirmed_ms=self._confirmed_ms,
            clocks=tuple(sorted(self._clocks.items())),
            jailed=self._jailed,
            changed_ms=self._changed_ms,
            wait_ms=self._wait_ms,
        )

    def see(self, time_ms: int, clocks: Iterable[tuple[int, int]]) -> None:
        """Note a block's time, and the (place, time) of each of its links."""
        self._time_ms = time_ms
        self._clocks.update(clocks)

    def close_epoch(
        self,
        rules: Rules,
        measured: Measurement,
        measured_set: ValidatorSet,
        standings: Mapping[bytes, Standing],
        in_force: ValidatorSet,
    ) -> Judgement:
        """Judge an epoch whose last block was seen, and count the power that is jailed."""
        self._confirmed_ms = max(self._confirmed_ms, self._quorum_time_ms(measured_set))
        self._clocks = {}
        since_ms = self._confirmed_ms - JAIL_WINDOW_DAYS * self.day_ms
        self._jailed = tuple(item for item in self._jailed if item[0] > since_ms)
        limit = partial(self.jailable, in_force)
        judgement = judge(rules, measured, measured_set, standings, jail_limit=limit)
        for verdict in judgement.verdicts:
            if verdict.reason == "idle" and (power := _share(in_force, verdict.operator)):
                self._jailed += ((self._time_ms, power),)
        return judgement

    def jailable(self, in_force: ValidatorSet, silent: Sequence[bytes]) -> list[bytes]:
        """Those of the `silent` operators that may be jailed now, taken in the given order."""
        chosen, used = [], sum(power for _, power in self._jailed)
        for operator in silent:
            power = _share(in_force, operator)
            if not used or used + power <= JAILED_POWER_MAX:
                chosen.append(operator)
                used += power
        return chosen

    def elect(
        self,
        rules: Rules,
        in_force: ValidatorSet,
        standings: Mapping[bytes, Standing],
        candidates: Sequence[Candidate],
        epoch_ms: int,
    ) -> Election:
        """Elect the next set, with a limit of change and a grace that last for a day.

        After an election that has used a part of the limit, no power changes hands for that part of
        a day, rounded up. So the small movements of scores do not keep an entrant waiting.
        """
        rules = replace(rules, grace_closings=-(-self.day_ms // epoch_ms))
        may_change = self._confirmed_ms >= self._changed_ms + self._wait_ms
        epoch = in_force.epoch + 1
        election = elect(rules, in_force, standings, candidates, epoch, may_change=may_change)
        if may_change:
            used = min(election.moved, CHANGE_POWER_MAX)
            self._changed_ms = self._time_ms
            self._wait_ms = -(-self.day_ms * used // CHANGE_POWER_MAX)
        return election

    def _quorum_time_ms(self, members: ValidatorSet) -> int:
        """The latest time that the clocks of more than two thirds of the power have reached."""
        powers, reached = members.powers(), 0
        for place, time_ms in sorted(self._clocks.items(), key=lambda item: -item[1]):
            reached += powers[place]
            if 3 * reached > 2 * sum(powers):
                return time_ms
        return 0


def _share(members: ValidatorSet, operator: bytes) -> int:
    """An operator's power in parts of `POWER_TOTAL`, rounded up; 0 if it is not a member."""
    member = members.member(operator)
    return 0 if member is None else -(-member.power * POWER_TOTAL // sum(members.powers()))
