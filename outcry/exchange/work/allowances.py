"""The owners' allowances, to which their work is charged, and what refills them.

An owner's money is what rollup blocks have published, and its deposits since. A full rollup block
values all accounts at one instant, with stakes, margins and liquidity, so money that is passed from
owner to owner never counts twice.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from itertools import chain
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.light_rollups import LightRollups
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.events import Event, RollupCut
from outcry.exchange.work.allowance import Allowance, AllowanceTable
from outcry.exchange.work.billing import Billing
from outcry.exchange.work.bucket import Bucket
from outcry.primitives.codec import AMOUNT_MAX, Record, Unsigned
from outcry.primitives.sections import Form

AWAKE_BLOCK_MS: Final = 500  # between empty blocks, by whose time nodes see that a debt is paid


Levels = list[tuple[Unsigned, Unsigned]]
"""The stored fields of some buckets."""


class AllowanceRecord(Record):
    """The stored form of an `Allowance`; `owner` is the index of the main account."""

    owner: Unsigned
    funds: Unsigned
    spent: int
    updated_ms: Unsigned
    buckets: Levels


class AllowancesRecord(Record):
    """The stored state of `Allowances`, with the buckets that all owners share."""

    owners: list[AllowanceRecord]
    buckets: Levels
    awake_until_ms: Unsigned
    other_funds: list[tuple[Unsigned, Unsigned]]


class Allowances(Feature):
    """The feature that keeps all allowances. While it is paused, no work is limited."""

    is_shared = True
    form = Form("allowances", 1, AllowancesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        tokens = range(len(context.genesis.tokens))
        self.table = AllowanceTable([context.size_units(token) for token in tokens])
        self.billing = Billing(self.table, context.engine.meter)
        self._other_funds: Counter[Account] = Counter()  # by owner
        self.on_pauses_changed()
        context.the(Rollups).on_published = self._count_published

    def on_pauses_changed(self) -> None:
        self.context.engine.meter.is_enforced = self not in self.context.the(Pauses).features

    def is_overdrawn(self, account: Account) -> bool:
        """Whether an account's owner has to wait before it causes more work."""
        context = self.context
        available = self.table.of(account).available(context.time_ms)
        return context.engine.meter.is_enforced and available <= 0

    def due_ms(self) -> int:
        now_ms, shared = self.context.time_ms, (self.table.bursts, self.table.exits)
        has_debts = now_ms < self.billing.awake_until_ms
        is_awaited = has_debts or any(one.wait_ms(now_ms) for one in shared)
        return now_ms + AWAKE_BLOCK_MS if is_awaited else NEVER

    # ---- refills ------------------------------------------------------------------------------

    def _count_published(self, accounts: Iterable[Account]) -> None:
        """Take the money of these accounts' owners from the last rollup block."""
        rollups, deposits = (
            self.context.the(Rollups),
            self.context.the(LightRollups).unpublished.deposits,
        )
        for owner in dict.fromkeys(account.owner for account in accounts):
            funds = sum(
                self.table.value(token, units)
                for one in (owner, *owner.subaccounts.values())
                if rollups.payee(one) is owner  # else it is an account of the system
                for token, units in chain(enumerate(rollups.published_units(one)), deposits(one))
            )
            self._set_funds(owner, funds + self._other_funds[owner])
            for one in owner.subaccounts.values():
                # A deposit that came before the subaccount was opened has counted on its own.
                if (former := self.table.by_owner.pop(one.index, None)) is not None:
                    self.table.funds -= former.funds

    def _count_other_funds(self) -> None:
        """Value the `other_funds` of all features that run anew."""
        context, found = self.context, Counter[Account]()
        paused = context.the(Pauses).features
        for feature in (one for one in context.features.values() if one not in paused):
            for address, token, units in feature.other_funds():
                if (account := context.accounts.get(address)) is not None:
                    self._add_value(found, account, token, units)
        before, self._other_funds = self._other_funds, +found
        self._count_published(one for one in {**before, **found} if before[one] != found[one])

    def count_deposit(self, account: Account, token: int, units: int) -> None:
        """Let `other_funds` that have just come in count before the next rollup block."""
        self._add_value(self._other_funds, account, token, units)
        self.add_funds(account, token, units)

    def _add_value(self, funds: Counter[Account], account: Account, token: int, units: int) -> None:
        owner = account.owner
        funds[owner] = min(funds[owner] + self.table.value(token, units), AMOUNT_MAX)

    def add_funds(self, account: Account, token: int, units: int) -> None:
        """Count a deposit towards its owner's money, before a rollup block publishes it."""
        self._set_funds(account, self.table.of(account).funds + self.table.value(token, units))

    def _set_funds(self, account: Account, funds: int) -> None:
        allowance = self.table.of(account)
        if funds != allowance.funds:
            allowance.set_funds(min(funds, AMOUNT_MAX), self.context.time_ms)

    def after_block(self, events: Sequence[Event]) -> None:
        context = self.context
        if events and type(events[-1]) is RollupCut:
            self._count_other_funds()
        self.table.credit_trades(events, context.accounts, context.engine.books, context.time_ms)

    # ---- stored state -------------------------------------------------------------------------

    def record(self) -> AllowancesRecord:
        table = self.table
        owners = [
            AllowanceRecord(
                index, one.funds, one.spent, one.updated_ms, _levels(one.exits, one.signed)
            )
            for index, one in sorted(table.by_owner.items())
            if one.is_used  # a query on one node alone may have added the others
        ]
        shared = _levels(table.bursts, table.exits)
        others = [(one.index, funds) for one, funds in self._other_funds.items()]
        return AllowancesRecord(owners, shared, self.billing.awake_until_ms, others)

    def restore(self, record: AllowancesRecord) -> None:
        table, self.billing.awake_until_ms = self.table, record.awake_until_ms
        accounts = self.context.accounts.by_index
        self._other_funds = Counter({accounts[index]: funds for index, funds in record.other_funds})
        table.by_owner.clear()
        for kept in record.owners:
            one = table.by_owner[kept.owner] = Allowance(table)
            one.funds, one.spent, one.updated_ms = kept.funds, kept.spent, kept.updated_ms
            _fill(kept.buckets, one.exits, one.signed)
        _fill(record.buckets, table.bursts, table.exits)
        table.funds = sum(kept.funds for kept in record.owners)
        self.on_pauses_changed()


def _levels(*buckets: Bucket) -> Levels:
    return [(bucket.missing_us, bucket.updated_ms) for bucket in buckets]


def _fill(levels: Levels, *buckets: Bucket) -> None:
    for level, bucket in zip(levels, buckets, strict=True):
        bucket.missing_us, bucket.updated_ms = level
