"""Leases at the table's price. They count days: the exchange does not know an epoch's length."""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.volumes import DAY_MS
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.features.leases.rules import Leases
from outcry.features.pricing.rules.feature import Pricing
from outcry.features.pricing.types.actions import LEASE_DAYS_MAX, BuyLease
from outcry.features.pricing.types.errors import ServiceRefused
from outcry.features.pricing.types.terms import lease_cost
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form


class PaidLeasesRecord(Record):
    """The stored ends of paid leases, by their numbers: `Leases.ends_ms`."""

    ends_ms: list[tuple[Unsigned, Unsigned]]


class PaidLeases(StakedFeature):
    """Sells storage beyond the free leases."""

    actions = (BuyLease,)
    needs = ("leases",)
    form = Form("paid_leases", 1, PaidLeasesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._leases, self._pricing = context.the(Leases), context.the(Pricing)

    def act(self, request: ActionContext) -> None:
        """Begin or extend a paid lease.

        Effects: `ServicePaid`, `Leased`.
        Errors: `ServiceRefused`, those of `Leases.check_timed` and of `Pricing.charge`.
        """
        action, now_ms = request.action, self.context.time_ms
        assert isinstance(action, BuyLease)
        until_ms = self._leases.check_timed(request.account, action.file) + action.days * DAY_MS
        if until_ms > now_ms + LEASE_DAYS_MAX * DAY_MS:
            raise ServiceRefused(
                f"a paid lease can end at most {LEASE_DAYS_MAX} days from now; extend it later"
            )
        cost = lease_cost(self._pricing.table, action.file.size, action.days)
        self._pricing.charge(request, {"storage": cost}, action.fee_max)
        self._leases.lease_until(request, action.file, until_ms)

    def record(self) -> PaidLeasesRecord:
        return PaidLeasesRecord(list(self._leases.ends_ms.items()))

    def restore(self, record: PaidLeasesRecord) -> None:
        self._leases.ends_ms = dict(record.ends_ms)
