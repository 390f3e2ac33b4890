"""Checks that small trades in a new network pay the fees that its founders chose.

A fee is a whole number of units of the token that a trader receives, rounded down. So if a unit
has much value, small trades are free. Network files with such lots are refused, but a genesis may
be older, and a token may have few decimals.
"""

from collections.abc import Iterator
from decimal import Decimal

from outcry.cli.doctor.findings import Finding, warn
from outcry.client import text
from outcry.exchange.types.genesis import PPM, Market, least_lot_units
from outcry.exchange.types.network import NetworkGenesis

DECIMALS_MAX = 9  # of a token in the exchange


def check_fees(genesis: NetworkGenesis) -> Iterator[Finding]:
    """A warning for each market where the fee of a small trade is rounded down to nothing.

    A small trade is the smallest order for buyers, and a sale for one whole token for sellers.
    """
    for market in genesis.exchange.markets:
        rate = min(filter(None, (market.maker_ppm, market.taker_ppm)), default=PPM)
        least = least_lot_units(rate)
        if market.lot_units < least:
            symbol = genesis.exchange.tokens[market.base].symbol
            lot = text(least, genesis.exchange.tokens[market.base])
            advice = f"set lot to {lot} {symbol} at least, or {_more(genesis, market.base, least)}"
            yield _warned(genesis, market, market.base, market.lot_units, rate, advice)
        one = 10 ** genesis.exchange.tokens[market.quote].decimals
        if one < least:
            yield _warned(
                genesis, market, market.quote, one, rate, _more(genesis, market.quote, least)
            )


def _warned(
    genesis: NetworkGenesis, market: Market, token: int, units: int, rate: int, advice: str
) -> Finding:
    parameters = genesis.exchange.tokens[token]
    percent = Decimal(100 * rate) / PPM
    what = (
        f"in {market.symbol} a trader who receives {text(units, parameters)} {parameters.symbol} "
        f"pays no fee, because {percent:.3g}% of that is below {text(1, parameters)}"
    )
    return warn("fees", what, advice)


def _more(genesis: NetworkGenesis, token: int, least: int) -> str:
    """Advice by which a whole token has `least` units."""
    parameters, scale = genesis.exchange.tokens[token], genesis.contracts[token].scale
    there, wanted = parameters.decimals + len(str(scale)) - 1, len(str(least - 1))
    if wanted <= min(there, DECIMALS_MAX) and wanted > parameters.decimals:
        return f"set decimals of {parameters.symbol} to {wanted}"
    return f"use another token: {parameters.symbol} has only {there} decimals on the chain"
