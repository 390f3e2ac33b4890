"""The fees of a market in each tier."""

from collections.abc import Sequence

import msgspec

from outcry.exchange.types.genesis import FeeTier, Market, rates


class RateView(msgspec.Struct, frozen=True):
    """The fees of a market from a volume of 30 days on. `rebate_ppm` is the part of a taker's fee
    that the maker gets.
    """

    volume: int
    maker_ppm: int
    taker_ppm: int
    rebate_ppm: int


def market_rates(market: Market, tiers: Sequence[FeeTier]) -> list[RateView]:
    """The rates of a market by tier, those of accounts in none first."""
    makers = rates(market.maker_ppm, [tier.maker_discount_ppm for tier in tiers])
    takers = rates(market.taker_ppm, [tier.taker_discount_ppm for tier in tiers])
    steps = [(0, 0), *((tier.volume, tier.rebate_ppm) for tier in tiers)]
    return [
        RateView(volume, maker, taker, 0 if market.rules.auction_ms else rebate)
        for (volume, rebate), maker, taker in zip(steps, makers, takers, strict=True)
    ]
