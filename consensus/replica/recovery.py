"""Journal recovery: decides when a validator that has started may sign again.

Source: docs/internals/consensus.md, Journal recovery.
"""

from outcry.consensus.block import Block
from outcry.consensus.effects import MarksArrived, WatchBegan, WatchEnded
from outcry.consensus.replica.clocks import Clocks
from outcry.consensus.replica.marking import Marking
from outcry.consensus.replica.state import ReplicaState
from outcry.consensus.replica.tree import Node
from outcry.consensus.replica.watch import WATCH_MARGIN_MS, Watch
from outcry.consensus.report import ReportLink
from outcry.consensus.states import Learned, Voice


class Recovery:
    """Gives a validator its voice once a quorum has heard nothing that its journal lacks, or once
    an epoch has begun in which its key has not signed yet."""

    def __init__(self, state: ReplicaState, marking: Marking, clocks: Clocks) -> None:
        self._state = state
        self._marking = marking
        self._clocks = clocks
        self._watch: Watch | None = None
        self._resumed_ms = 0  # later than all that was stored, even if the clock is behind

    def begin(self, voice: Voice, now_ms: int) -> None:
        """Fall silent, unless the voice is SPEAKING or the node has no key."""
        if voice is not Voice.SPEAKING and self._state.reporter is not None:
            self._watch = Watch(now_ms, self._clocks)
            self._state.voice = voice
            self._resumed_ms = max(now_ms, self._state.tree.tip.time_ms + WATCH_MARGIN_MS)

    @property
    def is_asking(self) -> bool:
        """Whether nothing is signed before `conclude` has seen what was."""
        return self._state.voice is Voice.ASKING

    @property
    def is_answered(self) -> bool:
        """Whether a quorum has said what this validator signed before it was started."""
        return self._watch is None or (not self.is_asking and self._marking.has_quorum)

    def hear(self, link: ReportLink, sender: int) -> None:
        """Note a validator whose link shows that it signs."""
        if self.is_asking and link.time_ms > self._resumed_ms:
            self._marking.note_speaking(sender)

    def look(self, block: Block, parent: Node) -> None:
        """Look for signatures of another process in a block. Errors: `DoppelgangerSeen`."""
        if self._watch is not None and not self.is_asking:
            self._watch.look(self._state.own_index, block, parent.time_ms)

    def conclude(self, arrived: MarksArrived) -> WatchBegan | WatchEnded | None:
        """What follows from the answers of this epoch; None while that is open, or was decided."""
        state, marking = self._state, self._marking
        if state.is_behind:
            return None
        marking.count(arrived.answers)
        if not self.is_asking:
            return None
        if (mark := marking.first_lacking(arrived.answers)) is not None:
            state.learn(Learned.SOMETHING_LACKS)
            return WatchBegan(mark)
        if marking.has_quorum and self._replaces_no_block(arrived.anchored_height):
            return self._end(Learned.NOTHING_LACKS)
        return None

    def begin_epoch(self, began_ms: int) -> WatchEnded | None:
        """End the watch, if the epoch that began at this block time is new to the key."""
        is_fresh = self._watch is not None and self._watch.ends_with(began_ms)
        if is_fresh and not (self.is_asking or self._state.is_behind):
            return self._end(Learned.FRESH)
        return None

    def _replaces_no_block(self, anchored_height: int | None) -> bool:
        """Whether the others sign anyway, or the next block would be above the vault's."""
        tree = self._state.tree
        if self._marking.do_others_speak or tree.tip.time_ms > self._resumed_ms:
            return True
        certified_height = tree.height_of(self._state.safety.high_qc.block)
        return anchored_height is not None and certified_height >= anchored_height

    def _end(self, learned: Learned) -> WatchEnded:
        self._watch = None
        self._state.learn(learned)
        return WatchEnded()
