"""The text encodings in which users share addresses, keys and proofs.

    text = ADDRESS.write(record)                # outcry_5Hq...
    record = ADDRESS.read(PrivateAddress, text)

A prefix says what it is; the rest is base58check of the prefix' number and the record. So a text
of one kind never passes for another, and a double click selects all of it.
"""

import re
from contextlib import suppress
from typing import Final, NamedTuple, TypeVar

import base58

from outcry.features.notes.lib.faults import Mistyped
from outcry.primitives import codec

TEXT_SIGNS_MAX: Final = 1_024  # longer: refused with E170

T = TypeVar("T")

_ADDED: Final = re.compile(r"\W")  # by editors, mails and chats; the checksum guards the rest


class Form(NamedTuple):
    """The text encoding of one kind of address, key or proof.

    Its `name` is what a person calls it, with the article.
    """

    number: int
    prefix: str
    name: str

    def write(self, record: codec.Record) -> str:
        """The text of a record."""
        data = bytes([self.number]) + codec.encode(record)
        return f"{self.prefix}_{base58.b58encode_check(data).decode()}"

    def read(self, shape: type[T], text: str) -> T:
        """The record in a text, which may be quoted, broken into lines, or among remarks.

        Errors: `Mistyped`, which never repeats the text: it may be a secret.
        """
        if len(words := set(re.findall(rf"\b{self.prefix}_\w+", text))) == 1:
            with suppress(Mistyped):
                return self._read_whole(shape, words.pop())
        return self._read_whole(shape, text)

    def _read_whole(self, shape: type[T], text: str) -> T:
        prefix, _, rest = _ADDED.sub("", text).partition("_")
        found = next((form for form in _FORMS if form.prefix == prefix.lower()), None)
        if found is None:
            raise Mistyped(f"this is not {self.name}, which begins with {self.prefix}_")
        if found != self:
            raise Mistyped(f"this is {found.name}; use {self.name}, which begins {self.prefix}_")
        try:
            data = base58.b58decode_check(rest[:TEXT_SIGNS_MAX])
            if data[:1] == bytes([self.number]):
                return codec.decode(shape, data[1:], bytes_max=TEXT_SIGNS_MAX)
        except (ValueError, codec.Malformed):
            pass
        raise Mistyped(f"this begins like {self.name}, but a sign is wrong or missing")


ADDRESS: Final = Form(1, "outcry", "a private address")
VIEWING_KEY: Final = Form(2, "outcryview", "a viewing key")
DISCLOSURE: Final = Form(3, "outcrypaid", "the proof of a payment")
ASSOCIATION: Final = Form(4, "outcryfrom", "the proof of an origin")
SPENDING_KEY: Final = Form(5, "outcryspend", "a spending key")
FUND_TRADE: Final = Form(6, "outcryfund", "the proof of a trade with a fund")

_FORMS: Final = (ADDRESS, VIEWING_KEY, DISCLOSURE, ASSOCIATION, FUND_TRADE, SPENDING_KEY)
