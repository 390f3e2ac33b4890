"""`outcry devnet live`: bots that trade, so that a network on this machine has a market."""

import signal
from collections.abc import Iterator
from functools import partial
from itertools import count
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.devnet.cluster import (
    UP_DIRECTORY,
    WATCH_PAUSE_S,
    DirectoryOption,
    JsonFileOption,
    running_cluster,
)
from outcry.cli.output import check_target, say, write_json
from outcry.cli.running import run

if TYPE_CHECKING:
    from outcry.devnet.cluster import Cluster
    from outcry.devnet.live import LivePlan, Moment

MINUTES_MAX = 100_000.0
SEED_BITS_MAX = 63
REPORTS_PER_HEAD = 4  # then the page's address is printed again, before it leaves the screen
EXAMPLE = "Example: outcry devnet live --minutes 10 --json summary.json"

MarketOption = Annotated[str, typer.Option("--market", help="The market, such as XOM-USD.")]
OpenOption = Annotated[
    bool, typer.Option("--open", help="Send orders unsealed: validators can read them in advance.")
]


def live(
    directory: DirectoryOption = UP_DIRECTORY,
    market: Annotated[
        str,
        typer.Option(
            "--market",
            help="Trade only in this market, such as BTC-PERP. Default: XOM-USD, and all perpetual "
            "and proven markets.",
        ),
    ] = "",
    prices: Annotated[
        Path | None,
        typer.Option(
            "--prices",
            metavar="FILE",
            exists=True,
            dir_okay=False,
            help="Trade around the prices in this CSV file (time, price), not a random walk.",
        ),
    ] = None,
    minutes: Annotated[
        float | None,
        typer.Option(
            min=0, max=MINUTES_MAX, help="Stop after this many minutes. Default: run until Ctrl-C."
        ),
    ] = None,
    seed: Annotated[
        int,
        typer.Option(
            min=0, max=(1 << SEED_BITS_MAX) - 1, help="Seed of the random walk and of the taker."
        ),
    ] = 1,
    is_open: OpenOption = False,
    json_file: JsonFileOption = None,
) -> None:
    """Let market makers and takers trade in a running network until Ctrl-C.

    They are ordinary traders with play money, two in each market. At the end the makers cancel
    their orders; positions in perpetual markets stay.
    """
    from outcry.devnet.live import LivePlan
    from outcry.devnet.live.session import is_perpetual

    if prices is not None and is_perpetual(market):
        raise typer.BadParameter(
            "in a perpetual market the bots follow the index; leave out --prices, and set it with "
            "outcry devnet price"
        )
    check_target(json_file)
    cluster = running_cluster(directory)
    plan = LivePlan(
        market or "XOM-USD",
        seed,
        prices,
        sealed=not is_open,
        perpetuals=not market,
        proven=not market,
    )
    write_json(json_file, run(lambda: _trade(cluster, plan, minutes)))


def trade_while_up(cluster: "Cluster", *, everywhere: bool = True) -> bool:
    """Let the bots trade `everywhere`, or in both ledgers' XOM-USD, until Ctrl-C or SIGTERM.

    False if another command has stopped the network before, or if the bots have given up.
    """
    import trio

    from outcry.devnet.live import LivePlan
    from outcry.primitives.faults import RemoteFault

    async def trade(watch_scope: trio.CancelScope) -> None:
        plan = LivePlan(
            perpetuals=everywhere,
            pools=everywhere,
            shop=everywhere,
            proven=True,
            outcomes=everywhere,
        )
        await _trade(cluster, plan, None)
        watch_scope.cancel()

    async def work() -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(trade, nursery.cancel_scope)
            while cluster.is_running():
                await trio.sleep(WATCH_PAUSE_S)
                cluster.refresh()  # others start, stop and add nodes
            nursery.cancel_scope.cancel()

    try:
        run(work)
    except RemoteFault as fault:
        say(f"the bots have given up ({fault.code}): {fault.sentence}")
        return False
    return cluster.is_running()


def show_page(cluster: "Cluster") -> None:
    """Print the address of the trading page."""
    typer.echo(f"Trading page: {cluster.state.nodes[0].api}/")


async def _trade(cluster: "Cluster", plan: "LivePlan", minutes: float | None) -> "Moment":
    """Let the bots trade until Ctrl-C, SIGTERM or the end of the time, and print the progress."""
    from outcry.devnet.live import trade_live
    from outcry.devnet.live.proven import PROVEN

    show = partial(_show, cluster, count(1))
    last = await trade_live(cluster, plan, partial(_wait_for_stop, cluster, minutes), say, show)
    markets = [last, *last.others]
    trades = sum(one.trades for one in markets)
    typer.echo(f"The bots stopped after {last.seconds:g} s and {trades} trades.")
    for one in markets:
        market = "the proven market" if one.market == PROVEN else one.market
        typer.echo(
            f"In {market} the maker's gain is {one.maker_gain} {one.quote}, and its position "
            f"{one.maker_position} {one.base}."
        )
    return last


async def _wait_for_stop(cluster: "Cluster", minutes: float | None) -> None:
    """Called when everything is ready; returns when the bots must stop."""
    import trio

    typer.echo("A market maker and a taker are trading in each market. Press Ctrl-C to stop them.")
    _show_head(cluster)
    with trio.move_on_after(float("inf") if minutes is None else minutes * 60):
        with trio.open_signal_receiver(signal.SIGINT, signal.SIGTERM) as signals:
            async for _ in signals:
                say("stopping: the makers cancel their orders")
                return


_COLUMNS = "time s", "price", "bid", "ask", "trades", "position", "gain", "market"
_HEAD = "".join(f"{name:>12}" for name in _COLUMNS) + "  refused"


def _show_head(cluster: "Cluster") -> None:
    show_page(cluster)
    typer.echo(_HEAD)


def _show(cluster: "Cluster", reports: Iterator[int], now: "Moment") -> None:
    if next(reports) % REPORTS_PER_HEAD == 0:
        _show_head(cluster)
    for one in (now, *now.others):
        _show_market(one)


def _show_market(now: "Moment") -> None:
    cells = (
        f"{now.seconds:.0f}",
        now.price,
        now.bid or "-",
        now.ask or "-",
        now.trades,
        now.maker_position,
        now.maker_gain,
        now.market,
    )
    refused = " ".join(f"{code}:{count}" for code, count in now.refused.items())
    typer.echo("".join(f" {cell:>11}" for cell in cells) + f"  {refused or '-'}")
