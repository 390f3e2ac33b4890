"""Block validity checks: by itself, and on its parent (docs/internals/consensus.md, The rules)."""

from outcry.consensus.block import LEGACY_SEED_BYTES_MAX, Block
from outcry.consensus.certificate import (
    VOTE_DOMAIN,
    KnownVote,
    Vote,
    check_quorum,
    check_timeout_certificate,
)
from outcry.consensus.checkpoint import check_checkpoint_certificate
from outcry.consensus.evidence import Slot, check_evidence
from outcry.consensus.faults import BadBlock, NotTheLeader, WrongEpoch
from outcry.consensus.frontier import Frontier, block_time, extend
from outcry.consensus.handover import check_handover, decode_handover
from outcry.consensus.late import late_votes_max, open_slots
from outcry.consensus.replica.epochs import Beginning, Epochs
from outcry.consensus.replica.links import LinkPool
from outcry.consensus.replica.tree import Node
from outcry.consensus.report import check_link
from outcry.consensus.restart import check_restart, restart_in
from outcry.consensus.set_agreement import check_set_certificate


class Validity:
    """The checks of one epoch; nothing here changes any state."""

    def __init__(
        self, epochs: Epochs, beginning: Beginning, known: KnownVote, links: LinkPool
    ) -> None:
        self._epochs = epochs
        self._committee = epochs.current
        self._beginning = beginning
        self._known = known
        self._links = links

    def check_alone(self, block: Block) -> None:
        """What can be checked without the parent: signature, certificates, links, proofs.

        Errors: `WrongEpoch`, `UnknownValidator`, `BadVoteSignature`, `BadBlock`,
        `BadCertificate`, `BadEvidence`, `BadHandover`, those of `check_restart`.
        """
        committee = self._committee
        if block.epoch != committee.epoch or block.qc.epoch != committee.epoch:
            raise WrongEpoch(f"the block is of epoch {block.epoch}")
        committee.check(block.author, Slot.PROPOSAL.domain, block.body(), block.signature)
        if block.parent != block.qc.block:
            raise BadBlock("the certificate in the block is not its parent's")
        self._check_sizes(block)
        self._check_rounds(block)
        check_quorum(block.qc, committee, self._beginning.cid, self._known)
        if block.tc is not None:
            check_timeout_certificate(block.tc, committee, self._beginning.cid, self._known)
        for link, wire in zip(block.links, block.link_wires, strict=True):
            committee.power(link.author)
            if not self._links.knows(wire, link):
                check_link(link, committee)
        if block.checkpoint is not None:
            signers = self._epochs.committee(block.checkpoint.epoch)
            if self._epochs.of_height(block.checkpoint.height) != block.checkpoint.epoch:
                raise WrongEpoch(
                    f"the checkpoint of height {block.checkpoint.height} belongs to another epoch"
                )
            check_checkpoint_certificate(block.checkpoint, signers)
        if block.change is not None:
            check_set_certificate(block.change, committee)
        for item in block.evidence:
            if item.epoch < committee.epoch - 1:
                raise WrongEpoch(f"the evidence in the block is of epoch {item.epoch}")
            check_evidence(item, self._epochs.committee(item.epoch))
        self._check_handover(block)

    def _check_sizes(self, block: Block) -> None:
        """Decoding allows the sizes of version 9, and earlier epochs have smaller limits."""
        if len(block.late) > late_votes_max(self._committee):
            raise BadBlock("the block has too many late votes")
        if not self._committee.is_by_ballots and len(block.seed or b"") > LEGACY_SEED_BYTES_MAX:
            raise BadBlock(f"before version 9, a seed has at most {LEGACY_SEED_BYTES_MAX} bytes")

    def _check_handover(self, block: Block) -> None:
        """Blocks on an epoch's start, and no others, prove that the epoch before is over."""
        beginning = self._beginning
        if block.qc.round > 0 or beginning.handover is None:
            if block.handover is not None:
                raise BadBlock("only the first block of a later epoch has a handover")
            return
        if block.handover is None:
            raise BadBlock("the proof that the last epoch is over is missing")
        if block.handover == beginning.handover:
            return
        restart, before = restart_in(block.handover), self._epochs.previous
        if restart is not None and before is not None:
            check_restart(restart, beginning.cid, block.epoch, (before, self._committee))
        else:
            before = self._epochs.committee(block.epoch - 1)
            check_handover(decode_handover(block.handover), beginning.cid, before, _unknown)

    @staticmethod
    def _check_rounds(block: Block) -> None:
        """A timeout certificate is there exactly when a round was skipped, and fits."""
        if block.round <= block.qc.round:
            raise BadBlock(f"round {block.round} does not follow round {block.qc.round}")
        if (block.tc is None) != (block.round == block.qc.round + 1):
            raise BadBlock("a block has a timeout certificate if and only if a round was skipped")
        if block.tc is not None and block.round != block.tc.round + 1:
            raise BadBlock("the timeout certificate is not of the last round")
        if block.tc is not None and block.qc.round < block.tc.high_qc.round:
            raise BadBlock("the timeout certificate's signers reported a higher certificate")

    def check_on(self, block: Block, parent: Node) -> Frontier:
        """What depends on the parent; the report frontier after the block.

        Errors: `BadBlock`, `NotTheLeader`, `BadReport`, `UnknownValidator`, `BadVoteSignature`.
        """
        if block.height != parent.height + 1 or block.round <= parent.round:
            raise BadBlock("the height or round of the block does not follow its parent's")
        if block.qc.round != parent.round:
            raise BadBlock("the certificate names a round other than the parent's")
        if block.author != self._committee.leader(block.round, parent.settled):
            raise NotTheLeader(f"validator {block.author} does not lead round {block.round}")
        if parent.ended and not block.is_empty:
            raise BadBlock("blocks after the end block of an epoch have to be empty")
        if block.end != parent.end:
            raise BadBlock("the block does not name the end block that it descends from")
        checkpoint = block.checkpoint
        if checkpoint is not None and not (
            parent.checkpoint_height < checkpoint.height <= parent.height
        ):
            raise BadBlock("the checkpoint is not below the block, or not newer than the known one")
        if block.change is not None and (parent.following or self._committee.set is None):
            raise BadBlock("the next set was agreed on before, or the set never changes")
        if block.seed is not None and (
            parent.dealt >> block.author & 1 or self._committee.set is None
        ):
            raise BadBlock("a leader adds one seed an epoch, and none if the set never changes")
        self._check_late(block, parent)
        accused = [(item.epoch, item.signer) for item in block.evidence]
        if len(set(accused)) < len(accused) or not parent.accused.isdisjoint(accused):
            raise BadBlock("there is evidence against this validator already")
        frontier = extend(parent.frontier, block, self._committee.network)
        if block.time_ms != block_time(frontier, parent.time_ms, self._committee):
            raise BadBlock("the time of the block is not the median of the reported times")
        return frontier

    def _check_late(self, block: Block, parent: Node) -> None:
        """Late votes are for certified ancestors of the last rounds, whose certificates lack them.

        Errors: `BadBlock`, `UnknownValidator`, `BadVoteSignature`.
        """
        if not block.late:
            return
        committee = self._committee
        slots = open_slots(parent.certified, block.qc, parent.height, block.round)
        for late in block.late:
            slot = slots.get(late.round)
            if slot is None or slot.voters >> late.voter & 1:
                raise BadBlock("a late vote is for a block that does not lack it")
            if late.voter == block.author:
                raise BadBlock("a leader added its own late vote, which others may not have seen")
            if not self._known(late.round, slot.block, late.voter, late.signature):
                vote = Vote(block.epoch, late.round, slot.block, late.voter, late.signature)
                committee.check(late.voter, VOTE_DOMAIN, vote.body(), late.signature)


def _unknown(_round: int, _block: bytes, _voter: int, _signature: bytes) -> bool:
    return False
