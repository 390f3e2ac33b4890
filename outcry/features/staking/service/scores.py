"""Score reports: a validator's duties in an epoch, each miss, and its cost.

    scores = Scores(participation, index, network, height=lambda: exchange.height)
    score = await scores.score(operator, epoch=7, full_share=share)
    score.duties[0].missed, score.duties[0].cost_each.quality

Scores are made from numbers that execution keeps (`node.validators.participation`). The
list of missed duties is not kept: it is made again from the stored blocks of the epoch, in a
thread, and no more often than the bounds below allow. Parts are those of `SCORE_ONE`: 10**9 are the
whole.
"""

import time
from collections import OrderedDict
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, replace
from functools import partial

import trio

from outcry.consensus import Committee, Slot, ValidatorSet, decode_block
from outcry.consensus.participation import (
    DUTY_WEIGHTS,
    SCORE_ONE,
    SCORE_START,
    Judgement,
    Measurement,
    Missed,
    Opening,
    Standing,
    Tally,
    Witness,
    judge,
    quality,
    risen,
)
from outcry.consensus.participation.judgement import is_silent
from outcry.consensus.participation.score import share_done
from outcry.exchange.types.network import decode_node_record
from outcry.features.staking.types import responses
from outcry.node.api.faults import EpochNotKept, EpochTooLong, NotInSet
from outcry.node.execution.recording import stored_wires
from outcry.node.faults import TooManyRequests
from outcry.node.validators.challenges import Shown
from outcry.node.validators.participation import EpochReport, Participation
from outcry.storage import Index

BLOCKS_MAX = 20_000  # an epoch with more is not read again: its misses are not listed
MISSES_ITEMS_MAX = 200  # listed of one duty; the answer says when there were more
LOOKS_KEPT_ITEMS_MAX = 4  # epochs whose blocks need not be read again
LOOKS_PER_MINUTE_MAX = 12  # more: E429
RUNNING_AGE_S_MAX = 3.0  # maximum age of a report on the current epoch
BLOCKS_PER_READ = 64
READ_PAUSE_S = 0.001  # between two reads: agreement runs in the same process
_WINDOW_S = 60.0
_POWER_BASE_PARTS = 3 * SCORE_ONE  # power goes by (3 + Q) / 4


@dataclass(frozen=True)
class ScoresStatistics:
    """Scores of validators that clients ask for.

    looks      epochs whose blocks were read again for a score, since start
    blocks     blocks that were read for it, since start
    refused    requests above the limit, since start
    kept       epochs whose results are in memory
    """

    looks: int
    blocks: int
    refused: int
    kept: int


@dataclass(frozen=True)
class _Look:
    """What the blocks of an epoch up to `last` show; `misses` by operator and duty."""

    last: int
    measured: Measurement
    misses: Mapping[bytes, Mapping[str, list[Missed]]]
    at_s: float


@dataclass(frozen=True)
class _Epoch:
    """An epoch as it was judged, or would be now. `before` are the standings before that, as far
    as they are known."""

    opening: Opening
    members: ValidatorSet
    measured: Measurement
    judgement: Judgement
    before: Mapping[bytes, Standing] | None
    last: int
    closed: bool


