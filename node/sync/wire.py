"""The messages between nodes other than those of consensus.

Pushed between validators, with kinds from 16 on: packed envelopes, signatures of rollup blocks,
shares in sealed envelopes, signatures of snapshots, packed chat messages.
Asked of any node: envelopes by id, blocks above a height, batches by height and shares in them,
signatures of rollup blocks, what a validator has signed, chat history, which snapshots there are,
and who decided in an epoch.
"""

from collections.abc import Mapping
from enum import IntEnum
from typing import Annotated, Final

import msgspec

from outcry.consensus import BLOCK_BYTES_MAX, MARKS_BYTES_MAX, Kind, Marks, QuorumCertificate
from outcry.p2p import MessageKind
from outcry.primitives import codec
from outcry.primitives.bls import SIGNATURE_BYTES
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.validator_set import VALIDATORS_ITEMS_MAX, Place

PACKED_ITEMS_MAX = 512  # envelopes in one message; more are packed into the next
PACKED_BYTES_MAX = 256 << 10  # likewise; gossip carries twice as much
SHARES_ITEMS_MAX = 500 + VALIDATORS_ITEMS_MAX  # a batch has no more envelopes, and seeds
SHARES_BYTES_MAX = 4 << 20  # of one validator for one batch, whatever its power; larger: E002
SHARES_WANTED_BYTES_MAX = 64
ROLLUP_SIGNATURE_BYTES_MAX = 256
ROLLUP_SIGNATURES_BYTES_MAX = VALIDATORS_ITEMS_MAX * ROLLUP_SIGNATURE_BYTES_MAX
ENVELOPES_WANTED_ITEMS_MAX = 256
ANCHORS_ITEMS_MAX = 4  # keys of one validator, earlier ones included
SIGNED_ROLLUPS_ITEMS_MAX = 64  # newer ones of its own are left out
SIGNED_BYTES_MAX = MARKS_BYTES_MAX + SIGNED_ROLLUPS_ITEMS_MAX * ROLLUP_SIGNATURE_BYTES_MAX
REQUEST_BYTES_MAX = 16_384
RESPONSE_BYTES_MAX = 13 << 20  # a batch of the largest size fits
CHAIN_BLOCKS_ITEMS_MAX = 128  # blocks in one answer; the rest is asked for again
CHAIN_BYTES_MAX = 2 * BLOCK_BYTES_MAX  # bytes in one answer
BUNDLE_BYTES_MAX = RESPONSE_BYTES_MAX + CHAIN_BYTES_MAX  # an answer of batches and one of blocks
HEIGHTS_BYTES_MAX = 64  # of a request for a bundle, and of an answer without one

PROTOCOL_ENVELOPES = "envelopes/1"
PROTOCOL_CHAIN = "chain/1"
PROTOCOL_BATCHES = "batches/1"
PROTOCOL_BUNDLES = "bundles/1"
PROTOCOL_SHARES = "shares/1"
PROTOCOL_CHAT = "chat/1"
PROTOCOL_SNAPSHOTS = "snapshots/1"
PROTOCOL_SETS = "sets/1"
PROTOCOL_ROLLUPS = "rollups/1"
PROTOCOL_SIGNED = "signed/1"
PROTOCOL_WAKE = "wake/1"
TOPIC_ENVELOPES = "envelopes"
TOPIC_CHAT = "chat"


class NodeKind(IntEnum):
    """Message kinds beside those of `consensus.Kind`."""

    ENVELOPES = 16
    ROLLUP_SIGNATURE = 17
    SHARES = 18
    SHARES_WANTED = 19
    SNAPSHOT_SIGNATURE = 20
    TALK = 21


KIND_WAITS_MS: Final[Mapping[IntEnum, int]] = {
    Kind.CHECKPOINT: 40,
    NodeKind.SNAPSHOT_SIGNATURE: 40,
    NodeKind.ROLLUP_SIGNATURE: 40,
    NodeKind.TALK: 10,
}  # so long a message may wait for one that leaves at once, as all do on which an order waits

KINDS: Final[Mapping[int, MessageKind]] = {
    kind: MessageKind(kind.name.lower(), KIND_WAITS_MS.get(kind, 0)) for kind in (*Kind, *NodeKind)
}


Packed = Annotated[list[bytes], msgspec.Meta(max_length=PACKED_ITEMS_MAX)]


