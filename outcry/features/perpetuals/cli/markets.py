"""`outcry market perpetuals | funding | liquidations | insurance`: perpetual markets."""

from datetime import UTC, datetime
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import ask
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import FromOption, LimitOption, ToOption
from outcry.cli.output import instant, print_json, print_rows, print_table
from outcry.cli.scores import ppm_percent
from outcry.client.markets.words import market_symbol
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import Grid, Viewer
    from outcry.features.perpetuals.types.responses import PerpetualView

ROWS_DEFAULT = 30
NONE_YET = "this network has no perpetual markets: they need a dollar token"
SLOW = "its index is slow, so the mark, stops and liquidations can lag other exchanges by minutes"

PerpetualArgument = Annotated[
    str, typer.Argument(help="Perpetual market, such as BTC-PERP.", callback=market_symbol)
]
BeforeOption = Annotated[
    int | None,
    typer.Option(
        "--before",
        metavar="NUMBER",
        min=1,
        help="Only rows older than this one, for the next page.",
    ),
]

app = App()


def price_or_none(grid: "Grid", ticks: int | None) -> str | None:
    """A price as people write it, if there is one."""
    return None if ticks is None else grid.price_text(ticks)


@app.command("perpetuals", epilog="Example: outcry market perpetuals")
def perpetuals(options: QueryOptions) -> None:
    """List the perpetual markets with their prices, funding, open interest, terms and limits.

    Funding is a percentage for eight hours, paid in instalments. If it is above 0, long positions
    pay short ones. The limits on open interest follow the insurance fund: above the threshold
    you can open positions only with less leverage, and no trade goes above the cap.
    """

    async def work(viewer: "Viewer") -> list[dict[str, Any]]:
        found = await viewer.perpetuals() if viewer.perpetuals.symbols() else []
        return [_market_row(viewer, item) for item in found]

    rows = ask(options.node, work)
    if options.as_json:
        print_json({"markets": rows})
        return
    if not rows:
        typer.echo(NONE_YET)
        return
    prices = {"market": "market", "state": "state", "mark": "mark>", "index": "index>"}
    prices |= {"funding_percent": "funding %>", "until": "until, UTC"}
    prices |= {"next_funding_percent": "then %>", "open_interest": "open interest>"}
    shown = [row | {"until": _clock(row["funding_until"])} for row in rows]
    print_rows("perpetual markets; funding is for eight hours", prices, shown)
    terms = {"market": "market", "price_step": "price step>", "size_step": "size step>"}
    terms |= {"maker_percent": "maker %>", "taker_percent": "taker %>"}
    print_rows("terms", terms | {"leverage_max": "leverage up to>"}, rows)
    if limited := [row | row["limits"] for row in rows if row["limits"]]:
        limits = {"market": "market", "threshold": "threshold>", "leverage": "leverage above it>"}
        print_rows("limits on open interest, as order sizes", limits | {"cap": "cap>"}, limited)
    for row in rows:
        if row["is_slow"]:
            typer.echo(f"{row['market']}: {SLOW}")
        if row["note"]:
            typer.echo(harmless(f"{row['market']}: {row['note']}"))
        if row["waiting_liquidations"]:
            typer.echo(f"{row['market']}: accounts that lack margin: {row['waiting_liquidations']}")


def _clock(moment: str | None) -> str | None:
    return moment and f"{datetime.fromisoformat(moment).astimezone(UTC):%H:%M:%S}"


def _market_row(viewer: "Viewer", found: "PerpetualView") -> dict[str, Any]:
    grid, rate = viewer.grid(found.symbol), viewer.rates(found.symbol)[0]
    limits = found.limits and {
        "threshold": grid.size_text(found.limits.threshold),
        "leverage": found.limits.leverage,
        "cap": grid.size_text(found.limits.cap),
    }
    return {
        "market": grid.symbol,
        "state": found.state,
        "note": found.note,
        "mark": price_or_none(grid, found.mark),
        "index": price_or_none(grid, found.index),
        "funding_percent": ppm_percent(found.rate_ppm),
        "funding_until": instant(found.rate_until_ms) if found.rate_until_ms else None,
        "next_funding_percent": ppm_percent(found.next_rate_ppm),
        "open_interest": grid.size_text(found.open_interest),
        "open_interest_value": grid.value_text(found.mark or 0, found.open_interest),
        "waiting_liquidations": found.waiting_liquidations,
        "price_step": grid.price_text(1),
        "size_step": grid.size_text(1),
        "maker_percent": ppm_percent(rate.maker_ppm),
        "taker_percent": ppm_percent(rate.taker_ppm),
        "leverage_max": viewer.perpetuals.terms(found.symbol).leverage_max,
        "limits": limits,
        "is_slow": found.is_slow,
    }


