"""The perpetual markets of a network, and their terms.

    for terms in terms_of(genesis):
        terms.market                       # what its book needs; base and quote are the margin
        terms.lot, terms.collateral        # how much of the asset a lot is; the token that is it

A thin market is how other exchanges lost their insurance. So those that do not follow from the
genesis take a resolution of four fifths of the power, and get the stricter margin.

The margin is the first token that is called USD, USDC, USDT or DAI; without one there are no
perpetual markets. If it has too few decimals for a tick, lots are larger.
"""

from dataclasses import dataclass, replace
from fractions import Fraction
from typing import Final, NamedTuple

from outcry.exchange.types.genesis import (
    DEVELOPMENT_CHAINS,
    PPM,
    ExchangeGenesis,
    Market,
    margin_token,
)

MAKER_PPM: Final = 500
TAKER_PPM: Final = 1_500
LEVERAGE_DEFAULT: Final = 20  # or less, where a market allows no more
SLOW_MARGIN_PPM_MIN: Final = 200_000  # the least initial margin of a market with a slow index

_MICRO: Final = 10**6


class _Class(NamedTuple):
    """`tiers` say from how many dollars of a position's value on its initial margin is how many
    millionths of what is beyond. Between the two `crowded` dollars of open interest it rises to the
    whole value."""

    tiers: tuple[tuple[int, int], ...]
    crowded: tuple[int, int]
    haircut_ppm: int


_BOUNDS: Final = (0, 50_000, 250_000, 1_000_000, 5_000_000, 20_000_000)
_LARGE: Final = _Class(
    tuple(zip(_BOUNDS, (10_000, 20_000, 50_000, 100_000, 200_000, 500_000), strict=True)),
    (10_000_000, 50_000_000),
    200_000,
)
_SMALL: Final = _Class(
    tuple(zip(_BOUNDS, (100_000, 200_000, 500_000, PPM), strict=False)),
    (1_000_000, 5_000_000),
    500_000,
)
# The asset, a lot of it, the millionths of a dollar that a tick is for a lot, and its class.
_EVERYWHERE: Final = (
    ("BTC", Fraction(1, 1_000), 100, _LARGE),
    ("ETH", Fraction(1, 1_000), 10, _LARGE),
)
_DEVELOPMENT: Final = (("XOM", Fraction(1), 10, _SMALL),)  # no exchange outside has a price for it


class Collateral(NamedTuple):
    """A token that can be margin: `lot_units` of it are a lot of its market, and count as its mark
    less the haircut."""

    token: int
    lot_units: int
    haircut_ppm: int


@dataclass(frozen=True, slots=True)
class Terms:
    """The terms of one perpetual market. A lot is `lot` of the `asset`. `dollar` is one in units of
    the margin, and so are the bounds of `tiers` and `crowded`; see `_Class`."""

    asset: str
    market: Market
    lot: Fraction
    dollar: int
    tiers: tuple[tuple[int, int], ...]
    crowded: tuple[int, int]
    collateral: Collateral | None
    is_listed: bool = False  # by a resolution
    former_tiers: tuple[tuple[int, int], ...] = ()  # those that proposals have replaced
    least_ppm: int = 0  # the least initial margin that a proposal has set
    is_slow: bool = False  # its index may rest on prices from the EVM chain

    @property
    def opening_tiers(self) -> tuple[tuple[int, int], ...]:
        """The tiers with which the market was opened."""
        return self.former_tiers or self.tiers

    def with_least_margin(self, least_ppm: int) -> "Terms":
        """These terms, with no tier's initial margin below `least_ppm`."""
        floor_ppm = max(least_ppm, SLOW_MARGIN_PPM_MIN if self.is_slow else 0)
        tiers = tuple((bound, max(ppm, floor_ppm)) for bound, ppm in self.opening_tiers)
        return replace(self, tiers=tiers, former_tiers=self.opening_tiers, least_ppm=least_ppm)

    def with_index(self, *, is_slow: bool) -> "Terms":
        """These terms, with the margin that a slow index needs, or without it."""
        return replace(self, is_slow=is_slow).with_least_margin(self.least_ppm)

    @property
    def is_simulated(self) -> bool:
        """Whether only development networks have it, with an index that no exchange quotes."""
        return not self.is_listed and any(self.asset == asset for asset, *_ in _DEVELOPMENT)

    @property
    def leverage_max(self) -> int:
        """That of the smallest positions."""
        return PPM // self.tiers[0][1]

    @property
    def leverage_default(self) -> int:
        """That of an account which has chosen none."""
        return min(LEVERAGE_DEFAULT, self.leverage_max)

    @property
    def tick(self) -> Fraction:
        """The dollars for a whole asset that one tick of a price is."""
        return Fraction(self.market.tick_units, self.dollar) / self.lot


def terms_of(genesis: ExchangeGenesis) -> list[Terms]:
    """The markets in the order in which they are opened, but for those whose name is taken."""
    token = margin_token(genesis)
    if token is None:
        return []
    listed = [*_EVERYWHERE, *(_DEVELOPMENT if genesis.chain_id in DEVELOPMENT_CHAINS else ())]
    taken = {market.symbol for market in genesis.markets}
    found = [_terms(genesis, token, *item) for item in listed]
    return [terms for terms in found if terms.market.symbol not in taken]


def listed_terms(genesis: ExchangeGenesis, asset: str, lot: Fraction, tick_units: int) -> Terms:
    """The terms of a market that operators list in a network with a margin token."""
    token = margin_token(genesis)
    assert token is not None
    tick_micros = Fraction(tick_units * _MICRO, 10 ** genesis.tokens[token].decimals)
    return replace(
        _terms(genesis, token, asset, lot, tick_micros, _SMALL), collateral=None, is_listed=True
    )


def _terms(
    genesis: ExchangeGenesis,
    token: int,
    asset: str,
    lot: Fraction,
    tick_micros: int | Fraction,
    kind: _Class,
) -> Terms:
    dollar = 10 ** genesis.tokens[token].decimals
    tick_units = Fraction(tick_micros * dollar, _MICRO)
    lot *= tick_units.denominator  # with few decimals, a tick is a whole unit only for larger lots
    market = Market(f"{asset}-PERP", token, token, 1, tick_units.numerator, MAKER_PPM, TAKER_PPM)
    tiers = tuple((bound * dollar, ppm) for bound, ppm in kind.tiers)
    crowded = kind.crowded[0] * dollar, kind.crowded[1] * dollar
    collateral = None
    for number, other in enumerate(genesis.tokens):
        lot_units = lot * 10**other.decimals
        if other.symbol == asset and lot_units.denominator == 1:
            collateral = Collateral(number, int(lot_units), kind.haircut_ppm)
    return Terms(asset, market, lot, dollar, tiers, crowded, collateral)
