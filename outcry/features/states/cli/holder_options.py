"""The options of a trader's commands. They find the state to which the wallet has deposited."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.exits.tables import known_nodes
from outcry.cli.options import endpoints
from outcry.cli.output import counted, instant, progress, say, waiting_may_end
from outcry.features.states.cli.options import StateOptions, address_in

if TYPE_CHECKING:
    from outcry.features.states.holder.folder import KeptState, StateFolder
    from outcry.features.states.holder.follower import WalletFollower
    from outcry.features.states.holder.holder import StateHolder
    from outcry.features.states.settlement.deployment import Progress
    from outcry.features.states.settlement.state import StateContract

ExitKeyOption = Annotated[
    Path | None,
    typer.Option(
        metavar="FILE", help="The exit's proving key, which only contracts of version 1 need."
    ),
]


@dataclass(frozen=True)
class KeptOptions(StateOptions):
    """The options of a command that uses what the wallet keeps of a state."""

    @contextmanager
    def open_state(self, secret: bytes | None = None) -> "Iterator[StateContract]":
        """The state. A kept one is not verified again, so a later release can still leave it."""
        urls = self.endpoints()
        from outcry.features.states.settlement.chain import StatesChain
        from outcry.features.states.settlement.state import StateContract

        local = self.local()
        if not (local and local.address_file.exists()) and (kept := self._kept()):
            with StatesChain(urls, kept.deployment, secret) as chain:
                yield StateContract(chain, kept.number)
        else:
            with super().open_state(secret) as state:
                yield state

    def files(self, state: "StateContract") -> "StateFolder":
        """The folder beside the wallet; without a wallet, one in the devnet."""
        from outcry.features.states.holder.folder import StateFolder

        local = None if self.wallet.exists() else self.local()
        return StateFolder.beside(local.folder / "wallet" if local else self.wallet, state)

    def _kept(self) -> "KeptState | None":
        from outcry.features.states.holder.folder import kept_states
        from outcry.features.states.settlement.connection import EvmConnection

        address = address_in(self.contract) if self.contract else None
        with EvmConnection(self.endpoints()) as chain:
            found = [
                kept
                for kept in kept_states(self.wallet)
                if kept.deployment.chain_id == chain.chain_id
                and address in (None, kept.deployment.address())
                and self.state in (None, kept.number)
            ]
        if len(found) > 1:
            raise typer.BadParameter(
                f"{self.wallet} has used several states; name one with --contract and --state"
            )
        return found[0] if found else None


@dataclass(frozen=True)
class OperatorOptions(KeptOptions):
    """The options of a command that can ask the operator."""

    operator: Annotated[
        str, typer.Option(envvar="OUTCRY_OPERATOR", metavar="URL", help="The operator's API.")
    ] = ""

    def operator_url(self) -> str:
        """The operator's address, or empty. Errors: BadParameter."""
        return self.operator and endpoints(self.operator, 1)[0]

    @contextmanager
    def holder(self, account: int | None = None, snapshot: str = "") -> "Iterator[StateHolder]":
        """The wallet in the state, with its history up to the chain's newest block."""
        with self.unsynced_holder(account) as holder:
            if snapshot:
                _begin_from(holder.follower, snapshot)
            with following(holder.follower) as on_progress:
                holder.sync(on_progress)
            yield holder

    @contextmanager
    def unsynced_holder(self, account: int | None = None) -> "Iterator[StateHolder]":
        """The wallet in the state, before it has read any log."""
        url, secret = self.operator_url(), self.secret()
        with self.open_state(secret) as state, waiting_may_end("the same command"):
            from outcry.features.states.holder.holder import StateHolder
            from outcry.primitives.secp256k1 import EvmKey

            yield StateHolder(state, EvmKey(secret), self.files(state), url, account)


@dataclass(frozen=True)
class HolderOptions(OperatorOptions):
    """The options of a command for one account."""

    account: Annotated[
        int | None, typer.Option(min=0, help="The account's number; default: your newest.")
    ] = None


@contextmanager
def reading() -> "Iterator[Progress]":
    """A progress bar for a follower of logs."""
    with counted("reading the chain's logs", 100) as count:
        yield lambda done, total: count(100 * done // total)
        count(100)


@contextmanager
def following(follower: "WalletFollower") -> "Iterator[Progress]":
    """A progress bar for a follower's sync, which may begin from a node in OUTCRY_NODE."""
    follower.add_servers(known_nodes())
    with reading() as on_progress:
        yield on_progress
    for reason in follower.refused:
        say(f"a snapshot was ignored: {reason}")


def _begin_from(follower: "WalletFollower", source: str) -> None:
    """Use the snapshot that the user has named. Errors: `StateSnapshotInvalid`, `ChainFault`."""
    from outcry.features.states.holder.follower import served_snapshot
    from outcry.features.states.settlement.faults import StateSnapshotInvalid
    from outcry.settlement.tables.fetching import FetchFailed, fetch

    try:
        with progress("fetching the snapshot"):
            content = fetch(source, known_nodes(), served_snapshot)
    except FetchFailed as error:
        raise StateSnapshotInvalid(f"there is no such snapshot: {error}") from None
    with reading() as on_progress:
        follower.begin_from(content, on_progress)


def time_text(time_s: int) -> str:
    """A time of the chain."""
    return instant(1_000 * time_s)
