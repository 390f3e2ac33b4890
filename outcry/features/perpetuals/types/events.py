"""The events of margin, positions and perpetual markets.

Orders and trades there have the events of all markets; both fees of a trade are in the token of the
margin. Sizes are lots, below 0 for a short position. `units` without a token are of the margin's.
"""

from outcry.exchange.types.actions import Side
from outcry.exchange.types.events.base import Event, Posting, PostingContext
from outcry.features.perpetuals.types.actions import Backstop
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class MarginMoved(Event, tag=83, gc=False):
    """`units` of a token went from the free balance into the margin; below 0 the other way."""

    source: Bytes32
    account: Bytes20
    token: Unsigned
    units: int

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, -self.units)]


class LeverageSet(Event, tag=84, gc=False):
    """An account has chosen its leverage in a market."""

    source: Bytes32
    account: Bytes20
    market: Unsigned
    leverage: Unsigned


class Isolated(Event, tag=85, gc=False):
    """Subaccount `number` of `account`, at the address `subaccount`, trades in `market` alone."""

    source: Bytes32
    account: Bytes20
    subaccount: Bytes20
    number: Unsigned
    market: Unsigned


class PositionChanged(Event, tag=86, gc=False):
    """An account has bought `lots` at `price`, below 0 sold them. Its position has `size` lots now,
    which have `cost`. It has `realised` so much profit, and paid `fee`.

    A position that is turned round ends first, with an event of its own.

    cause  trade
           liquidation    the account lacked margin, and the book or a backstop offer took the lots
           deleveraging   likewise, but nobody wanted them
           counterparty   its lots were closed against those of somebody who was deleveraged
           end            all positions of the market were closed at the mark
    """

    account: Bytes20
    market: Unsigned
    lots: int
    price: Unsigned
    size: int
    cost: int
    realised: int
    fee: Unsigned
    cause: str

    def closed_position(self) -> tuple[bytes, int] | None:
        return None if self.size else (self.account, self.market)


class FundingSettled(Event, tag=87, gc=False):
    """A position has received `units` of funding since the last such event; below 0 it has paid."""

    account: Bytes20
    market: Unsigned
    units: int


class Funded(Event, tag=88, gc=False):
    """Longs pay shorts one instalment of `rate_ppm` for eight hours, on their value at `mark`."""

    market: Unsigned
    rate_ppm: int
    mark: Unsigned


class PriceStateChanged(Event, tag=89, gc=False):
    """The price of a market is good, unsure or stale from now on, or the market is halted or has
    ended. `reason` is that of a halt; see `features.perpetuals.rules.guards`."""

    market: Unsigned
    state: str
    reason: str
    mark: Unsigned


class BackstopPlaced(Event, tag=90, gc=False):
    """A backstop offer waits for liquidations, as number `order`. It trades as a maker does, and
    ends by `Disarmed`: cancelled, filled, or margin if the account could not afford a trade."""

    source: Bytes32
    position: Unsigned
    order: Unsigned
    account: Bytes20
    action: Backstop


class Liquidating(Event, tag=91, gc=False):
    """An account has less `equity` than its `maintenance` margin: the next `Placed` is the order
    that the exchange gives for it, under the number `order`."""

    account: Bytes20
    market: Unsigned
    order: Unsigned
    side: Side
    size: Unsigned
    price: Unsigned
    equity: int
    maintenance: Unsigned


class CollateralSold(Event, tag=92, gc=False):
    """The insurance has bought `units` of a token out of an account's margin, for `proceeds`."""

    account: Bytes20
    token: Unsigned
    units: Unsigned
    proceeds: Unsigned

    def postings(self, context: PostingContext, /) -> list[Posting]:
        buyer = context.insurance
        return [(buyer, self.token, self.units), (buyer, context.margin_token, -self.proceeds)]


class DebtCancelled(Event, tag=93, gc=False):
    """An account had lost `units` more than it had, mostly in `market`; others pay them."""

    account: Bytes20
    market: Unsigned
    units: Unsigned


class InsurancePaid(Event, tag=94, gc=False):
    """The insurance, at the address `account`, has paid `units` of the debts in a market."""

    account: Bytes20
    market: Unsigned
    units: Unsigned

    def postings(self, context: PostingContext, /) -> list[Posting]:
        return [(self.account, context.margin_token, -self.units)]


class LossShared(Event, tag=95, gc=False):
    """An account has paid `units` of what the insurance could not.

    reason  profit      out of what it has gained since the previous marks; in blocks before
                        version 6, out of its open profit against a bankrupt
            socialised  in proportion to the value of its margin
    """

    account: Bytes20
    market: Unsigned
    units: Unsigned
    reason: str
