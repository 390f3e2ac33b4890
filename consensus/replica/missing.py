"""Requests for the block of the highest certificate, if the certificate came without it."""

from outcry.consensus.effects import Effect, FetchChain
from outcry.consensus.replica.state import ReplicaState

BLOCK_PAUSE_MS = 60  # a certified block that is missing is asked for after this, and again


class MissingBlock:
    """Decides when to ask for the block of the highest certificate, and whom."""

    def __init__(self, state: ReplicaState) -> None:
        self._state = state
        self._requested_ms = self._requests = 0

    @property
    def due_ms(self) -> int:
        """The earliest local time of the next request."""
        return self._requested_ms + BLOCK_PAUSE_MS

    @property
    def is_wanted(self) -> bool:
        """Whether the block of the highest certificate is not here."""
        state = self._state
        return state.safety.high_qc.round > 0 and state.tree.get(state.safety.high_qc.block) is None

    def ask(self, now_ms: int) -> list[Effect]:
        """Ask the voters of the missing block for it, one after the other."""
        self._requested_ms = now_ms
        self._requests += 1
        voters = [item.voter for item in self._state.safety.high_qc.signatures]
        others = [voter for voter in voters if voter != self._state.own_index]
        if not others:
            return []
        return [FetchChain(others[self._requests % len(others)], self._state.tree.tip.height)]
