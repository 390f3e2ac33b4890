"""The actions of loans: loan operations, liquidations, bids, and those of the validators' watch.

`features.loans.rules` has the rules; `primitives.notes.operations` says what the numbers mean.
"""

from itertools import pairwise
from typing import Annotated, Final

import msgspec

from outcry.exchange.types.actions import Action, GenesisTokenId
from outcry.exchange.types.genesis import TOKENS_ITEMS_MAX, VALIDATORS_ITEMS_MAX
from outcry.exchange.types.scopes import Scope
from outcry.features.notes.types.actions import Spend
from outcry.primitives import codec
from outcry.primitives.bn254.field import ORDER, from_word
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.notes.claims import (
    LiquidationClaim,
    Proof,
    TransactionClaim,
    operation_context,
    round_context,
)
from outcry.primitives.notes.cover import liquidation_limit, seizure_factor
from outcry.primitives.notes.operations import (
    NO_COLLATERAL,
    BySlot,
    Change,
    LoanOperation,
    Quote,
    Sealed,
)

ROUND_ITEMS_MAX: Final = 16  # positions in one round; more: refused with E101
NAMES_ITEMS_MAX: Final = 256  # that a validator vouches for or exposes at once; more: E101
DISCOUNT_PPM_MAX: Final = 990_000  # a bid further below the index: refused with E101

_KEY: Final = "outcry/loans/watch-key/1"

_Names = Annotated[list[Bytes32], msgspec.Meta(min_length=1, max_length=NAMES_ITEMS_MAX)]


class Deal(Spend, tag=65):
    """Relay a proof of the loan operation `deed`. There is no `recipient`.

    The lenders' shares are the token behind the last one of the genesis. If `out` are shares, the
    `fee` comes out of the money that they bring.
    """

    weight = 120

    token: Annotated[int, msgspec.Meta(ge=0, le=TOKENS_ITEMS_MAX)]
    deed: LoanOperation

    def claim(self, network: bytes, carrier: bytes) -> TransactionClaim:
        """What the proof must show, if this account brings it."""
        payment, operation = Spend.claim(self, network, carrier), self.deed
        claim = payment._replace(context=operation_context(payment.context, operation))
        if not isinstance(operation, Change):
            return claim
        loan = int(operation.gains), operation.lent % ORDER, operation.debt % ORDER, operation.limit
        terms = *loan, *operation.slots, *operation.prices
        return TransactionClaim._make((*claim[: -len(terms)], *terms))


class Taking(Record):
    """One position of a round: its `nullifier`, the `leaf` of its rest, and the hash of the
    round's `sums` with it."""

    nullifier: Bytes32
    leaf: Bytes32
    sums: Bytes32
    proof: Proof


class Liquidate(Action, tag=66):
    """Liquidate weak positions at a recent `quote`, all or none.

    Together they lose `taken` and `debt`, which with the `blinding` give the `sums` of the last.
    """

    scope = Scope.TRANSFER
    weight = 80

    root: Bytes32
    quote: Quote
    takings: Annotated[list[Taking], msgspec.Meta(min_length=1, max_length=ROUND_ITEMS_MAX)]
    taken: BySlot
    debt: Unsigned
    blinding: Bytes32
    health_percent: Annotated[int, msgspec.Meta(ge=0, lt=100)]

    @property
    def sums(self) -> int:
        """The hash of what it says that the positions lose."""
        return poseidon(*self.taken, self.debt, from_word(self.blinding))

    def claims(self, network: bytes, finder: bytes) -> list[LiquidationClaim]:
        """What the proofs must show, if this account brings them: each goes on from the last."""
        index, root = self.quote.index, from_word(self.root)
        context = round_context(network, finder)
        terms = liquidation_limit(index), seizure_factor(index), context, *self.quote.prices
        chain = [poseidon(*NO_COLLATERAL, 0, 0), *(from_word(one.sums) for one in self.takings)]
        return [
            LiquidationClaim(root, from_word(one.nullifier), from_word(one.leaf), *sums, *terms)
            for one, sums in zip(self.takings, pairwise(chain), strict=True)
        ]


class Bid(Action, tag=67):
    """Set aside `units` of the lent token to buy seized collateral in `token`, at a given discount
    to the index or cheaper. It replaces the account's bid for that token; with 0 units there is
    none."""

    weight = 3

    token: GenesisTokenId
    discount_ppm: Annotated[int, msgspec.Meta(ge=0, le=DISCOUNT_PPM_MAX)]
    units: Unsigned

    def only_releases(self) -> bool:
        return not self.units


class Enlist(Action, tag=68):
    """A validator's node names the X25519 key to which watch keys are sealed for it."""

    scope = Scope.TRANSFER
    weight = 3

    mailbox: Bytes32


class HandKey(Action, tag=69):
    """Hand a watch key to the accounts of validators: the present one, or one that is to be next.

    The secret of the key before it is sealed to it in `older`; the first key has zeros there.
    """

    scope = Scope.TRANSFER
    weight = 20

    public: Bytes32
    older: Sealed
    boxes: Annotated[list[tuple[Bytes20, Sealed]], msgspec.Meta(max_length=VALIDATORS_ITEMS_MAX)]

    def name(self, before: bytes) -> bytes:
        """32 bytes by which validators vouch that it can follow the public key `before`."""
        return digest(_KEY, bytes(32), before + codec.encode(self))


class Vouch(Action, tag=70):
    """A validator's node can read the watch keys and the new positions with these `names`."""

    scope = Scope.TRANSFER
    weight = 5

    names: _Names


class Expose(Action, tag=71):
    """A validator's node publishes the `secrets` of positions that stay weak for too long."""

    scope = Scope.TRANSFER
    weight = 10

    secrets: _Names
