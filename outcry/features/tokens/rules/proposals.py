"""A proposed token, and what its validators' reports add up to."""

from collections.abc import Mapping
from typing import NamedTuple

from outcry.exchange.governance.quorum import QuorumTally
from outcry.exchange.types.tokens import TrialReport
from outcry.features.tokens.types.actions import ProposeToken
from outcry.features.tokens.types.queries import TrialState
from outcry.primitives.codec import Bytes20, Record, Unsigned


class Outcome(NamedTuple):
    """The result of all trials: the `scale` of a token that has passed, otherwise a `reason`."""

    state: TrialState
    reason: str = ""
    scale: int = 0

    @classmethod
    def of(cls, report: TrialReport) -> "Outcome":
        """Return the outcome that one validator's report supports."""
        if report.verdict == "sound":
            return cls("passed", scale=report.scale)
        return cls("refused" if report.verdict == "unsound" else "waiting", report.reason)


class Proposal(Record):
    """A proposal that is open until block time `until_ms`, with each operator's newest report."""

    number: Unsigned
    proposer: Bytes20
    terms: ProposeToken
    until_ms: Unsigned
    reports: list[tuple[Bytes20, TrialReport]]

    def outcome(self, powers: Mapping[bytes, int]) -> Outcome:
        """Passed if more than two thirds of the power agree; refused if a third is against."""
        tally = QuorumTally(((who, Outcome.of(report)) for who, report in self.reports), powers)
        return (
            tally.winner()
            or tally.objection(lambda outcome: outcome.state == "refused")
            or tally.objection(lambda outcome: outcome.state == "waiting")
            or Outcome("waiting", "too few validators have tried it yet")
        )
