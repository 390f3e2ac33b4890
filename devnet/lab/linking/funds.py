"""How often observers name the providers of a fund, beside what their privacy scores had said."""

from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from itertools import product
from random import Random
from statistics import fmean

from outcry.devnet.lab.linking import providers
from outcry.devnet.lab.linking.fund_observer import FundObserver, chance_of_naming
from outcry.devnet.lab.linking.providers import HABITS, HASTY_MS, OPENING, PATIENT_MS
from outcry.features.funds.lib.score import Outflow, PrivacyScore, Scorer
from outcry.features.funds.lib.score_trail import FundTrail
from outcry.features.funds.types.terms import LEVELS
from outcry.primitives.notes.entries import FundTrade, PoolEntry, Spending

STEPS = "purchase", "redemption", "withdrawal"


@dataclass(frozen=True)
class LinkingRate:
    """How often the better observer has `linked` a step, and the mean of 1 / score before it."""

    linked: float
    expected: float


@dataclass(frozen=True)
class ProviderRow:
    """The `rates` by step of the providers with one habit and level; None stands for notes."""

    level: int | None
    habit: str
    rates: dict[str, LinkingRate]

    def cells(self) -> list[str]:
        """The row as text."""
        rates = map(self.rates.get, STEPS)
        texts = (f"{rate.linked:.1%} ({rate.expected:.1%})" if rate else "public" for rate in rates)
        return [f"at level {self.level}" if self.level else "from notes", self.habit, *texts]


def simulate_providers(
    each_way: int, seed: int, progress: Callable[[int], None] = lambda _done: None
) -> list[ProviderRow]:
    """Judge each step when it is made. `progress` hears how many providers have finished."""
    steps, trail, finished = providers.history(each_way, Random(seed)), FundTrail(), 0
    owners = trail.owners.subaccounts = {who.account: who.owner for _, who in steps}
    observers = [FundObserver(delays_ms, owners) for delays_ms in (HASTY_MS, PATIENT_MS)]
    scorers = {owner: Scorer(trail) for owner in owners.values()}
    results: defaultdict[object, dict[str, list[list[float]]]] = defaultdict(dict)
    trail.read(OPENING)
    for observer in observers:
        observer.read(OPENING)
    for entry, who in steps:
        chances = [chance_of_naming(observer.read(entry), who.owner) for observer in observers]
        step, score = score_before(entry, scorers[who.owner])
        if score:
            results[who.level, who.habit].setdefault(step, []).append([1 / score.owners, *chances])
            progress(finished := finished + (step == STEPS[-1]))
        scorers[who.owner].remember(entry)
        trail.read(entry)
    return [
        ProviderRow(level, habit.name, {step: _rate(found) for step, found in by_step.items()})
        for level, habit in product((None, *LEVELS), HABITS)
        if (by_step := results[level, habit])
    ]


def score_before(entry: PoolEntry, scorer: Scorer) -> tuple[str, PrivacyScore | None]:
    """The step that a wallet's next entry completes, and its score; none for a shielding."""
    if not isinstance(entry, Spending):
        return "", None
    if not isinstance(entry, FundTrade):
        outflow = Outflow(entry.token, entry.out, entry.fee)
        return "withdrawal", scorer.withdrawal(outflow, entry.recipient, entry.time_ms)
    if entry.token == entry.fund:
        return "redemption", scorer.redemption(entry.fund, entry.out, entry.time_ms)
    outflows = scorer.trail.outflows(entry)
    return "purchase", scorer.purchase(outflows, entry.time_ms) if entry.proceeds else None


def _rate(results: list[list[float]]) -> LinkingRate:
    expected, *linked = map(fmean, zip(*results, strict=True))
    return LinkingRate(max(linked), expected)
