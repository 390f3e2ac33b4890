"""The action, event and error of the checks by which attesters show that they execute blocks."""

from outcry.exchange.types.actions import Action
from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.faults.orders import ActionFault
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Bytes20, Bytes32


class AnswerCheck(Action, tag=201):
    """Answer this epoch's check of `operator`'s validator. Its node sends this by itself."""

    scope = Scope.TRADE
    weight = 3

    operator: Bytes20
    answer: Bytes32


class CheckPassed(AccountEvent, tag=301, gc=False):
    """The validator of `account` has answered its check in time."""


class AnswerRefused(ActionFault, code="E979"):
    """The answer to a check is wrong or late, or was not sent by the validator itself."""

    advice = "keep the validator's node running, and look for problems with outcry doctor"
