"""The accounting of delegations and of validators' pay."""

from collections import Counter, defaultdict
from dataclasses import dataclass, field

from outcry.exchange import BlockInput, Exchange
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.genesis import PPM
from outcry.features.staking.types.delegation import DelegationChanged, RewardsAccrued
from outcry.features.staking.types.events import EpochClosed, LeaveAnnounced, Rewarded
from tests.all_features.findings import require
from tests.all_features.mandates import Mandates

UNBONDING_DAYS = 21


@dataclass(slots=True)
class Delegated:
    """All `units` that an account has with one operator, of which verdicts allow `at_risk` to go.

    `unbonding` has the units and the earliest block time of each release.
    """

    units: int = 0
    at_risk: int = 0
    unbonding: list[tuple[int, int]] = field(default_factory=list)
    released: int = 0


class StakeLedger:
    """Delegations, what each account has lost as `slashed`, and the pay that is announced."""

    def __init__(self, exchange: Exchange, mandates: Mandates) -> None:
        self._exchange, self._mandates = exchange, mandates
        self._delegated = defaultdict[tuple[bytes, bytes], Delegated](Delegated)
        self._left = set[bytes]()
        self._announced = Counter[tuple[str, int]]()  # and not paid yet, by source and token
        self._accrued = Counter[int]()
        self._claims = Counter[tuple[bytes, int]]()  # the most that a delegator can get of a token
        self.slashed = Counter[bytes]()

    def begin_block(self, block: BlockInput) -> None:
        """Rule: delegations share their validator's slashes, each of their parts rounded up."""
        for verdict in block.epoch.verdicts if block.epoch else ():
            for (_, operator), item in self._delegated.items():
                if operator == verdict.operator and verdict.slash_ppm:
                    item.at_risk += item.units * verdict.slash_ppm // PPM + 2 + len(item.unbonding)
        if any(seen.accusation for _, seen in block.observations):
            for item in self._delegated.values():
                item.at_risk = item.units

    def end_block(self) -> None:
        """Check that no more was paid than epochs have brought. Errors: `Violation`."""
        require(not -self._announced, "validators were paid more than was announced")
        require(not -self._accrued, "delegators were paid more than was set aside")

    def leave(self, event: LeaveAnnounced) -> None:
        """Rule: the delegations to a validator that has left unbond by themselves."""
        self._left.add(event.operator)

    def change(self, event: DelegationChanged) -> None:
        """Book a change of a delegation. Errors: `Violation`."""
        item, units = self._delegated[event.account, event.operator], event.units
        if event.change == "delegated":
            self._mandates.use(event.source, event.account, units, ("delegate", event.operator))
            item.units += units
        elif event.change == "unbonding":
            self._unbond(item, event)
        elif event.change == "released":
            item.units, item.released = item.units - units, item.released + units
            due = sum(part for part, time_ms in item.unbonding if time_ms <= self._exchange.time_ms)
            require(item.released <= due, "it has not unbonded for long enough")
        else:
            item.units, item.at_risk = item.units - units, item.at_risk - units
            self.slashed[event.account] += units
            require(item.at_risk >= 0, "no verdict says so")
        require(item.units >= 0, "less was delegated")

    def _unbond(self, item: Delegated, event: DelegationChanged) -> None:
        if event.source != NO_SOURCE or event.operator not in self._left:
            purposes = ("unbond", event.operator), ("unbond",)
            self._mandates.use(event.source, event.account, event.units, *purposes)
        if event.account == event.operator:
            item.units += event.units
        lasts_ms = UNBONDING_DAYS * self._exchange.genesis.validator_day_ms
        item.unbonding.append((event.units, self._exchange.time_ms + lasts_ms))

    def announce(self, event: EpochClosed) -> None:
        """Book what an epoch has brought."""
        self._announced["emission", self._exchange.staking.token] += event.emitted
        self._announced.update({("fees", token): units for token, units in enumerate(event.fees)})

    def accrue(self, event: RewardsAccrued) -> None:
        """Book pay that is set aside for those who have delegated to an operator."""
        self._announced[event.source, event.token] -= event.units
        self._accrued[event.token] += event.units
        for (account, operator), item in self._delegated.items():
            if operator == event.operator != account and item.units:
                self._claims[account, event.token] += event.units

    def pay(self, event: Rewarded) -> None:
        """Book the pay of an operator or a delegator. Errors: `Violation`."""
        if event.source != "delegation":
            self._announced[event.source, event.token] -= event.units
            return
        self._accrued[event.token] -= event.units
        self._claims[event.operator, event.token] -= event.units
        require(self._claims[event.operator, event.token] >= 0, "its validators have earned less")
