"""Note encryption: the parts of a log entry that only its payee and its payer can read.

    shielding   salt 16 | memo 32, tag 16
    spending    ephemeral key 32 | letter: units 8, memo 60, tag 16
                                 | stub: seed 32, payee 64, change 8, origin 20, tag 16

The *letter* is for the payee, under a secret that the ephemeral X25519 key shares with the payee's.
The *stub* is what the payer keeps, under a key from its viewing key; its `seed` gives the ephemeral
key and all randomness of the transaction again. Every key seals one message, with
ChaCha20-Poly1305. The first leaf of a spending is the payee's note, the second one the change.

Anybody can write anything into a box. So whatever is opened here is compared with the leaf.
"""

import struct
from contextlib import suppress
from typing import Final, NamedTuple

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

from outcry.features.notes.lib.faults import MemoTooLong, NoTransfer
from outcry.features.notes.lib.keys import (
    PrivateAddress,
    ViewingKey,
    agree,
    derive,
    derive_scalar,
    public_key,
)
from outcry.features.notes.lib.records import GIVEN_UP
from outcry.primitives.bn254.field import from_word, is_scalar, to_word
from outcry.primitives.notes.entries import Shielding, Spending
from outcry.primitives.notes.formulas import NO_ORIGIN, address_of, blank_of, note_of, origin_of

MEMO_BYTES_MAX: Final = 60  # longer: refused with E171
SHIELD_MEMO_BYTES_MAX: Final = 32  # longer: refused with E171
SALT_BYTES: Final = 16
SEED_BYTES: Final = 32

_TAG_BYTES: Final = 16
_NONCE: Final = bytes(12)
_LETTER: Final = struct.Struct(f">Q{MEMO_BYTES_MAX}s")
_STUB: Final = struct.Struct(f">{SEED_BYTES}s32s32sQ20s")
_LETTER_AT: Final = 32
_STUB_AT: Final = _LETTER_AT + _LETTER.size + _TAG_BYTES


class Letter(NamedTuple):
    """The plaintext that the owner of a new note receives."""

    units: int
    memo: str
    randomness: int


class Stub(NamedTuple):
    """A payer's record: whom it paid, and the `change` that stayed, with its `origin`."""

    seed: bytes
    payee: PrivateAddress
    change: int
    origin: bytes

    @property
    def change_randomness(self) -> int:
        """That of the second leaf."""
        return derive_scalar(self.seed, "change")

    @property
    def blank_randomness(self) -> int:
        """That of the public blank, which has the origin of the change."""
        return derive_scalar(self.seed, "blank")

    def has_blank(self, viewing: ViewingKey, entry: Spending) -> bool:
        """Whether a note on the entry's blank is this key's."""
        address = address_of(viewing.owner, self.blank_randomness)
        return to_word(blank_of(origin_of(self.origin), address)) == entry.blank


class Channel(NamedTuple):
    """The secret that payer and payee of one spending share, and the keys that it came from."""

    shared: bytes
    ephemeral: bytes
    payee: PrivateAddress

    @property
    def randomness(self) -> int:
        """That of the payee's note."""
        return derive_scalar(self.shared, "note", self._ends)

    @property
    def key(self) -> bytes:
        """That of the letter."""
        return derive(self.shared, "letter", self._ends)

    @property
    def _ends(self) -> bytes:
        return self.ephemeral + self.payee.owner + self.payee.box_key


def ephemeral_secret(seed: bytes) -> bytes:
    """What gives the payer's channel, and nothing else that follows from the seed."""
    return derive(seed, "ephemeral")


def payers_channel(secret: bytes, payee: PrivateAddress) -> Channel | None:
    """The channel of an ephemeral secret; None if no wallet can have this address."""
    shared = agree(secret, payee.box_key)
    if shared is None or not is_scalar(payee.owner):
        return None
    return Channel(shared, public_key(secret), payee)


def payees_channel(viewing: ViewingKey, box: bytes) -> Channel | None:
    """The channel of a box if it is meant for this key; None if it is meant for nobody."""
    ephemeral = ephemeral_key(box)
    shared = agree(viewing.box_secret, ephemeral)
    return None if shared is None else Channel(shared, ephemeral, viewing.address)


def ephemeral_key(box: bytes) -> bytes:
    """The public key with which the box of a spending begins."""
    return box[:_LETTER_AT]