@app.command("funding", epilog="Example: outcry market funding BTC-PERP --limit 5")
def funding(
    options: QueryOptions,
    market: PerpetualArgument,
    limit: LimitOption = ROWS_DEFAULT,
    before: BeforeOption = None,
    start: FromOption = None,
    end: ToOption = None,
) -> None:
    """Show the instalments of a market's funding, newest first.

    Each is a 480th of the rate for eight hours. If that is above 0, long positions have paid short
    ones. To see what you have paid: outcry margin history.
    """

    async def work(viewer: "Viewer") -> dict[str, Any]:
        found = await viewer.perpetuals.funding(
            market, limit=limit, before=before, start_ms=start, end_ms=end
        )
        grid = viewer.grid(market)
        rows = [
            {
                "number": item.number,
                "time": instant(item.time_ms),
                "rate_percent": ppm_percent(item.rate_ppm),
                "mark": grid.price_text(item.mark),
            }
            for item in found
        ]
        return {"market": grid.symbol, "instalments": rows}

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
        return
    columns = ["number>", "time", "% for eight hours>", "mark>"]
    rows = [list(row.values()) for row in result["instalments"]]
    print_table(f"funding of {result['market']}", columns, rows)


@app.command("liquidations", epilog="Example: outcry market liquidations BTC-PERP")
def liquidations(
    options: QueryOptions,
    market: PerpetualArgument,
    limit: LimitOption = ROWS_DEFAULT,
    before: BeforeOption = None,
) -> None:
    """Show the liquidations of a market, newest first.

    A position that nobody wanted was deleveraged: closed against those on the other side.
    """

    async def work(viewer: "Viewer") -> dict[str, Any]:
        found = await viewer.perpetuals.liquidations(market, limit=limit, before=before)
        grid = viewer.grid(market)
        rows = [
            {
                "number": item.number,
                "time": instant(item.time_ms),
                "account": item.account,
                "side": item.side,
                "size": grid.size_text(item.size),
                "price": grid.price_text(item.price),
                "deleveraged": item.deleveraged,
            }
            for item in found
        ]
        return {"market": grid.symbol, "liquidations": rows}

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
        return
    columns = ["number>", "time", "account", "side", "size>", "price>", "deleveraged"]
    shown = [
        row | {"deleveraged": "yes" if row["deleveraged"] else "no"}
        for row in result["liquidations"]
    ]
    print_table(
        f"liquidations in {result['market']}", columns, [list(row.values()) for row in shown]
    )


@app.command("insurance", epilog="Example: outcry market insurance")
def insurance(options: QueryOptions) -> None:
    """Show the insurance that pays for bankrupt accounts, and whether all margin is there.

    Anybody can pay into its account. Nobody can take money out.
    """

    async def work(viewer: "Viewer") -> dict[str, Any] | None:
        from outcry.client import text
        from outcry.client.genesis import find_token
        from outcry.exchange.money.system_accounts import insurance_address
        from outcry.primitives.secp256k1 import checksum_address

        if not viewer.perpetuals.symbols():
            return None
        found, token = (
            await viewer.perpetuals.insurance(),
            viewer.grid(viewer.perpetuals.symbols()[0]).quote,
        )
        counts = {"has": found.units, "paid": found.paid, "shared": found.shared}
        counts |= {"margins": found.margins, "funding_under_way": found.pots, "held": found.held}
        bought = {
            symbol: text(units, find_token(viewer.genesis, symbol)[1])
            for symbol, units in found.bought.items()
        }
        return {
            "address": checksum_address(insurance_address(viewer.network)),
            "height": found.height,
            "token": token.symbol,
            **{name: text(units, token) for name, units in counts.items()},
            "bought": bought,
            "adds_up": found.margins + found.pots == found.held,
        }

    result = ask(options.node, work)
    if result is None:
        raise typer.BadParameter(NONE_YET)
    if options.as_json:
        print_json(result)
        return
    rows = [
        ["the insurance has", result["has"], result["token"]],
        *(["it has bought", amount, symbol] for symbol, amount in result["bought"].items()),
        ["debts that it has paid", result["paid"], result["token"]],
        ["debts that traders have paid", result["shared"], result["token"]],
        ["value of all margins", result["margins"], result["token"]],
        ["funding under way", result["funding_under_way"], result["token"]],
        ["held for both", result["held"], result["token"]],
    ]
    print_table(f"insurance {result['address']}", ["what", "amount>", "token"], rows)
    typer.echo("all margin is there" if result["adds_up"] else "warning: the margins do not add up")
