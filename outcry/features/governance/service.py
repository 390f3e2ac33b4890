"""A node's part in proposals: their routes, their rooms in the chat, and its status."""

import re
from collections.abc import Mapping
from typing import Final

from msgspec.structs import replace

from outcry.answers.node import Status
from outcry.answers.queries import Nothing
from outcry.chat.discussions import DiscussionState
from outcry.exchange.governance.parameters import Parameter
from outcry.exchange.governance.resolutions import Resolutions
from outcry.features.governance.rules import Governance, ParameterProposal
from outcry.features.governance.types import queries
from outcry.features.governance.types.actions import AcceptProposal, CancelProposal
from outcry.features.governance.types.discussions import ROOM_PREFIX
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import hexed
from outcry.node.service import Service

_ROOM: Final = re.compile(f"{ROOM_PREFIX}-([1-9][0-9]{{0,18}})")


class GovernanceService(Service):
    """The service that gives each remembered proposal a room, and reports pending ones."""

    async def prepare(self) -> None:
        self._node.chat_node.speakers.host_discussions(self._state_of)

    def _state_of(self, room: str) -> DiscussionState:
        found = _ROOM.fullmatch(room)
        governance = self._node.exchange.context.get(Governance) if found else None
        if found is None or governance is None or (number := int(found[1])) > governance.proposed:
            return "unknown"
        return "open" if number in governance.remembered else "ended"

    def extend_status(self, status: Status) -> Status:
        governance = self._node.exchange.context.get(Governance)
        if governance is None:
            return status
        return replace(
            status,
            pending_proposals=len(governance.proposals("scheduled")),
            parameters_height=governance.changed_height,
        )


def _parameter_view(one: Parameter) -> queries.ParameterView:
    return queries.ParameterView(
        one.name, one.subject, one.meaning, one.unit, one.token, one.value, *one.bounds
    )


def _proposal_view(
    proposal: ParameterProposal,
    declared: Mapping[tuple[str, str], Parameter],
    resolutions: Resolutions,
) -> queries.ProposalView:
    kind = CancelProposal if proposal.state == "scheduled" else AcceptProposal
    support = resolutions.support_for(kind(proposal.number))
    return queries.ProposalView(
        number=proposal.number,
        proposer=hexed(proposal.proposer),
        text=proposal.text,
        room=f"{ROOM_PREFIX}-{proposal.number}",
        changes=[
            queries.ParameterChangeView(_parameter_view(declared[one.name, one.subject]), one.value)
            for one in proposal.changes
        ],
        state=proposal.state,
        due_ms=proposal.due_ms,
        operators=[hexed(operator) for operator in support.operators],
        support_ppm=support.ppm,
        majority_ppm=kind.majority_ppm,
    )


async def list_parameters(call: Call[Nothing, Nothing]) -> queries.ParameterList:
    governance = call.node.exchange.context.get(Governance)
    declared = {} if governance is None else governance.declared()
    return queries.ParameterList([_parameter_view(declared[key]) for key in sorted(declared)])


async def list_parameter_proposals(call: Call[Nothing, Nothing]) -> queries.ProposalList:
    context = call.node.exchange.context
    governance = context.get(Governance)
    if governance is None:
        return queries.ProposalList([], 0)
    proposals = sorted(governance.proposals(), key=lambda one: -one.number)
    declared = governance.declared() if proposals else {}
    views = [_proposal_view(one, declared, context.the(Resolutions)) for one in proposals]
    return queries.ProposalList(views, governance.notice_ms)


ROUTES = [
    Route.of(queries.PARAMETERS, list_parameters),
    Route.of(queries.PROPOSALS, list_parameter_proposals),
]
