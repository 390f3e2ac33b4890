"""The routes about paid services."""

from msgspec.structs import asdict

from outcry.answers.queries import Nothing
from outcry.features.pricing.rules import Pricing
from outcry.features.pricing.types import queries
from outcry.features.pricing.types.errors import NoPaidServices
from outcry.features.pricing.types.queries import (
    OwnerSubscriptions,
    PriceList,
    ServiceCosts,
    SubscriberQuery,
)
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import unhexed


async def read_service_prices(call: Call[Nothing, Nothing]) -> PriceList:
    """Return the table with the stake token's price. Errors: `NoPaidServices`."""
    pricing = call.node.exchange.context.get(Pricing)
    if pricing is None:
        raise NoPaidServices(
            f"paid services need staking and version 7 of the protocol; {NoPaidServices.advice}"
        )
    table = ServiceCosts(**asdict(pricing.table))
    return PriceList(table, pricing.token, pricing.prices.of(pricing.token))


async def read_subscriptions(call: Call[SubscriberQuery, Nothing]) -> OwnerSubscriptions:
    """Return an owner's plans. If the network sells none, nobody has any."""
    pricing, address = call.node.exchange.context.get(Pricing), unhexed(call.parameters.address)
    if pricing is None:
        return OwnerSubscriptions(None, None)
    return OwnerSubscriptions(
        pricing.subscribed_until_ms(address, "premium_chat"),
        pricing.subscribed_until_ms(address, "group_video"),
    )


ROUTES = [
    Route.of(queries.PRICES, read_service_prices),
    Route.of(queries.SUBSCRIPTIONS, read_subscriptions),
]
