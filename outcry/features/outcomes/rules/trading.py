"""Orders in outcome markets. A purchase reserves its price, and a sale its contracts.

Each pair of Yes and No that is in none of its holder's orders pays out at once. If an order would
trade with another of its own account, the resting one is cancelled.
"""

from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.matching.fillability import RESTING
from outcry.exchange.money.fees import Fees
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import Lifetime, Side
from outcry.exchange.types.events import Closed, Filled
from outcry.exchange.types.faults import NotFillable, TooManyOrders, WouldMatch
from outcry.exchange.types.genesis import PPM
from outcry.features.outcomes.rules.books import OutcomeBooks, OutcomeOrder
from outcry.features.outcomes.rules.collateral import Collateral
from outcry.features.outcomes.rules.markets import OutcomeMarket, is_trading
from outcry.features.outcomes.types.actions import PlaceOutcome, ticks_of
from outcry.features.outcomes.types.errors import ContractsShort, InterestCapped, TooManyOutcomes
from outcry.features.outcomes.types.events import OutcomeFilled, OutcomeOrderClosed, OutcomePlaced

TAKER_PPM: Final = 1_000  # of a contract's full payout, until a proposal changes it
MAKERS_ITEMS_MAX: Final = 200  # that one order trades with; then the rest of it is cancelled
POSITIONS_ITEMS_MAX: Final = 200  # of an account; a purchase in a further market: E387
ORDER_WORK: Final = 2  # for one fill or cancellation of an order, besides its events


