"""The queries about paid services, and their responses."""

import msgspec

from outcry.answers.parameters import GivenHex20
from outcry.answers.queries import Query
from outcry.answers.texts import Number


class ServiceCosts(msgspec.Struct, frozen=True):
    """What services cost, in millionths of a dollar.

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


class SubscriberQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    address: GivenHex20


PRICES = Query("/v1/fees/services", "What services cost", PriceList)
SUBSCRIPTIONS = Query(
    "/v1/accounts/{address}/subscriptions",
    "The plans that an account's owner has paid for",
    OwnerSubscriptions,
    SubscriberQuery,
)
