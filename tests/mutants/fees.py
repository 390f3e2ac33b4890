"""Mistakes with who pays which fees, and who gets them.

books    the exchange's own audit, while the company takes its part out with every block
earned   traders get the floor of all that they earned, however small each part was
volumes  a tier ends with the thirty days
"""

import random
from collections import Counter
from contextlib import AbstractContextManager
from dataclasses import dataclass

from outcry.exchange.money.fees import Fees
from outcry.exchange.money.volumes import DAYS, Volumes
from outcry.exchange.types.actions import Refer, Withdraw
from outcry.exchange.types.events import FeeShared, Filled
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import PPM
from tests.exchange.money.fee_world import DAY_MS, make_rules
from tests.exchange.staking.staking_world import StakingWorld
from tests.exchange.world import ALL, BASE, QUOTE, Trader, buy, codes, sell
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched

BLOCKS = 30


@dataclass(frozen=True)
class Sharing(BySeed):
    """Small trades, of which each brings fees of a few units; calm, such as divide evenly."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "fees"

    def run(self) -> Finding | None:
        dice = random.Random(self.seed)
        found = _trade([dice.randint(1, 900) for _ in range(BLOCKS)])
        return found or _wait()

    def calm(self) -> Finding | None:
        return _trade([10_000] * 3)


def _trade(sizes: list[int]) -> Finding | None:
    """One block for each size. The taker was brought by the maker; who owns the fee account
    withdraws all that it has."""
    company = Trader(9)
    world = StakingWorld(rules=make_rules(tiers=[]), fee_account=company.address)
    maker, taker = world.outsiders[:2]
    brought = taker.envelope(Refer(maker.address))
    world.run(company.authorize(), taker.authorize(ALL), brought)
    earned, paid = 0, Counter[str]()
    try:
        for lots in sizes:
            last = world.exchange.height + 50
            has = world.exchange.accounts.fees.wallets
            taking = [Withdraw(t, has[t].free, b"t" * 20) for t in (BASE, QUOTE) if has[t].free]
            result = world.run(
                maker.envelope(sell(1, lots), last_valid=last),
                taker.envelope(buy(1, lots), last_valid=last),
                *([company.envelope(*taking, last_valid=last)] if taking else []),
            )
            if codes(result):
                return Finding("books", f"refused: {codes(result)}")
            for event in result.events:
                if isinstance(event, Filled):
                    earned += event.taker_fee
                elif isinstance(event, FeeShared):
                    paid[event.reason] += event.units
    except StateCorrupt as fault:
        return Finding("books", str(fault))
    rules = world.exchange.genesis.fees
    due = {"referral": earned * rules.referral_ppm // PPM}
    due["referred"] = earned * rules.referred_ppm // PPM
    if paid != Counter(due):
        return Finding("earned", f"{dict(paid)} units were paid, {due} are due")
    return None


def _wait() -> Finding | None:
    """Somebody trades enough for a tier, and never again."""
    world = StakingWorld(rules=make_rules())
    maker, taker = world.outsiders[:2]
    world.run(maker.envelope(sell(50, 1_000)), taker.envelope(buy(50, 1_000)))
    for days, tier in ((0, 1), (DAYS - 1, 1), (DAYS, 0)):
        world.run(time_ms=max(days * DAY_MS, world.exchange.time_ms))
        found = world.exchange.accounts.known(maker.address).tier
        if found != tier:
            return Finding("volumes", f"tier {found} after {days} days, not {tier}")
    return None


def share_by_percentage() -> AbstractContextManager[None]:
    def shares(self, token):
        kept = -(-self._owed[token] // PPM)
        net = self.context.engine.collected[token] - self._traders[token] - kept
        return net * self.validators_ppm // PPM, net * self.rules.fund_ppm // PPM

    return patched((Fees, "_shares", shares))


def forget_parts_of_units() -> AbstractContextManager[None]:
    pay = Fees._pay_traders

    def pay_and_forget(self, found):
        pay(self, found)
        self._earned.clear()
        self._owed = [0] * len(self._owed)

    return patched((Fees, "_pay_traders", pay_and_forget))


def never_forget_volumes() -> AbstractContextManager[None]:
    return patched((Volumes, "_forget", lambda *_: None))


MUTANTS = [
    Mutant(
        "three-shares-rounded-down",
        "Validators and the fund each get the floor of their percentage: one unit may owe two.",
        "own",
        share_by_percentage,
        Sharing(),
        "books",
    ),
    Mutant(
        "referral-rounded-per-block",
        "Parts of units that a referral earns are lost with every block.",
        "own",
        forget_parts_of_units,
        Sharing(),
        "earned",
    ),
    Mutant(
        "volume-for-ever",
        "Who once had a tier keeps it.",
        "own",
        never_forget_volumes,
        Sharing(),
        "volumes",
    ),
]
