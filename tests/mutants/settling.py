"""Mistakes with what the chain learns of the exchange, and with what it is told through it.

told    whoever has read all rollup blocks knows who can take how much
summed  what it says of all accounts is what the vault owes them, or the exchange stops
served  what an owner asks for through the vault is done, and before what others ask for
"""

from collections import Counter
from contextlib import AbstractContextManager
from dataclasses import dataclass

from outcry.exchange import EntryKind
from outcry.exchange.money.owners import Owners
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.withdrawals import ROLLUP_WITHDRAWALS_MAX, WithdrawalQueue
from outcry.exchange.types.actions import Transfer, Withdraw
from outcry.exchange.types.faults import StateCorrupt
from tests.exchange.world import ALL, BASE, FREE_PAYOUTS, Trader, World, buy
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched

COUNT, UNITS = 60, 100  # withdrawals of each trader, and what he has


@dataclass(frozen=True)
class Settling(BySeed):
    """More people withdraw money than one rollup block can pay; calm, nobody does."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "settling"

    def run(self) -> Finding | None:
        try:
            return _withdraw() or _ask()
        except StateCorrupt as fault:
            return Finding("summed", str(fault))

    def calm(self) -> Finding | None:
        world, traders = _world()
        world.run(time_ms=10**9)
        return _told(world, {trader.address: UNITS for trader in traders})


def _world() -> tuple[World, list[Trader]]:
    traders = [Trader(number) for number in range(10, 16)]
    world = World(funded=False, tokens=FREE_PAYOUTS)
    for trader in traders:
        world.chain.add(trader.address, BASE, UNITS)
    world.run(*(trader.authorize(ALL) for trader in traders), report=world.chain.entries)
    return world, traders


def _told(world: World, owned: dict[bytes, int]) -> Finding | None:
    """Whether everybody can prove that he owns so many units."""
    told: Counter[bytes] = Counter()
    for index in range(len(world.balances)):
        owner, units = world.balances.leaf(index)
        told[owner] += units[BASE]
    wrong = [owner for owner, units in owned.items() if told[owner] != units]
    return Finding("told", f"{len(wrong)} could not prove what is theirs") if wrong else None


def _withdraw() -> Finding | None:
    """What waits for the next rollup block is still its owner's, also if a subaccount has it."""
    world, traders = _world()
    out = [Withdraw(BASE, 1, trader.address) for trader in traders]
    world.run(*(trader.envelope(Transfer(BASE, COUNT, 2)) for trader in traders))
    asked = [
        trader.envelope(*[action] * COUNT, subaccount=2)
        for trader, action in zip(traders, out, strict=True)
    ]
    world.run(*asked, time_ms=1_000)
    paid = [len(range(place, ROLLUP_WITHDRAWALS_MAX, 6)) for place in range(6)]  # in turns
    return _told(
        world, {who.address: UNITS - units for who, units in zip(traders, paid, strict=True)}
    )


def _ask() -> Finding | None:
    """An owner whose money is in orders asks for it, while others fill the next rollup block."""
    world, traders = _world()
    asking, others = traders[0], traders[1:]
    world.run(asking.envelope(buy(5, 1, market=1)))
    world.run(
        *(who.envelope(*[Withdraw(BASE, 1, who.address)] * COUNT) for who in others), time_ms=500
    )
    entry = world.chain.add(asking.address, BASE, 0, EntryKind.WITHDRAW)
    world.run(report=[entry], time_ms=500)
    rollup = world.run(time_ms=1_000).rollup
    paid = rollup is not None and rollup.withdrawals[0].account == asking.address
    if not paid or rollup.withdrawals[0].units != UNITS:
        return Finding("served", "a request was not paid first, or not whole")
    return None


def forget_what_waits() -> AbstractContextManager[None]:
    return patched((WithdrawalQueue, "by_account", lambda _: Counter()))


def name_the_account_itself() -> AbstractContextManager[None]:
    leaf = Rollups._leaf

    def leaf_of_its_own(self, account, units):
        return account.address, leaf(self, account, units)[1]

    return patched((Rollups, "_leaf", leaf_of_its_own))


def let_requests_wait_their_turn() -> AbstractContextManager[None]:
    def insist(self, asked):
        self._put(self._waiting, asked, asked.action)

    return patched((WithdrawalQueue, "insist", insist))


def leave_orders_alone() -> AbstractContextManager[None]:
    return patched((Owners, "_cancel_all", lambda *_: None))


MUTANTS = [
    Mutant(
        "waiting-withdrawals-forgotten",
        "A balance leaves out withdrawals that the same rollup block does not pay.",
        "own",
        forget_what_waits,
        Settling(),
        "summed",
    ),
    Mutant(
        "subaccount-without-owner",
        "A subaccount's money may be taken by its own address, for which nobody has a key.",
        "own",
        name_the_account_itself,
        Settling(),
        "told",
    ),
    Mutant(
        "requests-in-turn",
        "What is asked for through the vault waits behind what envelopes ask for.",
        "own",
        let_requests_wait_their_turn,
        Settling(),
        "served",
    ),
    Mutant(
        "requests-for-free-money",
        "Who asks through the vault for all his money gets only what no order has reserved.",
        "own",
        leave_orders_alone,
        Settling(),
        "served",
    ),
]
