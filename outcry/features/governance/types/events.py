"""The events of proposals. Their `account` is the proposer."""

from outcry.exchange.types.events import AccountEvent
from outcry.primitives.codec import Unsigned


class ProposalChanged(AccountEvent, tag=310):
    """A proposal is new, or has another `state` or time; see `ProposalView`."""

    proposal: Unsigned
    state: str
    due_ms: Unsigned


class ParameterChanged(AccountEvent, tag=311):
    """A parameter has this value from now on."""

    parameter: str
    subject: str
    value: Unsigned
