"""The events of fee tiers, fee shares and referrals."""

from outcry.exchange.types.events.base import Event
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class TierChanged(Event, tag=50, gc=False):
    """An account pays fees of another tier from the next block on; 0 stands for none."""

    account: Bytes20
    tier: Unsigned


class FeeShared(Event, tag=51, gc=False):
    """An account got a part of the fees of this block.

    reason  rebate    others took its orders
            referral  it brought those who paid
            referred  it paid, and was brought by somebody
    """

    account: Bytes20
    token: Unsigned
    units: Unsigned
    reason: str


class Referred(Event, tag=52, gc=False):
    """An account named its referrer."""

    source: Bytes32
    account: Bytes20
    referrer: Bytes20
