"""The events of private offers. None of it is of the market: no price, no volume."""

from outcry.exchange.types.actions import Offer, Side
from outcry.exchange.types.events.base import Event
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class Offered(Event, tag=64, gc=False):
    """An account offers a trade to another one. `offer` is its number."""

    source: Bytes32
    position: Unsigned
    offer: Unsigned
    account: Bytes20
    action: Offer


class OfferTaken(Event, tag=65, gc=False):
    """Two accounts have traded `size` lots by themselves. `side` is the owner's of the offer.

    Fees are in units of what each side receives.
    """

    source: Bytes32
    market: Unsigned
    offer: Unsigned
    price: Unsigned
    size: Unsigned
    side: Side
    account: Bytes20
    fee: Unsigned
    taker_account: Bytes20
    taker_fee: Unsigned


class OfferEnded(Event, tag=66, gc=False):
    """Nobody can accept an offer any more; `remaining` lots of it were not taken.

    `reason`: taken, cancelled, expired.
    """

    offer: Unsigned
    account: Bytes20
    to: Bytes20
    market: Unsigned
    remaining: Unsigned
    reason: str
