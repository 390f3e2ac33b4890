"""What proofs claim in public: the inputs of each statement, in the order of its verifying key.

    claim = TransactionClaim(root, token, out, *nullifiers, *leaves, blank, told, context)
    groth16.verify(keys.transaction, proof, claim)

All are scalars. A `context` binds a proof to what no circuit looks at: who is paid, and where. The
vault's contexts differ from the exchange's, because the vault makes no new notes: there a payment
that was meant for the exchange would burn its payee's money.
"""

from typing import Annotated, Final, NamedTuple

import msgspec

from outcry.primitives import codec
from outcry.primitives.bn254.field import from_word, to_word
from outcry.primitives.evm.anchors import keccak, word
from outcry.primitives.hashing import digest
from outcry.primitives.notes.keys import VerifyingKeys
from outcry.primitives.notes.operations import LoanOperation

PROOF_BYTES: Final = 128

_PAYMENT: Final = "outcry/notes/payment/1"
_OPERATION: Final = "outcry/loans/deed/1"
_ROUND: Final = "outcry/loans/round/1"
_EXIT: Final = b"outcry/notes/exit/1"

Proof = Annotated[bytes, msgspec.Meta(min_length=PROOF_BYTES, max_length=PROOF_BYTES)]


class TransactionClaim(NamedTuple):
    """The claim that two notes and a position became two notes, that position, `out` public units.

    The fields behind `context` are for loans; as they stand, they say that no position changed.
    `lent` and `debt` may be below 0, and are written modulo the order.
    """

    root: int
    token: int
    out: int
    nullifier_0: int
    nullifier_1: int
    position_nullifier: int
    note_0: int
    note_1: int
    position: int
    blank: int
    told: int
    context: int
    gains: int = 1
    lent: int = 0
    debt: int = 0
    limit: int = 0
    slot_0: int = 0
    slot_1: int = 0
    slot_2: int = 0
    slot_3: int = 0
    price_0: int = 0
    price_1: int = 0
    price_2: int = 0
    price_3: int = 0


class LiquidationClaim(NamedTuple):
    """The claim that an uncovered position has lost what is due, and the hidden sums gained it."""

    root: int
    nullifier: int
    position: int
    sums_before: int
    sums_after: int
    limit: int
    factor: int
    context: int
    price_0: int
    price_1: int
    price_2: int
    price_3: int


class OpeningClaim(NamedTuple):
    """The claim to the vault of what a position holds; if `mine` is 1, that it is the prover's."""

    root: int
    nullifier: int
    mine: int
    context: int
    pledge_0: int
    pledge_1: int
    pledge_2: int
    pledge_3: int
    debt: int


class AssociationClaim(NamedTuple):
    """The claim that the origin in a transaction's `blank` is in the account set with `root`."""

    root: int
    blank: int
    context: int


def vault_keys_hash(keys: VerifyingKeys) -> bytes:
    """32 bytes by which the vault knows the two keys that it needs."""
    return keccak(keccak(keys.transaction) + keccak(keys.opening))


def payment_context(
    network: bytes, relayer: bytes, recipient: bytes, fee: int, last_valid: int, box: bytes
) -> int:
    """The context of a transaction in the exchange."""
    encoded = codec.encode([relayer, recipient, fee, last_valid, box])
    return _scalar(digest(_PAYMENT, network, encoded))


def operation_context(payment: int, operation: LoanOperation) -> int:
    """The context of a transaction that has a loan operation, from its context as a `payment`."""
    return narrowed_context(payment, _OPERATION, codec.encode(operation))


def narrowed_context(payment: int, domain: str, terms: bytes) -> int:
    """The context of a transaction that holds only on further `terms`, and never as a `payment`."""
    return _scalar(digest(domain, to_word(payment), terms))


def round_context(network: bytes, liquidator: bytes) -> int:
    """The context of a liquidation: nobody else can send it, and have the reward."""
    return _scalar(digest(_ROUND, network, liquidator))


def exit_context(chain_id: int, pool: bytes, recipient: bytes, fee: int) -> int:
    """The context of a proof for the vault's contract `pool`, whose caller gets the `fee`."""
    encoded = word(chain_id) + word(pool) + word(recipient) + word(fee)
    return _scalar(keccak(keccak(_EXIT) + encoded))


def _scalar(hashed: bytes) -> int:
    return from_word(hashed) >> 8
