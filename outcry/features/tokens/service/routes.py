"""The route about proposed tokens."""

from outcry.answers.queries import Nothing
from outcry.features.tokens.rules.admission import Tokens
from outcry.features.tokens.rules.proposals import Outcome, Proposal
from outcry.features.tokens.types.queries import (
    PROPOSALS,
    TokenProposals,
    TokenProposalView,
    TrialReportView,
)
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import hexed


def _view(proposal: Proposal, outcome: Outcome) -> TokenProposalView:
    return TokenProposalView(
        number=proposal.number,
        proposer=hexed(proposal.proposer),
        symbol=proposal.terms.symbol,
        contract=hexed(proposal.terms.contract),
        decimals=proposal.terms.decimals,
        until_ms=proposal.until_ms,
        state=outcome.state,
        reason=outcome.reason,
        reports=[
            TrialReportView(hexed(operator), report.verdict, report.reason)
            for operator, report in proposal.reports
        ],
    )


async def list_proposals(call: Call[Nothing, Nothing]) -> TokenProposals:
    """A network that takes no later tokens has none; that is no error."""
    tokens = call.node.exchange.context.get(Tokens)
    if tokens is None:
        return TokenProposals([])
    return TokenProposals([_view(one, tokens.outcome(one)) for one in tokens.proposals().values()])


ROUTES = [Route.of(PROPOSALS, list_proposals)]
