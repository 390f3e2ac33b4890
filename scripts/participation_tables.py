#!/usr/bin/env python3
"""Write the tables of docs/internals/participation.md from `consensus.participation`; `--check`
compares."""

import itertools
import sys
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from msgspec import structs

from outcry.consensus.participation import (
    POWER_TOTAL,
    SCORE_ONE,
    Candidate,
    Measurement,
    Pace,
    PaceRecord,
    Rules,
    Standing,
    Tally,
    elect,
    first_standing,
    fixed,
)
from outcry.consensus.participation.score import SHARE_FLOOR
from outcry.primitives.validator_set import Member, ValidatorSet

PAGE = Path(__file__).resolve().parent.parent / "docs" / "internals" / "participation.md"
STAKE = 100_000
RULES = Rules(stake_min=1_000)
EPOCHS_MAX = 120  # until powers have settled
DAYS_MAX = 60  # until an outsider has two thirds
EPOCH_MS = 3_600_000
EPOCHS_IN_DAY = 24


def logarithms() -> str:
    """The numbers behind ln and exp, four a line."""
    lines = [fixed.LOGARITHMS[start : start + 4] for start in range(0, len(fixed.LOGARITHMS), 4)]
    return "\n".join(["```", *(", ".join(map(str, line)) for line in lines), "```"])


# ---- what an attacker reaches -----------------------------------------------------------------


Group = tuple[int, int, int]
"""How many validators, with what stake and score each."""

SIZES = (5, 7, 16, 32)  # validators in the set


def reached() -> str:
    """The attackers' share of the power, in the powers that the real code gives: a row for each
    attack, a column for each size of the set."""
    columns = " | ".join(f"{count} validators" for count in SIZES)
    lines = [f"| attackers | {columns} |", "|---" * (len(SIZES) + 1) + "|"]
    for name, attack in ATTACKS.items():
        cells = []
        for count in SIZES:
            ours, theirs, entering = attack(count)
            found, power = _settled(ours, theirs, entering)
            if count != len(found.members):
                raise ValueError(f"{name}: {len(found.members)} members, not {count}")
            cells.append(f"{100 * power / POWER_TOTAL:.1f}%{_effect(power)}")
        lines.append(f"| {name} | {' | '.join(cells)} |")
    return "\n".join(lines)


def _effect(power: int) -> str:
    """The strongest thing that so much power can do."""
    if 3 * power > POWER_TOTAL:
        return ", **blocks**"
    return ", **reorders**" if 4 * power >= POWER_TOTAL else ""


Attack = Callable[[int], tuple[Group, list[Group], bool]]
"""(attackers, honest validators, whether the attackers come from outside) in a set of some size."""


