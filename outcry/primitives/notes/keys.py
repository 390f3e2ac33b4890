"""The verifying keys of a network's statements: a part of its genesis, or of its state."""

from typing import Annotated, Final

import msgspec

from outcry.primitives import codec
from outcry.primitives.codec import Bytes32, Record
from outcry.primitives.hashing import digest

KEY_BYTES_MAX: Final = 4_096  # a longer verifying key is malformed
FILE_BYTES_MAX: Final = 1 << 26  # a longer file of proving keys: refused with E140
NO_CEREMONY: Final = bytes(32)

_KEYS: Final = "outcry/notes/keys/1"

VerifyingKey = Annotated[bytes, msgspec.Meta(max_length=KEY_BYTES_MAX)]


class VerifyingKeys(Record):
    """The result of a set-up, as far as checks need it; see `primitives.groth16`.

    ceremony  the hash of its transcript; `NO_CEREMONY` labels keys that one machine has made
    proving   SHA-256 of the file with the proving keys
    """

    ceremony: Bytes32
    proving: Bytes32
    transaction: VerifyingKey
    liquidation: VerifyingKey
    opening: VerifyingKey
    association: VerifyingKey

    def digest(self) -> bytes:
        """32 bytes that name all of it."""
        return digest(_KEYS, bytes(32), codec.encode(self))
