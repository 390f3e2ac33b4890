"""The errors of outcome markets."""

from outcry.exchange.types.faults import ActionFault


class UnknownOutcome(ActionFault, code="E379", http_status=404):
    """There is no such outcome market, or it has paid out and left the state."""

    advice = "choose one that outcry outcome list shows"


class OutcomeClosed(ActionFault, code="E380"):
    """Trading on this feed has closed, or is halted because its markets may pay one half."""

    advice = "wait for the result, which pays out by itself"


class OutcomeRefused(ActionFault, code="E381"):
    """The outcome market cannot be opened, for example because an equal one exists."""

    advice = "correct what the message names: see docs/feeds/outcomes.md"


class OutcomesOff(ActionFault, code="E382", http_status=409):
    """The network has no outcome markets, or its operators have switched them off."""

    advice = "sell the contracts that you hold, or wait for their results"


class ContractsShort(ActionFault, code="E383"):
    """An account can sell only contracts that it holds and has not offered yet."""

    advice = "sell fewer, or buy the other answer instead"


class InterestCapped(ActionFault, code="E384"):
    """The markets on this feed or index have all the open interest that they may have."""

    advice = "bid a price that rests in the book, so that a holder can sell to you"


class TooManyOutcomes(ActionFault, code="E387"):
    """The account has contracts in too many outcome markets."""

    advice = "sell some, or use a subaccount"