class OutcomeTrading:
    """Checks orders, and settles what their `books` match. `placed` counts all so far."""

    def __init__(self, context: ExchangeContext, collateral: Collateral) -> None:
        self._context, self._collateral = context, collateral
        self.books = OutcomeBooks()
        self.placed = 0
        self.taker_ppm = TAKER_PPM

    def fee(self, size: int) -> int:
        """The units that a taker pays for trading this many contracts, rounded up.

        It does not depend on the price, so Yes and No cost the same, and so does filling the cap.
        """
        return -(-size * self._collateral.contract_units * self.taker_ppm // PPM)

    def place(
        self, request: ActionContext, action: PlaceOutcome, market: OutcomeMarket, room: int
    ) -> None:
        """Match an order that may add `room` contracts to the open interest.

        Effects: `OutcomePlaced`; `OutcomeFilled` twice for each trade; `OutcomeOrderClosed` for
            each order that ends; `OutcomePaid` for pairs of Yes and No.
        Errors: those of `_check_means` and `_plan`; then nothing changed.
        """
        account, source = request.account, request.source
        terms = action.side, action.answer, action.price, action.size
        order = OutcomeOrder(self.placed + 1, account, market, *terms, action.size)
        self._check_means(order, action.lifetime)
        size, limit = self._plan(order, action.lifetime, room)

        self.placed = order.number
        self._reserve(order, order.size)
        placed = OutcomePlaced(source, account.address, market.number, order.number, *terms)
        self._context.engine.emit(placed)
        may_rest = action.lifetime in RESTING and not limit
        for event in self.books.place(order, size, Lifetime.GTC if may_rest else Lifetime.IOC):
            if isinstance(event, Filled):
                self._trade(self.books.orders[event.maker], order, event, source)
            elif isinstance(event, Closed):
                reason = limit if limit and event.order == order.number else event.reason
                self._close(self.books.orders[event.order], reason, source)

    def cancel(self, order: OutcomeOrder, reason: str, source: bytes) -> None:
        """End a resting order. Effects: `OutcomeOrderClosed`, and `OutcomePaid` for pairs."""
        self.books.remove(order)
        self._context.engine.meter.add(ORDER_WORK)
        self._close(order, reason, source)

    def restore(self, order: OutcomeOrder) -> None:
        """Put an order back into its book. Call it for the oldest first."""
        self.books.place(order, order.remaining, Lifetime.GTC)
        if order.side is Side.SELL:
            self._reserve(order, order.remaining)

    def _check_means(self, order: OutcomeOrder, lifetime: Lifetime) -> None:
        """Check that an account can have an order.

        Errors: `TooManyOrders`, `ContractsShort`, `TooManyOutcomes`, `InsufficientFunds`.
        """
        account, collateral = order.account, self._collateral
        orders, position = (
            self.books.by_account.get(account, ()),
            order.market.positions.get(account),
        )
        if lifetime in RESTING and len(orders) >= OPEN_ORDERS_PER_ACCOUNT_MAX:
            raise TooManyOrders(f"{len(orders)} orders on outcomes are open; cancel some first")
        if order.side is Side.SELL:
            free = 0 if position is None else position.free(order.answer)
            if free < order.size:
                raise ContractsShort(
                    f"you can sell {free} contracts on {order.answer.title()}; "
                    f"{ContractsShort.advice}"
                )
            return
        if position is None and len(collateral.positions.get(account, ())) >= POSITIONS_ITEMS_MAX:
            raise TooManyOutcomes(
                f"you have contracts in {POSITIONS_ITEMS_MAX} markets; {TooManyOutcomes.advice}"
            )
        fee = 0 if lifetime is Lifetime.POST_ONLY else self.fee(order.size)
        cost = order.size * order.price * collateral.tick_units
        self._context.money.check_free(account, collateral.token, cost + fee)

    def _plan(self, order: OutcomeOrder, lifetime: Lifetime, room: int) -> tuple[int, str]:
        """The size with which an order enters its book, and the limit that has cut it, if any.

        Errors: `WouldMatch`, `InterestCapped`, `NotFillable`.
        """
        if lifetime is Lifetime.POST_ONLY and next(self.books.makers(order), None):
            raise WouldMatch(f"the post-only order would match at once; {WouldMatch.advice}")
        fillable, limit = self._fillable(order, room)
        if limit and not fillable:
            raise InterestCapped(f"the open interest is at its cap; {InterestCapped.advice}")
        if lifetime is Lifetime.FOK and fillable < order.size:
            raise NotFillable(
                f"only {fillable} contracts can be filled at once; order fewer, or change the price"
            )
        return fillable if limit else order.size, limit

    def _fillable(self, order: OutcomeOrder, room: int) -> tuple[int, str]:
        """The contracts that an order trades at once, and the limit that it runs into, if any."""
        filled = trades = 0
        for maker in self.books.makers(order):
            self._context.engine.meter.add(1)
            if maker.account is order.account:
                continue
            if trades == MAKERS_ITEMS_MAX:
                return filled, "steps"
            size = min(maker.remaining, order.size - filled)
            if order.side is maker.side is Side.BUY:
                if size > room:
                    return filled + room, "cap"
                room -= size
            filled, trades = filled + size, trades + 1
            if filled == order.size:
                break
        return filled, ""

    def _trade(
        self, maker: OutcomeOrder, taker: OutcomeOrder, trade: Filled, source: bytes
    ) -> None:
        market, before = taker.market, taker.size - taker.remaining
        market.last_ticks, market.volume = trade.price, market.volume + trade.size
        self._fill(maker, trade, 0, source)
        self._fill(taker, trade, self.fee(before + trade.size) - self.fee(before), source)
        self._collateral.redeem_pairs(market, maker.account, source)
        self._collateral.redeem_pairs(market, taker.account, source)

    def _fill(self, order: OutcomeOrder, trade: Filled, fee: int, source: bytes) -> None:
        context, collateral, account = self._context, self._collateral, order.account
        size, price = trade.size, ticks_of(order.answer, trade.price)
        units, sign = size * price * collateral.tick_units, 1 if order.side is Side.BUY else -1
        self._reserve(order, -size)
        order.remaining -= size
        collateral.pay_in(account, sign * units)
        cost = collateral.add(order.market, account, order.answer, sign * size, units)
        if fee:
            context.money.take(account, collateral.token, fee)
            context.the(Fees).collect(collateral.token, fee)
        names = source, account.address, order.market.number, order.number
        terms = order.side, order.answer, price, size, units, fee, cost
        fields = *names, *terms, order.number == trade.taker
        context.engine.meter.add(ORDER_WORK)
        context.engine.emit(OutcomeFilled(*fields))

    def _close(self, order: OutcomeOrder, reason: str, source: bytes) -> None:
        account, market = order.account, order.market
        self.books.forget(order)
        if order.remaining:
            self._reserve(order, -order.remaining)
        fields = market.number, order.number, order.remaining, reason
        self._context.engine.emit(OutcomeOrderClosed(source, account.address, *fields))
        if is_trading(market.feed, self._context.time_ms):  # later, only payouts change positions
            self._collateral.redeem_pairs(market, account, source)

    def _reserve(self, order: OutcomeOrder, size: int) -> None:
        """Reserve what this many contracts of an order need, or below zero release it."""
        if order.side is Side.SELL:
            order.market.positions[order.account].offered[order.answer] += size
        else:
            units = size * order.price * self._collateral.tick_units
            self._context.money.change(order.account, self._collateral.token, -units, units)
