"""What a feature adds to the command line."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterator, Sequence
from dataclasses import dataclass
from enum import Enum
from pathlib import Path
from typing import TYPE_CHECKING

from outcry.features.parts import Items, Part, nothing

if TYPE_CHECKING:
    from outcry.cli.doctor.findings import Finding
    from outcry.cli.exits.holdings import ExitRequest, Holdings, PoolHoldings
    from outcry.cli.option_groups import App
    from outcry.cli.remarks import Remark
    from outcry.cli.wallet.transfer_options import ChainTransfer, TransferOptions
    from outcry.client import Viewer, Wallet
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.node.config import Config
    from outcry.node.directory import ListedChain
    from outcry.settlement import Exits
    from outcry.settlement.pool_exit import PoolExit


class Heading(Enum):
    """The sections of the help, in their order."""

    TRADING = "Trading"
    PRIVATE_MONEY = "Private money"
    REPORTS = "Reports and checks"
    CHAT = "Chat and files"
    EXITS = "If a network ends"
    OPERATING = "Running a node"
    VALIDATING = "Validating"
    NETWORKS = "Running a network"


@dataclass(frozen=True)
class Command:
    """A command of `outcry`. Its `app` has a command of that name, or is the group of that name.

    It works `through_vault` if its whole effect is a list of actions, as in an envelope.
    """

    name: str
    heading: Heading
    app: Callable[[], App]
    through_vault: bool = False


@dataclass(frozen=True, kw_only=True)
class CliPart(Part):
    """A feature's commands, and what it adds to those of the core."""

    commands: Sequence[Command] = ()

    market_commands: Items[App] = nothing
    """Subcommands of `outcry market`."""
    vote_commands: Items[App] = nothing
    """Subcommands of `outcry vote`."""
    fees_commands: Items[App] = nothing
    """Subcommands of `outcry fees`."""
    devnet_commands: Items[App] = nothing
    """Subcommands of `outcry devnet`."""

    balance_remarks: Items[Callable[[Viewer, bytes], Awaitable[list[Remark]]]] = nothing
    """Remarks on an account below `outcry account`, `outcry wallet balance` and `outcry risk`."""
    wallet_remarks: Items[Callable[[Wallet, Path, Path | None], Awaitable[list[Remark]]]] = nothing
    """Remarks of `outcry wallet balance` on other chains, given `--wallet` and `--chains`."""
    market_remarks: Items[Callable[[Viewer], Awaitable[list[Remark]]]] = nothing
    """Remarks of `outcry market list` and `outcry status` on further markets. They load little."""
    node_warnings: Items[Callable[[Viewer, Wallet], Awaitable[list[str]]]] = nothing
    """Warnings of each command about a wallet's deadlines. They raise nothing, and load little."""
    stored_warnings: Items[Callable[[Wallet], list[str]]] = nothing
    """The same warnings without a node."""

    chain_transfers: Items[Callable[[TransferOptions, ChainTransfer], None]] = nothing
    """The one function behind `--from-chain` of deposits and `--to-chain` of withdrawals."""
    page_listings: Items[Callable[[Path, Path | None], list[ListedChain]]] = nothing
    """The other chains that `outcry page` offers, given `--wallet` and `--chains`."""
    doctor_checks: Items[Callable[[Config, NetworkGenesis | None], Iterator[Finding]]] = nothing
    """Checks of `outcry doctor`."""

    exit_holdings: Items[Callable[[ExitRequest], Iterator[PoolHoldings]]] = nothing
    """Holdings that `outcry exit` and `outcry exit-offer` take out of the vault's pool."""
    exit_ledgers: Items[Callable[[ExitRequest], Iterator[Holdings]]] = nothing
    """Holdings that `outcry exit` takes out of other contracts. They record their own errors."""
    exit_kit_ledgers: Items[Callable[[Exits, Path, Path], None]] = nothing
    """Writers of what a kit needs for those, given the vault, `--wallet` and the folder."""
    exit_kit_files: Items[Callable[[PoolExit, Path | None, Path], None]] = nothing
    """Writers of further files for `outcry exit-kit`, given the pool, `--keys` and the folder."""
