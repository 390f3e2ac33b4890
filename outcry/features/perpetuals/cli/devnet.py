"""`outcry devnet price | source`: what the simulated sources of a running network say."""

from enum import StrEnum
from shlex import quote
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.devnet.cluster import UP_DIRECTORY, DirectoryOption, running_cluster
from outcry.cli.option_groups import App
from outcry.cli.options import JsonOption
from outcry.cli.output import print_json, print_table, say
from outcry.cli.running import run

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.devnet.cluster import Cluster
    from outcry.features.perpetuals.types.responses import PerpetualView

INDEX_S_MAX = 15.0  # then the command shows the index as it is
POLL_S = 0.25
WALK = "walk"
PRICE_EXAMPLE = "Example: outcry devnet price BTC 58000; later: outcry devnet price BTC walk"

app = App()


class SourceFault(StrEnum):
    """The failure mode of a validator's simulated price sources."""

    OK = "ok"
    SILENT = "silent"
    STUCK = "stuck"
    FROZEN = "frozen"
    ZERO = "zero"
    X1000 = "x1000"


_EFFECTS = {
    SourceFault.OK: "say the price again",
    SourceFault.SILENT: "say nothing",
    SourceFault.STUCK: "stand still, so that it stops reporting",
    SourceFault.FROZEN: "repeat their last price as if it were new",
    SourceFault.ZERO: "say 0",
    SourceFault.X1000: "say a thousand times the price",
}


@app.command(epilog=PRICE_EXAMPLE)
def price(
    asset: Annotated[
        str, typer.Argument(metavar="[ASSET]", help="An asset such as BTC, or its market.")
    ] = "",
    told: Annotated[
        str,
        typer.Argument(
            metavar="[PRICE]", help=f"Its price from now on, or '{WALK}' to let it move again."
        ),
    ] = "",
    directory: DirectoryOption = UP_DIRECTORY,
    as_json: JsonOption = False,
) -> None:
    """Set the price that all validators of a running network report, or show the prices.

    A jump of over 10% halts the market until the price has been steady for ten seconds.
    """
    cluster = running_cluster(directory)
    rows = run(lambda: _steer(cluster, asset, told))
    if as_json:
        print_json(rows)
        return
    cells = [[cell or "-" for cell in row.values()] for row in rows]
    print_table("prices", ["market", "index>", "mark>", "state", "note"], cells)
    if told and told.lower() != WALK:
        there = "" if directory == UP_DIRECTORY else f" --dir {quote(str(directory))}"
        typer.echo(f"It stays there until: outcry devnet price {quote(asset)} {WALK}{there}")


@app.command(epilog="Example: outcry devnet source v3 x1000")
def source(
    name: Annotated[str, typer.Argument(metavar="NODE", help="A validator, as in status.")],
    fault: Annotated[
        SourceFault,
        typer.Argument(metavar="FAULT", help="silent, stuck, frozen, zero, x1000, or ok again."),
    ],
    directory: DirectoryOption = UP_DIRECTORY,
    as_json: JsonOption = False,
) -> None:
    """Let the price sources of one validator fail, or work again.

    If they are silent or stuck, the validator stops reporting. Frozen ones repeat their last price
    as if it were new, and the others say 0 or a thousand times the price.
    """
    from outcry.client import Viewer
    from outcry.devnet.faults import UnknownNode
    from outcry.devnet.oracle import steerable
    from outcry.devnet.steering import set_fault
    from outcry.devnet.traders import running_nodes

    cluster = running_cluster(directory)
    if cluster.node(name).role != "validator":
        raise UnknownNode(f"{name} is a gateway, which reports no prices; choose a validator")
    nodes = running_nodes(cluster)

    async def check() -> None:
        async with Viewer.connect(nodes) as viewer:
            await steerable(cluster, viewer)

    run(check)
    set_fault(cluster.layout, name, "" if fault is SourceFault.OK else fault.value)
    if as_json:
        print_json({"name": name, "fault": fault.value})
        return
    see = f"see: outcry oracle status --node {nodes[0]}"
    typer.echo(f"The sources of {name} {_EFFECTS[fault]}; {see}")


async def _steer(cluster: "Cluster", asset: str, price_text: str) -> list[dict[str, str | None]]:
    """Apply `price_text`, if there is one, and return the prices afterwards."""
    import trio

    from outcry.client import Viewer
    from outcry.devnet.oracle import perpetuals_of, steerable
    from outcry.devnet.steering import steer
    from outcry.devnet.traders import running_nodes

    async with Viewer.connect(running_nodes(cluster)) as viewer:
        if not price_text:
            markets = await perpetuals_of(viewer, [asset] if asset else [])
            return [_row(viewer, view) for view in markets]
        (view,) = await steerable(cluster, viewer, [asset])
        if price_text.lower() == WALK:
            steer(cluster.layout, prices={view.asset: None})
            return [_row(viewer, view)]
        grid = viewer.grid(view.symbol)
        ticks = grid.price(price_text)
        _check_price(viewer, view, ticks)
        steer(cluster.layout, prices={view.asset: grid.price_text(ticks)})
        with trio.move_on_after(INDEX_S_MAX) as waiting:
            while view.index != ticks:
                await trio.sleep(POLL_S)
                view = await viewer.perpetuals.market(view.symbol)
        if waiting.cancelled_caught:
            say("the index has not followed yet; see why with: outcry oracle status")
        return [_row(viewer, view)]


def _check_price(viewer: "Viewer", view: "PerpetualView", ticks: int) -> None:
    """Raise BadParameter if the price would end the market or exceeds the maximum mark price."""
    from outcry.features.perpetuals.rules.guards import ENDING_TICKS_MIN
    from outcry.features.perpetuals.rules.oracle import MARK_TICKS_MAX

    if not ENDING_TICKS_MIN <= ticks <= MARK_TICKS_MAX:
        low, high = map(viewer.grid(view.symbol).price_text, (ENDING_TICKS_MIN, MARK_TICKS_MAX))
        raise typer.BadParameter(
            f"{view.symbol} cannot trade at this price; give one from {low} to {high}"
        )


def _row(viewer: "Viewer", view: "PerpetualView") -> dict[str, str | None]:
    grid = viewer.grid(view.symbol)
    index, mark = (grid.price_text(ticks) if ticks else None for ticks in (view.index, view.mark))
    return {
        "market": view.symbol,
        "index": index,
        "mark": mark,
        "state": view.state,
        "note": view.note,
    }
