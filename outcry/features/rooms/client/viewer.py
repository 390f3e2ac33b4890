"""Reading the list of chat rooms."""

from outcry.answers.chat import RoomView
from outcry.client.namespace import Namespace
from outcry.features.rooms import types


class RoomsViewer(Namespace):
    """The SDK's query for a network's public chat rooms."""

    async def __call__(self) -> list[RoomView]:
        """Return all public chat rooms."""
        return (await self._query(types.ROOMS)).rooms
