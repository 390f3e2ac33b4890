"""A bot's part of an account on Outcry: its orders, its position and its limits.

Each order has a client id that is stored before it is sent, and an expiry. So the account's
history shows what the bot has traded, and an order that is not there by its expiry never will be.

Only a node tells the book. So no order goes beyond the trader's own price, or else far from one
that the validators have signed or the chain shows.
"""

from collections.abc import Callable, Sequence
from decimal import Decimal
from fractions import Fraction
from functools import partial
from math import inf
from typing import TypeVar

from msgspec.structs import replace

from outcry.client import faults
from outcry.client.amounts import Amount, number, plain
from outcry.client.envelopes.expiry import ORDER_TIME_AHEAD_MS_MAX, bounded_time_ms
from outcry.client.prices.limits import lacking, worst_ticks
from outcry.client.trader import Trader
from outcry.client.transport.pages import back_to
from outcry.client.views import OrderView
from outcry.exchange.types.actions import CancelClient, Lifetime, Place, PlaceUntil, SelfTrade, Side
from outcry.exchange.types.genesis import PPM
from outcry.routing.bots.decisions import BotOrder, BotView, fair_price
from outcry.routing.bots.faults import InvalidBotFile, LossLimitReached
from outcry.routing.bots.record import BotRecord
from outcry.routing.bots.rounds import EventSink
from outcry.routing.bots.settings import BotSettings

ORDER_S = 30  # an order's lifetime, or `ORDER_ROUNDS` intervals if that is longer
ORDER_ROUNDS = 4
CLOCK_SKEW_MS_MAX = 5_000  # by which a node's time may be ahead of the next block's
STATUS_MS = 60_000  # between two events "status"

T = TypeVar("T")


