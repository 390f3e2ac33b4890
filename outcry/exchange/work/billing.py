"""Charges the work that the meter counts to the owner who has caused it.

    room = billing.begin(account, now_ms, ENVELOPE_WORK)
    ...                                      # about `room` units of work at the most
    billing.charge()

This runs for every envelope, so it is compiled.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from outcry.exchange.work.meter import ENVELOPE_UNITS_MAX, WorkMeter

if TYPE_CHECKING:
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.work.allowance import Allowance, AllowanceTable
    from outcry.exchange.work.bucket import Bucket

AWAKE_MS_MAX: Final = 20_000  # a debt that lasts longer does not keep the network from resting


class Billing:
    """Keeps track of who pays for the present work.

    payer           the allowance that is going to be charged, if any
    is_overdrawn    whether it was overdrawn when the work began
    awake_until_ms  the block time by which all short debts will be repaid
    """

    def __init__(self, table: AllowanceTable, meter: WorkMeter) -> None:
        self._table = table
        self._meter = meter
        self.payer: Allowance | None = None
        self.is_overdrawn = False
        self.awake_until_ms = 0
        self._exits: Bucket | None = None
        self._now_ms = self._available = self._work_before = 0

    def begin(self, account: Account, now_ms: int, base_work: int) -> int:
        """Make an account's owner the payer, and return the units left before its debt's bound."""
        meter = self._meter
        self.payer = payer = self._table.of(account)
        self._exits = None
        self._now_ms = now_ms
        self._available = payer.available(now_ms) if meter.is_enforced else ENVELOPE_UNITS_MAX
        self.is_overdrawn = self._available <= 0
        self._work_before = meter.work - meter.prepaid
        meter.add(base_work)
        return self._available + payer.size

    def use_exits(self, exits: Bucket) -> int:
        """Pay from the owner's bucket for exits unless that is empty, and return its units."""
        available = exits.available(self._now_ms)
        if available > 0:
            self._exits = exits
        return available

    def credit_fee(self, token: int, units: int) -> None:
        """Refill the payer's allowance for a fee that the present work has collected."""
        if self.payer is not None:
            self.payer.credit_fee(token, units, self._now_ms)

    def waive(self) -> None:
        """End the work without a charge."""
        self.payer = None

    def charge(self) -> None:
        """End the work, and charge all of it that was not paid for in another way."""
        meter, payer, now_ms = self._meter, self.payer, self._now_ms
        assert payer is not None, "no work has begun"
        self.payer = None
        work = meter.work - meter.prepaid - self._work_before
        if self._exits is not None:
            self._exits.charge(work, now_ms)
            self._table.exits.charge(work, now_ms)
        elif meter.is_enforced:
            payer.charge(work, now_ms)
            if work >= self._available:
                self._note_debt(payer)

    def _note_debt(self, payer: Allowance) -> None:
        """Let block time go on until an allowance that was just overdrawn has refilled."""
        wait_ms = payer.wait_ms(self._now_ms)
        if wait_ms is not None and wait_ms <= AWAKE_MS_MAX:
            self.awake_until_ms = max(self.awake_until_ms, self._now_ms + wait_ms)
