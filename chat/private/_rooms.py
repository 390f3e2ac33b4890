"""Keys of private rooms: a room's seed lets one write there, and see the kinds of others' messages.

    key = RoomKey(network, seed)
    wire = key.cover(content).sign(time_ms)       # 0.13 s, for the stamp
    key.uncover(sealed.payload) == content

An *inbox* is a room whose seed everybody can derive from the first byte of a chat key. It takes
what is sealed to one of many keys, so nobody else sees who is meant.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from outcry.chat.faults import MessageTooLong, Unreadable
from outcry.chat.private._cipher import CIPHER_BYTES, decrypt, encrypt
from outcry.chat.sealed import PAYLOAD_SIZES, sign_sealed
from outcry.chat.stamps import go_on
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.hashing import digest

CONTENT_BYTES_MAX: Final = PAYLOAD_SIZES[-1] - CIPHER_BYTES - 1  # longer: MessageTooLong
_COVER: Final = "outcry/room-cover/1"
_INBOX: Final = "outcry/chat-inbox/1"
_END: Final = b"\x80"  # behind the content; zeros fill the rest


@dataclass(frozen=True, slots=True)
class Outgoing:
    """What a device has to say to a room, still without stamp and signature."""

    network: bytes
    room: SigningKey
    payload: bytes
    until_ms: int

    def sign(self, now_ms: int, pause: Callable[[], None] = go_on) -> bytes:
        """The wire bytes for any node; takes 0.13 s on average, in a worker thread.

        `pause` is as of `chat.stamps.find_stamp`.
        """
        return sign_sealed(self.room, self.network, self.payload, now_ms, self.until_ms, pause)


class RoomKey:
    """The key of a private room, which encrypts and decrypts its messages."""

    __slots__ = ("_cover", "_network", "_signing")

    def __init__(self, network: bytes, seed: bytes) -> None:
        self._network = network
        self._signing = SigningKey(seed)
        self._cover = digest(_COVER, network, seed)

    @property
    def id(self) -> bytes:
        """The room, as nodes know it."""
        return self._signing.public

    def cover(self, content: bytes, until_ms: int = 0) -> Outgoing:
        """`content`, padded to a common size and hidden from those who do not know the room.

        Errors: `MessageTooLong`.
        """
        if len(content) > CONTENT_BYTES_MAX:
            raise MessageTooLong(len(content), CONTENT_BYTES_MAX)
        plain = content + _END
        size = next(size for size in PAYLOAD_SIZES if size >= len(plain) + CIPHER_BYTES)
        payload = encrypt(self._cover, plain.ljust(size - CIPHER_BYTES, b"\0"))
        return Outgoing(self._network, self._signing, payload, until_ms)

    def uncover(self, payload: bytes) -> bytes:
        """The content of a payload.

        Errors: `Unreadable`.
        """
        content, end, rest = decrypt(self._cover, payload).rpartition(_END)
        if not end or rest.strip(b"\0"):
            raise Unreadable("the end of its content is missing")
        return content


def inbox_of(network: bytes, chat_key: bytes) -> RoomKey:
    """The room in which the holder of `chat_key`, and of many others, is invited."""
    return RoomKey(network, digest(_INBOX, network, chat_key[:1]))