ATTACKS: Mapping[str, Attack] = {
    "one validator with half of all stake": lambda n: (
        (1, STAKE * (n - 1), SCORE_ONE),
        [(n - 1, STAKE, SCORE_ONE)],
        False,
    ),
    "ten more validators with the minimum stake": lambda n: (
        (10, RULES.stake_min, SCORE_ONE),
        [(n, STAKE, SCORE_ONE)],
        True,
    ),
    "a quarter of the validators, rounded up, that only vote now and then": lambda n: (
        (-(-n // 4), STAKE, SHARE_FLOOR),
        [(n - -(-n // 4), STAKE, SCORE_ONE)],
        False,
    ),
    "two ninths of the validators, rounded down, with ten times the stake and a score of 1, "
    "among others with 0.5": lambda n: (
        (n * 2 // 9, STAKE * 10, SCORE_ONE),
        [(n - n * 2 // 9, STAKE, SCORE_ONE // 2)],
        False,
    ),
}


def _settled(ours: Group, theirs: Sequence[Group], entering: bool) -> tuple[ValidatorSet, int]:
    """The set when nothing changes any more, and the attacker's power in it."""
    attackers = _candidates(2, [ours])
    honest = _candidates(1, theirs)
    everybody = attackers | honest
    found = _genesis_set(honest if entering else everybody)
    standings = {
        item.operator: structs.replace(first_standing(item.operator), score=score)
        for item, score in everybody.values()
    }
    for epoch in range(2, EPOCHS_MAX):
        candidates = [item for item, _ in everybody.values()]
        found = elect(RULES, found, standings, candidates, epoch).set
    return found, _power(found)


def _candidates(kind: int, groups: Sequence[Group]) -> dict[bytes, tuple[Candidate, int]]:
    """Candidates whose ids begin with `kind`, and their scores."""
    made: dict[bytes, tuple[Candidate, int]] = {}
    for count, stake, score in groups:
        for _ in range(count):
            operator = bytes([kind]) + len(made).to_bytes(19, "big")
            item = Candidate(operator, operator.ljust(32, b"\0"), stake, False, False, b"")
            made[operator] = item, score
    return made


def _genesis_set(found: Mapping[bytes, tuple[Candidate, int]]) -> ValidatorSet:
    """A set of these, with equal powers."""
    count = len(found)
    members = [
        Member(
            item.operator,
            place,
            item.consensus,
            POWER_TOTAL // count + (place < POWER_TOTAL % count),
            0,
            b"",
        )
        for place, (item, _) in enumerate(found.values())
    ]
    return ValidatorSet(1, members)


def _power(found: ValidatorSet) -> int:
    return sum(member.power for member in found.members if member.operator[0] == 2)


# ---- how long it takes ------------------------------------------------------------------------


def takeovers() -> str:
    """Days until an outsider with unlimited stake and many diligent validators has that much."""
    lines = [
        "| honest validators | days to a quarter of the power | to a third | to two thirds "
        "| largest gain in one epoch |",
        "|---|---|---|---|---|",
    ]
    for count in (5, 7, 16):
        shares = _takeover(count)
        marks = [next(i for i, share in enumerate(shares) if share >= mark) for mark in _MARKS]
        step = max(after - before for before, after in itertools.pairwise(shares))
        days = [f"{epochs / EPOCHS_IN_DAY:.1f}" for epochs in marks]
        cells = [str(count), *days, f"{100 * step / POWER_TOTAL:.1f}%"]
        lines.append(f"| {' | '.join(cells)} |")
    return "\n".join(lines)


_MARKS = (POWER_TOTAL // 4, POWER_TOTAL // 3 + 1, 2 * POWER_TOTAL // 3 + 1)


def _takeover(count: int) -> list[int]:
    """The outsider's power by epoch, until it has two thirds."""
    honest = _candidates(1, [(count, STAKE, SCORE_ONE)])
    outsiders = _candidates(2, [(64, STAKE * 115 // 100, SCORE_ONE)])
    found = _genesis_set(honest)
    standings: Mapping[bytes, Standing] = {
        name: structs.replace(first_standing(name), score=SCORE_ONE) for name in honest
    }
    shares = [0]
    candidates = [item for item, _ in (honest | outsiders).values()]
    pace = Pace(PaceRecord(EPOCHS_IN_DAY * EPOCH_MS, 0))
    for time_ms in range(0, DAYS_MAX * pace.day_ms, EPOCH_MS):
        pace.see(time_ms, ((member.place, time_ms) for member in found.members))
        duties = {member.operator: {"vote": Tally(1, 1)} for member in found.members}
        measured = Measurement(found.epoch, duties, ())
        standings = pace.close_epoch(RULES, measured, found, standings, found).standings
        election = pace.elect(RULES, found, standings, candidates, EPOCH_MS)
        found, standings = election.set, election.standings
        shares.append(_power(found))
        if shares[-1] >= _MARKS[-1]:
            break
    return shares


# ---- the page ---------------------------------------------------------------------------------


TABLES = {
    "logarithms": logarithms,
    "reached": reached,
    "takeovers": takeovers,
}


def page_with_tables(text: str) -> str:
    """The page with every table written anew."""
    for name, made in TABLES.items():
        begin = f"<!-- {name}: made by scripts/participation_tables.py -->\n"
        end = f"<!-- /{name} -->\n"
        before, found, rest = text.partition(begin)
        _, closed, after = rest.partition(end)
        if not (found and closed):
            raise ValueError(f"{PAGE.name} has no place for the table {name}")
        text = f"{before}{begin}\n{made()}\n\n{end}{after}"
    return text


def main() -> int:
    text = PAGE.read_text()
    wanted = page_with_tables(text)
    if "--check" in sys.argv[1:]:
        if text != wanted:
            print(f"{PAGE.name} is out of date; run: scripts/participation_tables.py")
        return int(text != wanted)
    PAGE.write_text(wanted)
    return 0


if __name__ == "__main__":
    sys.exit(main())
