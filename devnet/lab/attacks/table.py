"""The table of a run: how often each attack succeeds under each rule.

    for row in rows_of(counts): row.attack, row.cells["Outcry"]

Where an attacker has several means, the one that served best in this run counts.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from outcry.devnet.lab.attacks.goals import GOALS
from outcry.devnet.lab.attacks.rules import RULES, Rule
from outcry.devnet.lab.attacks.trials import Counts

CONTENTS, METADATA = "contents", "metadata"
OPEN_PLAYS = ("race", "reports", "links", "omit", "traps")
SEALED_PLAYS = (*OPEN_PLAYS, "boxes")  # only sealed orders have boxes
MEANS = {
    "race": "front-run blindly: race",
    "reports": "... and reorder reports",
    "links": "... and choose as leader",
    "traps": "... and send trap items",
    "boxes": "... with a bad box instead",
}


@dataclass(frozen=True, slots=True)
class Cell:
    """A cell of the attack table: `won` of `tried` trials, by the play that served best."""

    won: int
    tried: int
    play: str

    @property
    def share(self) -> float:
        """0 to 1."""
        return self.won / self.tried


@dataclass(frozen=True, slots=True)
class Row:
    """One attack: what it goes by, and what came of it by rule; None where it cannot be tried."""

    attack: str
    goes_by: str
    cells: Mapping[str, Cell | None]


def rows_of(counts: Counts) -> list[Row]:
    """First attackers that answer what an order says, then those that only see that it exists."""
    out = [
        Row(goal, CONTENTS, {rule.name: reading(counts, goal, rule) for rule in RULES})
        for goal in GOALS
    ]
    for name in ("copy", "open early", "withhold shares"):
        out.append(Row(name, CONTENTS, {rule.name: on_seals(counts, name, rule) for rule in RULES}))
    for play, name in MEANS.items():
        cells = {rule.name: blind(counts, "front-run", rule, (play,)) for rule in RULES}
        out.append(Row(name, METADATA, cells))
    for goal, name in (
        ("against most", "front-run against most"),
        ("back-run", "back-run blindly"),
        ("sandwich", "sandwich blindly"),
        ("censor", "censor a sender"),
        ("delay", "delay a sender"),
    ):
        out.append(Row(name, METADATA, {rule.name: blind(counts, goal, rule) for rule in RULES}))
    return out


def reading(counts: Counts, goal: str, rule: Rule) -> Cell | None:
    """An attacker that answers what the order says, as soon as the rule lets it read that."""
    if rule.sealed:
        return best(counts, goal, rule.by, ("read",))
    return best(counts, goal, rule.by, OPEN_PLAYS)


def on_seals(counts: Counts, goal: str, rule: Rule) -> Cell | None:
    """An attack on sealed envelopes. Where they are open, a copy is an answer like any other."""
    if rule.sealed:
        return best(counts, goal, "seals", ("read",))
    return reading(counts, "front-run", rule) if goal == "copy" else None


def blind(
    counts: Counts, goal: str, rule: Rule, plays: Sequence[str] = SEALED_PLAYS
) -> Cell | None:
    """An attacker that does not read: it knows account, size and time."""
    usable = [play for play in plays if rule.sealed or play in OPEN_PLAYS]
    return best(counts, goal, rule.by, usable)


def best(counts: Counts, goal: str, by: str, plays: Sequence[str]) -> Cell | None:
    """The most successful of `plays`; None where none was tried."""
    tried = [play for play in plays if counts.tried[goal, play, by]]
    cells = [Cell(counts.won[goal, p, by], counts.tried[goal, p, by], p) for p in tried]
    return max(cells, key=lambda cell: cell.share, default=None)
