"""The stored records of an exchange's core: time, accounts and books. Features have their own.

Accounts are named by their index, orders by their number. A book lists its orders as they
match: levels, queues and what orders reserve follow from that.
"""

from collections.abc import Iterable, Iterator
from typing import Annotated, Final, Self, TypeAlias

from msgspec import Raw

from outcry.exchange.context import ExchangeContext
from outcry.exchange.matching.book import Book, BookSide, Order
from outcry.exchange.matching.icebergs import Hidden
from outcry.exchange.money.accounts import Account, Accounts, TradingKey
from outcry.exchange.money.wallets import NO_DAY, Wallets
from outcry.exchange.types.genesis import Market
from outcry.primitives import codec, sections
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.evm.balances import Leaf
from outcry.primitives.sections import Form, Unreadable

_UNUSED_WALLET: Final = (0, 0, NO_DAY)


class TimeRecord(Record):
    """The stored head of an exchange: its last block, and the protocol version in force."""

    version: Unsigned
    height: Unsigned
    time_ms: Unsigned
    history: Bytes32
    root: Bytes32
    supply: list[Unsigned]


class KeptKey(Record):
    """The stored form of a `TradingKey`, with its public key.

    `gaps` are those of the window of nonces, big-endian.
    """

    public: Bytes32
    subaccount: Unsigned
    broker: Bytes20
    acts_ms: Unsigned
    scope: Unsigned
    expires_ms: Unsigned
    last_valid: Unsigned
    next_nonce: Unsigned
    gaps: bytes


class KeptAccount(Record):
    """The stored form of an `Account`.

    `wallets` have (free, reserved, day) by token, `subaccounts` the indexes of those of a main
    account, in the order in which they were opened. The wallets of later tokens end with the last
    used one, except in account 0, which shows how many ids exist.
    """

    address: Bytes20
    owner: Unsigned
    number: Unsigned
    name: str
    sequence: int
    tier: Unsigned
    withdrawals: Unsigned
    bonded: Unsigned
    unbonding: Unsigned
    published: Leaf
    wallets: list[tuple[Unsigned, Unsigned, int]]
    subaccounts: list[Unsigned]
    keys: list[KeptKey]


class AccountsRecord(Record):
    """The stored state of all accounts, by index.

    Each stays encoded until it is needed: decoded, the entries of unused wallets could take
    many times the memory of the whole state.
    """

    accounts: list[Annotated[Raw, KeptAccount]]

    @classmethod
    def of(cls, accounts: Iterable[KeptAccount]) -> Self:
        """The record of these accounts."""
        return cls([Raw(sections.encode(account)) for account in accounts])

    def decoded(self) -> Iterator[KeptAccount]:
        """The accounts, one at a time. Errors: `Unreadable`."""
        try:
            for data in self.accounts:
                yield sections.decode(data, KeptAccount)
        except codec.UNDECODABLE as error:
            raise Unreadable(f"{ACCOUNTS.name} is damaged: {error}") from None


KeptOrder: TypeAlias = tuple[int, int, int, int, int, str, tuple[int, int] | None]
"""(number, index of the account, size, remaining, carry, client id, what it hides and how much it
shows at a time)"""


class KeptSide(Record):
    """A stored `BookSide`: its levels, best first, each with its key and orders as they match."""

    changes: Unsigned
    low_key: int
    high_key: int
    levels: list[tuple[int, list[KeptOrder]]]


class KeptBook(Record):
    """The stored form of a `Book`.

    `passing` are the numbers of the open orders that its next auction ends.
    """

    trades: Unsigned
    is_calling: bool
    may_halt: bool
    reopens_ms: Unsigned
    passing: list[Unsigned]
    bids: KeptSide
    asks: KeptSide


class BooksRecord(Record):
    """The stored state of all books by market, and the markets that the genesis did not have.
    `placed` orders came so far, and `collected` are all fees by token."""

    placed: Unsigned
    collected: list[int]
    opened: list[Market]
    books: list[KeptBook]


TIME: Final = Form("time", 1, TimeRecord)
ACCOUNTS: Final = Form("accounts", 1, AccountsRecord)
BOOKS: Final = Form("books", 1, BooksRecord)


# ---- accounts -----------------------------------------------------------------------------------


def accounts_record(accounts: Accounts) -> AccountsRecord:
    """An account ends with its last used wallet; the first one shows how many tokens there are."""
    tokens = accounts.token_ids.count
    return AccountsRecord.of(
        _kept_account(account, account.genesis_tokens if account.index else tokens)
        for account in accounts.by_index
    )


def _kept_account(account: Account, wallets_min: int) -> KeptAccount:
    return KeptAccount(
        account.address,
        account.owner.index,
        account.number,
        account.name,
        account.sequence,
        account.tier,
        account.withdrawals,
        account.bonded,
        account.unbonding,
        account.published,
        _kept_wallets(account.wallets, wallets_min),
        [other.index for other in account.subaccounts.values()],
        [_kept_key(public, key) for public, key in sorted(account.keys.items())],
    )


def _kept_wallets(wallets: Wallets, items_min: int) -> list[tuple[int, int, int]]:
    """The entries up to the last used wallet, and at least `items_min`."""
    entries: list[tuple[int, int, int]] = []
    for token, wallet in wallets.used():
        if (entry := (wallet.free, wallet.reserved, wallet.day)) != _UNUSED_WALLET:
            if token > len(entries):
                entries += [_UNUSED_WALLET] * (token - len(entries))
            entries.append(entry)
    return entries + [_UNUSED_WALLET] * (items_min - len(entries))


