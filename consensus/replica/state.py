"""A replica's state, and its recovery after a restart."""

from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from itertools import chain, filterfalse, pairwise, takewhile

from msgspec.structs import replace

from outcry.consensus.block import Block, decode_block
from outcry.consensus.certificate import (
    CERTIFICATE_BYTES_MAX,
    QuorumCertificate,
    TimeoutCertificate,
    genesis_certificate,
)
from outcry.consensus.checkpoint import CheckpointCollector
from outcry.consensus.committee import Committee, Signer
from outcry.consensus.effects import CERTIFIED_KIND, HANDOVER_KIND, Finalized
from outcry.consensus.epoch_start import Accused, EpochStart, Turns
from outcry.consensus.faults import BadBlock, BadReport, JournalContradiction
from outcry.consensus.frontier import Frontier, extend, first_frontier
from outcry.consensus.handover import decode_handover
from outcry.consensus.late import next_window
from outcry.consensus.leaders import Standing, carried_over
from outcry.consensus.position import (
    POSITION_INTERVAL_MS,
    POSITION_PENDING_ITEMS_MAX,
    ReplicaPosition,
    begins_interval,
)
from outcry.consensus.replica.collectors import ProposalCollector, TimeoutCollector, VoteCollector
from outcry.consensus.replica.epochs import Beginning, Epochs
from outcry.consensus.replica.links import LinkPool
from outcry.consensus.replica.reporter import REPORT_KIND, Reporter
from outcry.consensus.replica.safety import (
    SAFETY_BYTES_MAX,
    SAFETY_KEY,
    SAFETY_KIND,
    Safety,
    SafetyState,
)
from outcry.consensus.replica.tree import BlockTree, Node
from outcry.consensus.replica.validity import Validity
from outcry.consensus.report import ReportLink, decode_link, link_hash
from outcry.consensus.restart import Restart, restart_in
from outcry.consensus.sequencer import Sequencer
from outcry.consensus.set_agreement import SetCollector
from outcry.consensus.states import VOICES, Learned, Voice
from outcry.primitives import codec

NEVER_EPOCH = 2**62  # no network gets so far
ENDLESS_MS = 2**62  # the end of an epoch that lasts for ever
RECENT_BLOCKS_MAX = 1_024  # committed blocks kept for peers until storage has surely got them
BLOCK_KIND = "block"
PROPOSAL_KIND = "proposal"
Journal = Mapping[str, Mapping[bytes, bytes]]


@dataclass(frozen=True)
class Genesis:
    """The initial state of consensus; `cid` names the genesis document.

    An epoch ends with the first block whose time is `epoch_ms` after the epoch's beginning;
    0: the first one lasts for ever.
    """

    cid: bytes
    time_ms: int
    committee: Committee
    epoch_ms: int = 0


@dataclass(frozen=True)
class Identity:
    """The key with which a validator signs, and its place in the committee of an epoch."""

    key: Signer
    index: int


