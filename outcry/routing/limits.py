"""Bounds a swap's part on Outcry by a trusted price, since only a node has quoted that part.

The chain's part is quoted by the trader's own endpoints. See `outcry.client.prices.limits`.
"""

from dataclasses import replace
from fractions import Fraction

from outcry.client.faults import LimitNeeded
from outcry.client.prices.benchmarks import whole
from outcry.client.prices.limits import Trusted, lacking, worst_rate
from outcry.client.prices.price_check import rounded_text
from outcry.routing.price_check import is_purchase
from outcry.routing.quoting import SwapQuote
from outcry.routing.tokens import TokenList
from outcry.routing.venues.outcry import OutcryVenue


async def limited_swap(venue: OutcryVenue, tokens: TokenList, quote: SwapQuote) -> SwapQuote:
    """A quote whose order keeps to the trusted price, or else one that `needs_limit`."""
    terms, part, rest = quote.terms, quote.route.on_outcry, quote.route.on_chain
    if terms.limit is not None or not part.hops:
        return quote
    trusted = await venue.trusted_rate(terms.sell, terms.buy)
    if trusted is not None and not trusted.price:
        return quote
    if trusted is None or part.bought < part.sold * (
        rate := worst_rate(trusted, terms.slippage_ppm)
    ):
        return replace(quote, needs_limit=_needed(tokens, quote, trusted))
    [on_chain] = terms.bounds(*terms.sides(rest.sold, rest.bought))
    on_outcry = part.bought / rate if terms.is_exact_output else part.sold * rate
    order = terms.order(quote.order.amount, quote.order.bound, on_chain + on_outcry)
    return replace(quote, order=order)


def _needed(tokens: TokenList, quote: SwapQuote, trusted: Trusted | None) -> LimitNeeded:
    order, sell, buy = quote.order, quote.terms.sell, quote.terms.buy
    least: Fraction = whole(order.bought_min, buy) / whole(order.sold_max, sell)
    price = 1 / least if is_purchase(tokens, sell, buy) else least
    reason = lacking(f"{buy.symbol} in {sell.symbol} on Outcry", trusted, quote.terms.slippage_ppm)
    terms = f"give at most {sell.text(order.sold_max)} for at least {buy.text(order.bought_min)}"
    own = f'limit_price="{rounded_text(least)}"', f"--price {rounded_text(price)}"
    return LimitNeeded(reason, terms, *own)
