"""The newest certified blocks of a replica, for peers that catch up."""

from outcry.consensus.block import Block
from outcry.consensus.certificate import QuorumCertificate
from outcry.consensus.replica.state import ReplicaState
from outcry.consensus.replica.tree import Node


def tail_of(state: ReplicaState, above: int) -> tuple[list[bytes], QuorumCertificate]:
    """Certified blocks above height `above`, ascending, and a certificate for the last."""
    high, node = _certified_tip(state)
    recent = [block for block in state.recent if block.height > above]
    if node.round == 0 or high.block != node.cid:
        return _without_certificate(state, recent)
    path = [step.block for step in state.tree.branch(node) if step.block is not None]
    blocks = recent + [block for block in reversed(path) if block.height > above]
    return [block.wire for block in blocks], high


def _certified_tip(state: ReplicaState) -> tuple[QuorumCertificate, Node]:
    """The highest certificate whose block is here, and the block.

    That of the highest round may be known without its block.
    """
    tree, high = state.tree, state.safety.high_qc
    node = tree.get(high.block)
    if node is not None:
        return high, node
    certificates = [step.block.qc for step in tree if step.block is not None]
    known = [qc for qc in certificates if tree.get(qc.block) is not None]
    best = max(known, key=lambda qc: qc.round, default=state.start)
    return best, tree.get(best.block) or tree.tip


def _without_certificate(
    state: ReplicaState, recent: list[Block]
) -> tuple[list[bytes], QuorumCertificate]:
    """The certified blocks when no certificate of the tip is at hand: it is the start of an
    epoch, or the journal is empty."""
    if state.after_end:
        following, qc = state.after_end
        return [block.wire for block in (*recent, *following)], qc
    if not recent:
        return [], state.safety.high_qc
    # What the tip certifies is what can be shown.
    return [block.wire for block in recent[:-1]], recent[-1].qc
