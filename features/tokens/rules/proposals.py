"""A proposed token, and what its validators' reports add up to."""

from collections import Counter
from collections.abc import Mapping
from typing import NamedTuple

from outcry.exchange.types.tokens import TrialReport
from outcry.features.tokens.types.actions import ProposeToken
from outcry.features.tokens.types.queries import TrialState
from outcry.primitives.codec import Bytes20, Record, Unsigned


class Outcome(NamedTuple):
    """The result of all trials: the `scale` of a token that has passed, otherwise a `reason`."""

    state: TrialState
    reason: str = ""
    scale: int = 0


class Proposal(Record):
    """A proposal that is open until block time `until_ms`, with each operator's newest report."""

    number: Unsigned
    proposer: Bytes20
    terms: ProposeToken
    until_ms: Unsigned
    reports: list[tuple[Bytes20, TrialReport]]

    def outcome(self, powers: Mapping[bytes, int]) -> Outcome:
        """Passed if more than two thirds of the power agree; refused if a third is against."""
        scales, flaws, obstacles = Counter[int](), Counter[str](), Counter[str]()
        for operator, report in self.reports:
            power = powers.get(operator, 0)
            if report.verdict == "sound":
                scales[report.scale] += power
            else:
                (flaws if report.verdict == "unsound" else obstacles)[report.reason] += power
        total = sum(powers.values())
        for scale, power in scales.items():
            if 3 * power > 2 * total:
                return Outcome("passed", scale=scale)
        if 3 * flaws.total() >= total:
            return Outcome("refused", flaws.most_common(1)[0][0])
        if 3 * obstacles.total() >= total:
            return Outcome("waiting", obstacles.most_common(1)[0][0])
        return Outcome("waiting", "too few validators have tried it yet")
