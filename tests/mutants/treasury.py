"""Epochs of the real exchange with stakes, and what must hold of the money.

books      the exchange's own audit, and the sum over all accounts: nothing comes or goes
slashes    a verdict takes its part of all that is staked, bonded or not
rewards    an epoch's payments go by stake and quality, with a commission for the voters
emission   supply x inflation x elapsed / year is emitted, or what the reserve has
fee-share  the pool got the floor of its share of all fees so far, no less and no more
unbonding  a stake is free two epochs after its validator was in a set last, not before
reporters  a deposit is credited when two thirds of those in the set now have reported it
"""

import random
from dataclasses import dataclass
from fractions import Fraction

from outcry.exchange import BlockInput
from outcry.exchange.money.system_accounts import pool_address, reserve_address
from outcry.exchange.types.events import Filled
from outcry.exchange.types.faults import StateCorrupt
from outcry.features.staking.rules.payouts import Payouts
from outcry.features.staking.types.actions import Leave
from outcry.features.staking.types.events import Rewarded, StakeChanged
from outcry.primitives.election.scores import SCORE_ONE
from tests.exchange.staking.staking_world import FUNDS, YEAR_MS, StakingWorld
from tests.exchange.world import BASE, NETWORK, QUOTE, Trader, buy, observed, sell
from tests.mutants.engines import BySeed, Finding

EPOCHS = 8
LEAVES_IN, FREE_IN = 3, 6  # the epoch in which it leaves, and the first with the stake free
TRADES = 3  # in an epoch
RESERVE_UNITS = 200_000
INFLATION_PPM, SHARE_PPM, PPM = 20_000, 700_000, 1_000_000
FOR_VOTERS = Fraction(5, 100)
RESERVE, POOL = reserve_address(NETWORK), pool_address(NETWORK)


