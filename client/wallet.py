"""A trader's two keys: the EVM key that owns the account, and the key that signs orders.

    wallet = Wallet.create()
    wallet.save(path, passphrase)             # takes a second on purpose: use a thread
    wallet = Wallet.load(path, passphrase)

Only the EVM key can move money on chain and authorise trading keys, and it signs withdrawals. The
Ed25519 trading key signs envelopes; a thief can do only what the key was authorised for.
"""

import dataclasses
import secrets
from pathlib import Path
from typing import Any, Self

from base58 import b58encode

from outcry.client.faults import InvalidKey, WalletExists, WalletInvalid
from outcry.client.pending import LockedTransactions, PendingTransactions
from outcry.client.store import RecordStore, StoreName, wallet_store
from outcry.exchange.envelope import Scope
from outcry.primitives import keystore
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.hashing import digest
from outcry.primitives.secp256k1 import ADDRESS_BYTES, SECRET_BYTES, EvmKey, checksum_address
from outcry.primitives.text.human_text import harmless

AUTHORIZED_S = 30 * 24 * 3_600  # default lifetime of a trading key
SCOPE_DEFAULT = Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW | Scope.CHAT

_EVM, _TRADING, _SPENDING = "evm", "trading", "spending"
_DERIVED = "outcry/trading-key/1"
_DEVELOPMENT_SCRYPT_N = 1 << 12


