"""Random days of lending, borrowing and falling prices, with the invariants that hold throughout.

The world counts all money after every block, and lets a restored exchange do the same. Beside that:

1. What all wallets know is what the exchange says of notes, positions and debts together.
2. A round takes only weak positions, and from each what the formula says.
3. Validators read of every position what its owner reads.
4. Only a loss that the reserve cannot bear lowers the value of a share.
"""

from collections import Counter
from contextlib import suppress
from fractions import Fraction
from random import Random

from outcry.features.loans.rules.deals import CALM_MS
from outcry.features.notes.lib.faults import NotEnough
from outcry.primitives.notes import cover
from outcry.primitives.notes.entries import Sold
from tests.exchange.loan_world import SHARES, SLOTS, lent
from tests.exchange.perpetual_world import BTC, BTC_TOKEN, ETH, ETH_TOKEN, USD
from tests.exchange.world import codes

STEPS = 30


class History:
    def __init__(self, seed):
        self.dice, self.world, self.done = Random(seed), lent(20_000), Counter()
        self.lender = self.world.people[0]
        self.borrowers = [self.world.borrower(2_000 * size, ETH=size) for size in (1, 2)]
        self.borrowers.append(self.world.borrower(4_000, ETH=1, BTC=0.05))

    def play(self):
        steps = [self.lend, self.pledge, self.borrow, self.borrow, self.fall, self.wait, self.sell]
        for _ in range(STEPS):
            before, sales = self.share_value(), len(self.world.entries(Sold))
            with suppress(NotEnough):
                self.dice.choice(steps)()
            self.world.count_with_secrets()
            watched = self.world.watcher(self.dice.randrange(5)).positions.by_nullifier.values()
            assert set(watched) == {one.position for one in self.borrowers}
            ended = self.world.entries(Sold)[sales:]
            is_lost = any(one.claim > one.proceeds + one.reserve_loss for one in ended)
            self.done["loss"] += is_lost
            assert is_lost or self.share_value() >= before
        return self

    def share_value(self):
        return Fraction(self.world.lenders.value, self.world.lenders.supply)

    def attempt(self, name, action):
        before = self.world.picture()
        is_refused = codes(self.world.act(self.world.carrier, action))
        assert not is_refused or self.world.picture() == before
        self.done[name] += not is_refused

    def lend(self):
        for _ in range(CALM_MS // 1_000):
            if self.world.loans.deals.are_lenders_waiting:
                self.world.tick(ms=1_000)
        if self.dice.random() < 0.5:
            self.attempt("lend", self.lender.lending(self.dice.uniform(0.01, 3_000)))
        elif held := self.lender.has(SHARES):
            self.attempt("redeem", self.lender.redeeming(1 + self.dice.randrange(held) // 4))

    def pledge(self):
        person, token = self.dice.choice(self.borrowers), self.dice.choice(list(SLOTS))
        units = self.dice.randint(-person.position.pledges[SLOTS[token]], person.has(token) // 4)
        if abs(units) > 1_000:
            self.attempt("pledge" if units > 0 else "take out", person.pledging(token, units))

    def borrow(self):
        person = self.dice.choice(self.borrowers)
        dollars = self.dice.choice([1, 20, 100, 500, -1, -50, -200])
        if person.position.debt + dollars * USD >= 0:
            self.attempt("borrow" if dollars > 0 else "repay", person.borrowing(dollars))

    def wait(self):
        self.world.tick(ms=self.dice.choice([1_000, 60_000, 30 * 86_400_000]))
        self.world.set_price(self.world.prices[ETH], ETH)

    def fall(self):
        world, market = self.world, self.dice.choice([ETH, ETH, BTC])
        world.set_price(
            max(20_000, world.prices[market] * self.dice.randint(65, 110) // 100), market
        )
        before, quote = [one.position for one in self.borrowers], world.quote()
        if world.weak():
            world.liquidate(self.dice.randrange(5))
            self.done["round"] += 1
        for old, person in zip(before, self.borrowers, strict=True):
            self.check_taking(old, person.position, quote)

    def check_taking(self, old, new, quote):
        worth, debt = cover.worth(old.pledges, quote.prices), old.debt * quote.index
        if 80 * worth >= 100 * debt:
            assert new == old
            return
        lost = worth - cover.worth(new.pledges, quote.prices)
        due = min(worth, Fraction(105, 100) * debt)
        assert new.debt == 0
        assert due <= lost <= due + old.debt + worth // cover.ONE + sum(quote.prices)

    def sell(self):
        if self.world.loans.sale.is_on:
            for token in ETH_TOKEN, BTC_TOKEN:
                self.world.bidder(token, self.dice.uniform(10, 2_000), self.dice.uniform(0, 5))
                self.world.bidder(token, 100_000, self.dice.uniform(0, 13))
            self.world.sell_out()
            self.done["sale"] += 1


def play(seed):
    return History(seed).play()
