"""The motion for proven markets, and the actions of their traders."""

from typing import Annotated, Final, Self

import msgspec

from outcry.exchange.types.actions import Action, Lifetime
from outcry.exchange.types.resolutions import Motion
from outcry.exchange.types.scopes import Scope
from outcry.features.proven.types.terms import ProvenTerms, StateAccountNumber
from outcry.features.states.types.slots import StateOrder
from outcry.primitives.bn254.babyjubjub import JubjubKey, JubjubSignature
from outcry.primitives.codec import Record, Unsigned

_SHOWN_DIGITS: Final = 16  # of a motion's name, which tell terms with the same markets apart
_HEAD_BYTES: Final = 16
_TERMS_BYTES: Final = 24
_SIGNATURE_BYTES: Final = 160

PackedSignature = Annotated[
    bytes, msgspec.Meta(min_length=_SIGNATURE_BYTES, max_length=_SIGNATURE_BYTES)
]


class ProvenConsent(Record):
    """The two packed parts of a `StateOrder`, and its signature on Baby Jubjub; big-endian."""

    head: Annotated[bytes, msgspec.Meta(min_length=_HEAD_BYTES, max_length=_HEAD_BYTES)]
    terms: Annotated[bytes, msgspec.Meta(min_length=_TERMS_BYTES, max_length=_TERMS_BYTES)]
    signature: PackedSignature

    @classmethod
    def of(cls, order: StateOrder, signature: JubjubSignature) -> Self:
        """Pack a signed order. Errors: ValueError if a field does not fit."""
        head, terms = order.head.to_bytes(_HEAD_BYTES), order.terms.to_bytes(_TERMS_BYTES)
        return cls(head, terms, pack_signature(signature))

    @classmethod
    def sign(cls, order: StateOrder, key: JubjubKey, domain: int) -> Self:
        """Sign an order. Errors: ValueError if a field does not fit."""
        return cls.of(order, key.sign(order.hash(domain)))

    @property
    def order(self) -> StateOrder:
        """The order's fields."""
        return StateOrder.of(int.from_bytes(self.head), int.from_bytes(self.terms))


class OperateState(Motion, tag=160):
    """Vote for operating a proven state. New terms for it cancel all its open orders."""

    kind = "proven"
    weight = 120
    fits_seal = False

    terms: ProvenTerms

    def text(self) -> str:
        location = self.terms.location
        symbols = ", ".join(market.symbol for market in self.terms.markets) or "no markets"
        state = f"state {location.state} of 0x{location.contract.hex()}"
        return f"{state} with {symbols}, terms {self.name().hex()[:_SHOWN_DIGITS]}"


class PlaceProven(Action, tag=161):
    """Place an order in a proven market, for an account that the sender owns in the state."""

    weight = 120

    consent: ProvenConsent
    lifetime: Lifetime


class CancelProven(Action, tag=162):
    """Take the order with the rank `order` out of its book; without one, all of the account's."""

    weight = 2

    state_account: StateAccountNumber
    order: Unsigned | None


class PayProven(Action, tag=163):
    """Withdraw or transfer from the proven ledger, or cancel bindingly by paying oneself.

    The order buys the token that it sells. Its target gets `most` less the token's fee.
    """

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 120

    consent: ProvenConsent


def pack_signature(signature: JubjubSignature) -> bytes:
    """Five words: the key, the nonce's point, and s."""
    return b"".join(one.to_bytes(32) for one in (*signature.key, *signature.r, signature.s))


def unpack_signature(packed: bytes) -> JubjubSignature:
    """The signature of five words."""
    words = (packed[at : at + 32] for at in range(0, _SIGNATURE_BYTES, 32))
    x, y, nonce_x, nonce_y, s = map(int.from_bytes, words)
    return JubjubSignature((x, y), (nonce_x, nonce_y), s)
