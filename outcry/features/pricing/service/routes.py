"""The routes about paid services."""

from msgspec.structs import asdict

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.exchange.types.genesis import PPM
from outcry.features.pricing.rules import Pricing
from outcry.features.pricing.service.downloads import read_download_credit, read_paid_file
from outcry.features.pricing.service.payments import list_service_payments
from outcry.features.pricing.types import queries
from outcry.features.pricing.types.errors import NoPaidServices
from outcry.features.pricing.types.queries import (
    IncomeSources,
    OwnerSubscriptions,
    PaidDownloadQuery,
    PriceList,
    ServiceCosts,
    ValidatorIncome,
)
from outcry.features.pricing.types.terms import PaidService
from outcry.node.api.route import Call, Media, Route
from outcry.node.api.routes.files import BYTES_MEDIA
from outcry.node.api.texts import unhexed

_CHAT_AND_STORAGE: tuple[PaidService, ...] = ("premium_chat", "group_video", "storage")
_MARKETPLACE: tuple[PaidService, ...] = ("commission", "premium_listing", "featured", "showing")


async def read_service_prices(call: Call[Nothing, Nothing]) -> PriceList:
    """Return the table with the stake token's price. Errors: `NoPaidServices`."""
    pricing = call.node.exchange.context.get(Pricing)
    if pricing is None:
        raise NoPaidServices
    table = ServiceCosts(**asdict(pricing.table))
    return PriceList(table, pricing.token, pricing.prices.of(pricing.token))


async def read_subscriptions(call: Call[AccountQuery, Nothing]) -> OwnerSubscriptions:
    """Return an owner's plans. If the network sells none, nobody has any."""
    pricing, address = call.node.exchange.context.get(Pricing), unhexed(call.parameters.address)
    if pricing is None:
        return OwnerSubscriptions(None, None)
    return OwnerSubscriptions(
        pricing.subscribed_until_ms(address, "premium_chat"),
        pricing.subscribed_until_ms(address, "group_video"),
    )


async def read_validator_income(call: Call[Nothing, Nothing]) -> ValidatorIncome:
    """Return the validators' income by source. What rounding leaves counts as trading."""
    exchange = call.node.exchange
    pricing = exchange.context.get(Pricing)
    if pricing is None:
        return ValidatorIncome([])
    sources, fees = [], exchange.fees.statistics().validators
    for token in exchange.context.tokens:
        share_ppm = exchange.fees.average_validators_ppm(token)
        chat, shop = (
            sum(pricing.collected[one, token] for one in group) * share_ppm // PPM
            for group in (_CHAT_AND_STORAGE, _MARKETPLACE)
        )
        emitted, rent = (pricing.emitted, pricing.rent) if token == pricing.token else (0, 0)
        trading = max(0, fees[token] - chat - shop)  # less while the sharing of fees is paused
        sources.append(IncomeSources(token, emitted, trading, chat + rent, shop))
    return ValidatorIncome(sources)


ROUTES = [
    Route.of(queries.PRICES, read_service_prices),
    Route.of(queries.SUBSCRIPTIONS, read_subscriptions),
    Route.of(queries.INCOME, read_validator_income),
    Route.of(queries.PAYMENTS, list_service_payments, history=["fills"]),
    Route.of(queries.DOWNLOAD_CREDIT, read_download_credit),
    Route(
        "GET",
        queries.PAID_DOWNLOAD_PATH,
        "The bytes of a file, paid with credit if all free downloads are in use",
        read_paid_file,
        Media(BYTES_MEDIA),
        PaidDownloadQuery,
    ),
]
