"""The feature from which on all sizes and amounts below their minimum are refused.

The wire format cannot carry an order of less than one lot, but orders that the exchange computes
itself can come out so, and such an order trades the wrong way round. Earlier versions execute it,
and their blocks are replayed as they were.
"""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.orders.parents import Parents


class Minimums(Feature):
    """The feature that makes the engine and the money functions check their arguments."""

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        context.money.checks_minimums = True
        context.the(Parents).use_newest_volume()
