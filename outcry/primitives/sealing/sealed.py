"""The format of a sealed envelope, and each validator's checks before it reports one.

Everything is derived under `context`, 32 bytes that the caller computes from network, epoch,
account, trading key, nonce and last valid height: copied under another sender, no box opens.
"""

import secrets
from bisect import bisect_left
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import cached_property
from hashlib import sha256, shake_256
from typing import NamedTuple

from nacl.bindings import (
    crypto_aead_xchacha20poly1305_ietf_ABYTES,
    crypto_aead_xchacha20poly1305_ietf_decrypt,
    crypto_aead_xchacha20poly1305_ietf_encrypt,
    crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
    crypto_scalarmult,
    crypto_scalarmult_base,
)
from nacl.exceptions import CryptoError

from outcry.primitives import batching
from outcry.primitives.codec import Bytes32, Record
from outcry.primitives.sealing.allocation import Allocation
from outcry.primitives.sealing.faults import BadBox, BadSeal, TooLongToSeal
from outcry.primitives.sealing.shamir import KEY_BYTES, PRIME, SHARE_BYTES, deal

PADDED_BYTES = (256, 1024, 4096)  # what is sealed has one of these lengths: it tells little
_LENGTH_BYTES = 2
PLAIN_BYTES_MAX = PADDED_BYTES[-1] - _LENGTH_BYTES  # longer: refused with E023
_COMMITMENT_BYTES = 32
_COMMITTED = b"outcry/seal/commitment/1%b%c%b"  # context, place, its shares
_PAD = b"outcry/seal/box/1%b%c%b%b"  # context, place, ephemeral key, shared secret
_X25519_BYTES = 32  # private keys, public keys and what two of them agree on
TAG_BYTES = crypto_aead_xchacha20poly1305_ietf_ABYTES
_CIPHER_BYTES = frozenset(size + TAG_BYTES for size in PADDED_BYTES)
_NONCE = bytes(crypto_aead_xchacha20poly1305_ietf_NPUBBYTES)  # fixed: a key encrypts only once


@dataclass(frozen=True)
class Group:
    """The validators of an epoch to which envelopes are sealed.

    `keys` are their X25519 public keys by place, `b""` where vacant.
    """

    epoch: int
    keys: tuple[bytes, ...]
    allocation: Allocation

    @cached_property
    def _layout(self) -> "_Layout":
        return _Layout(self.allocation)


class _Part(NamedTuple):
    """Where a seal has the commitment and the box of one place, and the size of that box."""

    commitment: slice
    box: slice
    box_bytes: int


class _Layout:
    """The `sizes` of a seal's commitments and boxes, and the `parts` of all who hold shares."""

    def __init__(self, allocation: Allocation) -> None:
        self.sizes = _COMMITMENT_BYTES * len(allocation.holders), SHARE_BYTES * allocation.total
        self.parts: dict[int, _Part] = {}
        for number, place in enumerate(allocation.holders):
            points = allocation.points[place]
            self.parts[place] = _Part(
                slice(_COMMITMENT_BYTES * number, _COMMITMENT_BYTES * (number + 1)),
                slice(SHARE_BYTES * (points[0] - 1), SHARE_BYTES * points[-1]),
                SHARE_BYTES * len(points),
            )


class Sealed(Record):
    """A payload that its validators can read together, and none of them alone.

    ephemeral    the X25519 public key that all boxes were made with
    commitments  for every place that holds shares, in order, 32 bytes that bind them
    boxes        the shares themselves in order, 16 bytes each, encrypted to their holders
    cipher       the padded payload under XChaCha20-Poly1305
    """

    ephemeral: Bytes32
    commitments: bytes
    boxes: bytes
    cipher: bytes


@dataclass(frozen=True)
class Ephemeral:
    """A sender's X25519 public key, and the secret that it shares with each holder, by place."""

    public: bytes
    secrets: dict[int, bytes] = field(repr=False)


def new_ephemeral(group: Group, random: Callable[[int], bytes] = secrets.token_bytes) -> Ephemeral:
    """A random ephemeral key for `group`; its private half is not kept."""
    private = random(_X25519_BYTES)
    shared = {place: agree(private, group.keys[place]) for place in group.allocation.holders}
    return Ephemeral(crypto_scalarmult_base(private), shared)


def seal(
    plain: bytes,
    context: bytes,
    group: Group,
    random: Callable[[int], bytes] = secrets.token_bytes,
) -> Sealed:
    """`plain`, at most `PLAIN_BYTES_MAX` bytes, for `group` to open together.

    `random(n)` gives n secret bytes; only a simulation passes its own.
    Errors: `TooLongToSeal`.
    """
    return seal_under(new_ephemeral(group, random), plain, context, group, random)


def seal_under(
    ephemeral: Ephemeral,
    plain: bytes,
    context: bytes,
    group: Group,
    random: Callable[[int], bytes] = secrets.token_bytes,
) -> Sealed:
    """`seal` under a key that must never have sealed `context` before: `Sealer` sees to that."""
    padded = _pad(plain)
    key = random(KEY_BYTES)
    while int.from_bytes(key, "big") >= PRIME:
        key = random(KEY_BYTES)
    shares = deal(key, context, group.allocation)
    boxes = [
        _crypt(shares[place], secret, ephemeral.public, context, place)
        for place, secret in ephemeral.secrets.items()
    ]
    cipher = crypto_aead_xchacha20poly1305_ietf_encrypt(
        padded, context, _NONCE, cipher_key(key, context)
    )
    return Sealed(ephemeral.public, commit(enumerate(shares), context), b"".join(boxes), cipher)


