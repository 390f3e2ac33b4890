"""The results of a run: the table, the checks, and whether the attackers were any good.

report = make_report(counts, validators=5, trials=100_000, seed=1)
report.rows, report.figures
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from outcry.devnet.faults import AttackersLame
from outcry.devnet.lab.attacks.pairs import PairCount
from outcry.devnet.lab.attacks.plays import LEADER, MEDIAN, REPORTS
from outcry.devnet.lab.attacks.rules import FIFO, OURS
from outcry.devnet.lab.attacks.sandwiches import Sandwich, sandwiches_of
from outcry.devnet.lab.attacks.table import CONTENTS, Cell, Row, blind, reading, rows_of
from outcry.devnet.lab.attacks.trials import SPEEDS, Counts, speed_play

LEADER_PERCENT_MIN = 30  # an attacker that does no better against a plain leader is no attacker
BLIND_PERCENT_MAX = 20
BLIND_OF_LEADER_PERCENT_MAX = 50  # of what the same attacker wins against a plain leader


@dataclass(frozen=True, slots=True)
class Figure:
    """A requirement of the attack lab: in words, what was seen, and whether it holds."""

    name: str
    asked: str
    seen: str
    holds: bool


@dataclass(frozen=True, slots=True)
class Speed:
    """Front-running rates, 0 to 1, by ordering rule, if the attacker's links are `times` faster."""

    times: float
    leader: float
    median: float
    reports: float


@dataclass(frozen=True)
class Report:
    """Everything that `outcry devnet attacks --json` writes. `pairs` is by play.

    `passed` says whether all `figures` hold: those are promised. `aims` are only measured.
    """

    seed: int
    validators: int
    colluders: int
    trials: int
    passed: bool
    figures: Sequence[Figure]
    aims: Sequence[Figure]
    rows: Sequence[Row]
    speeds: Sequence[Speed]
    pairs: Mapping[str, PairCount]
    sandwiches: Sequence[Sandwich]


def make_report(counts: Counts, *, validators: int, trials: int, seed: int) -> Report:
    """All of it. Errors: `AttackersLame`."""
    require_attackers(counts)
    rows = rows_of(counts)
    figures = [
        check_readers(rows),
        check_pairs(counts),
        check_bad_boxes(counts),
        check_circles(counts),
    ]
    return Report(
        seed=seed,
        validators=validators,
        colluders=(validators - 1) // 4,
        trials=trials,
        passed=all(figure.holds for figure in figures),
        figures=figures,
        aims=[check_blind(counts)],
        rows=rows,
        speeds=[_speed(counts, speed) for speed in SPEEDS],
        pairs=counts.pairs,
        sandwiches=sandwiches_of(counts),
    )


def require_attackers(counts: Counts) -> None:
    """Refuse a run whose attackers fail where nothing protects. Errors: `AttackersLame`."""
    cell = reading(counts, "front-run", FIFO)
    percent = 0.0 if cell is None else 100 * cell.share
    if percent < LEADER_PERCENT_MIN:
        raise AttackersLame(percent, LEADER_PERCENT_MIN)


def check_readers(rows: Sequence[Row]) -> Figure:
    """Nobody that answers what a sealed order says gets anything by it."""
    cells = [cell for row in rows if row.goes_by == CONTENTS if (cell := row.cells[OURS.name])]
    won = sum(cell.won for cell in cells)
    seen = f"{won} successes in {max(cell.tried for cell in cells):,} trials"
    requirement = "no attacker gains from the content of a sealed order"
    return Figure("contents", requirement, seen, won == 0)


def check_blind(counts: Counts) -> Figure:
    """Racing an order without reading it pays seldom, and less than against a plain leader.

    This is an aim. It cannot be promised: if most honest validators receive the attacker's order
    first, every order by arrival puts it first.
    """
    ours, leader = blind(counts, "front-run", OURS), reading(counts, "front-run", FIFO)
    unjust = blind(counts, "against most", OURS)
    assert ours is not None
    assert leader is not None
    assert unjust is not None
    requirement = (
        f"a blind front-run succeeds in at most {BLIND_PERCENT_MAX}% of the trials, and at most "
        "half as often as against a FIFO leader"
    )
    seen = (
        f"{_percent(ours)} by {ours.play}, against {_percent(leader)}; {_percent(unjust)} where "
        "most honest validators saw the victim's order first"
    )
    allowed = min(BLIND_PERCENT_MAX, BLIND_OF_LEADER_PERCENT_MAX * leader.share)
    return Figure("metadata", requirement, seen, 100 * ours.share <= allowed)


def check_pairs(counts: Counts) -> Figure:
    """The promise of the order, whatever colluders report, choose or send."""
    found = sum(
        (count for play, count in counts.pairs.items() if play != "boxes"), start=PairCount()
    )
    requirement = (
        "a pair that all honest validators saw in one order is never reversed across components"
    )
    return Figure("pairs", requirement, _across(found), found.reversed_across == 0)


def check_bad_boxes(counts: Counts) -> Figure:
    """The same while an envelope with a bad box holds others back."""
    found = counts.pairs.get("boxes", PairCount())
    requirement = (
        "the same holds while an envelope that one honest validator cannot open delays others"
    )
    return Figure("bad boxes", requirement, _across(found), found.reversed_across == 0)


def check_circles(counts: Counts) -> Figure:
    """Within a component nothing can be promised; this says how often it matters."""
    trapped = counts.pairs.get("traps", PairCount())
    plain = sum(
        (count for play, count in counts.pairs.items() if play not in ("traps", "boxes")),
        start=PairCount(),
    )
    requirement = "the share of such pairs that circles reverse is measured, with and without traps"
    seen = f"{_inside(trapped)} with traps; {_inside(plain)} without"
    return Figure("circles", requirement, seen, bool(trapped.across and plain.across))


def _percent(cell: Cell) -> str:
    return f"{cell.share:.1%}"


def _across(count: PairCount) -> str:
    return f"{count.reversed_across:,} of {count.across:,}"


def _inside(count: PairCount) -> str:
    """Reversed pairs of all pairs, and of those within a component."""
    total = count.across + count.inside
    share = count.reversed_inside / total if total else 0.0
    return f"{share:.4%} ({count.reversed_inside:,} of {count.inside:,} inside components)"


def _speed(counts: Counts, times: float) -> Speed:
    play = speed_play(times)
    leader, median, reports = (
        counts.share("front-run", play, by) or 0.0 for by in (LEADER, MEDIAN, REPORTS)
    )
    return Speed(times, leader, median, reports)
