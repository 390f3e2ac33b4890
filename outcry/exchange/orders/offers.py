"""Private offers: to trade at a price, for one other account alone.

    offers.act(ActionContext(account, Offer(order, to, until_ms), source, position))
    offers.act(ActionContext(taker, Accept(market, offer, size), source, position))

An offer never enters the book. What it may have to pay is reserved, as for an order that rests, so
the counterparty finds the money there. The counterparty names it by its number, and takes all of it
or a part; nobody else can. Its owner cancels it like any order; it is never changed, so that nobody
accepts other terms than they have seen.

Both pay the fees of the market, the owner the maker's. But two friends can agree on any price, as
often as they like. So such a trade is none of the market's: it triggers nothing, and counts neither
as its last price nor for its volume.

Where auctions are held there are none: nobody may leave while a book is closed, and an offer that
cannot be cancelled would be a gift.
"""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass

import msgspec

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.matching.book import Book
from outcry.exchange.matching.fillability import too_large
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext, ActionContextRecord
from outcry.exchange.orders.places import check_room, leave_place, take_place
from outcry.exchange.orders.timetable import Timetable, TimetableRecord
from outcry.exchange.types.actions import Accept, Lifetime, Offer, Place, Side
from outcry.exchange.types.events import Offered, OfferEnded, OfferTaken
from outcry.exchange.types.faults import (
    AuctionMarket,
    DuplicateClientId,
    InvalidOrder,
    OfferTooSmall,
    StateCorrupt,
    TimeOver,
    UnknownOffer,
)
from outcry.exchange.types.genesis import PPM
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

OFFERS_ENDED_PER_BLOCK_ITEMS_MAX = 5_000  # if the time of more is over, the rest ends in the next


class OfferRecord(Record):
    """The stored form of a `PrivateOffer`."""

    number: Unsigned
    request: ActionContextRecord
    action: Offer
    left: Unsigned
    carry: Unsigned


class OffersRecord(Record):
    """The stored state of `Offers`: all open offers in ascending order, and when they end."""

    offers: list[OfferRecord]
    ends: TimetableRecord


@dataclass(slots=True, eq=False)
class PrivateOffer:
    """An offer of which `left` lots were not taken yet; `carry` as of an order in the book."""

    offers: Offers
    number: int
    request: ActionContext
    action: Offer
    left: int
    carry: int

    @property
    def account(self) -> Account:
        return self.request.account

    @property
    def order(self) -> Place:
        return self.action.order

    @property
    def market(self) -> int:
        return self.order.market

    @property
    def reserved(self) -> tuple[int, int]:
        """(token, units) that the rest of it may have to pay."""
        return self.offers.needed(self.action, self.left)

    def cancel(self) -> None:
        """Let nobody accept it any more; what it reserved becomes free."""
        self.offers.end(self, "cancelled")


