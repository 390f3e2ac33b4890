"""The events of deposits, withdrawals, rollup blocks and forfeited bonds."""

from outcry.exchange.types.events.base import Event, Posting, PostingContext
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class Deposited(Event, tag=4, gc=False):
    """A deposit was credited."""

    index: Unsigned
    account: Bytes20
    token: Unsigned
    units: Unsigned

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, self.units)]


class Withdrawn(Event, tag=8, gc=False):
    """A withdrawal was taken from the free balance and waits for the next rollup block."""

    source: Bytes32
    account: Bytes20
    token: Unsigned
    units: Unsigned
    recipient: Bytes20

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, -self.units)]


class RollupCut(Event, tag=9, gc=False):
    """Rollup block `number` was made with `count` withdrawals; see
    `exchange.types.block.Rollup`."""

    number: Unsigned
    count: Unsigned
    withdrawal_root: Bytes32
    entries: Unsigned
    balance_root: Bytes32


class Forfeited(Event, tag=23, gc=False):
    """An account lost a bond to the fee account.

    reason  hidden   nobody revealed the order behind a commitment in time
            refused  the order was revealed, and could not enter the book whole
            void     a sealed envelope hid no actions
            proof    the proof of a private payment was wrong
    """

    source: Bytes32
    position: Unsigned
    account: Bytes20
    token: Unsigned
    units: Unsigned
    reason: str
