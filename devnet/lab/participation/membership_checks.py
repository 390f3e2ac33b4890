"""Checks that power follows the stake behind it: for sybils, a rich founder and a newcomer."""

from collections.abc import Iterable

from outcry.devnet.lab.participation.cast import Calendar
from outcry.devnet.lab.participation.check import Check, too_short
from outcry.devnet.lab.participation.history import EpochRecord, History

SYBILS_WANTED = 50
NEWCOMER_EPOCHS_MAX = 40  # until its power is 90% of its part of all stake
NEWCOMER_PERCENT = 90
LIFT_PERCENT_MAX = 110  # of its part of all stake, for a voter that nobody else backs
RICH_PERCENT_MAX = 105  # of the power of another founder, since the count balances only roughly
ENTRY_EPOCHS = 5  # within which a request of an operator shows in the set


def _stake_share(record: EpochRecord, names: Iterable[str]) -> float:
    """The part of all stake that these operators have."""
    return sum(record.stakes.get(who, 0) for who in names) / max(1, sum(record.stakes.values()))


def check_sybils(history: History, calendar: Calendar) -> Check:
    """Fifty registrations with the least stake take vacant seats, but no power beyond it."""
    name = "sybils"
    requirement = f"none of {SYBILS_WANTED} sybils at minimum stake has more power than stake"
    needed = calendar.sybils + ENTRY_EPOCHS
    if history.last_epoch < needed:
        return too_short(name, requirement, needed)
    sybils = history.profiles["sybils"]
    seated = [record for record in history.epochs if record.seats.keys() & sybils]
    most = max(sum(record.share(who) for who in sybils) for record in history.epochs)
    over = [
        record.epoch
        for record in seated
        for who in sybils
        if 100 * record.share(who) > LIFT_PERCENT_MAX * _stake_share(record, [who])
    ]
    return Check(
        name,
        requirement,
        f"{history.sybils_held} registered at once, at most {most:.2%} of the power, in the set "
        f"in {len(seated)} epochs",
        not over and history.sybils_held >= SYBILS_WANTED,
        {"registered": history.sybils_held, "share_max": round(most, 5), "epochs_over": over},
    )


def check_rich(history: History, _calendar: Calendar) -> Check:
    """A founder that casts no ballot backs all founders, so its large stake gives it no lead."""
    name, requirement = "rich", "without a ballot, ten times the stake has the power of any founder"
    if "rich" not in history.profiles:
        return too_short(name, requirement, 0)
    (rich,) = history.profiles["rich"]
    usual = history.profiles["diligent"][0]
    last = history.epochs[-1]
    ratios = [
        100 * record.power(rich) / record.power(usual)
        for record in history.epochs
        if record.power(usual)
    ]
    most = max(ratios)
    if history.last_epoch < ENTRY_EPOCHS and most <= RICH_PERCENT_MAX:
        return too_short(name, requirement, ENTRY_EPOCHS)
    passed = most <= RICH_PERCENT_MAX and last.power(rich) > 0
    seen = f"at most {most / 100:.3f} times the power of {usual}"
    return Check(name, requirement, seen, passed, {"ratio_max": round(most / 100, 4)})


def check_newcomer(history: History, calendar: Calendar) -> Check:
    """A diligent newcomer has nearly the power of its stake after a while."""
    requirement = (
        f"a diligent newcomer has {NEWCOMER_PERCENT}% of the power of its stake within "
        f"{NEWCOMER_EPOCHS_MAX} epochs"
    )
    needed = calendar.newcomer + NEWCOMER_EPOCHS_MAX
    (who,) = history.profiles["newcomer"]
    reached = None
    for record in history.epochs:
        if 100 * record.share(who) >= NEWCOMER_PERCENT * _stake_share(record, [who]) > 0:
            reached = record.epoch
            break
    if reached is None and history.last_epoch < needed:
        return too_short("newcomer", requirement, needed)
    entered = next((item.epoch for item in history.epochs if who in item.seats), None)
    took = None if reached is None else reached - calendar.newcomer
    passed = took is not None and 0 < took <= NEWCOMER_EPOCHS_MAX
    seen = f"asked in epoch {calendar.newcomer}, entered in {entered}, there in {reached}"
    figures = {
        "asked": calendar.newcomer,
        "entered": entered,
        "reached": reached,
        "epochs_from_request": took,
        "epochs_from_entry": None if reached is None or entered is None else reached - entered,
    }
    return Check("newcomer", requirement, seen, passed, figures)