def _kept_key(public: bytes, key: TradingKey) -> KeptKey:
    return KeptKey(
        public,
        key.subaccount,
        key.broker,
        key.acts_ms,
        key.scope,
        key.expires_ms,
        key.last_valid,
        key.nonces.next,
        key.nonces.encode(),
    )


def restore_accounts(accounts: Accounts, record: AccountsRecord) -> None:
    """Let there be these accounts; those that a genesis opens are there already."""
    found: list[Account] = []
    related: list[tuple[Account, int, list[int]]] = []
    for index, kept in enumerate(record.decoded()):
        if not index:
            accounts.token_ids.widen(len(kept.wallets))
        found.append(account := accounts.open(kept.address))
        if kept.owner != index or kept.subaccounts:
            related.append((account, kept.owner, kept.subaccounts))
        account.number = kept.number
        account.name, account.sequence, account.tier = kept.name, kept.sequence, kept.tier
        account.withdrawals = kept.withdrawals
        account.bonded, account.unbonding = kept.bonded, kept.unbonding
        account.staked = kept.bonded + kept.unbonding
        account.published = kept.published
        account.keys = {item.public: _key(item) for item in kept.keys}
        _restore_wallets(account.wallets, kept.wallets)
    for account, owner, subaccounts in related:  # by now all have their numbers
        account.owner = found[owner]
        account.subaccounts = {found[index].number: found[index] for index in subaccounts}


def _restore_wallets(wallets: Wallets, entries: list[tuple[int, int, int]]) -> None:
    genesis_tokens = len(wallets.genesis)
    if not genesis_tokens <= len(entries) <= len(wallets):
        raise Unreadable(f"an account has {len(entries)} wallets for {len(wallets)} tokens")
    for token, entry in enumerate(entries):
        if entry != _UNUSED_WALLET or token < genesis_tokens:
            wallet = wallets[token]
            wallet.free, wallet.reserved, wallet.day = entry
            wallet.counted = wallet.free + wallet.reserved


def _key(kept: KeptKey) -> TradingKey:
    key = TradingKey(kept.subaccount, kept.broker)
    key.acts_ms, key.scope, key.expires_ms = kept.acts_ms, kept.scope, kept.expires_ms
    key.last_valid = kept.last_valid
    key.nonces.next, key.nonces.gaps = kept.next_nonce, int.from_bytes(kept.gaps, "big")
    return key


# ---- books --------------------------------------------------------------------------------------


def books_record(context: ExchangeContext) -> BooksRecord:
    engine, opened = context.engine, context.markets[len(context.genesis.markets) :]
    books = [_kept_book(book) for book in engine.books]
    return BooksRecord(engine.placed, list(engine.collected), opened, books)


def _kept_book(book: Book) -> KeptBook:
    return KeptBook(
        book.trades,
        book.is_calling,
        book.may_halt,
        book.reopens_ms,
        sorted(book.passing),
        _kept_side(book.bids),
        _kept_side(book.asks),
    )


def _kept_side(side: BookSide) -> KeptSide:
    levels = [
        (level.key, [_kept_order(order) for order in level.orders()]) for level in side.from_best()
    ]
    return KeptSide(side.changes, side.low_key, side.high_key, levels)


def _kept_order(order: Order) -> KeptOrder:
    hidden = order.hidden
    return (
        order.number,
        order.account.index,
        order.size,
        order.remaining,
        order.carry,
        order.client_id,
        None if hidden is None else (hidden.lots, hidden.visible),
    )


def restore_books(context: ExchangeContext, record: BooksRecord) -> None:
    """Let there be these orders in the books of an exchange whose accounts are there."""
    engine = context.engine
    for market in record.opened:
        context.open_market(market)
    engine.placed, engine.collected[:] = record.placed, record.collected
    for book, kept in zip(engine.books, record.books, strict=True):
        orders = [
            *_restore_side(book.bids, kept.bids, context.accounts.by_index),
            *_restore_side(book.asks, kept.asks, context.accounts.by_index),
        ]
        orders.sort(key=lambda order: order.number)  # accounts have theirs as they were placed
        for order in orders:
            account = order.account
            account.orders[book.market][order.number] = order
            account.open_count += 1
            if order.client_id:
                account.clients[book.market, order.client_id] = order
        known = {order.number: order for order in orders} if kept.passing else {}
        book.passing = {number: known[number] for number in kept.passing}
        book.trades, book.is_calling = kept.trades, kept.is_calling
        book.may_halt, book.reopens_ms = kept.may_halt, kept.reopens_ms


def _restore_side(side: BookSide, kept: KeptSide, accounts: list[Account]) -> list[Order]:
    token, found = side.token, []
    for key, orders in reversed(kept.levels):  # the worst first: each new price goes to the end
        for number, index, size, remaining, carry, client_id, hidden in orders:
            order = side.append(key, remaining)
            order.number, order.account = number, accounts[index]
            order.pays = order.account.wallets[token]
            order.size, order.carry, order.client_id = size, carry, client_id
            if hidden is not None:
                order.hidden = Hidden(*hidden)
                order.level.quantity -= hidden[0]
                order.level.hidden += hidden[0]
            found.append(order)
    side.changes, side.low_key, side.high_key = kept.changes, kept.low_key, kept.high_key
    return found