def seal_spending(viewing: ViewingKey, stub: Stub, units: int, memo: str) -> tuple[bytes, int]:
    """The box of a spending, and the randomness of the payee's note.

    Errors: `MemoTooLong`, `NoTransfer`.
    """
    channel = payers_channel(ephemeral_secret(stub.seed), stub.payee)
    if channel is None:
        raise NoTransfer("no wallet has this private address")
    letter = _seal(channel.key, _LETTER.pack(units, memo_bytes(memo, MEMO_BYTES_MAX)))
    kept = _STUB.pack(stub.seed, stub.payee.owner, stub.payee.box_key, stub.change, stub.origin)
    sealed = _seal(_stub_key(viewing, channel.ephemeral), kept)
    return channel.ephemeral + letter + sealed, channel.randomness


def open_letter(channel: Channel | None, entry: Spending) -> Letter | None:
    """What the entry has paid to the channel's payee; None if it has not."""
    if channel is None or not (plaintext := _open(channel.key, entry.box[_LETTER_AT:_STUB_AT])):
        return None
    units, memo = _LETTER.unpack(plaintext)
    address = address_of(from_word(channel.payee.owner), channel.randomness)
    if to_word(note_of(entry.token, units, blank_of(NO_ORIGIN, address))) != entry.leaves[0]:
        return None
    return Letter(units, _memo_text(memo), channel.randomness)


def open_stub(viewing: ViewingKey, entry: Spending) -> Stub | None:
    """What the wallet has kept of an entry; None if the entry has no change for it."""
    kept = _open(_stub_key(viewing, ephemeral_key(entry.box)), entry.box[_STUB_AT:])
    if kept is None:
        return None
    seed, owner, box_key, change, origin = _STUB.unpack(kept)
    stub = Stub(seed, PrivateAddress(owner, box_key), change, origin)
    blank = blank_of(origin_of(origin), address_of(viewing.owner, stub.change_randomness))
    return stub if to_word(note_of(entry.token, change, blank)) == entry.leaves[1] else None


def blank_in(entry: Shielding | Spending) -> int:
    """The public blank of an entry."""
    if isinstance(entry, Spending):
        return from_word(entry.blank)
    return blank_of(origin_of(entry.account), from_word(entry.address))


def open_blank(viewing: ViewingKey, entry: Shielding | Spending) -> tuple[bytes, int] | None:
    """The origin and the randomness of an entry's blank; None if it is not this key's.

    The blank of a purchase of shares may have given up the origin that the change keeps.
    """
    if isinstance(entry, Shielding):
        letter = open_shielding(viewing, entry)
        return (entry.account, letter.randomness) if letter else None
    if stub := open_stub(viewing, entry):
        for origin in (stub.origin, GIVEN_UP):
            if stub._replace(origin=origin).has_blank(viewing, entry):
                return origin, stub.blank_randomness
    return None


def seal_shielding(viewing: ViewingKey, salt: bytes, memo: str) -> tuple[bytes, int]:
    """The box of a shielding, and the randomness of its note. Errors: `MemoTooLong`."""
    plaintext = memo_bytes(memo, SHIELD_MEMO_BYTES_MAX)
    secret = to_word(viewing.reading)
    sealed = _seal(derive(secret, "shielding", salt), plaintext)
    return salt + sealed, derive_scalar(secret, "shielded note", salt)


def open_shielding(viewing: ViewingKey, entry: Shielding) -> Letter | None:
    """What the entry has shielded for this key; None if it has not."""
    secret, salt = to_word(viewing.reading), entry.box[:SALT_BYTES]
    memo = _open(derive(secret, "shielding", salt), entry.box[SALT_BYTES:])
    if memo is None:
        return None
    randomness = derive_scalar(secret, "shielded note", salt)
    if to_word(address_of(viewing.owner, randomness)) != entry.address:
        return None
    return Letter(entry.units, _memo_text(memo), randomness)


def memo_bytes(memo: str, size: int) -> bytes:
    """A memo, filled up to the size that all have. Errors: `MemoTooLong`."""
    written = memo.encode(errors="replace")
    if len(written) > size:
        raise MemoTooLong(f"this memo has {len(written)} bytes, and there is room for {size}")
    if 0 in written:
        raise MemoTooLong("a zero byte would end this memo early; leave it out")
    return written.ljust(size, b"\0")


def _memo_text(filled: bytes) -> str:
    return filled.rstrip(b"\0").decode(errors="replace")


def _stub_key(viewing: ViewingKey, ephemeral: bytes) -> bytes:
    return derive(to_word(viewing.reading), "stub", ephemeral)


def _seal(key: bytes, plain: bytes) -> bytes:
    return ChaCha20Poly1305(key).encrypt(_NONCE, plain, None)


def _open(key: bytes, sealed: bytes) -> bytes | None:
    with suppress(InvalidTag):
        return ChaCha20Poly1305(key).decrypt(_NONCE, sealed, None)
    return None
