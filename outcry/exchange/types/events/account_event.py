"""The base of events that an account's stream publishes field by field, without a view."""

import re
from typing import Final

from outcry.exchange.types.events.base import Event
from outcry.primitives.codec import Bytes20, Bytes32

_WORD: Final = re.compile("(?<=[a-z])(?=[A-Z])")  # where the next one begins


class AccountEvent(Event):
    """An event that `account` has caused with the transaction `source`.

    The events of features inherit from this. A field `market` is a number.
    """

    source: Bytes32
    account: Bytes20

    @classmethod
    def stream_name(cls) -> str:
        """Its name on the stream: "bid_set" for `BidSet`."""
        return _WORD.sub("_", cls.__name__).lower()

    @classmethod
    def kinds(cls) -> dict[str, type["AccountEvent"]]:
        """All subclasses that are loaded, by their names on the stream."""
        found: dict[str, type[AccountEvent]] = {}
        for kind in cls.__subclasses__():
            found |= {kind.stream_name(): kind, **kind.kinds()}
        return found
