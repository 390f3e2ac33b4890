"""Slots and orders. A slot says what one order sold and got in a block, or consumes an inbox entry.

order = StateOrder(account=7, sells=0, buys=1, most=100, least=50, number=1, until=deadline)
slot = order.slot(Source.KEY, sold=60, got=30)
Slot.of(slot.word) == slot

The contract accepts only these pairs of source and target:

    key or registered  own     a fill; it checks the author's signature, if `other` names one
    key or registered  payee   a transfer; the account `other` exists, and the next word credits it
    key or registered  wallet  a withdrawal, or a fill that is paid out once its block is final
    nobody             own     a credit out of the fees, or padding
    inbox              own     a deposit, which must be the next entry
    inbox              wallet  likewise a forced withdrawal of a whole balance, with `got = sold`
    inbox              rekey   likewise a new key

A new key, or the hash of a registered order, is a second word. The operator publishes it and the
contract compares it, so that a reorganisation cannot turn a commit into one that nobody can prove.
No state holds 2^63 units of a token, so every forced withdrawal fits a slot.
"""

from collections.abc import Mapping
from enum import IntEnum
from typing import Final, NamedTuple

from outcry.primitives.bn254.babyjubjub import Point
from outcry.primitives.bn254.poseidon import poseidon

Layout = Mapping[str, int]
"""The fields of a packed number with their bits, the lowest first."""

HEAD: Final[Layout] = {
    "number": 32, "fence": 24, "other": 24, "buys": 8, "sells": 8, "account": 24, "target": 2,
}  # fmt: skip
"""The fields that are both signed and published."""
TERMS: Final[Layout] = {"most": 63, "least": 63, "since": 32, "until": 32, "whole": 1}
WORD: Final[Layout] = {"sold": 63, "got": 63, **HEAD, "source": 2}


class Source(IntEnum):
    """What allows a slot: nothing, a key's signature, a registered order, or an inbox entry."""

    NOBODY = 0
    KEY = 1
    REGISTERED = 2
    INBOX = 3


class Target(IntEnum):
    """Who gets `got`: the account, the account `other`, or the owner's wallet. Or a new key."""

    OWN = 0
    PAYEE = 1
    WALLET = 2
    REKEY = 3


class Slot(NamedTuple):
    """An account has `sold` units of the token `sells`, and `got` units of `buys`.

    `Slot()` is padding. In an inbox entry, `number` is its deadline in seconds.
    """

    source: int = Source.NOBODY
    target: int = Target.OWN
    account: int = 0
    sells: int = 0
    buys: int = 0
    other: int = 0
    fence: int = 0
    number: int = 0
    got: int = 0
    sold: int = 0

    @classmethod
    def of(cls, word: int) -> "Slot":
        """The slot that has published this word."""
        return cls(**unpack(word, WORD))

    @property
    def word(self) -> int:
        """What it publishes. Errors: ValueError if a field does not fit."""
        return pack(self, WORD)

    @property
    def is_order(self) -> bool:
        """Whether a signed or registered order allows it."""
        return self.source in (Source.KEY, Source.REGISTERED)

    @property
    def has_extra(self) -> bool:
        """Whether it has a second word: the hash of a registered order, or a new key."""
        return self.source == Source.REGISTERED or self.target == Target.REKEY

    @property
    def rank(self) -> int:
        """An order with a higher rank ends this one, if both have the same place in the history."""
        return self.fence << HEAD["number"] | self.number


class StateOrder(NamedTuple):
    """The consent to sell up to `most` units for at least `least`, or a part in proportion.

    It holds from `since` to `until`, in seconds. With `whole` (0 or 1) one slot must get `least`.
    `other` is the payee's account in a transfer, and otherwise that of an author, or 0.
    """

    account: int
    sells: int
    buys: int
    most: int
    least: int
    number: int
    until: int
    since: int = 0
    fence: int = 0
    whole: int = 0
    target: int = Target.OWN
    other: int = 0

    @classmethod
    def of(cls, head: int, terms: int) -> "StateOrder":
        """The order with these two packed parts."""
        return cls(**unpack(head, HEAD), **unpack(terms, TERMS))

    @property
    def head(self) -> int:
        """The packed `HEAD`. Errors: ValueError if a field does not fit."""
        return pack(self, HEAD)

    @property
    def terms(self) -> int:
        """The packed `TERMS`. Errors: ValueError if a field does not fit."""
        return pack(self, TERMS)

    @property
    def rank(self) -> int:
        """That of its slots."""
        return self.slot(Source.KEY, 0, 0).rank

    def hash(self, domain: int) -> int:
        """What a key signs, or an owner registers."""
        return poseidon(domain, self.head, self.terms)

    def slot(self, source: Source, sold: int, got: int) -> Slot:
        """Its slot with these amounts."""
        return Slot(source, sold=sold, got=got, **{name: getattr(self, name) for name in HEAD})


def account_key(public: Point, *, may_move: bool = True) -> int:
    """A key as an account stores it. A broker's may not move money out of the account."""
    return poseidon(*public, int(may_move))


def pack(fields: object, layout: Layout) -> int:
    """One number for an object's attributes. Errors: ValueError if one does not fit."""
    packed = shift = 0
    for name, bits in layout.items():
        value = getattr(fields, name)
        if not 0 <= value < 1 << bits:
            raise ValueError(f"{name} must be from 0 to below 2^{bits}, not {value}")
        packed |= value << shift
        shift += bits
    return packed


def unpack(packed: int, layout: Layout) -> dict[str, int]:
    """The fields of a packed number."""
    fields = {}
    for name, bits in layout.items():
        packed, fields[name] = divmod(packed, 1 << bits)
    return fields
