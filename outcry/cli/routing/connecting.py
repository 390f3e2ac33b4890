"""The options that the commands for swaps share, and the `Routing` that follows from them.

@app.command("gas")
def gas(options: RoutingOptions) -> None:
    head = with_routing(options, lambda routing: routing.chain.head())
"""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import AsyncExitStack, aclosing, asynccontextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING, Annotated, TypeVar

import typer

from outcry.cli.connect import open_trader
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import OwnerOptions
from outcry.cli.options import EvmOption, NodeOption, YesOption, chain_endpoints
from outcry.cli.output import say
from outcry.routing.locations import SETTINGS_VARIABLE, records_folder, settings_path

if TYPE_CHECKING:
    from outcry.client import Wallet
    from outcry.routing.session import Routing
    from outcry.routing.settings import RoutingSettings

T = TypeVar("T")

SettingsOption = Annotated[
    Path | None,
    typer.Option(
        "--routing",
        envvar=SETTINGS_VARIABLE,
        metavar="FILE",
        help="Chain, venues and limits; default: routing.toml beside the wallet, or else the "
        "known venues of the chain at --evm.",
    ),
]
DryRunOption = Annotated[bool, typer.Option("--dry-run", help="Check it, but sign nothing.")]


@dataclass(frozen=True)
class RoutingOptions(OwnerOptions):
    """The options of a command that uses outside venues. With a node, Outcry is a venue, too."""

    node: NodeOption = ""
    routing: SettingsOption = None
    evm: EvmOption = ""


@dataclass(frozen=True)
class SigningOptions(RoutingOptions):
    """The options of such a command that asks before it signs."""

    dry_run: DryRunOption = False
    yes: YesOption = False


def with_routing(
    options: RoutingOptions, work: "Callable[[Routing], Awaitable[T]]", *, has_wallet: bool = True
) -> T:
    """Open the wallet, and run `work`. Errors: those of `open_routing`, and its own."""
    from outcry.cli.running import run

    wallet = open_wallet(options.wallet) if has_wallet else None

    async def connected() -> T:
        async with open_routing(options, wallet) as routing:
            return await work(routing)

    return run(connected)


@asynccontextmanager
async def open_routing(
    options: RoutingOptions, wallet: "Wallet | None", *, needs_node: bool = False
) -> "AsyncIterator[Routing]":
    """The swaps of the opened wallet, or without one of an empty wallet that leaves no records.

    Errors: those of `find_settings`; with `needs_node` also those of a node that is named.
    """
    from outcry.client import ChainUnreachable, NetworkUnnamed, NodeUnreachable, Wallet
    from outcry.client.faults import WrongChain
    from outcry.routing.session import Routing

    settings, trader, is_empty = await find_settings(options), None, wallet is None
    async with AsyncExitStack() as stack:
        if wallet is None:
            wallet, folder = Wallet.create(), Path(stack.enter_context(TemporaryDirectory()))
        else:
            folder = records_folder(options.wallet)
        if options.node:
            connecting = open_trader(options.node, wallet, ",".join(settings.endpoints))
            try:
                connected = await stack.enter_async_context(connecting)
                if is_empty:
                    connected._pin.accept()  # it has nothing to lose, and is not saved
                await connected._pin.require()
                trader = connected
            except (ChainUnreachable, NetworkUnnamed, NodeUnreachable, WrongChain) as fault:
                if needs_node:
                    raise
                say(f"going on without Outcry: {fault.told()[0]} ({fault.code})")
        async with Routing.connect(settings, wallet, folder, trader=trader) as routing:
            yield routing


async def find_settings(options: RoutingOptions) -> "RoutingSettings":
    """Read the settings from a file, or take the defaults of the chain.

    Errors: `InvalidRoutingSettings`; without a file also `ChainUnreachable`.
    """
    from outcry.routing.faults import InvalidRoutingSettings
    from outcry.routing.settings_file import load_settings, settings_for

    if path := options.routing or settings_path(options.wallet):
        return load_settings(path)
    if not options.evm:
        raise InvalidRoutingSettings(
            "no chain is named; add --evm URL or --routing FILE, or for a devnet run: "
            'eval "$(outcry devnet env alice)"'
        )
    endpoints = chain_endpoints(options.evm)
    return settings_for(await _chain_id(endpoints), endpoints)


async def _chain_id(endpoints: list[str]) -> int:
    from outcry.client.evm.rpc import Rpc, integer
    from outcry.client.faults import WrongChain

    async with aclosing(Rpc(endpoints, chain_id=1)) as rpc:
        try:
            return integer(await rpc.call("eth_chainId"))
        except WrongChain as other:
            return other.found
