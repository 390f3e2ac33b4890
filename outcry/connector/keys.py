"""The connector's trading key, which can trade for one account but never withdraw.

It is stored beside the wallet, together with the bots' credentials, in a keystore of its own. So a
running connector needs neither the wallet's file nor the wallet's passphrase.
"""

from collections.abc import Callable
from contextlib import suppress

import msgspec
import trio

from outcry.answers.accounts import KeyView
from outcry.client.faults import ClientFault
from outcry.client.orders.renewal import Authorization
from outcry.client.store import RecordStore
from outcry.client.trader import Trader
from outcry.client.wallet import Wallet
from outcry.connector.credentials import Credentials
from outcry.connector.faults import ConnectorKeyInvalid, ConnectorKeyTooStrong
from outcry.exchange.types.scopes import Scope, scope_text
from outcry.primitives import keystore
from outcry.primitives.text.wording import duration_text

WARNING_MS = 3 * 86_400_000  # so long before the key expires, warnings begin
CHECK_S = 3_600.0  # between two checks of the key, and so between two warnings

_HARMLESS = Scope.TRADE | Scope.CHAT
_ENTRY = "connector"  # in the keystore


class StoredKey(msgspec.Struct, frozen=True):
    """The `secret` of a key that trades for `account`."""

    account: bytes
    secret: bytes

    def wallet(self) -> Wallet:
        return Wallet.from_hex(self.secret.hex())


class _Secrets(msgspec.Struct, frozen=True):
    credentials: Credentials
    key: StoredKey | None


class Profile:
    """The connector's records for one account of one network, in a wallet's store.

    `passphrase` is called at most once, with whether the keystore is about to be created.
    Errors of all methods: `RecordUnusable`, `KeystoreUnreadable`, `WrongPassphrase`.
    """

    def __init__(
        self, store: RecordStore, network: bytes, account: str, passphrase: Callable[[bool], str]
    ) -> None:
        self.store = store
        self.name = f"{network.hex()[:16]}-{account}"
        self._file = f"{self.name}/keystore.json"
        self._ask = passphrase
        self._passphrase: str | None = None
        self._secrets: _Secrets | None = None

    def credentials(self) -> Credentials:
        """Return the bots' credentials, which are created at the first call."""
        if (secrets := self._open()) is None:
            with self.store.locked(self._file):
                secrets = self._open() or self._save(_Secrets(Credentials.create(), None))
        return secrets.credentials

    def key(self) -> StoredKey | None:
        """Return the key, or None before `authorize`."""
        return secrets.key if (secrets := self._open()) else None

    async def authorize(self, owner: Trader, valid_s: float) -> StoredKey:
        """Renew the key for the owner's account. If there is none or it was revoked, create one.

        If the wallet's file now holds another account, the bots' credentials are replaced too.
        Errors: those of `Trader.confirm` and `Trader.proven_account`.
        """
        key = self.key()
        is_same_account = key is not None and key.account == owner.address
        credentials = self.credentials() if is_same_account else Credentials.create()
        renewal = await _renewal(owner, key) if key and is_same_account else None
        if key is None or renewal is None:
            key = StoredKey(owner.address, Wallet.create().evm.secret)
        self._get_passphrase()  # without one, no key is authorized
        wallet = key.wallet()
        public, broker = wallet.trading.public, wallet.account
        if renewal is None:
            sent = await owner.authorize(Scope.TRADE, valid_s, public, broker=broker)
        else:
            sent = await owner._grant(public, renewal, valid_s, broker)
        await owner.confirm(sent)
        if key != self.key():
            self._save(_Secrets(credentials, key))
        return key

    def _open(self) -> _Secrets | None:
        if self._secrets is None:
            if (locked := self.store.read(self._file)) is not None:
                path = str(self.store.path(self._file))
                entries = keystore.unlock(locked, self._get_passphrase(), name=path)
                self._secrets = msgspec.json.decode(entries[_ENTRY], type=_Secrets)
            self._encrypt_plain_records()
        return self._secrets

    def _encrypt_plain_records(self) -> None:
        """Move into the keystore what earlier releases have stored without a passphrase."""
        names = f"{self.name}/credentials", f"{self.name}/key"
        if self._secrets is None and any(map(self.store.has, names)):
            credentials = self.store.get(names[0], Credentials) or Credentials.create()
            self._save(_Secrets(credentials, self.store.get(names[1], StoredKey)))
        for name in names:
            self.store.remove(name)

    def _save(self, secrets: _Secrets) -> _Secrets:
        entries, rounds = {_ENTRY: msgspec.json.encode(secrets)}, keystore.SCRYPT_ROUNDS
        locked = keystore.lock(entries, self._get_passphrase(), scrypt_n=rounds)
        self.store.write(self._file, locked)
        self._secrets = secrets
        return secrets

    def _get_passphrase(self) -> str:
        if self._passphrase is None:
            self._passphrase = self._ask(self.store.read(self._file) is None)
        return self._passphrase


async def _renewal(owner: Trader, key: StoredKey) -> Authorization | None:
    """The key's renewal, if a signed state shows it unrevoked. It is void if that state is old."""
    account = await owner.proven_account(owner.wallet.account)
    listed = account.key(key.wallet().trading.public) if account else None
    if account is None or listed is None or not listed.scope:
        return None
    return Authorization(account.sequence, Scope.TRADE, listed.subaccount)


async def check_key(trader: Trader, warn: Callable[[str], None]) -> KeyView:
    """Return the authorization of the trader's key, and warn if it expires soon.

    Errors: `ConnectorKeyInvalid`, `ConnectorKeyTooStrong`.
    """
    if not trader.acts_for_others:
        raise ConnectorKeyTooStrong("the wallet owns the account, so it can withdraw")
    account = await trader.account(trader.address)
    key = account.key(trader.wallet.trading.public)
    if key is None or not key.scope & Scope.TRADE or key.subaccount not in (0, account.subaccount):
        raise ConnectorKeyInvalid("the connector's key may not trade for this account")
    if key.scope & ~_HARMLESS:
        raise ConnectorKeyTooStrong(f"the key has the scopes {scope_text(key.scope)}")
    left_ms = key.expires_ms - (await trader.status()).time_ms
    if left_ms <= 0:
        raise ConnectorKeyInvalid("the connector's key has expired")
    if left_ms < WARNING_MS:
        left = duration_text(left_ms - left_ms % 60_000)
        warn(f"the connector's key expires in {left}; {ConnectorKeyInvalid.advice}")
    return key


async def watch_key(trader: Trader, warn: Callable[[str], None]) -> None:
    """Repeat `check_key` until cancelled. A key that has ended can be renewed meanwhile."""
    while True:
        await trio.sleep(CHECK_S)
        try:
            with suppress(ClientFault):
                await check_key(trader, warn)
        except ConnectorKeyInvalid as fault:
            warn("; ".join(fault.told()))
