"""Paid services in the SDK: `viewer.pricing` and `trader.pricing`."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from outcry.client.namespace import Namespace, TraderNamespace
from outcry.features.pricing.types import queries
from outcry.features.pricing.types.actions import MONTHS_MAX, BuySubscription
from outcry.features.pricing.types.queries import OwnerSubscriptions, PriceList
from outcry.features.pricing.types.terms import Plan, units_for

if TYPE_CHECKING:
    from outcry.client.envelopes.submission import Submission
    from outcry.exchange.types.service_prices import ServicePrices

SLIPPAGE_PERCENT: Final = 2  # if a fee rises by more before it is paid: E340


class PricingViewer(Namespace):
    """The SDK's queries about paid services. Costs are in millionths of a dollar."""

    @property
    def table(self) -> ServicePrices:
        """The prices of the genesis."""
        return self._client.genesis.exchange.prices

    async def prices(self) -> PriceList:
        """What services cost, and the stake token's price. Errors: `NoPaidServices`."""
        return await self._query(queries.PRICES)

    async def fee_max(self, cost: int) -> int:
        """The bound to sign for a cost: its units of the stake token now, and 2% more."""
        found = await self.prices()
        units = units_for(cost, found.token_price, self._client.known_tokens[found.token].decimals)
        return units + units * SLIPPAGE_PERCENT // 100

    async def subscriptions(self, account: bytes) -> OwnerSubscriptions:
        """Until when an account's owner has each plan."""
        return await self._query(queries.SUBSCRIPTIONS, address=f"0x{account.hex()}")


class PricingTrader(PricingViewer, TraderNamespace):
    """Buying services. The trading key needs the scopes `transfer` and `chat`."""

    async def subscribe(self, plan: Plan, months: int = 1) -> Submission:
        """Begin or extend "premium_chat" or "group_video", by months of 30 days."""
        wanted = f"premium_chat or group_video, for 1 to {MONTHS_MAX} months"
        self._check(BuySubscription(plan, months, 0), f"there is no such plan; choose {wanted}")
        fee_max = await self.fee_max(months * getattr(self.table, plan))
        return await self._client.batch([BuySubscription(plan, months, fee_max)])
