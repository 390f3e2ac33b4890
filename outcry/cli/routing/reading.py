"""The parts of a typed swap that depend on its tokens: the word `all`, and the limit price."""

from dataclasses import replace
from fractions import Fraction
from math import ceil

import typer

from outcry.client import amounts
from outcry.client.evm.chain import COIN
from outcry.primitives.amounts import format_units
from outcry.primitives.text.numerals import is_all
from outcry.routing import ChainToken, Intent, Routing
from outcry.routing.price_check import is_purchase
from outcry.routing.protection import LEVELS
from outcry.routing.venues.base import OUTCRY

RATE_DECIMALS = 18  # beyond those of the token, as `Intent` reads them


async def completed(
    routing: Routing, intent: Intent, price: str | None, swap_id: str = ""
) -> Intent:
    """The intent with a number for `all`, and with a limit `price` in quote per base tokens.

    Errors: `AmountOffGrid`, `TokenNotListed`; BadParameter.
    """
    sell, buy = routing.tokens.find(intent.sell), routing.tokens.find(intent.buy)
    if price is not None:
        is_buy, decimals = is_purchase(routing.tokens, sell, buy), buy.decimals + RATE_DECIMALS
        limit = Fraction(amounts.number(price, "price", (sell if is_buy else buy).symbol))
        rate = ceil((1 / limit if is_buy else limit) * 10**decimals)
        intent = replace(intent, limit_price=format_units(rate, decimals))
    return await _with_all(routing, intent, sell, swap_id) if is_all(intent.amount) else intent


async def _with_all(routing: Routing, intent: Intent, sell: ChainToken, swap_id: str) -> Intent:
    """A swap of the main address's balance, or the one that the same command has begun."""
    venues = tuple(
        name for name in intent.venues or sorted(routing.reader.venues) if name.lower() != OUTCRY
    )
    if intent.exact_output or not venues or LEVELS[intent.protection].addresses != "main":
        raise typer.BadParameter(
            "all is what your main address gives on the chain; with these options, give an amount"
        )
    if sell.address == COIN:
        raise typer.BadParameter(f"{sell.symbol} also pays for the gas; give an amount, not all")
    for swap in routing.swaps():
        if swap.id == swap_id or (swap.state == "open" and not swap_id):
            begun = replace(intent, amount=sell.decimal(swap.terms.amount), venues=venues)
            if begun.terms(routing.tokens) == swap.terms:
                return begun
    chain, owner = routing.chain, routing.wallets.main.address
    await chain.check_endpoints()
    if not (units := await chain.balance(await chain.head(), sell.address, owner)):
        raise typer.BadParameter(
            f"your address has no {sell.symbol} on the chain; on Outcry, use: outcry convert"
        )
    return replace(intent, amount=sell.decimal(units), venues=venues)
