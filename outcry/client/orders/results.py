"""The result of an envelope that placed orders, in ticks, lots and units."""

from dataclasses import dataclass
from fractions import Fraction

from outcry.answers.orders import ParentOrderView, WaitingOrderView
from outcry.client.views import FillView, OrderView


@dataclass(frozen=True)
class PlacedOrder:
    """An order with its trades so far, newest first."""

    order: OrderView
    fills: list[FillView]

    @property
    def average_price(self) -> Fraction | None:
        """The average fill price in ticks, or None if there are no fills."""
        lots = sum(fill.size for fill in self.fills)
        return Fraction(sum(fill.price * fill.size for fill in self.fills), lots) if lots else None

    @property
    def fee(self) -> int:
        """The total fee of the fills, in units. See `Grid.fee_text` for the token."""
        return sum(fill.fee for fill in self.fills)


@dataclass(frozen=True)
class OrderResult:
    """The current state of the orders that one envelope placed.

    placed      those that have reached the book, open or not, oldest first
    parents     those that the exchange still trades in parts
    waiting     those that still wait for a price, or for their entry
    cancelled   the account's older orders that were cancelled to prevent a self-trade
    rejections  the position and error code of each action that was rejected
    """

    placed: list[PlacedOrder]
    parents: list[ParentOrderView]
    waiting: list[WaitingOrderView]
    cancelled: list[OrderView]
    rejections: list[tuple[int, str]]
