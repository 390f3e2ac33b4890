"""Sizes and amounts below their minimum are refused from this feature on, whoever asks.

The wire format cannot carry an order of less than one lot, but orders that the exchange computes
itself can come out so, and such an order trades the wrong way round. Earlier versions execute it,
and their blocks are replayed as they were.
"""

from outcry.exchange.context import Floor
from outcry.exchange.feature import Feature
from outcry.exchange.orders.parents import Parents


class Minimums(Feature):
    """Makes the engine and the money functions check their arguments."""

    def __init__(self, floor: Floor) -> None:
        super().__init__(floor)
        floor.money.checks_minimums = True
        floor.the(Parents).use_newest_volume()
