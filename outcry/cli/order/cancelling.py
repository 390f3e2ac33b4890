"""`outcry order cancel | cancel-all | fence | cancel-after`: cancelling orders."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import after_execution, finish, send
from outcry.cli.option_groups import SendOptions
from outcry.cli.options import ROWS_MAX, span
from outcry.cli.order.accounts import (
    AllAccountsOption,
    in_each,
    orders_remark,
    other_accounts,
    remaining_orders,
)
from outcry.cli.order.options import MarketArgument, MarketOption, OrderArgument
from outcry.cli.output import if_unfinished

if TYPE_CHECKING:
    from outcry.client import Submission, Trader


def cancel(
    options: SendOptions,
    market: MarketArgument,
    order: OrderArgument,
    scaled: Annotated[
        bool,
        typer.Option(
            "--scaled", help="Cancel all orders that `scale` placed under this client id."
        ),
    ] = False,
) -> None:
    """Cancel one order, open or waiting for a price, by its number or client id.

    The number of a stop also works after it has been triggered, unless you add --no-wait.
    """
    from outcry.client.orders.cancelling import cancel_current

    async def work(trader: "Trader") -> "Submission":
        if scaled:
            return await trader.cancel_scaled(market, order)
        name = await order_name(trader, market, order)
        if options.wait:
            return await cancel_current(trader, market, name)
        return await trader.cancel(market, name)

    send(
        work,
        f"{'all orders of' if scaled else 'order'} {order} in {market.upper()} cancelled",
        options,
    )


def cancel_all(
    options: SendOptions, market: MarketOption = None, all_accounts: AllAccountsOption = False
) -> None:
    """Cancel all orders of an account, also those that wait for a price, and name what is left.

    The orders of an isolated position, its stop-loss included, are those of its subaccount.
    """
    scope = _Scope(options, lambda trader: trader.cancel_all(market), all_accounts, market)
    where = "all markets" if market is None else market.upper()
    done = f"all orders in {where} cancelled for {scope}"
    send(scope.request, done, options, is_urgent=True, then=scope.complete)


def fence(options: SendOptions, all_accounts: AllAccountsOption = False) -> None:
    """Cancel all orders, and all requests of this trading key that are not executed yet."""
    scope = _Scope(options, lambda trader: trader.cancel_all(), all_accounts)
    send(
        lambda trader: trader.fence(),
        f"all orders cancelled for {scope}; earlier requests of this key will not be executed",
        options,
        is_urgent=True,
        then=scope.complete,
    )


def cancel_after(
    options: SendOptions,
    seconds: Annotated[
        float,
        typer.Argument(
            parser=span, help="Seconds, from 5 to 86400, or a time such as 10m; 0 switches it off."
        ),
    ],
    all_accounts: AllAccountsOption = False,
) -> None:
    """Cancel all orders after a time, unless you repeat the command before (dead man's switch)."""
    scope = _Scope(
        options, lambda trader: trader.cancel_after(seconds), all_accounts, is_later=True
    )
    done = f"all orders will be cancelled in {seconds:g} s unless you repeat this"
    send(
        scope.request,
        f"{done if seconds else 'switched off'}, for {scope}",
        options,
        then=scope.complete,
    )


@dataclass(frozen=True)
class _Scope:
    """The accounts in which a `request` cancels orders: now, unless it `is_later`."""

    options: SendOptions
    request: "Callable[[Trader], Awaitable[Submission]]"
    all_accounts: bool
    market: str | None = None
    is_later: bool = False

    def __str__(self) -> str:
        return "all accounts" if self.all_accounts else "this account"

    async def complete(self, trader: "Trader") -> dict[str, Any]:
        """After the trader's own request: send those of other accounts, and find what remains."""
        result: dict[str, Any] = {}
        if self.all_accounts:
            with if_unfinished("this was sent for this account, but not for all others; repeat it"):
                result["accounts"] = await in_each(await other_accounts(trader), self._send)
        with after_execution():
            result["remaining"] = await remaining_orders(await self._to_check(trader), self.market)
            result["remarks"] = list(map(orders_remark, result["remaining"]))
            if result["remaining"] and not self.all_accounts:
                result["remarks"].append("to include the other accounts, add --all-accounts")
        return result

    async def _send(self, trader: "Trader") -> dict[str, Any]:
        return await finish(trader, await self.request(trader), wait=self.options.wait)

    async def _to_check(self, trader: "Trader") -> "dict[int, Trader]":
        """All accounts but those whose cancellation is still to come."""
        if self.options.wait and not self.is_later:
            return await trader.all_accounts()
        return {} if self.all_accounts else await other_accounts(trader)


async def order_name(trader: "Trader", market: str, order: str) -> int | str:
    """An order's number or client id. "#17" is a number, unless a recent order has it as id."""
    digits = order.removeprefix("#")
    if not (digits.isascii() and digits.isdigit()):
        return order
    if digits != order:
        symbol = trader.grid(market).symbol
        lists = (
            await trader.orders(market, limit=ROWS_MAX),
            await trader.order_history(market, limit=ROWS_MAX),
            await trader.waiting_orders(),
            await trader.parent_orders(),
        )
        if any((one.market, one.client_id) == (symbol, order) for some in lists for one in some):
            return order
    return int(digits)
