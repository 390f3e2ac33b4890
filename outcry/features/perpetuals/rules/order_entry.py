"""Order entry for one perpetual market, to which the matching engine hands its orders.

    book.order_entry.place(account, Place(...), source)

Queues, cancellations and all that waits outside the book are those of spot markets. But an order
reserves nothing: it needs free margin when it comes, and again when it trades. No token is
delivered; positions change.

A bid above the band around the mark, or an ask below it, cannot rest, except during a halt. A
reduce-only order is cut to its position, and ends with it. An account below its maintenance margin
can close only at prices that leave it no weaker. If a post-only order first crosses an order that
its account cannot afford, that one is cancelled.
"""

from collections.abc import Callable, Collection, Sequence
from itertools import takewhile
from typing import Final

import msgspec

from outcry.exchange.matching.book import BookSide, Order
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX, taken
from outcry.exchange.matching.fillability import RESTING, check_lifetime
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.actions import Lifetime, Place, Reduce, Side
from outcry.exchange.types.events import NO_SOURCE, Closed, Filled, Placed
from outcry.exchange.types.faults import InvalidOrder, NotFillable, TooManyOrders
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.margin import Contract, Margin
from outcry.features.perpetuals.rules.oracle import MARK_TICKS_MAX
from outcry.features.perpetuals.rules.plan import (
    CAP,
    FOK_ORDERS_MAX,
    Party,
    Plan,
    limit_key,
    taker_of,
)
from outcry.features.perpetuals.rules.requirements import (
    Exposure,
    band,
    direction,
    expected_open_lots,
    exposures,
    free,
    gap_margin_note,
    is_beyond_band,
    is_too_large,
    room_lots,
    without_price,
)
from outcry.features.perpetuals.types.errors import (
    BeingLiquidated,
    FarFromMark,
    IsolationRefused,
    MarginShort,
    NoPosition,
    PositionTooLarge,
    PriceUncertain,
)

ORDERS_PER_MARKET_MAX: Final = 200  # open ones of an account; one more that could rest: E208

Named = tuple[Party, int]
"""One side of a trade, and the number of its order."""


