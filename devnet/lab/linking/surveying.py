"""Runs the observer on a real log. It shows how sure the observer is, not whether it is right."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from statistics import median_low
from typing import Final

from outcry.devnet.lab.linking.observer import suspect
from outcry.features.notes.lib.clues import Sign, Trail, withdrawal_in
from outcry.primitives.notes.entries import PoolEntry

JUDGED_WITHDRAWALS_MAX: Final = 2_000  # earlier ones only give clues

_CLUES: Final = {
    Sign.RECIPIENT: "the recipient has shielded",
    Sign.EQUAL: "an equal amount",
    Sign.SUM: "the sum for one account",
    Sign.BURST: "a sum within an hour",
    Sign.EARLIER: "an earlier one to that account",
    Sign.RECENT: "a shielding within an hour",
    Sign.SIMILAR: "a similar amount",
    None: "none",
}


@dataclass(frozen=True)
class Row:
    """The number of `withdrawals` for which one `clue` was the most telling.

    `singled_out` of them have one suspect; `suspects` is the median of their numbers.
    """

    clue: str
    withdrawals: int
    singled_out: int
    suspects: int


@dataclass(frozen=True)
class Survey:
    """The observer's results for the latest `judged` of all `withdrawals` in a log of `entries`."""

    entries: int
    withdrawals: int
    judged: int
    rows: tuple[Row, ...]


def survey(
    entries: Sequence[PoolEntry], progress: Callable[[int], None] = lambda _done: None
) -> Survey:
    """Each withdrawal is judged by the entries before it. `progress` hears how many were read."""
    withdrawals = {n: found for n, entry in enumerate(entries) if (found := withdrawal_in(entry))}
    judged, trail = {*[*withdrawals][-JUDGED_WITHDRAWALS_MAX:]}, Trail()
    counts: dict[Sign | None, list[int]] = {sign: [] for sign in _CLUES}
    for number, entry in enumerate(entries):
        if number in judged:
            accounts, sign = suspect(trail, withdrawals[number])
            counts[sign].append(len(accounts))
            progress(number)
        trail.read(entry)
    rows = tuple(
        Row(_CLUES[sign], len(found), found.count(1), median_low(found))
        for sign, found in counts.items()
        if found
    )
    return Survey(len(entries), len(withdrawals), len(judged), rows)