class Scores:
    """The handler of queries about scores; `height` is the newest executed one."""

    def __init__(
        self,
        participation: Participation,
        index: Index,
        network: bytes,
        *,
        height: Callable[[], int],
    ) -> None:
        self._participation = participation
        self._index = index
        self._network = network
        self._height = height
        self._looks: OrderedDict[int, _Look] = OrderedDict()
        self._looking = trio.Lock()
        self._began: list[float] = []
        self._blocks = self._count = self._refused = 0

    async def score(
        self, operator: bytes, epoch: int | None, full_share: int
    ) -> responses.ScoreView:
        """The score of a validator in `epoch`, or in the newest one that is over and in whose set
        it was; without such a one in the one that runs.

        `full_share` is its share of the rewards if it misses nothing.
        Errors: `EpochNotKept`, `EpochTooLong`, `NotInSet`, `TooManyRequests`.
        """
        kept = self._participation
        if epoch is None:
            epoch = self._newest(operator)
        if epoch == kept.epoch:
            return await self._running(operator, full_share)
        report, last = self._report(epoch), self._opening(self._after(epoch)).height
        _check_member(operator, report.members)
        look: _Look | None = None
        if last - report.opening.height <= BLOCKS_MAX:
            look = await self._look(report.opening, last, age_s_max=0.0)
        judged = _Epoch(
            report.opening,
            report.members,
            report.measured,
            report.judgement,
            self._before(epoch),
            last,
            closed=True,
        )
        return _score_view(operator, judged, look, full_share)

    async def _running(self, operator: bytes, full_share: int) -> responses.ScoreView:
        """The epoch that runs, judged as if its newest block were its last."""
        kept = self._participation
        opening, members, standings = self._opening(kept.epoch), kept.in_force, kept.standings
        _check_member(operator, members)
        last = self._height()
        if last - opening.height > BLOCKS_MAX:
            raise EpochTooLong(members.epoch, last - opening.height, BLOCKS_MAX)
        measured = kept.measured_so_far()
        look = await self._look(opening, last, age_s_max=RUNNING_AGE_S_MAX)
        if look.last > opening.height:  # else the epoch's first blocks are not stored here
            measured, last = look.measured, look.last
        limit = None if kept.pace is None else partial(kept.pace.jailable, members)
        judgement = judge(kept.rules, measured, members, standings, jail_limit=limit)
        judged = _Epoch(opening, members, measured, judgement, standings, last, closed=False)
        return _score_view(operator, judged, look, full_share)

    def statistics(self) -> ScoresStatistics:
        return ScoresStatistics(self._count, self._blocks, self._refused, len(self._looks))

    # ---- epochs that are known ----------------------------------------------------------------

    def _newest(self, operator: bytes) -> int:
        """The epoch that is reported by default."""
        for report in reversed(self._participation.reports):
            if report.members.member(operator) is not None:
                return report.measured.epoch
        return self._participation.epoch

    def _oldest(self) -> int:
        reports = self._participation.reports
        return reports[0].measured.epoch if reports else self._participation.epoch

    def _after(self, epoch: int) -> int:
        """The next epoch with blocks after a closed one: a joint restart skips some."""
        kept = self._participation
        closed = (report.measured.epoch for report in kept.reports)
        return next((other for other in closed if other > epoch), kept.epoch)

    def _opening(self, epoch: int) -> Opening:
        """Return the record of an epoch's start.

        Errors: `EpochNotKept`.
        """
        found = self._participation.opening(epoch)
        if found is None:
            raise EpochNotKept(epoch, self._oldest(), self._participation.epoch)
        return found

    def _report(self, epoch: int) -> EpochReport:
        """A closed epoch. Errors: `EpochNotKept`."""
        for report in self._participation.reports:
            if report.measured.epoch == epoch:
                return report
        raise EpochNotKept(epoch, self._oldest(), self._participation.epoch)

    def _shown(self, epoch: int) -> Shown | None:
        """Who showed pieces of files in an epoch: blocks alone do not say who was asked."""
        if epoch == self._participation.epoch:
            return self._participation.challenges.shown
        return self._report(epoch).shown

    def _before(self, epoch: int) -> Mapping[bytes, Standing] | None:
        """The standings that the epoch before left, if it is known; the first had none."""
        for report in self._participation.reports:
            if self._after(report.measured.epoch) == epoch:
                return report.judgement.standings
            if report.measured.epoch == epoch:
                return {} if report.opening.height == 0 else None
        return None

    # ---- looking at blocks again --------------------------------------------------------------

    async def _look(self, opening: Opening, last: int, *, age_s_max: float) -> _Look:
        """What the stored blocks above `opening` up to `last` show; at most one look at a time.

        One that ends earlier will do if it is younger than `age_s_max`, or if that is not 0 and
        no more looks are allowed.
        Errors: `TooManyRequests`.
        """
        epoch = opening.committee.epoch
        async with self._looking:
            kept = self._looks.get(epoch)
            now = trio.current_time()
            self._began = [begun for begun in self._began if now - begun < _WINDOW_S]
            is_spent = age_s_max > 0 and len(self._began) >= LOOKS_PER_MINUTE_MAX
            if kept is not None and (kept.last >= last or now - kept.at_s < age_s_max or is_spent):
                self._looks.move_to_end(epoch)
                return kept
            self._allow(now)
            shown = self._shown(epoch)
            look = await trio.to_thread.run_sync(
                _look_again, self._index, self._network, opening, last, shown, now
            )
            self._blocks += look.last - opening.height
            self._looks[epoch] = look
            while len(self._looks) > LOOKS_KEPT_ITEMS_MAX:
                self._looks.popitem(last=False)
            return look

    def _allow(self, now: float) -> None:
        """Count one score computation against the rate limit.

        Errors: `TooManyRequests`.
        """
        if len(self._began) >= LOOKS_PER_MINUTE_MAX:
            self._refused += 1
            wait_s = self._began[0] + _WINDOW_S - now
            raise TooManyRequests(
                f"this node computes the scores of at most {LOOKS_PER_MINUTE_MAX} epochs a minute; "
                f"ask again in {wait_s:.0f} s, or ask another node"
            )
        self._began.append(now)
        self._count += 1


