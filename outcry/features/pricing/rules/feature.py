"""The feature that charges for services, and keeps subscriptions."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from typing import Any, Final

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.parameters import Parameter, around
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.fees import Fees
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.events import Event
from outcry.exchange.types.service_prices import COST_MAX, MONTH_MS
from outcry.features.leases.types import Leased
from outcry.features.pricing.rules.reference_prices import ReferencePrices
from outcry.features.pricing.types.actions import MONTHS_MAX, BuySubscription
from outcry.features.pricing.types.errors import FeeAboveBound, ServiceRefused
from outcry.features.pricing.types.events import ServicePaid, SubscriptionExtended
from outcry.features.pricing.types.terms import PaidService, Plan, units_for
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.events import EpochClosed
from outcry.primitives.codec import AMOUNT_MAX, Bytes20, Record, Unsigned
from outcry.primitives.sections import Form, Section, decode, encode

PRICE_FACTOR: Final = 10  # by which a price can differ from that of the genesis

_MEANINGS: Final = {
    "premium_listing": "the price of a premium listing for a year",
    "featured_min": "the lowest bid for a week in a featured place",
    "featured_max": "the highest bid for a week in a featured place",
    "premium_chat": "the price of premium chat for a month",
    "group_video": "the price of group video for a month",
    "storage": "the price of storing a GB for a month",
    "downloads": "the price of downloading a TB",
    "showing": "the price of one check of a credential",
}


class PricingRecord(Record):
    """The stored state of `Pricing`."""

    collected: list[tuple[tuple[PaidService, Unsigned], int]]
    subscriptions: list[tuple[tuple[Bytes20, Plan], Unsigned]]
    emitted: int
    rent: int


def _without_hours(sections: Mapping[str, Section]) -> PricingRecord:
    """Read the first form, which begins with hours of trading that `ReferencePrices` takes over."""
    _hours, *rest = decode(sections["pricing"].data, list[Any])
    return decode(encode(rest), PricingRecord)


class Pricing(StakedFeature):
    """Charges the prices of `table` in `token`. Costs and values are in millionths of a dollar.

    `collected` has the units of all fees so far, by service and token. Beside fees, validators
    have got `emitted` units as block rewards, and `rent` for leases by the epoch.
    """

    actions = (BuySubscription,)
    form = Form("pricing", 2, PricingRecord, older={1: _without_hours})

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.table = context.genesis.prices
        self.token = context.the(Staking).token
        self.collected: Counter[tuple[PaidService, int]] = Counter()
        self.emitted = self.rent = 0
        self._subscriptions: dict[tuple[bytes, Plan], int] = {}

    def parameters(self) -> Iterator[Parameter]:
        first = self.context.genesis.prices
        middle = (first.featured_min + first.featured_max) // 2  # neither passes the other
        limits = {"featured_min": (1, middle), "featured_max": (middle, COST_MAX)}
        for name, meaning in _MEANINGS.items():
            yield Parameter(
                f"{name}_price",
                meaning,
                "microdollars",
                getattr(self.table, name),
                around(getattr(first, name), PRICE_FACTOR, *limits.get(name, (1, COST_MAX))),
                partial(self._set_price, name),
            )

    def _set_price(self, name: str, cost: int) -> None:
        self.table = replace(self.table, **{name: cost})

    # ---- for other features -------------------------------------------------------------------

    @property
    def prices(self) -> ReferencePrices:
        """The prices by which it values tokens."""
        return self.context.the(ReferencePrices)

    def value(self, token: int, units: int) -> int:
        """What units of a token are worth, rounded down, and at most `AMOUNT_MAX`."""
        scale: int = 10 ** self.context.tokens[token].decimals
        return min(units * self.prices.of(token) // scale, AMOUNT_MAX)

    def units(self, cost: int) -> int:
        """The units of the stake token that pay a cost now, rounded up."""
        return units_for(cost, self.prices.of(self.token), self.context.tokens[self.token].decimals)

    def check(self, payer: Account, units: int, fee_max: int, also_needed_units: int = 0) -> None:
        """Check that an account will and can pay. Errors: `FeeAboveBound`, `InsufficientFunds`."""
        if units > fee_max:
            raise FeeAboveBound(
                f"this costs {units} units of token {self.token}, and you allowed {fee_max} units "
                f"of token {self.token}; {FeeAboveBound.advice}"
            )
        self.context.money.check_free(payer, self.token, units + also_needed_units)

    def charge(
        self,
        request: ActionContext,
        costs: Mapping[PaidService, int],
        fee_max: int,
        also_needed_units: int = 0,
    ) -> None:
        """Have the account that acts pay for services, if `also_needed_units` stay free.

        Effects: `ServicePaid` for each that costs anything. Their sum is rounded up once.
        Errors: those of `check`; then nothing changed.
        """
        self.check(request.account, self.units(sum(costs.values())), fee_max, also_needed_units)
        total = paid = 0
        for service, cost in costs.items():
            total += cost
            if units := self.units(total) - paid:
                self.pay(request.account, service, units, request.source)
                paid += units

    def pay(self, payer: Account, service: PaidService, units: int, source: bytes) -> None:
        """Pay for a service with free units of the stake token. Effects: `ServicePaid`."""
        self.collect(payer, service, self.token, units)
        self.context.engine.emit(ServicePaid(source, payer.address, service, self.token, units))

    def collect(self, payer: Account, service: PaidService, token: int, units: int) -> None:
        """Take a fee out of free units, to be shared like all fees. The caller emits its event."""
        self.context.money.take(payer, token, units)
        self.context.the(Fees).collect(token, units)
        self.collected[service, token] += units

    # ---- subscriptions ------------------------------------------------------------------------

    def subscribed_until_ms(self, address: bytes, plan: Plan) -> int | None:
        """When the plan of an account's owner ends; None if the owner does not have it."""
        account = self.context.accounts.get(address)
        until_ms = self._subscriptions.get((account.owner.address, plan), 0) if account else 0
        return until_ms if until_ms > self.context.time_ms else None

    def act(self, request: ActionContext) -> None:
        """Begin or extend a subscription.

        Effects: `ServicePaid`, `SubscriptionExtended`.
        Errors: `ServiceRefused`, those of `check`.
        """
        account, action, now_ms = request.account, request.action, self.context.time_ms
        assert isinstance(action, BuySubscription)
        plan = action.plan
        from_ms = self.subscribed_until_ms(account.address, plan) or now_ms
        until_ms = from_ms + action.months * MONTH_MS
        if until_ms > now_ms + MONTHS_MAX * MONTH_MS:
            raise ServiceRefused(
                f"a plan can end at most {MONTHS_MAX} months from now; {ServiceRefused.advice}"
            )
        self.charge(request, {plan: action.months * getattr(self.table, plan)}, action.fee_max)
        self._subscriptions[account.owner.address, plan] = until_ms
        event = SubscriptionExtended(request.source, account.address, plan, until_ms)
        self.context.engine.emit(event)

    # ---- blocks, and what is kept -------------------------------------------------------------

    def after_block(self, events: Sequence[Event]) -> None:
        for event in events:
            if type(event) is EpochClosed:
                self.emitted += event.emitted
            elif type(event) is Leased:
                self.rent += event.units

    def record(self) -> PricingRecord:
        return PricingRecord(
            list(self.collected.items()),
            list(self._subscriptions.items()),
            self.emitted,
            self.rent,
        )

    def restore(self, record: PricingRecord) -> None:
        self.collected = Counter(dict(record.collected))
        self._subscriptions = dict(record.subscriptions)
        self.emitted, self.rent = record.emitted, record.rent
