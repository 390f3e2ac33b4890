"""A light client's chain: a few certificates an epoch prove all of its blocks.

    chain = LightChain(genesis.committee, genesis.cid)
    finalized = chain.take(blocks)     # the next ones, by height; gives what is final by them

A block names its parent by hash, so a reader who knows that one is final knows it of all before it;
and honest validators have checked what is in them before they voted. An epoch's end is proven by
the handover in the block after it, the newest block by the certificates in the two on top of it.
Who decides in the next epoch is in blocks that are proven by then.
"""

from collections.abc import Sequence

from outcry.consensus.block import Block
from outcry.consensus.certificate import check_quorum
from outcry.consensus.committee import Committee
from outcry.consensus.effects import Finalized
from outcry.consensus.faults import BadChain
from outcry.consensus.handover import check_handover, decode_handover
from outcry.consensus.restart import check_restart, restart_in
from outcry.consensus.sequencer import Sequencer
from outcry.primitives.validator_set import ValidatorSet

_PROVING = 2  # blocks on top of one, in consecutive rounds, whose certificates make it final


class LightChain:
    """The chain above `genesis`, the CID on which the first epoch begins, that of `committee`."""

    def __init__(self, committee: Committee, genesis: bytes) -> None:
        self.committee = committee
        self._sequencer = Sequencer(committee)
        self._following: ValidatorSet | None = None
        self._pending: list[Block] = []
        self._tip = genesis
        self._height = 0

    def take(self, blocks: Sequence[Block]) -> list[Finalized]:
        """Add the blocks that follow.

        From: anybody, not trusted.
        Checks: each names the one before it; the certificates that make the newest final.
        Effects: what is final by them, oldest first; the rest waits for the next blocks.
        Errors: `BadChain`, those of a handover, a restart, a certificate and a set. The chain is
            of no use after one.
        """
        finalized: list[Finalized] = []
        for block in blocks:
            if block.parent != self._tip or block.height != self._height + 1:
                raise BadChain(f"block {block.height} does not follow block {self._height}")
            if block.epoch != self.committee.epoch:
                finalized += self._begin_epoch(block)
            self._pending.append(block)
            self._tip, self._height = block.cid, block.height
        return finalized + self._settle()

    def _begin_epoch(self, block: Block) -> list[Finalized]:
        """The first block of an epoch proves that its parent ended the one before."""
        before, restart = self.committee, restart_in(block.handover)
        if restart is None:
            if block.epoch != before.epoch + 1 or block.handover is None:
                raise BadChain(f"block {block.height} does not prove that an epoch is over")
            check_handover(decode_handover(block.handover), block.parent, before, _is_known)
        else:  # the old set vouches for the blocks that name the next one
            check_restart(restart, block.parent, block.epoch, [before])
        finalized = self._commit(len(self._pending))
        self.committee, self._following = before.next(self._following).staying(block.epoch), None
        if restart is not None:
            check_restart(restart, block.parent, block.epoch, [before, self.committee])
        self._sequencer.start_epoch(self.committee)
        return finalized

    def _settle(self) -> list[Finalized]:
        """Find the newest block that the two on top of it make final."""
        for place in range(len(self._pending) - _PROVING - 1, -1, -1):
            block, child, newest = self._pending[place : place + _PROVING + 1]
            if child.round == block.round + 1:
                for certified, qc in ((block, child.qc), (child, newest.qc)):
                    if (qc.block, qc.round) != (certified.cid, certified.round):
                        raise BadChain(f"block {certified.height} is not certified by the next")
                    check_quorum(qc, self.committee, b"", _is_known)
                return self._commit(place + 1)
        return []

    def _commit(self, count: int) -> list[Finalized]:
        final, self._pending = self._pending[:count], self._pending[count:]
        for block in final:
            if block.change is not None:
                self._following = block.change.following()
        return [Finalized(block, self._sequencer.commit(block)) for block in final]


def _is_known(_round: int, _block: bytes, _voter: int, _signature: bytes) -> bool:
    """No signature was checked before."""
    return False
