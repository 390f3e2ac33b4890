"""The private room of a purchase.

It consists of all groups named `purchase-<number>` that its parties have founded. A party that
finds no group with all others founds one, so nobody waits for an invitation.
"""

import re
from contextlib import suppress

from outcry.chat.bodies import PrivateBody
from outcry.chat.faults import KeyNotAuthorized
from outcry.client.private_chat import GroupView, Private
from outcry.client.talk import ChatView
from outcry.features.marketplace.types.responses import PurchaseView


class PurchaseRoom:
    """The talk of a purchase's parties. `name` is the group in which this device speaks."""

    def __init__(self, private: Private, purchase: PurchaseView, me: bytes) -> None:
        parties = filter(None, (purchase.buyer, purchase.seller, purchase.arbiter))
        self._parties = {party.address.lower() for party in parties}
        self._private, self._me = private, "0x" + me.hex()
        self._title = f"+purchase-{purchase.number}"
        self.name = ""

    async def enter(self) -> None:
        """Accept the parties' invitations, and invite those that are missing."""
        for invitation in self._private.invitations:
            if self._is_part(invitation.room, invitation.account):
                await self._private.join(invitation.room)
        groups = self._groups()
        usable = [one for one in groups if self._parties <= set(one.members)]
        usable += [one for one in groups if one.owner == self._me]
        self.name = usable[0].room if usable else await self._private.found(self._title)
        for party in self.absent:
            with suppress(KeyNotAuthorized):
                await self._private.invite(self.name, party)

    @property
    def absent(self) -> list[str]:
        """The parties that are not invited, because they have no key that may chat."""
        members = [who for one in self._groups() if one.room == self.name for who in one.members]
        return sorted(self._parties - {self._me, *members})

    async def say(self, what: str | PrivateBody) -> str:
        """Send a message, and return its CID."""
        return await self._private.say(self.name, what)

    async def history(self) -> list[ChatView]:
        """All its messages, oldest first; of a former arbiter's group, those of the parties."""
        found = [
            message
            for group in self._private.groups
            if self._is_named(group.room)
            for message in await self._private.search(group.room, "")
            if self._parties & {group.owner, message.account.lower()}
        ]
        return sorted(found, key=lambda message: message.time_ms)

    def _groups(self) -> list[GroupView]:
        return [one for one in self._private.groups if self._is_part(one.room, one.owner)]

    def _is_part(self, room: str, founder: str) -> bool:
        return self._is_named(room) and founder in self._parties

    def _is_named(self, room: str) -> bool:
        """Whether a group has its name. A device numbers groups that have the same name."""
        return re.fullmatch(re.escape(self._title) + r"(-\d+)?", room) is not None