def _look_again(
    index: Index, network: bytes, opening: Opening, last: int, shown: Shown | None, at_s: float
) -> _Look:
    """Runs in a thread. The committee is made anew: the one in `opening` computes its leaders
    as it goes, and belongs to execution."""
    members = opening.committee.set
    assert members is not None  # a witness does not exist without one
    own = replace(opening, committee=Committee.of(network, members))
    witness = Witness(own, misses_max=MISSES_ITEMS_MAX)
    height = opening.height
    while height < last:
        count = min(BLOCKS_PER_READ, last - height)
        wires = stored_wires(index, height + 1, count, batches=False)
        for wire in wires:
            block = decode_block(wire, network)
            counts = (shown.asked, shown.answered) if shown and shown.height == block.height else ()
            witness.see(block, *counts)
        height += len(wires)
        if len(wires) < count:
            break
        trio.from_thread.check_cancelled()
        time.sleep(READ_PAUSE_S)
    measured = witness.close()
    misses = {item.operator: witness.misses(item.place) for item in members.members}
    return _Look(height, measured, misses, at_s)


# ---- responses --------------------------------------------------------------------------------


def _check_member(operator: bytes, members: ValidatorSet) -> None:
    """Raise `NotInSet` unless the operator's validator is in the set."""
    if members.member(operator) is None:
        raise NotInSet(operator, members.epoch)


def _score_view(
    operator: bytes, judged: _Epoch, look: _Look | None, full_share: int
) -> responses.ScoreView:
    member = judged.members.member(operator)
    assert member is not None  # `_check_member`
    judgement = judged.judgement
    after = judgement.standings[operator]
    duties = judged.measured.duties.get(operator, {})
    convicted = [item for item in judged.measured.convicted if item.operator == operator]
    before = _score_before(operator, judged, bool(convicted) or _had_chances(duties))
    costs = _Costs(operator, judged, duties, {item.slot for item in convicted}, before, full_share)
    if before is None and judged.before is not None and is_silent(duties):
        before = after.score  # silence has left the score as it was, and so has cost no power
    misses = look.misses[operator] if look is not None and look.last == judged.last else None
    note = _note(judged, look)
    if look and misses and look.measured.duties[operator].get("oracle") != duties.get("oracle"):
        misses = {**misses, "oracle": []}
        note = "the duty oracle shows the deadlines of feeds, not prices: see outcry feed list"
    verdict = next((item for item in judgement.verdicts if item.operator == operator), None)
    return responses.ScoreView(
        operator="0x" + operator.hex(),
        name=decode_node_record(member.node).name,
        place=member.place,
        epoch=judged.members.epoch,
        closed=judged.closed,
        first=judged.opening.height + 1,
        last=judged.last,
        power=member.power,
        power_total=sum(judged.members.powers()),
        quality=judgement.qualities[operator],
        score_before=before,
        score_after=after.score,
        reward=costs.reward(judgement.qualities[operator]),
        jailed_until=after.jailed_until,
        duties=[_duty(name, duties, misses, costs) for name in DUTY_WEIGHTS if name in duties],
        convictions=[
            responses.ConvictionView(Slot(item.slot).name.lower(), item.epoch, item.height)
            for item in convicted
        ],
        verdict=None
        if verdict is None
        else responses.VerdictView(verdict.reason, verdict.slash_ppm, verdict.jailed),
        note=note,
    )


