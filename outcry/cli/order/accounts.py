"""Commands for all accounts of an owner, and the orders that remain in them."""

from collections.abc import Awaitable, Callable, Mapping
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import speaks_through_vault
from outcry.primitives.faults import Fault
from outcry.primitives.text.wording import account_name

if TYPE_CHECKING:
    from outcry.client import Trader

NUMBERS_SHOWN_ITEMS_MAX = 10  # of an account's orders in a remark; the others are counted


def _through_nodes(is_wanted: bool) -> bool:
    if is_wanted and speaks_through_vault():
        raise typer.BadParameter(
            "--through-vault works only for the main account; to cancel the orders of all accounts "
            "and revoke their keys: outcry settlement cancel"
        )
    return is_wanted


AllAccountsOption = Annotated[
    bool,
    typer.Option(
        "--all-accounts",
        callback=_through_nodes,
        help="Do this in the main account and in all subaccounts, isolated positions included.",
    ),
]


async def other_accounts(trader: "Trader") -> "dict[int, Trader]":
    """The traders for the owner's other accounts, by number."""
    accounts = await trader.all_accounts()
    return {number: one for number, one in accounts.items() if one is not trader}


async def in_each(
    accounts: "Mapping[int, Trader]", work: "Callable[[Trader], Awaitable[dict[str, Any]]]"
) -> list[dict[str, Any]]:
    """The results of `work` in each account. A failure in one does not stop the others.

    Errors: the first of them, with a note on each account.
    """
    results, faults, notes = [], [], []
    for number, trader in accounts.items():
        try:
            results.append(await work(trader) | {"subaccount": number})
            notes.append(f"{account_name(number)}: {results[-1]['state']}")
        except Fault as fault:
            faults.append(fault)
            notes.append(f"{account_name(number)}: failed ({fault.code})")
    if faults:
        faults[0].__notes__ = notes
        raise faults[0]
    return results


async def remaining_orders(
    accounts: "Mapping[int, Trader]", market: str | None
) -> list[dict[str, Any]]:
    """The "subaccount" and the "orders" of each of these accounts that has any."""
    return [
        {"subaccount": number, "orders": orders}
        for number, trader in accounts.items()
        if (orders := await trader.order_numbers(market))
    ]


def orders_remark(row: dict[str, Any]) -> str:
    """A row of `remaining_orders` in words."""
    orders = row["orders"]
    shown = ", ".join(map(str, orders[:NUMBERS_SHOWN_ITEMS_MAX]))
    if more := orders[NUMBERS_SHOWN_ITEMS_MAX:]:
        shown += f" and {len(more)} more"
    return (
        f"still open in {account_name(row['subaccount'])}: order{'s' * (len(orders) > 1)} {shown}"
    )


async def unlisted_remarks(trader: "Trader", market: str | None, listed: list[int]) -> list[str]:
    """Lines about the owner's orders that a list of this account does not show."""
    lines = list(map(orders_remark, await remaining_orders(await other_accounts(trader), market)))
    if more := set(await trader.order_numbers(market)).difference(listed):
        lines.append(
            f"this account has {len(more)} more; see: outcry order list --limit 1000, outcry order "
            "waiting, outcry offer list, outcry position list"
        )
    return lines
