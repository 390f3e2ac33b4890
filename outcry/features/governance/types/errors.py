"""The errors of proposals."""

from outcry.exchange.types.faults import ActionFault


class InvalidChange(ActionFault, code="E984"):
    """A proposal names an unknown parameter, one twice, or a value that it cannot have."""

    advice = "see the names and bounds with outcry vote parameters"


class ProposalNotOpen(ActionFault, code="E985"):
    """No proposal with this number is in the state that the action needs."""

    advice = "see the numbers and states with outcry vote proposals"


class TooManyProposals(ActionFault, code="E986"):
    """An operator has an open or recent proposal, or too many accepted ones are waiting."""

    advice = "see the open ones with outcry vote proposals, and repeat this later"
