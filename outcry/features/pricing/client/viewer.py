"""Reading about paid services."""

from typing import Final

from msgspec.structs import asdict

from outcry.answers.queries import Query, Response
from outcry.client.faults import NodeMisbehaved, RefusedByNode
from outcry.client.namespace import Namespace
from outcry.exchange.types.service_prices import ServicePrices
from outcry.features.pricing.types import queries
from outcry.features.pricing.types.errors import NoPaidServices
from outcry.features.pricing.types.queries import (
    DownloadCreditView,
    IncomeSources,
    OwnerSubscriptions,
    PriceList,
    ServicePaymentView,
)
from outcry.features.pricing.types.terms import units_for

SLIPPAGE_PERCENT: Final = 2  # if a fee rises by more before it is paid: E340


class PricingViewer(Namespace):
    """The SDK's queries about paid services. Costs are in millionths of a dollar."""

    @property
    def table(self) -> ServicePrices:
        """The table of service prices in force when the client last asked for the status."""
        first = asdict(self._client.genesis.exchange.prices)
        in_force = self._client._known.parameter
        return ServicePrices(**{name: in_force(f"{name}_price", first[name]) for name in first})

    async def is_available(self) -> bool:
        """Return whether the network sells services."""
        return await self._if_sold(queries.PRICES) is not None

    async def prices(self) -> PriceList:
        """Return the prices of services, and the price of the stake token.

        Errors: `NoPaidServices`.
        """
        if found := await self._if_sold(queries.PRICES):
            if asdict(found.table) != asdict(self.table):
                await self._client.status()  # loads the changed parameters
            return found
        raise NoPaidServices

    async def fee_max(self, cost: int) -> int:
        """Return the fee limit to sign for `cost`: its current value in stake token units plus
        2%.
        """
        found = await self.prices()
        if not found.token_price:
            raise NodeMisbehaved(self._client.endpoints[0], "no price of the stake token")
        units = units_for(cost, found.token_price, self._client.stake_token.decimals)
        return units + units * SLIPPAGE_PERCENT // 100

    async def subscriptions(self, address: bytes) -> OwnerSubscriptions:
        """Return the expiry time of each subscription that an account's owner holds."""
        found = await self._if_sold(queries.SUBSCRIPTIONS, address=f"0x{address.hex()}")
        return found or OwnerSubscriptions(None, None)

    async def download_credit(self, address: bytes) -> DownloadCreditView:
        """Return a main account's unused download credit at the connected node."""
        found = await self._if_sold(queries.DOWNLOAD_CREDIT, address=f"0x{address.hex()}")
        return found or DownloadCreditView(None, 0)

    async def payments(
        self, address: bytes, *, limit: int = 100, before: int | None = None
    ) -> list[ServicePaymentView]:
        """Return an account's payments for services, newest first."""
        found = await self._if_sold(
            queries.PAYMENTS, address=f"0x{address.hex()}", limit=limit, before=before
        )
        return found.payments if found else []

    async def validator_income(self) -> list[IncomeSources]:
        """Return the validators' income in each token, broken down by source."""
        found = await self._if_sold(queries.INCOME)
        return found.sources if found else []

    async def _if_sold(self, query: Query[Response], **parameters: object) -> Response | None:
        try:
            return await self._query(query, **parameters)
        except RefusedByNode as fault:
            if fault.code != NoPaidServices.code:
                raise
            return None
