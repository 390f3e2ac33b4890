"""`outcry market`: markets and their history."""

from typing import TYPE_CHECKING, Annotated, Any, get_args

import typer

from outcry.answers.markets import Interval
from outcry.cli.connect import ask
from outcry.cli.extensions import further_markets
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import LimitOption, MarketArgument, moment
from outcry.cli.output import instant, print_json, print_table
from outcry.cli.remarks import Remark
from outcry.features.parts.cli import CliPart
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import Grid, StatisticsView, Viewer

app = App(
    help="List spot and perpetual markets, show their history, and open or close one.",
    no_args_is_help=True,
    epilog="Example: outcry market list",
)

ROWS_DEFAULT = 30
_PERCENT_DIGITS = 4  # parts per million to percent


@app.command("list", epilog="Example: outcry market list --json")
def list_markets(options: QueryOptions) -> None:
    """List the spot markets with their price and size steps, fees and matching rules."""

    async def work(viewer: "Viewer") -> tuple[list[dict[str, Any]], list[str], list[Remark]]:
        from outcry.client import plain

        rows = []
        for item in await viewer.markets():
            grid = viewer.grid(item.symbol)
            row: dict[str, Any] = {
                "market": item.symbol,
                "price_step": grid.price_text(1),
                "size_step": plain(grid.size_step),
                "maker_percent": item.maker_ppm / 10**_PERCENT_DIGITS,
                "taker_percent": item.taker_ppm / 10**_PERCENT_DIGITS,
                "rule": item.rule,
                "auction_ms": item.auction_ms,
                "cancels_first": item.cancels_first,
                "reveal_ms": item.reveal_ms,
                "bond_units": item.bond_units,
                "band_percent": item.band_ppm / 10**_PERCENT_DIGITS,
                "halt_ms": item.halt_ms,
                "opening_ms": item.opening_ms,
            }
            rows.append(row)
        return rows, viewer.perpetuals.symbols(), await further_markets(viewer)

    rows, others, remarks = ask(options.node, work)
    if options.as_json:
        further = {one.place: one.figures for one in remarks}
        print_json({"markets": rows, "perpetuals": others, **further})
        return
    columns = ["market", "price step>", "size step>", "maker %>", "taker %>", "rule"]
    print_table("markets", columns, [list(row.values())[: len(columns)] for row in rows])
    if others:
        typer.echo(f"{', '.join(others)} are perpetual futures: outcry market perpetuals")
    for remark in remarks:
        typer.echo(harmless(remark.text))


@app.command("statistics", epilog="Example: outcry market statistics XOM-USD")
def statistics(
    options: QueryOptions,
    market: Annotated[
        str | None, typer.Argument(help="Market, such as XOM-USD; default: all spot markets.")
    ] = None,
) -> None:
    """Show prices and volumes of the last 24 hours."""

    async def work(viewer: "Viewer") -> list[dict[str, Any]]:
        found = await viewer.market_statistics(market)
        rows = [_statistics_row(viewer.grid(item.market), item) for item in found]
        if market and (grid := viewer.grid(market)).is_perpetual:
            mark = (await viewer.perpetuals.market(market)).mark
            rows[0]["mark"] = None if mark is None else grid.price_text(mark)
        return rows

    rows = ask(options.node, work)
    if options.as_json:
        print_json({"statistics": rows})
        return
    columns = ["market", "last>", "change %>", "high>", "low>", "volume>", "in quote>", "trades>"]
    columns += ["bid>", "ask>"]
    shown = [list(row.values())[: len(columns)] for row in rows]
    cells = [["-" if cell is None else cell for cell in row] for row in shown]
    print_table("last 24 hours", columns, cells)
    if rows and (mark := rows[0].get("mark")):
        typer.echo(f"the mark is {mark} now")


def _statistics_row(grid: "Grid", found: "StatisticsView") -> dict[str, Any]:
    from outcry.client import text

    def price(ticks: int | None) -> str | None:
        return None if ticks is None else grid.price_text(ticks)

    change = found.change_ppm
    return {
        "market": found.market,
        "last": price(found.last),
        "change_percent": None if change is None else change / 10**_PERCENT_DIGITS,
        "high": price(found.high),
        "low": price(found.low),
        "volume": grid.size_text(found.volume),
        "quote_volume": text(found.quote_volume, grid.quote),
        "trades": found.trades,
        "bid": None if found.bid is None else price(found.bid[0]),
        "ask": None if found.ask is None else price(found.ask[0]),
        "open": price(found.open),
        "from": instant(found.from_ms),
    }


@app.command("candles", epilog="Example: outcry market candles XOM-USD --interval 1h")
def candles(
    options: QueryOptions,
    market: MarketArgument,
    interval: Annotated[
        Interval,
        typer.Option(
            "--interval",
            metavar="INTERVAL",
            help=f"Time that one candle covers: {', '.join(get_args(Interval))}.",
        ),
    ] = "1m",
    limit: LimitOption = ROWS_DEFAULT,
    start: Annotated[
        int | None,
        typer.Option(
            "--from",
            metavar="TIME",
            parser=moment,
            help="Begin with this time; default: show the newest candles.",
        ),
    ] = None,
    end: Annotated[
        int | None,
        typer.Option(
            "--to", metavar="TIME", parser=moment, help="End before this time; default: now."
        ),
    ] = None,
) -> None:
    """Show the candles of a market, oldest first. Times without trades have none.

    Write times in UTC, such as 2026-01-05T10:00, or as seconds or milliseconds since 1970.
    """

    async def work(viewer: "Viewer") -> list[dict[str, Any]]:
        from outcry.client import text

        grid = viewer.grid(market)
        return [
            {
                "start": instant(item.start_ms),
                "open": grid.price_text(item.open),
                "high": grid.price_text(item.high),
                "low": grid.price_text(item.low),
                "close": grid.price_text(item.close),
                "volume": grid.size_text(item.volume),
                "quote_volume": text(item.quote_volume, grid.quote),
                "trades": item.trades,
            }
            for item in await viewer.candles(
                market, interval, start_ms=start, end_ms=end, limit=limit
            )
        ]

    rows = ask(options.node, work)
    if options.as_json:
        print_json({"market": market.upper(), "interval": interval, "candles": rows})
        return
    columns = ["start", "open>", "high>", "low>", "close>", "volume>", "in quote>", "trades>"]
    print_table(f"{market.upper()} {interval}", columns, [list(row.values()) for row in rows])


app.add_commands(*CliPart.gather(lambda part: part.market_commands))
