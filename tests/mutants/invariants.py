"""The rules of docs/internals/participation.md for closing an epoch, stated independently.

quality       q is the weighted geometric mean of the duties that had a chance
score         a tenth of the way up, half of the way down; newcomers start at a half
idleness      three epochs in a row without a vote jail, and one jails who has just entered;
              nothing less does
punishment    five percent for each epoch with a contradiction, and eight epochs of jail
jail          nobody in jail is in a set, and it ends when it was served and release was asked for
quorum        entrants, and members that did not vote, stay below a third; where they do not, by
              others leaving, nobody enters or gains
eligibility   the minimum stake; members that are below it go after one closing of grace, one or a
              twelfth of the power at a time, unless a quorum needs them
places        who stays keeps its place
powers        the target is a share by backing under the cap, half of it at first, and all of it
              after three epochs
power-total   powers add up to exactly the total
change-limit  a twelfth of the power changes hands in an epoch, or one seat
weights       rewards go by power times quality, to nobody in jail
"""

import math
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from fractions import Fraction

from outcry.consensus.evidence import Slot
from outcry.consensus.participation import Candidate, Election, Judgement, Measurement, Standing
from outcry.primitives.validator_set import Member, ValidatorSet
from tests.mutants.engines import Finding

ONE = 10**9
TOTAL = 1_000_000
STAKE_MIN = 850_000
WEIGHTS = {"vote": 30, "propose": 20, "report": 20, "open": 15, "store": 10, "oracle": 5}
SMOOTHED = {"propose": (1, 2), "store": (1, 1)}  # what is added to hits and chances
BETRAYED = {Slot.PROPOSAL: "propose", Slot.REPORT: "report"}  # by other slots: the vote
ROUNDING_PARTS = 5


@dataclass(frozen=True)
class Closing:
    """`measured` over `members` was judged from `before`, and from the candidates and the set
    `in_force` the next one was elected."""

    measured: Measurement
    members: ValidatorSet
    before: Mapping[bytes, Standing]
    judgement: Judgement
    in_force: ValidatorSet
    candidates: Sequence[Candidate]
    election: Election


