"""`outcry oracle`: the prices that validators report for perpetual markets."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import ask
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.output import print_json, print_rows, print_table
from outcry.cli.scores import ppm_percent
from outcry.features.perpetuals.cli.markets import NONE_YET, price_or_none
from outcry.primitives.amounts import to_tokens
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import Grid, Viewer
    from outcry.features.perpetuals.types.responses import OracleMarketView, PriceReportView

app = App(
    help="Show the prices that validators report for perpetual markets.",
    no_args_is_help=True,
    epilog="Example: outcry oracle status",
)

MARKET_COLUMNS_ITEMS_MAX = 4  # with more markets, the sources' prices have a row for each market
VERDICTS = {
    "counts": "yes",
    "none": "no: has not reported",
    "old": "no: too old",
    "no price": "no: not a price",
    "few sources": "no: too few sources",
    "wide spread": "no: its sources disagree",
}
"""Whether a report counts, and why not."""
_COLUMNS = {
    "validator": "validator",
    "power_percent": "power %>",
    "price": "price>",
    "spread_percent": "spread %>",
    "sources": "sources>",
    "age_s": "age, s>",
    "verdict": "counts",
}


@app.command("status", epilog="Example: outcry oracle status BTC-PERP")
def status(
    options: QueryOptions,
    market: Annotated[
        str | None, typer.Argument(help="Perpetual market, such as BTC-PERP; default: all.")
    ] = None,
) -> None:
    """Show which validator has reported which price, what counts, and the node's own sources.

    The index is the median by voting power. It is good if more than two thirds of the power report,
    and agree.
    """

    async def work(viewer: "Viewer") -> dict[str, Any]:
        wanted = viewer.perpetuals.symbols()
        if market is not None:
            wanted = [viewer.perpetuals.terms(market).market.symbol]
        if not wanted:
            return {"markets": [], "sources": []}
        found, grids = (
            await viewer.perpetuals.oracle(),
            {symbol: viewer.grid(symbol) for symbol in wanted},
        )
        markets = [_market(grids[it.market], it) for it in found.markets if it.market in grids]
        sources = [
            {
                "name": source.name,
                "kind": source.kind,
                "prices": {
                    symbol: grid.price_text(source.prices[symbol])
                    for symbol, grid in grids.items()
                    if symbol in source.prices
                },
                "trouble": source.trouble,
                "market_troubles": {
                    symbol: text
                    for symbol, text in source.market_troubles.items()
                    if symbol in grids
                },
                "rates": {coin: str(to_tokens(ppm, 6)) for coin, ppm in source.rates_ppm.items()},
            }
            for source in found.sources
        ]
        return {"height": found.height, "markets": markets, "sources": sources}

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
    elif result["markets"]:
        _show(result)
    else:
        typer.echo(NONE_YET)


def _market(grid: "Grid", found: "OracleMarketView") -> dict[str, Any]:
    return {
        "market": grid.symbol,
        "state": found.state,
        "note": found.note,
        "mark": price_or_none(grid, found.mark),
        "index": price_or_none(grid, found.index),
        "reporting_percent": ppm_percent(found.reporting_ppm),
        "reports": [_report(grid, report) for report in found.reports],
    }


def _report(grid: "Grid", found: "PriceReportView") -> dict[str, Any]:
    return {
        "validator": found.validator,
        "power_percent": round(ppm_percent(found.power_ppm), 1),
        "price": price_or_none(grid, found.price),
        "spread_percent": None if found.spread_ppm is None else ppm_percent(found.spread_ppm),
        "sources": found.sources,
        "age_s": None if found.age_ms is None else round(found.age_ms / 1_000, 1),
        "verdict": found.verdict,
    }


def _show(result: dict[str, Any]) -> None:
    for market in result["markets"]:
        title = (
            f"{market['market']}: {market['state']}, mark {market['mark'] or 'none'}, index "
            f"{market['index'] or 'none'}; {market['reporting_percent']:.0f}% of the power counts"
        )
        rows = [
            row | {"verdict": VERDICTS.get(row["verdict"], row["verdict"])}
            for row in market["reports"]
        ]
        print_rows(harmless(title), _COLUMNS, rows)
        if market["note"]:
            typer.echo(harmless(market["note"]))
    if not result["sources"]:
        typer.echo("this node has no sources of prices; to see a validator's, name it in --node")
        return
    _show_sources(result["sources"], [market["market"] for market in result["markets"]])
    rates = [[it["name"], *rate] for it in result["sources"] for rate in it["rates"].items()]
    if rates:
        print_table("prices of the stablecoin", ["source", "token", "dollars>"], rates)


def _show_sources(sources: list[dict[str, Any]], symbols: list[str]) -> None:
    beside = symbols if len(symbols) <= MARKET_COLUMNS_ITEMS_MAX else []
    cells = []
    for it in sources:
        prices = (it["prices"].get(symbol, "-") for symbol in beside)
        reasons = filter(None, map(it["market_troubles"].get, beside))
        cells.append([it["name"], it["kind"], *prices, it["trouble"] or "; ".join(reasons)])
    columns = ["source", "kind", *(f"{symbol}>" for symbol in beside), "trouble"]
    print_table("sources of this node", columns, cells)
    if not beside:
        columns = ["market", *(f"{harmless(it['name'])}>" for it in sources)]
        cells = [[symbol, *(it["prices"].get(symbol, "-") for it in sources)] for symbol in symbols]
        print_table("prices of these sources", columns, cells)
