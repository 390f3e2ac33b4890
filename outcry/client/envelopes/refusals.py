"""Explains a refused action: what it needed, what there was, and the command that helps.

A refusal at execution reaches traders as a place in an envelope and a code. The program that sent
the envelope knows the action at that place, and so how much of which token it took.
"""

from collections.abc import Sequence
from typing import NamedTuple

from outcry.answers.accounts import BalanceView, KeyView
from outcry.client import amounts
from outcry.client.markets.known_markets import KnownMarkets
from outcry.exchange.admission import scope_needed
from outcry.exchange.types import faults
from outcry.exchange.types.actions import (
    Action,
    Bracket,
    Conditional,
    Pay,
    Place,
    Reveal,
    Side,
    Transfer,
    Withdraw,
)
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.scopes import Scope
from outcry.primitives.text.wording import account_name

FUNDS, KEY = faults.InsufficientFunds.code, faults.KeyNotAuthorized.code

_SEE_THE_BOOK = frozenset(
    {faults.WouldMatch.code, faults.NotFillable.code, faults.NoLiquidity.code}
)
_SEE_ORDERS = frozenset(
    {faults.DuplicateClientId.code, faults.TooManyOrders.code, faults.UnknownOrder.code}
)


class Need(NamedTuple):
    """The free balance that an action needs: `units` of a token."""

    token: int
    units: int
    is_withdrawal: bool = False


class Removable(NamedTuple):
    """The `units` in a `place` that a `command` frees, given a token and an amount or "all"."""

    units: int
    place: str
    command: str


def need_of(action: Action, known: KnownMarkets) -> Need | None:
    """The balance that an action needs; None where that depends on the market, or it needs none."""
    if isinstance(action, Transfer | Pay | Withdraw):
        return Need(action.token, action.units, isinstance(action, Withdraw))
    order = order_of(action)
    if order is None:
        return None
    market = known[order.market]
    if market.is_perpetual:
        return None
    if order.side is Side.SELL:
        return Need(market.base, order.size * market.lot_units)
    if order.price:
        return Need(market.quote, order.price * order.size * market.tick_units)
    return None


def order_of(action: Action) -> Place | None:
    """The order that an action places first, if it places one at once."""
    if isinstance(action, Place):
        return action
    inner = action.entry if isinstance(action, Bracket) else getattr(action, "order", None)
    is_later = isinstance(action, Conditional | Reveal)
    return order_of(inner) if isinstance(inner, Action) and not is_later else None


def funds_text(
    need: Need,
    balances: Sequence[BalanceView],
    token: Token,
    whose: str,
    removable: Removable | None = None,
) -> tuple[str, str]:
    """What was needed and what is free, and the command that brings the rest.

    `whose` are the options that name the account in a command.
    """
    held = next((item for item in balances if item.token == need.token), None)
    free, reserved = (held.free, held.reserved) if held else (0, 0)
    texts = [f"{amounts.text(units, token)} {token.symbol}" for units in (need.units, free)]
    message = f"it needs {texts[0]}, and {texts[1]} are free"
    if need.units <= free:  # something else had reserved it when its turn came
        return message, "enough is free by now: repeat this"
    missing, steps = need.units - free, []
    if removable:
        may_leave = amounts.text(removable.units, token)
        message += f"; {may_leave} {token.symbol} may leave {removable.place}"
        amount = amounts.text(missing, token) if missing <= removable.units else "all"
        steps.append(f"{removable.command} {amount} {token.symbol}{whose}")
        missing -= removable.units
    if missing > 0 and need.is_withdrawal:
        most = need.units - missing
        steps.append(
            f"withdraw at most {amounts.text(most, token)} {token.symbol}"
            if most
            else "find your money with: outcry portfolio"
        )
    elif missing > 0:
        steps.append(f"outcry wallet deposit {amounts.text(missing, token)} {token.symbol}{whose}")
    advice = ", and: ".join(steps)
    if reserved:
        message += f"; open orders reserve {amounts.text(reserved, token)} {token.symbol}"
        advice += f", or free some with: outcry order cancel-all{whose}"
    return message, advice


def authorizing(actions: Sequence[Action], key: KeyView | None) -> str:
    """The command that lets the wallet's trading key do this, besides all that it may already."""
    scopes = Scope(scope_needed(actions) | (key.scope if key else 0))
    return "outcry wallet authorize --scope " + ",".join(
        scope.name.lower() for scope in Scope if scope in scopes and scope.name
    )


def subaccount_option(number: int) -> str:
    """The option with which a command acts for a subaccount; empty for the main account."""
    return f" --account {number}" if number else ""


def elsewhere(number: int) -> tuple[str, str]:
    """Another account of the wallet in words, and the advice to act for it."""
    return account_name(number), f"repeat this with --account {number}"


def advice_for(code: str, advice: str, market: str, whose: str) -> str:
    """What to do about another refusal: with the command, if there is one that shows why."""
    if "outcry " in advice:
        return advice
    if code in _SEE_THE_BOOK and market:
        return f"{advice} (see: outcry book {market} --depth 1)"
    if code in _SEE_ORDERS:
        return f"{advice} (see: outcry order list{whose})"
    return advice
