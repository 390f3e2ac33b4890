"""The auction with which a perpetual market opens, and ends a halt.

The price is that of all auctions, see `exchange.matching.auctions`; both sides pay the maker's fee.
An order whose account cannot afford its trade ends. If orders still cross after that, they meet at
the price that is found for them; in the end, at the one that is nearest to the mark. A limit beyond
the band counts as its edge, and an order that its account could not afford at that limit does not
count for the price.
"""

from collections.abc import Iterator
from itertools import groupby
from typing import Final, NamedTuple

from outcry.exchange.loops import steps
from outcry.exchange.matching.auctions import clear
from outcry.exchange.matching.book import Book, BookSide, Order
from outcry.exchange.types.events import Reopened
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.funding import tradable_lots
from outcry.features.perpetuals.rules.margin import Contract
from outcry.features.perpetuals.rules.order_entry import OrderEntry
from outcry.features.perpetuals.rules.plan import Party, Plan
from outcry.features.perpetuals.rules.requirements import direction, within_band

ROUNDS_MAX: Final = 4  # each counts all orders that cross, and one that ends can force another


def reopen(clearing: Clearinghouse, order_entry: OrderEntry) -> None:
    """Let all orders meet that have waited; from then on they meet at once.

    Effects: `Reopened`, those of `OrderEntry.meet`, and `Closed` for what is left of IOC orders.
    """
    contract, book, engine = (
        order_entry.contract,
        order_entry.contract.book,
        clearing.context.engine,
    )
    engine.emit(Reopened(book.market))
    most = 1 + sum(1 for side in (book.bids, book.asks) for _ in side.orders())
    for _ in range(ROUNDS_MAX):
        found = clear(
            _levels(clearing, contract, book.bids), _levels(clearing, contract, book.asks)
        )
        if not found:
            break
        for first in _crossings(book, most):
            if not first.ask <= found.price <= first.bid:
                break
            _meet(clearing, order_entry, first.orders, found.price)
    for first in _crossings(book, most):
        _meet(clearing, order_entry, first.orders, min(max(first.ask, contract.mark), first.bid))
    engine.end_passing(book)
    book.trade()


class _Crossing(NamedTuple):
    """The best prices, and the first `orders` there, the older one first."""

    bid: int
    ask: int
    orders: tuple[Order, Order]


def _crossings(book: Book, most: int) -> Iterator[_Crossing]:
    """The first orders, as long as the book is crossed. The caller ends one of each pair."""
    for _ in steps(most, "an auction"):
        bid, ask = book.bids.best, book.asks.best
        if bid is None or ask is None or bid.price < ask.price:
            return
        older, younger = sorted((bid.head, ask.head), key=lambda order: order.number)
        yield _Crossing(bid.price, ask.price, (older, younger))


def _levels(
    clearing: Clearinghouse, contract: Contract, side: BookSide
) -> Iterator[tuple[int, int]]:
    found, way = tradable_lots(clearing, contract, side), direction(side.side)
    offered = (
        (within_band(contract, way, order.level.price), lots) for order, lots in found if lots
    )
    for price, orders in groupby(offered, key=lambda item: item[0]):
        yield price, sum(lots for _, lots in orders)


def _meet(
    clearing: Clearinghouse, order_entry: OrderEntry, orders: tuple[Order, Order], price: int
) -> None:
    """Let the first bid and the first ask trade, or end the one that may not."""
    contract = order_entry.contract
    maker, taker = (Party.resting(clearing.of(order.account), order) for order in orders)
    lots = min(
        min(order.remaining, party.margin.closable(contract, party.direction))
        if order.number in party.margin.reducing
        else order.remaining
        for order, party in zip(orders, (maker, taker), strict=True)
    )
    reasons = Plan(clearing, contract).trade(maker, taker, lots, price)
    if not any(reasons):
        order_entry.meet((maker, orders[0].number), (taker, orders[1].number), lots, price, orders)
    for order, reason in zip(orders, reasons, strict=True):
        if reason:
            order_entry.remove(order, reason)
