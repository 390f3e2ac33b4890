"""The query for proposed tokens, and its response."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.queries import Query
from outcry.answers.texts import Hex20, Number, one_of
from outcry.exchange.types.tokens import Verdict

TrialState = Literal["waiting", "passed", "refused"]


class TrialReportView(msgspec.Struct, frozen=True):
    """A validator's trial of a contract. Unless it is sound, `reason` has the validator's words."""

    operator: Hex20
    verdict: Annotated[str, one_of(Verdict)]
    reason: str


class TokenProposalView(msgspec.Struct, frozen=True):
    """A proposed token. If it has passed, operators can admit it until block time `until_ms`.

    Otherwise `reason` says why not.
    """

    number: Number
    proposer: Hex20
    symbol: str
    contract: Hex20
    decimals: Number
    until_ms: Number
    state: Annotated[str, one_of(TrialState)]
    reason: str
    reports: list[TrialReportView]


class TokenProposals(msgspec.Struct, frozen=True):
    """All open proposals of tokens, oldest first."""

    proposals: list[TokenProposalView]


PROPOSALS = Query("/v1/tokens/proposals", "Proposed tokens, and their trials", TokenProposals)