class Offers(Feature):
    """All private offers of an exchange."""

    actions = (Offer, Accept)
    form = Form("offers", 1, OffersRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._open: dict[int, PrivateOffer] = {}
        self._received: dict[bytes, dict[int, PrivateOffer]] = {}  # by the address that may accept
        self._ends = Timetable(lambda _account, number: number in self._open)

    def __len__(self) -> int:
        return len(self._open)

    @property
    def deadlines(self) -> int:
        """How many times it remembers at which offers end; some have lost their meaning."""
        return len(self._ends)

    def received(self, address: bytes) -> list[PrivateOffer]:
        """Those that this account may accept, the oldest first."""
        return list(self._received.get(address, {}).values())

    def needed(self, action: Offer, lots: int) -> tuple[int, int]:
        """(token, units) that this many lots of an offer may have to pay."""
        book = self.context.engine.books[action.order.market]
        if book.order_entry is not None:
            return book.quote, 0
        if action.order.side is Side.BUY:
            return book.quote, lots * action.order.price * book.tick_units
        return book.base, lots * book.lot_units

    def due_ms(self) -> int:
        return self._ends.next_ms

    def begin_block(self) -> None:
        """End the offers whose time is over."""
        due = self._ends.take(self.context.time_ms, OFFERS_ENDED_PER_BLOCK_ITEMS_MAX)
        for _, number in due:
            self.end(self._open[number], "expired")

    # ---- actions ------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Make an offer, or accept one. Errors: those of `_make` and `_accept`."""
        if isinstance(request.action, Offer):
            self._make(request, request.action)
        elif isinstance(request.action, Accept):
            self._accept(request, request.action)

    def _make(self, request: ActionContext, action: Offer) -> None:
        """Offer a trade to one account.

        From: an envelope of the account with the scopes TRADE, TRANSFER and WITHDRAW.
        Checks: there is room for one that waits; the market trades continuously; price, size and
            lifetime; whom it is for; its end; its client id; funds.
        Effects: `Offered`; what it may have to pay is reserved.
        Errors: `UnknownMarket`, `TooManyConditionals`, `AuctionMarket`, `InvalidOrder`, `TimeOver`,
            `DuplicateClientId`, `InsufficientFunds`; then nothing changed.
        """
        engine, account, order = self.context.engine, request.account, action.order
        book, time_ms = engine.open_for(order.market), self.context.time_ms
        check_room(account, book)
        _check(book, account, action)
        if 0 < action.until_ms <= time_ms:
            raise TimeOver(
                f"the offer had ended {time_ms - action.until_ms} ms of block time before its turn"
            )
        if order.client_id and (order.market, order.client_id) in account.clients:
            raise DuplicateClientId(
                f"an order has client id {order.client_id!r}; {DuplicateClientId.advice}"
            )
        token, units = self.needed(action, order.size)
        self.context.money.check_free(account, token, units, "the offer")
        self.context.money.reserve(account, token, units)
        engine.placed = number = engine.placed + 1
        offer = PrivateOffer(self, number, request, action, order.size, carry=0)
        self._enter(offer)
        if action.until_ms:
            self._ends.put(number, account, action.until_ms)
        engine.emit(Offered(request.source, request.position, number, account.address, action))

    def _enter(self, offer: PrivateOffer) -> None:
        """Let an offer be found."""
        self._open[offer.number] = offer
        self._received.setdefault(offer.action.to, {})[offer.number] = offer
        take_place(self.context.engine.books[offer.market], offer)

    def _accept(self, request: ActionContext, action: Accept) -> None:
        """Trade with an offer, at its price.

        From: an envelope, with the same scopes, of the account that the offer is for.
        Checks: there is such an offer for it, with so many lots left, and it is in time; funds.
        Effects: `OfferTaken`, and `OfferEnded` with the last lot.
        Errors: `UnknownOffer`, `OfferTooSmall`, `InsufficientFunds`, or in a perpetual market those
            of `OrderEntry.trade_privately`; then nothing changed.
        """
        taker, offer = request.account, self._open.get(action.offer)
        if offer is None or (offer.action.to, offer.market) != (taker.address, action.market):
            raise UnknownOffer(f"this account has no offer {action.offer} in this market")
        if 0 < offer.action.until_ms <= self.context.time_ms:  # this block had too many to end
            raise UnknownOffer(f"offer {action.offer} has ended; ask for another one")
        if action.size > offer.left:
            raise OfferTooSmall(
                f"the offer has {offer.left} lots of market {action.market} left; accept no more"
            )
        engine, owner, order = self.context.engine, offer.account, offer.action.order
        book = engine.books[offer.market]
        if book.order_entry is None:
            owner_fee, taker_fee = self._exchange(offer, taker, action.size)
        else:
            part = msgspec.structs.replace(order, size=action.size)
            owner_fee, taker_fee = book.order_entry.trade_privately(part, owner, taker)
        offer.left -= action.size
        fields = request.source, offer.market, offer.number, order.price, action.size, order.side
        engine.emit(OfferTaken(*fields, owner.address, owner_fee, taker.address, taker_fee))
        if not offer.left:
            self.end(offer, "taken")

    def _exchange(self, offer: PrivateOffer, taker: Account, lots: int) -> tuple[int, int]:
        """Move the tokens for lots of an offer; the fees of its owner and of the taker.

        Errors: `InsufficientFunds`.
        """
        engine, owner, order = self.context.engine, offer.account, offer.action.order
        book = engine.books[offer.market]
        base = book.base, lots * book.lot_units
        quote = book.quote, lots * order.price * book.tick_units
        gives, gets = (quote, base) if order.side is Side.BUY else (base, quote)
        money = self.context.money
        money.check_free(taker, *gets, "the offer")
        money.release(owner, *gives)
        money.take(owner, *gives)
        money.take(taker, *gets)
        owner_fee, offer.carry = divmod(
            offer.carry + gets[1] * book.maker_ppm[owner.owner.tier], PPM
        )
        taker_fee = gives[1] * book.taker_ppm[taker.owner.tier] // PPM
        engine.pay(owner, gets[0], gets[1], owner_fee)
        engine.pay(taker, gives[0], gives[1], taker_fee)
        return owner_fee, taker_fee

    def end(self, offer: PrivateOffer, reason: str) -> None:
        """Let nobody accept an offer any more, and free what is reserved for the rest of it."""
        account, action, number = offer.account, offer.action, offer.number
        token, units = offer.reserved
        self.context.money.release(account, token, units)
        del self._open[number], self._received[action.to][number]
        if not self._received[action.to]:
            del self._received[action.to]
        leave_place(self.context.engine.books[offer.market], offer)
        parties = account.address, action.to
        self.context.engine.emit(OfferEnded(number, *parties, offer.market, offer.left, reason))

    # ---- money --------------------------------------------------------------------------------

    def reserved(self) -> Counter[tuple[Account, int]]:
        """The units that are reserved for offers, by account and token."""
        found: Counter[tuple[Account, int]] = Counter()
        for offer in self._open.values():
            token, units = offer.reserved
            found[offer.account, token] += units
        return found

    def audit(self) -> None:
        """Look for every offer where it belongs. Errors: `StateCorrupt`."""
        held = {
            item.number: item
            for account in self.context.accounts.by_index
            for item in account.waiting.values()
            if isinstance(item, PrivateOffer)
        }
        received = {number for items in self._received.values() for number in items}
        if held != self._open or received != set(held):
            raise StateCorrupt("the offers that accounts can accept are not those that are open")
        if any(offer.left < 1 for offer in held.values()):
            raise StateCorrupt("an offer is open although nothing of it is left")

    def record(self) -> OffersRecord:
        offers = [
            OfferRecord(number, item.request.record, item.action, item.left, item.carry)
            for number, item in self._open.items()
        ]
        return OffersRecord(offers, self._ends.record())

    def restore(self, record: OffersRecord) -> None:
        accounts = self.context.accounts.by_index
        for kept in record.offers:
            request = kept.request.of(kept.action, accounts)
            offer = PrivateOffer(self, kept.number, request, kept.action, kept.left, kept.carry)
            self._enter(offer)
        self._ends.restore(record.ends, accounts)


def _check(book: Book, account: Account, action: Offer) -> None:
    """Validate a private offer.

    Errors: `AuctionMarket`, `InvalidOrder`.
    """
    order = action.order
    if book.auction_ms:
        raise AuctionMarket(
            f"{book.symbol} trades in regular auctions, where nobody can make offers"
        )
    if order.lifetime is not Lifetime.GTC or not order.price:
        raise InvalidOrder("an offer needs a price, and stays until it is taken; make it GTC")
    if order.size > book.size_max or order.price * order.size > book.notional_max:
        raise too_large(book, order)
    if action.to == account.address:
        raise InvalidOrder("an offer cannot be for the account that makes it; name another account")
