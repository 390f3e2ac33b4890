"""The events of funds, tickets and the treasury.

`entry` is the place in the pool's log of what has made the notes.
"""

from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.events.base import Posting, PostingContext
from outcry.primitives.codec import Unsigned


class FundOpened(AccountEvent, tag=240):
    """Operators have opened a fund between two pool ticks; `account` is its own."""

    fund: Unsigned
    market: Unsigned
    lower: int
    upper: int


class SharesTraded(AccountEvent, tag=241):
    """A fund has issued `shares` to each of `count` buyers, and its account got these units.

    Only a batch has more than one buyer. In a redemption shares and units are below 0.
    """

    fund: Unsigned
    shares: int
    count: Unsigned
    base_token: Unsigned
    base: int
    quote_token: Unsigned
    quote: int

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        account = self.account
        return [(account, self.base_token, self.base), (account, self.quote_token, self.quote)]


class TicketOpened(AccountEvent, tag=242):
    """An account waits for a batch of `level` owners, until block time `until_ms`."""

    ticket: Unsigned
    fund: Unsigned
    shares: Unsigned
    level: Unsigned
    until_ms: Unsigned


class TicketFilled(AccountEvent, tag=243):
    """A ticket has bought its shares for these units, and a `fee` in the quote token on top."""

    ticket: Unsigned
    fund: Unsigned
    shares: Unsigned
    base_token: Unsigned
    base: Unsigned
    quote_token: Unsigned
    quote: Unsigned
    fee: Unsigned
    entry: Unsigned
    market: Unsigned

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        account = self.account
        return [(account, self.base_token, -self.base), (account, self.quote_token, -self.quote)]


class TicketEnded(AccountEvent, tag=244):
    """A ticket has ended without shares, and its money is free.

    `reason`: cancelled, expired, closed (its account); in stored history also displaced.
    """

    ticket: Unsigned
    fund: Unsigned
    shares: Unsigned
    reason: str


class AllocationSet(AccountEvent, tag=245):
    """The treasury now reserves these units for a queue; none if the allocation has ended."""

    fund: Unsigned
    shares: Unsigned
    stake_units: Unsigned
    dollar_units: Unsigned


class TicketSponsored(AccountEvent, tag=246):
    """The treasury has paid the fee of a ticket with `units` of the stake `token`."""

    ticket: Unsigned
    token: Unsigned
    units: Unsigned

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, -self.units)]
