"""Backstop offers: they stand outside the book, and meet liquidations alone.

What the book leaves of a liquidation goes to them at the liquidation's own price. Each offer has
its own margin and limit, so no common vault has to take what nobody wants. An offer needs the
margin of an order when it comes, reserves none, and ends if it cannot afford a trade.

The best limit comes first, and among equal limits the oldest offer. By age alone, offers that take
nothing could use up the looks of a block, and hide all that are behind them.
"""

from __future__ import annotations

from bisect import bisect_left, insort
from dataclasses import dataclass
from typing import Final

from outcry.exchange.matching.book import ANY_PRICE_KEY
from outcry.exchange.matching.engine import taken
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext, ActionContextRecord
from outcry.exchange.orders.places import check_room, leave_place, take_place
from outcry.exchange.types.actions import Lifetime, Place
from outcry.exchange.types.events import Disarmed
from outcry.exchange.types.faults import InvalidOrder
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.order_entry import Named, OrderEntry
from outcry.features.perpetuals.rules.plan import ROUND_UP, Party, Plan
from outcry.features.perpetuals.rules.requirements import direction
from outcry.features.perpetuals.types.actions import Backstop
from outcry.features.perpetuals.types.events import BackstopPlaced
from outcry.primitives.codec import Record, Unsigned

LOOKS_PER_BLOCK_MAX: Final = 100_000  # at offers; further liquidations of the block find none


class BackstopRecord(Record):
    """The stored form of a `BackstopOffer`."""

    number: Unsigned
    request: ActionContextRecord
    action: Backstop
    left: Unsigned
    carry: Unsigned


@dataclass(slots=True, eq=False)
class BackstopOffer:
    """An offer of which `left` lots were not taken yet; `carry` as of an order in the book."""

    backstops: Backstops
    number: int
    request: ActionContext
    action: Backstop
    left: int
    carry: int = ROUND_UP

    @property
    def account(self) -> Account:
        return self.request.account

    @property
    def order(self) -> Place:
        return self.action.order

    @property
    def market(self) -> int:
        return self.order.market

    def cancel(self) -> None:
        self.backstops.end(self, "cancelled")


class Backstops:
    """All open backstop offers. `looks` are left in this block."""

    def __init__(self, clearing: Clearinghouse) -> None:
        self.looks = LOOKS_PER_BLOCK_MAX
        self._clearing = clearing
        self._engine = clearing.context.engine
        self._queues: dict[tuple[int, int], list[BackstopOffer]] = {}  # by market, direction

    def place(self, order_entry: OrderEntry, request: ActionContext, action: Backstop) -> None:
        """Let an offer stand.

        From: an envelope of the account with scope TRADE.
        Checks: there is room for one that waits; lifetime, client id; the margin for all of it.
        Effects: `BackstopPlaced`.
        Errors: `TooManyConditionals`, `InvalidOrder`, `DuplicateClientId`, and those of
            `OrderEntry.check_margin`; then nothing changed.
        """
        account, order, engine = request.account, action.order, self._engine
        check_room(account, order_entry.contract.book)
        if order.lifetime is not Lifetime.GTC:
            raise InvalidOrder("a backstop offer stands until it is taken; make it GTC")
        if (order.market, order.client_id) in account.clients:
            raise taken(order.client_id)
        order_entry.check_margin(self._clearing.of(account), order, order_entry.mark)
        engine.placed = number = engine.placed + 1
        self._enter(BackstopOffer(self, number, request, action, order.size))
        engine.emit(
            BackstopPlaced(request.source, request.position, number, account.address, action)
        )

    def take(self, order_entry: OrderEntry, price: int, liquidated: Named, lots: int) -> int:
        """Have offers take over lots at a price; return those that are left."""
        clearing, contract, side = self._clearing, order_entry.contract, -liquidated[0].direction
        ended = []
        for offer in self._queues.get((contract.number, side), ()):
            if not lots or not self.looks:
                break
            self.looks -= 1
            if offer.order.price and side * (price - offer.order.price) > 0:
                break
            party = Party(clearing.of(offer.account), side, contract.book.maker_ppm[0], offer.carry)
            part = min(lots, offer.left)
            reason, _ = Plan(clearing, contract).trade(party, liquidated[0], part, price)
            if not reason:
                order_entry.meet((party, offer.number), liquidated, part, price)
                offer.left, offer.carry, lots = offer.left - part, party.carry, lots - part
            if reason or not offer.left:
                ended.append((offer, reason or "filled"))
        for offer, reason in ended:
            self.end(offer, reason)
        return lots

    def end(self, offer: BackstopOffer, reason: str) -> None:
        """Let an offer stand no longer. Effects: `Disarmed`."""
        queue = self._queue(offer)
        del queue[bisect_left(queue, _rank(offer), key=_rank)]
        leave_place(self._engine.books[offer.market], offer)
        self._engine.touched.add(offer.account)
        self._engine.emit(Disarmed(offer.number, offer.account.address, offer.market, reason))

    def _enter(self, offer: BackstopOffer) -> None:
        insort(self._queue(offer), offer, key=_rank)
        take_place(self._engine.books[offer.market], offer)

    def _queue(self, offer: BackstopOffer) -> list[BackstopOffer]:
        return self._queues.setdefault((offer.market, direction(offer.order.side)), [])

    def record(self) -> list[BackstopRecord]:
        """All offers, the oldest first."""
        offers = [offer for queue in self._queues.values() for offer in queue]
        return [
            BackstopRecord(item.number, item.request.record, item.action, item.left, item.carry)
            for item in sorted(offers, key=lambda offer: offer.number)
        ]

    def restore(self, record: list[BackstopRecord]) -> None:
        for kept in record:
            request = kept.request.of(kept.action, self._clearing.context.accounts.by_index)
            self._enter(
                BackstopOffer(self, kept.number, request, kept.action, kept.left, kept.carry)
            )


def _rank(offer: BackstopOffer) -> tuple[int, int]:
    """The key by which a queue of offers ascends."""
    return -direction(offer.order.side) * offer.order.price or ANY_PRICE_KEY, offer.number
