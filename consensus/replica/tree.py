"""Blocks above the committed tip, and what is certified among them."""

from collections.abc import Iterator
from dataclasses import astuple, dataclass

from outcry.consensus.block import Block
from outcry.consensus.certificate import QuorumCertificate
from outcry.consensus.epoch_start import Accused, Turns
from outcry.consensus.frontier import Frontier, ReportTip
from outcry.consensus.late import Certified, Window
from outcry.consensus.leaders import Failures, Standing
from outcry.consensus.position import CommittedTip
from outcry.primitives.validator_set import ValidatorSet

BLOCKS_ITEMS_MAX = 8_192  # uncommitted blocks; at the limit new ones are not kept


@dataclass(frozen=True, slots=True)
class Node:
    """A block whose ancestors are all known, and what follows from it and them.

    frontier           how far reports have come
    checkpoint_height  the highest checkpoint that it or an ancestor carries
    accused            (epoch, validator) pairs that evidence in it or an ancestor proved guilty
    standing           leaders' failures up to it
    settled            `standing` of the newest ancestor that its certificate makes final: it
                       decides who leads on top of it
    certified          ancestors for which late votes may still come
    dealt              whose seeds it or an ancestor carries, as a bit mask
    following          the set of the next epoch, if it or an ancestor carries it
    ends, ended, end   it is the end block of its epoch; it or an ancestor is; which one
    block              None for the first of an epoch, which is the end block of the one before
    """

    cid: bytes
    round: int
    height: int
    time_ms: int
    parent: bytes
    frontier: Frontier
    checkpoint_height: int
    accused: frozenset[tuple[int, int]]
    dealt: int
    standing: Standing
    settled: Standing
    certified: Window
    following: ValidatorSet | None
    ends: bool
    ended: bool
    end: bytes | None
    block: Block | None

    def record(self) -> CommittedTip:
        """Return the record of a node whose epoch has not ended."""
        return CommittedTip(
            block=self.cid,
            height=self.height,
            time_ms=self.time_ms,
            frontier=[astuple(tip) for tip in self.frontier],
            checkpoint_height=self.checkpoint_height,
            accused=[Accused(*item) for item in sorted(self.accused)],
            dealt=self.dealt,
            standing=[Turns(item.count, item.until) for item in self.standing],
            settled=[Turns(item.count, item.until) for item in self.settled],
            certified=[astuple(item) for item in self.certified],
            following=self.following,
        )

    @classmethod
    def restored(cls, record: CommittedTip, block: Block) -> "Node":
        """Return the node of `block` that gave this record."""
        return cls(
            cid=block.cid,
            round=block.round,
            height=block.height,
            time_ms=block.time_ms,
            parent=block.parent,
            frontier=tuple(ReportTip(*tip) for tip in record.frontier),
            checkpoint_height=record.checkpoint_height,
            accused=frozenset((item.epoch, item.signer) for item in record.accused),
            dealt=record.dealt,
            standing=tuple(Failures(item.count, item.until) for item in record.standing),
            settled=tuple(Failures(item.count, item.until) for item in record.settled),
            certified=tuple(Certified(*item) for item in record.certified),
            following=record.following,
            ends=False,
            ended=False,
            end=None,
            block=block,
        )


class BlockTree:
    """The committed tip and everything known above it."""

    def __init__(self, root: Node) -> None:
        self._nodes = {root.cid: root}
        self.tip = root

    def __len__(self) -> int:
        return len(self._nodes)

    def __iter__(self) -> Iterator[Node]:
        return iter(self._nodes.values())

    def get(self, cid: bytes) -> Node | None:
        return self._nodes.get(cid)

    def height_of(self, cid: bytes) -> int:
        """The height of a block that is held, or else that of the committed tip."""
        return (self.get(cid) or self.tip).height

    def insert(self, node: Node) -> bool:
        """Add a node whose parent is known; whether there was room."""
        if len(self._nodes) >= BLOCKS_ITEMS_MAX:
            return False
        self._nodes[node.cid] = node
        return True

    def branch(self, node: Node) -> Iterator[Node]:
        """`node` and its ancestors, newest first, down to but without the committed tip.

        Empty when the node does not descend from the tip.
        """
        path = []
        while node.height > self.tip.height:
            path.append(node)
            parent = self._nodes.get(node.parent)
            if parent is None:
                return iter(())
            node = parent
        return iter(path if node.cid == self.tip.cid else ())

    def committable(self, certificate: QuorumCertificate) -> Node | None:
        """The block that a certificate commits by the two-chain rule, if it does.

        B1, certified by `certificate`, carries the certificate of its parent B0; B0 is final
        when their rounds are consecutive. Looking at parents alone, without rounds, would let
        two branches commit.
        """
        child = self._nodes.get(certificate.block)
        if child is None or child.block is None:
            return None
        parent = self._nodes.get(child.parent)
        if parent is None or parent.block is None or parent.height <= self.tip.height:
            return None
        return parent if child.round == parent.round + 1 else None

    def commit(self, node: Node) -> None:
        """Make `node` the tip and forget what cannot become final any more."""
        self.tip = node
        self._nodes = {
            cid: other
            for cid, other in self._nodes.items()
            if other.height > node.height or cid == node.cid
        }
