"""The checks that owners' allowances or fees cover what they cost the validators."""

from collections import Counter
from collections.abc import Iterator

import msgspec

from outcry.exchange import BlockInput, EntryKind, Exchange
from outcry.exchange.snapshots import take
from outcry.exchange.work.allowances import Allowances
from outcry.features.leases.types import FileToLease
from tests.all_features.findings import Violation, require
from tests.all_features.generators.proven_actions import proven_ledger
from tests.all_features.ledger import WALLET, Ledger
from tests.all_features.profit.gains import Payments
from tests.all_features.profit.setting import DOLLAR, outside_value

RENT_PART_MIN = 0.5  # of the list price of storage that fees have to cover

# The most that an owner may get. These are steps that the driver has counted,
# so the check does not depend on what the exchange's own meter counts or misses.
FREE_STEPS = 30_000  # once
EXIT_STEPS_PER_S = 100
STEPS_PER_DOLLAR_S = 0.1  # for each dollar that it has had in the exchange
SAVED_S_MAX = 120  # unused steps of earlier times expire
STEPS_PER_FEE_DOLLAR = 2_000_000
PAID_STEPS_MAX = 400_000  # that fees can save up
REQUEST_DOLLARS = 0.05  # the gas of a request through the vault

STATE_BYTES_PER_STEP = 64  # by which the state may grow for work that is covered,
STATE_BYTES_PER_ENTRY = 512  # and for an entry of either inbox, which has paid gas


class Work:
    """The steps that each owner has `used` beyond what time, its money and its fees have earned."""

    def __init__(self, ledger: Ledger, payments: Payments) -> None:
        self._ledger, self._exchange, self._fees = ledger, ledger.exchange, payments.fees
        self.used, self._dollars = Counter[bytes](), Counter[bytes]()
        self._credited = Counter[bytes]()
        self._entries = 0

    def check(self, steps: Counter[bytes]) -> None:
        """Book the steps of a block. Errors: `Violation` if an owner has caused too many."""
        exchange, paid = self._exchange, self._new_payments()
        elapsed_s = (exchange.time_ms - exchange.context.before_ms) / 1_000
        if exchange.context.get(Allowances) in exchange.pauses.features:
            steps = Counter()  # a last resort, after the allowances themselves have failed
        self._count_money()
        for owner, dollars in self._dollars.items():
            rate, used = EXIT_STEPS_PER_S + STEPS_PER_DOLLAR_S * dollars, self.used[owner]
            used = max(min(used, 0), used - rate * elapsed_s) + steps[owner]
            used = self.used[owner] = max(
                used - STEPS_PER_FEE_DOLLAR * paid[owner], -PAID_STEPS_MAX
            )
            if used > FREE_STEPS + rate * SAVED_S_MAX:
                means = f"{dollars:,.0f} USD and {self._fees[owner]:.4f} USD in fees"
                raise Violation(f"{owner.hex()} has caused {used:,.0f} unpaid steps, with {means}")

    def _new_payments(self) -> Counter[bytes]:
        """The fees and the gas of the last block, in dollars by owner."""
        paid, self._credited = self._fees - self._credited, self._fees.copy()
        first, self._entries = self._entries, self._exchange.inbox.next_index
        for index in range(first, self._entries):
            if (entry := self._ledger.mandates.entries[index]).kind is not EntryKind.DEPOSIT:
                paid[entry.account] += REQUEST_DOLLARS
        return paid

    def _count_money(self) -> None:
        """Keep the most that each owner's wallets have held at once."""
        dollars, owner_of = Counter[bytes](), self._ledger.mandates.owner_of
        for (account, kind, token), units in self._ledger.balances.items():
            if kind == WALLET:
                dollars[owner_of(account)] += outside_value(self._exchange, token, units)
        self._dollars |= dollars


class StoredState:
    """The growth of the snapshot, which the `steps` that owners have covered must explain."""

    def __init__(self, exchange: Exchange) -> None:
        self._exchange, self._size = exchange, len(take(exchange))
        self.steps, self._entries = 0, Counter[str]()

    def check(self) -> None:
        """Check that paid work and inbox entries explain the new bytes. Errors: `Violation`."""
        size, entries = len(take(self._exchange)), Counter(vault=self._exchange.inbox.next_index)
        if proven := proven_ledger(self._exchange):
            entries["proven"] = proven.entries  # which falls if that state ends
        covered = STATE_BYTES_PER_STEP * self.steps
        covered += STATE_BYTES_PER_ENTRY * (entries - self._entries).total()
        grown = size - self._size
        require(
            grown <= covered, f"the state has grown by {grown:,} bytes; {covered:,} are covered"
        )
        self._size, self._entries, self.steps = size, entries, 0


class StoredFiles:
    """The rent at the list price for the files that each owner has beyond its free bytes.

    A file that a feature keeps counts for the owner who has last named it in an action.
    """

    def __init__(self, ledger: Ledger, payments: Payments) -> None:
        self._ledger, self._exchange, self._fees = ledger, ledger.exchange, payments.fees
        self._senders: dict[FileToLease, bytes] = {}
        self._bytes, self._rent = Counter[bytes](), Counter[bytes]()

    def check(self, block: BlockInput) -> None:
        """Check that the fees of each owner cover its storage rent. Errors: `Violation`."""
        exchange, genesis = self._exchange, self._exchange.genesis
        elapsed_ms = exchange.time_ms - exchange.context.before_ms
        for owner, size in self._bytes.items():
            beyond = max(0, size - genesis.storage.free_bytes)
            self._rent[owner] += genesis.prices.storage_cost(beyond, elapsed_ms) / DOLLAR
            sentence = f"{owner.hex()} keeps {size:,} bytes for {self._fees[owner]:.4f} USD in fees"
            require(self._fees[owner] >= RENT_PART_MIN * self._rent[owner], sentence)
        for item in block.transactions:
            for file in _files_in(getattr(item, "actions", ())):
                self._senders[file] = self._ledger.mandates.owner_of(item.transaction.account)
        self._bytes.clear()
        for lease in exchange.leases.all():
            is_held = lease.owner == self._ledger.shop.address
            payer = self._senders.get(lease.file, lease.owner) if is_held else lease.owner
            self._bytes[payer] += lease.size


def _files_in(value: object) -> Iterator[FileToLease]:
    if isinstance(value, FileToLease):
        yield value
    elif isinstance(value, msgspec.Struct):
        yield from _files_in(msgspec.structs.astuple(value))
    elif isinstance(value, list | tuple):
        for part in value:
            yield from _files_in(part)
