"""The requests and responses of an operator's HTTP API, in JSON. Amounts are units.

    GET  /v1/status                                      OperatorStatus
    GET  /v1/markets                                     OperatorTerms
    GET  /v1/markets/{symbol}/book                       StateBookView
    GET  /v1/accounts/{account}                          StateAccountView
    GET  /v1/accounts/{account}/orders/{fence}/{number}  StateOrderView
    GET  /v1/exit-key                                    the exit's proving key, for version 1
    GET  /v1/snapshot                                    the file from which wallets begin
    POST /v1/orders         SignedStateOrder             StateOrderView
    POST /v1/cancellations  StateCancellation            StateOrderView

Each request can be repeated safely. A refusal is a `Refused`, as from a node.

Price and size follow from the signed amounts, after the higher of the market's fees. An order meets
at most 1,000 others, and cancels those of its own account that it would meet. An all-or-none order
is filled in one block, or refused, as is an order that has not begun. A higher fence, or a binding
cancellation, ends older orders even if it is then refused. A refused registered order is tried
again after each start or rebuild. Orders can name the operator's own account as their author; the
operator then signs the whole block as one run.
"""

from typing import Annotated, Final, Literal, Self

import msgspec

from outcry.features.states.types.slots import HEAD, StateOrder
from outcry.primitives.bn254.babyjubjub import JubjubKey, JubjubSignature
from outcry.primitives.bn254.poseidon import poseidon

_CANCEL: Final = int.from_bytes(b"outcry/states/cancel/1")

_Scalar = Annotated[str, msgspec.Meta(pattern=r"^0x[0-9a-f]{1,64}\Z")]
_Signature = tuple[_Scalar, _Scalar, _Scalar, _Scalar, _Scalar]  # the key, the nonce's point, s
StateLifetime = Literal["gtc", "ioc", "post_only"]
FillState = Literal["matched", "committed", "proved", "final", "void"]
StateOrderState = Literal["open", "closed"] | FillState


class _Signed(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The two packed parts of an order, and a signature by its account's key."""

    head: _Scalar
    terms: _Scalar
    signature: _Signature

    @property
    def order(self) -> StateOrder:
        """The order's fields."""
        return StateOrder.of(int(self.head, 16), int(self.terms, 16))

    @property
    def jubjub(self) -> JubjubSignature:
        """The signature as numbers."""
        x, y, nonce_x, nonce_y, s = (int(one, 16) for one in self.signature)
        return JubjubSignature((x, y), (nonce_x, nonce_y), s)


class SignedStateOrder(_Signed, frozen=True):
    """An order for a market, or if it buys the token that it sells, a payment.

    A payment sells `most`, and its target gets that less the token's fee: a transfer, a withdrawal,
    or to the own account a binding cancellation or fence. An order with `whole` is filled at once
    or refused. `wallet` is the account of the program that gets a share of the fees, or 0.
    """

    lifetime: StateLifetime = "gtc"
    wallet: Annotated[int, msgspec.Meta(ge=0, lt=1 << HEAD["account"])] = 0

    @classmethod
    def of(
        cls, order: StateOrder, key: JubjubKey, domain: int, lifetime: StateLifetime = "gtc"
    ) -> Self:
        """Sign an order. Errors: ValueError if a field does not fit."""
        return cls(*_fields(order, key.sign(order.hash(domain))), lifetime)


class StateCancellation(_Signed, frozen=True):
    """A free request to take an order out of the book. It does not bind the operator."""

    @classmethod
    def of(cls, order: StateOrder, key: JubjubKey, domain: int) -> Self:
        """Sign the cancellation of an order."""
        return cls(*_fields(order, key.sign(cancellation_hash(order, domain))))


def cancellation_hash(order: StateOrder, domain: int) -> int:
    """What a key signs to cancel an order."""
    return poseidon(_CANCEL, order.hash(domain))


def _fields(order: StateOrder, signature: JubjubSignature) -> tuple[str, str, _Signature]:
    (x, y), (nonce_x, nonce_y), s = signature
    return hex(order.head), hex(order.terms), (hex(x), hex(y), hex(nonce_x), hex(nonce_y), hex(s))


class OperatorStatus(msgspec.Struct, frozen=True):
    """Which state an operator runs, and how far it is.

    `contract` is the address of `States`. Orders can name the account `author`, unless it is 0.
    `paused` says why it takes no orders, or is empty. `committed` and `final` are the newest such
    blocks, `unproved` its own that risk its bond. `backlog` counts its slots that are not final.
    """

    chain_id: int
    contract: str
    state: int
    operator: str
    author: int
    time_s: int
    paused: str
    committed: int
    final: int
    unproved: list[int]
    backlog: int


class StateBookView(msgspec.Struct, frozen=True):
    """The best levels of a market as ticks and lots, the best first."""

    bids: list[tuple[int, int]]
    asks: list[tuple[int, int]]


class StateFill(msgspec.Struct, frozen=True):
    """What an order has sold, and got after fees, in one block."""

    block: int
    state: FillState
    sold: int
    got: int


class StateOrderView(msgspec.Struct, frozen=True):
    """An order with the `lots` that are in the book, or the `reason` why none are.

    It is "open" while it is in the book. Then it has the state of its last fill, or is "closed"
    without any.
    """

    head: _Scalar
    terms: _Scalar
    state: StateOrderState
    lots: int
    reason: str
    fills: list[StateFill]

    @property
    def order(self) -> StateOrder:
        """The order's fields."""
        return StateOrder.of(int(self.head, 16), int(self.terms, 16))


class StateBalanceView(msgspec.Struct, frozen=True):
    """A token's balance after all that is matched, and in the last `final` block."""

    token: int
    free: int
    reserved: int
    final: int


class StateAccountView(msgspec.Struct, frozen=True):
    """An account with the `fence` and number for its next order, its open `orders`, and the newest
    ones with `void` fills."""

    account: int
    key: _Scalar
    fence: int
    next_number: int
    balances: list[StateBalanceView]
    orders: list[StateOrderView]
    void: list[StateOrderView]
