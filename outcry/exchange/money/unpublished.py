"""The deposits and payments that a light rollup block can add to the published balances.

    balances = unpublished.applied()         # changes nothing
    if balances.spend(account, token, units): ...
    unpublished.forget(balances)             # a light block has published them

A light block never takes more from an owner than it has published for that owner. So if the
exchange ends, everybody gets the balance of the last full block and the deposits since, in part as
withdrawals, and only cross-chain swaps have moved money between owners.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain
from typing import TypeAlias

from outcry.exchange.counting import count
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.valuation import Valuation, add_units
from outcry.exchange.types.block import Entry, EntryKind
from outcry.primitives.codec import AMOUNT_MAX, Bytes32, Record, Unsigned

_Deposits: TypeAlias = defaultdict[Account, Counter[int]]
_Payments: TypeAlias = Counter[tuple[Account, Account, int]]  # by payer, payee and token
_StoredDeposits: TypeAlias = list[tuple[Unsigned, Unsigned, Unsigned]]
_Published: TypeAlias = Callable[[Account], Sequence[int]]


class LightBalances:
    """The published balances, with the changes in `valuation`; they do not cover the `unpaid`."""

    def __init__(self, published: _Published) -> None:
        self._published = published
        self._totals: dict[tuple[Account, int], int] = {}  # a cache, by owner and token
        self._owed: Counter[tuple[Account, int]] = Counter()  # the unpaid, by owner and token
        self.valuation: Valuation = {}
        self.unpaid: _Payments = Counter()

    def total(self, owner: Account, token: int) -> int:
        """Return the units in all accounts of an owner, less what it has left unpaid."""
        if (owner, token) not in self._totals:
            accounts = owner, *owner.subaccounts.values()
            self._totals[owner, token] = sum(self._units(one, token) for one in accounts)
        return max(0, self._totals[owner, token] - self._owed[owner, token])

    def add(self, account: Account, token: int, units: int) -> None:
        """Add units to an account, or below 0 subtract them."""
        if account not in self.valuation:
            self.valuation[account] = list(self._published(account))
        add_units(self.valuation[account], {token: units})
        self._totals.pop((account.owner, token), None)

    def spend(self, account: Account, token: int, units: int) -> bool:
        """Take units from an account, then from its owner's others; whether there were enough."""
        owner = account.owner
        if self.total(owner, token) < units:
            return False
        for one in (account, owner, *(other for _, other in sorted(owner.subaccounts.items()))):
            if taken := min(units, self._units(one, token)):
                self.add(one, token, -taken)
                units -= taken
        return True

    def pay(self, payer: Account, payee: Account, token: int, units: int) -> None:
        """Move as many of these units as there are, and count the rest as `unpaid`."""
        if paid := min(units, self.total(payer.owner, token)):
            self.spend(payer, token, paid)
            self.add(payee, token, paid)
        count(self.unpaid, (payer, payee, token), units - paid)
        self._owed[payer.owner, token] += units - paid

    def _units(self, account: Account, token: int) -> int:
        units = self.valuation.get(account) or self._published(account)
        return units[token] if token < len(units) else 0


class UnpublishedRecord(Record):
    """The stored form of `Unpublished`, with accounts given by their index."""

    entries: Unsigned
    accumulator: Bytes32
    deposits: _StoredDeposits
    deferred: _StoredDeposits
    payments: list[tuple[Unsigned, Unsigned, Unsigned, Unsigned]]


class Unpublished:
    """What has come in, or was paid for a cross-chain swap, and is in no rollup block yet.

    A light block consumes the first `entries` of the inbox, whose running hash is `accumulator`.
    They end before the first request, because the vault would count that as executed. Deposits
    behind it are deferred to the next full block: until then, the vault would refund them.
    """

    def __init__(self, published: _Published, entries: int, accumulator: bytes) -> None:
        self._published = published
        self.entries, self.accumulator = entries, accumulator
        self._deposits: _Deposits = defaultdict(Counter)
        self._deferred: _Deposits = defaultdict(Counter)
        self._payments: _Payments = Counter()

    def add_deposit(self, entry: Entry, credited: Account | None) -> None:
        """Count a deposit that the exchange has consumed, and perhaps `credited` to an account."""
        assert entry.kind is EntryKind.DEPOSIT
        deposits = self._deferred
        if entry.index == self.entries:
            deposits = self._deposits
            self.entries, self.accumulator = entry.index + 1, entry.accumulator
        if credited is not None:
            deposits[credited][entry.token] += entry.units

    def add_payment(self, payer: Account, payee: Account, token: int, units: int) -> None:
        """Count a payment, less what is still unpublished in the other direction."""
        cancelled = min(units, self._payments[payee, payer, token])
        count(self._payments, (payee, payer, token), -cancelled)
        room = AMOUNT_MAX - self._payments[payer, payee, token]  # no balance covers more
        count(self._payments, (payer, payee, token), min(units - cancelled, room))

    def deposits(self, account: Account) -> Iterator[tuple[int, int]]:
        """Yield the tokens and units of an account's deposits."""
        for deposits in self._deposits, self._deferred:
            if account in deposits:
                yield from deposits[account].items()

    def deposited(self) -> Counter[int]:
        """Return the units of all deposits by token."""
        return sum(chain(self._deposits.values(), self._deferred.values()), Counter())

    def applied(self) -> LightBalances:
        """Return the balances after the deposits, and after the payments as far as they go."""
        balances = LightBalances(self._published)
        for account, token, units in _flat(self._deposits):
            balances.add(account, token, units)
        for (payer, payee, token), units in self._payments.items():
            balances.pay(payer, payee, token, units)
        return balances

    def forget(self, published: LightBalances) -> None:
        """Forget what is in these balances."""
        self._deposits.clear()
        self._payments = published.unpaid

    def record(self) -> UnpublishedRecord:
        deposits, deferred = (
            [(account.index, token, units) for account, token, units in _flat(part)]
            for part in (self._deposits, self._deferred)
        )
        payments = [
            (payer.index, payee.index, token, units)
            for (payer, payee, token), units in self._payments.items()
        ]
        return UnpublishedRecord(self.entries, self.accumulator, deposits, deferred, payments)

    def restore(self, record: UnpublishedRecord, accounts: Sequence[Account]) -> None:
        self.entries, self.accumulator = record.entries, record.accumulator
        for part, stored in (self._deposits, record.deposits), (self._deferred, record.deferred):
            for account, token, units in stored:
                part[accounts[account]][token] = units
        for payer, payee, token, units in record.payments:
            self._payments[accounts[payer], accounts[payee], token] = units


def _flat(deposits: _Deposits) -> Iterable[tuple[Account, int, int]]:
    return ((account, *item) for account, tokens in deposits.items() for item in tokens.items())
