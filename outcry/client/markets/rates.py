"""The fees of a market in each tier."""

from collections.abc import Sequence

import msgspec

from outcry.exchange.types.genesis import FeeTier, Market, rates


class RateView(msgspec.Struct, frozen=True):
    """A market's fee rates for accounts whose 30-day volume is at least `volume`.

    `rebate_ppm` is the share of the taker's fee that goes to the maker.
    """

    volume: int
    maker_ppm: int
    taker_ppm: int
    rebate_ppm: int


def market_rates(market: Market, tiers: Sequence[FeeTier]) -> list[RateView]:
    """Return a market's base fee rates, followed by the rates of each tier."""
    makers = rates(market.maker_ppm, [tier.maker_discount_ppm for tier in tiers])
    takers = rates(market.taker_ppm, [tier.taker_discount_ppm for tier in tiers])
    steps = [(0, 0), *((tier.volume, tier.rebate_ppm) for tier in tiers)]
    return [
        RateView(volume, maker, taker, 0 if market.rules.auction_ms else rebate)
        for (volume, rebate), maker, taker in zip(steps, makers, takers, strict=True)
    ]
