"""Checks for orders that wait outside the book: for a price, for an entry, or to trade in parts.

check_waits(book, Conditional(...), best_key)      # nobody's price is there already
check_order(book, order)                           # it could be placed later
"""

from outcry.exchange.matching.book import Book
from outcry.exchange.matching.fillability import RESTING, too_large
from outcry.exchange.orders.reduction import check_reduces
from outcry.exchange.types.actions import Conditional, Place, Reduce, Trigger
from outcry.exchange.types.faults import AuctionMarket, InvalidOrder, TriggerReached


def check_waits(book: Book, action: Conditional, best_key: int | None) -> None:
    """Whether an order can wait, where the best offer that it waits for has this key.

    Errors: `ReducesNothing`, `AuctionMarket`, `InvalidOrder`, `TriggerReached`.
    """
    if book.auction_ms:
        raise AuctionMarket(
            f"{book.symbol} trades in regular auctions, where no order waits for a price; "
            f"{AuctionMarket.advice}"
        )
    check_order(book, action.order)
    if _reaches(book, action, best_key):
        now = abs(best_key or 0) if book.order_entry is None else book.order_entry.mark
        beyond = "above" if action.when is Trigger.RISES else "below"
        raise TriggerReached(
            f"{book.symbol} has already reached the trigger price; choose one {beyond} "
            f"{now} ticks of market {book.market}, or place the order itself"
        )


def check_order(book: Book, order: Place) -> None:
    """Whether an order could be placed later, but for funds and what the book will be.

    Errors: `ReducesNothing`, `InvalidOrder`.
    """
    if book.order_entry is None:
        check_reduces(order)
    if not order.price and order.lifetime in RESTING:
        raise InvalidOrder(
            "a market order (price 0) is IOC or FOK; change its lifetime, or give it a price"
        )
    if book.order_entry is not None and isinstance(order, Reduce):
        return  # it is cut to a position
    if order.size > book.size_max or order.price * order.size > book.notional_max:
        raise too_large(book, order)


def is_beyond(book: Book, action: Conditional) -> bool:
    """Whether any trade now would be at the trigger price or beyond; or the mark is."""
    best = (book.bids if action.when is Trigger.RISES else book.asks).best_key
    return _reaches(book, action, best)


def _reaches(book: Book, action: Conditional, key: int | None) -> bool:
    """Whether a bid (for a rise) or an ask (for a fall) with this key is at the trigger price or
    beyond. In a perpetual market only the mark counts."""
    sign = 1 if action.when is Trigger.RISES else -1
    if book.order_entry is not None:
        key = sign * book.order_entry.mark or None
    return key is not None and key >= sign * action.price
