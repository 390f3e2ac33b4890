"""Binance's names for markets: XOM-USD is XOMUSD, and so is XOM-PERP among the futures."""

from collections.abc import Iterator
from functools import cache

from outcry.client.amounts import Grid, units
from outcry.client.viewer import Viewer
from outcry.connector.errors import ApiError, Code


class Symbol:
    """A market, with Binance's `name` for it and Outcry's, which is `market`."""

    def __init__(self, grid: Grid) -> None:
        self.grid = grid
        self.market = grid.symbol
        self.tick_units = units(grid.value_text(1, 1), grid.quote)  # of one lot at one tick
        self.pair = grid.base.symbol, grid.quote.symbol
        self.name = "".join(self.pair)


class Symbols:
    """The spot markets or the perpetual markets that a client knows.

    Bots know a market by its two assets, so of several markets for one pair only the first open
    one is served. A name never passes to another pair, as from AB-C to A-BC. `Viewer.markets`
    brings in the markets that were opened or closed later.
    """

    def __init__(self, viewer: Viewer, *, is_futures: bool) -> None:
        self._viewer = viewer
        self._list_markets = viewer.perpetuals.symbols if is_futures else viewer.symbols
        self._suffix = "_PERP" if is_futures else ""  # NautilusTrader adds it to those in USD
        self._by_name: dict[str, Symbol] = {}
        self._by_market: dict[str, Symbol] = {}  # those that have a name, or have had it
        self._symbol_of = cache(lambda market: Symbol(viewer.grid(market)))

    def __iter__(self) -> Iterator[Symbol]:
        self._learn()
        return iter(list(self._by_name.values()))

    def find(self, name: str) -> Symbol:
        """Return the market with Binance's `name`, in either case. Errors: `ApiError`."""
        name = name.upper().removesuffix(self._suffix)
        if name not in self._by_name:
            self._learn()
        try:
            return self._by_name[name]
        except KeyError:
            raise ApiError(Code.BAD_SYMBOL) from None

    def of_market(self, market: str) -> Symbol | None:
        """Return the market with Outcry's name `market`, or None if it is not served here."""
        if market not in self._by_market:
            self._learn()
        return self._by_market.get(market)

    def _learn(self) -> None:
        closed = set(self._viewer.symbols()).difference(self._viewer.symbols(closed=False))
        for market in self._list_markets():
            if market not in self._by_market:
                symbol = self._symbol_of(market)
                holder = self._by_name.get(symbol.name)
                if holder is None or (holder.market in closed and holder.pair == symbol.pair):
                    self._by_name[symbol.name] = self._by_market[market] = symbol
