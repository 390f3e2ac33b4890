"""Receipts: a node's signed word that it took an envelope at a time (docs/fairness.md).

The holder of a receipt for an envelope that was never sequenced can show that the node kept
it back. The node signs with its consensus key.
"""

from collections.abc import Collection

from outcry.primitives import codec, ed25519
from outcry.primitives.codec import Bytes32, Bytes64, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.signer import Signer

RECEIPT_DOMAIN = "outcry/receipt/1"


class Receipt(Record):
    """A receipt: `node` took `envelope` at its local time, when it stood at `height`."""

    envelope: Bytes32
    height: Unsigned
    time_ms: Unsigned
    node: Bytes32
    signature: Bytes64


def sign_receipt(
    key: Signer, network: bytes, envelope: bytes, height: int, time_ms: int
) -> Receipt:
    body = codec.encode([envelope, height, time_ms])
    return Receipt(
        envelope, height, time_ms, key.public, key.sign_as(RECEIPT_DOMAIN, network, body)
    )


def sign_receipts(
    key: ed25519.SigningKey, network: bytes, taken: Collection[tuple[bytes, int, int]]
) -> list[Receipt]:
    """`sign_receipt` for each envelope, height and time, in one batch."""
    digests = [digest(RECEIPT_DOMAIN, network, codec.encode(item)) for item in taken]
    signed = zip(taken, key.sign_many(digests), strict=True)
    return [Receipt(*item, key.public, signature) for item, signature in signed]


def check_receipt(receipt: Receipt, network: bytes) -> bool:
    """Whether the node named in a receipt really signed it."""
    body = codec.encode([receipt.envelope, receipt.height, receipt.time_ms])
    return ed25519.verify(receipt.node, digest(RECEIPT_DOMAIN, network, body), receipt.signature)
