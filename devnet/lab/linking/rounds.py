"""Whom an observer names for the positions of liquidation rounds, from the pool's log alone.

    guesses = name_owners(entries)
    verdict = judge(guesses, owners, borrowers)      # only for a caller with the truth

The observer takes every account that has shielded collateral tokens for a borrower who has posted
all of them, and the loans that follow for theirs, in the same order. That gives each a position,
and a round's sums and mean health say which of those fit it best. It is right about people who act
so.
"""

from collections import Counter, defaultdict, deque
from collections.abc import Iterable, Mapping, Sequence, Set
from dataclasses import dataclass
from itertools import chain
from math import inf
from random import Random
from statistics import fmean
from typing import Final

from outcry.primitives.notes import cover
from outcry.primitives.notes.entries import Dealing, PoolEntry, Round, Shielding
from outcry.primitives.notes.operations import Change

SHUFFLES: Final = 20_000  # from which it is estimated what blind guesses achieve


@dataclass(frozen=True)
class Verdict:
    """The observer's score: of all `positions` it has `linked` some to their owners; blind guesses
    would link `expected`, and at least as many with the probability `by_chance`."""

    positions: int
    linked: int
    expected: float
    by_chance: float


class _Suspects:
    """What each account is thought to have as collateral, by token, and to owe."""

    def __init__(self, collateral: Set[int]) -> None:
        self._collateral_tokens = collateral
        self._waiting: deque[bytes] = deque()  # for their loans, in the order of their shieldings
        self.collateral: defaultdict[bytes, Counter[int]] = defaultdict(Counter)
        self.debts: dict[bytes, int] = {}

    def read(self, entry: PoolEntry) -> None:
        if isinstance(entry, Shielding) and entry.token in self._collateral_tokens:
            if entry.account not in self.collateral:
                self._waiting.append(entry.account)
            self.collateral[entry.account][entry.token] += entry.units
        operation = entry.deed if isinstance(entry, Dealing) else None
        if isinstance(operation, Change) and operation.debt > 0 and self._waiting:
            self.debts[self._waiting.popleft()] = operation.debt

    def take(self, held: Round) -> list[bytes]:
        """Those who fit a round best; they are not named again."""
        named = sorted(self.collateral, key=lambda account: self._misfit(account, held))
        for account in (named := named[: len(held.positions)]):
            del self.collateral[account]
        return named

    def _misfit(self, account: bytes, held: Round) -> tuple[bool, float]:
        """Whether its debt is too large for the round, and how far its health is from the mean."""
        debt, collateral = self.debts.get(account, 0), self.collateral[account]
        prices = held.quote.prices[: len(held.tokens)]
        worth = cover.worth([collateral[token] for token in held.tokens], prices)
        needed = debt * cover.liquidation_limit(held.quote.index)
        return debt > held.debt, abs(100 * worth / needed - held.health_percent) if debt else inf


def name_owners(entries: Sequence[PoolEntry]) -> dict[int, list[bytes]]:
    """For each round, by its place in these entries, as many accounts as it has positions."""
    rounds = {place: one for place, one in enumerate(entries) if isinstance(one, Round)}
    suspects, named = _Suspects({token for one in rounds.values() for token in one.tokens}), {}
    for place, entry in enumerate(entries):
        suspects.read(entry)
        if place in rounds:
            named[place] = suspects.take(rounds[place])
    return named


def judge(
    named: Mapping[int, Iterable[bytes]], owners: Mapping[int, Set[bytes]], borrowers: int
) -> Verdict:
    """How well the `owners` of each round were named, among so many `borrowers`.

    Blind guesses are the same names with the borrowers shuffled.
    """
    guesses = [(name, true) for place, true in owners.items() for name in named.get(place, ())]
    known = sorted({*(name for name, _ in guesses), *chain.from_iterable(owners.values())})
    everybody = [*known, *[b""] * (borrowers - len(known))]
    rng, linked, blind = Random(1), sum(name in true for name, true in guesses), []
    for _ in range(SHUFFLES):
        other = dict(zip(known, rng.sample(everybody, len(known)), strict=True))
        blind.append(sum(other[name] in true for name, true in guesses))
    by_chance = fmean(hits >= linked for hits in blind)
    return Verdict(sum(map(len, owners.values())), linked, fmean(blind), by_chance)
