"""The pay of all validators and their delegators, by stake and quality.

The first block of an epoch fixes each validator's parts of the last epoch's emission and fees, and
the following blocks pay them. Nothing is paid by the head, and what is not earned goes to the
reserve, so neither splitting a stake nor censoring a rival gains anything.
See docs/internals/elections.md.
"""

from collections import Counter, deque
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.money.accounts import Account
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.genesis import PPM
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.rules.commissions import Commissions
from outcry.features.staking.rules.delegations import Delegations
from outcry.features.staking.rules.elections import Elections
from outcry.features.staking.rules.rewards import EMISSION, FEES
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.delegation import FeesForfeited, RewardsAccrued
from outcry.features.staking.types.events import EpochClosed, Rewarded
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.election.scores import SCORE_ONE
from outcry.primitives.sections import Form

PARTS: Final = 10**18  # of an epoch's pay
VOTER_COMMISSION_PPM: Final = 50_000  # of all earned pay, for the voters by power and quality
PAYMENTS_WORK_MAX: Final = 512  # validators and their payments in one block; the rest waits


class Income(Record):
    """The units of a token that an epoch has brought from one `source`: emission or fees."""

    source: str
    token: Unsigned
    units: Unsigned


class Period(Record):
    """What all `stake` could have earned in an epoch that lasted `length_ms`."""

    incomes: tuple[Income, ...] = ()
    stake: Unsigned = 0
    length_ms: Unsigned = 0


class Payout(Record):
    """The parts of each income that go to an `operator`, and to the delegators in its `pool`."""

    operator: Bytes20
    pool: Unsigned
    own: Unsigned
    delegated: Unsigned


class PayoutsRecord(Record):
    """The stored `Payouts`. `stakes` are the operators' own at the start of this epoch."""

    stakes: list[tuple[Bytes20, Unsigned]]
    period: Period
    due: list[Payout]
    paid_parts: Unsigned


