"""The steps that close an owner's positions and free their margin."""

from collections import Counter
from functools import partial
from typing import Final

from outcry.client.trader import Trader
from outcry.client.unwinding.draft import Draft, Planner, Stage, execute
from outcry.client.unwinding.plans import StepBlocked
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.types.actions import Lifetime, Reduce, SelfTrade, Side
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.types.actions import AddMargin, RemoveMargin
from outcry.features.perpetuals.types.responses import MarginView, PositionView

SLIPPAGE_PPM_MAX: Final = 5_000  # beyond the plan's worst price; the rest of a position stays open
FROM_MARK_PPM_MAX: Final = 50_000  # the exchange closes nothing further from the mark price
BOOK_LEVELS: Final = 100

_THIN_BOOK: Final = (
    "the book cannot close every position near its mark price; the rest keeps its margin and "
    "stop-losses; see: outcry position list"
)


class _Books:
    """What the books offer without the owner's orders, and after the closings planned so far."""

    def __init__(self, draft: Draft[Trader]) -> None:
        self._draft = draft
        self._lots: dict[tuple[str, bool], Counter[int]] = {}

    async def fill(self, position: PositionView) -> dict[int, int]:
        """Return the lots that closing a position would trade, by price, the best first."""
        key = position.market, position.size > 0
        if key not in self._lots:
            self._lots[key] = await self._read(*key)
        fills, left, sign = {}, abs(position.size), 1 if position.size > 0 else -1
        for price, lots in self._lots[key].items():
            is_near = sign * (position.mark - price) * PPM <= position.mark * FROM_MARK_PPM_MAX
            if is_near and (traded := min(left, lots)) > 0:
                fills[price], left = traded, left - traded
        self._lots[key].subtract(fills)
        return fills

    async def _read(self, market: str, is_long: bool) -> Counter[int]:
        book = await self._draft.trader.book(market, BOOK_LEVELS)
        lots = Counter(dict(book.bids if is_long else book.asks))
        for trader in self._draft.accounts.values():
            for order in await trader.orders(market, limit=OPEN_ORDERS_PER_ACCOUNT_MAX):
                lots[order.price] -= order.size - order.filled
        return lots


async def _plan(draft: Draft[Trader]) -> None:
    if not draft.trader.perpetuals.symbols():
        return
    books = _Books(draft)
    for number, trader in draft.accounts.items():
        margin, stays_open = await trader.perpetuals.margin(), False
        units = Counter({one.token: one.units for one in margin.collateral})
        units[margin.token] += margin.value
        for position in margin.positions:
            if fills := await books.fill(position):
                units[margin.token] -= _plan_closing(draft, margin, position, fills)
            stays_open |= sum(fills.values()) < abs(position.size)
        draft.take(number, "margin")
        if stays_open:
            draft.wait(number, "margin", "open positions", units, _THIN_BOOK)
        elif +units:
            draft.add(number, "margin", "free the margin", partial(_free, trader), units)
            draft.free[0 if margin.isolated else number].update(units)


def _plan_closing(
    draft: Draft[Trader], margin: MarginView, position: PositionView, fills: dict[int, int]
) -> int:
    """Add the step that closes a position. Return its fee and its loss against the mark."""
    trader = draft.trader.subaccount(margin.subaccount)
    grid, (_, market) = trader.grid(position.market), trader._known.find(position.market)
    side, sign = (Side.SELL, 1) if position.size > 0 else (Side.BUY, -1)
    lots, worst = sum(fills.values()), list(fills)[-1]
    limit = worst - sign * (worst * SLIPPAGE_PPM_MAX // PPM)
    value = sum(price * size for price, size in fills.items()) * market.tick_units
    cost = sign * (position.mark * lots * market.tick_units - value)
    cost += value * market.taker_ppm // PPM
    what = (
        f"close {grid.position_text(sign * lots)} in {position.market} at about "
        f"{grid.mean_text(value, lots)} (mark {grid.price_text(position.mark)}, limit "
        f"{grid.price_text(limit)})"
    )
    order = Reduce(grid.market, side, limit, lots, Lifetime.IOC, SelfTrade.CANCEL_RESTING, "")
    run = partial(_close, trader, position.market, order, abs(position.size) - lots)
    draft.add(margin.subaccount, "margin", what, run, costs={margin.token: max(0, cost)})
    return cost


async def _close(trader: Trader, market: str, order: Reduce, planned_rest: int) -> None:
    await execute(trader, order)
    for one in (await trader.perpetuals.margin()).positions:
        if one.market == market and abs(one.size) > planned_rest:
            rest = trader.grid(market).position_text(one.size)
            raise StepBlocked(f"the price has moved, and {rest} stays open")


async def _free(trader: Trader) -> None:
    """Remove all margin, but none that protects a position from liquidation."""
    margin = await trader.perpetuals.margin()
    if margin.positions:
        raise StepBlocked("the margin stays, because a position is still open")
    if margin.cash < 0:  # a loss that the collateral backs
        await execute(trader, AddMargin(margin.token, -margin.cash))
    tokens = [one.token for one in margin.collateral] + [margin.token] * (margin.cash > 0)
    await execute(trader, *(RemoveMargin(token, 0) for token in tokens))


PLANNERS = [Planner(Stage.RELEASE, ("margin",), _plan)]
