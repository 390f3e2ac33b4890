"""The effects that a replica has yet to hand to its caller."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from typing import TypeVar

from outcry.consensus.effects import Broadcast, DoubleSeen, Effect, Entry, Persist
from outcry.consensus.evidence import Evidence
from outcry.consensus.faults import Equivocation
from outcry.consensus.replica.collectors import EvidencePool
from outcry.consensus.replica.state import ReplicaState
from outcry.primitives.signer import SignerAway, SlotClosed

UNSIGNED = (SignerAway, SlotClosed)  # what a signer elsewhere says in place of a signature

Said = TypeVar("Said")


class PendingEffects:
    """Effects in the order of their causes; they are kept if a message turns out to be wrong.

    `refused` counts wrong messages and signatures that were not given, by fault code.
    """

    def __init__(self, state: ReplicaState, evidence: EvidencePool) -> None:
        self.refused = Counter[str]()
        self._state = state
        self._evidence = evidence
        self._effects: list[Effect] = []
        # Signed, and in no hurry: leaves with whatever is said next
        self._along: list[Effect] = []

    @property
    def has_unsaid(self) -> bool:
        """Whether something from `say_later` still waits."""
        return bool(self._along)

    @property
    def has_effects(self) -> bool:
        """Whether `drain` has anything to hand out."""
        return bool(self._effects)

    def append(self, effect: Effect) -> None:
        self._effects.append(effect)

    def extend(self, effects: Iterable[Effect]) -> None:
        self._effects += effects

    def say(self, entries: tuple[Entry, ...], message: Broadcast) -> None:
        """Make durable what was signed, and broadcast it, whatever follows from the same event."""
        self.say_along()
        self._effects += [Persist(entries), message]

    def say_later(self, entries: tuple[Entry, ...], message: Broadcast) -> None:
        """As `say`, but together with whatever is said next."""
        self._along += [Persist(entries), message]

    def say_along(self) -> None:
        """Say what was in no hurry."""
        self._effects += self._along
        self._along.clear()

    def drain(self) -> list[Effect]:
        """Hand out what is pending, in order."""
        if self._state.identity is None:
            self.say_along()  # of one that has left the set: nothing else will be said
        pending, self._effects = self._effects, []
        return pending

    def signed_by(self, make: Callable[[], Said]) -> Said | None:
        """What `make` signs; None if the key is elsewhere, and its signer is away or refuses. Then
        it is not said, and the agreement goes on without it."""
        try:
            return make()
        except UNSIGNED as fault:
            self.refused[fault.code] += 1
            return None

    @contextmanager
    def counting_own(self) -> Iterator[None]:
        """Note a proof if what this validator has just signed contradicts what it signed before:
        then another process uses the key."""
        try:
            yield
        except Equivocation as fault:
            self.note_evidence(fault.evidence)

    def note_refusal(self, fault: Exception) -> None:
        """Count a wrong message, and keep the evidence that it brought."""
        self.refused[getattr(fault, "code", "E300")] += 1
        if isinstance(fault, Equivocation):
            self.note_evidence(fault.evidence)

    def note_evidence(self, evidence: Evidence) -> None:
        """Keep the first proof against each validator and epoch, for the blocks to come.

        A proof against this validator means that another process uses its key: `DoubleSeen`
        tells the caller to stop.
        """
        if evidence.first.content == evidence.second.content:
            return
        if evidence.signer == self._state.own_place(evidence.epoch):
            self._effects.append(DoubleSeen(evidence))
        self._evidence.add(evidence)
