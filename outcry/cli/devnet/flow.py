"""`outcry devnet replay-flow | record-flow`: traders' orders from a file, and into one."""

from pathlib import Path
from typing import Annotated

import typer

from outcry.cli.connect import open_viewer
from outcry.cli.devnet.cluster import UP_DIRECTORY, DirectoryOption, JsonFileOption, running_cluster
from outcry.cli.devnet.live import MarketOption, OpenOption
from outcry.cli.options import endpoints
from outcry.cli.output import check_target, counted, print_table, say, write_json
from outcry.cli.running import run

SPEED_MIN, SPEED_MAX = 0.01, 10_000.0
REPLAY_EXAMPLE = "Example: outcry devnet replay-flow docs/examples/flow.csv --speed 10"
RECORD_EXAMPLE = "Example: outcry devnet record-flow today.csv --market XOM-USD"


def replay_flow(
    file: Annotated[
        Path,
        typer.Argument(
            exists=True, dir_okay=False, help="CSV file with orders, see docs/operations/devnet.md."
        ),
    ],
    directory: DirectoryOption = UP_DIRECTORY,
    market: MarketOption = "XOM-USD",
    speed: Annotated[
        float,
        typer.Option(
            min=SPEED_MIN, max=SPEED_MAX, help="Speed, relative to the times in the file."
        ),
    ] = 1.0,
    is_open: OpenOption = False,
    json_file: JsonFileOption = None,
) -> None:
    """Send the orders in a file to a running network, at the file's times.

    Each trader in the file gets an account with play money. If any line is wrong, nothing is sent.
    """
    from outcry.client import Grid
    from outcry.devnet.flow import FlowPlan, read_flow, send_flow
    from outcry.node.genesis.document import load_genesis

    check_target(json_file)
    cluster = running_cluster(directory)
    lines = read_flow(file, Grid(load_genesis(cluster.layout.genesis), market))
    plan = FlowPlan(market, speed, sealed=not is_open)
    report = run(lambda: send_flow(cluster, plan, lines, say))
    write_json(json_file, report)
    print_table(
        f"{file} in {market}",
        ["lines>", "traders>", "seconds>", "accepted>", "trades>", "refused", "late s>"],
        [
            (
                report.lines,
                report.traders,
                report.seconds,
                report.accepted,
                report.trades,
                " ".join(f"{code}:{count}" for code, count in report.refused.items()) or "-",
                report.late_s,
            )
        ],
    )
    if report.refused:
        typer.echo("docs/errors.md explains the codes of refused lines.")


def record_flow(
    file: Annotated[Path, typer.Argument(help="The CSV file to write.")],
    directory: DirectoryOption = UP_DIRECTORY,
    node: Annotated[
        str,
        typer.Option(
            "--node", metavar="URL", help="Read from this node, of any network, and not from --dir."
        ),
    ] = "",
    market: MarketOption = "XOM-USD",
) -> None:
    """Write all orders of a market, since the network began, to a file for replay-flow.

    This executes all blocks of the network again.
    """
    from outcry.devnet import flow
    from outcry.devnet.traders import running_nodes

    check_target(file)
    nodes = endpoints(node) if node else running_nodes(running_cluster(directory))

    async def work() -> int:
        async with open_viewer(",".join(nodes)) as viewer:
            newest = (await viewer.status()).height
            with counted("executing blocks", newest) as count, file.open("w") as target:
                return await flow.record_flow(viewer, market, target, count)

    typer.echo(f"wrote {run(work)} lines of {market} to {file}")
