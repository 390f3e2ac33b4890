"""`outcry fund list`, `tickets` and `holdings`."""

from typing import TYPE_CHECKING

import typer

from outcry.cli.connect import as_trader, ask
from outcry.cli.option_groups import App, OwnerOptions, QueryOptions
from outcry.cli.output import instant, print_json, print_rows
from outcry.features.amm.cli.previews import Fields, money_text, percent
from outcry.features.amm.cli.statistics import (
    METHOD,
    NO_STATISTICS,
    STATISTICS_COLUMNS,
    for_people,
    if_available,
    statistics_fields,
)
from outcry.features.funds.cli.previews import both
from outcry.features.notes.cli.shielded_wallet import ViewingKeyOption, key_of, with_wallet

if TYPE_CHECKING:
    from outcry.client import Trader, Viewer
    from outcry.features.funds.types.responses import FundView
    from outcry.features.notes.client.shielded_wallet import ShieldedWallet

_FUND = {"fund": "fund>", "market": "market", "low": "from>", "high": "to>", "shares": "shares>"}

app = App()


@app.command("list", epilog="Example: outcry fund list --json")
def list_funds(options: QueryOptions) -> None:
    """Show all funds with their ranges, value locked, volume and yield."""

    async def work(viewer: "Viewer") -> list[Fields]:
        funds, found = await viewer.funds.all(), dict[int, Fields]()
        with if_available():
            listed = await viewer.funds.statistics()
            for one in listed.funds:
                found[one.fund] = statistics_fields(viewer, listed.reference, one)
        return [
            _described(viewer, fund)
            | {"shares": fund.shares, "amounts": both(viewer, fund, (fund.base, fund.quote))}
            | {"idle_percent": percent(fund.idle_ppm)}
            | found.get(fund.fund, NO_STATISTICS)
            for fund in funds
        ]

    columns = _FUND | {"amounts": "they own>", "idle_percent": "idle %>"} | STATISTICS_COLUMNS
    rows = ask(options.node, work)
    _print(options, "funds", columns, rows, "operators open them by a vote")
    if rows and not options.as_json:
        typer.echo(f"{METHOD}\nA fund counts with its present share of the liquidity in range.")


@app.command("holdings", epilog="Example: outcry fund holdings")
def holdings(options: OwnerOptions, viewing_key: ViewingKeyOption = "") -> None:
    """Show your shares, and what they would bring now. The node does not learn whose they are."""

    async def work(viewer: "Viewer", shielded: "ShieldedWallet") -> list[Fields]:
        return [
            _described(viewer, one.fund)
            | {"shares": one.shares, "amounts": both(viewer, one.fund, one.proceeds)}
            for one in await shielded.fund_holdings()
        ]

    rows = with_wallet(options.node, key_of(options.wallet, viewing_key), work)
    columns = _FUND | {"amounts": "they bring>"}
    _print(options, "holdings", columns, rows, "to get some: outcry fund buy")


@app.command("tickets", epilog="Example: outcry fund tickets")
def tickets(options: OwnerOptions) -> None:
    """Show your tickets that wait for a batch."""

    async def work(trader: "Trader") -> list[Fields]:
        waiting = await trader.funds.tickets()
        funds = {fund: await trader.funds.get(fund) for fund in {one.fund for one in waiting}}
        return [
            {
                "ticket": one.ticket,
                "fund": one.fund,
                "shares": one.shares,
                "level": one.level,
                "amounts": both(trader, funds[one.fund], (one.base, one.quote)),
                "state": "waiting" if one.covers_cost else "price moved",
                "until": instant(one.until_ms),
            }
            for one in waiting
        ]

    columns = {name: f"{name}>" for name in ("ticket", "fund", "shares", "level")}
    columns |= {"amounts": "at most>", "state": "state", "until": "until"}
    hint = "for those that were filled: outcry fund holdings"
    _print(options, "tickets", columns, as_trader(options, work), hint)


def _described(viewer: "Viewer", fund: "FundView") -> Fields:
    low, high = (viewer.liquidity.price_at(fund.market, tick) for tick in (fund.lower, fund.upper))
    return {"fund": fund.fund, "market": fund.market, "low": low, "high": high}


def _print(
    options: QueryOptions, name: str, columns: dict[str, str], rows: list[Fields], hint: str
) -> None:
    if options.as_json:
        print_json({name: rows})
    elif rows:
        print_rows(
            name,
            columns,
            [for_people(row) | {"amounts": money_text(*row["amounts"])} for row in rows],
        )
    else:
        typer.echo(f"no {name}; {hint}")
