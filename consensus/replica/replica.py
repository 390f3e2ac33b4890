"""The replica: one validator's part in the agreement, without I/O (docs/internals/consensus.md).

It reads from top to bottom as an event does: what comes in, what the clock brings, proposals,
votes, timeouts, certificates and what they commit, epochs, and then what runs beside the
agreement: order reports, checkpoints, the set of the next epoch.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from itertools import zip_longest

from outcry.consensus.block import Block, decode_block
from outcry.consensus.certificate import (
    CERTIFICATE_BYTES_MAX,
    TIMEOUT_DOMAIN,
    VOTE_DOMAIN,
    QuorumCertificate,
    Timeout,
    TimeoutCertificate,
    Vote,
    check_quorum,
    check_timeout_certificate,
    sign_timeout,
    sign_vote,
)
from outcry.consensus.checkpoint import CHECKPOINT_BYTES_MAX, CheckpointCertificate, CheckpointVote
from outcry.consensus.committee import Committee, Signer
from outcry.consensus.effects import (
    EPOCH_KIND,
    Announced,
    Answered,
    BlocksWanted,
    Broadcast,
    ChainArrived,
    Effect,
    Entry,
    EnvelopesSeen,
    EpochStarted,
    Event,
    Executed,
    FetchChain,
    FetchEnvelopes,
    Finalized,
    Kind,
    LinkUp,
    MarksArrived,
    Observed,
    Persist,
    Priced,
    Received,
    SeedDealt,
    Send,
    SetComputed,
    SharesCounted,
    Tick,
    WatchBegan,
    WatchEnded,
    certified_entry,
    handover_entry,
)
from outcry.consensus.epoch_start import EpochStart, decode_epoch_start
from outcry.consensus.evidence import Evidence, Slot
from outcry.consensus.faults import (
    BadChain,
    BadHandover,
    ConsensusFault,
    JournalContradiction,
    WrongEpoch,
)
from outcry.consensus.handover import check_handover, decode_handover, make_handover
from outcry.consensus.late import LATE_ROUNDS_MAX
from outcry.consensus.marks import Marks
from outcry.consensus.position import ReplicaPosition
from outcry.consensus.replica.attester import Attester
from outcry.consensus.replica.clocks import Clocks
from outcry.consensus.replica.collectors import EvidencePool, check_distance
from outcry.consensus.replica.marking import Marking
from outcry.consensus.replica.meter import Meter, ReplicaStatistics
from outcry.consensus.replica.missing import MissingBlock
from outcry.consensus.replica.pacemaker import Pacemaker
from outcry.consensus.replica.pauses import Pauses
from outcry.consensus.replica.pending import PendingEffects
from outcry.consensus.replica.proposer import Proposer
from outcry.consensus.replica.quick_timeout import QuickTimeout
from outcry.consensus.replica.recovery import Recovery
from outcry.consensus.replica.rest import WAKE_BYTES_MAX, Rest, Wake
from outcry.consensus.replica.safety import slot_key
from outcry.consensus.replica.state import BLOCK_KIND, PROPOSAL_KIND, Genesis, Journal, ReplicaState
from outcry.consensus.replica.tail import tail_of
from outcry.consensus.replica.tree import Node
from outcry.consensus.report import LINKS_WANTED_BYTES_MAX, LinksWanted, ReportLink, decode_link
from outcry.consensus.restart import check_certified, check_restart, restart_in
from outcry.consensus.set_agreement import SET_VOTE_BYTES_MAX, SetVote
from outcry.consensus.states import Voice
from outcry.consensus.timing import Timing
from outcry.primitives import codec
from outcry.primitives.ipfs.dagcbor import NotDagCbor
from outcry.primitives.validator_set import ValidatorSet

MEETING_PAUSE_MS = 500  # a validator that is behind or ahead is answered at most this often
ORPHANS_PER_AUTHOR_ITEMS_MAX = 8  # proposals whose parents are being fetched; more: oldest dropped
TIMEOUT_BYTES_MAX = 3 * CERTIFICATE_BYTES_MAX
VOTE_BYTES_MAX = 512
LINKS_RESENT_ITEMS_MAX = 128  # own links in one answer to a validator that lacks some
LINKS_WANTED_PAUSE_MS = 100  # an author is not asked again for missing links before this
STORED_BLOCKS_MAX = 128  # stay in memory, since an answer to a peer reads storage before `tail`
NEVER_MS = 2**62  # an observer has nothing of its own to do
DEFAULT_TIMING = Timing()
_EPOCH_BYTES = 8


SENDERS_FAULTS = (ConsensusFault, codec.Malformed, codec.Oversized, NotDagCbor)
"""The faults that `handle` raises for a wrong message; the replica is unharmed."""

CanOpen = Callable[[Block], bool]
"""Whether the seed in a block can be opened, as far as this validator sees."""


def _certified_chain(
    wires: tuple[bytes, ...], high_qc: QuorumCertificate, network: bytes
) -> list[Block]:
    """Decode blocks of which each is certified by the next one, and the last by `high_qc`.

    A node that starts without a journal has no certificate of its newest block. It sends the one
    in that block, which then counts as a proposal.
    Errors: `BadChain`, those of `decode_block`.
    """
    chain = [decode_block(wire, network) for wire in wires]
    certificates = [block.qc for block in chain[1:]]
    if chain and high_qc != chain[-1].qc:
        certificates.append(high_qc)
    if any(block.cid != qc.block for block, qc in zip(chain, certificates, strict=False)):
        raise BadChain("the blocks do not certify each other")
    return chain


def _opens_all(_block: Block) -> bool:
    """The default: seeds are nothing but bytes."""
    return True


class Replica:
    """One node of the network: a validator in every epoch whose set holds its key.

    Without a key, or while its key is not in the set, the node observes. `at_hand(id)` tells
    whether an envelope's bytes are here, `can_open(block)` whether the seed in a block can be
    opened, as far as this validator sees: it votes for no other block.

    Call `replay` for every block that storage holds, `resume` with the journal, then `handle` for
    every event; between events call `handle(Tick(), now)` when `wake_ms()` has come. Of events that
    have come together, `take` each and then handle one `Tick`.

    A handler returns what its message leads to. If the message turns out to be wrong, that is lost;
    what must not be lost, because it was signed, became final or was proved, goes to `_pending`.
    """

    def __init__(
        self,
        genesis: Genesis,
        key: Signer | None,
        at_hand: Callable[[bytes], bool],
        timing: Timing = DEFAULT_TIMING,
        can_open: CanOpen = _opens_all,
    ) -> None:
        self._state = ReplicaState(genesis, key, at_hand)
        self._can_open = can_open
        self._pacemaker = Pacemaker(timing)
        self._evidence = EvidencePool()
        self._proposer = Proposer(self._state, self._evidence, self._pacemaker)
        self._rest = Rest(self._state, self._proposer, self._pacemaker, timing)
        self._quick = QuickTimeout(self._state, self._proposer, self._pacemaker)
        self._clocks = Clocks()
        self._marking = Marking(self._state)
        self._recovery = Recovery(self._state, self._marking, self._clocks)
        self._pending = PendingEffects(self._state, self._evidence)
        self._attester = Attester(self._state, self._pending)
        self._missing = MissingBlock(self._state)
        # Proposals whose parents are missing, and the one whose envelopes are
        self._orphans: dict[bytes, Block] = {}
        self._held: Block | None = None
        self._held_missing: set[bytes] = set()
        # The highest certificate, made from votes, while the next leader has not proposed on it
        self._unforwarded_qc: QuorumCertificate | None = None
        # When others were asked or answered last
        self._meetings = Pauses(MEETING_PAUSE_MS)
        self._links_wanted = Pauses(LINKS_WANTED_PAUSE_MS)
        # For operators
        self._meter = Meter(genesis.committee)
        self._signed = Counter[Slot]()
        self._handlers: Mapping[int, Callable[[bytes, int, int], list[Effect]]] = {
            Kind.PROPOSAL: self._on_proposal,
            Kind.VOTE: self._on_vote,
            Kind.TIMEOUT: self._on_timeout,
            Kind.TIMEOUT_CERTIFICATE: self._on_timeout_certificate,
            Kind.CERTIFICATE: self._on_certificate,
            Kind.HANDOVER: self._on_handover,
            Kind.LINK: self._on_link,
            Kind.LINKS_WANTED: self._on_links_wanted,
            Kind.CHECKPOINT: self._on_checkpoint,
            Kind.SET_VOTE: self._on_set_vote,
            Kind.WAKE: self._on_wake,
        }

    # Starting

    def begin_at(self, start: bytes, sequenced: Iterable[tuple[int, bytes]]) -> int:
        """Begin with an epoch's start from the journal instead of the genesis, before `replay`.

        `sequenced` are (height, id) of the envelopes executed up to it, ascending, at least those
        of the last `SEQUENCED_HEIGHTS_MAX` heights. Returns the height of the start block.
        Errors: `JournalContradiction`.
        """
        try:
            record = decode_epoch_start(start)
        except (codec.Malformed, codec.Oversized) as fault:
            raise JournalContradiction(
                f"the journal holds no valid start of an epoch ({fault.sentence}); move journal.db "
                "and its -wal file away, never put an older copy in its place, and start the node: "
                "it signs from the next epoch on"
            ) from fault
        self._state.begin_at(record, sequenced)
        return record.height

    def begin_within(
        self,
        position: ReplicaPosition,
        sequenced: Iterable[tuple[int, bytes]],
        recent: Iterable[bytes],
    ) -> None:
        """Begin with a position within an epoch, as `begin_at` does with an epoch's start.

        `recent` are up to `RECENT_BLOCKS_MAX` stored blocks that end with the position's tip. The
        replica reads their certificates, and what other validators have signed in them.
        """
        self._state.begin_within(position, sequenced, recent)

    def replay(self, wire: bytes) -> Finalized:
        """Take a committed block from storage, in order of height.

        Errors: `JournalContradiction` if it does not follow the one before.
        """
        return self._state.replay(wire)

    def resume(self, journal: Journal, now_ms: int, voice: Voice = Voice.SPEAKING) -> list[Effect]:
        """Take the journal's entries by kind, and begin.

        ASKING: nothing is signed until `MarksArrived` has shown that a quorum heard nothing that
        the journal lacks. WATCHING: nothing is signed until an epoch has begun after `now_ms`; this
        is for a journal that was imported, or begun anew by a used key. `WatchEnded` reports that
        either is over.
        Errors: `JournalContradiction` if the entries are not this validator's or do not decode.
        """
        self._recovery.begin(voice, now_ms)
        self._attester.restore(journal)
        try:
            self._pending.extend(self._state.restore(journal))
        except (ConsensusFault, codec.Malformed, codec.Oversized) as fault:
            raise JournalContradiction(
                f"the journal does not belong to this validator ({fault.sentence}); start it with "
                "the keystore and the data directory that belong together"
            ) from fault
        self._meter.start_epoch(self._state.committee)
        self._pacemaker.start(now_ms)
        self._repeat_round(now_ms)
        self._pending.extend(self._on_time(now_ms))
        return self._pending.drain()

    def silent_from(self, epoch: int) -> None:
        """Sign nothing that belongs to `epoch` or a later one: this program does not know the rules
        that hold there."""
        self._state.unknown_from = epoch

    def _repeat_round(self, now_ms: int) -> None:
        """Count and broadcast again what the journal has of the current round."""
        state = self._state
        if state.silent:
            return
        vote, timeout = state.safety.last_vote, state.safety.last_timeout
        if timeout is not None and timeout.round == state.safety.round:
            state.timeouts.add(timeout)
            self._rest.finish_round()
            self._pacemaker.gave_up(now_ms)
            self._pending.append(Broadcast(Kind.TIMEOUT, codec.encode(timeout)))
        if vote is not None and vote.round == state.safety.round:
            self._pending.append(Broadcast(Kind.VOTE, codec.encode(vote)))
            with self._pending.counting_own():
                self._count_vote(vote, now_ms)

    # Events

    def handle(self, event: Event, now_ms: int) -> list[Effect]:
        """What follows from `event` at local time `now_ms`. Errors: those of `take`."""
        self.take(event, now_ms)
        self._pending.extend(self._on_time(now_ms))
        return self._pending.drain()

    def take(self, event: Event, now_ms: int) -> bool:
        """Take an event, and leave its effects and what falls due by it to the next `handle`.

        Returns False if there is nothing to leave, and `wake_ms()` has not come nearer: so it is
        with most votes, which complete no certificate.
        Errors: `SENDERS_FAULTS` are the sender's: count them and go on. A `LocalFault` is this
        node's own: stop.
        """
        effects: list[Effect] = []
        match event:
            case Received(Kind.VOTE | Kind.CHECKPOINT):
                high_qc = self._state.safety.high_qc
                self._pending.extend(self._receive(event, now_ms))
                return self._pending.has_effects or self._state.safety.high_qc is not high_qc
            case Received():
                effects = self._receive(event, now_ms)
            case EnvelopesSeen():
                effects = self._on_envelopes(event, now_ms)
            case ChainArrived():
                effects = self._on_chain(event, now_ms)
            case Executed():
                self._rest.due_ms = event.due_ms
                self._forget_blocks(event.height - STORED_BLOCKS_MAX)
                self._attester.executed(event, now_ms)
            case SetComputed():
                self._attester.attest(event)
            case BlocksWanted():
                self._rest.want_blocks()
            case LinkUp(validator):
                effects = self._on_link_up(validator)
            case MarksArrived():
                effects = self._on_marks(event, now_ms)
            case SeedDealt():
                self._proposer.deal(event)
            case Observed() | Answered() | Announced() | Priced() | SharesCounted():
                self._report(event)
            case Tick():
                pass
        self._pending.extend(effects)
        return True

    def _forget_blocks(self, height: int) -> None:
        """Drop the stored blocks up to `height` from memory, and keep the marks in them."""
        recent = self._state.recent
        if recent and recent[0].height <= height:
            self._marking.read_blocks()
        while recent and recent[0].height <= height:
            recent.popleft()

    def _receive(self, message: Received, now_ms: int) -> list[Effect]:
        try:
            handler = self._handlers.get(message.kind)
            if handler is None:
                raise ConsensusFault(f"the agreement has no message of kind {message.kind}")
            return handler(message.payload, message.sender, now_ms)
        except SENDERS_FAULTS as fault:
            self._pending.note_refusal(fault)
            raise

    # Questions

    @property
    def height(self) -> int:
        """The newest committed height."""
        return self._state.tree.tip.height

    @property
    def committee(self) -> Committee:
        """The validators of the current epoch."""
        return self._state.committee

    @property
    def epoch_start(self) -> EpochStart | None:
        """Where the current epoch began, None for the first one."""
        return self._state.epoch_start()

    @property
    def epoch_ends_ms(self) -> int:
        """The block time at which the current epoch is over."""
        return self._state.epoch_ends_ms

    @property
    def sets(self) -> list[ValidatorSet]:
        """The sets of the epoch before and of the current one; none where they never change."""
        return self._state.epochs.sets

    @property
    def place(self) -> int | None:
        """This node's place in the current epoch; None while it is not in the set."""
        return self._state.own_index

    @property
    def is_silent(self) -> bool:
        """Whether it signs nothing at present."""
        return self._state.silent

    @property
    def is_asking(self) -> bool:
        """Whether it signs nothing before `MarksArrived` has shown what it signed."""
        return self._recovery.is_asking

    @property
    def is_answered(self) -> bool:
        """Whether a quorum has said what this validator signed before it was started."""
        return self._recovery.is_answered

    @property
    def is_resting(self) -> bool:
        """Whether this validator expects no block at present."""
        return self._rest.is_resting

    def height_of(self, block: bytes) -> int:
        """The height of a block that is held above the committed tip, or else that of the tip."""
        return self._state.tree.height_of(block)

    def ordered_by(self, envelope: bytes) -> int | None:
        """The committed height, if a batch up to it has held this envelope."""
        return self.height if self._state.sequencer.is_sequenced(envelope) else None

    def marks_of(self, key: bytes) -> Marks:
        """The newest things that the validator with consensus key `key` was heard to sign."""
        return self._marking.of(key)

    @property
    def newest_checkpoint(self) -> CheckpointCertificate | None:
        """The newest state root that two thirds of the power signed."""
        return self._state.checkpoints.newest

    def checkpoint(self, height: int) -> CheckpointCertificate | None:
        """The signatures under the state root at a height, if they were seen lately."""
        return self._state.checkpoints.certificate(height)

    @property
    def evidence(self) -> list[Evidence]:
        """The first proof that was seen against each validator and epoch."""
        return list(self._evidence)

    @property
    def accused(self) -> tuple[int, ...]:
        """Places of validators that evidence in final blocks proves guilty, in this epoch or the
        last."""
        found = set()
        for epoch, signer in self._state.tree.tip.accused:
            keys = self._state.epochs.committee(epoch).keys
            place = self.committee.place_of(keys[signer]) if signer < len(keys) else None
            found |= set() if place is None else {place}
        return tuple(sorted(found))

    def is_linked(self, observation: bytes) -> bool:
        """Whether this is the newest observation that a link of the own report has."""
        reporter = self._state.reporter
        return reporter is not None and reporter.linked_observation == observation

    def statistics(self) -> ReplicaStatistics:
        state = self._state
        newest = state.checkpoints.newest
        sequencer = state.sequencer.statistics()
        round_ = state.safety.round
        parent = state.tree.get(state.safety.high_qc.block)
        passed: frozenset[int] = frozenset()
        if parent is not None:
            passed = state.committee.leaders.passed_over(round_, parent.settled)
        return ReplicaStatistics(
            epoch=state.committee.epoch,
            round=round_,
            height=state.tree.tip.height,
            high_qc_round=state.safety.high_qc.round,
            high_tc_round=state.safety.tc_round,
            last_voted_round=state.safety.last_voted_round,
            one_chain_round=state.safety.one_chain_round,
            leader=None if parent is None else state.leader(round_, parent),
            passed_over=tuple(sorted(passed)),
            silent=state.silent,
            tree_blocks=len(state.tree),
            pending_envelopes=sequencer.pending,
            sequenced=sequencer.sequenced,
            waiting_for_report=0 if state.reporter is None else state.reporter.waiting,
            links_ahead=tuple(state.links.sizes()),
            votes=self._signed[Slot.VOTE],
            proposals=self._signed[Slot.PROPOSAL],
            timeouts=self._signed[Slot.TIMEOUT],
            checkpoint_height=0 if newest is None else newest.height,
            evidence=len(self._evidence),
            accused=len(state.tree.tip.accused),
            refused=dict(self._pending.refused),
            rounds=self._meter.statistics(),
            clock_ahead_ms=self._clocks.ahead_ms(),
        )

    def tail(self, above: int) -> tuple[list[bytes], QuorumCertificate]:
        """Certified blocks above height `above`, ascending, and a certificate for the last.

        A peer that catches up needs them to commit, and storage does not hold them yet: blocks
        that are final but not executed, and those above the committed tip. Right after an epoch's
        end they are the blocks that prove it.
        """
        return tail_of(self._state, above)

    def restart_point(self) -> tuple[bytes, int, tuple[Committee, Committee]]:
        """The committed tip's CID and time, and the two sets that would sign a restart on it."""
        tip = self._state.tree.tip
        return tip.cid, tip.time_ms, self._state.restart_sets(tip)

    # What this validator has signed before it was started

    def _on_marks(self, arrived: MarksArrived, now_ms: int) -> list[Effect]:
        """Begin to sign, or wait for the next epoch.

        From: validators that were asked; they can delay this one by an epoch, and no more.
        Checks: that their places are those of this epoch; that the journal has what they heard;
            that the vault has no block that this validator lacks.
        Effects: at a quorum, signs from now on. If the journal lacks something, it watches.
        Source: docs/internals/consensus.md, Journal recovery.
        """
        epoch, effects = self._state.committee.epoch, list[Effect]()
        if arrived.epoch != epoch:
            return []  # they are asked again
        for place, marks in arrived.answers:
            if marks is not None and marks.epoch > epoch:
                effects += self._meet_epoch(marks.epoch, place, now_ms)
        match self._recovery.conclude(arrived):
            case WatchBegan() as began:
                effects.append(began)
            case WatchEnded() as ended:
                self._pending.append(ended)
                self._rest.stay_awake()
                self._pacemaker.start(now_ms)
                self._repeat_round(now_ms)
        return effects

    # The clock

    def slow_down(self, pause_ms: int, *, is_occupied: bool = False) -> None:
        """Leave so much more time between two blocks, until the next call: this node is short of
        it. There is no pause while more envelopes have their places than one batch holds. If the
        node `is_occupied` with its own work, it keeps to pairs."""
        self._pacemaker.is_occupied = is_occupied
        self._pacemaker.pause_ms = min(pause_ms, self._pacemaker.pause_ms_max)

    def wake_ms(self) -> int:
        """The local time at which to call `handle(Tick(), now)` at the latest."""
        state = self._state
        if state.identity is None:
            return NEVER_MS
        if self.is_resting:
            return min(self._rest.until_ms, self._attester.due_ms)
        times = [self._link_due_ms(), self._pacemaker.timeout_due_ms, self._rest.notice_due_ms]
        times += self._quick.wake_ms, self._attester.due_ms
        if self._pending.has_unsaid:
            times.append(self._pacemaker.link_due_ms)
        if self._missing.is_wanted:
            times.append(self._missing.due_ms)
        parent = self._proposer.turn()
        if parent is not None:
            times.append(self._proposal_due_ms(parent))
        if min(times) > self._pacemaker.forward_earliest_ms:
            times.append(self._forward_due_ms())
        return min(times)

    def _on_time(self, now_ms: int) -> list[Effect]:
        """Everything that is due at `now_ms`: a link, a proposal, leaving the round."""
        self._attester.retry()
        if self._state.identity is None:
            return []
        self._attester.end_burst(now_ms)
        effects = self._rest.update(now_ms)
        if self.is_resting:
            self._pending.say_along()
            return []
        if now_ms >= self._link_due_ms():
            effects += self._make_link(now_ms)
        if self._pending.has_unsaid and now_ms >= self._pacemaker.link_due_ms:
            self._pending.say_along()
        parent = self._proposer.turn()
        if parent is not None and now_ms >= self._proposal_due_ms(parent):
            effects += self._propose(now_ms)
        if now_ms >= self._pacemaker.forward_earliest_ms and now_ms >= self._forward_due_ms():
            effects += self._forward_qc()
        if self._quick.expires(now_ms):
            effects += self._give_up(now_ms)
        if now_ms >= self._pacemaker.timeout_due_ms:
            effects += self._leave_round(now_ms)
        if self._missing.is_wanted and now_ms >= self._missing.due_ms:
            effects += self._missing.ask(now_ms)
        return effects

    def _on_wake(self, payload: bytes, sender: int, now_ms: int) -> list[Effect]:
        """Expect a block, because another validator does.

        From: any validator; it can keep the network at its idle pace, and no more.
        Checks: shape, epoch.
        Effects: ends a rest, and then tells all others: the sender may have left out the leader.
        Errors: `Malformed`, `Oversized`.
        Source: docs/internals/consensus.md, Rest.
        """
        wake = codec.decode(Wake, payload, bytes_max=WAKE_BYTES_MAX)
        if wake.epoch != self._state.committee.epoch:
            return self._meet_epoch(wake.epoch, sender, now_ms)
        self._rest.hear_wake(wake)
        return []

    def _link_due_ms(self) -> int:
        if self._has_news:
            return self._pacemaker.link_due_ms
        return self._pacemaker.idle_link_due_ms

    @property
    def _has_news(self) -> bool:
        """Whether the next link of the own report would say anything but the time."""
        reporter = self._state.reporter
        return reporter is not None and reporter.has_content

    # Proposing

    def _proposal_due_ms(self, parent: Node) -> int:
        return self._rest.proposal_due_ms(parent, self._usual_proposal_ms(parent))

    def _usual_proposal_ms(self, parent: Node) -> int:
        """At once if there is something to finish, or a quorum reports something to order; soon if
        anybody does; else after an idle interval."""
        if self._state.sequencer.has_queue:
            return self._pacemaker.unpaused_ms
        if self._pacemaker.is_after_gap and (news := self._proposer.news_on(parent)):
            is_gathered = self._state.committee.is_quorum(news)
            return self._pacemaker.unpaused_ms if is_gathered else self._pacemaker.gathered_ms
        if self._proposer.has_work_on(parent):
            return self._pacemaker.lingered_ms
        news = self._proposer.news_on(parent)
        if self._state.committee.is_quorum(news):
            return self._pacemaker.proposal_due_ms
        return self._pacemaker.gathered_ms if news else self._pacemaker.idle_proposal_due_ms

    def _propose(self, now_ms: int) -> list[Effect]:
        """Make the block of this round, or repeat the one made before a restart."""
        state, identity = self._state, self._state.identity
        safety = state.safety
        parent = state.tree.get(safety.high_qc.block)
        if parent is None or identity is None:
            return []
        self._report_along(now_ms)
        self._proposer.take_turn()
        made_before = state.own_proposals.get((state.committee.epoch, safety.round))
        if made_before is not None:
            block = decode_block(made_before, state.committee.network)
            return [Broadcast(Kind.PROPOSAL, block.wire), *self._take_own(block, now_ms)]
        made = self._pending.signed_by(lambda: self._proposer.make_block(identity, parent))
        if made is None:
            return []
        block = made
        self._signed[Slot.PROPOSAL] += 1
        slot = slot_key(state.committee.epoch, block.round)
        entries = (Entry(PROPOSAL_KIND, slot, block.wire),)
        self._pending.say(entries, Broadcast(Kind.PROPOSAL, block.wire))
        return self._take_own(block, now_ms)

    def _take_own(self, block: Block, now_ms: int) -> list[Effect]:
        """Treat the own proposal as all other validators will."""
        self._pacemaker.proposed(now_ms)
        parent = self._state.tree.get(block.parent)
        if parent is None:
            return []
        if self._state.tree.get(block.cid) is None:
            self._state.insert(block, parent)
            self._keep(block)
        self._state.proposals.note(block)
        self._meter.proposed(block.round, now_ms)
        return self._consider(block, now_ms)

    # Proposals of others

    def _on_proposal(self, payload: bytes, sender: int, now_ms: int) -> list[Effect]:
        """Consider a leader's block.

        From: any validator; a block is signed by its author, whichever peer passes it on.
        Checks: shape, author, signature, certificates, report links, time (`Validity`).
        Effects: adopts its certificates; votes, or fetches what is missing first.
        Errors: `BadBlock`, `NotTheLeader`, `BadCertificate`, `BadReport`, `BadVoteSignature`.
        Source: Jolteon, figure 2; docs/internals/consensus.md, The rules.
        """
        block = decode_block(payload, self._state.committee.network)
        if block.height <= self._state.tree.tip.height:
            return []
        if block.epoch != self._state.committee.epoch:
            return self._on_other_epoch(block, sender, now_ms)
        if self._state.tree.get(block.cid) is not None:
            return self._vote_again(block, now_ms)
        if block.cid in self._orphans:
            return []
        self._check(block)
        self._marking.proposed(block)
        if not self._has_overtaken(block):
            self._adopt(block.qc, now_ms)
        self._adopt_timeout(block.tc, now_ms)
        if block.epoch != self._state.committee.epoch:
            return []
        certified = block.cid == self._state.safety.high_qc.block
        if block.round < self._state.safety.round and not certified:
            return []  # nobody votes for it any more
        if not certified:
            self._state.proposals.check(block)
        parent = self._state.tree.get(block.parent)
        if parent is None:
            self._keep_orphan(block)
            return [FetchChain(sender, self._state.tree.tip.height)]
        self._insert(block, parent)
        self._pacemaker.proposed(now_ms)
        self._meter.proposed(block.round, now_ms)
        self._attester.take_checkpoint(block)
        self._commit_by(self._state.safety.high_qc, now_ms)
        return self._consider(block, now_ms) + self._retry_orphans(now_ms)

    def _has_overtaken(self, block: Block) -> bool:
        """Whether a block has come before its parent of the current round, as the second of a pair
        easily does. Its certificate then waits with it, or the parent would get no vote."""
        state = self._state
        is_next = block.tc is None and block.qc.round == state.safety.round
        return is_next and state.tree.get(block.parent) is None

    def _on_other_epoch(self, block: Block, sender: int, now_ms: int) -> list[Effect]:
        """A block of the next epoch may bring the proof that this one is over."""
        effects = self._meet_epoch(block.epoch, sender, now_ms)
        if block.epoch != self._state.committee.epoch + 1 or block.handover is None:
            return effects
        end = self._state.tree.get(block.parent)
        if end is None or not end.ends:
            return effects
        self._take_handover(block.handover, end, now_ms)
        return effects + self._on_proposal(block.wire, sender, now_ms)

    def _check(self, block: Block) -> None:
        """Check a block by itself, and note contradictions that it shows.

        Errors: those of `Validity.check_alone`.
        """
        self._state.validity.check_alone(block)
        for fault in self._state.links.contradictions(block):
            self._pending.note_evidence(fault.evidence)

    def _insert(self, block: Block, parent: Node) -> None:
        """Take a block that passed `check_alone` into the tree.

        Errors: those of `ReplicaState.insert`; `DoppelgangerSeen`.
        """
        self._state.insert(block, parent)
        self._keep(block)
        self._recovery.look(block, parent)

    def _keep(self, block: Block) -> None:
        """Make a block of the tree durable: after a blackout of all validators, the voters of a
        certified block must still have it, and all of its ancestors."""
        key = slot_key(block.epoch, block.round) + block.cid
        self._pending.append(Persist((Entry(BLOCK_KIND, key, block.wire),)))

    def _keep_orphan(self, block: Block) -> None:
        """Keep a proposal until its parent comes."""
        own = [cid for cid, other in self._orphans.items() if other.author == block.author]
        for cid in own[: len(own) - ORPHANS_PER_AUTHOR_ITEMS_MAX + 1]:
            del self._orphans[cid]
        self._orphans[block.cid] = block

    def _retry_orphans(self, now_ms: int) -> list[Effect]:
        """Take proposals whose parents have come, the lowest first; forget those out of date."""
        effects: list[Effect] = []
        for block in sorted(self._orphans.values(), key=lambda block: block.height):
            parent: Node | None = self._state.tree.get(block.parent)
            current = block.epoch == self._state.committee.epoch
            stale = not current or block.height <= self._state.tree.tip.height
            if parent is None and not stale:
                continue
            self._orphans.pop(block.cid, None)
            if stale or parent is None or self._state.tree.get(block.cid) is not None:
                continue
            try:
                self._insert(block, parent)
            except SENDERS_FAULTS as fault:
                self._pending.note_refusal(fault)  # its author's: not that of the message at hand
                continue
            self._attester.take_checkpoint(block)
            self._adopt(block.qc, now_ms)
            self._commit_by(self._state.safety.high_qc, now_ms)
            effects += self._consider(block, now_ms)
        return effects

    # Votes

    def _consider(self, block: Block, now_ms: int) -> list[Effect]:
        """Vote for a valid block of the current round if the rules and the envelopes allow."""
        state, identity = self._state, self._state.identity
        self._report_along(now_ms)
        if identity is None or block.round != state.safety.round:
            return []
        self._rest.finish_round()
        self._quick.proposed(now_ms)
        self._unforwarded_qc = None
        if state.tree.get(block.cid) is None or not state.safety.may_vote(block):
            return []
        if block.seed is not None and not self._can_open(block):
            return []
        ahead = state.links_ahead(block)
        missing = state.missing(ahead)
        if missing:
            self._held, self._held_missing = block, set(missing)
            reporters = state.sequencer.reporters(missing, ahead)
            return [FetchEnvelopes(tuple(missing), tuple(sorted(reporters - {identity.index})))]
        self._held = None
        committee = state.committee
        wanted = committee.network, committee.epoch, block.round, block.cid, identity.index
        vote = self._pending.signed_by(lambda: sign_vote(identity.key, *wanted))
        if vote is None:
            return []
        state.safety.voted(vote, block.qc.round)
        self._signed[Slot.VOTE] += 1
        self._pending.say(self._vote_entries(vote), Broadcast(Kind.VOTE, codec.encode(vote)))
        node = state.tree.get(block.cid)
        if node is not None and self._proposer.is_followed(node):
            self._pacemaker.will_vote(now_ms)
        with self._pending.counting_own():
            return self._count_vote(vote, now_ms)
        return []

    def _vote_again(self, block: Block, now_ms: int) -> list[Effect]:
        """Repeat the vote for a proposal that came a second time: it may have been lost. Without a
        vote, the block waited for envelopes when this process was restarted."""
        vote = self._state.safety.last_vote
        if vote is None or vote.block != block.cid:
            return self._consider(block, now_ms)
        if vote.round != self._state.safety.round:
            return []
        self._pending.say(self._vote_entries(vote), Broadcast(Kind.VOTE, codec.encode(vote)))
        return []

    def _vote_entries(self, vote: Vote) -> tuple[Entry, ...]:
        """What is durable before a vote leaves; the block became so when it was taken."""
        slot = slot_key(vote.epoch, vote.round)
        return (Entry("vote", slot, vote.block), self._state.safety.entry())

    def _on_vote(self, payload: bytes, sender: int, now_ms: int) -> list[Effect]:
        """Count a validator's vote.

        From: any validator of the epoch, once per round.
        Checks: epoch, distance of the round, that the voter is in the set, signature.
        Effects: at a quorum, forms the certificate, commits by it, enters the next round. One
            that comes after the certificate is kept for the blocks to come.
        Errors: `RoundTooFar`, `UnknownValidator`, `BadVoteSignature`, `Equivocation` (evidence).
        Source: Jolteon, figure 2; docs/internals/consensus.md, The rules.
        """
        vote = codec.decode(Vote, payload, bytes_max=VOTE_BYTES_MAX)
        safety = self._state.safety
        if vote.epoch != self._state.committee.epoch:
            return self._meet_epoch(vote.epoch, sender, now_ms)
        check_distance(vote.round, safety.round)
        self._state.committee.power(vote.voter)
        if vote.voter == sender:
            self._meter.heard(sender, vote.round)
            self._marking.voted(vote)
            self._pacemaker.patience.heard_vote(sender, vote.round, now_ms)
        first = self._state.votes.of(vote.round, vote.voter)
        is_late = vote.round <= safety.high_qc.round
        if first == vote:
            return []
        if is_late and (first is None or first.block == vote.block):
            if vote.voter == sender and vote.round + LATE_ROUNDS_MAX >= safety.round:
                self._state.votes.keep_late(vote)
            return []
        self._state.committee.check(vote.voter, VOTE_DOMAIN, vote.body(), vote.signature)
        return self._count_vote(vote, now_ms)

    def _count_vote(self, vote: Vote, now_ms: int) -> list[Effect]:
        certificate = self._state.votes.add(vote)
        if certificate is None:
            return []
        self._adopt(certificate, now_ms)
        if certificate == self._state.safety.high_qc:
            self._unforwarded_qc = certificate
        return []

    def _forward_due_ms(self) -> int:
        """When to send the next leader the certificate made from votes: it does not propose, so it
        may not have seen them all."""
        node = (
            None
            if self._unforwarded_qc is None
            else self._state.tree.get(self._unforwarded_qc.block)
        )
        if node is None:
            return NEVER_MS
        return self._pacemaker.forward_due_ms(self._proposal_due_ms(node))

    def _forward_qc(self) -> list[Effect]:
        state, qc = self._state, self._unforwarded_qc
        self._unforwarded_qc = None
        node = None if qc is None else state.tree.get(qc.block)
        leader = None if node is None else state.leader(state.safety.round, node)
        if qc is None or leader in (None, state.own_index):
            return []
        return [Send(leader, Kind.CERTIFICATE, codec.encode(qc))]

    # Timeouts

    def _leave_round(self, now_ms: int) -> list[Effect]:
        """Give the round up, or repeat the timeout, which may have been lost."""
        last = self._state.safety.last_timeout
        if self._pacemaker.has_given_up and last is not None:
            self._pacemaker.gave_up(now_ms)
            return [Broadcast(Kind.TIMEOUT, codec.encode(last))]
        effects = self._give_up(now_ms)
        if not self._pacemaker.has_given_up:
            self._pacemaker.enter(now_ms)  # not allowed to: look again after the same patience
        return effects

    def _give_up(self, now_ms: int) -> list[Effect]:
        """Sign and broadcast a timeout for the current round, if the rule allows one."""
        state, identity = self._state, self._state.identity
        if identity is None or not state.safety.may_time_out(state.safety.round):
            return []
        safety = state.safety
        wanted = safety.round, safety.high_qc, safety.high_tc, identity.index
        network = state.committee.network
        timeout = self._pending.signed_by(lambda: sign_timeout(identity.key, network, *wanted))
        if timeout is None:
            return []
        state.raise_certificates(timeout.high_qc, timeout.high_tc)  # if it was signed before
        safety.timed_out(timeout)
        self._pacemaker.gave_up(now_ms)
        self._signed[Slot.TIMEOUT] += 1
        wire = codec.encode(timeout)
        slot = slot_key(state.committee.epoch, timeout.round)
        entries = (Entry("timeout", slot, wire), safety.entry())
        self._pending.say(entries, Broadcast(Kind.TIMEOUT, wire))
        with self._pending.counting_own():
            return self._count_timeout(timeout, now_ms)
        return []

    def _on_timeout(self, payload: bytes, sender: int, now_ms: int) -> list[Effect]:
        """Count a validator's wish to leave a round.

        From: any validator of the epoch, once per round.
        Checks: epoch, distance, signature, the certificates that it carries.
        Effects: adopts higher certificates; joins if more than a third of the power, and so an
            honest validator, gave up; at a quorum forms and broadcasts the timeout certificate.
        Errors: `RoundTooFar`, `BadVoteSignature`, `BadCertificate`, `Equivocation`.
        Source: Jolteon, section 4.2; docs/internals/consensus.md, The rules.
        """
        timeout = codec.decode(Timeout, payload, bytes_max=TIMEOUT_BYTES_MAX)
        state = self._state
        if timeout.epoch != state.committee.epoch:
            return self._meet_epoch(timeout.epoch, sender, now_ms)
        if timeout.voter == sender:
            self._marking.gave_up(timeout)
        if timeout.round < state.safety.round and not state.timeouts.is_denied(timeout):
            return self._lead_out(timeout, sender, now_ms)
        if state.timeouts.knows(timeout):
            return []
        check_distance(timeout.round, state.safety.round)
        state.committee.check(timeout.voter, TIMEOUT_DOMAIN, timeout.body(), timeout.signature)
        known = state.votes.knows
        start = state.beginning.cid
        check_quorum(timeout.high_qc, state.committee, start, known)
        if timeout.high_tc is not None and timeout.high_tc.round > state.safety.tc_round:
            check_timeout_certificate(timeout.high_tc, state.committee, start, known)
            self._adopt_timeout(timeout.high_tc, now_ms)
        self._adopt(timeout.high_qc, now_ms)
        if timeout.epoch != state.committee.epoch:
            return []
        return self._count_timeout(timeout, now_ms)

    def _lead_out(self, timeout: Timeout, sender: int, now_ms: int) -> list[Effect]:
        """Answer a timeout for a round that is over with the certificate that ended it."""
        high_qc = self._state.safety.high_qc
        if timeout.high_qc.round >= high_qc.round or not self._meetings.permits(sender, now_ms):
            return []
        return [Send(sender, Kind.CERTIFICATE, codec.encode(high_qc))]

    def _count_timeout(self, timeout: Timeout, now_ms: int) -> list[Effect]:
        state = self._state
        power = state.timeouts.add(timeout)
        if timeout.round != state.safety.round:
            return []
        self._rest.finish_round()
        if not state.committee.is_quorum(power):
            joins = state.committee.has_honest(power) and not self._pacemaker.has_given_up
            return self._give_up(now_ms) if joins else []
        certificate = state.timeouts.certificate(timeout.round)
        self._adopt_timeout(certificate, now_ms)
        return [Broadcast(Kind.TIMEOUT_CERTIFICATE, codec.encode(certificate))]

    def _on_timeout_certificate(self, payload: bytes, sender: int, now_ms: int) -> list[Effect]:
        """Follow the others out of a round.

        From: any validator; the certificate proves itself.
        Checks: epoch, quorum, signatures, its quorum certificate.
        Effects: adopts it and enters the next round.
        Errors: `BadCertificate`, `BadVoteSignature`.
        Source: Jolteon, section 4.2; docs/internals/consensus.md, The rules.
        """
        certificate = codec.decode(TimeoutCertificate, payload, bytes_max=2 * CERTIFICATE_BYTES_MAX)
        state = self._state
        if certificate.epoch != state.committee.epoch:
            return self._meet_epoch(certificate.epoch, sender, now_ms)
        if certificate.round <= state.safety.tc_round:
            return []
        check_timeout_certificate(
            certificate, state.committee, state.beginning.cid, state.votes.knows
        )
        self._adopt_timeout(certificate, now_ms)
        return []

    # Certificates, and what they commit

    def _on_certificate(self, payload: bytes, sender: int, now_ms: int) -> list[Effect]:
        """Learn a quorum certificate that votes alone did not bring here.

        From: a validator that completed it, or that heard this one give up its round.
        Checks: epoch, quorum, signatures.
        Effects: adopts it.
        Errors: `BadCertificate`, `BadVoteSignature`, `UnknownValidator`.
        Source: a leader that shows its vote to one validator only must not stall the next.
        """
        qc = codec.decode(QuorumCertificate, payload, bytes_max=CERTIFICATE_BYTES_MAX)
        state = self._state
        if qc.epoch != state.committee.epoch:
            return self._meet_epoch(qc.epoch, sender, now_ms)
        if qc.round <= state.safety.high_qc.round:
            return []
        check_quorum(qc, state.committee, state.beginning.cid, state.votes.knows)
        self._adopt(qc, now_ms)
        return []

    def _adopt(self, qc: QuorumCertificate, now_ms: int) -> None:
        """Take a checked quorum certificate: note contradictions of its signers, enter the round
        after it, commit what it makes final. One of an epoch that is over has done all that."""
        state = self._state
        if qc.epoch != state.committee.epoch:
            return
        for fault in state.votes.learn(qc):
            self._pending.note_evidence(fault.evidence)
        if qc.round <= state.safety.high_qc.round:
            return
        self._marking.certified(qc)
        before = state.safety.round
        state.safety.high_qc = qc
        if state.identity is None:  # no vote makes it durable, and a joint restart needs it
            self._pending.append(Persist((certified_entry(qc),)))
        self._meter.certified(qc, now_ms)
        if state.safety.round > before:
            self._pacemaker.succeeded()
            self._quick.certified(qc.round, now_ms)
            self._enter(now_ms)
        self._commit_by(qc, now_ms)
        node = state.tree.get(qc.block)
        if node and not self._proposer.is_followed(node):
            self._pacemaker.will_not_vote()

    def _adopt_timeout(self, tc: TimeoutCertificate | None, now_ms: int) -> None:
        """Take a checked timeout certificate. It is durable at once: otherwise a restart of all
        validators would lose the round that they had agreed to leave."""
        state = self._state
        if tc is None or tc.epoch != state.committee.epoch:
            return
        for fault in state.timeouts.learn(tc):
            self._pending.note_evidence(fault.evidence)
        if tc.round <= state.safety.tc_round:
            return
        self._adopt(tc.high_qc, now_ms)
        if tc.epoch != state.committee.epoch:
            return
        before = state.safety.round
        state.safety.high_tc = tc
        if state.safety.round > before:
            self._pacemaker.failed()
            self._meter.timed_out()
            self._enter(now_ms)
        if not state.silent:
            self._pending.append(Persist((state.safety.entry(),)))

    def _enter(self, now_ms: int) -> None:
        """Begin the round after the highest certificate."""
        state = self._state
        round_ = state.safety.round
        self._pacemaker.advance(round_, now_ms)
        self._quick.enter()
        self._held = self._unforwarded_qc = None
        for collector in (state.proposals, state.votes, state.timeouts):
            collector.forget_below(round_)

    def _commit_by(self, qc: QuorumCertificate, now_ms: int) -> None:
        """Commit what a certificate makes final, also if the message that brought it turns out to
        be wrong in another respect."""
        node = self._state.tree.committable(qc)
        if node is None:
            return
        if not node.ended:
            self._pending.extend(self._state.commit(node))
            return
        child = self._state.tree.get(qc.block)
        if child is not None:
            self._end_epoch(child, qc, now_ms)

    # Catching up

    def _on_chain(self, arrived: ChainArrived, now_ms: int) -> list[Effect]:
        """Take blocks that were missing.

        From: a peer asked by `FetchChain`, not trusted.
        Checks: each block as a proposal is checked, each on the one before, and certified by
            the next one or by `high_qc`.
        Effects: commits by the two-chain rule; votes for a block of the current round.
        Errors: `BadChain` and those of a proposal; blocks before the wrong one are kept.
        Source: docs/internals/consensus.md, The rules.
        """
        state, high_qc = self._state, arrived.high_qc
        newest = None
        chain = _certified_chain(arrived.blocks, high_qc, state.committee.network)
        for block, child in zip_longest(chain, chain[1:]):
            if block.height <= state.tree.tip.height or state.tree.get(block.cid) is not None:
                continue
            if block.epoch > state.committee.epoch:
                self._follow_into(block, child or high_qc, now_ms)
            if block.epoch < state.committee.epoch:
                continue  # what followed the end block of an epoch that is over
            self._check(block)
            parent = state.tree.get(block.parent)
            if parent is None:
                raise BadChain(f"block {block.height} does not follow any known block")
            self._insert(block, parent)
            newest = block
            self._attester.take_checkpoint(block)
            self._adopt(block.qc, now_ms)
            self._commit_by(block.qc, now_ms)
            self._adopt_timeout(block.tc, now_ms)
        if high_qc.epoch == state.committee.epoch:
            check_quorum(high_qc, state.committee, state.beginning.cid, state.votes.knows)
            self._adopt(high_qc, now_ms)
            self._commit_by(state.safety.high_qc, now_ms)
        effects = self._retry_orphans(now_ms)
        if newest is None:
            return effects
        if not arrived.more:
            for block in chain[-2:]:  # the last one before a rest has no links
                self._hear_clocks(block, now_ms)
        return effects + self._consider(newest, now_ms)

    def _follow_into(self, block: Block, above: Block | QuorumCertificate, now_ms: int) -> None:
        """Begin the epoch of `block` if it is the first one there; `above` certifies it.

        A restart counts only once a quorum has voted in its epoch: its signers may have replaced it
        by a later one.
        Errors: those of `_take_handover`, `check_restart` and `check_certified`.
        """
        state, proof = self._state, block.handover
        end, restart = state.tree.get(block.parent), restart_in(proof)
        if end is None or proof is None:
            return
        if restart is not None:
            sets = state.restart_sets(end)
            check_restart(restart, end.cid, block.epoch, sets)
            check_certified(block, above, sets[1].staying(block.epoch))
            self._begin_epoch(proof, end, now_ms)
        elif block.epoch == state.committee.epoch + 1:
            self._take_handover(proof, end, now_ms)

    def _hear_clocks(self, block: Block, now_ms: int) -> None:
        """Compare clocks by a block that is new: who is no validator hears no links of its own."""
        for link in block.links:
            if link.author != self._state.own_index:
                self._hear_clock(link, now_ms)

    def _hear_clock(self, link: ReportLink, now_ms: int) -> None:
        """A fetched block may be of another epoch, and name a place that no longer exists."""
        committee = self._state.committee
        weight = committee.influence(link.author) if link.author < len(committee) else 0
        self._clocks.said(link.author, link.time_ms, now_ms, weight)

    # Epochs

    def _end_epoch(self, child: Node, qc: QuorumCertificate, now_ms: int) -> None:
        """Begin the next epoch: by `qc`, the certificate of `child`, the end block is final."""
        tree = self._state.tree
        end = next((step for step in (*tree.branch(child), tree.tip) if step.ends), None)
        if end is not None and child.block is not None:
            self._begin_epoch(make_handover(child.block, qc), end, now_ms)

    def _on_handover(self, payload: bytes, sender: int, now_ms: int) -> list[Effect]:
        """Learn that the epoch is over.

        From: a validator that is in the next one.
        Checks: that its blocks and certificates make the end block final.
        Effects: commits up to the end block and begins the next epoch.
        Errors: `BadHandover`, those of a block and of a certificate.
        Source: docs/internals/consensus.md, Epochs.
        """
        handover = decode_handover(payload)
        state = self._state
        if handover.epoch != state.committee.epoch:
            return self._meet_epoch(handover.epoch + 1, sender, now_ms)
        end = state.tree.get(handover.end)
        if end is None:
            return self._meet_epoch(handover.epoch + 1, sender, now_ms)
        self._take_handover(payload, end, now_ms)
        return self._retry_orphans(now_ms)

    def _take_handover(self, wire: bytes, end: Node, now_ms: int) -> None:
        """Check a proof that the epoch is over with `end`, and begin the next one."""
        state = self._state
        handover = decode_handover(wire)
        if not end.ends:
            raise BadHandover(f"block {end.height} does not end epoch {state.committee.epoch}")
        check_handover(handover, end.cid, state.committee, state.votes.knows)
        self._begin_epoch(wire, end, now_ms)

    def _begin_epoch(self, handover: bytes, end: Node, now_ms: int) -> None:
        """Commit up to the end block and start on it, at round 1, with nothing signed."""
        state = self._state
        over = state.committee.epoch
        self._pending.extend(state.hand_over(handover, end))
        if ended := self._recovery.begin_epoch(end.time_ms):
            self._pending.append(ended)
        self._pending.append(Persist(self._begun(handover)))
        self._pending.append(EpochStarted(state.committee.epoch, end.height, state.committee.set))
        self._orphans = {c: b for c, b in self._orphans.items() if b.epoch > over}
        self._held = None
        self._links_wanted.clear()
        self._meter.start_epoch(state.committee)
        self._marking.start_epoch()
        self._proposer.start_epoch()
        self._rest.start_epoch()
        self._quick.enter()
        self._pacemaker.start(now_ms)
        self._repeat_round(now_ms)

    def _begun(self, handover: bytes) -> tuple[Entry, ...]:
        """What must be durable before anything is signed in the epoch that has begun."""
        state = self._state
        entries = [handover_entry(state.committee.epoch, handover)]
        start = state.epoch_start()
        if start is not None:
            key = start.epoch.to_bytes(_EPOCH_BYTES, "big")
            entries.append(Entry(EPOCH_KIND, key, codec.encode(start)))
        if not state.silent:  # otherwise the journal's own state stays
            entries.append(state.safety.entry())
        return tuple(entries)

    def _meet_epoch(self, epoch: int, sender: int, now_ms: int) -> list[Effect]:
        """Answer a message of another epoch: if its sender is behind, with the proof that the epoch
        is over; if this validator is behind, by asking for the chain."""
        if not self._meetings.permits(sender, now_ms):
            return []
        if epoch > self._state.committee.epoch:
            return [FetchChain(sender, self._state.tree.tip.height)]
        handover = self._state.beginning.handover
        if handover is None or restart_in(handover) is not None:  # see `_follow_into`
            return []
        return [Send(sender, Kind.HANDOVER, handover)]

    # Reports

    def _on_envelopes(self, seen: EnvelopesSeen, now_ms: int) -> list[Effect]:
        """Report envelopes that were not sequenced before; a vote may have waited for one."""
        state, ids = self._state, seen.ids
        self._rest.stay_awake()
        if state.reporter is not None:
            known = state.sequencer.is_sequenced
            fresh = tuple(item for item in ids if item not in seen.later and not known(item))
            state.reporter.see(fresh, seen.shut)
        if self._held is None:
            return []
        self._held_missing.difference_update(ids)
        return [] if self._held_missing else self._consider(self._held, now_ms)

    def _report(self, event: Observed | Answered | Announced | Priced | SharesCounted) -> None:
        """Keep what the next links of the own report say besides envelopes."""
        reporter = self._state.reporter
        if reporter is None:
            return
        match event:
            case Observed(observation):
                reporter.observe(observation)
            case Answered(epoch, answer):
                reporter.answer(epoch, answer)
            case Announced(epoch, announcement):
                reporter.announce(epoch, announcement)
            case Priced(report, until_ms):
                reporter.price(report, until_ms)
            case SharesCounted(epoch, gave, withheld):
                reporter.witness(epoch, gave, withheld)

    def _report_along(self, now_ms: int) -> None:
        """Make the next link with a proposal or a vote, and before it: the next leader needs both,
        and they are one flush and one frame."""
        rides = self._has_news and self._pacemaker.may_ride
        if rides or now_ms >= self._pacemaker.idle_ride_due_ms:
            self._pending.extend(self._make_link(now_ms))

    def _make_link(self, now_ms: int) -> list[Effect]:
        """Sign the next link of the own report, unless too many wait to be committed."""
        state = self._state
        self._pacemaker.reported(now_ms)
        if state.reporter is None or state.identity is None:
            return []
        index, following = state.identity.index, state.reporter.sequence + 1
        if not (state.links.has_room(index) and state.links.reaches(index, following)):
            return []
        reporter = state.reporter
        made = self._pending.signed_by(lambda: reporter.make(index, now_ms))
        if made is None:
            return []
        entry, wire = made
        self._pending.say((entry,), Broadcast(Kind.LINK, wire))
        link = decode_link(wire)
        self._rest.hear_link(link, now_ms)
        if self._proposer.is_news(link):
            self._pacemaker.reported_news(now_ms)
            self._quick.heard_news()
        with self._pending.counting_own():
            state.links.add(wire, link)
        return []

    def _on_link(self, payload: bytes, sender: int, now_ms: int) -> list[Effect]:
        """Keep a report link for the blocks to come.

        From: its author, or a validator that passes it on.
        Checks: epoch, signature, distance.
        Effects: asks the author for links that are missing below it.
        Errors: `BadVoteSignature`, `BadReport`, `Equivocation` (with evidence).
        Source: docs/internals/consensus.md, The setting.
        """
        link = decode_link(payload)
        if link.epoch != self._state.committee.epoch:
            return self._meet_epoch(link.epoch, sender, now_ms)
        if not self._state.links.add(payload, link) or link.author != sender:
            return []
        if self._proposer.is_news(link):
            self._pacemaker.heard_news(now_ms)
            self._quick.heard_news()
        self._rest.hear_link(link, now_ms)
        self._marking.reported(link)
        self._recovery.hear(link, sender)
        self._hear_clock(link, now_ms)
        gap = self._state.links.gap(sender)
        if gap is None or not self._links_wanted.permits(sender, now_ms):
            return []
        return [Send(sender, Kind.LINKS_WANTED, codec.encode(LinksWanted(gap)))]

    def _on_links_wanted(self, payload: bytes, sender: int, _now_ms: int) -> list[Effect]:
        """Repeat own links that a validator lacks.

        From: any validator.
        Checks: shape.
        Effects: sends up to `LINKS_RESENT_ITEMS_MAX` of them.
        Errors: `Malformed`.
        """
        wanted = codec.decode(LinksWanted, payload, bytes_max=LINKS_WANTED_BYTES_MAX)
        return self._resend(sender, wanted.sequence)

    def _on_link_up(self, validator: int) -> list[Effect]:
        """Repeat own links and signatures that a reconnected validator may have missed."""
        self._rest.stay_awake()
        self._pending.say_along()
        state = self._state
        if state.identity is None:
            return []
        effects = self._resend(
            validator, state.tree.tip.frontier[state.identity.index].sequence + 1
        )
        effects += self._attester.resend(validator)
        last = state.safety.last_timeout
        if last is not None and last.round == state.safety.round:
            effects.append(Send(validator, Kind.TIMEOUT, codec.encode(last)))
        if self._missing.is_wanted:
            effects.append(FetchChain(validator, state.tree.tip.height))
        return effects

    def _resend(self, validator: int, start: int) -> list[Effect]:
        state = self._state
        if state.identity is None:
            return []
        wires = state.links.of(state.identity.index, start, LINKS_RESENT_ITEMS_MAX)
        return [Send(validator, Kind.LINK, wire) for wire in wires]

    # Checkpoints

    def _on_checkpoint(self, payload: bytes, sender: int, now_ms: int) -> list[Effect]:
        """Count a validator's signature on a state root.

        From: any validator of the epoch, once per height.
        Checks: epoch, that the height is of the epoch, signature.
        Effects: at a quorum, forms the certificate for a later block.
        Errors: `WrongEpoch`, `BadVoteSignature`, `Equivocation`; `RootMismatch` stops this node.
        Source: docs/internals/consensus.md, The setting.
        """
        vote = codec.decode(CheckpointVote, payload, bytes_max=CHECKPOINT_BYTES_MAX)
        if vote.epoch > self._state.committee.epoch:
            return self._meet_epoch(vote.epoch, sender, now_ms)
        if self._state.epochs.of_height(vote.height) != vote.epoch:
            raise WrongEpoch(f"height {vote.height} is not in epoch {vote.epoch}")
        self._attester.count_checkpoint(vote)
        return []

    # The set of the next epoch

    def _on_set_vote(self, payload: bytes, sender: int, now_ms: int) -> list[Effect]:
        """Count a validator's signature on the set of the next epoch.

        From: any validator of the epoch, once.
        Checks: epoch, signature.
        Effects: at a quorum for the set computed here, forms the certificate for a later block.
        Errors: `BadVoteSignature`, `Equivocation` (with evidence).
        Source: docs/internals/consensus.md, Validator sets.
        """
        vote = codec.decode(SetVote, payload, bytes_max=SET_VOTE_BYTES_MAX)
        if vote.epoch != self._state.committee.epoch:
            return self._meet_epoch(vote.epoch, sender, now_ms)
        self._state.sets.add(vote)
        return []
