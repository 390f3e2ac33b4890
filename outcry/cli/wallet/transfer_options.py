"""What a user types for a deposit or a withdrawal that may use another chain."""

from dataclasses import dataclass
from typing import Annotated, NamedTuple

import typer

from outcry.cli.option_groups import SendOptions
from outcry.cli.options import ChainsOption


@dataclass(frozen=True)
class _SolverOptions:
    chains: ChainsOption = None
    solver: Annotated[
        str | None,
        typer.Option("--solver", metavar="ACCOUNT", help="With another chain: use this solver."),
    ] = None
    price: Annotated[
        str | None,
        typer.Option(
            "--price",
            metavar="PRICE",
            help="With another chain: the fair price of its asset in the token; default: 1.",
        ),
    ] = None
    max_cost: Annotated[
        str | None,
        typer.Option(
            "--max-cost",
            metavar="PERCENT",
            help="With another chain: the most that the solver may keep; default: 2.",
        ),
    ] = None
    dry_run: Annotated[
        bool,
        typer.Option(
            "--dry-run", help="Only show the plan, a solver's quote, or a withdrawal's wait."
        ),
    ] = False
    yes: Annotated[bool, typer.Option("--yes", help="Do not ask for confirmation.")] = False


@dataclass(frozen=True)
class TransferOptions(SendOptions, _SolverOptions):  # the help lists the last base first
    """The options of a deposit or a withdrawal."""


class ChainTransfer(NamedTuple):
    """A deposit from another `chain`, or a withdrawal `to` an address there, as it was typed."""

    direction: str
    symbol: str
    amount: str
    chain: str
    another: bool
    to: str | None = None
    asset: str | None = None
