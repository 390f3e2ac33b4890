"""The marks in the index with which a node resumes in the middle of an epoch, votes, or proves.

Each is recorded in the transaction of its block, and replaces the previous one of its name.
"""

from dataclasses import replace
from typing import Final

import msgspec
import structlog

from outcry.consensus import ReplicaPosition
from outcry.consensus.participation import Election
from outcry.primitives import codec
from outcry.primitives.evm.guard import Staker, unpack_stakers
from outcry.primitives.ipfs.cid import CID_BYTES, RAW, cid_of, matches
from outcry.storage import CARRIED_MARKS, IndexView

POSITION_MARK: Final = "agreement/position"
REASONS_MARK: Final = "election/reasons"
TREE_MARK: Final = f"{CARRIED_MARKS}tree/"  # followed by the root in hex
PARTS_MARK: Final = "rollup/parts/"  # followed by the number of the rollup block

RootParts = tuple[bytes, bytes, bytes]

log = structlog.get_logger(__name__)


def position_mark(position: ReplicaPosition) -> tuple[str, bytes]:
    """Return the mark of the replica's position."""
    return _mark(POSITION_MARK, position)


def stored_position(index: IndexView) -> ReplicaPosition | None:
    """Return the replica's newest position, unless its block was pruned."""
    wire = _read(index, POSITION_MARK)
    if wire is None:
        return None
    position = msgspec.msgpack.decode(wire, type=ReplicaPosition)
    return position if has_block(index, position.tip.height, position.tip.block) else None


def has_block(index: IndexView, height: int, block: bytes) -> bool:
    """Whether the index has recorded this block at this height, and has not pruned it."""
    row = index.block(height)
    return row is not None and row.block == block


def reasons_mark(election: Election) -> tuple[str, bytes]:
    """Return the mark of an election's explanations, which snapshots leave out."""
    return _mark(REASONS_MARK, (election.set.epoch, dict(election.reasons)))


def with_stored_reasons(election: Election, index: IndexView) -> Election:
    """Return an election with its explanations, if the index has them."""
    wire = _read(index, REASONS_MARK)
    if wire is None:
        return election
    epoch, reasons = msgspec.msgpack.decode(wire, type=tuple[int, dict[bytes, str]])
    return replace(election, reasons=reasons) if epoch == election.set.epoch else election


def tree_mark(root: bytes, packed: bytes) -> tuple[str, bytes]:
    """Return the mark of a tree of validators.

    It stays for good: the exchange forgets trees by block time, which thieves could speed up.
    """
    return _mark(TREE_MARK + root.hex(), packed)


def stored_stakers(index: IndexView, root: bytes) -> list[Staker] | None:
    """Return the validators of a tree that this node has seen in a rollup block or a snapshot."""
    wire = _read(index, TREE_MARK + root.hex())
    return None if wire is None else unpack_stakers(msgspec.msgpack.decode(wire, type=bytes))


def parts_mark(number: int, parts: RootParts) -> tuple[str, bytes]:
    """Return the mark of the `Exchange.root_parts` behind a rollup block's state root."""
    return _mark(f"{PARTS_MARK}{number}", parts)


def stored_parts(index: IndexView, number: int) -> RootParts | None:
    """Return the parts of a rollup block's state root, if this node has recorded them."""
    wire = _read(index, f"{PARTS_MARK}{number}")
    return None if wire is None else msgspec.msgpack.decode(wire, type=RootParts)


def _mark(name: str, value: object) -> tuple[str, bytes]:
    """A value follows its CID, because SQLite does not notice a changed byte."""
    wire = codec.encode(value)
    return name, cid_of(wire, RAW) + wire


def _read(index: IndexView, name: str) -> bytes | None:
    stored = index.mark(name)
    if stored is None:
        return None
    cid, wire = stored[:CID_BYTES], stored[CID_BYTES:]
    if not matches(cid, wire):
        log.warning("mark_damaged", name=name, next="check the disk, and run outcry storage verify")
        return None
    return wire
