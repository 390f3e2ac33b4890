"""An observer that names the providers of funds from public data. It shares no code with the score.

It keeps a probability for each owner of each shielding, lot of shares and payout. A step mixes
those that it can spend, weighted by how well amount and delay fit, and uses them up in that ratio.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from math import isclose
from typing import Final, TypeAlias

from outcry.primitives.notes import entries

FITTING_WEIGHT: Final = 1_000  # of a clue that fits, against 1
REST_PERCENT_MAX: Final = 0.5  # money of which more is left was not spent whole

Belief: TypeAlias = dict[bytes, float]
"""By owner, a weight for having made a step."""


@dataclass(slots=True)
class _Source:
    """Units by token that somebody got at a time, and the chance that they are `unspent`."""

    time_ms: int
    units: dict[int, int]
    belief: Belief
    unspent: float = 1.0


class FundObserver:
    """An observer who expects these `delays_ms` between steps, and knows subaccounts' `owners`."""

    def __init__(self, delays_ms: range, owners: Mapping[bytes, bytes]) -> None:
        self._delays_ms, self._owners = delays_ms, owners
        self._shielded: dict[bytes, _Source] = {}
        self._lots: dict[int, list[_Source]] = {}
        self._payouts: list[_Source] = []
        self._finished: set[bytes] = set()
        self._base: dict[int, int] = {}

    def read(self, entry: entries.PoolEntry) -> Belief:
        """Take in the log's next entry, and guess whose it is if it names no account."""
        if isinstance(entry, entries.FundOpening):
            self._lots[entry.fund] = []
        elif isinstance(entry, entries.Shielding):
            self._shield(entry, self._owners.get(entry.account, entry.account))
        elif isinstance(entry, entries.FundTrade):
            return self._trade(entry)
        elif isinstance(entry, entries.Spending) and entry.recipient != entries.NO_RECIPIENT:
            return self._withdraw(entry, self._owners.get(entry.recipient, entry.recipient))
        return {}

    def _shield(self, entry: entries.Shielding, owner: bytes) -> None:
        source = self._shielded.setdefault(owner, _Source(0, {}, {owner: 1.0}))
        if entry.token in self._lots:
            self._lots[entry.token].append(source := _Source(0, {}, source.belief))
        source.time_ms = entry.time_ms
        source.units[entry.token] = source.units.get(entry.token, 0) + entry.units

    def _trade(self, entry: entries.FundTrade) -> Belief:
        spent, lots, now_ms = {entry.token: entry.out}, self._lots[entry.fund], entry.time_ms
        if not entry.proceeds:
            self._base = spent
            return {}
        if entry.token == entry.fund:
            belief, results = self._spend(lots, spent, now_ms), self._payouts
        else:
            belief, results = self._spend(self._shielded.values(), self._base | spent, now_ms), lots
        results.append(_Source(now_ms, dict(entry.proceeds), belief))
        return belief

    def _withdraw(self, entry: entries.Spending, recipient: bytes) -> Belief:
        belief = self._spend(self._payouts, {entry.token: entry.out}, entry.time_ms)
        if recipient not in self._shielded:
            return belief
        self._finished.add(recipient)
        return {recipient: 1.0}

    def _spend(self, sources: Iterable[_Source], spent: dict[int, int], now_ms: int) -> Belief:
        weighted = [(source, self._weight(source, spent, now_ms)) for source in sources]
        total = sum(weight for _, weight in weighted)
        belief: Belief = defaultdict(float)
        for source, weight in weighted:
            if weight > total / FITTING_WEIGHT:
                source.unspent *= 1 - weight / total
                for owner, chance in source.belief.items():
                    belief[owner] += chance * weight / total
        return {owner: chance for owner, chance in belief.items() if owner not in self._finished}

    def _weight(self, source: _Source, spent: dict[int, int], now_ms: int) -> float:
        weight = source.unspent
        for token, out in spent.items():
            units = source.units.get(token, 0)
            if units < out:
                return 0.0
            if units <= out * (1 + REST_PERCENT_MAX / 100):
                weight *= FITTING_WEIGHT ** (2 if units == out else 1)
        return weight * FITTING_WEIGHT if now_ms - source.time_ms in self._delays_ms else weight


def chance_of_naming(belief: Belief, owner: bytes) -> float:
    """How often an observer is right who names one of its likeliest suspects."""
    highest = max(belief.values(), default=0.0)
    likeliest = [suspect for suspect, chance in belief.items() if isclose(chance, highest)]
    return likeliest.count(owner) / max(1, len(likeliest))
