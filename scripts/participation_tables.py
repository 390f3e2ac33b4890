#!/usr/bin/env python3
"""Write the tables of docs/internals/participation.md from `consensus.participation`; `--check`
compares."""

import itertools
import sys
from collections.abc import Mapping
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
    first_standing,
    genesis_powers,
)
from outcry.primitives.validator_set import Member, ValidatorSet

PAGE = Path(__file__).resolve().parent.parent / "docs" / "internals" / "participation.md"
STAKE = 100_000
RULES = Rules(stake_min=1_000)
SEATS = 32
DAYS_MAX = 60  # until an outsider has two thirds
EPOCH_MS = 3_600_000
EPOCHS_IN_DAY = 24


# ---- how long it takes ------------------------------------------------------------------------


def takeovers() -> str:
    """Days until an outsider whose diligent validators win all seats has that much."""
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


def _candidates(kind: int, count: int, backing: int) -> list[Candidate]:
    """Diligent candidates whose ids begin with `kind`."""
    operators = [bytes([kind]) + number.to_bytes(19, "big") for number in range(count)]
    return [
        Candidate(one, one.ljust(32, b"\0"), STAKE, False, False, b"", backing, SCORE_ONE)
        for one in operators
    ]


def _genesis_set(founders: list[Candidate]) -> ValidatorSet:
    powers = genesis_powers({item.operator: item.stake for item in founders})
    members = [
        Member(item.operator, place, item.consensus, powers[item.operator], 0, b"")
        for place, item in enumerate(founders)
    ]
    return ValidatorSet(1, members)


def _takeover(count: int) -> list[int]:
    """The outsider's power by epoch, until it has two thirds."""
    honest, outsiders = _candidates(1, count, 0), _candidates(2, SEATS, SCORE_ONE // SEATS)
    found = _genesis_set(honest)
    standings: Mapping[bytes, Standing] = {
        item.operator: structs.replace(first_standing(item.operator), score=SCORE_ONE)
        for item in honest
    }
    shares = [0]
    candidates = [*honest, *outsiders]
    pace = Pace(PaceRecord(EPOCHS_IN_DAY * EPOCH_MS, 0))
    for time_ms in range(0, DAYS_MAX * pace.day_ms, EPOCH_MS):
        pace.see(time_ms, ((member.place, time_ms) for member in found.members))
        duties = {member.operator: {"vote": Tally(1, 1)} for member in found.members}
        measured = Measurement(found.epoch, duties, ())
        standings = pace.close_epoch(RULES, measured, found, standings, found).standings
        election = pace.elect(RULES, found, standings, candidates, EPOCH_MS)
        found, standings = election.set, election.standings
        shares.append(sum(member.power for member in found.members if member.operator[0] == 2))
        if shares[-1] >= _MARKS[-1]:
            break
    return shares


# ---- the page ---------------------------------------------------------------------------------


TABLES = {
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
