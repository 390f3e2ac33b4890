"""A showing of a credential, and what validators' reports on it add up to.

It is accepted if more than two thirds of the power find the proof valid. It is refused if a third
find it invalid, or cannot fetch it. All claims of a month end together, so that the expiry
identifies nobody.
"""

from collections.abc import Mapping
from typing import Self

from msgspec.structs import replace

from outcry.exchange.governance.quorum import QuorumTally
from outcry.features.credentials.types.actions import Claim
from outcry.features.credentials.types.queries import ShowingState
from outcry.features.credentials.types.reports import ShowingVerdict
from outcry.features.leases.types import BinaryCid
from outcry.primitives.codec import Bytes20, Record, Unsigned


class Showing(Record):
    """An owner's request for a claim, which waits for `reports` up to block time `until_ms`.

    `obstacle` is the commonest other verdict, if a third of the power has not found it valid.
    """

    number: Unsigned
    owner: Bytes20
    claim: Claim
    proof: BinaryCid
    until_ms: Unsigned
    reports: list[tuple[Bytes20, ShowingVerdict]]
    state: ShowingState = "waiting"
    obstacle: ShowingVerdict | None = None

    def after(self, operator: bytes, verdict: ShowingVerdict, powers: Mapping[bytes, int]) -> Self:
        """The showing with an operator's newest report, counted by the present `powers`."""
        reports = {who: old for who, old in self.reports if who in powers} | {operator: verdict}
        tally = QuorumTally(reports.items(), powers)
        if tally.winner() == "valid":
            return replace(self, reports=[], state="accepted", obstacle=None)
        obstacle = tally.objection(lambda said: said != "valid")
        if tally.objection(lambda said: said in ("invalid", "missing")):
            return replace(self, reports=[], state="refused", obstacle=obstacle)
        return replace(self, reports=list(reports.items()), obstacle=obstacle)