@dataclass
class Invariants:
    """Looks at one closing after the other; remembers by itself what must be remembered."""

    _silent: dict[bytes, int] = field(default_factory=lambda: defaultdict(int))
    _small: dict[bytes, int] = field(default_factory=dict)
    _jailed: dict[bytes, int] = field(default_factory=dict)
    _since: dict[bytes, int] = field(default_factory=dict)

    def judge(self, closing: Closing) -> Finding | None:
        """The first invariant that does not hold."""
        invariants = {
            "quality": self._quality,
            "score": self._score,
            "idleness": self._idleness,
            "punishment": self._punishment,
            "weights": self._weights,
            "jail": self._jail,
            "eligibility": self._eligibility,
            "places": self._places,
            "powers": self._powers,
            "power-total": self._total,
            "change-limit": self._change,
            "quorum": self._quorum,
        }
        for name, invariant in invariants.items():
            for sentence in invariant(closing):
                return Finding(name, f"epoch {closing.measured.epoch}: {sentence}")
        return None

    # ---- what was measured --------------------------------------------------------------------

    def _quality(self, closing: Closing) -> Iterator[str]:
        for operator, found in closing.judgement.qualities.items():
            expected = _quality_of(closing.measured, operator)
            if abs(found - expected * ONE) > ROUNDING_PARTS:
                yield f"{_name(operator)} has quality {found}, not {expected}"

    def _score(self, closing: Closing) -> Iterator[str]:
        for operator in closing.judgement.qualities:
            before = closing.before.get(operator)
            old = Fraction(ONE, 2) if before is None else Fraction(before.score)
            aim = closing.judgement.qualities[operator]
            new = old + Fraction(1, 10 if aim >= old else 2) * (aim - old)
            found = closing.judgement.standings[operator].score
            if abs(found - new) > 1:
                yield f"{_name(operator)} went from {old} to {found} with quality {aim}"
        for member in closing.election.set.members:
            start = next(one.score for one in closing.candidates if one.operator == member.operator)
            entered = closing.in_force.member(member.operator) is None
            if entered and closing.election.standings[member.operator].score != start:
                yield f"{_name(member.operator)} does not begin with {start}"

    def _idleness(self, closing: Closing) -> Iterator[str]:
        idle = {item.operator for item in closing.judgement.verdicts if item.reason == "idle"}
        convicted = {item.operator for item in closing.measured.convicted}
        for member in closing.members.members:
            operator = member.operator
            vote = closing.measured.duties[operator]["vote"]
            self._silent[operator] += not vote.hits
            if vote.hits or operator in self._jailed:
                self._silent[operator] = 0
            patience = 3 if self._since.get(operator, 0) < closing.measured.epoch else 1
            is_idle = self._silent[operator] >= patience
            if is_idle != (operator in idle) and operator not in convicted:
                epochs = self._silent[operator]
                yield f"{_name(operator)}, silent for {epochs} epochs: jailed is {not is_idle}"
            if is_idle or operator in convicted:
                self._silent[operator] = 0

    def _punishment(self, closing: Closing) -> Iterator[str]:
        offences: dict[bytes, set[int]] = defaultdict(set)
        for item in closing.measured.convicted:
            offences[item.operator].add(item.epoch)
        slashed = {item.operator: item for item in closing.judgement.verdicts}
        for operator, epochs in offences.items():
            found = slashed.get(operator)
            if found is None or not found.jailed or found.slash_ppm != 50_000 * len(epochs):
                yield f"{_name(operator)} contradicted itself in {len(epochs)} epochs: {found}"
        for operator in slashed:
            epochs_out = 8 if operator in offences else 1
            until = closing.measured.epoch + 2 + epochs_out
            self._jailed[operator] = max(self._jailed.get(operator, 0), until)

    def _weights(self, closing: Closing) -> Iterator[str]:
        found = dict(closing.judgement.weights)
        for member in closing.members.members:
            earns = member.operator not in self._jailed
            due = member.power * closing.judgement.qualities[member.operator] * earns
            if found.get(member.operator, 0) != due:
                yield f"{_name(member.operator)} weighs {found.get(member.operator)}, not {due}"

    # ---- who is in ----------------------------------------------------------------------------

    def _jail(self, closing: Closing) -> Iterator[str]:
        epoch, elected = closing.election.set.epoch, closing.election.set
        for item in closing.candidates:
            until = self._jailed.get(item.operator, 0)
            served = 0 < until <= epoch and item.unjail and not item.leaving
            if served != (item.operator in closing.election.released):
                yield f"{_name(item.operator)}, jailed until {until}: released is {not served}"
            if served:
                del self._jailed[item.operator]
        for item in closing.candidates:
            is_in = elected.member(item.operator) is not None
            if item.operator in self._jailed and is_in and not self._is_empty(closing):
                until = self._jailed[item.operator]
                yield f"{_name(item.operator)} is in the set of {epoch}, jailed until {until}"

    def _is_empty(self, closing: Closing) -> bool:
        """Nobody may be in the next set, so it stays as it is."""
        unchanged = closing.election.set.members == closing.in_force.members
        return unchanged and all(
            item.leaving or item.operator in self._jailed
            for item in closing.candidates
            if closing.in_force.member(item.operator)
        )

    def _eligibility(self, closing: Closing) -> Iterator[str]:
        in_force, elected = closing.in_force, closing.election.set
        wanted, failing = [], []
        for item in closing.candidates:
            operator = item.operator
            stays = in_force.member(operator) is not None
            stays = stays and operator not in closing.election.released
            small = item.stake < STAKE_MIN
            self._small[operator] = self._small.get(operator, 0) + 1 if small and stays else 0
            is_out = item.leaving or operator in self._jailed
            is_in = elected.member(operator) is not None and not self._is_empty(closing)
            if (is_out or (small and not stays)) and is_in:
                yield f"{_name(operator)} is in with {item.stake}"
            if stays and not is_out:
                (failing if self._small[operator] > 1 else wanted).append(item)
        missing = [item for item in wanted if elected.member(item.operator) is None]
        if missing:
            yield f"{_name(missing[0].operator)} is out with {missing[0].stake}"
        is_needed = not wanted or any(self._is_unproven(closing, one.operator) for one in wanted)
        yield from _failing(closing, failing, is_needed=is_needed)

    def _is_eligible(self, item: Candidate) -> bool:
        has_stake = item.stake >= STAKE_MIN or self._small[item.operator] == 1
        return has_stake and not item.leaving and item.operator not in self._jailed

    def _is_unproven(self, closing: Closing, operator: bytes) -> bool:
        return bool(self._silent[operator]) or closing.members.member(operator) is None

    def _places(self, closing: Closing) -> Iterator[str]:
        for member in closing.election.set.members:
            before = closing.in_force.member(member.operator)
            if before is not None and before.place != member.place:
                yield f"{_name(member.operator)} went from {before.place} to {member.place}"

    # ---- with how much ------------------------------------------------------------------------

    def _powers(self, closing: Closing) -> Iterator[str]:
        """Where the cap does not yield, each target is the due part of a share, or more."""
        election, epoch, stay = closing.election, closing.election.set.epoch, _staying(closing)
        for member in election.set.members:
            if member.operator not in stay:
                self._since[member.operator], self._silent[member.operator] = epoch, 0
        backing = {
            one.operator: one.backing for one in closing.candidates if self._is_eligible(one)
        }
        shares = _under_cap(backing, _cap(len(backing)))
        lifts = (share * ONE / (TOTAL * backing[name]) for name, share in shares.items())
        is_lifted = len(set(shares.values()) & {_cap(len(backing))}) and max(lifts) > 1.1
        if self._is_empty(closing) or is_lifted:
            return
        is_growing = len(stay) == len(closing.in_force.members)
        for operator in shares.keys() & election.targets.keys():
            age = epoch - self._since[operator] if operator in self._since else 3
            due, target = shares[operator] * min(3 + age, 6) / 6, election.targets[operator]
            if not age:
                due = min(due, _cap(5))
            if target < due - ROUNDING_PARTS or (is_growing and not age and target > due + 1):
                yield f"{_name(operator)} is to have {target}, not {float(due):.0f}"

    def _total(self, closing: Closing) -> Iterator[str]:
        total = sum(member.power for member in closing.election.set.members)
        if total != TOTAL:
            yield f"the powers add up to {total}"

    def _quorum(self, closing: Closing) -> Iterator[str]:
        members, stay = closing.election.set.members, _staying(closing)
        doubtful = sum(
            member.power
            for member in members
            if member.operator not in stay or self._is_unproven(closing, member.operator)
        )
        if 3 * doubtful < TOTAL or not stay:
            return
        gained, entrants = _gained(closing, self._old(closing))
        if entrants or gained > len(members):
            yield f"{doubtful} may not vote, {len(entrants)} enter, {float(gained):.0f} are gained"

    def _change(self, closing: Closing) -> Iterator[str]:
        election, stay = closing.election, _staying(closing)
        if not stay:
            return
        gained, entrants = _gained(closing, self._old(closing))
        old = self._old(closing)
        seats = [
            *(old[name] for name in old.keys() - stay),
            *(election.targets[one.operator] for one in entrants),
        ]
        limit = max([Fraction(TOTAL, 12), *seats])
        if gained > limit + len(election.set.members):
            yield f"{float(gained):.0f} change hands, {len(entrants)} enter"

    def _old(self, closing: Closing) -> dict[bytes, Fraction]:
        """The powers of the members that neither leave nor are jailed, scaled to the total."""
        out = {item.operator for item in closing.candidates if item.leaving}
        out.update(self._jailed, closing.election.released)
        members = (item for item in closing.in_force.members if item.operator not in out)
        return _under_cap({item.operator: item.power for item in members}, TOTAL)