class OrderEntry:
    """The order entry of one perpetual market, which takes the orders for its `contract`."""

    def __init__(self, clearing: Clearinghouse, contract: Contract) -> None:
        self.contract = contract
        self._clearing = clearing
        self._engine = clearing.context.engine
        self._book = contract.book

    @property
    def mark(self) -> int:
        """The price for which orders outside the book wait; 0 before there is one."""
        return self.contract.mark

    def place(self, account: Account, action: Place, source: bytes) -> None:
        """Accept an order, match it, and let the rest of it rest or close.

        From: an envelope of `account` with scope TRADE.
        Checks: see `check`.
        Effects: `Placed`; per trade `Filled`, and those of `Clearinghouse.fill`; `Closed` for each
            order that ends, also for resting ones whose accounts cannot afford their trade.
        Errors: those of `check`; then nothing changed.
        """
        margin, action = self._clearing.of(account), self.cut(account, action)
        self._carry_out(
            taker_of(margin, self.contract, action), action, source, self.check(margin, action)
        )

    def replace(self, old: Order, new: Place, source: bytes) -> None:
        """Place an order in the stead of one that is open; it is reduce-only if that one is.

        Errors: those of `check`; then nothing changed.
        """
        margin, action = self._clearing.of(old.account), self.successor(old, new)
        plan = self.check(margin, action, {old.number})
        self._engine.remove(old, "replaced")
        self._carry_out(taker_of(margin, self.contract, action), action, source, plan)

    def force(self, margin: Margin, action: Reduce, backstop: Callable[[Named, int], int]) -> int:
        """Place the order of a liquidation; the lots that rest.

        What the book leaves goes to the `backstop`, which answers with the lots that it leaves.
        """
        party = Party(margin, direction(action.side), 0, forced=True)
        plan = Plan(self._clearing, self.contract, action.size)
        if not self._book.is_calling:
            plan.match(party, action)
        margin.forced = number = self._trade(party, action, NO_SOURCE, plan)
        if plan.left and not self._book.is_calling:
            plan.left = backstop((party, number), plan.left)
        self._finish(party, action, number, plan.left, "")
        return plan.left

    def trade_privately(self, offer: Place, owner: Account, taker: Account) -> tuple[int, int]:
        """Let two accounts trade the lots of an offer outside the book; their fees.

        Errors: `PriceUncertain`, `IsolationRefused`, `FarFromMark`, `MarginShort`,
            `PositionTooLarge`; then nothing changed.
        """
        clearing, contract, side = self._clearing, self.contract, direction(offer.side)
        parties = (
            Party(clearing.of(owner), side, contract.book.maker_ppm[0]),
            Party(clearing.of(taker), -side, contract.book.taker_ppm[0]),
        )
        for party in parties:
            self._check_market(party.margin)
            self._check_prices(party.margin)
            self._check_band(party.direction, offer.price)
        fees = [party.fee(offer.size * offer.price * contract.tick_units) for party in parties]
        of_owner, of_taker = Plan(clearing, contract).trade(*parties, offer.size, offer.price)
        if of_taker == CAP:
            raise self._cap_refusal()
        if of_owner or of_taker:
            who = "the account that made the offer" if of_owner else "this account"
            raise MarginShort(f"{who} cannot afford the trade at this mark; {MarginShort.advice}")
        for party, fee in zip(parties, fees, strict=True):
            clearing.fill(
                party.margin, contract, party.direction * offer.size, offer.price, fee, "trade"
            )
        return fees[0], fees[1]

    # ---- what other kinds of orders ask -------------------------------------------------------

    def cut(self, account: Account, action: Place) -> Place:
        """A reduce-only order for no more than the position, if there is one; others as they are.

        What rests is cut again when it trades.
        """
        if not isinstance(action, Reduce):
            return action
        lots = self.closable(account, action.side)
        return msgspec.structs.replace(action, size=lots) if 0 < lots < action.size else action

    def closable(self, account: Account, side: Side) -> int:
        """The lots of its position that an account can close on this side."""
        return self._clearing.of(account).closable(self.contract, direction(side))

    def is_open_to(self, account: Account, side: Side, lots: int) -> bool:
        """Whether the prices allow such an order now."""
        is_priced = self.contract.is_good and without_price(self._clearing.of(account)) is None
        return is_priced or lots <= self.closable(account, side)

    def lacks_makers(self, account: Account, action: Place) -> bool:
        """Whether a fill-or-kill order would be refused because of the orders that it meets."""
        action = self.cut(account, action)
        plan = Plan(self._clearing, self.contract, action.size)
        plan.match(taker_of(self._clearing.of(account), self.contract, action), action)
        return plan.left > 0 and not plan.reason

    def successor(self, old: Order, new: Place) -> Place:
        """The order that replaces one in the book."""
        if old.number not in self._clearing.of(old.account).reducing:
            return new
        return self.cut(old.account, Reduce(*msgspec.structs.astuple(new)))

    def is_own(self, order: Order) -> bool:
        """Whether its account has given it, and no liquidation."""
        return order.number != self._clearing.of(order.account).forced

    def check_own(self, order: Order) -> None:
        """Raise `BeingLiquidated` if the order was placed by a liquidation."""
        if not self.is_own(order):
            raise BeingLiquidated(
                f"order {order.number} is a liquidation; {BeingLiquidated.advice}"
            )

    # ---- checks -------------------------------------------------------------------------------

    def check(self, margin: Margin, action: Place, leaving: Collection[int] = ()) -> Plan:
        """What an order would do if it came now, and the orders that are `leaving` were gone.

        Errors: `UnknownMarket`, `DuplicateClientId`, `TooManyOrders`, `FarFromMark`, those of
            `check_margin` and of `check_lifetime`.
        """
        account, book = margin.account, self._engine.open_for(self._book.market)
        against = self._against(action.side)
        holder = account.clients.get((book.market, action.client_id))
        if holder is not None and holder.number not in leaving:
            raise taken(action.client_id)
        if account.open_count - len(leaving) >= OPEN_ORDERS_PER_ACCOUNT_MAX and self._rests(action):
            raise TooManyOrders(f"{account.open_count} orders are open; cancel some first")
        best, last_key = against.best, limit_key(action, against)
        is_taking = best is not None and best.key >= last_key and not book.is_calling
        price = best.price if best is not None and is_taking else action.price or self.mark
        is_far = last_key < against.low_key and not book.is_calling
        if is_far and action.lifetime in RESTING and not is_taking:
            self._check_band(direction(action.side), action.price)
        self.check_margin(margin, action, price, leaving)
        plan = Plan(self._clearing, self.contract, action.size)
        if is_taking and action.price and action.lifetime is Lifetime.POST_ONLY:
            plan.pass_untradable(action)
            if plan.steps:
                return plan
        check_lifetime(account, action, against, last_key, 0)
        if is_taking:
            plan.match(taker_of(margin, self.contract, action), action)
        if plan.reason == CAP and (not plan.steps or action.lifetime is Lifetime.FOK):
            raise self._cap_refusal()
        if plan.left and action.lifetime is Lifetime.FOK:
            raise NotFillable(
                f"only {action.size - plan.left} lots of market {action.market} can be filled at "
                f"once by {FOK_ORDERS_MAX} orders, with margin on both sides"
            )
        return plan

    def check_resting(
        self, account: Account, action: Place, leaving: Collection[int], coming: Sequence[Place]
    ) -> None:
        """`check_margin` for an order that meets nobody, after others that are `coming`."""
        self._check_band(direction(action.side), action.price)
        self.check_margin(self._clearing.of(account), action, action.price, leaving, coming)

    def check_margin(
        self,
        margin: Margin,
        action: Place,
        price: int,
        leaving: Collection[int] = (),
        coming: Sequence[Place] = (),
    ) -> None:
        """Whether an account may have one more order, which would trade at about this price.

        One that only closes, with all others on its side, needs neither margin nor a good price.

        Errors: `InvalidOrder`, `IsolationRefused`, `PriceUncertain`, `TooManyOrders`, `NoPosition`,
            `PositionTooLarge`, `MarginShort`.
        """
        contract, contracts = self.contract, self._clearing.contracts
        self._clearing.count_valuation(margin)
        self._check_order(margin, action, leaving, coming)
        if isinstance(action, Reduce):
            return
        self._clearing.count_orders(margin)
        self._engine.meter.look(2 * len(coming))
        orders = exposures(margin, contracts.values(), leaving)
        for other in coming:
            if not isinstance(other, Reduce):
                its = contracts[other.market]
                orders.setdefault(its, Exposure()).count(its, other.side, other.price, other.size)
        exposure = orders.setdefault(contract, Exposure())
        exposure.count(contract, action.side, price, action.size)
        if not exposure.opens(margin, contract, action.side):
            return
        if not self._book.is_calling:
            self._check_prices(margin)
        size = margin.size(contract) + direction(action.side) * action.size
        if is_too_large(contract, size, contract.open_lots + action.size):
            room = room_lots(contract, direction(action.side) * margin.size(contract))
            raise PositionTooLarge(
                f"{self._book.symbol} has room for only {room} lots of market {action.market} more"
            )
        open_lots = expected_open_lots(margin, contract, action)
        missing = -free(margin, orders, open_lots)
        if missing > 0:
            message = f"this needs {missing} units of token {self._clearing.token} more margin"
            if note := gap_margin_note(margin, orders, open_lots):
                message += f": {note}; add margin with outcry margin add, or make the order smaller"
            raise MarginShort(message)

    def _cap_refusal(self) -> PositionTooLarge:
        """Return the error for a trade that would take the open interest above its cap."""
        limits, market = self.contract.limits(), self._book.market
        assert limits is not None, "only a market with limits has a cap"
        room = max(0, limits.cap - self.contract.open_lots)
        return PositionTooLarge(
            f"the insurance fund caps the open interest of {self._book.symbol} at {limits.cap} "
            f"lots of market {market}, which leaves room for {room} lots of market {market}; "
            f"{PositionTooLarge.advice}"
        )

    def _check_order(
        self, margin: Margin, action: Place, leaving: Collection[int], coming: Sequence[Place]
    ) -> None:
        """What holds for an order whatever margin there is."""
        market, symbol = self._book.market, self._book.symbol
        if action.price > MARK_TICKS_MAX:
            raise InvalidOrder(
                f"no price in {symbol} is above {MARK_TICKS_MAX} ticks of market {market}; lower it"
            )
        self._check_market(margin)
        if not self.mark:
            raise PriceUncertain(f"{symbol} has no price yet; {PriceUncertain.advice}")
        held = margin.account.orders.get(market, {})
        count = len(held) - sum(number in held for number in leaving)
        count += sum(other.market == market for other in coming)
        if count >= ORDERS_PER_MARKET_MAX and self._rests(action):
            raise TooManyOrders(f"{count} orders are open in {symbol}; cancel some first")
        if isinstance(action, Reduce) and not margin.closable(
            self.contract, direction(action.side)
        ):
            kind = "short" if action.side is Side.BUY else "long"
            raise NoPosition(f"the account has no {kind} position in {symbol}; {NoPosition.advice}")

    def _check_market(self, margin: Margin) -> None:
        """Raise `IsolationRefused` if the subaccount is isolated in a different market."""
        if margin.isolated is not None and margin.isolated is not self.contract:
            raise IsolationRefused(
                f"this subaccount is isolated in {margin.isolated.book.symbol}; trade "
                f"{self._book.symbol} from another account"
            )

    def _check_band(self, way: int, price: int) -> None:
        """Raise `FarFromMark` if the price is outside the band around the mark price."""
        if is_beyond_band(self.contract, way, price):
            low, high = band(self.contract)
            raise FarFromMark(
                f"{self._book.symbol} trades from {low} ticks of market {self._book.market} to "
                f"{high} ticks of market {self._book.market} now; {FarFromMark.advice}"
            )

    def _check_prices(self, margin: Margin) -> None:
        """New risk needs all prices on which an account depends: else who sees a loss coming in one
        market could trade the margin over to a friend in another. Errors: `PriceUncertain`."""
        unsure = without_price(margin) if self.contract.is_good else self.contract
        if unsure is not None:
            raise PriceUncertain(
                f"{unsure.book.symbol} has no good price at present; {PriceUncertain.advice}"
            )

    def _rests(self, action: Place) -> bool:
        return action.lifetime in RESTING or self._book.is_calling

    def _against(self, side: Side) -> BookSide:
        return self._book.asks if side is Side.BUY else self._book.bids

    # ---- what happens -------------------------------------------------------------------------

    def _carry_out(self, taker: Party, action: Place, source: bytes, plan: Plan) -> None:
        margin, against = taker.margin, self._against(action.side)
        number, reason = self._trade(taker, action, source, plan), plan.reason
        if self._book.is_calling:
            last_key = limit_key(action, against)
            reason = self._engine.part_from_own(margin.account, action, against, last_key)
        elif not reason and not self._rests(action):
            reason = "unfilled"
        elif not reason and plan.left and plan.steps:
            reason = self._why_not_rest(margin, msgspec.structs.replace(action, size=plan.left))
        self._finish(taker, action, number, plan.left, reason)

    def _why_not_rest(self, margin: Margin, rest: Place) -> str:
        """What is left of an order that met others was not judged at its own price so far."""
        if is_beyond_band(self.contract, direction(rest.side), rest.price):
            return "band"
        try:
            self.check_margin(margin, rest, rest.price)
        except (MarginShort, PositionTooLarge, PriceUncertain):
            return "margin"
        return ""

    def _trade(self, taker: Party, action: Place, source: bytes, plan: Plan) -> int:
        """Accept an order, and do what was planned; its number."""
        engine, account = self._engine, taker.margin.account
        engine.placed = number = engine.placed + 1
        if self._book.watched:  # a parent has to hear how its child ends, also without a trade
            engine.stir()
        terms = action.side, action.price, action.size, action.lifetime, action.client_id
        engine.emit(Placed(source, number, account.address, action.market, *terms))
        self._clearing.touch(taker.margin)
        for order, lots, reason in plan.steps:
            if lots:
                maker = Party.resting(self._clearing.of(order.account), order)
                self.meet((maker, order.number), (taker, number), lots, order.level.price, [order])
            elif order.number in order.account.orders[order.market]:  # else with its position
                self.remove(order, reason)
        return number

    def meet(
        self, maker: Named, taker: Named, lots: int, price: int, resting: Sequence[Order] = ()
    ) -> None:
        """One trade that both may make. Their orders that are `resting` are first in the book.

        Effects: `Filled`, `Closed` for orders that are, and those of `Clearinghouse.fill`.
        """
        book, engine, notional = self._book, self._engine, lots * price * self.contract.tick_units
        parties = {number: party for party, number in (maker, taker)}
        fees = {number: party.pay(notional) for number, party in parties.items()}
        of_maker, of_taker = (
            (number, party.margin.account.address, fees[number]) for party, number in (maker, taker)
        )
        side = Side.BUY if taker[0].direction > 0 else Side.SELL
        if book.watched:
            engine.stir()
        book.trades += 1
        engine.emit(Filled(book.market, book.trades, price, lots, side, *of_maker, *of_taker))
        for order in resting:
            order.carry = parties[order.number].carry
            engine.reduce(order, lots)
        for number, party in parties.items():
            cause = "liquidation" if party.forced else "trade"
            change = party.direction * lots
            self._clearing.fill(party.margin, self.contract, change, price, fees[number], cause)

    def remove(self, order: Order, reason: str) -> None:
        """End an open order that its account has not cancelled."""
        self._engine.remove(order, reason)
        self._clearing.context.touched.add(order.account)

    def end_beyond_band(self) -> None:
        """End the orders that the mark has left so far behind that they cannot trade any more."""
        for side in (self._book.bids, self._book.asks):
            for order in list(takewhile(self._is_beyond_band, side.orders())):
                self.remove(order, "band")

    def _is_beyond_band(self, order: Order) -> bool:
        way = direction(order.level.side.side)
        return is_beyond_band(self.contract, way, order.level.price)

    def _finish(self, party: Party, action: Place, number: int, left: int, reason: str) -> None:
        """Let what is left of an order rest, unless there is a `reason` to close it."""
        margin, book = party.margin, self._book
        account, market = margin.account, book.market
        if reason or not left:
            reason = reason if left else "filled"
            self._engine.emit(Closed(number, account.address, market, left, reason))
            return
        own = book.bids if action.side is Side.BUY else book.asks
        order = own.append(party.direction * action.price, left)
        order.number, order.account, order.pays = number, account, account.wallets[own.token]
        order.size, order.carry, order.client_id = action.size, party.carry, action.client_id
        if book.is_calling:
            own.note(order)
        account.orders[market][number] = order
        account.open_count += 1
        self._clearing.reviewed.setdefault(margin)
        if action.client_id:
            account.clients[market, action.client_id] = order
        if action.lifetime is Lifetime.IOC:
            book.passing[number] = order
        if isinstance(action, Reduce):
            self._clearing.count_orders(margin, passes=3)
            margin.reducing = {number, *reducing_orders(margin, self._clearing.contracts)}


def reducing_orders(margin: Margin, markets: Collection[int]) -> list[int]:
    """The numbers of an account's reduce-only orders that are open, ascending."""
    orders = [margin.account.orders.get(market, {}) for market in markets]
    return sorted(number for number in margin.reducing if any(number in held for held in orders))
