"""Gives each outcome market a public room in the node's chat, until it has paid out.

These rooms are discussions, so an empty one costs nothing. No other room can have such a name:
symbols of markets are in upper case, and communities begin with "#".
"""

import re
from typing import Final

from outcry.chat.discussions import DiscussionState
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.types.discussions import ROOM_PREFIX
from outcry.node.service import Service

_ROOM: Final = re.compile(f"{ROOM_PREFIX}-([1-9][0-9]{{0,18}})")


def outcome_room(number: int) -> str:
    """The name of a market's room."""
    return f"{ROOM_PREFIX}-{number}"


class OutcomeRooms(Service):
    """The service that tells the chat which outcome markets exist."""

    async def prepare(self) -> None:
        self._node.chat_node.speakers.host_discussions(self._state_of)

    def _state_of(self, room: str) -> DiscussionState:
        found, outcomes = _ROOM.fullmatch(room), self._node.exchange.context.get(Outcomes)
        if found is None or outcomes is None or (number := int(found[1])) > outcomes.opened:
            return "unknown"
        return "open" if number in outcomes.markets.by_number else "ended"
