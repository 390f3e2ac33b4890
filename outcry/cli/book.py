"""`outcry book`: the bids and asks of a market, once or continuously."""

from itertools import accumulate, zip_longest
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import as_viewer, ask
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import FollowOption, MarketArgument
from outcry.cli.output import instant, print_json, print_json_line, print_table

if TYPE_CHECKING:
    from outcry.client import BookView, Viewer

DEPTH_LEVELS_DEFAULT = 10
DEPTH_LEVELS_MAX = 1_000

app = App()


@app.command("book", epilog="Example: outcry book XOM-USD --depth 5 --group 0.05")
def book(
    options: QueryOptions,
    market: MarketArgument,
    depth: Annotated[
        int,
        typer.Option(
            "--depth", min=1, max=DEPTH_LEVELS_MAX, help="Number of price levels on each side."
        ),
    ] = DEPTH_LEVELS_DEFAULT,
    group: Annotated[
        str | None,
        typer.Option(
            "--group",
            metavar="STEP",
            help="Merge price levels into steps of this many quote tokens.",
        ),
    ] = None,
    follow: FollowOption = False,
) -> None:
    """Show the best bids and asks of a market."""

    async def look(viewer: "Viewer") -> dict[str, Any]:
        return _as_json(viewer, await viewer.book(market, depth, group=group), depth)

    async def go_on(viewer: "Viewer") -> None:
        from outcry.client.transport.polling import patiently

        symbol = viewer.grid(market).symbol
        async with viewer.stream("book", market=symbol) as updates:
            async for update in updates:
                if update.book is None:
                    continue
                found = update.book
                if group is not None:  # a stream has too few levels to merge
                    found = await patiently(lambda: viewer.book(market, depth, group=group))
                result = _as_json(viewer, found, depth)
                print_json_line(result) if options.as_json else _show(result)

    if follow:
        as_viewer(options.node, go_on)
        return
    result = ask(options.node, look)
    print_json(result) if options.as_json else _show(result)


def _show(result: dict[str, Any]) -> None:
    """For people."""
    bids, asks = (
        [(*level, total) for level, total in zip(result[side], result["totals"][side], strict=True)]
        for side in ("bids", "asks")
    )
    rows = [[*bid[::-1], *ask] for bid, ask in zip_longest(bids, asks, fillvalue=("", "", ""))]
    title = "{market} at height {height}".format(**result)
    print_table(title, ["total>", "size>", "bid>", "ask>", "size>", "total>"], rows)
    if result["partial"]:
        typer.echo("the book is too deep to merge completely; the last level may be incomplete")
    if result["closed"]:
        typer.echo(
            "closed: committed orders are being revealed for the auction; other requests wait"
        )
    if result["reopens"]:
        typer.echo(f"halted: trading resumes with the auction at {result['reopens']}")
    if result["band"]:
        typer.echo("trades are allowed from {} to {} now".format(*result["band"]))
    if result["auction"]:
        typer.echo(
            "auction now: {size} at {price}, imbalance {imbalance}".format(**result["auction"])
        )


def _as_json(viewer: "Viewer", found: "BookView", depth: int) -> dict[str, Any]:
    grid = viewer.grid(found.market)
    sides = {"bids": found.bids, "asks": found.asks}
    auction = found.auction and {
        "price": grid.price_text(found.auction.price),
        "size": grid.size_text(found.auction.size),
        "imbalance": grid.size_text(found.auction.imbalance),
    }
    return {
        "market": found.market,
        "height": found.height,
        "sequence": found.sequence,
        **{
            name: [(grid.price_text(price), grid.size_text(size)) for price, size in levels[:depth]]
            for name, levels in sides.items()
        },
        "totals": {
            name: [
                grid.size_text(total) for total in accumulate(size for _, size in levels[:depth])
            ]
            for name, levels in sides.items()
        },
        "auction": auction,
        "closed": found.closed,
        "partial": found.partial,
        "reopens": instant(found.reopens_ms) if found.reopens_ms else None,
        "band": found.band and [grid.price_text(price) for price in found.band],
    }
