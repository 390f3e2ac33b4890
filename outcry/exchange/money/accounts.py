"""Accounts: who owns what, and which keys may act for them.

    accounts = Accounts(network, tokens=2, fee_account=address)
    account = accounts.open(address)
    account.wallets.free(token)                  # changed by `exchange.money.money` alone

An account is owned by an EVM address and gets the next index on its first deposit; the fee
account has index 0 from the start. Indexes are dense and never reused, so an account's leaf
keeps its place in the state tree.

Keys. An owner may have subaccounts (`exchange.types.subaccounts`). The keys of all an owner's
accounts are kept with the main one, each once: so a nonce is used up for all of them, and nothing
that was signed for one can be executed for another.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from typing import TYPE_CHECKING

from outcry.exchange.money.nonces import NonceWindow
from outcry.exchange.money.wallets import TokenIds, Wallets
from outcry.exchange.types.faults import (
    KeyNotAuthorized,
    KeyRestricted,
    StaleAuthorization,
    UnknownAccount,
)
from outcry.exchange.types.scopes import NOBODY, Scope, scope_text
from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.evm.balances import Leaf
from outcry.primitives.hashing import digest, digest_each
from outcry.primitives.merkle import LEAVES_ITEMS_MAX

if TYPE_CHECKING:
    from outcry.exchange.envelope import Authorization
    from outcry.exchange.matching.book import Order
    from outcry.exchange.orders.places import OffBookOrder

KEYS_PER_ACCOUNT_MAX = 32  # of an owner; another key, while none can be forgotten: E109
ACCOUNTS_ITEMS_MAX = LEAVES_ITEMS_MAX  # a deposit for one more is consumed without credit
UNDER_WAY_MS_MAX = 10_000  # block time; an account pays so long for voids of a key that ended
_LEAF = "outcry/account/1"
BROKER_SCOPES = Scope.TRADE | Scope.CHAT  # authorizing a broker's key for more: E250
_ACTING = int(~Scope.CHAT)  # without any of it a key signs no envelopes, whatever is in them
_NO_BROKER = int(~BROKER_SCOPES)


class TradingKey:
    """A trading key: what one Ed25519 key may do for an owner, and its used nonces.

    It is for all the owner's accounts, or for the one with the number `subaccount` alone; if it is
    not the owner's own, it is that of `broker`. `scope` is 0 once the key was revoked. `last_valid`
    is the highest such height of the envelopes it signed: up to that height its nonces must be
    remembered. `acts_ms` is the last block time at which nodes take envelopes that it signs, or
    took them; 0 if they never did.

    Its account and owner never change, or a broker could trick the owner into making the broker's
    key one of the owner's own.
    """

    __slots__ = (
        "acts_ms",
        "broker",
        "expires_ms",
        "last_valid",
        "nonces",
        "scope",
        "subaccount",
    )

    def __init__(self, subaccount: int = 0, broker: bytes = NOBODY) -> None:
        self.subaccount = subaccount
        self.broker = broker
        self.acts_ms = 0
        self.scope = 0
        self.expires_ms = 0
        self.last_valid = 0
        self.nonces = NonceWindow()

    def check(self, needed: int, time_ms: int) -> None:
        """Raise `KeyNotAuthorized` if the key has expired or lacks part of the `needed` scope.

        `needed` is empty for a sealed envelope, whose actions are not known yet.
        """
        if not self.scope:
            raise KeyNotAuthorized(
                "the key was revoked; make another with outcry wallet new-key, and then run outcry "
                "wallet authorize, or ask the owner for a new API key"
            )
        if not (needed or self.scope & _ACTING):
            raise KeyNotAuthorized(
                "the key may only chat; have the owner authorize it with outcry wallet authorize"
            )
        if needed & ~self.scope:
            if self.broker != NOBODY and needed & _NO_BROKER:
                raise KeyNotAuthorized(
                    f"a broker's key may only trade and chat, this needs {scope_text(needed)}; "
                    "have the owner send it with a key of their own"
                )
            raise KeyNotAuthorized(
                f"the key has scope {scope_text(self.scope)}, this needs {scope_text(needed)}; "
                "have the owner authorize it with outcry wallet authorize --scope "
                f"{scope_text(self.scope | needed)}"
            )
        if time_ms > self.expires_ms:
            raise KeyNotAuthorized(
                f"the key expired {(time_ms - self.expires_ms) // 1_000} s ago by block time; "
                "have the owner authorize it again with outcry wallet authorize"
            )

    def use(self, nonce: int, last_valid: int) -> None:
        """Consume a nonce that was checked, of an envelope valid up to height `last_valid`."""
        self.nonces.use(nonce)
        if last_valid > self.last_valid:
            self.last_valid = last_valid

    def fence(self, nonce: int, last_valid: int) -> None:
        """Let no older envelope be executed than that with `nonce`, which was just used.

        They may live up to height `last_valid`, and the nonces must be remembered so long.
        """
        self.nonces.close(nonce)
        self.last_valid = max(self.last_valid, last_valid)

    def authorize(self, scope: int, expires_ms: int, time_ms: int) -> None:
        """Replace what the key may do."""
        self.scope = scope
        self.expires_ms = expires_ms
        self.acts_ms = min(self.acts_ms, time_ms)
        if scope & _ACTING:
            self.acts_ms = max(self.acts_ms, expires_ms)

    def is_answered_for(self, time_ms: int) -> bool:
        """Whether its account pays for void envelopes that the key signed.

        Also for those under way when the key expired or was revoked, or who revokes a key in time
        could send them for nothing. Not for later ones: the thief of a key then can cost
        nobody anything.
        """
        return bool(self.acts_ms) and time_ms <= self.acts_ms + UNDER_WAY_MS_MAX

    def is_forgettable(self, height: int, time_ms: int) -> bool:
        """Whether the key is useless, and nothing that it signed could be replayed, or cost."""
        is_useless = not self.scope or time_ms > self.expires_ms
        return is_useless and height > self.last_valid and not self.is_answered_for(time_ms)

    def fields(self, public: bytes) -> list[object]:
        """The fields of its `KeyRecord`."""
        return [
            public,
            self.scope,
            self.expires_ms,
            self.last_valid,
            self.acts_ms,
            self.nonces.next,
            self.nonces.encode(),
            self.subaccount,
            self.broker,
        ]


class Account:
    """One account. `wallets` are by token id.

    `orders` are its open orders by market and number, and `open_count` says how many there are.
    `waiting` are those that wait outside the books, by number. `clients` are all with a client id,
    by (market, id). `withdrawals` counts those that wait for a rollup block. `bonded` and
    `unbonding` are its units of the stake token in a registration, `staked` the sum of both when
    conservation was last checked. `published` is what the last rollup block said of it, see
    `exchange.money.rollups`. `owner` is the main account of this one's owner: itself, with
    `number` 0, for a main account, which also has the `keys` of all and knows the other
    `subaccounts` by number, the `name` of the owner, empty for none, and the `tier` of their fees,
    0 for none; see `features.names.rules` and `exchange.money.volumes`.
    """

    __slots__ = (
        "address",
        "bonded",
        "clients",
        "genesis_tokens",
        "index",
        "keys",
        "name",
        "number",
        "open_count",
        "orders",
        "owner",
        "published",
        "sequence",
        "staked",
        "subaccounts",
        "tier",
        "unbonding",
        "waiting",
        "wallets",
        "withdrawals",
    )

    def __init__(
        self, index: int, address: bytes, tokens: int, ids: TokenIds | None = None
    ) -> None:
        self.index = index
        self.address = address
        self.owner: Account = self
        self.number = 0
        self.name = ""
        self.subaccounts: dict[int, Account] = {}
        self.genesis_tokens = tokens
        self.wallets = Wallets(tokens, ids or TokenIds(tokens))
        self.orders: defaultdict[int, dict[int, Order]] = defaultdict(dict)
        self.open_count = 0
        self.waiting: dict[int, OffBookOrder] = {}
        self.clients: dict[tuple[int, str], Order | OffBookOrder] = {}
        self.keys: dict[bytes, TradingKey] = {}
        self.sequence = -1
        self.tier = 0
        self.withdrawals = 0
        self.bonded = 0
        self.unbonding = 0
        self.staked = 0
        self.published: Leaf = (b"", (0,) * tokens)

    @property
    def markets(self) -> list[int]:
        """Those in which it has open orders, or such that wait outside the book; ascending."""
        found = {market for market, orders in self.orders.items() if orders}
        return sorted(found.union([item.market for item in self.waiting.values()]))

    def open_orders(self, market: int | None = None) -> list[Order]:
        """Its open orders in one market or (None) in all, in the order of placement."""
        if market is not None:
            return list(self.orders.get(market, {}).values())  # they came in this order
        found = [order for orders in self.orders.values() for order in orders.values()]
        return sorted(found, key=lambda order: order.number)

    def waiting_orders(self, market: int | None = None) -> list[OffBookOrder]:
        """Those that wait outside the book of one market or (None) of any, the oldest first."""
        return [item for item in self.waiting.values() if market in (None, item.market)]

    def key(self, public: bytes) -> TradingKey:
        """The trading key `public`.

        Errors: `KeyNotAuthorized` when the owner never authorized it, or for another account.
        """
        key = self.owner.keys.get(public)
        if key is None or (key.subaccount and key.subaccount != self.number):
            raise KeyNotAuthorized(
                f"account 0x{self.address.hex()} does not know the key {public.hex()[:16]}; "
                "have the owner authorize it with outcry wallet authorize"
            )
        return key

    def check_authorization(self, request: Authorization, height: int, time_ms: int) -> None:
        """Check that the account can accept this authorization.

        Errors: `StaleAuthorization`, `KeyRestricted`, `KeyNotAuthorized` when there are too many
        keys.
        """
        if request.sequence <= self.sequence:
            raise StaleAuthorization(
                f"an authorization with sequence {self.sequence} was executed before this one, "
                f"which has {request.sequence}; if it is still wanted, sign it again with "
                f"{self.sequence + 1} or more"
            )
        if request.scope:
            _check_restricted(self.keys.get(request.key), request)
        if (
            request.scope
            and request.key not in self.keys
            and len(self.keys) >= KEYS_PER_ACCOUNT_MAX
            and not any(key.is_forgettable(height, time_ms) for key in self.keys.values())
        ):
            raise KeyNotAuthorized(
                f"the owner has {KEYS_PER_ACCOUNT_MAX} keys, and cannot have more; revoke one, and "
                "repeat this when the envelopes that it signed have expired"
            )

    def authorize(self, request: Authorization, height: int, time_ms: int) -> TradingKey:
        """Carry out an authorization that `check_authorization` let pass; the key as it is now.

        A revoked key keeps its used nonces until its envelopes have expired; otherwise they
        could be replayed when the owner authorizes it again.
        """
        self.sequence = request.sequence
        key = self.keys.get(request.key)
        if key is None:
            key = TradingKey(request.subaccount, request.broker)
            if not request.scope:
                return key
            if len(self.keys) >= KEYS_PER_ACCOUNT_MAX:
                self._forget(height, time_ms)
            self.keys[request.key] = key
        key.authorize(request.scope, request.expires_ms, time_ms)
        return key

    def _forget(self, height: int, time_ms: int) -> None:
        useless = [key for key, held in self.keys.items() if held.is_forgettable(height, time_ms)]
        for key in useless:
            del self.keys[key]

    def leaf(self, network: bytes, has_stakes: bool) -> bytes:
        """The digest of `content`, 32 bytes."""
        return leaf_of(network, self.content(has_stakes))

    def content(self, has_stakes: bool) -> bytes:
        """Everything in the account but its open orders.

        Stakes are part of it where the network has any, and a name where the owner has one. Later
        tokens count up to the last one that it holds, so a new token changes no leaf.
        """
        wallets = self.wallets.up_to_last_held()
        held: list[object] = [
            self.address,
            self.index,
            self.owner.address,
            self.number,
            [wallet.free for wallet in wallets],
            [wallet.reserved for wallet in wallets],
            self.sequence + 1,
            self.withdrawals,
            [self.keys[public].fields(public) for public in sorted(self.keys)],
        ]
        if has_stakes:
            held += [self.bonded, self.unbonding]
        if self.name:
            held.append(self.name)
        return codec.encode(held)


class KeyRecord(Record):
    """A trading key in an account's content."""

    key: Bytes32
    scope: Unsigned
    expires_ms: Unsigned
    last_valid: Unsigned
    acts_ms: Unsigned
    next_nonce: Unsigned
    nonces: bytes
    subaccount: Unsigned
    broker: Bytes20


