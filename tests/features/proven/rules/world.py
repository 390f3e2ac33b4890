"""An exchange with a proven market, whose validators report what a test says."""

from itertools import count

from outcry.exchange import BlockInput
from outcry.exchange.types.actions import Lifetime, Side
from outcry.exchange.types.scopes import NOBODY, Scope
from outcry.features.proven.rules import Proven
from outcry.features.proven.types.actions import OperateState, PayProven, PlaceProven, ProvenConsent
from outcry.features.proven.types.reports import ProvenBlockReport, ProvenEntry, ProvenInboxReport
from outcry.features.proven.types.terms import (
    ProvenLocation,
    ProvenMarket,
    ProvenTerms,
    ProvenToken,
)
from outcry.features.states.types.slots import Slot, Source, StateOrder, Target, account_key
from outcry.primitives.bn254.babyjubjub import JubjubKey
from tests.exchange.staking.staking_world import StakingWorld

ALICE, BOB = 1, 2
FEE, UNITS = 5, 100_000
LOCATION = ProvenLocation(b"s" * 20, b"b" * 20, 1)
MARKET = ProvenMarket("BASE-QUOTE", 1, 0, 100, 10, 10_000, 20_000, 10)
TERMS = ProvenTerms(LOCATION, [ProvenToken(1, FEE), ProvenToken(0, FEE)], [MARKET], 5, 8, 16)
KEYS = {account: JubjubKey(bytes([account]) * 32) for account in (ALICE, BOB)}


class ProvenWorld(StakingWorld):
    """Four validators. The state numbers its two tokens the other way round than the exchange."""

    def __init__(self):
        super().__init__()
        self.traders, self.numbers = dict(zip(KEYS, self.outsiders, strict=False)), count(1)
        self.run(*(trader.authorize(~Scope(0)) for trader in self.traders.values()))

    @classmethod
    def opened(cls):
        """With `UNITS` of each token for both traders, in the final block 1."""
        world = cls()
        world.vote(TERMS)
        world.open_accounts()
        return world

    def open_accounts(self):
        for account, key in KEYS.items():
            opening = self.entry(account, Target.REKEY, key=account_key(key.public))
            self.enter(opening, *(self.entry(account, Target.OWN, at, UNITS) for at in (0, 1)))
        self.settle()

    @property
    def ledger(self):
        return self.exchange.context.the(Proven).ledger

    def vote(self, terms):
        return self.run(*(one.envelope(OperateState(terms)) for one in self.operators))

    def report(self, report, validators=range(3)):
        at = self.exchange.height + 1, self.exchange.time_ms
        reports = tuple((validator, report) for validator in validators)
        return self.carry_out(BlockInput(*at, (), reports=reports))

    def entry(self, account, target, token=0, units=0, key=0):
        slot = Slot(Source.INBOX, target, account, buys=token, got=units)
        return ProvenEntry.of(slot, key, self.traders[account].address)

    def enter(self, *entries):
        return self.report(
            ProvenInboxReport(self.ledger.terms.location, self.ledger.entries, list(entries))
        )

    def wait(self, seconds):
        return self.run(time_ms=self.exchange.time_ms + 1_000 * seconds)

    def reach(self, serial, *states, sender=NOBODY):
        return [self.report(ProvenBlockReport(serial, state, sender)) for state in states][-1]

    def settle(self):
        """Make all slots final."""
        while blocks := self.ledger.backlog.blocks:
            self.wait(TERMS.block_s)
            self.reach(blocks[0].serial, "committed", "proved")

    def consent(self, account, *amounts, **changes):
        until = self.exchange.time_ms // 1_000 + 86_400
        order = StateOrder(account, *amounts, next(self.numbers), until)._replace(**changes)
        return ProvenConsent.sign(order, KEYS[account], self.ledger.domain)

    def order(self, account, side, ticks=10, lots=5, **changes):
        amounts = self.ledger.terms.offered().markets[0].amounts(side, ticks, lots)
        return PlaceProven(self.consent(account, *amounts, **changes), Lifetime.GTC)

    def payment(self, account, units, **changes):
        return PayProven(self.consent(account, 0, 0, units + FEE, units, **changes))

    def send(self, account, *actions):
        return self.run(self.traders[account].envelope(*actions))

    def place(self, account, side, *limit, **changes):
        return self.send(account, self.order(account, side, *limit, **changes))

    def trade(self):
        """Alice sells five lots to Bob."""
        self.place(ALICE, Side.SELL)
        return self.place(BOB, Side.BUY)


def events_of(result, kind):
    return [event for event in result.events if isinstance(event, kind)]
