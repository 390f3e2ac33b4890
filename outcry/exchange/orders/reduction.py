"""Reduce-only orders: they sell what is there, and never need more.

An account's fees are taken from what it buys, so who has bought five lots may have a little less
than that. A `Reduce` for five is cut to the four that are whole, when its turn comes: for an order
that waits, that is when it is triggered. Less than one lot is refused like any order beyond the
funds. What rests has reserved its lots and is not cut any more; what replaces it is an order like
any other.

Nobody owes a token here, so a purchase reduces nothing, and is refused. In a perpetual market an
order reduces a position, on either side: see `features.perpetuals.rules.order_entry`.
"""

import msgspec

from outcry.exchange.matching.engine import Engine
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.actions import Place, Reduce, Side
from outcry.exchange.types.faults import ReducesNothing


def check_reduces(order: Place) -> None:
    """Raise `ReducesNothing` for a reduce-only buy order in a spot market."""
    if isinstance(order, Reduce) and order.side is Side.BUY:
        raise ReducesNothing(f"a purchase reduces nothing; {ReducesNothing.advice}")


def cut_to_free(engine: Engine, account: Account, order: Place) -> Place:
    """What `Engine.place` gets: a `Reduce` for no more than is free, anything else as it is.

    Errors: `UnknownMarket`, `ReducesNothing`.
    """
    if not isinstance(order, Reduce):
        return order
    known = engine.books[order.market] if order.market < len(engine.books) else None
    if known is not None and known.order_entry is not None:
        return known.order_entry.cut(account, order)
    check_reduces(order)
    book = engine.open_for(order.market)
    lots = account.wallets.free(book.base) // book.lot_units
    if not 0 < lots < order.size:
        return order
    return msgspec.structs.replace(order, size=lots)
