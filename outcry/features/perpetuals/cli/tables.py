"""Margins and positions as commands show them."""

from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Any, TypeVar

import typer

from outcry.cli.account_names import shown_account
from outcry.cli.connect import ask
from outcry.cli.option_groups import TraderOptions
from outcry.features.perpetuals.cli.markets import NONE_YET, price_or_none

if TYPE_CHECKING:
    from outcry.client import MarginView, PositionView, Trader, Viewer

T = TypeVar("T")

_AMOUNTS = ("cash", "value", "equity", "initial", "maintenance", "free", "withdrawable")


def ask_about(
    who: str | None, options: TraderOptions, work: "Callable[[Viewer, bytes], Awaitable[T]]"
) -> T:
    """What `work` reads about the account `who`, or else the one in `options`.

    Errors: those of `ask` and `shown_account`; BadParameter without perpetual markets.
    """
    find = shown_account(who, options.account, options.wallet)

    async def asking(viewer: "Viewer") -> T:
        from outcry.exchange.types.subaccounts import subaccount_address

        check_has_perpetuals(viewer)
        owner, number = await find(viewer)
        return await work(viewer, subaccount_address(viewer.network, owner, number))

    return ask(options.node, asking)


def check_has_perpetuals(viewer: "Viewer") -> None:
    """Raise BadParameter (exit code 2) if the network has no perpetual markets."""
    if not viewer.perpetuals.symbols():
        raise typer.BadParameter(NONE_YET)


def margin_row(viewer: "Viewer", margin: "MarginView") -> dict[str, Any]:
    """A margin without its positions, as a table or JSON shows it."""
    from outcry.client import text
    from outcry.client.genesis import find_token

    dollars = viewer.grid(viewer.perpetuals.symbols()[0]).quote
    collateral = []
    for item in margin.collateral:
        token = find_token(viewer.genesis, item.symbol)[1]
        collateral.append(
            {
                "token": token.symbol,
                "amount": text(item.units, token),
                "worth": text(item.worth, dollars),
                "withdrawable": text(item.withdrawable, token),
            }
        )
    return {
        "address": margin.address,
        "subaccount": margin.subaccount,
        "isolated": margin.isolated and viewer.grid(margin.isolated).symbol,
        "health": margin.health,
        "token": dollars.symbol,
        **{name: text(getattr(margin, name), dollars) for name in _AMOUNTS},
        "collateral": collateral,
        "leverage": margin.leverage,
    }


def position_row(viewer: "Viewer", margin: "MarginView", held: "PositionView") -> dict[str, Any]:
    """A position, as a table or JSON shows it."""
    from outcry.client import text

    grid = viewer.grid(held.market)
    return {
        "market": grid.symbol,
        "side": "long" if held.size > 0 else "short",
        "size": grid.size_text(abs(held.size)),
        "entry": grid.mean_text(held.cost, held.size) if held.size else None,
        "mark": grid.price_text(held.mark),
        "value": grid.value_text(held.mark, abs(held.size)),
        "profit": text(held.profit, grid.quote),
        "realised": text(held.realised, grid.quote),
        "funding": text(held.funding, grid.quote),
        "leverage": held.leverage,
        "liquidation_price": price_or_none(grid, held.liquidation_price),
        "subaccount": margin.subaccount,
        "isolated": margin.isolated is not None,
        "health": margin.health,
    }


def warning(row: dict[str, Any]) -> str:
    """What the owner of a margin, as `margin_row` has it, has to know; empty if it is healthy."""
    whose, option = "the account", f" --account {row['subaccount']}" * bool(row["subaccount"])
    if row["isolated"]:
        whose, option = (
            f"the isolated position in {row['isolated']}",
            f" --market {row['isolated']}",
        )
    state = {
        "warning": "is near its liquidation",
        "liquidating": "is being liquidated",
        "waiting": "lacks margin, and its liquidation waits for a price (outcry oracle status)",
    }.get(row["health"])
    if state is None:
        return ""
    return (
        f"warning: {whose} {state}: its equity is {row['equity']} {row['token']}, and has to be "
        f"{row['maintenance']} or more\n  next: close a part with outcry position close, or add "
        f"margin: outcry margin add AMOUNT {row['token']}{option}"
    )


async def margins_or_none(viewer: "Viewer", address: bytes) -> "list[MarginView]":
    """For a remark beside something else: nothing if the node shows no margins of the account."""
    from outcry.client import RefusedByNode

    try:
        return (
            await viewer.perpetuals.account_margins(address) if viewer.perpetuals.symbols() else []
        )
    except RefusedByNode:
        return []


async def isolated_remark(trader: "Trader") -> str:
    """A line about the subaccounts that have the orders of isolated positions; or nothing."""
    found = [
        f"{trader.grid(margin.isolated).symbol} with --account {margin.subaccount}"
        for margin in (await margins_or_none(trader, trader.address))[1:]
        if margin.isolated
    ]
    return f"isolated positions have their own orders: {', '.join(found)}" if found else ""
