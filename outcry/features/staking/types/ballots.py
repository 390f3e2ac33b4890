"""The action, event and error of validators' ballots."""

from typing import Annotated, Final

import msgspec

from outcry.exchange.types.actions import Action
from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.faults.orders import ActionFault
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Bytes20

CHOICES_ITEMS_MAX: Final = 16  # a longer ballot is refused with E101


class SetBallot(Action, tag=200):
    """Approve the validators of these operators as voters, and no others.

    A validator stands for a seat only if its own ballot approves it.
    """

    scope = Scope.STAKE
    weight = 4

    choices: Annotated[list[Bytes20], msgspec.Meta(min_length=1, max_length=CHOICES_ITEMS_MAX)]


class BallotSet(AccountEvent, tag=300, gc=False):
    """A validator has a new ballot, which counts from the next epoch on."""

    choices: list[Bytes20]


class UnknownCandidate(ActionFault, code="E978"):
    """An address on a ballot or in a delegation has no validator, or one that is leaving."""

    advice = "choose among the validators that outcry stake validators lists"
