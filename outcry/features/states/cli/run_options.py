"""The options of `outcry state run`."""

from dataclasses import dataclass
from pathlib import Path
from typing import Annotated

import typer

from outcry.features.states.cli.options import StateOptions

LISTEN = "127.0.0.1:8700"
BLOCK_S_MAX = 600
PROVERS_MAX = 256


@dataclass(frozen=True)
class RunOptions(StateOptions):
    """Where an operator keeps its state, listens and proves."""

    terms: Annotated[
        Path | None,
        typer.Option(metavar="FILE", help="Your markets and fees; a devnet needs none."),
    ] = None
    folder: Annotated[
        Path | None,
        typer.Option("--dir", metavar="DIR", help="For orders and blocks; a devnet needs none."),
    ] = None
    listen: Annotated[str, typer.Option(metavar="HOST:PORT", help="Where the API listens.")] = (
        LISTEN
    )
    proxy: Annotated[
        str, typer.Option(metavar="IP", help="A proxy that is trusted to name its clients.")
    ] = ""
    block_seconds: Annotated[
        int | None,
        typer.Option(min=0, max=BLOCK_S_MAX, help="Until a block is cut; default: 60, devnet: 2."),
    ] = None
    confirmations: Annotated[
        int | None,
        typer.Option(min=0, help="Chain blocks until a deposit counts; default: 3, devnet: 0."),
    ] = None
    keys: Annotated[
        Path | None, typer.Option(metavar="DIR", help="The keys of a ceremony, at the first start.")
    ] = None
    provers: Annotated[
        int | None,
        typer.Option(min=1, max=PROVERS_MAX, help="Local processes; default: one a core, up to 4."),
    ] = None
    dask: Annotated[
        str, typer.Option(metavar="ADDRESS", help="Prove on the Dask cluster of this scheduler.")
    ] = ""
