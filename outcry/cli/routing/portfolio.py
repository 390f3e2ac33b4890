"""`outcry portfolio rebalance`: target weights over the money on Outcry and on the chain."""

from contextlib import nullcontext, suppress
from functools import partial
from typing import Annotated

import typer

from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App
from outcry.cli.output import waiting_may_end
from outcry.cli.routing.portfolio_options import PortfolioOptions

EVERY_S_MIN = 0.1

app = App()


@app.command("rebalance", epilog="Example: outcry portfolio rebalance USD=52 XOM=48 --dry-run")
def rebalance(
    options: PortfolioOptions,
    weights: Annotated[
        list[str], typer.Argument(metavar="TOKEN=PERCENT...", help="They add up to 100.")
    ],
) -> None:
    """Show the swaps that bring these tokens to their weights, ask, and make them.

    Your money on Outcry and on the chain counts as one portfolio. If an earlier run has left a swap
    open, that one is finished first.

    Only the main address and the free balance on Outcry pay. A swap is left out if it breaks your
    limits, needs a Safe, or if its gas costs over 2% of it; if a weight then stays beyond the
    threshold, the command ends with E964. If you name the chain's coin, its wrapped token does not
    count. With --watch and --json, it prints a line for the first round and for each with swaps.
    """
    from outcry.cli.routing.portfolio_rounds import keep_weights
    from outcry.cli.running import run

    if options.every < EVERY_S_MIN:
        raise typer.BadParameter(f"--every is too short; give {EVERY_S_MIN} seconds or more")
    if not options.watch and (options.rounds or options.every != PortfolioOptions.every):
        raise typer.BadParameter("--every and --rounds are for repeated rounds; add --watch")
    wallet = open_wallet(options.wallet)
    ending = suppress(KeyboardInterrupt) if options.watch else nullcontext()
    with ending, waiting_may_end("the same command"):
        run(partial(keep_weights, options, wallet, " ".join(weights)))
