"""Groups and direct messages: read and written like public rooms, and encrypted from end to end.

    async with trader.private("alice.private") as private:
        friends = await private.found("friends")            # "+friends"
        await private.invite(friends, "bob")
        await private.say(friends, "hello")
        await private.say("@bob", "only for you")

`docs/trading/private-rooms.md` says what that promises. Only who uses it loads the libraries of it.
"""

from outcry.client.private_chat._keeper import Happened as Happened
from outcry.client.private_chat._keeper import Identity as Identity
from outcry.client.private_chat.private import GroupView as GroupView
from outcry.client.private_chat.private import InvitationView as InvitationView
from outcry.client.private_chat.private import Private as Private
from outcry.client.private_chat.private import open_private as open_private
