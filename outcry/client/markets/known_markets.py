"""The markets that a trader can name: those of the genesis, and what was opened later.

    known = KnownMarkets(genesis)
    known.learn(await viewer.markets())
    number, market = known.find("XOM-USD")

The genesis is proven by the network's id, and the first perpetual markets follow from it. The
`later` markets are a node's word, which `client.terms` confirms before anything is signed. They
include the first perpetual markets if an upgrade has brought them, since the node then tells their
numbers. It also tells the fees and margins that proposals have changed, which no order names.
"""

from collections.abc import Iterable, Mapping
from dataclasses import replace

from msgspec import structs

from outcry.client.faults import UnknownSymbol
from outcry.client.markets.known_tokens import KnownTokens
from outcry.client.markets.words import market_symbol
from outcry.client.views import MarketView
from outcry.exchange.types.actions import MARKETS_EVER_ITEMS_MAX
from outcry.exchange.types.genesis import PPM, Market, MarketRules
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.listings.types import is_possible
from outcry.features.perpetuals.rules.terms import Terms, terms_of


class KnownMarkets:
    """The markets of one network, by number."""

    def __init__(self, genesis: NetworkGenesis) -> None:
        self.tokens = KnownTokens(genesis)
        self.closed: set[str] = set()  # the symbols of spot markets; none opens again
        self.later: set[int] = set()  # the numbers that do not follow from the genesis
        self._markets = dict(enumerate(genesis.exchange.markets))
        self._genesis = genesis.exchange
        self._terms: dict[int, Terms] = {}
        self._parameters: Mapping[tuple[str, str], int] = {}
        self.parameters_height = 0  # of the last change that is known
        self.pending_proposals = 0  # as in the last status
        if genesis.has_founding_perpetuals:
            self._open(dict(enumerate(terms_of(self._genesis), len(self._markets))))

    def __getitem__(self, number: int) -> Market:
        return self._markets[number]

    def __contains__(self, symbol: str) -> bool:
        return any(market.symbol == symbol for market in self._markets.values())

    def has_number(self, number: int) -> bool:
        """Whether a market with this number is known."""
        return number in self._markets

    def next_number(self) -> int:
        """The number that a market gets if it is opened now."""
        return max(self._markets) + 1

    def symbols(self) -> list[str]:
        """The symbols of spot markets."""
        return [market.symbol for market in self._markets.values() if not market.is_perpetual]

    def spot_markets(self) -> dict[int, Market]:
        """The spot markets by number."""
        return {number: one for number, one in self._markets.items() if not one.is_perpetual}

    def perpetual_markets(self) -> Mapping[int, Terms]:
        """The terms of the perpetual markets, by number."""
        return self._terms

    def perpetual_symbols(self) -> list[str]:
        return [terms.market.symbol for terms in self._terms.values()]

    def terms(self, number: int) -> Terms | None:
        """The terms of a perpetual market; None for a spot market."""
        return self._terms.get(number)

    def learn_perpetuals(self, numbers: Mapping[str, int]) -> None:
        """Take in the numbers that a node tells by symbol, if they can be right: these markets are
        opened together and in order, behind all others."""
        listed = terms_of(self._genesis)
        if self._terms or not listed:
            return
        opened = dict(enumerate(listed, numbers.get(listed[0].market.symbol, 0)))
        if all(
            numbers.get(terms.market.symbol) == number
            and number not in self._markets
            and terms.market.symbol not in self
            and 0 <= number < MARKETS_EVER_ITEMS_MAX
            for number, terms in opened.items()
        ):
            self.later.update(opened)
            self._open(opened)

    def learn_listed(self, number: int, terms: Terms) -> None:
        """Take in a perpetual market that operators have listed, unless it poses as another."""
        symbol = terms.market.symbol
        is_taken = symbol in self or any(it.asset == terms.asset for it in terms_of(self._genesis))
        if not is_taken and number not in self._markets and 0 <= number < MARKETS_EVER_ITEMS_MAX:
            self.later.add(number)
            self._open({number: terms})

    def _open(self, opened: dict[int, Terms]) -> None:
        self._terms |= opened
        self._markets |= {number: terms.market for number, terms in opened.items()}
        self._apply_parameters(opened)

    def parameter(self, name: str, first: int, subject: str = "") -> int:
        """The value in force of a parameter; its `first` one if no change is known."""
        return self._parameters.get((name, subject), first)

    def learn_parameters(self, values: Mapping[tuple[str, str], int]) -> None:
        """Take in the values in force, by name and subject."""
        self._parameters = values
        self._apply_parameters(self._markets)

    def _apply_parameters(self, numbers: Iterable[int]) -> None:
        for number in numbers if self._parameters else ():
            market = self._markets[number]
            self._markets[number] = market = structs.replace(
                market,
                maker_ppm=self.parameter("maker_fee", market.maker_ppm, market.symbol),
                taker_ppm=self.parameter("taker_fee", market.taker_ppm, market.symbol),
            )
            if (terms := self._terms.get(number)) is not None:
                least_ppm = min(self.parameter("initial_margin", 0, market.symbol), PPM)
                is_slow = bool(self.parameter("slow_index", 0, market.symbol))
                terms = replace(terms, market=market, is_slow=is_slow)
                self._terms[number] = terms.with_least_margin(least_ppm)

    def learn(self, told: Iterable[MarketView]) -> None:
        """Take in what a node says of markets that are not known yet, if they can be what it says:
        none takes the name of another pair, or of a known market."""
        in_genesis = {market.symbol for market in self._genesis.markets}
        symbols = set(self.tokens.symbols())
        for view in told:
            if view.closed and view.symbol not in in_genesis:
                self.closed.add(view.symbol)
            if view.id in self._markets or not {view.base, view.quote} <= symbols:
                continue
            market = self._market(view)
            if market.symbol not in self and is_possible(market, self._genesis, self.tokens):
                self.later.add(view.id)
                self._markets[view.id] = market

    def _market(self, view: MarketView) -> Market:
        return Market(
            view.symbol,
            self.tokens.find(view.base)[0],
            self.tokens.find(view.quote)[0],
            view.lot_units,
            view.tick_units,
            view.maker_ppm,
            view.taker_ppm,
            MarketRules(
                view.auction_ms,
                view.cancels_first,
                view.reveal_ms,
                view.bond_units,
                view.band_ppm,
                view.halt_ms,
                view.opening_ms,
            ),
        )

    def find(self, symbol: str) -> tuple[int, Market]:
        """Number and parameters of a market, as in "XOM-USD", "xom/usd" or "XOMUSD".

        Errors: `UnknownSymbol`.
        """
        wanted = market_symbol(symbol)
        for number, market in self._markets.items():
            if market.symbol == wanted:
                return number, market
        joined = [item for item in self._markets.items() if _joined(item[1].symbol) == wanted]
        if len(joined) == 1:
            return joined[0]
        raise UnknownSymbol("market", symbol, [item.symbol for item in self._markets.values()])

    def find_perpetual(self, symbol: str) -> tuple[int, Terms]:
        """Number and terms of a perpetual market. Errors: `UnknownSymbol`."""
        wanted = market_symbol(symbol)
        for number, terms in self._terms.items():
            if wanted in (terms.market.symbol, _joined(terms.market.symbol)):
                return number, terms
        raise UnknownSymbol("perpetual market", symbol, self.perpetual_symbols())


def _joined(symbol: str) -> str:
    """As exchanges write it that put nothing between the tokens."""
    return symbol.replace("-", "")
