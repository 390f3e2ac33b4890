"""The keys of a wallet. Each follows from the one before, and never the other way.

    the account's EVM secret  ->  SpendingKey  ->  ViewingKey  ->  PrivateAddress

So anyone who can recover the account can recover its notes, on every network, and neither the
viewing key nor the address shows which account that is.
"""

import hmac
from functools import cached_property
from typing import Final, Self

from nacl import exceptions
from nacl.bindings import crypto_scalarmult, crypto_scalarmult_base

from outcry.features.notes.lib import texts
from outcry.features.notes.lib.faults import Mistyped
from outcry.primitives.bn254.field import ORDER, from_word, is_scalar, to_word
from outcry.primitives.codec import Bytes32, Record
from outcry.primitives.notes.formulas import authority_of, owner_of

SECRET_BYTES: Final = 32

_DOMAIN: Final = b"outcry/notes/wallet/1/"


def derive(secret: bytes, purpose: str, context: bytes = b"") -> bytes:
    """A secret of 32 bytes for one purpose, which tells nothing of `secret` or of any other."""
    return _expand(secret, purpose, context)[:SECRET_BYTES]


def derive_scalar(secret: bytes, purpose: str, context: bytes = b"") -> int:
    """The same as a scalar. It is reduced from 512 bits, so that none is measurably more likely."""
    return from_word(_expand(secret, purpose, context)) % ORDER


def public_key(secret: bytes) -> bytes:
    """That of an X25519 secret."""
    return crypto_scalarmult_base(secret)


def agree(secret: bytes, public: bytes) -> bytes | None:
    """What only the holders of two X25519 keys can compute; None if `public` lets everybody."""
    if len(public) != SECRET_BYTES:
        return None
    try:
        return crypto_scalarmult(secret, public)
    except exceptions.RuntimeError:
        return None


class PrivateAddress(Record):
    """A shielded address: the `owner` of a payer's new note, and the X25519 key for its box."""

    owner: Bytes32
    box_key: Bytes32

    @classmethod
    def parse(cls, text: str) -> Self:
        """Parse a private address, or raise `Mistyped`."""
        address = texts.ADDRESS.read(cls, text)
        anybody = bytes(SECRET_BYTES)
        if not is_scalar(address.owner) or agree(anybody, address.box_key) is None:
            raise Mistyped("no wallet has this private address; ask the payee for it again")
        return address

    def text(self) -> str:
        """What its owner gives to payers."""
        return texts.ADDRESS.write(self)

    def __str__(self) -> str:
        return self.text()


class _Viewing(Record):
    authority: Bytes32
    reading: Bytes32


class ViewingKey:
    """A key that reads all that a wallet has received, holds and has spent, and spends nothing."""

    def __init__(self, authority: int, reading: int) -> None:
        self.authority = authority
        self.reading = reading

    @classmethod
    def parse(cls, text: str) -> Self:
        """Parse a viewing key, or raise `Mistyped`."""
        found = texts.VIEWING_KEY.read(_Viewing, text)
        if not (is_scalar(found.authority) and is_scalar(found.reading)):
            raise Mistyped("no wallet has this viewing key; ask its owner for it again")
        return cls(from_word(found.authority), from_word(found.reading))

    def text(self) -> str:
        """What its owner gives to somebody who may see everything, for ever."""
        return texts.VIEWING_KEY.write(_Viewing(to_word(self.authority), to_word(self.reading)))

    def derive(self, purpose: str) -> bytes:
        """32 bytes that only holders of this key know, for one purpose."""
        return derive(to_word(self.reading), purpose)

    @cached_property
    def owner(self) -> int:
        """What all notes of the wallet are made out to."""
        return owner_of(self.authority, self.reading)

    @cached_property
    def box_secret(self) -> bytes:
        """Opens what payers have written to the wallet."""
        return self.derive("boxes")

    @cached_property
    def address(self) -> PrivateAddress:
        """Where the wallet is paid."""
        return PrivateAddress(to_word(self.owner), public_key(self.box_secret))


class _Spending(Record):
    spending: Bytes32


class SpendingKey:
    """The key that spends a wallet's notes. The trading page makes one without an account."""

    def __init__(self, spending: int) -> None:
        self.spending = spending

    @classmethod
    def of(cls, evm_secret: bytes) -> Self:
        """The key that belongs to the account with these 32 secret bytes."""
        if len(evm_secret) != SECRET_BYTES:
            raise ValueError(f"an EVM secret has {SECRET_BYTES} bytes, not {len(evm_secret)}")
        return cls(derive_scalar(evm_secret, "spending"))

    @classmethod
    def parse(cls, text: str) -> Self:
        """Parse a spending key, or raise `Mistyped`."""
        word = texts.SPENDING_KEY.read(_Spending, text).spending
        if not is_scalar(word):
            raise Mistyped("no wallet has this spending key; export it again")
        return cls(from_word(word))

    def text(self) -> str:
        """The form in which its owner saves it, or takes it to the trading page."""
        return texts.SPENDING_KEY.write(_Spending(to_word(self.spending)))

    @cached_property
    def viewing(self) -> ViewingKey:
        """The key that reads what this one spends."""
        reading = derive_scalar(to_word(self.spending), "reading")
        return ViewingKey(authority_of(self.spending), reading)

    @property
    def address(self) -> PrivateAddress:
        """Where the wallet is paid."""
        return self.viewing.address


def _expand(secret: bytes, purpose: str, context: bytes) -> bytes:
    return hmac.digest(secret, _DOMAIN + purpose.encode() + b"\0" + context, "sha512")
