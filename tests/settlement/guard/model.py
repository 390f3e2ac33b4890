"""The third vault's promises for one token, with lists and sums in place of its packed words.

Each call returns whether the contracts have to accept it.
"""

from collections import Counter
from dataclasses import dataclass, field

from tests.settlement.guard.bench import ALLOWANCE, WINDOW_S
from tests.settlement.guard.rig import EXTENSION_S, GRACE_S, WEEK_S


@dataclass
class Rollup:
    time: int
    height: int
    holdings: dict
    payouts: list
    allowance: int | None
    until: int = 0
    paid: set = field(default_factory=set)
    charged: set = field(default_factory=set)
    alarms: set = field(default_factory=set)
    confirmations: set = field(default_factory=set)


class Model:
    def __init__(self, holdings, stakes, blocks_min):
        self.stakes, self.blocks_min, self.assets = stakes, blocks_min, sum(holdings.values())
        self.time = self.height = 0
        self.rollups, self.last = {1: Rollup(0, 0, holdings, [], None)}, 1
        self.limit, self.stated = ALLOWANCE, 0
        self.is_stopped, self.announced, self.exited = False, None, set()
        self.received, self.debts, self.claims, self.shares = (Counter() for _ in range(4))
        self.recovered, self.dropped_at = 0, None

    def has_passed(self, time, height, seconds):
        return self.time >= time + seconds and self.height >= height + self.blocks_min

    def is_final(self, number):
        return number <= self.last and all(
            self.has_passed(one.time, one.height, WINDOW_S) and self.time >= one.until
            for one in map(self.rollups.get, range(1, number + 1))
        )

    def is_open(self, number):
        return number <= self.last and not self.is_final(number)

    def paid_by(self, is_counted):
        counted = map(self.rollups.get, filter(is_counted, self.rollups))
        return sum(one.payouts[index].units for one in counted for index in one.paid)

    def overpaid(self):
        return self.paid_by(lambda number: number > self.last)

    def wait(self, seconds, blocks):
        self.time += seconds
        self.height += blocks
        if self.stated and self.is_final(self.stated):
            self.limit = self.rollups[self.stated].allowance

    def commit(self, holdings, payouts, allowance):
        if self.is_stopped:
            return False
        self.last, self.announced = self.last + 1, None
        self.rollups[self.last] = Rollup(self.time, self.height, holdings, payouts, allowance)
        if allowance is not None:
            self.limit, self.stated = min(self.limit, allowance), self.last
        return True

    def claim(self, number, index, used):
        """The vault may free the `used` allowance late; the caller checks that figure's bounds."""
        rollup = self.rollups[number]
        account, _, units, _ = rollup.payouts[index]
        fits = self.last == len(self.rollups) and 10 * units <= self.limit - used
        is_due = index not in rollup.paid and (fits or self.is_final(number))
        if not is_due or not self.pay(account, units):
            return False
        rollup.paid.add(index)
        return True

    def alarm(self, number, voters):
        if not self.is_open(number):
            return False
        one = self.rollups[number]
        one.alarms.update(voters)
        if 10 * sum(self.stakes[i] for i in one.alarms) >= sum(self.stakes) and not one.until:
            lacks_blocks = self.height < one.height + self.blocks_min
            one.until = max(one.time, self.time + 1 - WINDOW_S if lacks_blocks else 0) + EXTENSION_S
        return True

    def confirm(self, number, voters):
        if not self.is_open(number):
            return False
        self.rollups[number].confirmations.update(voters)
        if 3 * sum(self.stakes[i] for i in self.rollups[number].confirmations) > sum(self.stakes):
            self.dispute(number)
        return True

    def dispute(self, number):
        if not self.is_open(number):
            return False
        self.last, self.is_stopped, self.dropped_at = number - 1, True, (self.time, self.height)
        return True

    def announce(self):
        if self.is_stopped or self.time <= self.rollups[self.last].time + WEEK_S:
            return False
        self.announced = self.announced or (self.time, self.height)
        return True

    def stop(self):
        if self.is_stopped or not self.announced or not self.has_passed(*self.announced, GRACE_S):
            return False
        self.is_stopped = True
        return True

    def charge(self, number):
        if number <= self.last:
            return False
        one = self.rollups[number]
        for index in one.paid - one.charged:
            self.debts[one.payouts[index].account] += one.payouts[index].units
        one.charged |= one.paid
        return True

    def exit(self, owner):
        is_due = self.is_stopped and self.is_final(self.last) and owner not in self.exited
        if not is_due or not self.pay(owner, self.rollups[self.last].holdings[owner]):
            return False
        self.exited.add(owner)
        return True

    def pay(self, account, units):
        if not self.overpaid():
            self.assets -= units
            self.received[account] += units
            return True
        if not self.is_final(self.last) or not self.has_passed(*self.dropped_at, WINDOW_S):
            return False
        deducted = min(self.debts[account], units)
        self.debts[account] -= deducted
        self.recovered += deducted
        self.claims[account] += units - deducted
        owed = self.assets + self.overpaid() - self.recovered
        self.shares[account] = self.claims[account] * self.assets // owed
        return True
