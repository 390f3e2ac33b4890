"""The matching engine: trading by price and then time, and the money it moves.

    engine = Engine(genesis.markets, fee_account)
    engine.place(account, Place(...), source)
    events = engine.drain()

An order is checked whole before anything changes; after that it cannot fail. Trades happen at
the resting order's price. Where a market holds auctions, orders only rest at first, and meet all
at once, at the price that `exchange.matching.auctions` finds. A market's liquidity pool is the last
maker at every price.

Money. A resting bid reserves price x size in quote units, a resting ask its size in base units,
so a trade never finds an empty pocket. A taker pays out of its free balance what each trade
costs, so better prices than its limit need no refund; a bid in an auction gets back what it had
reserved beyond the price. Both sides pay their fee out of what they receive, and it goes to the
fee account. In an auction nobody takes: both pay the maker's.

Fees. The rate depends on the market and on the tier of the account. The fee on an order is that on
all it received so far, rounded down once, less what was charged before. The engine needs one number
for that, the order's *carry*, in millionths of a unit. It starts at 0, and with each fill

    fee, carry = divmod(carry + units * ppm, PPM)

so that the fees add up to floor(received * ppm / PPM). Many small fills cost what one large fill
costs. An order that matches at first and rests later keeps its carry, at each rate for what was
received at it.

Fees are rounded down so that none exceeds its rate: rounded up, the fee on one ticket of a token
without decimals would be the ticket, and a fee in the other token would have to be reserved with
every order. A trader who splits an order saves a part of a unit with each piece. So that this is
little, the fee on one lot has to be a whole unit in a new market: `genesis.least_lot_units`. Where
an existing market has smaller lots, small purchases cost nothing.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Final

from outcry.exchange.due import NEVER
from outcry.exchange.loops import endless
from outcry.exchange.matching.auctions import Clearing
from outcry.exchange.matching.book import ANY_PRICE_KEY, Book, BookSide, Order
from outcry.exchange.matching.fillability import RESTING, check_lifetime, too_large
from outcry.exchange.matching.icebergs import go_on, leave, offered
from outcry.exchange.matching.pools import POOL_ORDER, LiquidityPool
from outcry.exchange.matching.tape import Tape
from outcry.exchange.money.money import Money
from outcry.exchange.types.actions import (
    Cancel,
    CancelAll,
    CancelClient,
    Lifetime,
    Place,
    SelfTrade,
    Side,
)
from outcry.exchange.types.events import Closed, Filled, Forfeited, Halted, Placed
from outcry.exchange.types.faults import (
    DuplicateClientId,
    InsufficientFunds,
    InvalidOrder,
    StateCorrupt,
    TooManyOrders,
    UnknownMarket,
    UnknownOrder,
)
from outcry.exchange.types.genesis import PPM, FeeTier, Market
from outcry.exchange.work.meter import ORDER_EVENTS_MAX
from outcry.primitives.liquidity.lots import NO_KEY

if TYPE_CHECKING:
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.orders.places import OffBookOrder

OPEN_ORDERS_PER_ACCOUNT_MAX: Final = 1_000  # an order more that could rest is refused with E208
LEAF_KEYS_PER_UNIT: Final = 4  # of work, for hashing the leaf of a maker's account
LEAF_WALLETS_PER_UNIT: Final = 16

# Compiled code looks up each global in a dict unless it is final.
_BUY: Final = Side.BUY
_GTC: Final = Lifetime.GTC
_IOC: Final = Lifetime.IOC
_FOK: Final = Lifetime.FOK
_POST_ONLY: Final = Lifetime.POST_ONLY
_CANCEL_RESTING: Final = SelfTrade.CANCEL_RESTING
_CANCEL_BOTH: Final = SelfTrade.CANCEL_BOTH
_OWNER: Final = SelfTrade.CANCEL_INCOMING_OWNER
_NO_ORDERS: Final[Mapping[int, Order]] = {}


class Engine(Tape):
    """All books of an exchange, and the tape of what happens there.

    `placed` counts the orders so far; `collected` are all fees, in units by token. No taker pays
    more than `taker_ppm_max`.
    """

    def __init__(
        self, markets: Sequence[Market], fees: Account, tiers: Sequence[FeeTier] = ()
    ) -> None:
        super().__init__()
        self.money = Money(self.touched)
        self.books = [
            Book(index, market, tiers, self.meter) for index, market in enumerate(markets)
        ]
        self.placed = 0
        self.taker_ppm_max = PPM
        self._events_end = 0  # the length of the tape at which the newest order stops; 0 for none
        self.collected = [0] * len(fees.wallets)
        self._fees = fees
        self._with_auctions = [book for book in self.books if book.auction_ms]
        self._tiers = tiers

    def open_book(self, market: Market) -> None:
        """Let orders meet in one more market."""
        book = Book(len(self.books), market, self._tiers, self.meter)
        self.books.append(book)
        if book.auction_ms:
            self._with_auctions.append(book)

    def close_book(self, market: int) -> None:
        """Take no more orders in a market; those that are there stay until somebody ends them."""
        book = self.books[market]
        book.is_closed, book.size_max = True, 0
        if book.pool is not None:
            book.pool.close()

    def open_for(self, market: int) -> Book:
        """The book of a market that takes orders. Errors: `UnknownMarket`."""
        book = self.book(market)
        if book.is_closed:
            raise _closed(book)
        return book

    def book(self, market: int) -> Book:
        """The book of `market`, also of one that is closed.

        Errors: `UnknownMarket`.
        """
        try:
            return self.books[market]
        except IndexError:
            raise _unknown_market(market, self.books) from None

    def place(self, account: Account, action: Place, source: bytes) -> None:
        """Accept an order, match it, and let the rest of it rest or close; or have its desk do so.

        From: an envelope of `account` with scope TRADE.
        Checks: market, price and size, funds, client id, open orders, lifetime's own condition.
        Effects: `Placed`, then per trade `Filled`, and `Closed` for each order that ends.
        Errors: `UnknownMarket`, `InvalidOrder`, `InsufficientFunds`, `DuplicateClientId`,
            `TooManyOrders`, `TooManySteps`, and those of `check_lifetime`; then nothing changed.
        """
        market, side, price, size = action.market, action.side, action.price, action.size
        if size < 1 or price < 0:  # no envelope has such an order, but a computed one might
            raise InvalidOrder(f"no order has {size} lots at {price} ticks; give one lot or more")
        try:
            book = self.books[market]
        except IndexError:
            raise _unknown_market(market, self.books) from None
        if book.order_entry is not None:
            book.order_entry.place(account, action, source)
            return
        lifetime, client_id, notional = action.lifetime, action.client_id, price * size
        if side is _BUY:
            own, against, key = book.bids, book.asks, price
            need = notional * book.tick_units
        else:
            own, against, key = book.asks, book.bids, -price
            need = size * book.lot_units
        pays = account.wallets[own.token]
        if size > book.size_max or notional > book.notional_max:
            raise _closed(book) if book.is_closed else too_large(book, action)
        if client_id and (market, client_id) in account.clients:
            raise taken(client_id)
        limit_key = -key if price else ANY_PRICE_KEY
        if (pool := against.pool_within(limit_key)) is not None:
            self.meter.check()
        if lifetime is not _GTC or not price:
            need = check_lifetime(account, action, against, limit_key, need)
        if pays.free < need:
            raise _short(account, own.token, need)
        if account.open_count >= OPEN_ORDERS_PER_ACCOUNT_MAX and (
            lifetime in RESTING or book.is_calling
        ):
            raise TooManyOrders(f"{account.open_count} orders are open; cancel some first")
        self.placed = number = self.placed + 1
        self._events.append(Placed(source, number, account.address, market, side, price,
                                   size, lifetime, client_id))  # fmt: skip
        keys, lots, carry = against.keys, size, 0
        reason = ""
        if pool is not None or (keys and keys[-1] >= limit_key):
            if book.watched and not self.stirred:
                self.stirred = len(self._events)
            is_limited = self.meter.is_enforced and lifetime is not _FOK  # its plan has a limit
            self._events_end = len(self._events) + ORDER_EVENTS_MAX if is_limited else 0
            if pool is None:
                lots, carry, reason = self._match(account, action, against, limit_key, lots, carry)
            else:
                lots, carry, reason = self._match_pooled(account, action, against, limit_key, pool)
        if reason or (lifetime is not _GTC and lifetime is not _POST_ONLY and not book.is_calling):
            if lots and lifetime is _FOK:
                raise StateCorrupt(f"fill-or-kill order {number} was left with {lots} lots")
            self.emit(Closed(number, account.address, market, lots, reason or "unfilled"))
            return
        order = own.append(key, lots)
        order.number, order.account, order.pays = number, account, pays
        order.size, order.carry, order.client_id = size, carry, client_id
        if book.is_calling:
            own.note(order)
        account.orders[market][number] = order
        account.open_count += 1
        if client_id:
            account.clients[market, client_id] = order
        if lifetime is _IOC:
            book.passing[number] = order
        if lots < size:
            need = lots * order.level.reserved_per_lot
        pays.free -= need
        pays.reserved += need
        if (
            pool is not None
        ):  # the trade may have uncovered a lot that the rest of the order crosses
            pool.republish()

    def _match(
        self,
        account: Account,
        action: Place,
        against: BookSide,
        limit_key: int,
        left: int,
        carry: int,
    ) -> tuple[int, int, str]:
        """Trade the newest order with resting ones: (lots left, its fee carry, why it is closed).

        The reason is empty when the rest may stay. The taker and the fees are settled at the end.
        """
        book, keys, levels = against.book, against.keys, against.levels
        if limit_key < against.low_key or keys[-1] > against.high_key:
            return self._match_in_band(account, action, against, limit_key)
        maker_ppm, taker_ppm = book.maker_ppm, self.taker_ppm(book, account)
        lot_units, buying, got_token = book.lot_units, action.side is _BUY, against.token
        paid_token = book.quote if buying else book.base
        funds = None if action.price or not buying else account.wallets[paid_token].free
        main = account.owner if action.self_trade is _OWNER else None
        number, trade, reason = self.placed, book.trades, ""
        paid = got = maker_fees = taker_fees = 0
        while left and keys:
            key = keys[-1]
            if key < limit_key:
                break
            if 0 < self._events_end <= len(self._events):
                reason = "steps"
                break
            level = levels[key]
            maker = level.head
            owner, hidden = maker.account, maker.hidden
            lots = maker.remaining if hidden is None else offered(maker, hidden, number)
            if owner is account or (main is not None and owner.owner is main):
                reason = self._prevent_self_trade(maker, action.self_trade)
                if reason:
                    break
                continue
            if lots > left:
                lots = left
            if funds is not None:
                lots = min(lots, (funds - paid) // level.quote_per_lot)
                if not lots:
                    reason = "unfilled"
                    break
            if buying:
                pays, gets = lots * level.quote_per_lot, lots * lot_units
            else:
                gets, pays = lots * level.quote_per_lot, lots * lot_units
            carried = maker.carry + pays * maker_ppm[owner.owner.tier]
            maker_fee, maker.carry = carried // PPM, carried % PPM
            carry += gets * taker_ppm
            taker_fee, carry = carry // PPM, carry % PPM
            maker.pays.reserved -= gets
            owner.wallets[paid_token].free += pays - maker_fee
            self._touch_maker(owner)
            left -= lots
            paid += pays
            got += gets
            maker_fees += maker_fee
            taker_fees += taker_fee
            trade += 1
            self._events.append(Filled(book.market, trade, level.price, lots, action.side,
                                       maker.number, owner.address, maker_fee,
                                       number, account.address, taker_fee))  # fmt: skip
            self.reduce(maker, lots)
        if got:
            book.trades = trade
            account.wallets[paid_token].free -= paid
            account.wallets[got_token].free += got - taker_fees
            fees, collected = self._fees.wallets, self.collected
            fees[paid_token].free += maker_fees
            fees[got_token].free += taker_fees
            collected[paid_token] += maker_fees
            collected[got_token] += taker_fees
            self.touched.add(self._fees)
        return left, carry, reason if left else "filled"

    def _touch_maker(self, maker: Account) -> None:
        """Have a maker's leaf hashed with the block. A long one is work, but not the taker's."""
        units = len(maker.keys) // LEAF_KEYS_PER_UNIT + len(maker.wallets) // LEAF_WALLETS_PER_UNIT
        if units and maker not in self.touched:
            self.meter.add_prepaid(units)
        self.touched.add(maker)

    def taker_ppm(self, book: Book, account: Account) -> int:
        """The rate of an account's fee if it takes now."""
        return min(book.taker_ppm[account.owner.tier], self.taker_ppm_max)

    def _match_pooled(
        self,
        account: Account,
        action: Place,
        against: BookSide,
        limit_key: int,
        pool: LiquidityPool,
    ) -> tuple[int, int, str]:
        """`_match` for an order that reaches the pool: it takes turns with the resting orders."""
        book, keys, sweep = against.book, against.keys, pool.sweep(against)
        left, carry, reason = action.size, 0, ""
        within, ppm = max(limit_key, against.low_key), self.taker_ppm(book, account)
        funds = None if action.price or action.side is not _BUY else account.wallets[book.quote]
        while not reason:
            resting = keys[-1] if keys else NO_KEY
            key = max(resting, sweep.key)
            if key < limit_key or key == NO_KEY:
                break
            head = against.levels[key].head if key == resting else None
            if head is not None and _is_own(head.account, account, action.self_trade):
                reason = self._prevent_self_trade(head, action.self_trade)
            elif not against.has_in_band(key):
                reason = self._stop_at_band(account, action, against, limit_key, abs(key))
                break
            elif head is not None:
                last = max(within, sweep.key)
                left, carry, reason = self._match(account, action, against, last, left, carry)
            else:
                last = max(within, resting + 1)
                fills = sweep.take(last, left, None if funds is None else funds.free)
                for price, lots in fills:
                    carry = self.fill_from_pool(
                        account, self.placed, against, price, lots, ppm, carry
                    )
                    left -= lots
                if not left:
                    reason = "filled"
                elif sweep.key >= last:
                    reason = "steps" if sweep.is_cut else "unfilled"
        pool.commit(sweep)
        return left, carry, reason

    def fill_from_pool(
        self,
        account: Account,
        number: int,
        against: BookSide,
        price: int,
        lots: int,
        ppm: int,
        carry: int,
    ) -> int:
        """Settle a trade of an order with the pool out of free balances; the order's new carry."""
        book, got_token = against.book, against.token
        assert book.pool is not None
        maker, side, paid_token = book.pool.account, _BUY, book.quote
        pays, gets = lots * price * book.tick_units, lots * book.lot_units
        if against is book.bids:
            side, paid_token, pays, gets = Side.SELL, book.base, gets, pays
        carry += gets * ppm
        fee = carry // PPM
        account.wallets[paid_token].free -= pays
        maker.wallets[paid_token].free += pays
        maker.wallets[got_token].free -= gets
        self.pay(account, got_token, gets, fee)
        self.touched.add(maker)
        book.trades += 1
        self._events.append(Filled(book.market, book.trades, price, lots, side,
                                   POOL_ORDER, maker.address, 0,
                                   number, account.address, fee))  # fmt: skip
        return carry % PPM

    def _match_in_band(
        self, account: Account, action: Place, against: BookSide, limit_key: int
    ) -> tuple[int, int, str]:
        """`_match` for an order that could trade beyond its market's band.

        Effects: trades up to there. If others are beyond it, the order ends; one that would stay
            halts the market instead, where that may halt. Nothing trades before an auction.
        """
        book, keys, left, carry = against.book, against.keys, action.size, 0
        if book.is_calling:
            return left, carry, self.part_from_own(account, action, against, limit_key)
        reason = self._step_over_own(account, action, against, limit_key)
        if not reason and keys and keys[-1] <= against.high_key:
            within = max(limit_key, against.low_key)
            left, carry, reason = self._match(account, action, against, within, left, carry)
            reason = reason or self._step_over_own(account, action, against, limit_key)
        if reason or not keys or keys[-1] < limit_key:
            return left, carry, reason
        return left, carry, self._stop_at_band(account, action, against, limit_key, abs(keys[-1]))

    def _stop_at_band(
        self, account: Account, action: Place, against: BookSide, limit_key: int, price: int
    ) -> str:
        """End an order whose next `price` is beyond the band, or halt; why it closes, or empty."""
        book = against.book
        if action.lifetime is not _GTC or not book.may_halt:
            return "band"
        self.emit(Halted(book.market, self.placed, price))
        book.call()
        return self.part_from_own(account, action, against, limit_key)

    def _step_over_own(
        self, account: Account, action: Place, against: BookSide, limit_key: int
    ) -> str:
        """Keep an order from those of its own account that it would meet first.

        Why the order closes, or empty.
        """
        reason, best = "", against.best
        while not reason and best is not None and best.key >= limit_key:
            if not _is_own(best.head.account, account, action.self_trade):
                break
            reason = self._prevent_self_trade(best.head, action.self_trade)
            best = against.best
        return reason

    def _prevent_self_trade(self, resting: Order, mode: SelfTrade) -> str:
        """Keep an order from meeting its own account's: why the incoming one closes, or empty."""
        if mode is _CANCEL_RESTING or mode is _CANCEL_BOTH:
            self.remove(resting, "self")
            if resting.number in resting.account.orders[resting.market]:  # its callers loop
                raise endless(1, f"cancelling order {resting.number}")
        return "" if mode is _CANCEL_RESTING else "self"

    def part_from_own(
        self, account: Account, action: Place, against: BookSide, limit_key: int
    ) -> str:
        """Let an order and those of its own account that it crosses not wait for one auction.

        What would happen if they met now happens: why the order closes, or empty.
        """
        if action.self_trade is _OWNER:
            main = account.owner
            tops = [against.owned_by(other) for other in (main, *main.subaccounts.values())]
            return "self" if any(own and own[-1][0] >= limit_key for own in tops) else ""
        own = against.owned_by(account)
        while own and own[-1][0] >= limit_key:
            order = account.orders[action.market][-own[-1][1]]
            reason = self._prevent_self_trade(order, action.self_trade)
            if reason:
                return reason
        return ""

    def auctions_due(self, before_ms: int, now_ms: int) -> list[Book]:
        """The books with a multiple of `auction_ms` between two blocks: their orders meet now."""
        return [
            book
            for book in self._with_auctions
            if before_ms // book.auction_ms < now_ms // book.auction_ms
        ]

    def next_auction_ms(self, now_ms: int) -> int:
        """The next multiple of any open book's `auction_ms`."""
        intervals = (book.auction_ms for book in self._with_auctions if not book.is_closed)
        return min((now_ms - now_ms % ms + ms for ms in intervals), default=NEVER)

    def hold_auction(self, book: Book) -> None:
        """Have all orders in `book` meet at one price, the older one of each pair as maker.

        Effects: `Filled`, `Closed` for those that are filled; then for what is left of IOC orders.
        """
        if book.pool is not None:
            book.pool.hold_auction()
        elif (found := book.clearing()) is not None:
            self.trade_all(book, found)
        self.end_passing(book)

    def end_passing(self, book: Book) -> None:
        """Close what an auction has left of the orders that were for it alone."""
        passing, book.passing = book.passing, {}
        for order in passing.values():
            if order.number in order.account.orders.get(book.market, {}):
                self.remove(order, "unfilled")
                self.touched.add(order.account)

    def trade_all(self, book: Book, found: Clearing) -> None:
        """Trade the lots of an auction: better prices first, then older orders."""
        bids, asks, left = book.bids, book.asks, found.lots
        if book.watched and not self.stirred:
            self.stirred = len(self._events)  # never 0: a reopening has emitted its event
        while left:
            bid, ask = bids.levels[bids.keys[-1]].head, asks.levels[asks.keys[-1]].head
            lots = min(left, bid.remaining, ask.remaining)
            maker, taker = (bid, ask) if bid.number < ask.number else (ask, bid)
            maker_fee = self._settle(maker, lots, found.price)
            taker_fee = self._settle(taker, lots, found.price)
            left -= lots
            book.trades += 1
            self.emit(Filled(book.market, book.trades, found.price, lots, taker.level.side.side,
                             maker.number, maker.account.address, maker_fee,
                             taker.number, taker.account.address, taker_fee))  # fmt: skip
            self.reduce(maker, lots)
            self.reduce(taker, lots)
        self.touched.add(self._fees)

    def _settle(self, order: Order, lots: int, price: int) -> int:
        """Move an order's money for `lots` that trade at an auction's price; its fee."""
        level, book = order.level, order.level.side.book
        pays, gets, token = lots * price * book.tick_units, lots * book.lot_units, book.base
        if level.side is book.asks:
            pays, gets, token = gets, pays, book.quote
        ppm = book.maker_ppm[order.account.owner.tier]
        fee, order.carry = divmod(order.carry + gets * ppm, PPM)
        reserved = lots * level.reserved_per_lot
        order.pays.reserved -= reserved
        order.pays.free += reserved - pays
        order.account.wallets[token].free += gets - fee
        self._fees.wallets[token].free += fee
        self.collected[token] += fee
        self.touched.add(order.account)
        return fee

    def reduce(self, order: Order, lots: int) -> None:
        """Take traded lots off an order, the head of the best level; close it with the last."""
        level, account, number = order.level, order.account, order.number
        level.quantity -= lots
        if lots < order.remaining:
            order.remaining -= lots
            if order.hidden is not None:
                go_on(order, order.hidden)
            return
        if order.hidden is not None:
            leave(order, order.hidden)
        side, after = level.side, order.next
        market = side.market
        if after is None:
            side.keys.pop()
            if not side.keys:
                side.refill()
        else:
            level.head = after
            after.previous = None
        if side.owned:
            side.forget(order)
        del account.orders[market][number]
        account.open_count -= 1
        if order.client_id:
            del account.clients[market, order.client_id]
        self._events.append(Closed(number, account.address, market, 0, "filled"))
        self.meter.prepaid += 2  # this event and the trade; else dust could overdraw any taker

    def remove(self, order: Order, reason: str) -> None:
        """Take an open order out of the book and release what it reserved."""
        level, account, number = order.level, order.account, order.number
        side, before, after = level.side, order.previous, order.next
        market, remaining = side.market, order.remaining
        level.quantity -= remaining
        if order.hidden is not None:
            leave(order, order.hidden)
        if before is None:
            if after is None:
                side.close_level(level)
            else:
                after.previous = None
                level.head = after
        else:
            before.next = after
            if after is None:
                level.tail = before
            else:
                after.previous = before
        side.changes += 1
        if side.owned:
            side.forget(order)
        if side.book.passing:
            side.book.passing.pop(number, None)
        units, wallet = remaining * level.reserved_per_lot, order.pays
        wallet.free += units
        wallet.reserved -= units
        del account.orders[market][number]
        account.open_count -= 1
        if order.client_id:
            del account.clients[market, order.client_id]
        self._events.append(Closed(number, account.address, market, remaining, reason))
        if side.book.watched and not self.stirred:
            self.stirred = len(self._events)

    def find(self, account: Account, market: int, name: int | str) -> Order | OffBookOrder:
        """The order of `account`, open or waiting outside the book, with this number or client id.

        Errors: `UnknownMarket`, `UnknownOrder`.
        """
        found: Order | OffBookOrder | None
        if isinstance(name, str):
            found = account.clients.get((market, name))
        else:
            found = account.orders.get(market, {}).get(name) or account.waiting.get(name)
        if found is None or found.market != market:
            raise UnknownOrder(
                f"the account has no order {name!r} in {self.book(market).symbol}; "
                "look for it in outcry order history"
            )
        return found

    def cancel(self, account: Account, action: Cancel | CancelClient) -> None:
        """Cancel one order, open or waiting for a price.

        From: an envelope of `account` with scope TRADE.
        Effects: `Closed` or `Disarmed` with reason "cancelled"; what it reserved becomes free.
        Errors: `UnknownMarket`, `UnknownOrder`, `BeingLiquidated`.
        """
        if type(action) is Cancel:
            order = account.orders.get(action.market, _NO_ORDERS).get(action.order)
            if order is not None:
                if (order_entry := order.level.side.book.order_entry) is not None:
                    order_entry.check_own(order)
                self.remove(order, "cancelled")
                return
        name = action.order if isinstance(action, Cancel) else action.client_id
        found = self.find(account, action.market, name)
        if isinstance(found, Order):
            self.remove(found, "cancelled")
        else:
            found.cancel()

    def cancel_all(self, account: Account, action: CancelAll) -> None:
        """Cancel the account's orders in one market or in all: open ones, then those that wait.

        Effects: `Closed` or `Disarmed` for each of them. Having none is no error. The order of a
            liquidation stays.
        Errors: `UnknownMarket`.
        """
        if action.market is not None:
            self.book(action.market)
        for order in account.open_orders(action.market):
            if is_cancellable(order):
                self.remove(order, "cancelled")
        for waiting in account.waiting_orders(action.market):
            waiting.cancel()

    def pay(self, account: Account, token: int, units: int, fee: int) -> None:
        """Credit what a trade outside the books has brought, less its fee."""
        self.money.check_amounts(fee, units - fee)
        account.wallets[token].free += units - fee
        self._fees.wallets[token].free += fee
        self.collected[token] += fee
        self.touched.update((account, self._fees))

    def forfeit(self, account: Account, event: Forfeited) -> None:
        """Move lost units from the free balance of `account` to the fee account.

        They are no fees: validators get no share of what they could have brought about.
        """
        self.money.check_amounts(event.units)
        account.wallets[event.token].free -= event.units
        self._fees.wallets[event.token].free += event.units
        self.touched.update((account, self._fees))
        self.emit(event)


def _is_own(other: Account, account: Account, mode: SelfTrade) -> bool:
    """Whether an order of `account` with this mode must not meet one of `other`."""
    return other is account or (mode is _OWNER and other.owner is account.owner)


def _unknown_market(market: int, books: Sequence[Book]) -> UnknownMarket:
    return UnknownMarket(f"there is no market {market}; markets are 0..{len(books) - 1}")


def _closed(book: Book) -> UnknownMarket:
    return UnknownMarket(
        f"{book.symbol} is closed; choose a market that is open: outcry market list"
    )


def is_cancellable(order: Order) -> bool:
    """Whether its account can cancel an open order."""
    order_entry = order.level.side.book.order_entry
    return order_entry is None or order_entry.is_own(order)


def taken(client_id: str) -> DuplicateClientId:
    """The refusal of an order whose client id an open one has."""
    return DuplicateClientId(
        f"an open order has client id {client_id!r}; {DuplicateClientId.advice}"
    )


def _short(account: Account, token: int, need: int) -> InsufficientFunds:
    free = account.wallets[token].free
    return InsufficientFunds(
        f"this needs {need} units of token {token}, and {free} units of token {token} are free; "
        f"deposit {need - free} units of token {token} more, or cancel other orders"
    )
