"""The errors of orders that reach a liquidity pool."""

from outcry.exchange.types.faults.orders import ActionFault


class TooManySteps(ActionFault, code="E670"):
    """Earlier actions of the envelope have used up its work, or its 128 steps in pools."""

    advice = "send this action in another envelope"
