"""Solana's runtime (LiteSVM) with what it lacks: slots, commitments, blockhashes and a file.

Each transaction gets a new slot at once. Every version of an account is kept, so that each
commitment has its own state.
"""

import threading
import time
from collections import defaultdict
from pathlib import Path
from typing import Any, Final, Literal

import msgspec
from solders import system_program
from solders.account import Account
from solders.hash import Hash
from solders.keypair import Keypair
from solders.litesvm import LiteSVM
from solders.pubkey import Pubkey
from solders.token import ID as TOKEN_PROGRAM
from solders.token.state import Mint
from solders.transaction import Transaction
from solders.transaction_metadata import FailedTransactionMetadata

from outcry.features.crosschain.client.chains.solana_tokens import SplToken, transfer_lamports
from outcry.primitives.runtime.durable import replace_file

SLOT_S: Final = 0.4
BLOCKHASH_SLOTS_MAX: Final = 150  # a transaction with an older blockhash is refused
FIRST_SLOT: Final = 1_000  # that of block 0: slots and heights differ, as on the public chain
SOL: Final = 10**9
GENESIS_HASH: Final = Hash.hash(b"outcry devnet")
ISSUER: Final = Keypair.from_seed(bytes(Hash.hash(b"outcry devnet issuer")))
USDC: Final = SplToken(Pubkey(bytes(Hash.hash(b"outcry devnet USDC"))), 6)

SolanaCommitment = Literal["processed", "confirmed", "finalized"]


class PreflightFailed(Exception):
    """A transaction was not executed. `error` is Solana's `TransactionError` as JSON."""

    def __init__(self, error: Any, words: str, logs: list[str] | None = None) -> None:
        super().__init__(words)
        self.error, self.logs = error, logs or []


class _Executed(msgspec.Struct):
    """A transaction, with the `accounts` that it changed: a line of the file."""

    signature: str
    slot: int
    time_s: float
    accounts: dict[str, bytes]


