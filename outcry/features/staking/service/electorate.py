"""The stakes, ballots and yields of all validators after one block."""

from collections import Counter
from collections.abc import Callable, Mapping
from functools import cached_property
from typing import Final

from outcry.consensus import ValidatorSet
from outcry.exchange.context import ExchangeContext
from outcry.exchange.types.genesis import PPM
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.rules.commissions import Commissions
from outcry.features.staking.rules.delegations import COUNTED_EPOCHS, Delegations
from outcry.features.staking.rules.elections import Elections
from outcry.features.staking.rules.payouts import Payouts
from outcry.features.staking.rules.pools import Delegation
from outcry.features.staking.rules.registry import Registrant
from outcry.features.staking.rules.rewards import YEAR_MS
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types import stake_responses as views
from outcry.features.staking.types.delegation import delegation_min
from outcry.features.staking.types.queries import StakeOrder, StakesQuery
from outcry.features.staking.types.responses import State, UnbondingView
from outcry.primitives.election.scores import SCORE_ONE

YIELD_PPM_MAX: Final = 10**15  # a higher yield is shown as this


class Electorate:
    """A reader that is valid until the next block, so it computes each order and sum only once."""

    def __init__(
        self, context: ExchangeContext, in_force: ValidatorSet, status: Callable[[bytes], State]
    ) -> None:
        self.height = context.height
        self._context, self._status = context, status
        self._staking, self._elections = context.the(Staking), context.the(Elections)
        self._checks, self._payouts = context.the(Checks), context.the(Payouts)
        self._commissions, self._delegations = context.the(Commissions), context.the(Delegations)
        self._registry = self._staking.registry
        self._powers = {member.operator: member.power for member in in_force.members}
        self._power_total = sum(self._powers.values())
        self._backing = dict(self._elections.adopted.backing)
        self._voters = self._powers.keys() | self._backing.keys()
        self._orders: dict[StakeOrder, list[Registrant]] = {}

    # ---- all validators -----------------------------------------------------------------------

    @property
    def idle_ppm(self) -> int:
        """The part of all ballots' weight that backed no winner in the last election."""
        return self._part_of_weight(self._elections.adopted.idle)

    @cached_property
    def overview(self) -> views.StakingView:
        """The terms and totals."""
        staking, registrants = self._staking, self._registry.all()
        return views.StakingView(
            epoch=staking.epoch,
            time_ms=self._context.time_ms,
            stake_token=self._context.tokens[staking.token].symbol,
            seats=self._elections.seats,
            voters=len(self._powers),
            validators=len(registrants),
            stake=sum(item.account.bonded for item in registrants),
            delegated=sum(item.delegated for item in registrants),
            idle_ppm=self.idle_ppm,
            stake_min=staking.stake_min,
            delegation_min=delegation_min(staking.stake_min),
            unbonding_ms=staking.unbonding_ms,
            unbonding_epochs=COUNTED_EPOCHS + staking.unbonding_epochs,
            rewards=[views.StakingRewardView(*one) for one in sorted(self._rewards.items())],
            period_ms=self._payouts.period.length_ms,
            yield_ppm=self._full_yield_ppm,
        )

    def page(self, query: StakesQuery) -> views.ValidatorStakes:
        """The validators that a query selects."""
        found = self._ordered(query.sort)
        if query.role is not None:
            found = [item for item in found if self._role(item.operator) == query.role]
        if query.search is not None:
            part = query.search.lower()
            found = [item for item in found if _matches(item, part)]
        end = query.offset + query.limit
        rows = [self.validator(item) for item in found[query.offset : end]]
        return views.ValidatorStakes(rows, len(found), end if end < len(found) else None)

    def _ordered(self, order: StakeOrder) -> list[Registrant]:
        """All registrations, the best first, and of equal ones the oldest."""
        keys: Mapping[StakeOrder, Callable[[Registrant], int | str]] = {
            "stake": lambda item: -item.account.bonded - item.delegated,
            "score": lambda item: -self.score(item.operator),
            "yield": lambda item: -self._yield_ppm(item),
            "commission": lambda item: self._commissions.of(item.operator),
            "backing": lambda item: -self._backing.get(item.operator, 0),
            "name": lambda item: item.node.name,
        }
        if order not in self._orders:
            self._orders[order] = sorted(self._registry.all(), key=keys[order])
        return self._orders[order]

    def _part_of_weight(self, weight: int) -> int:
        return PPM * weight // max(1, self._elections.adopted.weight)

    # ---- one validator ------------------------------------------------------------------------

    def validator(self, item: Registrant) -> views.ValidatorStakeView:
        """The view of a registration."""
        operator = item.operator
        pool = self._delegations.pools.get(item.number)
        delegators = () if pool is None else pool.delegations
        pending = self._commissions.pending.get(operator)
        paid = 0 if item.jailed else self._checks.merit(operator).quality
        return views.ValidatorStakeView(
            operator="0x" + operator.hex(),
            name=item.node.name,
            role=self._role(operator),
            status=self._status(operator),
            score=self.score(operator),
            quality=self.quality(operator),
            stake=item.account.bonded,
            delegated=item.delegated,
            delegators=len(delegators) - (item.account.index in delegators),
            backing_ppm=self._part_of_weight(self._backing.get(operator, 0)),
            power_ppm=PPM * self._powers.get(operator, 0) // self._power_total,
            commission_ppm=self._commissions.of(operator),
            pending_commission=None
            if pending is None
            else views.PendingCommissionView(pending.commission_ppm, pending.from_ms),
            yield_ppm=self._yield_ppm(item),
            reward_ppm=PPM * self.full_share(operator) * paid // SCORE_ONE**2,
            ballot=[self._choice(choice) for choice in self._elections.choices(operator)],
            has_ballot=operator in self._elections.ballots,
            backs_voter=self.backs_voter(operator),
        )

    def score(self, operator: bytes) -> int:
        """A validator's score, whether it comes from duties or from checks."""
        return self._checks.merit(operator).score

    def quality(self, operator: bytes) -> int | None:
        """A validator's last quality; None if it has had no duty and no check yet."""
        merit = self._checks.merits.get(operator)
        return None if merit is None else merit.quality

    def backs_voter(self, operator: bytes) -> bool:
        """Whether a validator's ballot approves a voter or a winner."""
        return not self._voters.isdisjoint(self._elections.choices(operator))

    def stands(self, operator: bytes) -> bool:
        """Whether a validator's ballot approves itself."""
        return operator in self._elections.choices(operator)

    def _role(self, operator: bytes) -> views.Role:
        return "voter" if operator in self._powers else "attester"

    def _choice(self, operator: bytes) -> views.BallotChoiceView:
        found = self._registry.get(operator)
        return views.BallotChoiceView("0x" + operator.hex(), found.node.name if found else "")

    # ---- pay ----------------------------------------------------------------------------------

    def full_share(self, operator: bytes) -> int:
        """The share of an epoch's pay for a validator and its delegators if it misses nothing.

        It is in parts of `SCORE_ONE`, at the present stakes, ballots and powers.
        """
        item, (stake, earning) = self._registry.get(operator), self._stakes
        own = self._stake(item) if item is not None and self.backs_voter(operator) else 0
        backing = earning * self._powers.get(operator, 0) // self._power_total
        for_voters = self._payouts.voter_commission_ppm
        return SCORE_ONE * (own * (PPM - for_voters) + backing * for_voters) // max(1, stake * PPM)

    @cached_property
    def _stakes(self) -> tuple[int, int]:
        """All stake, and the part of it that earns."""
        stakes = [(self._stake(item), self._paid_quality(item)) for item in self._registry.all()]
        earning = sum(stake * quality for stake, quality in stakes) // SCORE_ONE
        return sum(stake for stake, _ in stakes), earning

    def _stake(self, item: Registrant) -> int:
        return self._staking.stake_of(item) + item.delegated

    @cached_property
    def _rewards(self) -> Counter[int]:
        rewards = Counter[int]()
        for income in self._payouts.period.incomes:
            rewards[income.token] += income.units
        return rewards

    @cached_property
    def _full_yield_ppm(self) -> int:
        period = self._payouts.period
        if not period.stake or not period.length_ms:
            return 0
        yearly = PPM * self._rewards[self._staking.token] * YEAR_MS // period.length_ms
        return min(YIELD_PPM_MAX, yearly // period.stake)

    def _paid_quality(self, item: Registrant) -> int:
        if item.jailed or item.leaving or not self.backs_voter(item.operator):
            return 0
        return self._checks.merit(item.operator).quality

    def _yield_ppm(self, item: Registrant) -> int:
        after_voters = PPM - self._payouts.voter_commission_ppm
        kept = after_voters * (PPM - self._commissions.of(item.operator))
        return self._full_yield_ppm * self._paid_quality(item) * kept // (SCORE_ONE * PPM * PPM)

    # ---- delegations --------------------------------------------------------------------------

    def delegations(self, address: bytes) -> list[views.DelegationView]:
        """An account's delegations."""
        account = self._context.accounts.get(address)
        return [] if account is None else list(map(self._delegation, self._delegations.of(account)))

    def _delegation(self, item: Delegation) -> views.DelegationView:
        found, validator = self._registry.get(item.pool.operator), None
        if found is not None and found.number == item.pool.number:
            validator = self.validator(found)
        waiting = item.after_slashes(item.waiting)
        return views.DelegationView(
            operator="0x" + item.pool.operator.hex(),
            validator=validator,
            units=item.after_slashes(item.earning) + waiting,
            waiting=waiting,
            unbonding=[
                unbonding_view(self._context, one.units, one.epoch, one.time_ms)
                for one in item.slashed_unbonding()
            ],
            rewards=[views.StakingRewardView(*one) for one in sorted(item.rewards())],
        )


def _matches(item: Registrant, part: str) -> bool:
    return part in item.node.name or (part[:2] == "0x" and item.operator.hex().startswith(part[2:]))


def unbonding_view(context: ExchangeContext, units: int, epoch: int, time_ms: int) -> UnbondingView:
    """Units that wait for both an epoch and a time, with the later of the two in either measure."""
    staking, checks = context.the(Staking), context.the(Checks)
    if not checks.epoch_ms:
        return UnbondingView(units, epoch, time_ms or None)
    began_ms = staking.rewards.since_ms or context.time_ms
    return UnbondingView(
        units,
        max(epoch, staking.epoch - (began_ms - time_ms) // checks.epoch_ms),
        max(time_ms, began_ms + (epoch - staking.epoch) * checks.epoch_ms),
    )
