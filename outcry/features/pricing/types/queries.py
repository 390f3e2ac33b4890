"""The queries about paid services, and their responses."""

import msgspec

from outcry.answers.parameters import AccountQuery, GivenHex, GivenHex20, GivenNumber, Limit
from outcry.answers.queries import Query
from outcry.answers.texts import Hex20, Number


class ServiceCosts(msgspec.Struct, frozen=True):
    """The prices of services, in millionths of a dollar.

    A premium listing is for a year, a featured place for a week, and a plan for 30 days. `storage`
    is for a GB and 30 days, `downloads` for a TB, and `showing` for one check of a credential.
    """

    premium_listing: Number
    featured_min: Number
    featured_max: Number
    premium_chat: Number
    group_video: Number
    storage: Number
    downloads: Number
    showing: Number


class PriceList(msgspec.Struct, frozen=True):
    """The `table` of prices. They are paid in `token`, of which a whole one now counts as
    `token_price` millionths of a dollar."""

    table: ServiceCosts
    token: Number
    token_price: Number


class OwnerSubscriptions(msgspec.Struct, frozen=True):
    """The block times until which an owner has each plan; null if the owner does not have it."""

    premium_chat_until_ms: Number | None
    group_video_until_ms: Number | None


class DownloadCreditView(msgspec.Struct, frozen=True):
    """An owner's unused credit at this node. `recipient` is paid for more; null: none is sold."""

    recipient: Hex20 | None
    bytes: Number


class ServicePaymentView(msgspec.Struct, frozen=True):
    """`units` that an account has paid for a service, as `appeal_deposit` or as `bond_lost`. It has
    received those of `downloads_sold`, `arbiter_fee`, `appeal_deposit_returned`, `bond_received`.
    """

    number: Number
    height: Number
    time_ms: Number
    service: str
    token: Number
    units: Number


class ServicePayments(msgspec.Struct, frozen=True):
    """Payments for services, newest first. For older ones, give the last `number` as `before`."""

    payments: list[ServicePaymentView]


class IncomeSources(msgspec.Struct, frozen=True):
    """The validators' units of one token, by source. `trading` includes private payments and
    locks, and `marketplace` credentials."""

    token: Number
    block_rewards: Number
    trading: Number
    chat_and_storage: Number
    marketplace: Number


class ValidatorIncome(msgspec.Struct, frozen=True):
    """Validators' earnings in each token; empty if the network sells no services."""

    sources: list[IncomeSources]


class ServicePaymentsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    address: GivenHex20
    limit: Limit = 100
    before: GivenNumber | None = None


class PaidDownloadQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """`request`: a signed `FetchFile`, its canonical bytes in hex."""

    request: GivenHex


PRICES = Query("/v1/fees/services", "The prices of services", PriceList)
SUBSCRIPTIONS = Query(
    "/v1/accounts/{address}/subscriptions",
    "The plans that an account's owner has paid for",
    OwnerSubscriptions,
    AccountQuery,
)
INCOME = Query("/v1/fees/sources", "The validators' income by source", ValidatorIncome)
PAYMENTS = Query(
    "/v1/accounts/{address}/service-payments",
    "An account's payments for services, newest first",
    ServicePayments,
    ServicePaymentsQuery,
)
DOWNLOAD_CREDIT = Query(
    "/v1/accounts/{address}/download-credit",
    "An owner's credit for downloads from this node",
    DownloadCreditView,
    AccountQuery,
)
PAID_DOWNLOAD_PATH = "/v1/downloads"
