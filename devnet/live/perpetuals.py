"""The market maker and the taker of a perpetual market: they trade around its index.

Their positions are bounded, and small beside their margin: no crash liquidates them.
"""

from outcry.client import Trader
from outcry.devnet.live.bots import Maker, Taker
from outcry.devnet.live.quoting import Quote, limit_taken, quotes, side_within
from outcry.exchange.types.actions import Lifetime, Place
from outcry.exchange.types.genesis import Market
from outcry.features.perpetuals.types.actions import AddMargin
from outcry.features.perpetuals.types.responses import MarginView, PerpetualView

MARGIN_DOLLARS = 100_000  # with which a bot begins
LEVEL_DOLLARS = 500  # what each quote of the maker is worth
TAKEN_TIMES = 20  # the taker's orders are so much larger than in a spot market
POSITION_DOLLARS_MAX = 5_000  # of the taker; an order that would go beyond changes its side


class Index:
    """A market as its bots saw it last."""

    def __init__(self, view: PerpetualView) -> None:
        self.view = view
        token = view.quote_token
        self.market = Market(
            view.symbol, token, token, 1, view.tick_units, view.maker_ppm, view.taker_ppm
        )

    @property
    def is_good(self) -> bool:
        """Whether positions can grow."""
        return self.view.state == "good"

    def price(self) -> int:
        """The index in ticks; 0 before the first one."""
        return self.view.index or self.view.mark or 0


def lots_held(margin: MarginView, market: str) -> int:
    """The size of an account's position, below 0 if it is short."""
    return sum(position.size for position in margin.positions if position.market == market)


async def fill_margin(trader: Trader, view: PerpetualView, dollars: int = MARGIN_DOLLARS) -> None:
    """Bring the value of a margin up to `dollars`, as far as the free balance goes.

    Errors: those of `Trader.confirm`.
    """
    token = view.quote_token
    wanted = dollars * 10 ** trader.genesis.exchange.tokens[token].decimals
    free = sum(item.free for item in await trader.balances() if item.token == token)
    units = min(free, wanted - (await trader.perpetuals.margin()).value)
    if units > 0:
        await trader.confirm(await trader.batch([AddMargin(token, units)]))


class PerpetualMaker(Maker):
    """Quotes around the index while the price is good, and not at all otherwise.

    `excess` is its position, and `gain` how much the value of its margin has grown.
    """

    def __init__(self, trader: Trader, index: Index) -> None:
        super().__init__(trader, trader.grid(index.view.symbol), index.price)
        self._index = index
        self._first_value: int | None = None

    @property
    def _market(self) -> Market:
        return self._index.market

    async def look(self) -> None:
        """Learn the index, and what the account holds. Errors: those of `Trader.margin`."""
        margin = await self._trader.perpetuals.margin()
        self._index.view = await self._trader.perpetuals.market(self._grid.symbol)
        if self._first_value is None:
            self._first_value = margin.value
        self.excess = lots_held(margin, self._grid.symbol)
        self.gain = margin.value - self._first_value

    def _offers(self) -> list[Quote]:
        if not self._index.is_good:
            return []
        return quotes(self._price(), self._lots(LEVEL_DOLLARS), self.excess)


class PerpetualTaker(Taker):
    """Takes what is offered while the price is good, and keeps its position within a bound."""

    def __init__(self, trader: Trader, index: Index) -> None:
        super().__init__(trader, trader.grid(index.view.symbol), index.price)
        self._index = index

    @property
    def _market(self) -> Market:
        return self._index.market

    async def _wanted(self, tokens: float, coin: float) -> Place | None:
        order = await super()._wanted(tokens * TAKEN_TIMES, coin) if self._index.is_good else None
        if order is None:
            return None
        position = lots_held(await self._trader.perpetuals.margin(), self._grid.symbol)
        side = side_within(order.side, order.size, position, self._lots(POSITION_DOLLARS_MAX))
        return self._order(side, limit_taken(side, self._price()), order.size, Lifetime.IOC)
