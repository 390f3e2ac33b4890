"""The queries for parameters and proposals, and their responses."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.queries import Query
from outcry.answers.texts import Hex20, Number, one_of
from outcry.exchange.governance.parameters import ParameterUnit

ProposalState = Literal["voting", "scheduled", "applied", "expired", "withdrawn", "cancelled"]


class ParameterView(msgspec.Struct, frozen=True):
    """A parameter with its value in force, and the bounds within which proposals can set it.

    `subject` is the symbol of its token or market, if each has its own value. If `unit` is "units",
    they are those of the token with the id `token`. `value` is null if none is set.
    """

    name: str
    subject: str
    meaning: str
    unit: Annotated[str, one_of(ParameterUnit)]
    token: Number | None
    value: Number | None
    minimum: Number
    maximum: Number


class ParameterList(msgspec.Struct, frozen=True):
    """All parameters that proposals can change; none in a network without stakes."""

    parameters: list[ParameterView]


class ParameterChangeView(msgspec.Struct, frozen=True):
    """A proposed `value` for a parameter."""

    parameter: ParameterView
    value: Number


class ProposalView(msgspec.Struct, frozen=True):
    """A proposal to change parameters, which is discussed in the chat's `room`.

    Its proposer wrote `text`. `due_ms` is a block time: if it is "voting", that of its expiry; if
    "scheduled", the earliest at which it applies; otherwise that of its end. `operators` have voted
    for it, or, if it is scheduled, to cancel it. Either takes a `support_ppm` of `majority_ppm`.
    """

    number: Number
    proposer: Hex20
    text: str
    room: str
    changes: list[ParameterChangeView]
    state: Annotated[str, one_of(ProposalState)]
    due_ms: Number
    operators: list[Hex20]
    support_ppm: Number
    majority_ppm: Number


class ProposalList(msgspec.Struct, frozen=True):
    """All open proposals and the last that have ended, newest first.

    A proposal applies no sooner than `notice_ms` after the operators have accepted it.
    """

    proposals: list[ProposalView]
    notice_ms: Number


PARAMETERS = Query("/v1/parameters", "The parameters in force, and their bounds", ParameterList)
PROPOSALS = Query("/v1/proposals", "Proposals to change parameters", ProposalList)
