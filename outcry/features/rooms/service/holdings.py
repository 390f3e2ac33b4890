"""The bonds of community rooms among an account's holdings."""

from collections.abc import Iterator

from outcry.exchange import Exchange
from outcry.features.rooms.rules import Rooms
from outcry.node.risk.holdings import Holding, HoldingSource


class RoomHoldings(HoldingSource):
    """The bonds of the rooms that an account has opened."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        for (opener, token), units in exchange.context.the(Rooms).bonds().items():
            if opener.address == address:
                yield Holding("bond", "chat rooms", token, units, is_reserved=True)
