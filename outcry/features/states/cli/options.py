"""The options of `outcry state`, which find a devnet on this machine by themselves.

with options.open_state(options.secret()) as state:
    options.send(state.chain, state.post_bond())
"""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from hashlib import sha256
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.devnet.cluster import UP_DIRECTORY
from outcry.cli.opened_wallet import allows_unrecorded, open_wallet
from outcry.cli.options import WALLET_DEFAULT, JsonOption, WalletOption, chain_endpoints
from outcry.cli.output import print_json, progress, say, waiting_may_end
from outcry.primitives.amounts import UINT256_MAX, format_units, parse_units
from outcry.primitives.codec import Malformed
from outcry.primitives.text.human_text import harmless
from outcry.primitives.text.numerals import ungrouped

if TYPE_CHECKING:
    from outcry.devnet.states import DevnetStates
    from outcry.features.states.settlement.chain import StatesChain
    from outcry.features.states.settlement.connection import EvmConnection, StateCall
    from outcry.features.states.settlement.state import StateContract
    from outcry.settlement import Receipt

STATES_MAX = 2**32  # a higher number: wrong use


@dataclass(frozen=True)
class ChainOptions:
    """The options of a command that uses an EVM chain."""

    evm: Annotated[
        str,
        typer.Option(
            "--evm",
            envvar="OUTCRY_EVM",
            metavar="URL[,URL]",
            help="JSON-RPC endpoints of the EVM chain; default: that of the devnet.",
        ),
    ] = ""
    devnet: Annotated[
        Path, typer.Option("--devnet", metavar="DIR", help="The directory of a devnet.")
    ] = UP_DIRECTORY
    wallet: WalletOption = WALLET_DEFAULT
    as_json: JsonOption = False

    def local(self) -> "DevnetStates | None":
        """The devnet, if there is one and no other chain is named."""
        from outcry.devnet.layout import Layout
        from outcry.devnet.states import DevnetStates

        layout = Layout(self.devnet)
        found = DevnetStates(layout) if layout.exists() else None
        return found if found and self.evm in ("", found.evm) else None

    def endpoints(self) -> list[str]:
        """The chain's endpoints. Errors: BadParameter."""
        from outcry.cli.running import quiet_logs

        quiet_logs()
        if local := self.local():
            return [local.evm]
        if not self.evm:
            raise typer.BadParameter("no chain is named; add --evm, or run: outcry devnet up")
        return chain_endpoints(self.evm)

    def secret(self) -> bytes:
        """The wallet's EVM key; on a devnet without a wallet, that of a funded account."""
        if self.wallet == WALLET_DEFAULT and not self.wallet.exists() and (local := self.local()):
            return local.secret
        return open_wallet(self.wallet).evm.secret

    def records(self, chain: "EvmConnection") -> Path:
        """The folder for the sender's transactions on this chain."""
        from outcry.client.store import store_path

        local = self.local()
        root = local.folder if local else store_path(self.wallet, "sent")
        return root / f"{chain.chain_id}-{chain.sender.address.hex()}"

    def send(self, chain: "EvmConnection", call: "StateCall") -> "Receipt":
        """Send a call. If that is interrupted, a repetition waits for the same transaction."""
        from outcry.client.store import RecordStore
        from outcry.features.states.settlement.faults import StateRecordUnusable
        from outcry.settlement.sender import Sent

        store = RecordStore.of_files(self.records(chain), StateRecordUnusable)
        store = replace(store, allow_unrecorded=allows_unrecorded())
        key = f"{sha256((call.to or b'') + call.data).hexdigest()}.json"
        if store.get(key, Sent):
            say("continuing with the transaction of an interrupted command")
        with progress("waiting for the chain"), waiting_may_end("the same command"):
            receipt = chain.send_recorded(call, store, key)
        store.remove(key)
        return receipt

    def show(self, facts: Mapping[str, Any]) -> None:
        """Print a result, with bytes as addresses."""
        show_facts(facts, as_json=self.as_json)


@dataclass(frozen=True)
class ContractOptions(ChainOptions):
    """The options of a command that uses deployed contracts."""

    contract: Annotated[
        str,
        typer.Option(
            "--contract",
            envvar="OUTCRY_STATES",
            metavar="ADDRESS",
            help="The address of the contract States; default: that of the devnet.",
        ),
    ] = ""

    def address(self) -> bytes:
        """The address of `States`. Errors: BadParameter, `InvalidKey`."""
        if self.contract:
            return address_in(self.contract)
        if (local := self.local()) and local.address_file.exists():
            return address_in(local.address_file.read_text(encoding="ascii"))
        raise typer.BadParameter(
            "no contract is named; add --contract, or run: outcry state deploy"
        )

    def connect(self, secret: bytes | None = None) -> "StatesChain":
        """Verify the contracts, and connect. Errors: those of `StatesChain.connect`."""
        endpoints, address = self.endpoints(), self.address()
        from outcry.features.states.settlement.chain import StatesChain

        with progress("verifying the contracts"):
            return StatesChain.connect(endpoints, address, secret)


@dataclass(frozen=True)
class StateOptions(ContractOptions):
    """The options of a command that uses one state."""

    state: Annotated[
        int | None,
        typer.Option(
            "--state",
            envvar="OUTCRY_STATE",
            min=0,
            max=STATES_MAX,
            help="The state's number; default: 1 on a devnet.",
        ),
    ] = None

    def number(self) -> int:
        """The state's number. Errors: BadParameter."""
        if self.state is None and not self.local():
            raise typer.BadParameter("no state is named; add --state with its number")
        return 1 if self.state is None else self.state

    @contextmanager
    def open_state(self, secret: bytes | None = None) -> "Iterator[StateContract]":
        """The state on verified contracts. Errors: `StateNotFound`, and those of `connect`."""
        with self.connect(secret) as chain:
            from outcry.features.states.settlement.state import StateContract

            state = StateContract(chain, self.number())
            state.standing()
            yield state


def show_facts(facts: Mapping[str, Any], *, as_json: bool) -> None:
    """Print a result, with bytes as addresses."""
    from outcry.primitives.secp256k1 import checksum_address

    facts = {
        name: checksum_address(fact) if isinstance(fact, bytes) else fact
        for name, fact in facts.items()
    }
    if as_json:
        print_json(facts)
        return
    for name, fact in facts.items():
        text = ("no", "yes")[fact] if isinstance(fact, bool) else fact
        typer.echo(harmless(f"{name.replace('_', ' ')}: {text}"))


def address_in(text: str) -> bytes:
    """An address. Errors: `InvalidKey`."""
    from outcry.client import parse_address

    return parse_address(text)


def amount_in(text: str, decimals: int) -> int:
    """Return the units in an option's amount of tokens, or raise `BadParameter`."""
    try:
        return parse_units(ungrouped(text), decimals, UINT256_MAX)
    except Malformed as fault:
        raise typer.BadParameter(fault.sentence) from None


def stake_text(chain: "StatesChain", amount: int) -> str:
    """An amount of the stake token."""
    return format_units(amount, chain.decimals(chain.plan.stake_token))