class SolanaLedger:
    """A chain with a `USDC` that its `ISSUER` can mint and freeze. Any thread may use it.

    A slot is confirmed after `confirmation_slots` and final after `finality_slots`; if those are
    None, only by `finalize`. You can change both. Without `slot_s`, time adds no slots.
    """

    def __init__(
        self, file: Path | None = None, finality_slots: int | None = 0, slot_s: float | None = None
    ) -> None:
        self.finality_slots, self.confirmation_slots = finality_slots, 0
        self.lock = threading.RLock()
        self._file, self._slot_s = file, slot_s
        self._svm = LiteSVM().with_blockhash_check(False).with_transaction_history(0)
        self._executed: dict[str, _Executed] = {}
        self._versions: dict[str, list[_Executed]] = defaultdict(list)
        stored = file.read_bytes() if file and file.exists() else b""
        lines = stored.split(b"\n")[:-1]  # a kill can leave half a line, which was not answered
        history = [msgspec.json.decode(line, type=_Executed) for line in lines] or [_genesis()]
        self._restore(history)
        self._slot, self._ticked_s = history[-1].slot, history[-1].time_s
        self._final = FIRST_SLOT

    def slot(self, commitment: SolanaCommitment = "processed") -> int:
        """The newest slot that has a commitment."""
        with self.lock:
            if self._slot_s:
                passed = max(0, int((time.time() - self._ticked_s) / self._slot_s))
                self._slot += passed
                self._ticked_s += passed * self._slot_s
            if self.finality_slots is not None:
                self._final = max(self._final, self._slot - self.finality_slots)
            if commitment == "confirmed":
                return max(self._final, self._slot - self.confirmation_slots)
            return self._final if commitment == "finalized" else self._slot

    def advance(self, slots: int) -> None:
        """Add empty slots."""
        with self.lock:
            self._slot += slots

    def finalize(self) -> None:
        """Make all slots final."""
        with self.lock:
            self._final = self.slot()

    def drop_unfinalized(self) -> None:
        """Undo the transactions that are not final, as a fork does. They can be sent again."""
        with self.lock:
            final = self.slot("finalized")
            self._restore([one for one in self._executed.values() if one.slot <= final])

    def blockhash(self, slot: int) -> Hash:
        """The hash of a slot's block."""
        return Hash(bytes(GENESIS_HASH)[:24] + slot.to_bytes(8))

    def rent(self, size: int) -> int:
        """The lamports that make an account of so many bytes exempt from rent."""
        with self.lock:
            return self._svm.minimum_balance_for_rent_exemption(size)

    def account(self, address: Pubkey, slot: int) -> Account | None:
        """An account as it was at the end of a slot."""
        with self.lock:
            if (name := str(address)) not in self._versions:
                return self._svm.get_account(address)
            for version in reversed(self._versions[name]):
                if version.slot <= slot:
                    account = Account.from_bytes(version.accounts[name])
                    return account if account.lamports else None
            return None

    def slot_of(self, signature: str) -> int | None:
        """The slot in which a transaction was executed."""
        found = self._executed.get(signature)
        return found.slot if found else None

    def send(self, transaction: Transaction) -> str:
        """Execute and store a transaction; its signature. Errors: `PreflightFailed`."""
        with self.lock:
            self._preflight(transaction)
            before = {key: self._svm.get_account(key) for key in transaction.message.account_keys}
            self._svm.send_transaction(transaction)
            changed = {
                str(key): bytes(new or Account.default())
                for key, old in before.items()
                if (new := self._svm.get_account(key)) != old
            }
            self._slot += 1
            done = _Executed(str(transaction.signatures[0]), self._slot, self._ticked_s, changed)
            self._index(done)
            if self._file:
                with self._file.open("ab") as file:
                    file.write(msgspec.json.encode(done) + b"\n")
            return done.signature

    def fund(self, address: str, lamports: int = 0, usdc: int = 0) -> str:
        """Give SOL and units of USDC by a transaction. Errors: `PreflightFailed`."""
        issuer, to = ISSUER.pubkey(), Pubkey.from_string(address)
        steps = [transfer_lamports(issuer, to, lamports)]
        if usdc:
            steps += [USDC.create(issuer, to), USDC.issue(issuer, to, usdc)]
        with self.lock:
            recent = self.blockhash(self.slot())
            return self.send(Transaction.new_signed_with_payer(steps, issuer, [ISSUER], recent))

    def _preflight(self, transaction: Transaction) -> None:
        recent = transaction.message.recent_blockhash
        slot = int.from_bytes(bytes(recent)[24:])
        if recent != self.blockhash(slot) or not 0 <= self.slot() - slot <= BLOCKHASH_SLOTS_MAX:
            raise PreflightFailed("BlockhashNotFound", "Blockhash not found")
        if str(transaction.signatures[0]) in self._executed:
            raise PreflightFailed("AlreadyProcessed", "This transaction has already been processed")
        result = self._svm.simulate_transaction(transaction)
        if isinstance(result, FailedTransactionMetadata):
            error = msgspec.json.decode(result.to_json())["err"]
            raise PreflightFailed(error, str(error), result.meta().logs())

    def _index(self, executed: _Executed) -> None:
        self._executed[executed.signature] = executed
        for name in executed.accounts:
            self._versions[name].append(executed)

    def _restore(self, history: list[_Executed]) -> None:
        """Make the runtime and the file hold this history alone."""
        self._executed.clear()
        for versions in self._versions.values():
            versions.clear()
        for executed in history:
            self._index(executed)
        for address in map(Pubkey.from_string, self._versions):
            account = self.account(address, history[-1].slot)
            self._svm.set_account(address, account or Account.default())
        if self._file:
            replace_file(self._file, msgspec.json.Encoder().encode_lines(history))


def _genesis() -> _Executed:
    issuer = ISSUER.pubkey()
    mint = Mint(issuer, 0, USDC.decimals, is_initialized=True, freeze_authority=issuer)
    accounts = {
        str(issuer): bytes(Account(10**10 * SOL, b"", system_program.ID)),
        str(USDC.mint): bytes(Account(SOL, bytes(mint), TOKEN_PROGRAM)),
    }
    return _Executed("", FIRST_SLOT, time.time(), accounts)
