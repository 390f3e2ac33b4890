"""The word `all` in place of an amount."""

from decimal import Decimal
from typing import TYPE_CHECKING, Any

import typer

from outcry.cli.connect import after_execution
from outcry.cli.other_balances import money_elsewhere, remark_fields
from outcry.cli.remarks import Remark, reserved_in
from outcry.primitives.text.numerals import is_all as is_all
from outcry.primitives.text.wording import quoted

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.exchange.types.genesis import Token


async def free_units(trader: "Trader", token: str) -> "tuple[int, Token]":
    """The units of a token that are free in the trader's account, and the token."""
    number, parameters = trader.known_tokens.find(token)
    return (await trader.account(trader.address)).free(number), parameters


async def free_amount(trader: "Trader", token: str, amount: str) -> str:
    """`amount`; for "all", everything of a token that is free in the trader's account.

    Errors: `UnknownSymbol`; BadParameter if nothing is free.
    """
    from outcry.client import text

    if not is_all(amount):
        return amount
    free, parameters = await free_units(trader, token)
    if not free:
        raise typer.BadParameter(
            f"this account has no free {parameters.symbol}; see what it holds with: outcry wallet "
            "balance, and what has left it with: outcry wallet withdrawals"
        )
    return text(free, parameters)


async def order_size(trader: "Trader", market: str, side: str, size: str) -> str:
    """`size`; for "all" in a spot market, the whole lots that are free to be sold.

    Errors: `UnknownSymbol`; BadParameter for a purchase, or if no lot is free.
    """
    if not is_all(size) or (grid := trader.grid(market)).is_perpetual:
        return size
    base, quote = grid.base.symbol, grid.quote.symbol
    if side != "sell":
        raise typer.BadParameter(
            f"only a sale takes all; give a size, or use: outcry convert all {quote} {base}"
        )
    free = Decimal(await free_amount(trader, base, size))
    if free < grid.size_step:
        raise typer.BadParameter(f"only {free:f} {base} are free, less than one lot; deposit more")
    return f"{free - free % grid.size_step:f}"


async def owned_amount(trader: "Trader", token: str, amount: str) -> str:
    """`amount`; for "all", everything of a token that the wallet owns on the chain.

    Errors: `UnknownSymbol`, those of `Chain`; BadParameter if there is nothing, or if the token
    pays for gas.
    """
    from outcry.client import text
    from outcry.client.evm.chain import COIN

    if not is_all(amount):
        return amount
    number, parameters = trader.known_tokens.find(token)
    contract = trader.known_tokens.contracts[number]
    if contract.address == COIN:
        raise typer.BadParameter(
            f"{parameters.symbol} also pays for the gas, so that not all can be deposited; give an "
            "amount"
        )
    owned = await trader.chain.token_balance(number) // contract.scale
    if not owned:
        raise typer.BadParameter(
            f"the wallet has no {parameters.symbol} on the chain; a deposit that you have sent is "
            "credited without another command: outcry wallet balance"
        )
    return text(owned, parameters)


async def left_behind(trader: "Trader", token: str, amount: str) -> dict[str, Any]:
    """For "all", the fields of a result that name the money which was not free; else none."""
    from outcry.client import text

    if is_all(amount):
        with after_execution():
            number, parameters = trader.known_tokens.find(token)
            account = await trader.account(trader.address)
            remarks = await money_elsewhere(trader, account)
            held = sum(item.reserved for item in account.all_balances if item.token == number)
            if (units := held - reserved_in(remarks, number)) > 0:
                reserved = text(units, parameters)
                line = f"{reserved} {parameters.symbol} stay reserved; see: outcry order list"
                remarks.insert(0, Remark("orders", line, {"reserved": reserved}))
            return remark_fields(remarks)
    return {}


def amount_text(amount: str, token: str) -> str:
    """An amount as it was given, with its token once."""
    symbol = token.upper()
    shown = "all free" if is_all(amount) else amount.upper().strip().removesuffix(symbol).strip()
    return f"{shown} {symbol}"


def check_token(given: str | None, symbol: str) -> None:
    """Raise BadParameter if a command that takes only the token `symbol` was given another."""
    if given is not None and given.strip().upper() != symbol.upper():
        raise typer.BadParameter(
            f"this takes {symbol}, not {quoted(given)}; give the amount in {symbol}"
        )