class BotAccount:
    """Without a way to `store` the record, it is a dry run. Errors: `InvalidBotFile`."""

    def __init__(
        self,
        trader: Trader,
        settings: BotSettings,
        record: BotRecord,
        store: Callable[[BotRecord], None] | None,
        report: EventSink,
    ) -> None:
        self.trader, self.record, self.report = trader, record, report
        self.is_dry, self.save = store is None, partial(store or (lambda _: None), record)
        self.grid = grid = trader.grid(settings.market)
        if grid.is_perpetual:
            raise InvalidBotFile(f"{grid.symbol} is a perpetual market; name a spot market")
        money = partial(number, what="amount", unit=grid.quote.symbol)
        self._size = _setting(settings, "size", grid.size)
        self._position_max = _setting(settings, "position_max", grid.size)
        self._loss_max = _setting(settings, "loss_max", money)
        self._start_price, self._buy_price_max, self._sell_price_min = (
            None if getattr(settings, name) == "" else _setting(settings, name, grid.price)
            for name in ("start_price", "buy_price_max", "sell_price_min")
        )
        self._priced_at: int | None = None  # the height of the state that gave the newest limits
        self._lifetime_ms = int(1_000 * max(ORDER_S, ORDER_ROUNDS * settings.interval_s))
        self._open: list[OrderView] = []
        self._now_ms, self._status_ms, self._price = 0, 0, Decimal(0)

    @property
    def resting(self) -> list[BotOrder]:
        """The unfilled parts of its open orders."""
        return [
            BotOrder((one.size - one.filled) * (1 if one.side == "buy" else -1), one.price)
            for one in self._open
        ]

    @property
    def expires_soon(self) -> bool:
        """Whether an open order has less than half of its lifetime left."""
        return any(one.until_ms - self._now_ms < self._lifetime_ms / 2 for one in self._open)

    @property
    def profit(self) -> Decimal:
        """The result of its trades, with the position at the newest price."""
        return self.record.cash + self.record.position * self._price

    def money_text(self, amount: Decimal) -> str:
        """Quote tokens, rounded to whole units."""
        return plain(Decimal(f"{amount:z.{self.grid.quote.decimals}f}"))

    def report_result(self, event: str, **fields: object) -> None:
        """Report an event with the position, and the profit if that is known."""
        profit = self.money_text(self.profit) if self._price or not self.record.position else None
        self.report(event, **fields, position=plain(self.record.position), profit=profit)

    async def count(self) -> None:
        """Count and store what its orders have traded."""
        trader, record = self.trader, self.record
        told_ms = (await trader.status()).time_ms
        self._now_ms = bounded_time_ms(trader.genesis, told_ms, ORDER_TIME_AHEAD_MS_MAX)
        read = partial(trader.account_orders, trader.address, market=self.grid.symbol, closed=True)
        orders = await back_to(record.height, trader._nodes, read, lambda one: one.position)
        base, cash = record.on_outcry, record.cash
        self._open = record.count(orders, self.grid)
        if self._now_ms > record.pending_until_ms + CLOCK_SKEW_MS_MAX:
            record.pending = []
        self.save()
        base, cash = record.on_outcry - base, record.cash - cash
        if base or cash:
            self.report_result("traded", place="outcry", base=plain(base), quote=plain(cash))

    async def view(self, outside: Fraction | None = None) -> BotView:
        """Count, and read the market. `outside` is the price on the chain, if that is known.

        Errors: `NoPrice`, and those of `_price_limits`.
        """
        await self.count()
        buy_price_max, sell_price_min = await self._price_limits(outside)
        trader, grid, resting = self.trader, self.grid, self.resting
        book = await trader.book(grid.symbol)
        own_bids = {one.price: one.lots for one in resting if one.lots > 0}
        own_asks = {one.price: -one.lots for one in resting if one.lots < 0}
        bids, asks = (
            [(price, left) for price, lots in levels if (left := lots - own.get(price, 0)) > 0]
            for levels, own in ((book.bids, own_bids), (book.asks, own_asks))
        )
        trades = await trader.trades(grid.symbol, limit=1)
        price = fair_price(bids, asks, trades[0].price if trades else self._start_price)
        if price is None:
            fault = faults.NoPrice(grid.symbol)
            fault.args = (f"{grid.symbol} has no price yet; wait, or set start_price",)
            raise fault
        self._price = Decimal(price) * grid.price_step
        if self._now_ms >= self._status_ms + STATUS_MS:
            self._status_ms = self._now_ms
            self.report_result("status", price=grid.price_text(Decimal(price)))
        free = {one.token: one.free for one in await trader.all_balances()}
        market = trader._known[grid.market]
        reserved = sum(ticks * lots for ticks, lots in own_bids.items())
        return BotView(
            bids=bids,
            asks=asks,
            price=price,
            taker_fee=market.taker_ppm / PPM,
            position=float(self.record.on_outcry / grid.size_step),
            position_max=self._position_max,
            size=self._size,
            base_funds=free.get(market.base, 0) // market.lot_units + sum(own_asks.values()),
            quote_funds=free.get(market.quote, 0) // market.tick_units + reserved,
            buy_price_max=buy_price_max,
            sell_price_min=sell_price_min,
        )

    async def _price_limits(self, outside: Fraction | None) -> tuple[float, float]:
        """The highest price of a purchase, and the lowest of a sale.

        Errors: `LimitNeeded` while no node proves a mark; `InvalidBotFile` if the market has none.
        """
        highest, lowest = self._buy_price_max, self._sell_price_min
        limits, grid = self.trader._limits, self.grid
        if (highest and lowest) or await limits.is_development():
            return highest or inf, lowest or 0
        trusted = await limits.trusted_price(grid.market)
        self._priced_at = trusted.height if trusted else None
        if price := trusted.price if trusted else outside:
            return highest or worst_ticks(price, Side.BUY), lowest or worst_ticks(price, Side.SELL)
        market, own = self.trader._known[grid.market], "buy_price_max and sell_price_min"
        if limits.signed.covers(market.base, market.quote):
            raise faults.LimitNeeded(lacking(grid.symbol), "trade meanwhile", own, own)
        raise InvalidBotFile(f"{grid.symbol} has no signed price; set {own} in the bot's file")

    def check_loss(self) -> None:
        """Stop the bot once its loss has reached the limit.

        Errors: `LossLimitReached`, also if the price has recovered since.
        """
        loss = max(-self.profit, self.record.loss_at_stop)
        self.record.loss_at_stop = loss if loss >= self._loss_max else Decimal(0)
        if self.record.loss_at_stop:
            self.save()
            raise LossLimitReached(
                f"the bot has stopped at a loss of {self.money_text(loss)} "
                f"{self.grid.quote.symbol}, and loss_max is {plain(self._loss_max)}"
            )

    async def replace(self, orders: Sequence[BotOrder], lifetime: Lifetime) -> None:
        """Cancel its open orders and place these, in one envelope. None may be pending."""
        grid, record = self.grid, self.record
        cancels, until_ms, places = self._cancels(), self._now_ms + self._lifetime_ms, []
        for lots, ticks in orders:
            side, mode = Side.BUY if lots > 0 else Side.SELL, SelfTrade.CANCEL_INCOMING
            order = Place(grid.market, side, ticks, abs(lots), lifetime, mode, record.next_id())
            places.append(PlaceUntil(order, until_ms))
            self.trader._limits.note(places[-1], self._priced_at)
            size, price = grid.size_text(order.size), grid.price_text(ticks)
            self.report("order", side=side.name.lower(), size=size, price=price)
        if self.is_dry:
            return
        record.pending, record.pending_until_ms = [one.order.client_id for one in places], until_ms
        self.save()
        try:
            sent = await self.trader.batch([*cancels, *places])
        except (faults.RefusedByNode, faults.NodeUnreachable, faults.NotSent):
            record.pending = []
            raise
        done = await self.trader.wait_executed(sent)
        rejected = [one for one in done.rejections if one[0] >= len(cancels)]
        if len(rejected) == len(places):
            record.pending = []
        self.trader.check_actions(replace(done, rejections=rejected), 1)

    async def cancel(self) -> None:
        """Cancel its orders, also those that are under way, and count."""
        if not self.is_dry and (cancels := self._cancels()):
            await self.trader.wait_executed(await self.trader.batch(cancels))
        await self.count()

    def _cancels(self) -> list[CancelClient]:
        names = [one.client_id for one in self._open] + self.record.pending
        return [CancelClient(self.grid.market, name) for name in names]


def _setting(settings: BotSettings, name: str, convert: Callable[[Amount], T]) -> T:
    try:
        return convert(getattr(settings, name))
    except faults.AmountOffGrid as fault:
        raise InvalidBotFile(f"{name} in the bot's file: {fault}") from None