class Payouts(StakedFeature):
    """The pay for the last `period`, and the payouts that are still due."""

    needs = ("stakes", "epochs", "delegations")
    form = Form("payouts", 1, PayoutsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._staking = staking = context.the(Staking)
        self._delegations, self._rewards = context.the(Delegations), staking.rewards
        self.voter_commission_ppm = VOTER_COMMISSION_PPM
        self.period = Period()
        self._due = deque[Payout]()
        self._paid_parts = 0
        self._stakes = self._own_stakes()

    def begin_epoch(self, epoch: EpochInput) -> None:
        """Fix the pay for the last epoch. While payouts are still due, it is added to the next.

        Effects: `FeesForfeited`, `EpochClosed`.
        """
        emitted, fees = (0, [0] * len(self.context.supply)) if self._due else self._close(epoch)
        self.context.engine.emit(EpochClosed(epoch.epoch, emitted, fees))
        self._stakes = self._own_stakes()

    def _own_stakes(self) -> dict[bytes, int]:
        staking = self._staking
        return {item.operator: staking.stake_of(item) for item in staking.registry.all()}

    def _close(self, epoch: EpochInput) -> tuple[int, list[int]]:
        """Queue the payouts. Return the emission and the fees by token that they will pay."""
        context, rewards = self.context, self._rewards
        length_ms = context.time_ms - (rewards.since_ms or context.time_ms)
        emission = Income(EMISSION, self._staking.token, rewards.emit(context.time_ms))
        fees = [Income(FEES, token, one.free) for token, one in enumerate(rewards.pool.wallets)]
        stake, payouts = self._payouts(epoch)
        self.period = Period(tuple(one for one in (emission, *fees) if one.units), stake, length_ms)
        self._due, self._paid_parts = deque(payouts if self.period.incomes else ()), 0
        earned = sum(one.own + one.delegated for one in payouts)
        for income in fees:
            if unearned := income.units * (PARTS - earned) // PARTS:
                context.money.pay(rewards.pool, rewards.reserve, income.token, unearned)
                context.engine.emit(FeesForfeited(income.token, unearned))
        return emission.units * earned // PARTS, [one.units * earned // PARTS for one in fees]

    def _payouts(self, epoch: EpochInput) -> tuple[int, list[Payout]]:
        """All stake that was bonded for the whole epoch, and the payouts, each rounded down."""
        stake, earners = self._earners(epoch)
        commissions, total = self.context.the(Commissions), max(1, stake) * SCORE_ONE * PPM
        earned = sum(own + delegated for _, _, own, delegated in earners)
        for_voters = PARTS * earned * self.voter_commission_ppm // total
        power = max(1, sum(one.power for one in epoch.voters)) * SCORE_ONE
        extra = {
            one.operator: for_voters * one.power * one.quality // power for one in epoch.voters
        }
        for_stake, payouts = PARTS * (PPM - self.voter_commission_ppm), []
        for operator, pool, own, delegated in earners:
            kept = delegated * commissions.of(operator) // PPM
            parts = for_stake * (own + kept) // total + extra.pop(operator, 0)
            payouts.append(Payout(operator, pool, parts, for_stake * (delegated - kept) // total))
        payouts += [Payout(operator, 0, parts, 0) for operator, parts in extra.items() if parts]
        return stake, payouts

    def _earners(self, epoch: EpochInput) -> tuple[int, list[tuple[bytes, int, int, int]]]:
        """All stake, and each earner's operator, pool, own and delegated stake times quality."""
        elections, checks = self.context.the(Elections), self.context.the(Checks)
        voters = {one.operator for one in epoch.voters}.union(dict(elections.adopted.backing))
        stake, earners = 0, []
        for item in self._staking.registry.all():
            operator, pool = item.operator, self._delegations.pools.get(item.number)
            present = self._staking.stake_of(item) + item.account.unbonding
            own = min(self._stakes.get(operator, 0), present)
            delegated = 0 if pool is None else pool.earning
            stake += own + delegated
            quality = 0 if item.jailed else checks.merit(operator).quality
            if quality and own + delegated and not voters.isdisjoint(elections.choices(operator)):
                earners.append((operator, item.number, own * quality, delegated * quality))
        return stake, earners

    def begin_block(self) -> None:
        """Make the next payouts. Effects: `Rewarded`, `RewardsAccrued`."""
        count = max(1, PAYMENTS_WORK_MAX // (2 + len(self.period.incomes)))
        for _ in range(min(count, len(self._due))):
            self._pay(self._due.popleft())
        if self._due:
            self._delegations.hold()

    def _pay(self, payout: Payout) -> None:
        """Make one payout. If all delegators have left since it was fixed, the operator gets it."""
        context, own = self.context, payout.own
        pool = self._delegations.pools.get(payout.pool)
        if payout.delegated and pool is not None and pool.earning:
            accrued = Counter[int]()
            for source, token, units in self._take(payout.delegated, self._rewards.pool):
                accrued[token] += units
                context.money.reserve(self._rewards.pool, token, units)
                context.engine.emit(RewardsAccrued(payout.operator, token, units, source))
            pool.accrue(accrued)
        else:
            own += payout.delegated
        for source, token, units in self._take(own, context.accounts.known(payout.operator)):
            context.engine.emit(Rewarded(payout.operator, token, units, source))

    def _take(self, parts: int, recipient: Account) -> list[tuple[str, int, int]]:
        """Move the next parts of each income, and return the sources, tokens and units.

        The running total is rounded down, so all payouts add up to what `EpochClosed` has said.
        """
        before, self._paid_parts, moved = self._paid_parts, self._paid_parts + parts, []
        for income in self.period.incomes:
            if units := income.units * self._paid_parts // PARTS - income.units * before // PARTS:
                payer = self._rewards.reserve if income.source == EMISSION else self._rewards.pool
                self.context.money.pay(payer, recipient, income.token, units)
                moved.append((income.source, income.token, units))
        return moved

    def due_ms(self) -> int:
        return NOW if self._due else NEVER

    def record(self) -> PayoutsRecord:
        stakes = list(self._stakes.items())
        return PayoutsRecord(stakes, self.period, list(self._due), self._paid_parts)

    def restore(self, record: PayoutsRecord) -> None:
        self._stakes, self.period = dict(record.stakes), record.period
        self._due, self._paid_parts = deque(record.due), record.paid_parts
