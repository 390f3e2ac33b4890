"""Gives each open listing a public discussion in the node's chat."""

from msgspec.structs import astuple

from outcry.chat import Message
from outcry.chat.discussions import DiscussionState
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.types.discussions import discussed_listing
from outcry.node.service import Service


class Discussions(Service):
    """The service that tells the chat which listings are open, and what the operator denies."""

    async def prepare(self) -> None:
        self._node.chat_node.speakers.host_discussions(self._state_of)
        self._node.chat_node.speakers.screen = self._is_denied

    def _state_of(self, room: str) -> DiscussionState:
        number = discussed_listing(room)
        marketplace = self._node.exchange.context.get(Marketplace) if number else None
        if number is None or marketplace is None or number > marketplace.listings.listed:
            return "unknown"
        listing = marketplace.listings.by_number.get(number)
        return "open" if listing is not None and listing.state == "open" else "ended"

    def _is_denied(self, message: Message) -> bool:
        """Whether a message of a discussion has a denied author, word or listing."""
        deny_list = self._node.deny_list
        if not deny_list.rules.count or (number := discussed_listing(message.room)) is None:
            return False
        listing = self._node.exchange.context.the(Marketplace).listings.by_number.get(number)
        texts = (one for one in astuple(message.body) if isinstance(one, str))
        return (
            listing is None
            or deny_list.denies_cid(listing.terms.bundle.cid)
            or any(map(deny_list.denies_seller, (message.account, listing.seller)))
            or any(map(deny_list.denies_text, texts))
        )
