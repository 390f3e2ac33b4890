"""Opening, changing and closing community rooms."""

from collections.abc import Iterable

from outcry.client.envelopes.submission import Submission
from outcry.client.namespace import TraderNamespace
from outcry.features.credentials.types.actions import OpenRestrictedRoom
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.rooms.client.terms import room_sheet
from outcry.features.rooms.client.viewer import RoomsViewer
from outcry.features.rooms.types import ABOUT_CHARS_MAX, MODERATORS_ITEMS_MAX, CloseRoom, SetRoom


class RoomsTrader(RoomsViewer, TraderNamespace):
    """The SDK's methods for the community rooms of a wallet."""

    async def set_room(
        self,
        name: str,
        about: str = "",
        *,
        slow_s: float = 0,
        keep_hours: int = 0,
        moderators: Iterable[bytes] = (),
        requirement: ClaimRequirement | None = None,
    ) -> Submission:
        """Create the community room `#name`, or replace all settings of a room that you own.

        `slow_s` is the minimum time between an account's messages (slow mode). If `keep_hours` is
        not 0, nodes delete messages after that many hours. A new room can have a credential
        `requirement` for posting, which cannot be changed later.
        """
        name = self._room(name)
        action = SetRoom(name, about, round(slow_s * 1_000), keep_hours, list(moderators))
        self._check(
            action,
            "these settings are not possible; describe the room in one line of up to "
            f"{ABOUT_CHARS_MAX} characters, with up to {MODERATORS_ITEMS_MAX} moderators, a pause "
            "of up to an hour, and messages kept for up to ten years",
        )
        self._client._terms.records.note(room_sheet(action))  # for a change that keeps some
        if requirement is not None:
            return await self._client.batch([OpenRestrictedRoom(action, requirement)])
        return await self._client.batch([action])

    async def close_room(self, name: str) -> Submission:
        """Close a community room, and release its bond."""
        return await self._client.batch([CloseRoom(self._room(name))])

    def _room(self, name: str) -> str:
        """A community room as the exchange calls it. Errors: `NoStaking`, `MalformedEnvelope`."""
        _ = self._client.staking
        room = name.removeprefix("#")
        self._check(
            CloseRoom(room),
            f"{name!r} cannot be a room's name; use 3 to 20 lowercase letters, digits and -, a "
            "letter first",
        )
        return room
