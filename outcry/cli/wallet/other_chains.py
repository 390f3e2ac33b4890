"""Lets `outcry wallet deposit` and `outcry withdraw` use another chain."""

import os
from collections.abc import Mapping
from pathlib import Path

import typer

from outcry.cli.connect import speaks_through_vault
from outcry.cli.wallet.transfer_options import ChainTransfer, TransferOptions
from outcry.features.parts.cli import CliPart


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
    (carry_out,) = CliPart.gather(lambda part: part.chain_transfers)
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
