"""The events of transfers and closed accounts."""

from outcry.exchange.types.events.base import Event, Posting, PostingContext
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class Transferred(Event, tag=40, gc=False):
    """`units` of a token went from one account to another."""

    source: Bytes32
    account: Bytes20
    recipient: Bytes20
    token: Unsigned
    units: Unsigned

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, -self.units), (self.recipient, self.token, self.units)]


class AccountClosed(Event, tag=41, gc=False):
    """An account has no orders, no money and no keys of its own any more."""

    source: Bytes32
    account: Bytes20
