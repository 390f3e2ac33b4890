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

from outcry.client.faults import InvalidKey
from outcry.client.local_faults import WalletExists, WalletInvalid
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
    """An account's keys: the `evm` key that owns it, and the `trading` key that signs for it.

    Operations whose outcome is still unknown are recorded next to the wallet's file: EVM
    transactions in `notes`, private payments in `payments`, and calls to `withdrawing` in
    `withdrawals`. If the wallet has an imported `spending` key, its private notes belong to that
    key instead of `evm`.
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
        under_way = wallet_store(None, "under-way")
        self.notes, self.payments = PendingTransactions(under_way), PendingTransactions(under_way)
        self.withdrawals = LockedTransactions(under_way)

    @classmethod
    def create(cls) -> Self:
        """Create a wallet with two new keys from the operating system's random number generator."""
        return cls(secrets.token_bytes(SECRET_BYTES), secrets.token_bytes(SECRET_BYTES))

    @classmethod
    def from_hex(cls, text: str) -> Self:
        """Create a wallet from an EVM private key in hex, with or without the 0x prefix.

        The trading key is derived with a one-way function, so the same EVM key gives the same
        wallet on every machine, and a stolen trading key reveals nothing about the EVM key.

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
        """Load a wallet from a keystore file.

        Deposits, withdrawals and payments stop with `RecordUnusable` if their record beside this
        file is damaged or cannot be written. With `allow_unrecorded` they are sent anyway, and a
        repetition may pay twice.

        Errors: `KeystoreUnreadable`, `WrongPassphrase`, `WalletInvalid`.
        """
        named = keystore.read(Path(path), passphrase)
        if set(named) - {_SPENDING} != {_EVM, _TRADING}:
            raise WalletInvalid(
                f"{path} does not hold a wallet's keys; name another file in --wallet, or make "
                "a wallet with: outcry wallet new"
            )
        found = cls(named[_EVM], named[_TRADING], named.get(_SPENDING, b""))
        found._allow_unrecorded = allow_unrecorded
        found._keep_records_beside(Path(path))
        return found

    def save(
        self, path: Path | str, passphrase: str, *, replace: bool = False, light: bool = False
    ) -> None:
        """Save the wallet to a keystore file that only its owner can read.

        `light` selects a faster but weaker key derivation, for development networks.

        Errors: `WalletExists` if the file exists and `replace` is false.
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
        networks = self.store("networks")
        self._file, self._stores = path.absolute(), {}
        networks.copy_to(self.store("networks"))
        self._stores["under-way"] = store = dataclasses.replace(
            self.store("under-way"), allow_unrecorded=self._allow_unrecorded
        )
        for pending in self.notes, self.payments, self.withdrawals:
            pending.move_to(store)

    def store(self, name: StoreName) -> RecordStore:
        """The records in the folder `<wallet file>.<name>`.

        If the wallet has no file, they last as long as this object. Saving the wallet to a file
        takes the records of `networks` along, so ask for that store anew at each use.
        """
        if name not in self._stores:
            self._stores[name] = wallet_store(self._file, name)
        return self._stores[name]

    def share_networks(self, wallet: Path | str) -> None:
        """Use the pinned network and the confirmed terms of the wallet in another file."""
        self._stores["networks"] = wallet_store(wallet, "networks")

    @property
    def path(self) -> Path | None:
        """The keystore file that the wallet was loaded from or last saved to, if any."""
        return self._file

    @property
    def account(self) -> bytes:
        """The account's address, as 20 bytes."""
        return self.evm.address

    @property
    def address(self) -> str:
        """The account's address, as a checksummed hex string (EIP-55)."""
        return checksum_address(self.evm.address)

    def with_new_trading_key(self) -> "Wallet":
        """Return a copy of the wallet with a new trading key, which you then have to authorize."""
        made = Wallet(self.evm.secret, secrets.token_bytes(SECRET_BYTES), self.spending)
        self.store("networks").copy_to(made.store("networks"))
        return made

    def sign_transaction(self, fields: dict[str, Any]) -> bytes:
        """Sign an EVM transaction given in eth-account's format, and return its raw bytes."""
        # Half a second to import, and most commands never sign a transaction.
        from eth_account import Account

        return bytes(Account.sign_transaction(fields, self.evm.secret).raw_transaction)

    def __repr__(self) -> str:
        return f"Wallet(address={self.address})"


class SolanaKey:
    """A wallet's Solana key, which is derived from its EVM key without revealing it."""

    def __init__(self, evm: EvmKey) -> None:
        self._seed = digest("outcry/crosschain/solana-key/1", bytes(32), evm.secret)
        self.signer = SigningKey(self._seed)
        self.address = b58encode(self.signer.public).decode()

    def export(self) -> str:
        """Export the private key for Solana wallets, as the seed and public key in base58."""
        return b58encode(self._seed + self.signer.public).decode()


def parse_address(text: str) -> bytes:
    """Parse a hex address into 20 bytes.

    A mixed-case address must have a valid checksum. Invisible characters and surrounding spaces are
    ignored.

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
