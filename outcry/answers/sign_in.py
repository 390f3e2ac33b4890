"""The requests and responses of sign-in, and what a trading key signs for it."""

from typing import Annotated, Final

import msgspec

from outcry.answers.parameters import GivenHex, GivenHex32
from outcry.answers.queries import Query
from outcry.answers.texts import Hex20, Number
from outcry.primitives.hashing import digest

MESSAGE_CHARS_MAX: Final = 2_048  # a longer message: E401
TOKEN_CHARS_MAX: Final = 512  # a longer token is not valid
SCOPE_HEADER: Final = "x-ratelimit-scope"  # "owner" if a token has counted; otherwise missing


class SignInChallenge(msgspec.Struct, frozen=True):
    """The values for a sign-in message, and the money that an owner needs in the exchange."""

    # Clients check the pattern, because they sign the nonce as a part of a text.
    nonce: Annotated[str, msgspec.Meta(pattern=r"^[A-Za-z0-9]{8,128}$")]
    chain_id: Number
    funds_cents_min: Number


class SignInRequest(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An EIP-4361 message, signed by the wallet that it names, or by its trading `key`."""

    message: Annotated[str, msgspec.Meta(max_length=MESSAGE_CHARS_MAX)]
    signature: GivenHex
    key: GivenHex32 | None = None


class AccessToken(msgspec.Struct, frozen=True):
    """A JWT with which one node counts your rate limits by `owner`, for `valid_s` seconds."""

    token: Annotated[str, msgspec.Meta(pattern=r"^[A-Za-z0-9._-]+$", max_length=TOKEN_CHARS_MAX)]
    owner: Hex20
    valid_s: Number


SIGN_IN: Final = Query("/v1/sign-in", "A nonce for signing in", SignInChallenge)


def sign_in_digest(message: str, network: bytes) -> bytes:
    """Return the 32 bytes that a trading key signs for a sign-in message."""
    return digest("outcry/sign-in/1", network, message.encode())
