"""Icebergs: orders in the book that show a part of themselves.

An iceberg is one order like any other. It reserves all that it may have to pay, keeps its number,
and is cancelled, replaced and ended as others are. What it hides stands behind everything that is
shown at its price, and before every worse price:

- When its part is used up it shows the next one, at the back of the queue.
- A taker that has used it up and goes on takes what it needs of all the rest, in one trade, when
  its turn comes again. Part by part one order could make thousands of trades with a few others.
- An auction counts all of it: nobody gains anything there by coming in parts.

A level's `quantity` is what it shows, `hidden` what it does not.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from outcry.exchange.types.events import Displayed

if TYPE_CHECKING:
    from outcry.exchange.matching.book import Order
    from outcry.exchange.matching.tape import Tape


class Hidden:
    """The hidden part of an iceberg order: `lots` of those that remain.

    The order shows `visible` at most. `taker` is the newest order that it has met.
    """

    __slots__ = ("lots", "taker", "visible")

    def __init__(self, lots: int, visible: int) -> None:
        self.lots = lots
        self.visible = visible
        self.taker = 0


def hide(tape: Tape, order: Order, visible: int) -> None:
    """Let an order that has just come to rest show `visible` lots at most.

    Effects: `Displayed`.
    """
    lots = max(0, order.remaining - visible)
    order.hidden = Hidden(lots, visible)
    order.level.quantity -= lots
    order.level.hidden += lots
    tape.emit(Displayed(order.number, order.account.address, order.market, visible))


def offered(order: Order, hidden: Hidden, taker: int) -> int:
    """The lots that order number `taker` may take now."""
    if hidden.taker == taker:
        return order.remaining
    hidden.taker = taker
    return order.remaining - hidden.lots


def go_on(order: Order, hidden: Hidden) -> None:
    """Show the next part if what was taken, and is off the level's quantity, has used one up.

    The order is at the head of its level, and then at its end.
    """
    level, left = order.level, order.remaining
    if left > hidden.lots:
        return
    shown = min(hidden.visible, left)
    level.quantity += hidden.lots - left + shown
    level.hidden += left - shown - hidden.lots
    hidden.lots = left - shown
    after = order.next
    if after is not None:
        level.head, after.previous = after, None
        level.tail.next, order.previous = order, level.tail
        level.tail, order.next = order, None


def leave(order: Order, hidden: Hidden) -> None:
    """Correct the level, from whose quantity all lots of an order were taken that goes."""
    order.level.quantity += hidden.lots
    order.level.hidden -= hidden.lots


def shrink(order: Order, hidden: Hidden, lots: int) -> None:
    """Correct the level after an order was reduced by `lots`; its hidden lots go first."""
    less = min(lots, hidden.lots)
    hidden.lots -= less
    order.level.quantity += less
    order.level.hidden -= less
