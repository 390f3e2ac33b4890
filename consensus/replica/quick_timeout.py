"""Gives up a round early if its leader has work and does not propose.

Source: docs/internals/consensus.md, Quick timeouts.

A validator may give up a round at any time, so safety does not depend on anything here.
"""

from outcry.consensus.replica.pacemaker import Pacemaker
from outcry.consensus.replica.proposer import Proposer
from outcry.consensus.replica.state import ENDLESS_MS, ReplicaState
from outcry.consensus.replica.tree import Node

LOOK_MS = 50  # while a block is due, a longer time without an event is this validator's own stall


class QuickTimeout:
    """The wait for the proposal of the current round, in local milliseconds."""

    def __init__(self, state: ReplicaState, proposer: Proposer, pacemaker: Pacemaker) -> None:
        self._state = state
        self._proposer = proposer
        self._pacemaker = pacemaker
        self._looked_ms = 0
        self.enter()

    def enter(self) -> None:
        """A round begins."""
        self._expected_ms = self._due_ms = ENDLESS_MS  # when the block is due, and overdue
        self._proposed_ms: int | None = None
        self._has_changed = True

    def heard_news(self) -> None:
        """There is a link that is worth a block, this validator's or another's."""
        self._has_changed = True

    def proposed(self, now_ms: int) -> None:
        """A valid proposal is here. If its votes are slow, that need not be the leader's fault."""
        if self._proposed_ms is None:
            self._look(now_ms)
            self._proposed_ms, self._due_ms = now_ms, ENDLESS_MS

    def certified(self, round_: int, now_ms: int) -> None:
        """A quorum certificate ends the round, whose votes were the second of two trips."""
        patience = self._pacemaker.patience
        patience.certified(round_, now_ms)
        if self._proposed_ms is not None:
            patience.measured(max(2 * (now_ms - self._proposed_ms), now_ms - self._expected_ms))

    @property
    def wake_ms(self) -> int:
        """When to call `expires` at the latest."""
        if self._due_ms == ENDLESS_MS:
            return ENDLESS_MS
        return min(self._due_ms, self._next_look_ms)

    def expires(self, now_ms: int) -> bool:
        """Whether to give up the round now; call it after each event."""
        if self._proposed_ms is not None or self._pacemaker.has_given_up:
            self._due_ms = ENDLESS_MS
            return False
        self._look(now_ms)
        if self._has_changed and now_ms < self._expected_ms:
            self._expect(now_ms)
        if now_ms < self._due_ms:
            return False
        self._due_ms = ENDLESS_MS  # if a remote signer is away, the usual timeout tries again
        return True

    @property
    def _next_look_ms(self) -> int:
        return max(self._looked_ms, self._expected_ms) + LOOK_MS

    def _look(self, now_ms: int) -> None:
        """Leave out the time in which this validator was held up: the block may be waiting."""
        stall_ms = now_ms - self._next_look_ms
        if stall_ms > 0 and self._due_ms != ENDLESS_MS:
            self._pacemaker.patience.stalled(stall_ms)
            self._due_ms += 2 * stall_ms  # and as long again, to read what has piled up
        self._looked_ms = now_ms

    def _expect(self, now_ms: int) -> None:
        """Start the wait, or bring it forward, if the leader has a reason to propose."""
        state, patience = self._state, self._pacemaker.patience
        parent = state.tree.get(state.safety.high_qc.block)
        if parent is None:
            return
        self._has_changed = False
        expected_ms = max(now_ms, self._owed_ms(parent), self._pacemaker.refreshed_ms)
        if expected_ms >= self._expected_ms:
            return
        self._expected_ms = expected_ms
        leader = state.leader(state.safety.round, parent)
        if patience.is_measured and leader != state.own_index:
            self._due_ms = expected_ms + patience.limit_ms(leader)

    def _owed_ms(self, parent: Node) -> int:
        """When any honest leader proposes on `parent`, whatever its pause.

        Only reasons count that the leader has, too: a few validators could keep their links from
        it, and have it blamed.
        """
        state, pacemaker = self._state, self._pacemaker
        if state.sequencer.has_queue:
            return pacemaker.unpaused_ms
        if state.committee.is_quorum(self._proposer.news_on(parent)):
            return pacemaker.latest_ordering_ms
        return pacemaker.latest_finishing_ms if self._proposer.is_unfinished(parent) else ENDLESS_MS
