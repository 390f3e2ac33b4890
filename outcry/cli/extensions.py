"""The hooks by which features extend the commands of the core.

    @doctor_checks.add                    # in features/<name>/cli/doctor.py
    def check_pool(config: Config, genesis: NetworkGenesis | None) -> Iterator[Finding]: ...

Each hook names a module of a feature's package `cli`, which is imported only when the hook is used.
"""

from collections import defaultdict
from collections.abc import Awaitable, Callable, Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any, Generic, NamedTuple, TypeVar

from outcry import features
from outcry.cli.option_groups import App

if TYPE_CHECKING:
    from outcry.cli.doctor.findings import Finding
    from outcry.cli.exits.holdings import ExitRequest, Holdings, PoolHoldings
    from outcry.cli.wallet.other_chains import ChainTransfer, TransferOptions
    from outcry.client import Viewer, Wallet
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.node.config import Config
    from outcry.node.directory import ListedChain
    from outcry.settlement import Exits
    from outcry.settlement.pool_exit import PoolExit

F = TypeVar("F", bound=Callable[..., object])


class Hook(Generic[F]):
    """The functions of type `F` that features add in their `module`, in the order of features."""

    def __init__(self, module: str) -> None:
        self._module = module
        self._added: defaultdict[str, list[F]] = defaultdict(list)

    def add(self, function: F) -> F:
        """Add the decorated function."""
        if not function.__module__.endswith(f".cli.{self._module}"):
            raise TypeError(f"move {function.__name__} to the module cli.{self._module}")
        self._added[function.__module__].append(function)
        return function

    def __iter__(self) -> Iterator[F]:
        for module in features.submodules("cli", self._module):
            yield from self._added[module.__name__]


class Remark(NamedTuple):
    """A line of `text` about an account's money that is in `place`, and not among its balances.

    `figures` say the same for programs. If the money is among the balances after all, `reserved`
    has its units by token.
    """

    place: str
    text: str
    figures: dict[str, Any] | None = None
    reserved: dict[int, int] | None = None
    subject: str = ""  # tells the same money apart if several accounts report it


balance_remarks: "Hook[Callable[[Viewer, bytes], Awaitable[list[Remark]]]]" = Hook("remarks")
"""The remarks on an account below `outcry account`, `outcry wallet balance` and `outcry risk`."""
wallet_remarks: "Hook[Callable[[Wallet, Path, Path | None], Awaitable[list[Remark]]]]" = Hook(
    "chains"
)
"""The remarks of `outcry wallet balance` on other chains, given `--wallet` and `--chains`."""
market_remarks: "Hook[Callable[[Viewer], Awaitable[list[Remark]]]]" = Hook("notices")
"""The remarks of `outcry market list` and `outcry status` on further markets. They load little."""
node_warnings: "Hook[Callable[[Viewer, Wallet], Awaitable[list[str]]]]" = Hook("warnings")
"""The warnings of each command about a wallet's deadlines. They raise nothing, and load little."""
stored_warnings: "Hook[Callable[[Wallet], list[str]]]" = Hook("warnings")
"""The same without a node."""
chain_transfers: "Hook[Callable[[TransferOptions, ChainTransfer], None]]" = Hook("transfers")
"""The one function behind `outcry wallet deposit --from-chain` and `outcry withdraw --to-chain`."""
page_listings: "Hook[Callable[[Path, Path | None], list[ListedChain]]]" = Hook("page_chains")
"""The other chains that `outcry page` offers, given `--wallet` and `--chains`."""
doctor_checks: "Hook[Callable[[Config, NetworkGenesis | None], Iterator[Finding]]]" = Hook("doctor")
"""The checks of `outcry doctor`."""
exit_holdings: "Hook[Callable[[ExitRequest], Iterator[PoolHoldings]]]" = Hook("exits")
"""The holdings that `outcry exit` and `outcry exit-offer` take out of the vault's pool."""
exit_ledgers: "Hook[Callable[[ExitRequest], Iterator[Holdings]]]" = Hook("exits")
"""The holdings that `outcry exit` takes out of other contracts. They record their own errors."""
exit_kit_ledgers: "Hook[Callable[[Exits, Path, Path], None]]" = Hook("exits")
"""The writers of what a kit needs for those, given the vault, `--wallet` and the folder."""
exit_kit_files: "Hook[Callable[[PoolExit, Path | None, Path], None]]" = Hook("exits")
"""The writers of further files for `outcry exit-kit`, given the pool, `--keys` and the folder."""


def subcommands(module: str) -> list[App]:
    """The `app` of each feature's `module`: "markets" for `outcry market`, and so on."""
    return [found.app for found in features.submodules("cli", module)]


def reserved_in(remarks: list[Remark], token: int) -> int:
    """The reserved units of a token that these remarks explain, and so are in no order."""
    return sum(remark.reserved.get(token, 0) for remark in remarks if remark.reserved)


async def further_markets(viewer: "Viewer") -> list[Remark]:
    """The remarks of all features on their markets."""
    return [remark for find in market_remarks for remark in await find(viewer)]


async def remarks_on(viewer: "Viewer", address: bytes) -> list[Remark]:
    """The remarks of all features on an account's balances."""
    return [remark for find in balance_remarks for remark in await find(viewer, address)]
