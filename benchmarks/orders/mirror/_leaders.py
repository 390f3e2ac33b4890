"""The turns of simulated peers as leaders, without I/O.

A leader's delay lasts from the moment at which there is a reason for a block, and the protocol's
interval allows one, to its proposal. It holds the pause under load, work and the journal's flush. A
simulated leader takes the delay that the real validator last took for the same reason, in a round
that was even or odd like this one: blocks may come in pairs.
"""

from collections import deque
from collections.abc import Sequence
from dataclasses import replace
from enum import Enum, auto
from math import inf
from typing import NamedTuple

from outcry.consensus import Block, Committee, EpochStart, QuorumCertificate, Signer, Timing
from outcry.consensus.certificate import TimeoutCertificate, Vote
from outcry.consensus.handover import make_handover
from outcry.consensus.replica.collectors import EvidencePool
from outcry.consensus.replica.pacemaker import Pacemaker
from outcry.consensus.replica.proposer import Proposer
from outcry.consensus.replica.state import Genesis, Identity, ReplicaState
from outcry.consensus.replica.tree import Node
from outcry.consensus.report import ReportLink
from outcry.primitives import codec

REAL = 0  # the place of the real validator
FIRST_DELAY_S = 0.05  # of each step, until the real validator has shown how long it takes
TURNS_ITEMS_MAX = 4  # of the real validator; older ones say little about the present load

Fact = Block | ReportLink | Vote | QuorumCertificate | TimeoutCertificate


class Reason(Enum):
    """Why a block is due."""

    FULL_BATCH = auto()
    UNFINISHED_WORK = auto()
    NEWS_OF_QUORUM = auto()
    NEWS_OF_FEW = auto()
    EXPECTED = auto()  # an epoch begins, a round has failed, or the real validator asks for it


class _Turn(NamedTuple):
    """A round in which a block is due."""

    epoch: int
    round: int
    reason: Reason

    def likeness(self, other: "_Turn") -> tuple[bool, bool]:
        return self.round % 2 == other.round % 2, self.reason is other.reason


class Leaders:
    """One view of the chain for all peers; it checks no signatures."""

    def __init__(
        self,
        genesis: Genesis,
        keys: Sequence[Signer],
        start: EpochStart | None = None,
    ) -> None:
        first = genesis.committee
        trusting = Committee(
            first.network, first.epoch, first.validators, verify=lambda *_: True, set_=first.set
        )
        self._state = ReplicaState(replace(genesis, committee=trusting), None, lambda _: True)
        if start is not None:
            self._state.begin_at(start, ())
        self._pacemaker = Pacemaker(Timing())
        self._proposer = Proposer(self._state, EvidencePool(), self._pacemaker)
        self._keys = keys
        self._delays_s = deque[tuple[_Turn, float]](maxlen=TURNS_ITEMS_MAX)  # newest first
        self._asked: QuorumCertificate | None = None
        self._proposed = (0, 0)
        self._waiting: _Turn | None = None
        self._since_s = 0.0

    def take(self, facts: Sequence[Fact], at_s: float) -> None:
        """Learn what the real validator and the peers have said at one moment."""
        slot = self._slot
        for fact in facts:
            if fact.epoch == self._state.committee.epoch:
                self._take(fact, at_s)
        if self._slot != slot:
            self._pacemaker.advance(self._state.safety.round, int(1_000 * at_s))
        reason = self._reason()
        waiting = None if reason is None else _Turn(*self._slot, reason)
        if waiting != self._waiting:
            self._waiting, self._since_s = waiting, max(at_s, self._pacemaker.unpaused_ms / 1_000)

    @property
    def due_s(self) -> float:
        """When to `propose`; never if no block is due, or if the real validator leads."""
        turn = self._waiting
        if turn is None or self._leader == REAL:
            return inf
        known = self._delays_s or [(turn, FIRST_DELAY_S)]
        _, delay_s = max(known, key=lambda item: turn.likeness(item[0]))
        return self._since_s + delay_s

    def propose(self) -> Block:
        """The block of the peer that leads the round; `take` it once it is sent."""
        leader = self._leader
        return self._proposer.make_block(Identity(self._keys[leader], leader), self._parent)

    @property
    def _slot(self) -> tuple[int, int]:
        return self._state.committee.epoch, self._state.safety.round

    @property
    def _leader(self) -> int:
        return self._state.leader(self._state.safety.round, self._parent)

    @property
    def _parent(self) -> Node:
        return self._node(self._state.safety.high_qc.block)

    def _node(self, cid: bytes) -> Node:
        node = self._state.tree.get(cid)
        if node is None:
            raise RuntimeError("the simulated peers have missed a block of the real validator")
        return node

    def _take(self, fact: Fact, at_s: float) -> None:
        state = self._state
        match fact:
            case Block():
                self._on_block(fact, at_s)
            case ReportLink():
                state.links.add(codec.encode(fact), fact)
            case Vote() if fact.round <= state.safety.high_qc.round:
                state.votes.keep_late(fact)
            case Vote():
                if certificate := state.votes.add(fact):
                    self._adopt(certificate)
            case TimeoutCertificate():
                state.raise_certificates(fact.high_qc, fact)
            case QuorumCertificate():
                self._asked = fact

    def _on_block(self, block: Block, at_s: float) -> None:
        self._proposed = block.epoch, block.round
        self._pacemaker.proposed(int(1_000 * at_s))
        self._state.insert(block, self._node(block.parent))
        if block.author == REAL and self._waiting is not None:
            self._delays_s.appendleft((self._waiting, max(0, at_s - self._since_s)))

    def _adopt(self, certificate: QuorumCertificate) -> None:
        """Commit what a certificate makes final, and begin the next epoch after its end block."""
        state = self._state
        state.raise_certificates(certificate, None)
        state.votes.forget_below(certificate.round)
        final, child = state.tree.committable(certificate), self._parent.block
        if final is None or child is None:
            return
        if final.end is None:
            state.commit(final)
        else:
            state.hand_over(make_handover(child, certificate), self._node(final.end))

    def _reason(self) -> Reason | None:
        state, certified = self._state, self._state.safety.high_qc
        if self._proposed >= self._slot:
            return None
        if state.sequencer.has_queue:
            return Reason.FULL_BATCH
        if self._proposer.has_work_on(self._parent):
            return Reason.UNFINISHED_WORK
        if news := self._proposer.news_on(self._parent):
            return Reason.NEWS_OF_QUORUM if state.committee.is_quorum(news) else Reason.NEWS_OF_FEW
        is_asked = self._asked is not None and self._asked.block == certified.block
        return Reason.EXPECTED if is_asked or state.safety.tc_round >= certified.round else None
