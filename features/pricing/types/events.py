"""The events of paid services."""

from outcry.exchange.types.events.account_event import AccountEvent
from outcry.primitives.codec import Unsigned


class ServicePaid(AccountEvent, tag=210):
    """The account has paid `units` of `token` for a service."""

    service: str
    token: Unsigned
    units: Unsigned


class SubscriptionExtended(AccountEvent, tag=211):
    """The account's owner has a `plan` until block time `until_ms`."""

    plan: str
    until_ms: Unsigned