def leaf_of(network: bytes, content: bytes) -> bytes:
    """An account's leaf in the state tree."""
    return digest(_LEAF, network, content)


def _check_restricted(key: TradingKey | None, request: Authorization) -> None:
    """Keep a broker from talking an owner into letting the broker's key withdraw.

    Errors: `KeyRestricted`.
    """
    if request.broker != NOBODY and request.scope & _NO_BROKER:
        raise KeyRestricted(
            f"a broker's key may only trade and chat, and this asks for {scope_text(request.scope)}"
        )
    if key is not None and (key.subaccount != request.subaccount or key.broker != request.broker):
        whose = "the owner's own" if key.broker == NOBODY else f"of 0x{key.broker.hex()}"
        which = f"subaccount {key.subaccount} alone" if key.subaccount else "all accounts"
        raise KeyRestricted(f"the key is {whose}, for {which}, which cannot change")


class Accounts:
    """All accounts, by address and by index."""

    def __init__(
        self, network: bytes, tokens: int, fee_account: bytes, has_stakes: bool = False
    ) -> None:
        self._network = network
        self._has_stakes = has_stakes
        self._tokens = tokens
        self.token_ids = TokenIds(tokens)
        self._by_address: dict[bytes, Account] = {}
        self.by_index: list[Account] = []
        self.fees = self.open(fee_account)

    def __len__(self) -> int:
        return len(self.by_index)

    def get(self, address: bytes) -> Account | None:
        """The account owned by `address`, if it has one."""
        return self._by_address.get(address)

    def known(self, address: bytes) -> Account:
        """The account owned by `address`.

        Errors: `UnknownAccount`.
        """
        account = self._by_address.get(address)
        if account is None:
            raise UnknownAccount(
                f"account 0x{address.hex()} has never received a deposit; {UnknownAccount.advice}"
            )
        return account

    def can_open(self, address: bytes) -> bool:
        """Whether `address` has an account or can still get one."""
        return address in self._by_address or len(self.by_index) < ACCOUNTS_ITEMS_MAX

    def open(self, address: bytes) -> Account:
        """The account owned by `address`, made with the next index if there was none."""
        account = self._by_address.get(address)
        if account is None:
            account = Account(len(self.by_index), address, self._tokens, self.token_ids)
            self._by_address[address] = account
            self.by_index.append(account)
        return account

    def leaf(self, account: Account) -> bytes:
        """The leaf of `account` in the state tree."""
        return account.leaf(self._network, self._has_stakes)

    def leaves(self, accounts: Iterable[Account]) -> dict[int, bytes]:
        """The leaves of these accounts by index."""
        contents = {account.index: self.content(account) for account in accounts}
        leaves = digest_each(_LEAF, self._network, contents.values())
        return dict(zip(contents, leaves, strict=True))

    def content(self, account: Account) -> bytes:
        """What `leaf` is the digest of."""
        return account.content(self._has_stakes)
