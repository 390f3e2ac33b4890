"""A wallet's files for one proven state, in `<wallet>.states/<chain>-<contract>-<state>`."""

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Self

import msgspec

from outcry.client.store import RecordStore, wallet_store
from outcry.features.states.holder.faults import ExitKeyMissing, StateFolderUnusable
from outcry.features.states.holder.link import NO_ANSWER, OperatorLink
from outcry.features.states.lib.faults import StateKeyUnusable
from outcry.features.states.lib.keys import has_key, keep_key, key_path, load_key
from outcry.features.states.settlement.deployment import StatesDeployment, verify_states
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.keys import StatementKey
from outcry.primitives.secp256k1 import checksum_address


class KeptState(msgspec.Struct, frozen=True, tag="outcry/states/kept/1"):
    """A state whose contracts a wallet has verified."""

    deployment: StatesDeployment
    number: int

    @property
    def place(self) -> tuple[int, bytes, int]:
        """The chain's id, the contract, and the state's number."""
        return self.deployment.chain_id, self.deployment.address(), self.number


def _states_store(wallet: RecordStore | Path | str) -> RecordStore:
    """The store of proven states, given as `wallet.store("states")` or by the wallet's file."""
    store = wallet if isinstance(wallet, RecordStore) else wallet_store(wallet, "states")
    return store.raising(StateFolderUnusable)


def kept_states(wallet: RecordStore | Path | str) -> Iterator[KeptState]:
    """The states that a wallet has used. Those with unreadable records are left out."""
    store = _states_store(wallet)
    for folder in sorted(store.path().glob("*")):
        with suppress(StateFolderUnusable):
            if kept := store.get(f"{folder.name}/state", KeptState):
                yield kept


def damaged_states(wallet: RecordStore | Path | str) -> list[Path]:
    """The folders that `kept_states` leaves out because of their records."""
    readable = {StateFolder.of_kept(wallet, kept).path for kept in kept_states(wallet)}
    records = _states_store(wallet).path().glob("*/state.json")
    return sorted({record.parent for record in records} - readable)


class StateFolder:
    """The files in `path`. None has a secret."""

    def __init__(self, path: Path) -> None:
        self.path, self.logs, self.journal = path, path / "logs", path / "signed.db"
        self.snapshot = path / "snapshot"
        self.store = RecordStore.of_files(path, StateFolderUnusable)
        self._key = path / "exit.key"

    @classmethod
    def beside(cls, wallet: RecordStore | Path | str, state: StateContract) -> Self:
        """The folder that the commands use for the wallet in this file."""
        return cls.of_kept(wallet, KeptState(state.chain.deployment, state.number))

    @classmethod
    def of_kept(cls, wallet: RecordStore | Path | str, kept: KeptState) -> Self:
        """The folder of `beside`, without a connection."""
        chain_id, contract, number = kept.place
        return cls(_states_store(wallet).path(f"{chain_id}-{checksum_address(contract)}-{number}"))

    def kept_key(self, key: StatementKey) -> Path | None:
        """The file of the exit's proving key, if this folder has it undamaged."""
        return self._key if has_key(key, self._key) else None

    def copy_from(self, source: "StateFolder", kept: KeptState) -> bool:
        """Keep a state and any exit key that it needs, and return whether that was found.

        Errors: `StateFolderUnusable`, OSError.
        """
        self.store.put("state.json", kept)
        if not kept.deployment.needs_exit_key:
            return True
        key = kept.deployment.plan.keys.exit
        if not self.kept_key(key) and has_key(key, file := source.kept_key(key) or key_path(key)):
            self.store.write(self._key.name, file.read_bytes())
        return self.kept_key(key) is not None

    def opening(self, earlier: int) -> Path:
        """The record of the transaction that opens an account after so many `earlier` ones."""
        return self.path / f"open-{earlier}.json"

    def note_deposit(self, token: int) -> None:
        """Note that the wallet itself deposits a token. Errors: `StateFolderUnusable`."""
        self.store.write(f"{token}.deposited", b"")

    def deposited_tokens(self) -> set[int]:
        """The tokens of `note_deposit`."""
        return {int(one.stem) for one in self.path.glob("*.deposited") if one.stem.isdecimal()}

    def prepare_exit(self, state: StateContract, link: OperatorLink, file: Path | None) -> None:
        """Verify the contracts, and keep their address and any proving key that an exit needs.

        Errors: `StatesNotGenuine`, `StateFolderUnusable`, OSError, and those of `exit_key`.
        """
        chain, deployment = state.chain, state.chain.deployment
        if not chain.is_verified and verify_states(chain, chain.states.address) != deployment:
            raise StateFolderUnusable(f"{self.path} is of an earlier deployment; move it away")
        chain.is_verified = True
        if deployment.needs_exit_key:
            content = self.exit_key(deployment.plan.keys.exit, link, file).read_bytes()
            self.store.write(self._key.name, content)
        self.keep(state)

    def keep(self, state: StateContract) -> None:
        """Note a verified state for `kept_states`. Errors: `StateFolderUnusable`."""
        self.store.put("state.json", KeptState(state.chain.deployment, state.number))

    def exit_key(self, key: StatementKey, link: OperatorLink, file: Path | None) -> Path:
        """A checked file of the proving key: given, kept, cached, derived, or the operator's.

        Errors: `StateKeyUnusable` for a wrong `file`, `ExitKeyMissing`, `StateKeyNotStored`.
        """
        if file:
            load_key(key, file)
            return file
        for path in self._key, None:
            with suppress(StateKeyUnusable):
                load_key(key, path)
                return path or key_path(key)
        try:
            keep_key(key, link.exit_key())
        except (StateKeyUnusable, *NO_ANSWER) as fault:
            raise ExitKeyMissing(f"the exit's proving key is missing: {fault.told()[0]}") from None
        return key_path(key)
