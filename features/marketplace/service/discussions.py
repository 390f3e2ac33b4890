"""Gives each open listing a public discussion in the node's chat."""

from outcry.chat.discussions import DiscussionState
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.types.discussions import discussed_listing
from outcry.node.service import Service


class Discussions(Service):
    """The service that tells the chat which listings are open, and which have ended."""

    async def prepare(self) -> None:
        self._node.chat_node.speakers.host_discussions(self._state_of)

    def _state_of(self, room: str) -> DiscussionState:
        number = discussed_listing(room)
        marketplace = self._node.exchange.context.get(Marketplace) if number else None
        if number is None or marketplace is None or number > marketplace.listings.listed:
            return "unknown"
        listing = marketplace.listings.by_number.get(number)
        return "open" if listing is not None and listing.state == "open" else "ended"
