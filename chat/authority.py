"""The chat's interface to the committed chain: which rooms exist, who may post or moderate."""

from dataclasses import dataclass
from typing import Protocol

from outcry.chat import faults
from outcry.chat.admission import Spoken
from outcry.chat.discussions import DiscussionState
from outcry.chat.entry import Entry, Kind


@dataclass(frozen=True, slots=True)
class RoomRules:
    """How a room is to be kept.

    opened_ms   messages from before do not belong to it: another room may have had the name
    pause_ms    between two messages of one account
    keep_ms     after this, what was said is deleted; 0 as late as possible
    history     it keeps so many times the usual number of messages
    """

    opened_ms: int = 0
    pause_ms: int = 0
    keep_ms: int = 0
    history: int = 1


class Authority(Protocol):
    """The source of the rules and permissions of rooms.

    Answers for a past time must not change with later blocks, except by a block with an earlier
    time (then `ChatService.recheck` is to be called); otherwise histories differ.
    """

    def rules(self, room: str) -> RoomRules:
        """The present rules of a room that there is."""

    def discussion_state(self, room: str) -> DiscussionState:
        """The state of the discussion with this name; "unknown" for any other room."""

    def hides(self, message: Spoken) -> bool:
        """Whether this node keeps a message of a discussion from its readers. Nodes may differ."""

    def may_speak(self, account: bytes, key: bytes, time_ms: int) -> bool:
        """Whether the account's owner had given the key the scope to chat at that time."""

    def missing_claim(self, room: str, account: bytes, time_ms: int) -> str:
        """The claim that the room requires and the account lacked at that time; empty if none."""

    def look_again(self, account: bytes, key: bytes) -> None:
        """A block has changed what a key may do: answers that were remembered are out of date."""

    def may_decide(self, room: str, account: bytes, time_ms: int) -> bool:
        """Whether the account was the room's owner or a moderator at that time."""

    def allowance(self, account: bytes) -> tuple[bytes, int]:
        """The owner of an account, and how many messages a minute all accounts of this owner may
        send in the long run; 0 if there is no such account."""


def check_authority(authority: Authority, room: str, entry: Entry) -> None:
    """Check that an entry's author may write it in this room.

    Errors: `KeyNotAuthorized`, `NotModerator`, `TooOld`, `RoomRestricted`.
    """
    if entry.is_private:
        return
    if not authority.may_speak(entry.author, entry.key, entry.time_ms):
        raise faults.KeyNotAuthorized(
            "the account's owner has not allowed this key to chat; run: outcry wallet authorize"
        )
    decides = entry.kind is Kind.DECISION
    if decides and not authority.may_decide(room, entry.author, entry.time_ms):
        raise faults.NotModerator(room)
    if entry.time_ms < authority.rules(room).opened_ms:
        raise faults.TooOld("the message is older than the room")
    place = room, entry.author, entry.time_ms
    missing = authority.missing_claim(*place)
    if missing and entry.kind is not Kind.RETRACT and not authority.may_decide(*place):
        raise faults.RoomRestricted(f"{room} requires {missing}")
