"""A history as a table, and as the JSON that others read.

report = make_report(history, checks, recomputation)
report.rows, report.epochs, report.passed
"""

import platform
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from importlib.metadata import PackageNotFoundError, version

from outcry.consensus.participation import SCORE_ONE
from outcry.devnet.lab.participation.cast import Calendar
from outcry.devnet.lab.participation.check import Check
from outcry.devnet.lab.participation.history import EpochRecord, History, Sentence
from outcry.devnet.lab.participation.recomputation import RECOMPUTATION_SECONDS_MAX, Recomputation

SHARE_DIGITS = 6
_YEAR_MS = 365 * 24 * 3_600_000


@dataclass(frozen=True, slots=True)
class Row:
    """One profile: shares of the power of one such operator on average, in parts of 1.

    first, last, lowest  power share when it first was in the set, at the end, and at the lowest
    score                at the end, 0 to 1; None without any
    jailed, slashed      epochs in which one of them was
    yield_yearly         emission and fees in the stake token that it earned, per stake and year
    """

    profile: str
    operators: int
    first: float
    last: float
    lowest: float
    score: float | None
    jailed: list[int]
    slashed: list[int]
    yield_yearly: float


@dataclass(frozen=True)
class Report:
    """Everything that `outcry devnet participation --json` writes."""

    seed: int
    versions: Mapping[str, str]
    epochs_run: int
    blocks: int
    messages: int
    virtual_s: int
    passed: bool
    checks: Sequence[Check]
    rows: Sequence[Row]
    calendar: Calendar
    recomputation: Recomputation | None
    epochs: Sequence[Mapping[str, object]]


def make_report(
    history: History,
    calendar: Calendar,
    checks: Sequence[Check],
    recomputation: Recomputation | None,
) -> Report:
    """All of it. It has passed when no check is broken."""
    found = list(checks)
    if recomputation is not None:
        found.append(check_recomputation(recomputation))
    return Report(
        seed=history.seed,
        versions=versions(),
        epochs_run=history.last_epoch,
        blocks=history.blocks,
        messages=history.messages,
        virtual_s=history.virtual_ms // 1_000,
        passed=all(check.passed is not False for check in found),
        checks=found,
        rows=[row_of(history, profile) for profile in history.profiles],
        calendar=calendar,
        recomputation=recomputation,
        epochs=[_epoch(history, record) for record in history.epochs],
    )


def versions() -> dict[str, str]:
    """Of Outcry and of Python."""
    try:
        own = version("outcry")
    except PackageNotFoundError:
        own = "unknown"
    return {"outcry": own, "python": platform.python_version()}


def check_recomputation(found: Recomputation) -> Check:
    """That an epoch is computed again fast enough."""
    seen = (
        f"{found.seconds:.3f} s of processor time for {found.blocks} blocks of "
        f"{found.validators} validators"
    )
    return Check(
        "recomputation",
        f"an epoch is computed again from its blocks within {RECOMPUTATION_SECONDS_MAX:.0f} s",
        seen,
        found.seconds <= RECOMPUTATION_SECONDS_MAX,
        {"seconds": found.seconds, "blocks": found.blocks, "validators": found.validators},
    )


def row_of(history: History, profile: str) -> Row:
    """The table's row for one profile."""
    names = history.profiles[profile]
    shares = [sum(record.share(who) for who in names) / len(names) for record in history.epochs]
    since = next((place for place, share in enumerate(shares) if share > 0), None)
    scores = [history.epochs[-1].scores[who] for who in names if who in history.epochs[-1].scores]
    return Row(
        profile=profile,
        operators=len(names),
        first=0.0 if since is None else round(shares[since], SHARE_DIGITS),
        last=round(shares[-1], SHARE_DIGITS),
        lowest=0.0 if since is None else round(min(shares[since:]), SHARE_DIGITS),
        score=round(sum(scores) / len(scores) / SCORE_ONE, 4) if scores else None,
        jailed=_epochs_of(history, names, lambda sentence: sentence.jailed),
        slashed=_epochs_of(history, names, lambda sentence: sentence.slash_ppm > 0),
        yield_yearly=round(_yield(history, names), 5),
    )


def _epochs_of(history: History, names: Sequence[str], of: Callable[[Sentence], bool]) -> list[int]:
    return sorted(
        {
            record.epoch
            for record in history.epochs
            for sentence in record.sentences
            if sentence.name in names and of(sentence)
        }
    )


def _yield(history: History, names: Sequence[str]) -> float:
    """Units of the stake token earned, per unit that was staked and year."""
    earned = staked = 0
    for record in history.epochs:
        for who in names:
            earned += sum(record.rewards.get(who, (0, 0, 0))[:2])
            staked += record.stakes.get(who, 0) * record.money.elapsed_ms
    return earned * _YEAR_MS / staked if staked else 0.0


def _epoch(history: History, record: EpochRecord) -> dict[str, object]:
    """One epoch by operator; the sybils, who are all alike, together."""
    sybils = set(history.profiles.get("sybils", ()))
    shown = [
        name
        for names in history.profiles.values()
        for name in names
        if name not in sybils and name in record.statuses
    ]
    registered = sum(name in record.statuses for name in sybils)
    return {
        "epoch": record.epoch,
        "height": record.height,
        "time_ms": record.time_ms,
        "operators": {
            name: {
                "power": record.power(name),
                "stake": record.stakes.get(name, 0),
                "score": record.scores.get(name),
                "status": record.statuses[name],
            }
            for name in shown
        },
        "sybils": {
            "registered": registered,
            "power": sum(record.power(name) for name in sybils),
        },
        "verdicts": [
            {"name": item.name, "reason": item.reason, "slash_ppm": item.slash_ppm}
            for item in record.sentences
        ],
        "evidence": [
            {"name": item.name, "epoch": item.epoch, "height": item.height}
            for item in record.offences
        ],
        "failing": list(record.failing),
        "emitted": record.money.emitted,
        "fees": list(record.money.fees),
        "reserve": record.money.reserve,
        "pools": list(record.money.pools),
    }
