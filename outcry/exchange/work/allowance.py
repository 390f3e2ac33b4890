"""One owner's allowance of work: a token bucket that is refilled by money and by fees.

    allowance.available(now_ms)              # not above 0: the owner is overdrawn
    allowance.charge(work, now_ms)

Every owner begins with `ALLOWANCE_UNITS_MIN`, but nothing refills for an owner as such, so
spreading money over many owners raises no rate. Only exits have a rate for each owner.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from outcry.exchange.types.actions import Side
from outcry.exchange.types.events import Event, Filled
from outcry.exchange.work.bucket import Bucket

if TYPE_CHECKING:
    from outcry.exchange.matching.book import Book
    from outcry.exchange.money.accounts import Account, Accounts

SCALE: Final = 1_000  # work and cents are stored in thousandths
REFILL_WORK_PER_S: Final = 100_000  # which all owners share in proportion to their money
SHARING_CENTS_MAX: Final = 10**9  # with more money in the exchange, a cent's share shrinks no more
WORK_PER_FEE_CENT: Final = 2_000
ALLOWANCE_MS: Final = 60_000  # an allowance holds the refill of this time, beyond its least size
ALLOWANCE_UNITS_MIN: Final = 1_000  # the size of an allowance without any money
ALLOWANCE_UNITS_MAX: Final = 40_000  # more money only refills it faster; fees save up as much again
EXIT_WORK_PER_S: Final = 10  # the rate at which an overdrawn owner can cancel and exit
EXIT_UNITS_MAX: Final = 1_000  # that such an owner can do at once; more is refused with E117
STEADY_WORK: Final = 100  # an owner that has spent more than this
STEADY_MS: Final = 5_000  # and the refill of this time is in a burst
BURST_WORK_PER_S: Final = 5_000  # for the bursts of all owners together
BURST_UNITS_MAX: Final = 40_000  # that they can do at once; then nodes refuse bursts with E117

_FINE: Final = 1_000_000
_BUY: Final = Side.BUY


class Allowance:
    """The work that an owner may ask for.

    funds       its money in the exchange, in thousandths of a cent
    spent       thousandths of units that were not refilled at `updated_ms`; negative after fees
    exits       pays for its exits while it is overdrawn
    signed      likewise for what its wallet signs, so that no key can prevent its own revocation
    """

    def __init__(self, table: AllowanceTable) -> None:
        self._table = table
        self.funds = 0
        self.spent = 0
        self.updated_ms = 0
        self.exits = Bucket(EXIT_UNITS_MAX, EXIT_WORK_PER_S)
        self.signed = Bucket(EXIT_UNITS_MAX, EXIT_WORK_PER_S)
        self._known_rate = self._known_for = self._known_refill = 0

    @property
    def _rate(self) -> int:
        """Its refill in millionths of a unit a second, cached because this needs long integers."""
        sharing, refill = self._table.sharing, self._table.refill_per_s
        if self._known_for != sharing or self._known_refill != refill:
            self._known_rate = self.funds * refill * _FINE // sharing
            self._known_for, self._known_refill = sharing, refill
        return self._known_rate

    @property
    def is_used(self) -> bool:
        """Whether it differs from that of a new owner."""
        buckets_us = self.exits.missing_us + self.signed.missing_us
        return bool(self.funds or self.spent or self.updated_ms or buckets_us)

    def refill(self, span_ms: int) -> int:
        """The thousandths of units that its money brings in a time, rounded down."""
        return self._rate * span_ms // _FINE

    @property
    def size(self) -> int:
        """The units up to which time refills it, and the debt at which blocks refuse envelopes."""
        return min(ALLOWANCE_UNITS_MIN + self.refill(ALLOWANCE_MS) // SCALE, ALLOWANCE_UNITS_MAX)

    def available(self, now_ms: int) -> int:
        """The units that are left; the debt of an overdrawn owner is negative."""
        return self.size - self._spent_at(now_ms) // SCALE

    def is_bursting(self, now_ms: int) -> bool:
        """Whether the owner is further ahead of its refill than steady trading takes it."""
        ahead = self._spent_at(now_ms) - STEADY_WORK * SCALE
        return ahead > 0 and ahead > self.refill(STEADY_MS)

    def covered(self, now_ms: int) -> int:
        """The units that saved fees and the refill of `STEADY_MS` pay for beyond what it spent."""
        return (self.refill(STEADY_MS) - self._spent_at(now_ms)) // SCALE

    def wait_ms(self, now_ms: int) -> int | None:
        """The time until an overdrawn owner has a unit again; None if it has no money."""
        if not self._rate:
            return None
        missing = (1 - self.available(now_ms)) * SCALE
        return -(-missing * _FINE // self._rate)

    def charge(self, work: int, now_ms: int) -> None:
        """Take units of work that was done."""
        self.spent, self.updated_ms = self._spent_at(now_ms) + work * SCALE, now_ms
        if self.is_bursting(now_ms):
            self._table.bursts.charge(work, now_ms)

    def credit_fee(self, token: int, units: int, now_ms: int) -> None:
        """Add the work that a fee has paid for, rounded down."""
        paid = self._table.value(token, units * self._table.work_per_cent)
        self.spent = max(self._spent_at(now_ms) - paid, -ALLOWANCE_UNITS_MAX * SCALE)
        self.updated_ms = now_ms

    def set_funds(self, funds: int, now_ms: int) -> None:
        """Refill at another rate from now on."""
        self.charge(0, now_ms)
        self._table.funds += funds - self.funds
        self.funds, self._known_for = funds, 0

    def _spent_at(self, now_ms: int) -> int:
        if self.spent <= 0 or now_ms == self.updated_ms:
            return self.spent
        return max(0, self.spent - self.refill(now_ms - self.updated_ms))


class AllowanceTable:
    """All allowances by the index of the owner's main account, and the sum of their `funds`.

    `cent_units` has the units that count as a cent, for each token of the genesis. Later tokens
    count for nothing, because their issuers may be able to mint any amount. All owners share the
    bucket `bursts`, and the overdrawn ones the bucket `exits`.
    """

    def __init__(self, cent_units: list[int]) -> None:
        self.by_owner: dict[int, Allowance] = {}
        self.cent_units = cent_units
        self.refill_per_s = REFILL_WORK_PER_S
        self.work_per_cent = WORK_PER_FEE_CENT
        self.funds = 0
        self.bursts = Bucket(BURST_UNITS_MAX, BURST_WORK_PER_S)
        self.exits = Bucket(BURST_UNITS_MAX, BURST_WORK_PER_S)

    @property
    def sharing(self) -> int:
        """The funds among which the refill is shared."""
        return max(1, min(self.funds, SHARING_CENTS_MAX * SCALE))

    def of(self, account: Account) -> Allowance:
        """The allowance of an account's owner."""
        index = account.owner.index
        found = self.by_owner.get(index)
        if found is None:
            found = self.by_owner[index] = Allowance(self)
        return found

    def value(self, token: int, units: int) -> int:
        """An amount in thousandths of a cent, rounded down."""
        return units * SCALE // self.cent_units[token] if token < len(self.cent_units) else 0

    def credit_trades(
        self, events: Sequence[Event], accounts: Accounts, books: list[Book], now_ms: int
    ) -> None:
        """Credit the fees of a block's trades to those who have paid them."""
        for event in events:
            if type(event) is Filled:
                book = books[event.market]
                is_purchase = event.side is _BUY
                if event.taker_fee > 0:
                    taker = self.of(accounts.known(event.taker_account))
                    token = book.base if is_purchase else book.quote
                    taker.credit_fee(token, event.taker_fee, now_ms)
                if event.maker_fee > 0:
                    maker = self.of(accounts.known(event.maker_account))
                    token = book.quote if is_purchase else book.base
                    maker.credit_fee(token, event.maker_fee, now_ms)
