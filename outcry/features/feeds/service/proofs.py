"""Proofs of feeds under the state roots that validators have signed."""

from typing import TYPE_CHECKING

from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.types.errors import UnknownFeed
from outcry.features.feeds.types.records import Feed
from outcry.features.feeds.types.responses import FeedProofView
from outcry.node.api.routes.signed_states import SignedStates
from outcry.node.service import Service
from outcry.storage import ChainRecord

if TYPE_CHECKING:
    from outcry.node.node import Node


class FeedProofs(Service):
    """The service that keeps signed states while there are feeds."""

    def __init__(self, node: "Node") -> None:
        super().__init__(node)
        self._states = SignedStates(node, lambda: node.exchange.context.the(Feeds).table.tree.root)

    def at_checkpoint(self, _record: ChainRecord) -> None:
        feeds = self._node.exchange.context.get(Feeds)
        if feeds is not None and feeds.table.places:
            self._states.keep_state()

    async def prove(self, number: int) -> FeedProofView:
        """A feed as it is now or later, in a signed state. Errors: `UnknownFeed`."""
        table = self._node.exchange.context.the(Feeds).table

        def find() -> tuple[int, Feed]:
            if number not in table.places:
                raise UnknownFeed(
                    f"feed {number} has left the state, so it has no proof any more; read it "
                    f"without one at /v1/feeds/{number}"
                )
            return table.places[number], table.find(number)

        return FeedProofView(*await self._states.prove(table.tree, find))