def check_shape(sealed: Sealed, group: Group) -> None:
    """Refuse what does not fit `group` in counts and sizes; all that follows relies on it.

    Errors: `BadSeal`.
    """
    sizes = len(sealed.commitments), len(sealed.boxes)
    if sizes != group._layout.sizes or len(sealed.cipher) not in _CIPHER_BYTES:
        raise BadSeal(group.epoch)


def open_box(sealed: Sealed, context: bytes, group: Group, place: int, private: bytes) -> bytes:
    """The shares of the validator at `place`, 16 bytes each, by its X25519 private key.

    `b""` where it holds none: then there is nothing to check.
    Errors: `BadBox` when they are not what `sealed` commits to; such an envelope is not reported.
    """
    return open_box_by(sealed, context, group, place, agree(private, sealed.ephemeral))


def open_box_by(sealed: Sealed, context: bytes, group: Group, place: int, secret: bytes) -> bytes:
    """`open_box` with the `secret` that the private key and the ephemeral one `agree` on, which is
    nearly all of the work. Errors: `BadBox`."""
    if (part := group._layout.parts.get(place)) is None:
        return b""
    shares = _crypt(sealed.boxes[part.box], secret, sealed.ephemeral, context, place)
    if not check_shares(sealed, context, group, place, shares):
        raise BadBox(place)
    return shares


def check_shares(sealed: Sealed, context: bytes, group: Group, place: int, shares: bytes) -> bool:
    """Whether `shares` are all those of the validator at `place`, by its commitment."""
    part = group._layout.parts.get(place)
    if part is None or len(shares) != part.box_bytes:
        return False
    expected = sealed.commitments[part.commitment]
    return sha256(_COMMITTED % (context, place, shares)).digest() == expected


def commit(shares: Iterable[tuple[int, bytes]], context: bytes) -> bytes:
    """The commitments to the shares of these places, 32 bytes for each that holds any."""
    return b"".join(
        [sha256(_COMMITTED % (context, place, held)).digest() for place, held in shares if held]
    )


def decrypt(sealed: Sealed, context: bytes, key: bytes) -> bytes | None:
    """The payload under the shared `key`; None when it is not one that `seal` would make."""
    try:
        padded = crypto_aead_xchacha20poly1305_ietf_decrypt(
            sealed.cipher, context, _NONCE, cipher_key(key, context)
        )
    except CryptoError:
        return None
    return unpad(padded)


def unpad(padded: bytes) -> bytes | None:
    """The payload in a decrypted text; None if `seal` would have padded it otherwise."""
    length = int.from_bytes(padded[:_LENGTH_BYTES], "big")
    plain = padded[_LENGTH_BYTES : _LENGTH_BYTES + length]
    return plain if _pad(plain) == padded else None


def _pad(plain: bytes) -> bytes:
    """Length, payload and zeros, to the smallest of `PADDED_BYTES` that holds them."""
    if len(plain) > PLAIN_BYTES_MAX:
        raise TooLongToSeal(len(plain), PLAIN_BYTES_MAX)
    body = len(plain).to_bytes(_LENGTH_BYTES, "big") + plain
    return body.ljust(PADDED_BYTES[bisect_left(PADDED_BYTES, len(body))], b"\0")


def cipher_key(key: bytes, context: bytes) -> bytes:
    """The 32-byte key of the payload's cipher, from the shared `key`."""
    return sha256(b"outcry/seal/cipher/1" + context + key).digest()


def agree(private: bytes, public: bytes) -> bytes:
    """The secret that X25519 (RFC 7748) gives both sides, 32 bytes."""
    try:
        return crypto_scalarmult(private, public)
    except RuntimeError:
        # A key of small order. Who publishes one lets everybody read its own boxes, as if it had
        # published the private key; raising would let one validator keep all senders from sealing.
        return bytes(_X25519_BYTES)


def agree_many(private: bytes, publics: list[bytes]) -> list[bytes]:
    """`agree` with each public key, in one call without the GIL."""
    if len(publics) <= 1 or batching.library() is None:
        return [agree(private, public) for public in publics]
    keys = batching.column(publics, _X25519_BYTES), batching.column([private], _X25519_BYTES)
    return batching.call("batch_agree", len(publics), _X25519_BYTES, *keys)


def _crypt(shares: bytes, secret: bytes, ephemeral: bytes, context: bytes, place: int) -> bytes:
    """Encrypts the shares of `place`, or decrypts them: a pad used once, from SHAKE-256.

    It needs no tag, because the commitment says whether the right shares came out. The ephemeral
    key is bound as bytes, because X25519 takes several encodings for one key.
    """
    pad = shake_256(_PAD % (context, place, ephemeral, secret)).digest(len(shares))
    return (int.from_bytes(shares) ^ int.from_bytes(pad)).to_bytes(len(shares))
