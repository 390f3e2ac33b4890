"""The options with which `outcry wallet deposit` and `outcry withdraw` use another chain."""

import os
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Annotated, NamedTuple

import typer

from outcry.cli.connect import speaks_through_vault
from outcry.cli.extensions import chain_transfers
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


def swap_with_chain(
    options: TransferOptions, transfer: ChainTransfer, evm: str, given: Mapping[str, bool]
) -> None:
    """Carry out a transfer. Errors: BadParameter if an option of the vault is `given`."""
    shared = {
        "--evm": evm not in ("", os.environ.get("OUTCRY_EVM")),
        "--no-wait": not options.wait,
        "--through-vault": speaks_through_vault(),
    }
    _refuse({**given, **shared}, "does not work with another chain; leave it out")
    (carry_out,) = chain_transfers
    carry_out(options, transfer)


def check_for_vault(options: TransferOptions, chain_option: str, given: Mapping[str, bool]) -> None:
    """Check that no option is `given` that needs another chain. Errors: BadParameter."""
    shared = {
        "--chains": options.chains not in (None, Path(os.environ.get("OUTCRY_CHAINS", ""))),
        "--solver": options.solver is not None,
        "--price": options.price is not None,
        "--max-cost": options.max_cost is not None,
    }
    _refuse({**given, **shared}, f"needs another chain; add {chain_option} CHAIN, or leave it out")


def _refuse(given: Mapping[str, bool], reason: str) -> None:
    for name, is_given in given.items():
        if is_given:
            raise typer.BadParameter(f"{name} {reason}")
