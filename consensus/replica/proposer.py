"""Builds a leader's block, which follows from the data at hand and leaves it no choice."""

from outcry.consensus.block import BLOCK_EVIDENCE_ITEMS_MAX, Block, make_block
from outcry.consensus.checkpoint import CheckpointCertificate
from outcry.consensus.effects import SeedDealt
from outcry.consensus.evidence import Evidence
from outcry.consensus.frontier import block_time
from outcry.consensus.late import LateVote, open_slots
from outcry.consensus.replica.collectors import EvidencePool
from outcry.consensus.replica.pacemaker import Pacemaker
from outcry.consensus.replica.state import Identity, ReplicaState
from outcry.consensus.replica.tree import Node
from outcry.consensus.report import ReportLink


class Proposer:
    """The block proposer: it knows whether this validator has the turn, and makes the block."""

    def __init__(self, state: ReplicaState, evidence: EvidencePool, pacemaker: Pacemaker) -> None:
        self._state = state
        self._evidence = evidence
        self._pacemaker = pacemaker
        self._seed: SeedDealt | None = None
        self._proposed_round = 0
        self._leading_at = (0, b"")
        self._leads = False

    def start_epoch(self) -> None:
        """Rounds begin again at 1."""
        self._proposed_round = 0

    # The turn

    def turn(self) -> Node | None:
        """The parent of the next block, if this validator leads the round and has not proposed."""
        state, identity = self._state, self._state.identity
        round_ = state.safety.round
        if identity is None or self._proposed_round >= round_:
            return None
        parent = state.tree.get(state.safety.high_qc.block)
        if parent is None:
            return None
        if self._leading_at != (round_, parent.cid):
            self._leading_at = round_, parent.cid
            self._leads = state.leader(round_, parent) == identity.index
        return parent if self._leads else None

    def take_turn(self) -> None:
        """The proposal of the current round is being made: there is no second one."""
        self._proposed_round = self._state.safety.round

    def has_work_on(self, parent: Node) -> bool:
        """Whether this validator has a reason for a block on `parent`, apart from new links."""
        return self.is_unfinished(parent) or self._seed_for(parent) is not None

    def is_unfinished(self, parent: Node) -> bool:
        """Whether a block on `parent` would finish what its ancestors began."""
        return (
            any(self._has_news(step) for step in self._state.tree.branch(parent))
            or self._state.sequencer.has_backlog
            or parent.ended
        )

    def news_on(self, parent: Node) -> int:
        """The power of those who report something that a block on `parent` would bring."""
        state = self._state
        return state.committee.power_of(state.links.news(parent.frontier, self.is_news))

    def is_followed(self, node: Node) -> bool:
        """Whether the next leader will propose on `node` as soon as it is certified, which makes
        its parent final."""
        return (
            self._has_news(node)
            or node.ended
            or self._state.sequencer.has_backlog
            or self.news_on(node) > 0
        )

    def is_news(self, link: ReportLink) -> bool:
        """Whether a block should be made for a link; a late report of envelopes that have their
        places changes nothing, and waits for the next one."""
        if self._state.sequencer.are_sequenced(link.items):
            return link.has_urgent_statement
        return link.is_worth_a_block

    def _has_news(self, node: Node) -> bool:
        return node.block is not None and any(map(self.is_news, node.block.links))

    # The block

    def make_block(self, identity: Identity, parent: Node) -> Block:
        """The block of the current round on `parent`. Errors: those of `Signer.sign_as`."""
        state = self._state
        safety = state.safety
        wires: list[bytes] = []
        frontier, checkpoint, change = parent.frontier, None, None
        evidence: list[Evidence] = []
        late: list[LateVote] = []
        seed = None
        if not parent.ended:
            wires, frontier = state.links.beyond(parent.frontier)
            checkpoint = self._checkpoint_for(parent)
            evidence = self._evidence_for(parent)
            change = None if parent.following else state.sets.certificate
            slots = open_slots(parent.certified, safety.high_qc, parent.height, safety.round)
            late = state.votes.late(slots.values(), identity.index)
            seed = self._seed_for(parent)
        block = make_block(
            identity.key,
            state.committee.network,
            round_=safety.round,
            height=parent.height + 1,
            author=identity.index,
            time_ms=block_time(frontier, parent.time_ms, state.committee),
            qc=safety.high_qc,
            tc=safety.high_tc if safety.round != safety.high_qc.round + 1 else None,
            link_wires=wires,
            late=late,
            checkpoint=checkpoint,
            change=change,
            evidence=evidence,
            end=parent.end,
            handover=state.beginning.handover if safety.high_qc.round == 0 else None,
            seed=seed,
        )
        if seed is not None:
            self._seed = None  # once: if it is why the round fails, the next one must not
        return block

    def deal(self, seed: SeedDealt) -> None:
        """Keep a seed for the next own block whose ancestors have none of this validator."""
        self._seed = seed

    def _seed_for(self, parent: Node) -> bytes | None:
        """What this validator has dealt in the epoch, if no ancestor of the block brings it."""
        dealt, place = self._seed, self._state.own_index
        if dealt is None or place is None or dealt.epoch != self._state.committee.epoch:
            return None
        return None if parent.dealt >> place & 1 else dealt.seed

    def _checkpoint_for(self, parent: Node) -> CheckpointCertificate | None:
        """The newest checkpoint, if a block on `parent` may carry it and no ancestor does."""
        state = self._state
        newest = state.checkpoints.newest
        if newest is None or not parent.checkpoint_height < newest.height <= parent.height:
            return None
        return newest if newest.epoch >= state.committee.epoch - 1 else None

    def _evidence_for(self, parent: Node) -> list[Evidence]:
        """Proofs against validators that no ancestor of the block accuses yet."""
        fresh = self._evidence.beyond(parent.accused, self._state.committee.epoch - 1)
        return fresh[:BLOCK_EVIDENCE_ITEMS_MAX]
