"""Replaces the price and size of an open order atomically.

The order keeps its client id, and ends when it would have. `size` counts what was filled
before, under earlier numbers too: so a fill that overtakes the request makes nobody trade more than
they asked for, however many replacements are under way. An order that is filled to its new size
ends.

Where only the size shrinks, the order keeps its number and its place in the queue. Otherwise a new
one takes its turn now, at the back. It is judged before the old one leaves, by the funds that this
frees; if it cannot be placed, nothing has changed. An iceberg goes on showing as much as before.

An order that waits for a price has two of them: another one takes its place (`Conditional`).
"""

from outcry.exchange.matching.book import Order
from outcry.exchange.matching.engine import Engine
from outcry.exchange.matching.icebergs import hide, shrink
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.actions import Lifetime, Place, Replace
from outcry.exchange.types.events import Replaced, Resized
from outcry.exchange.types.faults import ActionFault, UnknownOrder


def replace(engine: Engine, account: Account, action: Replace, source: bytes) -> tuple[Order, int]:
    """Carry out a `Replace`: the old order, and the number that stands for it from now on.

    From: an envelope of `account` with scope TRADE.
    Checks: the order is open; the new one could be placed if the old one was not there.
    Effects: `Resized`, where it keeps its place; or those of the new order, `Closed` with reason
        "replaced" for the old one, and `Replaced`. `Closed` alone when nothing is left of the size.
    Errors: `UnknownMarket`, `UnknownOrder`, and those of `Engine.place`; then nothing changed.
    """
    old = find_open(engine, account, action)
    filled = old.size - old.remaining
    if action.size <= filled:
        engine.remove(old, "cancelled")
        return old, old.number
    if action.price == old.level.price and action.size <= old.size:
        _shrink(engine, old, action.size)
        engine.emit(Resized(source, old.number, account.address, action.market, action.size))
        return old, old.number
    _make_way(engine, old, action, source)
    number = engine.placed
    engine.emit(Replaced(source, old.number, number, account.address, action.market, filled))
    new = account.orders[action.market].get(number)
    if new is not None:
        new.size += filled
        if old.hidden is not None:
            hide(engine, new, old.hidden.visible)
    return old, number


def find_open(engine: Engine, account: Account, action: Replace) -> Order:
    """The order to replace. Errors: `UnknownMarket`; `UnknownOrder`, also if it is not open yet;
    `BeingLiquidated`."""
    found = engine.find(account, action.market, action.order)
    if not isinstance(found, Order):
        raise UnknownOrder(
            f"order {action.order!r} waits outside the book; place another one instead of it"
        )
    order_entry = found.level.side.book.order_entry
    if order_entry is not None:
        order_entry.check_own(found)
    return found


def _shrink(engine: Engine, order: Order, size: int) -> None:
    """Take lots off an order where it stands."""
    lots, level = order.size - size, order.level
    order.size = size
    order.remaining -= lots
    level.quantity -= lots
    if order.hidden is not None:
        shrink(order, order.hidden, lots)
    level.side.changes += 1
    engine.money.release(order.account, level.side.token, lots * level.reserved_per_lot)


def _make_way(engine: Engine, old: Order, action: Replace, source: bytes) -> None:
    """Place what replaces `old`, as if that was gone, and remove it then.

    Both stand on one side of the book, so they never meet; only in its account's books does the old
    order have to step aside. Errors: those of `Engine.place`; then it is back.
    """
    account, side, client_id = old.account, old.level.side, old.client_id
    units = old.remaining * old.level.reserved_per_lot
    lifetime = Lifetime.POST_ONLY if action.post_only else Lifetime.GTC
    if old.number in side.book.passing:
        lifetime = Lifetime.IOC  # for the next auction only, as before
    lots = action.size - (old.size - old.remaining)
    new = Place(
        action.market, side.side, action.price, lots, lifetime, action.self_trade, client_id
    )
    if side.book.order_entry is not None:
        side.book.order_entry.replace(old, new, source)
        return
    account.clients.pop((action.market, client_id), None)
    account.open_count -= 1
    engine.money.release(account, side.token, units)
    try:
        engine.place(account, new, source)
        old.client_id = ""  # it is the new order's now
    except ActionFault:
        if client_id:
            account.clients[action.market, client_id] = old
        raise
    finally:
        account.open_count += 1
        engine.money.reserve(account, side.token, units)
    engine.remove(old, "replaced")
