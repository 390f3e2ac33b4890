"""Refusals of chat rooms, and faults of stored messages and keys.

RemoteFault
  ChatFault            E800  a message or question was refused, without a code of its own
    MalformedMessage   E801  the message is malformed
    WrongNetwork       E802  the message is signed for another network
    MessageTooLong     E803  a text, a name or the whole message is too long
    TextRefused        E804  the text is empty, or has control characters
    BadSignature       E805  the key named in the message did not sign it
    UnknownRoom        E806  there is no such room
    KeyNotAuthorized   E807  the key may not chat for this account
    RateLimited        E808  the account sends too many messages
    ClockSkew          E809  the message was signed too long before or after now
    UnknownCursor      E811  the message where a page should continue is not stored
    MalformedSync      E812  what a node sent to compare rooms is malformed
    PageInvalid        E813  a page has too many messages, or none
    TooOld             E814  the message is older than all that the room stores
    MessageGone        E815  the message was taken back, or its time is over
    NotModerator       E816  only the room's owner and moderators may decide this
    RoomRestricted     E327  the room requires a claim
    BadStamp           E830  a sealed message lacks the work that it costs
    NotPermitted       E831  the account may not do this in the private group
    UnknownGroup       E832  this device does not belong to the private group
    GroupFull          E833  the private group has too many accounts
    Unreadable         E834  an encrypted message or file cannot be decrypted
LocalFault
  HistoryDamaged       E820  a stored message is damaged
  DeviceDamaged        E840  the keys of private rooms, or their backup, cannot be used
"""

from outcry.primitives.faults import LocalFault, RemoteFault
from outcry.primitives.ipfs.cid import to_text


class ChatFault(RemoteFault, code="E800"):
    """A chat message or request was refused for a reason that has no specific code."""

    advice = "correct what the message names, then send it again"


class MalformedMessage(ChatFault, code="E801"):
    """The chat message is malformed."""

    advice = (
        "install the newest release, then send it again. For your own client, see "
        "docs/internals/formats.md"
    )


class WrongNetwork(ChatFault, code="E802"):
    """The chat message is signed for another network."""

    def __init__(self, found: bytes, expected: bytes) -> None:
        super().__init__(
            f"signed for network {found.hex()[:16]}, but this is {expected.hex()[:16]}; use a node "
            "of that network, or sign it for this one (its id: GET /v1/status)"
        )


class MessageTooLong(ChatFault, code="E803"):
    """A chat text has more than 2,048 bytes, or another part is too long."""

    def __init__(self, size: int, size_max: int) -> None:
        super().__init__(
            f"it has {size} bytes, at most {size_max} are allowed; shorten it, or send several "
            "messages"
        )


class TextRefused(ChatFault, code="E804"):
    """A text is empty, or has characters that are not allowed there.

    Control characters are never allowed, line breaks not in a name, and spaces not in a reaction.
    """

    advice = "correct what the message names, then send it again"


class BadSignature(ChatFault, code="E805"):
    """A chat message, invitation or card is not signed by the key that it names."""

    advice = "sign it again with your wallet. If it is not yours, ignore it: it may be forged"


class UnknownRoom(ChatFault, code="E806"):
    """The network has no room of this name."""

    def __init__(self, room: str) -> None:
        super().__init__(f"there is no room {room[:32]!r}; choose one of: outcry room list")


class KeyNotAuthorized(ChatFault, code="E807"):
    """The key may not chat for this account, or the account has no deposit.

    The owner has not granted the key this scope, or its authorization has expired.
    """

    advice = "authorize the key with outcry wallet authorize, after a first deposit"


class RateLimited(ChatFault, code="E808"):
    """The account sends more chat messages than it may, or than the room allows."""

    def __init__(self, retry_ms: int) -> None:
        self.retry_ms = retry_ms
        super().__init__(
            f"this account sends too many messages; send this one again in {retry_ms} ms"
        )


class ClockSkew(ChatFault, code="E809"):
    """The chat message was signed more than 60 seconds before or after the node's time."""

    def __init__(self, time_ms: int, now_ms: int, skew_ms_max: int) -> None:
        super().__init__(
            f"signed {abs(time_ms - now_ms)} ms {'after' if time_ms > now_ms else 'before'} the "
            f"time of this node's clock, at most {skew_ms_max} ms are allowed; correct your "
            "machine's clock, then send the message again"
        )


class UnknownCursor(ChatFault, code="E811"):
    """The node does not have the message that the pagination cursor refers to."""

    advice = "begin again with the newest page"


class MalformedSync(ChatFault, code="E812"):
    """A peer's room synchronization data is malformed, or belongs to another network."""

    advice = "no action is needed"


class PageInvalid(ChatFault, code="E813"):
    """A page of a chat has 1 to 1,000 messages."""

    def __init__(self, limit: int, messages_max: int) -> None:
        super().__init__(f"a page cannot have {limit} messages; ask for 1 to {messages_max}")


class TooOld(ChatFault, code="E814"):
    """The message predates the room, or the oldest message that the room keeps."""

    advice = "write the message again"


class MessageGone(ChatFault, code="E815"):
    """The message has expired, or was deleted by its author."""

    advice = "no action is needed"


class RoomRestricted(ChatFault, code="E327"):
    """The room requires a claim that the author's owner does not have."""

    advice = "get one with outcry credential show"


class NotModerator(ChatFault, code="E816"):
    """Only a room's owner and moderators may pin, hide and ban."""

    def __init__(self, room: str) -> None:
        super().__init__(
            f"only the owner of {room} and its moderators may do this; ask one of them: outcry "
            "room list names them"
        )


class BadStamp(ChatFault, code="E830"):
    """A private message lacks the required proof-of-work stamp."""

    advice = "send the message again"


class NotPermitted(ChatFault, code="E831"):
    """Only a private group's founder can manage it, and only members can post."""

    advice = "ask the founder: outcry chat group list names the owner"


class UnknownGroup(ChatFault, code="E832"):
    """This device does not belong to the private group."""

    def __init__(self, group: bytes) -> None:
        super().__init__(
            f"this device does not belong to group {group.hex()[:16]}; ask its founder for an "
            "invitation, or choose one of: outcry chat group list"
        )


class GroupFull(ChatFault, code="E833"):
    """A private group has at most 64 accounts at a time, and 96 in its life."""

    advice = "remove an account, or create another group"


class Unreadable(ChatFault, code="E834"):
    """An encrypted message or file is damaged, or encrypted under another key."""

    advice = "get it from another node, or ask its author to send it again"


class HistoryDamaged(LocalFault, code="E820"):
    """A stored chat message cannot be read any more."""

    def __init__(self, cid: bytes, what: str) -> None:
        super().__init__(
            f"message {to_text(cid)} is damaged: {what}; stop the node, move index.db* away, and "
            "start the node again"
        )


class DeviceDamaged(LocalFault, code="E840"):
    """The keys for private rooms, or their backup, are damaged or belong to another account."""

    advice = (
        "if you restore a backup, give the right file. Otherwise move the .private file beside "
        "your wallet away, and run: outcry chat group restore"
    )