def _note(judged: _Epoch, look: _Look | None) -> str:
    if look is None:
        blocks = judged.last - judged.opening.height
        return (
            f"the epoch has {blocks} blocks, more than the {BLOCKS_MAX} of which missed duties are "
            "listed: they are only counted"
        )
    if look.last < judged.last:
        return "this node does not have all blocks of the epoch: missed duties are only counted"
    if not judged.closed:
        return "the epoch has not ended: votes for the last blocks still count if they arrive late"
    return ""


def _had_chances(duties: Mapping[str, Tally]) -> bool:
    return any(tally.chances for tally in duties.values())


def _score_before(operator: bytes, judged: _Epoch, moved: bool) -> int | None:
    """The score with which the epoch began.

    Between two epochs an election may lower the score of who enters to `SCORE_START`; which of
    the two it was, the score afterwards tells.
    """
    after = judged.judgement.standings[operator].score
    if not moved:
        return after
    if judged.before is None:
        return None
    standing = judged.before.get(operator)
    known = SCORE_START if standing is None else standing.score
    measured = judged.judgement.qualities[operator]
    for score in (known, SCORE_START):
        if risen(score, measured) == after:
            return score
    return None


def _duty(
    name: str,
    duties: Mapping[str, Tally],
    misses: Mapping[str, list[Missed]] | None,
    costs: "_Costs",
) -> responses.DutyView:
    tally = duties[name]
    missed = tally.chances - tally.hits
    listed = [] if misses is None else misses.get(name, [])
    return responses.DutyView(
        name=name,
        weight=DUTY_WEIGHTS[name],
        hits=tally.hits,
        chances=tally.chances,
        share=share_done(name, tally) if tally.chances else None,
        missed=[responses.MissedView(item.height, item.round, item.passed_over) for item in listed],
        cut=len(listed) < missed,
        cost_each=costs.of(name, min(1, missed)),
        cost_all=costs.of(name, missed),
    )


class _Costs:
    """What would be otherwise if a duty had been done more often, by the real formulas."""

    def __init__(
        self,
        operator: bytes,
        judged: _Epoch,
        duties: Mapping[str, Tally],
        slots: Collection[int],
        before: int | None,
        full_share: int,
    ) -> None:
        self._earns = bool(dict(judged.judgement.weights)[operator])
        self._full_share = full_share
        self._duties = duties
        self._slots = slots
        self._before = before
        self._quality = judged.judgement.qualities[operator]

    def of(self, name: str, more: int) -> responses.CostView:
        """What `more` times of the duty would have brought."""
        tally = self._duties[name]
        done = {**self._duties, name: Tally(tally.hits + more, tally.chances)}
        better = quality(done, self._slots) if more else self._quality
        power = None
        if self._before is not None:
            power = self._factor(self._before, better) - self._factor(self._before, self._quality)
        return responses.CostView(
            better - self._quality, self.reward(better) - self.reward(self._quality), power
        )

    def reward(self, measured: int) -> int:
        """The share of the rewards with a quality of `measured`, in parts."""
        return self._full_share * measured // SCORE_ONE if self._earns else 0

    @staticmethod
    def _factor(before: int, measured: int) -> int:
        return (_POWER_BASE_PARTS + risen(before, measured)) // 4
