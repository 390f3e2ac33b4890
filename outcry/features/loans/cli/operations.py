"""Helpers of `outcry lend` and `outcry loan`: the sending wallet, and its
results."""

from typing import TYPE_CHECKING, Any

import typer

from outcry.cli.output import instant
from outcry.features.notes.cli.balances import row_of
from outcry.features.notes.cli.shielded_wallet import money

if TYPE_CHECKING:
    from outcry.client import Dealt, LoanPosition, Viewer


def amount_of(viewer: "Viewer", token: int, units: int) -> str:
    """As people write it, without the symbol."""
    return money(viewer, token, units)["amount"]


def price_of(viewer: "Viewer", lent: int, token: int, price: int) -> str:
    """Of a whole token, from that of a unit in 2^-32; rounded to a unit of the `lent` one."""
    from outcry.primitives.notes.cover import ONE

    whole = 10 ** viewer.genesis.exchange.tokens[token].decimals
    return amount_of(viewer, lent, (price * whole + ONE // 2) // ONE)


def dealt_row(viewer: "Viewer", dealt: "Dealt") -> dict[str, Any]:
    """For programs: the sum of all that moved, and each movement."""
    last = dealt.movements[-1]
    units = sum(moved.units for moved in dealt.movements)
    return {
        "kind": last.kind.value,
        **money(viewer, last.token, units),
        "fees": amount_of(viewer, last.token, dealt.fees),
        "begun_ms": dealt.begun_ms,
        "movements": [row_of(viewer, moved) for moved in dealt.movements],
    }


def print_dealt(result: dict[str, Any]) -> None:
    """For people."""
    parts = len(result["movements"])
    done = f"{result['kind']} {result['amount']} {result['token']}" + f" in {parts} parts" * (
        parts > 1
    )
    typer.echo(f"{done}, for {result['fees']} {result['token']} in fees")
    if result["begun_ms"] is not None:
        typer.echo(f"this was begun at {instant(result['begun_ms'])}, and nothing was done twice")


def position_row(viewer: "Viewer", lent: int, position: "LoanPosition") -> dict[str, Any]:
    """For programs; all money is in the token `lent`."""
    from outcry.client.genesis import find_token

    collateral = {
        symbol: amount_of(viewer, find_token(viewer.genesis, symbol)[0], units)
        for symbol, units in position.pledges.items()
    }
    return {
        "position": position.number,
        "pledges": collateral,
        "token": viewer.genesis.exchange.tokens[lent].symbol,
        "worth": amount_of(viewer, lent, position.worth),
        "debt": amount_of(viewer, lent, position.debt),
        "health_percent": position.health_percent,
        "borrowable": amount_of(viewer, lent, position.borrowable),
        "liquidations": position.liquidations,
        "is_exposed": position.is_exposed,
    }
