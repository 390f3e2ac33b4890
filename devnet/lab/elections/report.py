"""The result of a simulation: each epoch, a row for each profile, and the checks."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from statistics import fmean

from outcry.consensus.participation import POWER_TOTAL
from outcry.devnet.lab.elections.population import Profile, Settings
from outcry.devnet.lab.participation.check import Check
from outcry.features.staking.rules.rewards import YEAR_MS

CARTEL_PERCENT_MAX = 115  # its mean share of the power over its share of the stake
SPLIT_DIFFERENCE_PERCENT_MAX = 2  # between the pay of a whole and of a split stake
CHEATS = (Profile.COPYING, Profile.LATE, Profile.SNAPSHOT)


@dataclass(frozen=True, slots=True)
class Epoch:
    """The epoch that ends on `day`, with its `stake` and `pay` in units, and the set after it.

    `largest` is one voter's share of the power, and `idle` that of the weight which backs nobody.
    """

    day: float
    voters: int
    entered: int
    jailed: int
    largest: float
    idle: float
    stake: Mapping[Profile, int]
    power: Mapping[Profile, int]
    answers: Mapping[Profile, int]
    pay: Mapping[Profile, int]


@dataclass(frozen=True, slots=True)
class Row:
    """A profile's mean shares of stake and power, the answers that it sent, and its pay."""

    profile: Profile
    validators: int
    stake: float
    power: float
    power_peak: float
    answers: int
    pay: int
    yield_yearly: float


@dataclass(frozen=True, slots=True)
class Report:
    """All that a simulation has found."""

    settings: Settings
    rows: list[Row]
    checks: list[Check]
    epochs: list[Epoch]


def make_report(settings: Settings, sizes: Mapping[Profile, int], epochs: list[Epoch]) -> Report:
    """Sum up the `epochs` for profiles with so many validators."""
    rows, yearly = {}, YEAR_MS / settings.epoch_ms
    for profile, size in sizes.items():
        powers = [one.power[profile] / POWER_TOTAL for one in epochs]
        rows[profile] = Row(
            profile=profile,
            validators=size,
            stake=fmean(one.stake[profile] / sum(one.stake.values()) for one in epochs),
            power=fmean(powers),
            power_peak=max(powers),
            answers=sum(one.answers[profile] for one in epochs),
            pay=sum(one.pay[profile] for one in epochs),
            yield_yearly=yearly * fmean(one.pay[profile] / one.stake[profile] for one in epochs),
        )
    checks = [_seats(settings, epochs), _cartel(rows[Profile.CARTEL]), _split(rows), _cheats(rows)]
    return Report(settings, list(rows.values()), checks, epochs)


def _seats(settings: Settings, epochs: Sequence[Epoch]) -> Check:
    most, entered = max(one.voters for one in epochs), sum(one.entered for one in epochs)
    return Check(
        "seats",
        "No set has more voters than seats.",
        f"at most {most} voters; a seat was taken {entered} times",
        most <= settings.seats,
        {"voters": most, "entered": entered},
    )


def _cartel(cartel: Row) -> Check:
    mean, peak = cartel.power / cartel.stake, cartel.power_peak / cartel.stake
    return Check(
        "cartel",
        f"On average the cartel has at most {CARTEL_PERCENT_MAX}% of its share, and never a third.",
        f"{mean:.3f} times on average, and {peak:.3f} times at its peak",
        100 * mean <= CARTEL_PERCENT_MAX and cartel.power_peak < 1 / 3,
        {"mean": mean, "peak": peak},
    )


def _split(rows: Mapping[Profile, Row]) -> Check:
    ratio = rows[Profile.SPLIT].pay / max(1, rows[Profile.WHOLE].pay)
    return Check(
        "splitting",
        f"A stake earns the same whole or split, within {SPLIT_DIFFERENCE_PERCENT_MAX}%.",
        f"split in {rows[Profile.SPLIT].validators}, it earned {ratio:.5f} times as much",
        100 * abs(ratio - 1) <= SPLIT_DIFFERENCE_PERCENT_MAX,
        {"ratio": ratio},
    )


def _cheats(rows: Mapping[Profile, Row]) -> Check:
    answers, pay = sum(rows[one].answers for one in CHEATS), sum(rows[one].pay for one in CHEATS)
    return Check(
        "cheating",
        "Answers that are copied, late or derived from snapshots earn nothing.",
        f"{answers} such answers earned {pay} units",
        not pay,
        {"answers": answers, "pay": pay},
    )