class Wallet:
    """The keys of one account. `evm` owns it, `trading` signs for it.

    `notes` are of what it sent to the EVM chain and has not heard of yet, `payments` likewise of
    private payments, and `withdrawals` of `withdrawing`; they lie beside its file. If it has an
    imported `spending` key, its private notes are that key's, and not those of `evm`.
    """

    __slots__ = (
        "_allow_unrecorded",
        "_file",
        "_stores",
        "evm",
        "notes",
        "payments",
        "spending",
        "trading",
        "trading_seed",
        "withdrawals",
    )

    def __init__(self, evm_secret: bytes, trading_seed: bytes, spending: bytes = b"") -> None:
        """Create a wallet from its secret keys.

        Errors: `InvalidKey` unless `evm_secret` and `trading_seed` are valid 32-byte keys.
        """
        try:
            self.evm = EvmKey(evm_secret)
            self.trading = SigningKey(trading_seed)
        except ValueError as error:
            raise InvalidKey(f"not a private key ({error}); give 32 bytes") from None
        self.trading_seed = trading_seed
        self.spending = spending
        self._file: Path | None = None
        self._stores: dict[StoreName, RecordStore] = {}
        self._allow_unrecorded = False
        self.notes, self.payments = PendingTransactions(), PendingTransactions()
        self.withdrawals = LockedTransactions()

    @classmethod
    def create(cls) -> Self:
        """Two fresh keys from the operating system's randomness."""
        return cls(secrets.token_bytes(SECRET_BYTES), secrets.token_bytes(SECRET_BYTES))

    @classmethod
    def from_hex(cls, text: str) -> Self:
        """The wallet of an EVM private key in hex, with or without 0x.

        The trading key is derived from it one way, so the same EVM key gives the same wallet on
        every machine, and a stolen trading key says nothing about the EVM key.
        Errors: `InvalidKey`.
        """
        digits = harmless(text).strip().removeprefix("0x")
        try:
            secret = bytes.fromhex(digits)
        except ValueError:
            secret = b""
        if len(secret) != SECRET_BYTES:
            raise InvalidKey("not a private key; give 64 hex digits, with or without 0x")
        return cls(secret, digest(_DERIVED, bytes(32), secret))

    @classmethod
    def load(cls, path: Path | str, passphrase: str, *, allow_unrecorded: bool = False) -> Self:
        """The wallet in a keystore file.

        Deposits, withdrawals and payments stop with `RecordUnusable` if their record beside this
        file is damaged or cannot be written. With `allow_unrecorded` they are sent anyway, and a
        repetition may pay twice.

        Errors: `KeystoreUnreadable`, `WrongPassphrase`, `WalletInvalid`.
        """
        named = keystore.read(Path(path), passphrase)
        if set(named) - {_SPENDING} != {_EVM, _TRADING}:
            raise WalletInvalid(
                f"{path} holds other keys than a wallet's; name another file in --wallet, or make "
                "a wallet with: outcry wallet new"
            )
        found = cls(named[_EVM], named[_TRADING], named.get(_SPENDING, b""))
        found._allow_unrecorded = allow_unrecorded
        found._keep_records_beside(Path(path))
        return found

    def save(
        self, path: Path | str, passphrase: str, *, replace: bool = False, light: bool = False
    ) -> None:
        """Write the keystore, readable by its owner only.

        `light` spends less on the passphrase, for development networks.
        Errors: `WalletExists` unless `replace`.
        """
        if not replace and Path(path).exists():
            raise WalletExists(path)
        named = {_EVM: self.evm.secret, _TRADING: self.trading_seed}
        if self.spending:
            named[_SPENDING] = self.spending
        if light:
            keystore.write(Path(path), named, passphrase, scrypt_n=_DEVELOPMENT_SCRYPT_N)
        else:
            keystore.write(Path(path), named, passphrase)
        self._keep_records_beside(Path(path))

    def _keep_records_beside(self, path: Path) -> None:
        if self._file == path.absolute():
            return
        self._file, self._stores = path.absolute(), {}
        self._stores["under-way"] = store = dataclasses.replace(
            self.store("under-way"), allow_unrecorded=self._allow_unrecorded
        )
        for pending in self.notes, self.payments, self.withdrawals:
            pending.move_to(store)

    def store(self, name: StoreName) -> RecordStore:
        """The records in the folder `<wallet file>.<name>`.

        If the wallet has no file, they last as long as this object.
        """
        if name not in self._stores:
            self._stores[name] = wallet_store(self._file, name)
        return self._stores[name]

    @property
    def path(self) -> Path | None:
        """The keystore file that the wallet was loaded from or last saved to, if any."""
        return self._file

    @property
    def account(self) -> bytes:
        """The 20 bytes of the account's address."""
        return self.evm.address

    @property
    def address(self) -> str:
        """The account's address as people write it (EIP-55)."""
        return checksum_address(self.evm.address)

    def with_new_trading_key(self) -> "Wallet":
        """The same account with a fresh trading key, which its owner must authorise."""
        return Wallet(self.evm.secret, secrets.token_bytes(SECRET_BYTES), self.spending)

    def sign_transaction(self, fields: dict[str, Any]) -> bytes:
        """The raw bytes of an EVM transaction; `fields` as eth-account takes them."""
        # Half a second to import, and most commands never sign a transaction.
        from eth_account import Account

        return bytes(Account.sign_transaction(fields, self.evm.secret).raw_transaction)

    def __repr__(self) -> str:
        return f"Wallet(address={self.address})"


class SolanaKey:
    """A wallet's key on Solana. It follows from the EVM key, and does not reveal that."""

    def __init__(self, evm: EvmKey) -> None:
        self._seed = digest("outcry/crosschain/solana-key/1", bytes(32), evm.secret)
        self.signer = SigningKey(self._seed)
        self.address = b58encode(self.signer.public).decode()

    def export(self) -> str:
        """The private key as Solana's wallets import it: seed and public key in base58."""
        return b58encode(self._seed + self.signer.public).decode()


def parse_address(text: str) -> bytes:
    """The 20 bytes of an address in hex. If it mixes capital and small letters, its checksum must
    be right. Invisible characters and spaces around it are ignored.

    Errors: `InvalidKey`.
    """
    text = harmless(text).strip()
    try:
        address = bytes.fromhex(text.removeprefix("0x"))
    except ValueError:
        address = b""
    if not text.startswith("0x") or len(address) != ADDRESS_BYTES:
        raise InvalidKey(f"{text[:60]!r} is not an address; write 0x and 40 hex digits")
    mixed = text[2:] not in (text[2:].lower(), text[2:].upper())
    if mixed and checksum_address(address) != text:
        raise InvalidKey(f"the checksum of {text} is wrong; copy the address again")
    return address
