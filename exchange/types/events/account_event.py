"""The base of events that an account's stream publishes field by field, without a view."""

from outcry.exchange.types.events.base import Event
from outcry.primitives.codec import Bytes20, Bytes32


class AccountEvent(Event):
    """An event that `account` has caused with the transaction `source`.

    What a later version of the protocol adds inherits from this. A field `market` is a number.
    """

    source: Bytes32
    account: Bytes20
