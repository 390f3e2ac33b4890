"""The part of its delegators' pay that each validator keeps."""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.delegation import (
    COMMISSION_DEFAULT_PPM,
    COMMISSION_NOTICE_DAYS,
    CommissionSet,
    SetCommission,
)
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form


class PendingCommission(Record):
    """A commission that applies from the first epoch that begins at `from_ms` or later."""

    commission_ppm: Unsigned
    from_ms: Unsigned


class CommissionsRecord(Record):
    """The stored `Commissions`, by operator."""

    in_force: list[tuple[Bytes20, Unsigned]]
    pending: list[tuple[Bytes20, PendingCommission]]


class Commissions(StakedFeature):
    """The commissions of this epoch, and the `pending` changes by operator.

    It comes after `Payouts` among the features, so an epoch is paid at the rates that it had.
    """

    actions = (SetCommission,)
    needs = ("stakes", "epochs")
    form = Form("commissions", 1, CommissionsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._registry = context.the(Staking).registry
        self._in_force: dict[bytes, int] = {}
        self.pending: dict[bytes, PendingCommission] = {}

    def of(self, operator: bytes) -> int:
        """A validator's commission in this epoch, in ppm."""
        return self._in_force.get(operator, COMMISSION_DEFAULT_PPM)

    def act(self, request: ActionContext) -> None:
        """Announce a commission, in place of any that is pending.

        From: a registered operator with scope STAKE.
        Effects: `CommissionSet`. A lower one applies from the next epoch on.
        Errors: `NotRegistered`.
        """
        action, context = request.action, self.context
        assert isinstance(action, SetCommission)
        operator = self._registry.known(request.account.address).operator
        ppm, from_ms = action.commission_ppm, context.time_ms
        if ppm > self.of(operator):
            from_ms += COMMISSION_NOTICE_DAYS * context.genesis.validator_day_ms
        self.pending[operator] = PendingCommission(ppm, from_ms)
        context.engine.emit(CommissionSet(request.source, operator, ppm, from_ms))

    def begin_epoch(self, _epoch: EpochInput) -> None:
        for operator, change in list(self.pending.items()):
            if change.from_ms <= self.context.time_ms:
                self._in_force[operator] = self.pending.pop(operator).commission_ppm
        self._registry.forget_others(self._in_force)
        self._registry.forget_others(self.pending)

    def record(self) -> CommissionsRecord:
        return CommissionsRecord(list(self._in_force.items()), list(self.pending.items()))

    def restore(self, record: CommissionsRecord) -> None:
        self._in_force, self.pending = dict(record.in_force), dict(record.pending)
