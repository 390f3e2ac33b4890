"""What a check raises, and what a history reports."""

from collections import Counter
from dataclasses import dataclass, field


class Violation(Exception):
    """An invariant does not hold."""


def require(condition: object, sentence: str) -> None:
    """Raise `Violation` with the message `sentence` unless `condition` is true."""
    if not condition:
        raise Violation(sentence)


@dataclass(frozen=True, slots=True)
class Finding:
    """The first failed `check` of a history. `details` are the traceback and the block."""

    seed: int
    height: int
    version: int
    check: str
    sentence: str
    details: str
    options: str = ""

    @property
    def line(self) -> str:
        """The command that replays it, with what was found as a comment."""
        where = f"block {self.height}, version {self.version}, {self.check}"
        command = f"python -m tests.all_features --seeds {self.seed}{self.options}"
        return f"{command}  # {where}: {self.sentence}"


@dataclass(slots=True)
class Outcome:
    """The result of one history, which ends at a `finding`, at a `known` fault, or by itself.

    `seen` counts by name what succeeded (actions, transactions, entries) and what happened
    (events, upgrades, restores). `root` is the last state root.
    """

    seed: int
    blocks: int = 0
    root: bytes = b""
    finding: Finding | None = None
    known: str = ""
    seen: Counter[str] = field(default_factory=Counter)
