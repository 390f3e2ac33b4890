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
    check: str
    sentence: str
    details: str
    options: str = ""

    @property
    def line(self) -> str:
        """The command that replays it, with what was found as a comment."""
        where = f"block {self.height}, {self.check}"
        command = f"python -m tests.all_features --seeds {self.seed}{self.options}"
        return f"{command}  # {where}: {self.sentence}"


@dataclass(slots=True)
class Outcome:
    """The result of one history, which ends at a `finding` or by itself.

    `seen` counts by name what succeeded (actions, transactions, entries) and what happened
    (events, restores). `root` is the last state root.
    """

    seed: int
    blocks: int = 0
    root: bytes = b""
    finding: Finding | None = None
    seen: Counter[str] = field(default_factory=Counter)