@dataclass(frozen=True)
class Treasury(BySeed):
    """Four operators, of whom one leaves, and traders whose fees are shared; calm, epochs
    follow each other at once, and nothing is to be paid or punished."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "stakes"

    def run(self) -> Finding | None:
        return _Epochs(random.Random(self.seed)).go_on()

    def calm(self) -> Finding | None:
        return _Epochs(None).go_on()


class _Epochs:
    def __init__(self, dice: random.Random | None) -> None:
        self._dice = dice
        self._world = StakingWorld(reserve=RESERVE_UNITS)
        self._leaver = self._world.operators[3]
        self._collected = [0, 0]
        funds = FUNDS * len(self._world.traders)
        self._deposited = [funds + RESERVE_UNITS, funds]
        self._paid_ms = self._world.blocks[0].time_ms

    def go_on(self) -> Finding | None:
        try:
            for epoch in range(2, EPOCHS + 2):
                found = self._trade() if self._dice else None
                found = found or self._begin(epoch) or self._books()
                if found is not None:
                    return found
            return self._reported() if self._dice else None
        except StateCorrupt as fault:
            return Finding("books", str(fault))

    def _units(self, address: bytes, token: int = BASE) -> int:
        view = self._world.exchange.account(address)
        return 0 if view is None else view.balances[token][0]

    def _trade(self) -> Finding | None:
        """Some trade, and the pool gets its share."""
        world, dice = self._world, self._dice
        assert dice is not None
        before = [self._units(POOL, token) for token in (BASE, QUOTE)]
        moved = [units * SHARE_PPM // PPM for units in self._collected]
        for _ in range(TRADES):
            lots, last = dice.randint(1, 900), world.exchange.height + 50
            maker, taker = dice.sample(world.outsiders, 2)
            for trader, order in ((maker, sell(3, lots)), (taker, buy(3, lots))):
                result = world.run(trader.envelope(order, last_valid=last))
                for event in result.events:
                    if isinstance(event, Filled):
                        self._collected[QUOTE] += event.maker_fee  # the maker sells
                        self._collected[BASE] += event.taker_fee
        for token in (BASE, QUOTE):
            due = self._collected[token] * SHARE_PPM // PPM - moved[token]
            got = self._units(POOL, token) - before[token]
            if got != due:
                return Finding("fee-share", f"{got} units of token {token} came, {due} were due")
        return None

    def _begin(self, epoch: int) -> Finding | None:
        """The first block of an epoch, with verdicts, qualities and time by the dice."""
        world, dice = self._world, self._dice
        slashes: dict[bytes, int] = {}
        qualities: dict[bytes, int] = {}
        after_ms = 0
        leaves = dice is not None and epoch > LEAVES_IN
        holders = [trader.address for trader in world.operators[: 3 if leaves else 4]]
        if dice is not None:
            if epoch == LEAVES_IN:
                world.ask(self._leaver, Leave())
            qualities = {name: dice.randint(0, SCORE_ONE) for name in world.exchange.inbox.holders}
            slashes = {dice.choice(world.operators).address: dice.randint(1, 90_000)}
            if epoch == FREE_IN - 1:
                slashes = {self._leaver.address: 50_000}
            after_ms = dice.randint(1, YEAR_MS)
        staked = {trader: world.stake(trader) for trader in world.operators}
        reserve = self._units(RESERVE) + self._slashed(staked, slashes)
        earning = {
            trader.address: bonded - bonded * slashes.get(trader.address, 0) // PPM
            for trader, (_, bonded, _) in staked.items()
        }
        result = world.begin(
            holders=holders, qualities=qualities, slashes=slashes, after_ms=after_ms
        )
        return (
            self._slashes(staked, slashes, result.events)
            or self._emission(reserve)
            or self._rewards(result.events, earning, qualities)
            or self._unbonding(epoch, result.events)
        )

    # ---- what must hold -----------------------------------------------------------------------

    def _slashed(self, staked: dict[Trader, tuple[int, ...]], slashes: dict[bytes, int]) -> int:
        return sum(
            (bonded + unbonding) * slashes.get(trader.address, 0) // PPM
            for trader, (_, bonded, unbonding) in staked.items()
        )

    def _slashes(
        self, staked: dict[Trader, tuple[int, ...]], slashes: dict[bytes, int], events: list
    ) -> Finding | None:
        freed = {e.operator for e in events if getattr(e, "change", "") == "released"}
        for trader, (_, bonded, unbonding) in staked.items():
            loss = (bonded + unbonding) * slashes.get(trader.address, 0) // PPM
            _, now, later = self._world.stake(trader)
            if trader.address not in freed and now + later != bonded + unbonding - loss:
                what = f"of {bonded + unbonding} staked units {loss} were to go"
                return Finding("slashes", f"{what}, {now + later} are left")
        return None

    def _offered(self) -> int:
        """The emission that validators could have earned in the last epoch."""
        incomes = self._world.exchange.context.the(Payouts).period.incomes
        return sum(income.units for income in incomes if income.source == "emission")

    def _emission(self, reserve: int) -> Finding | None:
        supply, now_ms = self._deposited[BASE] - reserve, self._world.exchange.time_ms
        elapsed, self._paid_ms = now_ms - self._paid_ms, now_ms
        due = min(reserve, supply * INFLATION_PPM * elapsed // (YEAR_MS * PPM))
        if self._offered() != due:
            return Finding("emission", f"{self._offered()} units are emitted, {due} are due")
        return None

    def _rewards(
        self, events: list, stakes: dict[bytes, int], qualities: dict[bytes, int]
    ) -> Finding | None:
        """Each voter gets its part, but for the rounding of a running total."""
        paid = {
            event.operator: event.units
            for event in events
            if isinstance(event, Rewarded) and event.source == "emission"
        }
        earned = {
            name: Fraction(stakes[name] * quality, sum(stakes.values()) * SCORE_ONE)
            for name, quality in qualities.items()
        }
        for name, quality in qualities.items():
            voting = sum(earned.values()) * Fraction(quality, len(qualities) * SCORE_ONE)
            due = self._offered() * ((1 - FOR_VOTERS) * earned[name] + FOR_VOTERS * voting)
            if abs(paid.get(name, 0) - due) > 1:
                return Finding("rewards", f"{paid.get(name, 0)} units are paid, not {round(due)}")
        return None

    def _unbonding(self, epoch: int, events: list) -> Finding | None:
        free = any(isinstance(e, StakeChanged) and e.change == "released" for e in events)
        if self._dice is not None and free != (epoch == FREE_IN):
            return Finding("unbonding", f"in epoch {epoch} the stake is free: {free}")
        return None

    def _books(self) -> Finding | None:
        """All that was deposited is in some account."""
        exchange, world = self._world.exchange, self._world
        exchange.audit()
        for token in (BASE, QUOTE):
            views = [
                view
                for view in map(
                    exchange.account,
                    (
                        RESERVE,
                        POOL,
                        exchange.genesis.fee_account,
                        *(t.address for t in world.traders),
                    ),
                )
                if view is not None
            ]
            there = sum(sum(view.balances[token]) for view in views)
            if token == BASE:
                there += sum(view.bonded + view.unbonding for view in views)
            if there != self._deposited[token]:
                what = f"{self._deposited[token]} units of token {token} became {there}"
                return Finding("books", what)
        return None

    def _reported(self) -> Finding | None:
        """Two of four report a deposit; one of them goes, and a third one reports it."""
        world, holder = self._world, self._world.operators[0].address
        names = [trader.address for trader in world.operators]
        world.begin(holders=names)
        deposit = world.chain.add(holder, QUOTE, 77)
        before = self._units(holder, QUOTE)
        self._observe((0, 1), deposit)
        world.begin(holders=[names[0], world.outsiders[0].address, *names[2:]])
        self._observe((2,), deposit)
        if self._units(holder, QUOTE) != before:
            return Finding("reporters", "two of four in the set credited a deposit")
        self._observe((1,), deposit)
        if self._units(holder, QUOTE) != before + 77:
            return Finding("reporters", "three of four in the set did not credit a deposit")
        return None

    def _observe(self, places: tuple[int, ...], deposit: object) -> None:
        world, seen = self._world, observed([deposit])
        world.carry_out(
            BlockInput(
                world.exchange.height + 1,
                world.exchange.time_ms + 10,
                (),
                tuple((place, seen) for place in places),
            )
        )
