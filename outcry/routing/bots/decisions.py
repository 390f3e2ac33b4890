"""The decisions of the strategies, without I/O.

Prices are in ticks, sizes in lots, and money in ticks times lots. A sale has a negative size.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from math import ceil, floor, inf
from typing import NamedTuple

from outcry.routing.bots.settings import MakerSettings, TrendSettings

SPREAD_PERCENT_MAX = 2  # the middle of a wider spread is no price: one stray order could set it
SIZES_TRIED = 6  # for an arbitrage, each half of the one before
BUY, SELL = 1, -1

Levels = Sequence[tuple[int, int]]
Outside = Callable[[float], float | None]  # the money that trading lots there brings, after gas


class BotOrder(NamedTuple):
    """A limit order."""

    lots: int
    price: int


@dataclass(frozen=True, kw_only=True)
class BotView:
    """A market without the bot's orders, the bot's position and limits there, and its funds."""

    bids: Levels
    asks: Levels
    price: float
    taker_fee: float
    position: float
    position_max: int
    size: int
    base_funds: float
    quote_funds: float
    buy_price_max: float = inf
    sell_price_min: float = 0

    def allowed(self, order: BotOrder) -> BotOrder:
        """The part of an order that the limits and the funds allow; it may have no lots."""
        side = BUY if order.lots > 0 else SELL
        if order.price > self.buy_price_max if side == BUY else order.price < self.sell_price_min:
            return BotOrder(0, order.price)
        funds = self.quote_funds / order.price if side == BUY else self.base_funds
        most = min(abs(order.lots), self.size, self.position_max - side * self.position, funds)
        return BotOrder(side * max(0, floor(most)), order.price)

    def taking(self, lots: int, slippage_percent: float) -> BotOrder:
        """The allowed order for as many of these lots as the book has near the price."""
        side, offered, order = BUY if lots > 0 else SELL, 0, BotOrder(0, 0)
        for price, size in self.asks if side == BUY else self.bids:
            offered += size
            deeper = self.allowed(BotOrder(side * min(offered, abs(lots)), price))
            is_near = side * (price / self.price - 1) * 100 <= slippage_percent
            if not is_near or abs(deeper.lots) <= abs(order.lots):
                break
            order = deeper
        return order

    def proceeds(self, order: BotOrder) -> tuple[float, float]:
        """The lots and the money that an order from `taking` brings, after the fee."""
        left, money, kept = abs(order.lots), 0, 1 - self.taker_fee
        for price, size in self.asks if order.lots > 0 else self.bids:
            money, left = money + price * min(size, left), max(0, left - size)
        return (order.lots * kept, -money) if order.lots > 0 else (order.lots, money * kept)


def fair_price(bids: Levels, asks: Levels, last: int | None) -> float | None:
    """The middle of a narrow spread, or else the price in it that is nearest to the last one."""
    bid, ask = bids[0][0] if bids else 0, asks[0][0] if asks else inf
    if ask <= bid * (1 + SPREAD_PERCENT_MAX / 100):
        return (bid + ask) / 2
    return None if last is None else min(max(last, bid), ask)


def maker_quotes(settings: MakerSettings, view: BotView) -> list[BotOrder]:
    """A bid and an ask that do not cross the book. A long position lowers both."""
    inventory = min(max(view.position / view.position_max, -1), 1)
    middle = view.price - view.price * inventory * settings.skew_percent / 100
    half = max(view.price * settings.spread_percent / 200, 0.5)
    bid = floor(min(middle - half, view.asks[0][0] - 1 if view.asks else inf))
    ask = ceil(max(middle + half, view.bids[0][0] + 1 if view.bids else 0))
    wanted = [BotOrder(view.size, bid), BotOrder(-view.size, ask)]
    allowed = [view.allowed(order) for order in wanted if order.price > 0]
    return [order for order in allowed if order.lots]


def replacements(view: BotView, old: Sequence[BotOrder], new: Sequence[BotOrder]) -> list[BotOrder]:
    """The new orders that keep the position limit even if the old ones fill before their cancel."""

    def fits(order: BotOrder) -> bool:
        side = BUY if order.lots > 0 else SELL
        lots = order.lots + sum(one.lots for one in old if one.lots * side > 0)
        return side * (view.position + lots) <= view.position_max

    return list(filter(fits, new))


def moving_averages(
    settings: TrendSettings, before: tuple[float, float] | None, price: float
) -> tuple[float, float]:
    """The fast and the slow average after one more price."""
    fast, slow = before or (price, price)
    return (
        fast + (price - fast) * 2 / (settings.fast + 1),
        slow + (price - slow) * 2 / (settings.slow + 1),
    )


def trend_order(settings: TrendSettings, view: BotView, fast: float, slow: float) -> BotOrder:
    """A step to the position limit in the trend's direction; no lots within the threshold."""
    target = view.position
    if abs(fast / slow - 1) * 100 > settings.threshold_percent:
        target = view.position_max if fast > slow else -view.position_max * settings.short
    if abs(target - view.position) <= abs(target) * view.taker_fee + 0.5:  # only fees are missing
        target = view.position
    return view.taking(int(target - view.position), settings.slippage_percent)


def best_arbitrage(
    view: BotView, outside: Outside, profit_percent: float
) -> tuple[float, BotOrder] | None:
    """The highest gain of an order whose proceeds are traded back outside, and that order."""
    found = []
    for size in {side * (view.size >> n) for side in (BUY, SELL) for n in range(SIZES_TRIED)}:
        order = view.taking(size, inf)
        lots, money = view.proceeds(order)
        back = outside(-lots) if lots else None
        if back is not None and money + back > abs(money) * profit_percent / 100:
            found.append((money + back, order))
    return max(found, default=None)


def hedge_on_outcry(
    view: BotView, lots: float, outside: float | None, slippage_percent: float
) -> BotOrder | None:
    """The order that trades `lots`, unless the money that they bring `outside` is more."""
    order = view.taking(int(lots / (1 - view.taker_fee) if lots > 0 else lots), slippage_percent)
    got, money = view.proceeds(order)
    return order if got and (outside is None or money / abs(got) > outside / abs(lots)) else None
