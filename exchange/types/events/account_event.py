"""Events that tell themselves: an account hears their fields, and nobody writes a view for them."""

from outcry.primitives.codec import Bytes20, Bytes32, Record


class Told(Record):
    """Something that `account` has brought about with the transaction `source`.

    What a later version of the protocol adds inherits from this. A field `market` is a number.
    """

    source: Bytes32
    account: Bytes20
