"""Checks of which validators get a vote: sybils, poor and rich ones, a newcomer."""

from statistics import median

from outcry.devnet.lab.participation.cast import Calendar
from outcry.devnet.lab.participation.check import Check, too_short
from outcry.devnet.lab.participation.history import History

SYBILS_WANTED = 50
NEWCOMER_EPOCHS_MAX = 40  # until it has 90 % of the median power
NEWCOMER_PERCENT = 90
RICH_PERCENT_MAX = 117  # of a usual stake's power: 1.15, and what scores differ by
ENTRY_EPOCHS = 5  # within which a request of an operator shows in the set


def check_sybils(history: History, calendar: Calendar) -> Check:
    """Fifty registrations with the least stake get no vote."""
    name, requirement = "sybils", f"{SYBILS_WANTED} sybils at minimum stake gain no vote"
    needed = calendar.sybils + ENTRY_EPOCHS
    if history.last_epoch < needed:
        return too_short(name, requirement, needed)
    sybils = set(history.profiles["sybils"])
    seated = [record.epoch for record in history.epochs if sybils & record.seats.keys()]
    most = max(sum(record.power(who) for who in sybils) for record in history.epochs)
    passed = not seated and history.sybils_held >= SYBILS_WANTED
    return Check(
        name,
        requirement,
        f"{history.sybils_held} registered at once, {most} parts of power, in the set in "
        f"{len(seated)} epochs",
        passed,
        {"registered": history.sybils_held, "power_max": most, "epochs_in_set": len(seated)},
    )


def check_stake_floor(history: History, calendar: Calendar) -> Check:
    """0.86 of the median has a vote, 0.8 loses it after the grace and gets it back with more."""
    name, requirement = (
        "stake floor",
        "0.86 of the median keeps its vote, 0.8 loses it until it has more",
    )
    if "poor" not in history.profiles:
        return too_short(name, requirement, 0)
    needed = calendar.top_up + ENTRY_EPOCHS
    if history.last_epoch < needed:
        return too_short(name, requirement, needed)
    (poor,), (too_poor,) = history.profiles["poor"], history.profiles["too poor"]
    out = [record.epoch for record in history.epochs if too_poor not in record.seats]
    lost = [record.epoch for record in history.epochs if poor not in record.seats]
    stays_out = out == list(range(out[0], out[-1] + 1)) if out else False
    passed = (
        not lost
        and stays_out
        and out[0] <= ENTRY_EPOCHS
        and calendar.top_up <= out[-1] < calendar.top_up + ENTRY_EPOCHS
    )
    first, last = (out[0], out[-1]) if out else (0, 0)
    return Check(
        name,
        requirement,
        f"0.8: out in epochs {first} to {last}; 0.86: out in {len(lost)} epochs",
        passed,
        {"out_from": first, "out_to": last, "poor_epochs_out": len(lost)},
    )


def check_rich(history: History, _calendar: Calendar) -> Check:
    """Ten times the stake has the power of 1.15 times the median."""
    name, requirement = "rich", "ten times the stake has at most 1.15 times the usual power"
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
    passed = 100 < most <= RICH_PERCENT_MAX and last.power(rich) > 0
    seen = f"at most {most / 100:.3f} times the power of {usual}"
    return Check(name, requirement, seen, passed, {"ratio_max": round(most / 100, 4)})


def check_newcomer(history: History, calendar: Calendar) -> Check:
    """A diligent newcomer has nearly the median power after a while."""
    requirement = (
        f"a diligent newcomer has {NEWCOMER_PERCENT} % of the median power within "
        f"{NEWCOMER_EPOCHS_MAX} epochs"
    )
    needed = calendar.newcomer + NEWCOMER_EPOCHS_MAX
    (who,) = history.profiles["newcomer"]
    reached = None
    for record in history.epochs:
        middle = median(seat.power for seat in record.seats.values())
        if 100 * record.power(who) >= NEWCOMER_PERCENT * middle:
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
