"""The events of paid services."""

from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.events.base import Posting, PostingContext
from outcry.primitives.codec import Bytes20, Unsigned


class ServicePaid(AccountEvent, tag=210):
    """The account has paid `units` of `token` for a service."""

    service: str
    token: Unsigned
    units: Unsigned

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, -self.units)]


class SubscriptionExtended(AccountEvent, tag=211):
    """The account's owner has a `plan` until block time `until_ms`."""

    plan: str
    until_ms: Unsigned


class DownloadsBought(AccountEvent, tag=213):
    """The account has bought download credit with the `units` that it has just transferred."""

    recipient: Bytes20
    gigabytes: Unsigned
    token: Unsigned
    units: Unsigned
