"""The events of money entering or leaving the shielded pool.

`position` is that of the action in its transaction, `entry` the place of what it added to the
pool's log, from 0.
"""

from outcry.exchange.types.events.base import Event, Posting, PostingContext
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class Shielded(Event, tag=100, gc=False):
    """Free `units` of an account became a note, and it paid the network's `fee` on top."""

    source: Bytes32
    position: Unsigned
    account: Bytes20
    token: Unsigned
    units: Unsigned
    fee: Unsigned
    entry: Unsigned

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, -self.units)]


class Carried(Event, tag=101, gc=False):
    """An account relayed a valid proof, and got `units`: what the network left of its fee."""

    source: Bytes32
    position: Unsigned
    account: Bytes20
    token: Unsigned
    units: Unsigned
    entry: Unsigned

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, self.units)]


class Unshielded(Event, tag=102, gc=False):
    """An account got `units` out of somebody's notes."""

    source: Bytes32
    position: Unsigned
    account: Bytes20
    token: Unsigned
    units: Unsigned
    entry: Unsigned

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, self.units)]