class RollupSignature(Record):
    """A signature of rollup block `number`, which says `content` (see `primitives.evm.anchors`).

    `signer` is the position of the anchor key that made it among those who sign this block.
    """

    number: Unsigned
    content: Bytes32
    signer: Place
    signature: Annotated[
        bytes, msgspec.Meta(min_length=SIGNATURE_BYTES, max_length=SIGNATURE_BYTES)
    ]


class RollupWanted(Record):
    """A request for the signatures of rollup block `number`."""

    number: Unsigned


RollupSignatures = Annotated[list[RollupSignature], msgspec.Meta(max_length=VALIDATORS_ITEMS_MAX)]


class SignedWanted(Record):
    """A validator's request for what it has signed itself.

    It is sent by the owner of `key`, for consensus, and of `anchors`, for rollup blocks.
    """

    key: Bytes32
    anchors: Annotated[list[bytes], msgspec.Meta(max_length=ANCHORS_ITEMS_MAX)]


class SignedAnswer(Record):
    """The response to `SignedWanted`.

    It has the newest statements heard in this epoch, and rollup blocks that the chain may lack.
    """

    marks: Marks
    rollups: Annotated[list[RollupSignature], msgspec.Meta(max_length=SIGNED_ROLLUPS_ITEMS_MAX)]


class EnvelopesWanted(Record):
    ids: Annotated[list[Bytes32], msgspec.Meta(max_length=ENVELOPES_WANTED_ITEMS_MAX)]


class Shares(Record):
    """A validator's shares in the sealed envelopes of a final batch, in their order there."""

    height: Unsigned
    shares: Annotated[list[bytes], msgspec.Meta(max_length=SHARES_ITEMS_MAX)]


class SharesWanted(Record):
    """A request that a validator send its shares for the batch at `height` again."""

    height: Unsigned


class SharesGiven(Record):
    """The shares of the validator at `place`, as far as somebody knows them; see `Shares`."""

    place: Place
    shares: Annotated[list[bytes], msgspec.Meta(max_length=SHARES_ITEMS_MAX)]


AllShares = Annotated[list[SharesGiven], msgspec.Meta(max_length=VALIDATORS_ITEMS_MAX)]


class ChainWanted(Record):
    """A request for the blocks above `height`."""

    height: Unsigned


class ChainAnswer(Record):
    """Blocks in ascending order and the certificate of the last; `more` says there are more."""

    blocks: Annotated[list[bytes], msgspec.Meta(max_length=CHAIN_BLOCKS_ITEMS_MAX)]
    high_qc: QuorumCertificate
    more: bool


class BatchesWanted(Record):
    """A request for the executed batches from `first` on, at most `count`."""

    first: Unsigned
    count: Annotated[int, msgspec.Meta(ge=1, le=CHAIN_BLOCKS_ITEMS_MAX)]


class BatchesAnswer(Record):
    """Batches in ascending order of height, as their DAG-CBOR blocks."""

    batches: Annotated[list[bytes], msgspec.Meta(max_length=CHAIN_BLOCKS_ITEMS_MAX)]


class BundleWanted(Record):
    """A standing request of a follower that has `blocks` and `batches` up to these heights."""

    blocks: Unsigned
    batches: Unsigned
    wants_bundle: bool


class Bundle(Record):
    """The next executed batches, and the blocks and certificate that prove them final."""

    chain: ChainAnswer
    batches: BatchesAnswer


class BundleAnswer(Record):
    """The sender's executed `height`, and whether it `has_room` for the follower as a child."""

    height: Unsigned
    has_room: bool
    bundle: Bundle | None


def pack(wires: list[bytes]) -> list[list[bytes]]:
    """Cut envelopes into groups that fit one message each."""
    groups: list[list[bytes]] = []
    size = 0
    for wire in wires:
        full = not groups or len(groups[-1]) >= PACKED_ITEMS_MAX
        if full or size + len(wire) > PACKED_BYTES_MAX:
            groups.append([])
            size = 0
        groups[-1].append(wire)
        size += len(wire)
    return groups


def unpack(payload: bytes) -> list[bytes]:
    """The envelopes in a packed message. Errors: `Malformed`, `Oversized`."""
    wires: list[bytes] = codec.decode(Packed, payload, bytes_max=2 * PACKED_BYTES_MAX)
    return wires