class ReplicaState:
    """The parts of what a validator knows, and the operations that concern more than one of them.

    For its whole life  epochs, sequencer, checkpoints, reporter (None without a key), own_proposals
    In one epoch        beginning, safety, tree, links, proposals, votes, timeouts, sets, validity

    `voice` says whether anything may be signed (see `consensus.states`). Nothing here decides what
    to do next: that is the replica's part.
    """

    def __init__(
        self, genesis: Genesis, key: Signer | None, at_hand: Callable[[bytes], bool]
    ) -> None:
        committee = genesis.committee
        self.genesis = genesis
        self.epochs = Epochs(committee)
        self.voice = Voice.SPEAKING
        self.unknown_from = NEVER_EPOCH
        """The first epoch whose rules this program does not know."""
        self._key = key
        self._ahead: SafetyState | None = None
        self._at_hand = at_hand
        self.sequencer = Sequencer(committee)
        self.checkpoints = CheckpointCollector(self.epochs.committee)
        self.reporter: Reporter | None = None
        if key is not None:
            self.reporter = Reporter(key, committee.network, committee.epoch)
        self.own_proposals: dict[tuple[int, int], bytes] = {}
        self.reports: list[bytes] = []  # own links of the journal
        self.recent: deque[Block] = deque(maxlen=RECENT_BLOCKS_MAX)
        standing = committee.leaders.first()
        beginning = Beginning(genesis.cid, genesis.time_ms, None)
        self._begin(beginning, 0, 0, frozenset(), standing)

    @property
    def committee(self) -> Committee:
        """The validators of the current epoch."""
        return self.epochs.current

    @property
    def identity(self) -> Identity | None:
        """The key and place to sign with; None outside the set, and while silent."""
        return None if self.silent else self._identity

    def _speaks_in(self, epoch: int) -> bool:
        return self.voice is Voice.SPEAKING and epoch < self.unknown_from

    def identity_in(self, epoch: int) -> Identity | None:
        """The key and place to sign with for `epoch`. Errors: `WrongEpoch`."""
        if epoch == self.committee.epoch:
            return self.identity
        return self._seat(self.epochs.committee(epoch)) if self._speaks_in(epoch) else None

    def _seat(self, committee: Committee) -> Identity | None:
        place = None if self._key is None else committee.place_of(self._key.public)
        return None if self._key is None or place is None else Identity(self._key, place)

    @property
    def own_index(self) -> int | None:
        """This validator's place, also while it is silent; None while it is not in the set."""
        return None if self._identity is None else self._identity.index

    def own_place(self, epoch: int) -> int | None:
        """This validator's place in the current epoch or the one before; else None."""
        if epoch == self.committee.epoch:
            return self.own_index
        before = self.epochs.previous
        seat = None if before is None or before.epoch != epoch else self._seat(before)
        return None if seat is None else seat.index

    @property
    def silent(self) -> bool:
        """Whether nothing may be signed for now."""
        return not self._speaks_in(self.committee.epoch)

    @property
    def is_behind(self) -> bool:
        """Whether the journal knows of a later epoch than the blocks at hand."""
        return self._ahead is not None

    def learn(self, learned: Learned) -> None:
        """Something has happened that may begin or end the silence."""
        self.voice = VOICES[self.voice].get(learned, self.voice)

    # Epochs

    def _begin(
        self,
        beginning: Beginning,
        height: int,
        checkpoint_height: int,
        accused: frozenset[tuple[int, int]],
        standing: Standing,
    ) -> None:
        """Start the current epoch with nothing but its first block."""
        committee = self.committee
        self._identity = self._seat(committee)
        self.beginning = beginning
        self._committed_handover = beginning.handover
        self.after_end: tuple[tuple[Block, ...], QuorumCertificate] | None = None
        self.start = genesis_certificate(committee.epoch, beginning.cid)
        self.safety = Safety(SafetyState(committee.epoch, 0, 0, None, None, self.start, None))
        frontier = first_frontier(committee, beginning.time_ms)
        root = Node(
            cid=beginning.cid,
            round=0,
            height=height,
            time_ms=beginning.time_ms,
            parent=b"",
            frontier=frontier,
            checkpoint_height=checkpoint_height,
            accused=accused,
            dealt=0,
            standing=standing,
            settled=standing,
            certified=(),
            following=None,
            ends=False,
            ended=False,
            end=None,
            block=None,
        )
        self._root = root
        self.proposals = ProposalCollector()
        self.votes = VoteCollector(committee)
        self.timeouts = TimeoutCollector(committee)
        self.sets = SetCollector(committee)
        self._build_on(root)

    def _build_on(self, tip: Node) -> None:
        self.tree = BlockTree(tip)
        self.links = LinkPool(self.committee, tip.frontier)
        self.validity = Validity(self.epochs, self.beginning, self.votes.knows, self.links)

    def hand_over(self, handover: bytes, end: Node) -> list[Finalized]:
        """End the epoch with the block `end`, by a handover or restart that was checked; begin the
        next."""
        restart = restart_in(handover)
        after_end = self._after(handover, end) if restart is None else None
        finalized = [] if end.height <= self.tree.tip.height else self.commit(end)
        before = self.committee
        over = before.epoch if restart is None else restart.epoch
        if over == before.epoch:  # else an epoch without a block has begun on `end` already
            self.epochs.begin(end.height, end.following)
        if restart is not None:
            self.epochs.skip_to(restart.begins)
        committee = self.committee
        beginning = Beginning(end.cid, end.time_ms, handover)
        accused = frozenset(item for item in end.accused if item[0] == over)
        standing = carried_over(end.standing, end.round, before.holders, committee.holders)
        self._begin(beginning, end.height, end.checkpoint_height, accused, standing)
        self.after_end = after_end
        self.sequencer.start_epoch(committee)
        self._start_report()
        if self._ahead is not None and self._ahead.epoch <= committee.epoch:
            ahead, self._ahead = self._ahead, None
            self._restore_safety(ahead)
            self.learn(Learned.OF_JOURNAL)
        self._resume_report()
        return finalized

    def _after(self, wire: bytes, end: Node) -> tuple[tuple[Block, ...], QuorumCertificate] | None:
        """The blocks above `end` by which a handover makes it final, and the last certificate."""
        proof = decode_handover(wire)
        last = self.tree.get(decode_block(proof.block, self.committee.network).cid)
        path = [] if last is None else [step.block for step in self.tree.branch(last)]
        following = [block for block in reversed(path) if block is not None]
        following = [block for block in following if block.height > end.height]
        return (tuple(following), proof.qc) if following else None

    def restart_sets(self, end: Node) -> tuple[Committee, Committee]:
        """The validators that sign a restart on `end`: those of its epoch, and the next ones."""
        before = self.epochs.previous
        if end.block is None and before is not None:
            return before, self.committee
        return self.committee, self.committee.next(end.following)

    def _start_report(self) -> None:
        if self.reporter is not None:
            self.reporter.start_epoch(self.committee.epoch, self._at_hand)

    def epoch_start(self) -> EpochStart | None:
        """The current epoch's start, None for the first epoch, which has the genesis."""
        beginning, root = self.beginning, self._root
        if beginning.handover is None:
            return None
        return EpochStart(
            epoch=self.committee.epoch,
            block=beginning.cid,
            height=root.height,
            time_ms=beginning.time_ms,
            before=self.epochs.before,
            handover=beginning.handover,
            checkpoint_height=root.checkpoint_height,
            accused=[Accused(*item) for item in sorted(root.accused)],
            standing=[Turns(item.count, item.until) for item in root.standing],
            sets=[codec.encode(item) for item in self.epochs.sets],
        )

    def begin_at(self, start: EpochStart, sequenced: Iterable[tuple[int, bytes]]) -> None:
        """Begin with an epoch's start instead of the genesis."""
        restart = restart_in(start.handover)
        over = start.epoch - 1 if restart is None else restart.epoch
        self.epochs.resume(over + 1, start.height, start.before, start.validator_sets())
        self.epochs.skip_to(start.epoch)
        beginning = Beginning(start.block, start.time_ms, start.handover)
        accused = frozenset((item.epoch, item.signer) for item in start.accused)
        standing = start.leaders_standing()
        self._begin(beginning, start.height, start.checkpoint_height, accused, standing)
        self.sequencer.start_epoch(self.committee)
        self.sequencer.remember(sequenced)
        self._start_report()

    # Positions

    def _position_before(self, node: Node, parent: Node) -> ReplicaPosition | None:
        """Return the position after `parent`, if one is due before its child is committed."""
        began_ms = self.beginning.time_ms
        if (
            not begins_interval(began_ms, parent.time_ms, node.time_ms, POSITION_INTERVAL_MS)
            or parent.block is None
            or node.ended
            or self.sequencer.statistics().pending > POSITION_PENDING_ITEMS_MAX
        ):
            return None
        start = self.epoch_start()
        if start is not None:
            # Validators may hold different proofs; all have the one in the epoch's first block.
            start = replace(start, handover=self._committed_handover)
        return ReplicaPosition(start, began_ms, parent.record(), self.sequencer.record())

    def begin_within(
        self,
        position: ReplicaPosition,
        sequenced: Iterable[tuple[int, bytes]],
        recent: Iterable[bytes],
    ) -> None:
        """Begin with a position instead of the genesis; see `Replica.begin_within`."""
        if position.start is not None:
            self.begin_at(position.start, ())
        self.sequencer.remember(sequenced)
        self.sequencer.restore(position.tally)
        for wire in recent:
            block = decode_block(wire, self.committee.network)
            if block.epoch == self.committee.epoch:
                self._adopt_certificates(block)
                self.recent.append(block)
        self._build_on(Node.restored(position.tip, self.recent[-1]))

    # Blocks

    def insert(self, block: Block, parent: Node) -> Node:
        """Add a block that passed `check_alone`.

        Errors: `BadBlock`, `NotTheLeader`, `BadReport`.
        """
        node = self._node(block, parent, self.validity.check_on(block, parent))
        if not self.tree.insert(node):
            raise BadBlock("too many uncommitted blocks wait already")
        return node

    def raise_certificates(self, qc: QuorumCertificate, tc: TimeoutCertificate | None) -> None:
        """Remember checked certificates if they are higher than those known."""
        if qc.round > self.safety.high_qc.round:
            self.safety.high_qc = qc
        if tc is not None and tc.round > self.safety.tc_round:
            self.safety.high_tc = tc

    def leader(self, round_: int, parent: Node) -> int:
        """The place of the leader of a round on top of `parent`."""
        return self.committee.leader(round_, parent.settled)

    def links_ahead(self, block: Block) -> list[ReportLink]:
        """The report links between the committed tip and `block`, its own included."""
        node = self.tree.get(block.cid)
        branch = () if node is None else self.tree.branch(node)
        return [link for other in branch if other.block is not None for link in other.block.links]

    def missing(self, ahead: list[ReportLink]) -> list[bytes]:
        """Envelopes in `ahead` that must be, and are not, at hand before a vote."""
        items = dict.fromkeys(chain.from_iterable(link.items for link in ahead))
        absent = list(filterfalse(self._at_hand, items))
        return self.sequencer.non_blank(absent, ahead) if absent else []

    def commit(self, node: Node) -> list[Finalized]:
        """Make `node` and its ancestors final, oldest first.

        Errors: `JournalContradiction` when it does not descend from the committed tip: then a
        third of the power signed two branches, and going on would make it worse. `RootMismatch`
        when it brings another next set than was computed here.
        """
        path = list(self.tree.branch(node))
        if not path:
            raise JournalContradiction(
                f"a block other than the committed one is certified at height {node.height}, so "
                "more than a third of the power contradicted itself; stop all validators and "
                "compare their data"
            )
        finalized = []
        for parent, step in pairwise([self.tree.tip, *reversed(path)]):
            if step.block is not None:
                self._committed_handover = step.block.handover or self._committed_handover
                position = self._position_before(step, parent)
                final = Finalized(step.block, self.sequencer.commit(step.block), position)
                finalized.append(final)
                self.recent.append(step.block)
                if self.reporter is not None:
                    self.reporter.sequenced(final.batch)
        self.tree.commit(node)
        self.links.committed(node.frontier)
        if node.following is not None:
            self.sets.check(node.following)
        return finalized

    def blocks_above(self, height: int) -> Iterator[Block]:
        """The blocks at hand above `height`: committed ones, newest first, and all others."""
        yield from takewhile(lambda block: block.height > height, reversed(self.recent))
        yield from (node.block for node in self.tree if node.block is not None)

    # Starting

    def replay(self, wire: bytes) -> Finalized:
        """Take a committed block from storage, in order of height.

        It was verified before it was stored, so signatures are not checked again.
        Errors: `JournalContradiction` when it does not follow the one before.
        """
        block = decode_block(wire, self.committee.network)
        tip = self.tree.tip
        if block.parent != tip.cid or block.height != tip.height + 1:
            raise JournalContradiction(
                f"stored block {block.height} does not follow block {tip.height}; "
                "move index.db* away, but never journal.db or the keystore, then start the node "
                "again"
            )
        if block.handover is not None and block.epoch > self.committee.epoch:
            self.hand_over(block.handover, tip)
            tip = self.tree.tip
        node = self._trusted_node(block, tip)
        self.tree.insert(node)
        self._adopt_certificates(block)
        (final,) = self.commit(node)
        return final

    def _adopt_certificates(self, stored: Block) -> None:
        self.raise_certificates(stored.qc, stored.tc)
        if stored.checkpoint is not None:
            self.checkpoints.adopt(stored.checkpoint)

    def restore(self, journal: Journal) -> list[Finalized]:
        """Take the journal's entries, after all of storage was replayed; what became final.

        Errors: decoding faults and `ConsensusFault` when they are not this validator's.
        """
        self.reports = [wire for _, wire in sorted(journal.get(REPORT_KIND, {}).items())]
        for _, wire in sorted(journal.get(PROPOSAL_KIND, {}).items()):
            block = decode_block(wire, self.committee.network)
            self.own_proposals[block.epoch, block.round] = wire
        raw = journal.get(SAFETY_KIND, {}).get(SAFETY_KEY)
        if raw is not None:
            self._restore_safety(codec.decode(SafetyState, raw, bytes_max=SAFETY_BYTES_MAX))
        finalized = []
        wires = [wire for _, wire in sorted(journal.get(BLOCK_KIND, {}).items())]
        # If execution is many epochs behind, their proofs are pruned; their first blocks have them.
        carried = (decode_block(wire, self.committee.network).handover for wire in wires)
        handovers = [wire for wire in carried if wire is not None]
        handovers += [wire for _, wire in sorted(journal.get(HANDOVER_KIND, {}).items())]
        raw = journal.get(CERTIFIED_KIND, {}).get(b"")
        certified = None
        if raw is not None:
            certified = codec.decode(QuorumCertificate, raw, bytes_max=CERTIFICATE_BYTES_MAX)
        epoch = 0
        while epoch != self.committee.epoch:
            epoch = self.committee.epoch
            self._restore_blocks(wires)
            if certified is not None and certified.epoch == epoch:
                self.raise_certificates(certified, None)
            finalized += self._restore_handover(handovers)
        self._resume_report()
        return finalized

    def _restore_safety(self, state: SafetyState) -> None:
        """Take what was signed: at once for the current epoch, for a later one when it begins."""
        if state.epoch > self.committee.epoch:
            self._ahead = state
            if self.voice is Voice.SPEAKING:
                self.voice = Voice.BEHIND
        elif state.epoch == self.committee.epoch:
            replayed = self.safety
            self.safety = Safety(state)
            if state.high_qc.round == 0:  # it may be that of a restart that never began
                self.safety.high_qc = self.start
            self.raise_certificates(replayed.high_qc, replayed.high_tc)

    def _restore_blocks(self, wires: list[bytes]) -> None:
        for wire in wires:
            block = decode_block(wire, self.committee.network)
            parent = self.tree.get(block.parent)
            if block.epoch != self.committee.epoch or parent is None:
                continue
            if self.tree.get(block.cid) is None:
                self.tree.insert(self._trusted_node(block, parent))
                self.raise_certificates(block.qc, block.tc)

    def _restore_handover(self, wires: list[bytes]) -> list[Finalized]:
        """Begin the next epoch if the journal holds the proof, and the end block is at hand.

        The newest proof comes first, so a restart overrides the handovers of the epochs it skips.
        """
        epoch = self.committee.epoch
        for wire in reversed(wires):
            proof = restart_in(wire) or decode_handover(wire)
            is_next = proof.begins > epoch if isinstance(proof, Restart) else proof.epoch == epoch
            end = self.tree.get(proof.end)
            if is_next and end is not None:
                return self.hand_over(wire, end)
        return []

    def _resume_report(self) -> None:
        """Go on with the own report after the newest link that may have left."""
        if self.reporter is None or self.own_index is None:
            return
        network, epoch = self.committee.network, self.committee.epoch
        tip = self.tree.tip.frontier[self.own_index]
        self.reporter.resume(tip.sequence, tip.hash)
        for wire in self.reports:
            link = decode_link(wire)
            if link.epoch != epoch:
                continue
            self.reporter.resume(link.sequence, link_hash(network, wire))
            try:
                self.links.add(wire, link)
            except BadReport:
                continue  # far ahead of an index that was lost: peers have it in their blocks

    @property
    def epoch_ends_ms(self) -> int:
        """The block time at which the current epoch is over."""
        lasts_ms = self.committee.epoch_ms(self.genesis.epoch_ms)
        return self.beginning.time_ms + lasts_ms if lasts_ms else ENDLESS_MS

    def _trusted_node(self, block: Block, parent: Node) -> Node:
        return self._node(block, parent, extend(parent.frontier, block, self.committee.network))

    def _node(self, block: Block, parent: Node, frontier: Frontier) -> Node:
        carried = parent.checkpoint_height
        if block.checkpoint is not None:
            carried = block.checkpoint.height
        accused = parent.accused
        if block.evidence:
            accused |= {(item.epoch, item.signer) for item in block.evidence}
        ends = block.time_ms >= self.epoch_ends_ms and not parent.ended
        consecutive = block.round == parent.round + 1
        change = block.change
        return Node(
            cid=block.cid,
            round=block.round,
            height=block.height,
            time_ms=block.time_ms,
            parent=block.parent,
            frontier=frontier,
            checkpoint_height=carried,
            accused=accused,
            dealt=parent.dealt | (block.seed is not None) << block.author,
            standing=self.committee.standing_after(
                parent.standing, parent.settled, parent.round, block
            ),
            settled=parent.standing if consecutive else parent.settled,
            certified=next_window(
                parent.certified, block.qc, parent.height, block.round, block.late
            ),
            following=parent.following if change is None else change.following(),
            ends=ends,
            ended=ends or parent.ended,
            end=block.cid if ends else parent.end,
            block=block,
        )
