"""`outcry bot`: one strategy from a file, until Ctrl-C or its loss limit."""

import time
from contextlib import AsyncExitStack, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import open_trader
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, TraderOptions
from outcry.cli.options import NODE_DEFAULT, NodeOption
from outcry.cli.output import instant, print_json_line
from outcry.cli.routing.connecting import DryRunOption, RoutingOptions, open_routing
from outcry.primitives.text.human_text import harmless
from outcry.routing.locations import records_folder

if TYPE_CHECKING:
    from outcry.client import Wallet
    from outcry.routing.bots.settings import StrategySettings

RoundsOption = Annotated[
    int | None, typer.Option("--rounds", min=1, help="End after so many rounds; default: never.")
]

app = App()


@dataclass(frozen=True)
class BotOptions(TraderOptions, RoutingOptions):
    """The options of a bot. Only an arbitrage uses those of the chain."""

    node: NodeOption = NODE_DEFAULT
    dry_run: DryRunOption = False
    rounds: RoundsOption = None
    reset: Annotated[
        bool, typer.Option("--reset", help="Count its position and loss from zero.")
    ] = False


@app.command("bot", epilog="Example: outcry bot docs/examples/maker.toml --dry-run")
def bot(
    options: BotOptions,
    file: Annotated[Path, typer.Argument(help="TOML file with the strategy and its limits.")],
) -> None:
    """Run a bot: market making, trend following, or arbitrage with outside pools.

    It runs until Ctrl-C or its loss limit, and then cancels its own orders. Its position and loss
    are kept under the file's name, beside the wallet.

    A dry run prints the orders that it would send now, and simulates no fills. If a node or the
    chain is away, a running bot waits.

    With --json, each line has `time`, `event` and further fields; amounts are decimal texts. The
    events started, status, stopped, traded and missed have the `position`, and the `profit` if it
    is known. A status comes each minute, with the `price`. The event traded has its `place` and the
    changes of `base` and `quote`, and on the chain also `swap` and `gas`. The event missed names a
    `swap` that has not traded, with its `reason` and `gas`.

    An order has `side`, `size` and `price`, and an opportunity the expected `profit`. The event
    waiting has the `code` and `reason` of an error, and resumed follows at its end. The event
    unfinished has a `reason`, and means that the bot has ended before it could cancel or hedge.
    """
    from outcry.cli.running import run
    from outcry.routing.bots.settings import load_bot

    settings, wallet = load_bot(file), open_wallet(options.wallet)
    with suppress(KeyboardInterrupt):
        run(partial(_run, options, wallet, settings, file.resolve().name))


def print_event(event: str, *, as_json: bool, **fields: object) -> None:
    """One line of a program that keeps running."""
    now = instant(int(time.time()) * 1_000)
    if as_json:
        print_json_line({"time": now, "event": event, **fields})
    else:
        words = (f"{name} {value}" for name, value in fields.items() if value not in (None, False))
        typer.echo(harmless(f"{now}  {event:11} {', '.join(words)}".rstrip()))


async def _run(
    options: BotOptions, wallet: "Wallet", settings: "StrategySettings", name: str
) -> None:
    from outcry.routing.bots.running import open_account, run_bot
    from outcry.routing.bots.settings import MakerSettings, TrendSettings
    from outcry.routing.bots.strategies import BotStrategy, MakerStrategy, TrendStrategy

    folder, report = records_folder(options.wallet), partial(print_event, as_json=options.as_json)
    async with (
        open_trader(options.node, wallet, account=options.account) as trader,
        open_account(
            trader, settings, name, folder, report, dry_run=options.dry_run, reset=options.reset
        ) as account,
        AsyncExitStack() as stack,
    ):
        strategy: BotStrategy
        if isinstance(settings, MakerSettings):
            strategy = MakerStrategy(account, settings)
        elif isinstance(settings, TrendSettings):
            strategy = TrendStrategy(account, settings)
        else:
            from outcry.routing.bots.arbitrage import ArbitrageStrategy

            opening = open_routing(options, wallet, needs_node=True)
            strategy = ArbitrageStrategy(
                account, settings, await stack.enter_async_context(opening)
            )
        await run_bot(strategy, settings.interval_s, options.rounds)
