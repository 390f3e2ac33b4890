"""The rule that a stake which has backed voters stays slashable for weeks."""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.genesis import UNBONDING_DAYS
from outcry.features.staking.rules.stakes import Staking
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form


class LongUnbondingRecord(Record):
    """The stored `LongUnbonding`: the block time until which each operator's stake unbonds."""

    releases: list[tuple[Bytes20, Unsigned]]


class LongUnbonding(StakedFeature):
    """With it, unbonding also lasts for days, whatever becomes of the length of epochs."""

    form = Form("long_unbonding", 1, LongUnbondingRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        staking = context.the(Staking)
        staking.unbonding_ms = UNBONDING_DAYS * context.genesis.validator_day_ms
        self._registry = staking.registry

    def record(self) -> LongUnbondingRecord:
        return LongUnbondingRecord(
            [(item.operator, item.release_ms) for item in self._registry.all() if item.release_ms]
        )

    def restore(self, record: LongUnbondingRecord) -> None:
        for operator, release_ms in record.releases:
            self._registry.known(operator).release_ms = release_ms
