"""The outcome of a simulation."""

from dataclasses import dataclass

from outcry.devnet.lab.simulation.checks import Violation


@dataclass(frozen=True, slots=True)
class Outcome:
    """Figures of one simulation; it passed when `violation` is None.

    `height` and `executed` (envelopes) are the largest of any honest validator; `evidence` are
    contradictions of liars that honest validators hold proof of at the end, `set_changes` how
    often the set of validators in force became another one.
    """

    seed: int
    nodes: str
    validators: int
    violation: Violation | None
    trace_hash: str
    trace_lines: int
    virtual_ms: int
    height: int
    executed: int
    crashes: int
    messages: int
    lost: int
    evidence: int
    set_changes: int = 0