def _staying(closing: Closing) -> dict[bytes, int]:
    """Those of the next set who are members already, with the power that they have."""
    return {
        member.operator: held.power
        for member in closing.election.set.members
        if (held := closing.in_force.member(member.operator)) is not None
        and member.operator not in closing.election.released
    }


def _gained(closing: Closing, base: Mapping[bytes, Fraction]) -> tuple[Fraction, list[Member]]:
    """How much power changes hands beside that of those who go, and who enters."""
    members = closing.election.set.members
    gains = (member.power - base.get(member.operator, Fraction(0)) for member in members)
    entrants = [member for member in members if member.operator not in base]
    return sum((gain for gain in gains if gain > 0), Fraction(0)), entrants


def _failing(closing: Closing, failing: Sequence[Candidate], *, is_needed: bool) -> Iterator[str]:
    """Of those too small for too long the smallest go, one or a twelfth of the power, not all."""
    elected = closing.election.set
    gone = [item for item in failing if elected.member(item.operator) is None]
    kept = [item for item in failing if elected.member(item.operator) is not None]
    if kept and not gone and not is_needed:
        yield f"{_name(kept[0].operator)} stays with {kept[0].stake} in spite of its grace"
    is_displaced = len(elected.members) > len(_staying(closing))  # by a draw
    largest = max((item.stake for item in gone), default=0)
    if kept and not is_displaced and largest > min(item.stake for item in kept):
        yield "larger stakes go, and smaller ones stay"
    powers = [member.power for item in gone if (member := closing.in_force.member(item.operator))]
    if len(gone) > 1 and sum(powers) > TOTAL // 12:
        yield f"{len(gone)} with {sum(powers)} of the power are out at one blow"


def _quality_of(measured: Measurement, operator: bytes) -> float:
    shares: dict[str, float] = {}
    for name, tally in measured.duties[operator].items():
        more_hits, more_chances = SMOOTHED.get(name, (0, 0))
        if tally.chances:
            shares[name] = (tally.hits + more_hits) / (tally.chances + more_chances)
    for item in measured.convicted:
        if item.operator == operator:
            shares[BETRAYED.get(Slot(item.slot), "vote")] = 0.0
    if not shares:
        return 1.0
    logs = sum(WEIGHTS[name] * math.log(max(share, 0.01)) for name, share in shares.items())
    return math.exp(logs / sum(WEIGHTS[name] for name in shares))


def _cap(members: int) -> int:
    if members < 5:
        return 300_000 if members == 4 else TOTAL
    return 240_000


def _under_cap(powers: Mapping[bytes, int], cap: int) -> dict[bytes, Fraction]:
    """`powers` scaled to the total, or to what the cap lets them hold."""
    capped: dict[bytes, Fraction] = {}
    while below := {name: power for name, power in powers.items() if name not in capped}:
        rest = TOTAL - cap * len(capped)
        shares = {name: Fraction(rest * p, sum(below.values())) for name, p in below.items()}
        over = {name: Fraction(cap) for name, share in shares.items() if share > cap}
        if not over:
            return capped | shares
        capped |= over
    return capped


def _name(operator: bytes) -> str:
    return f"validator {int.from_bytes(operator, 'big')}"
