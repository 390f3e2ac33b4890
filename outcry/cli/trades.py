"""`outcry trades`: the trades of a market, or of an account there."""

from datetime import UTC, datetime
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import ask, open_trader, open_viewer
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, TraderOptions
from outcry.cli.options import FollowOption, FromOption, LimitOption, MarketArgument, ToOption
from outcry.cli.output import print_json, print_json_line, print_table

if TYPE_CHECKING:
    from collections.abc import Sequence

    from outcry.client import AccountFillView, Grid, Trader, TradeView, Viewer

ROWS_DEFAULT = 20

app = App()


@app.command("trades", epilog="Example: outcry trades XOM-USD --limit 5")
def trades(
    options: TraderOptions,
    market: MarketArgument,
    limit: LimitOption = ROWS_DEFAULT,
    mine: Annotated[
        bool,
        typer.Option(
            "--mine", help="Show the account's own fills, also private, isolated and forced ones."
        ),
    ] = False,
    follow: FollowOption = False,
    start: FromOption = None,
    end: ToOption = None,
) -> None:
    """Show the newest trades of a market, or those of a period."""
    if mine and follow:
        raise typer.BadParameter("--mine and --follow exclude each other; leave one out")
    if follow and (start, end) != (None, None):
        raise typer.BadParameter("--follow shows new trades; leave out --from and --to")
    opened = open_wallet(options.wallet) if mine else None

    async def work(viewer: "Viewer", trader: "Trader | None" = None) -> None:
        grid = viewer.grid(market)
        found: Sequence[TradeView | AccountFillView]
        if trader is not None:
            found = await trader.account_fills(
                trader.address, market, limit=limit, isolated=True, start_ms=start, end_ms=end
            )
        else:
            found = await viewer.trades(market, limit=limit, start_ms=start, end_ms=end)
        rows = [_row(grid, trade) for trade in found]
        if follow:
            after = found[0].number if found else 0
            await _follow(viewer, grid, rows[::-1], after, as_json=options.as_json)
        elif options.as_json:
            print_json({"market": grid.symbol, "trades": rows})
        else:
            columns = _COLUMNS + (_OWN_COLUMNS if mine else [])
            print_table(grid.symbol, columns, _cells(rows, columns))

    async def connected() -> None:
        if opened is None:
            async with open_viewer(options.node) as viewer:
                await work(viewer)
        else:
            async with open_trader(options.node, opened, account=options.account) as trader:
                await work(trader, trader)

    if follow or mine:
        from outcry.cli.running import run

        run(connected)
    else:
        ask(options.node, work)


_COLUMNS = ["number>", "time", "side", "price>", "size>", "height>"]
_OWN_COLUMNS = ["order>", "role", "fee>", "realised>", "cause"]


def _cells(rows: list[dict[str, Any]], columns: list[str]) -> list[list[Any]]:
    return [[row[name.removesuffix(">")] for name in columns] for row in rows]


async def _follow(
    viewer: "Viewer", grid: "Grid", known: list[dict[str, Any]], after: int, *, as_json: bool
) -> None:
    """Print the `known` trades, then every trade after number `after`."""

    def show(row: dict[str, Any]) -> None:
        if as_json:
            print_json_line(row)
        else:
            typer.echo("  ".join(str(cell) for cell in row.values()))

    for row in known:
        show(row)
    async with viewer.tape(grid.symbol, after=after) as trades:
        async for trade in trades:
            show(_row(grid, trade))


def _row(grid: "Grid", trade: "TradeView | AccountFillView") -> dict[str, Any]:
    from outcry.client import TradeView

    moment = datetime.fromtimestamp(trade.time_ms / 1_000, UTC)
    row = {
        "number": trade.number,
        "time": moment.isoformat(sep=" ", timespec="milliseconds").removesuffix("+00:00"),
        "side": trade.side,
        "price": grid.price_text(trade.price),
        "size": grid.size_text(trade.size),
        "height": trade.height,
    }
    if isinstance(trade, TradeView):
        return row
    return row | {
        "order": trade.order,
        "origin": trade.origin or trade.order,
        "role": trade.role,
        "fee": grid.fee_text(trade.side, trade.fee),
        "realised": "" if trade.realised is None else grid.money_text(trade.realised),
        "cause": trade.cause,
        "account": trade.account,
    }
