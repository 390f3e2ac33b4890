"""Compares a routed swap with the reference price of an Outcry network."""

from outcry.client.evm.chain import COIN
from outcry.client.prices.benchmarks import read_reference, whole
from outcry.client.prices.price_check import PriceCheck, compare_swap
from outcry.client.viewer import Viewer
from outcry.exchange.types.genesis import Token
from outcry.routing.quoting import SwapQuote
from outcry.routing.tokens import ChainToken, TokenList


def is_purchase(tokens: TokenList, sell: ChainToken, buy: ChainToken) -> bool:
    """Whether a swap gets the base token of its pair, and gives the quote token.

    The quote token is a dollar, else the chain's coin, else the later one in the alphabet.
    """

    def rank(token: ChainToken) -> tuple[bool, bool, str, bytes]:
        symbol, is_coin = token.symbol.upper(), token.address in (COIN, tokens.wrapped)
        return "USD" in symbol or symbol == "DAI", is_coin, symbol, token.address

    return rank(sell) > rank(buy)


async def check_swap(viewer: Viewer | None, tokens: TokenList, swap: SwapQuote) -> PriceCheck:
    """Compare a swap. Tokens are matched by contract, because anybody can copy a symbol."""
    sell, buy, reference = swap.terms.sell, swap.terms.buy, None
    changes = {sell: -whole(swap.route.sold, sell), buy: whole(swap.route.bought, buy)}
    base, quote = (buy, sell) if is_purchase(tokens, sell, buy) else (sell, buy)
    if viewer is not None:
        listed = _listed(viewer, tokens, base), _listed(viewer, tokens, quote)
        if listed[0] is not None and listed[1] is not None:
            reference = await read_reference(viewer, listed[0], listed[1])
    traded = changes[base], changes[quote]
    return compare_swap(base.symbol, quote.symbol, traded, swap.impact_ppm, reference)


def _listed(viewer: Viewer, tokens: TokenList, token: ChainToken) -> Token | None:
    for number, contract in viewer.known_tokens.contracts.items():
        if (tokens.wrapped if contract.address == COIN else contract.address) == tokens.pooled(
            token
        ):
            return viewer.known_tokens[number]
    return None
