"""The word `all` in place of an amount."""

from typing import TYPE_CHECKING

import typer

if TYPE_CHECKING:
    from outcry.client import Trader

_ALL = "all"


async def free_amount(trader: "Trader", token: str, amount: str) -> str:
    """`amount`; for "all", everything of a token that is free in the trader's account.

    Errors: `UnknownSymbol`; BadParameter if nothing is free.
    """
    from outcry.client import text
    from outcry.client.genesis import find_token

    if not is_all(amount):
        return amount
    number, parameters = find_token(trader.genesis, token)
    free = sum(item.free for item in await trader.balances() if item.token == number)
    if not free:
        raise typer.BadParameter(
            f"this account has no free {parameters.symbol}; see what it holds with: outcry wallet "
            "balance, and what has left it with: outcry wallet withdrawals"
        )
    return text(free, parameters)


async def owned_amount(trader: "Trader", token: str, amount: str) -> str:
    """`amount`; for "all", everything of a token that the wallet owns on the chain.

    Errors: `UnknownSymbol`, those of `Chain`; BadParameter if there is nothing, or if the token
    pays for gas.
    """
    from outcry.client import text
    from outcry.client.evm.chain import COIN
    from outcry.client.genesis import find_token

    if not is_all(amount):
        return amount
    number, parameters = find_token(trader.genesis, token)
    contract = trader.genesis.contracts[number]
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


def is_all(amount: str) -> bool:
    """Whether an amount is the word `all`."""
    return amount.strip().lower() == _ALL
