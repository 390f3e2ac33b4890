"""Generators for proposals, which set parameters to their bounds."""

from outcry.exchange.types.actions import Action
from outcry.features.governance.rules import Governance
from outcry.features.governance.types.actions import (
    CHANGES_ITEMS_MAX,
    AcceptProposal,
    CancelProposal,
    ParameterChange,
    ProposeChanges,
    WithdrawProposal,
)
from tests.all_features.actions import generates
from tests.all_features.values import Draw

PROPOSAL_BLOCKS = 12  # in every third history, operators agree on a proposal so often


def _number(draw: Draw, state: str) -> int:
    governance = draw.exchange.context.get(Governance)
    found = governance.proposals(state) if governance else []
    return draw.choice(found).number if found else 1


@generates(ProposeChanges, "resolutions", 0.4, "validators")
def _propose(draw: Draw) -> Action:
    governance = draw.exchange.context.get(Governance)
    if governance is None or not draw.scenario.changes_parameters:
        return ProposeChanges("Too many", [ParameterChange("seats", "", 1_000)])
    chosen = draw.sample(list(governance.declared().values()), CHANGES_ITEMS_MAX)
    changes = [ParameterChange(one.name, one.subject, draw.one(*one.bounds)) for one in chosen]
    return ProposeChanges("To the bounds", changes)


@generates(AcceptProposal, "resolutions", 0.4, "validators")
def _accept(draw: Draw) -> Action:
    return AcceptProposal(_number(draw, "voting"))


@generates(CancelProposal, "resolutions", 0.2, "validators")
def _cancel(draw: Draw) -> Action:
    return CancelProposal(_number(draw, "scheduled"))


@generates(WithdrawProposal, "resolutions", 0.2, "validators")
def _withdraw(draw: Draw) -> Action:
    return WithdrawProposal(_number(draw, "voting"))


def agreed_proposal(draw: Draw) -> list[tuple[bytes, Action]]:
    """A proposal and all votes for it, with their operators, so that every topic meets changes."""
    exchange, governance = draw.exchange, draw.exchange.context.get(Governance)
    if governance is None or not draw.scenario.is_governed or exchange.height % PROPOSAL_BLOCKS:
        return []
    operators = [one for one in exchange.inbox.holders if one]
    vote = AcceptProposal(governance.proposed + 1)
    return [(draw.choice(operators), _propose(draw)), *((one, vote) for one in operators)]
