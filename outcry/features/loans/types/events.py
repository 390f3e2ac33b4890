"""The events of liquidations and of bids for seized collateral."""

from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.events.base import Posting, PostingContext
from outcry.primitives.codec import Unsigned


class RoundHeld(AccountEvent, tag=130):
    """An account has liquidated a number of `positions`, as `entry` of the pool's log."""

    positions: Unsigned
    entry: Unsigned


class BidSet(AccountEvent, tag=131):
    """An account's bid for a token has `units` set aside now; none if it has ended."""

    token: Unsigned
    discount_ppm: Unsigned
    units: Unsigned


class PledgesBought(AccountEvent, tag=132):
    """An account's bid has bought `units` of a token, for `paid` units of the token `paid_in`."""

    token: Unsigned
    units: Unsigned
    paid_in: Unsigned
    paid: Unsigned

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, self.units), (self.account, self.paid_in, -self.paid)]


class FinderRewarded(AccountEvent, tag=133):
    """An account got `units` of a token from the sale of what its rounds had taken."""

    token: Unsigned
    units: Unsigned

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, self.units)]
