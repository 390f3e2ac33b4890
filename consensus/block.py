"""Blocks: a leader's proposal, identified by its CID (docs/internals/formats.md, Blocks).

A block is one strict DAG-CBOR array:

    [domain, network, epoch, round, height, parent, author, time_ms, qc, tc, late, links,
     checkpoint, change, evidence, end, handover, seed, signature]

`parent` is a link to the block below (or to the genesis document), so that any IPFS tool can
walk the chain; `qc`, `tc`, the late votes, the report links, the checkpoint, the `change` (who
decides in the next epoch) and evidence are their msgpack bytes, which is what was signed. Blocks
after the end block of their epoch name it (`end`). The first blocks of an epoch carry the
`handover`: the proof that the epoch before has ended with their parent. The leader chooses which
report links to include and nothing else: time and order follow from them. Once an epoch it adds a
sealed `seed`, its part in the randomness of an epoch to come, opaque here.
"""

from dataclasses import dataclass
from itertools import pairwise
from typing import Any

from outcry.consensus.certificate import (
    CERTIFICATE_BYTES_MAX,
    QuorumCertificate,
    TimeoutCertificate,
)
from outcry.consensus.checkpoint import CHECKPOINT_BYTES_MAX, CheckpointCertificate
from outcry.consensus.committee import Signer
from outcry.consensus.evidence import EVIDENCE_BYTES_MAX, Evidence, Said, Slot, statement
from outcry.consensus.faults import BadBlock
from outcry.consensus.late import LATE_BYTES_MAX, LATE_VOTES_ITEMS_MAX, LateVote
from outcry.consensus.report import ReportLink, decode_link
from outcry.primitives import codec
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.ipfs.dagcbor import Link
from outcry.primitives.validator_set import SET_CERTIFICATE_BYTES_MAX, SetCertificate

BLOCK_BYTES_MAX = 1 << 20  # larger blocks are refused with E002
BLOCK_LINKS_ITEMS_MAX = 512  # more report links wait for the next block
BLOCK_LINKS_BYTES_MAX = 900_000  # more bytes of links wait, too
BLOCK_EVIDENCE_ITEMS_MAX = 8  # more proofs wait for the next block
HANDOVER_BYTES_MAX = 32_768  # larger: refused with E307
SEED_BYTES_MAX = 10_240  # one sealed to 64 validators of any powers fits; larger: E307
LEGACY_SEED_BYTES_MAX = 4_096  # the same limit before version 9
BLOCK_DOMAIN = "outcry/block/4"
_CONTENT_DOMAIN = "outcry/proposal-content/1"
_FIELDS = 19
_SIGNATURE_BYTES = 64
_NO_LATE_VOTES = codec.encode([])
_INTEGER_MAX = 2**63 - 1


@dataclass(frozen=True, slots=True)
class Block:
    """A decoded block. `cid` is its id, `wire` its bytes, `links` and `link_wires` go together.

    `content` is what its author signed for the round.
    """

    cid: bytes
    wire: bytes
    epoch: int
    round: int
    height: int
    parent: bytes
    author: int
    time_ms: int
    qc: QuorumCertificate
    tc: TimeoutCertificate | None
    late: tuple[LateVote, ...]
    links: tuple[ReportLink, ...]
    link_wires: tuple[bytes, ...]
    checkpoint: CheckpointCertificate | None
    change: SetCertificate | None
    evidence: tuple[Evidence, ...]
    end: bytes | None
    handover: bytes | None
    seed: bytes | None
    signature: bytes
    content: bytes

    def body(self) -> bytes:
        return statement(self.epoch, self.round, self.content)

    def said(self) -> Said:
        return Said(self.content, self.signature)

    @property
    def participants(self) -> set[int]:
        """The places of the validators whose votes or report links it carries."""
        voters = {vote.voter for vote in self.qc.signatures} | {vote.voter for vote in self.late}
        return voters | {link.author for link in self.links}

    @property
    def is_empty(self) -> bool:
        """Whether it says nothing but that its parent is certified."""
        content = self.late or self.links or self.evidence or self.checkpoint or self.change
        return not (content or self.seed)


def make_block(
    key: Signer,
    network: bytes,
    *,
    round_: int,
    height: int,
    author: int,
    time_ms: int,
    qc: QuorumCertificate,
    tc: TimeoutCertificate | None,
    link_wires: list[bytes],
    checkpoint: CheckpointCertificate | None,
    late: list[LateVote] | None = None,
    change: SetCertificate | None = None,
    evidence: list[Evidence] | None = None,
    end: bytes | None = None,
    handover: bytes | None = None,
    seed: bytes | None = None,
) -> Block:
    """A signed block on top of the block that `qc` certifies."""
    fields: list[Any] = [
        BLOCK_DOMAIN,
        network,
        qc.epoch,
        round_,
        height,
        Link(qc.block),
        author,
        time_ms,
        codec.encode(qc),
        None if tc is None else codec.encode(tc),
        codec.encode(late or []),
        link_wires,
        None if checkpoint is None else codec.encode(checkpoint),
        None if change is None else codec.encode(change),
        [codec.encode(item) for item in evidence or ()],
        None if end is None else Link(end),
        handover,
        seed,
    ]
    unsigned = dagcbor.encode([*fields, bytes(_SIGNATURE_BYTES)])
    body = statement(qc.epoch, round_, _content(network, unsigned))
    signature = key.sign_as(Slot.PROPOSAL.domain, network, body)
    return decode_block(unsigned[:-_SIGNATURE_BYTES] + signature, network)


