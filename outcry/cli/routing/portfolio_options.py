"""The options of `outcry portfolio rebalance`."""

from dataclasses import dataclass
from typing import Annotated

import typer

from outcry.cli.options import span
from outcry.cli.routing.bot import RoundsOption
from outcry.cli.routing.connecting import SigningOptions


@dataclass(frozen=True)
class PortfolioOptions(SigningOptions):
    """When and how to trade towards the weights."""

    threshold: Annotated[
        str,
        typer.Option(
            metavar="POINTS", help="Trade only if a weight is off by more percentage points."
        ),
    ] = "1"
    slippage: Annotated[str, typer.Option(metavar="PERCENT", help="Of each swap.")] = "0.5"
    gas_reserve: Annotated[
        str, typer.Option(metavar="AMOUNT", help="Of the chain's coin: not counted, and not sold.")
    ] = "0.05"
    watch: Annotated[bool, typer.Option("--watch", help="Keep the weights until Ctrl-C.")] = False
    every: Annotated[
        float, typer.Option(parser=span, metavar="DURATION", help="Between two rounds of --watch.")
    ] = 60
    rounds: RoundsOption = None
