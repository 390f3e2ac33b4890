"""The actions, events and errors of markets that are opened after genesis."""

from collections.abc import Mapping
from typing import Annotated

import msgspec

from outcry.exchange.types.actions import Action, MarketId, TokenId
from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.faults.orders import ActionFault
from outcry.exchange.types.genesis import (
    ExchangeGenesis,
    FeePpm,
    Market,
    Symbol,
    Token,
    least_lot_units,
)
from outcry.exchange.types.scopes import Scope
from outcry.primitives.amounts import format_units
from outcry.primitives.codec import Unsigned

PERCENT_PPM = 10_000
UNITS_MAX = 10**12  # more units in a lot or a tick: refused with E101

StepUnits = Annotated[int, msgspec.Meta(ge=1, le=UNITS_MAX)]


class OpenMarket(Action, tag=48):
    """Open a spot market between two tokens. See `features.listings.rules`.

    It is called as they are, such as XOM-USD, or with a number behind that: XOM-USD2.
    One lot is `lot_units` units of the base token; a tick means `tick_units` units of the quote
    token for one lot.
    """

    scope = Scope.TRANSFER
    weight = 25

    symbol: Symbol
    base: TokenId
    quote: TokenId
    lot_units: StepUnits
    tick_units: StepUnits
    maker_ppm: FeePpm
    taker_ppm: FeePpm


class CloseMarket(Action, tag=49):
    """Close a market in which nobody trades any more."""

    scope = Scope.TRANSFER
    weight = 3

    market: MarketId


class MarketOpened(AccountEvent, tag=80):
    """Orders are taken in a new market; `bond` units of the stake token are reserved for it."""

    market: Unsigned
    bond: Unsigned


class MarketClosed(AccountEvent, tag=81):
    """A market takes no more orders, and the `bond` of the account that opened it is free."""

    market: Unsigned
    bond: Unsigned


class MarketBondFreed(AccountEvent, tag=82):
    """The `bond` of a market is free, and the market open: the account that had opened it was
    closed some epochs ago."""

    market: Unsigned
    bond: Unsigned


class MarketRefused(ActionFault, code="E287"):
    """The market's name, tokens, steps or fees are invalid, or the network has had 4,096
    markets."""

    advice = "compare it with outcry market list, and choose another name"


class MarketInUse(ActionFault, code="E288"):
    """The market belongs to the genesis, or was opened or traded too recently.

    It can be closed after as many whole epochs without a trade as a stake takes to come free.
    """

    advice = "close it after several epochs without a trade, unless it is a genesis market"


def is_possible(
    market: Market, genesis: ExchangeGenesis, tokens: Mapping[int, Token] | None = None
) -> bool:
    """Whether somebody could have opened this market in a network that began so."""
    terms = msgspec.structs.astuple(market)[:-1]
    try:
        check_terms(OpenMarket(*terms), genesis, tokens)
    except MarketRefused:
        return False
    return market.tick_units > 0


def check_terms(
    action: OpenMarket, genesis: ExchangeGenesis, tokens: Mapping[int, Token] | None = None
) -> None:
    """Whether a network that began so could have such a market, with these `tokens` by now.

    Errors: `MarketRefused`.
    """
    tokens, markets = tokens or dict(enumerate(genesis.tokens)), genesis.markets
    if action.base == action.quote or action.base not in tokens or action.quote not in tokens:
        raise MarketRefused("a market needs two different tokens; outcry token list shows all")
    base, quote = tokens[action.base], tokens[action.quote]
    pair = f"{base.symbol}-{quote.symbol}"
    number = action.symbol.removeprefix(pair)
    if number == action.symbol or (number and not number.isdecimal()):
        raise MarketRefused(f"this market is called {pair}, or {pair}2 if that exists")
    if number and f"{quote.symbol}{number}" in {token.symbol for token in tokens.values()}:
        raise MarketRefused(f"{action.symbol} would name other tokens; take another number")
    _check_steps(action, base, quote)
    for who, ppm, known in (
        ("makers", action.maker_ppm, [market.maker_ppm for market in markets]),
        ("takers", action.taker_ppm, [market.taker_ppm for market in markets]),
    ):
        if not min(known) <= ppm <= max(known):
            least, most, given = (
                f"{item / PERCENT_PPM:g}%" for item in (min(known), max(known), ppm)
            )
            raise MarketRefused(f"{who} pay {least} to {most} in this network, not {given}")


def _check_steps(action: OpenMarket, base: Token, quote: Token) -> None:
    """Raise `MarketRefused` if the lot or tick size is out of range."""
    whole, least = 10**base.decimals, least_lot_units(action.maker_ppm, action.taker_ppm)
    if action.lot_units < least:
        lot = format_units(least, base.decimals)
        raise MarketRefused(
            f"a fee is a whole number of units, which is too much for such small lots of "
            f"{base.symbol}; take a size step of {lot} or more"
        )
    if action.lot_units > max(whole, least):
        raise MarketRefused(f"a lot cannot be more than a whole {base.symbol}")
    if action.tick_units * whole > 10**quote.decimals * max(whole, action.lot_units):
        raise MarketRefused(f"a tick cannot be more than a whole {quote.symbol}")