def decode_block(wire: bytes, network: bytes) -> Block:
    """The block that `wire` holds. Signatures and rules that need other blocks come later.

    Errors: `Oversized`, `NotDagCbor`, `Malformed`, `BadBlock`.
    """
    fields = dagcbor.decode(wire, bytes_max=BLOCK_BYTES_MAX)
    if not isinstance(fields, list) or len(fields) != _FIELDS:
        raise BadBlock(f"a block is an array of {_FIELDS} fields")
    domain, found, epoch, round_, height, parent, author, time_ms = fields[:8]
    qc, tc, late, links, checkpoint, change, evidence, end = fields[8:16]
    handover, seed, signature = fields[16:]
    if domain != BLOCK_DOMAIN or found != network:
        raise BadBlock("the block has the wrong kind or network")
    if not all(_is_unsigned(value) for value in (epoch, round_, height, author, time_ms)):
        raise BadBlock("a number of the block is not an unsigned 63-bit integer")
    if (
        not isinstance(parent, Link)
        or not isinstance(signature, bytes)
        or len(signature) != _SIGNATURE_BYTES
    ):
        raise BadBlock("the parent or the signature has the wrong shape")
    if not (end is None or isinstance(end, Link)):
        raise BadBlock("the end block has to be named by a link")
    _check_bytes("handover", handover, HANDOVER_BYTES_MAX)
    _check_bytes("seed", seed, SEED_BYTES_MAX)
    _check_list("report links", links, BLOCK_LINKS_ITEMS_MAX)
    _check_list("proofs", evidence, BLOCK_EVIDENCE_ITEMS_MAX)
    return Block(
        cid=cid_of(wire),
        wire=wire,
        epoch=epoch,
        round=round_,
        height=height,
        parent=parent.cid,
        author=author,
        time_ms=time_ms,
        qc=_record(QuorumCertificate, qc, CERTIFICATE_BYTES_MAX),
        tc=None if tc is None else _record(TimeoutCertificate, tc, CERTIFICATE_BYTES_MAX),
        late=_late_votes(late),
        links=tuple(decode_link(link) for link in links),
        link_wires=tuple(links),
        checkpoint=None
        if checkpoint is None
        else _record(CheckpointCertificate, checkpoint, CHECKPOINT_BYTES_MAX),
        change=None
        if change is None
        else _record(SetCertificate, change, SET_CERTIFICATE_BYTES_MAX),
        evidence=tuple(_record(Evidence, item, EVIDENCE_BYTES_MAX) for item in evidence),
        end=None if end is None else end.cid,
        handover=handover,
        seed=seed,
        signature=signature,
        content=_content(network, wire),
    )


def _check_bytes(what: str, value: Any, bytes_max: int) -> None:
    if value is not None and not (isinstance(value, bytes) and 0 < len(value) <= bytes_max):
        raise BadBlock(f"a {what} is a byte string of at most {bytes_max} bytes, or null")


def _check_list(what: str, values: Any, items_max: int) -> None:
    if not isinstance(values, list) or len(values) > items_max:
        raise BadBlock(f"a block has at most {items_max} {what}")
    if not all(isinstance(value, bytes) for value in values):
        raise BadBlock(f"{what} are byte strings")


def _late_votes(data: Any) -> tuple[LateVote, ...]:
    """Decode a block's late votes.

    Errors: `BadBlock` if there are too many, or they are not sorted by round and voter.
    """
    if data == _NO_LATE_VOTES:
        return ()
    votes: list[LateVote] = _record(list[LateVote], data, LATE_BYTES_MAX)
    places = [(vote.round, vote.voter) for vote in votes]
    if len(votes) > LATE_VOTES_ITEMS_MAX or any(a >= b for a, b in pairwise(places)):
        raise BadBlock("late votes do not ascend by round and voter, or are too many")
    return tuple(votes)


def _record(shape: Any, data: Any, bytes_max: int) -> Any:
    if not isinstance(data, bytes):
        raise BadBlock("a certificate or proof is a byte string")
    return codec.decode(shape, data, bytes_max=bytes_max)


def _is_unsigned(value: Any) -> bool:
    return type(value) is int and 0 <= value <= _INTEGER_MAX


def _content(network: bytes, wire: bytes) -> bytes:
    """A digest of all fields but the signature, whose encoding is the block's last bytes."""
    return digest(_CONTENT_DOMAIN, network, wire[:-_SIGNATURE_BYTES])
