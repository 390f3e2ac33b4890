"""What a node gives to owners with premium chat."""

from typing import Final

from outcry.features.pricing.rules import Pricing
from outcry.node.service import Service

HISTORY_FACTOR: Final = 3  # their community rooms keep so many times as many messages
SPACE_FACTOR: Final = 5  # and they have so many times the space for files


class PremiumChat(Service):
    """The service that raises the limits of chat and files for subscribers."""

    async def prepare(self) -> None:
        speakers, files = self._node.chat_node.speakers, self._node.files
        speakers.history_factor = lambda owner: HISTORY_FACTOR if self._has(owner) else 1
        files.space_factor = lambda owner: SPACE_FACTOR if self._has(owner) else 1

    def _has(self, owner: bytes) -> bool:
        pricing = self._node.exchange.context.get(Pricing)
        return pricing is not None and bool(pricing.subscribed_until_ms(owner, "premium_chat"))
