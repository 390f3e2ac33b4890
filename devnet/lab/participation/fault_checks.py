"""Checks of what faults cost those who commit them, and nobody else."""

from collections.abc import Mapping

from outcry.consensus.participation import SCORE_ONE
from outcry.devnet.lab.participation.cast import Calendar
from outcry.devnet.lab.participation.check import Check, too_short
from outcry.devnet.lab.participation.history import History

SHIRKING_EPOCHS = 5  # until the score is at its floor
FLOOR_NEAR = SCORE_ONE // 20  # a score that is no further above its floor has reached it
JAILED_WITHIN_EPOCHS = 5  # of silence: three without a vote, and two until a set follows
VERDICT_EPOCHS_MAX = 1  # between the evidence and the slash
CONTRADICTION_PPM = 50_000
CENSORED_KEEP = 0.99
ENTRY_EPOCHS = 5  # within which a request of an operator shows in the set
PPM = 1_000_000


def check_equivocator(history: History, calendar: Calendar) -> Check:
    """A validator that signs twice is slashed and jailed at once, and loses its power."""
    requirement = "equivocators are slashed and jailed within an epoch of the evidence"
    needed = calendar.equivocation + 3
    if history.last_epoch < needed:
        return too_short("equivocator", requirement, needed)
    (who,) = history.profiles["equivocator"]
    shown = [
        record.epoch - 1
        for record in history.epochs
        if any(item.name == who for item in record.offences)
    ]
    verdicts = [
        (record, sentence)
        for record in history.epochs
        for sentence in record.sentences
        if sentence.name == who and sentence.reason == "contradiction"
    ]
    if not shown or not verdicts:
        return Check("equivocator", requirement, "no evidence, or no verdict", False, {})
    evidence, (record, sentence) = shown[0], verdicts[0]
    before, after = history.at(record.epoch - 1), history.at(record.epoch + 1)
    assert before is not None
    kept = record.stakes.get(who, 0)
    lost = before.stakes[who] - kept
    right = lost == before.stakes[who] * CONTRADICTION_PPM // PPM
    gone = next((item.epoch for item in history.epochs[evidence:] if who not in item.seats), None)
    back = next(
        (item.epoch for item in history.epochs if gone and item.epoch > gone and who in item.seats),
        None,
    )
    passed = (
        right
        and sentence.jailed
        and 0 <= record.epoch - evidence <= VERDICT_EPOCHS_MAX
        and len(verdicts) == 1
        and after is not None
        and who not in after.seats
    )
    seen = (
        f"evidence in epoch {evidence}, slashed and jailed in {record.epoch}, without power from "
        f"{gone}, back in {back}"
    )
    figures = {
        "contradiction": calendar.equivocation,
        "evidence": evidence,
        "slashed": record.epoch,
        "slashed_units": lost,
        "out_of_set": gone,
        "back": back,
    }
    return Check("equivocator", requirement, seen, passed, figures)


def check_shirking(history: History, calendar: Calendar) -> Check:
    """A quarter that does next to nothing falls to its floor, and is jailed once it is silent."""
    requirement = (
        f"a quarter that shirks falls to the floor of its score within {SHIRKING_EPOCHS} epochs, "
        "and is jailed when it stops voting"
    )
    start, silent = calendar.shirking.start, calendar.silent
    needed = silent + JAILED_WITHIN_EPOCHS
    if history.last_epoch < needed:
        return too_short("shirking", requirement, needed)
    names = history.profiles["shirking"]
    at_start = history.at(start)
    assert at_start is not None
    scores, floors = [], []
    for after in range(1, SHIRKING_EPOCHS + 1):
        record = history.at(start + after)
        assert record is not None
        scores.append(max(record.scores[who] for who in names))
        floors.append(max(record.qualities.get(who, SCORE_ONE) for who in names))
    before = max(at_start.scores[who] for who in names)
    jailed = _sentenced(history, names, "idle")
    last = history.at(needed)
    assert last is not None
    gone = [who for who in names if who not in last.seats]
    fell = scores[-1] <= floors[-1] + FLOOR_NEAR and floors[-1] < before // 2
    in_time = all(who in jailed and silent <= jailed[who] <= needed for who in names)
    share = history.profile_share("shirking", at_start)
    seen = (
        f"{len(names)} of {len(at_start.seats)} ({share:.1%} of the power); score "
        f"{before / SCORE_ONE:.3f}, then "
        + ", ".join(f"{score / SCORE_ONE:.3f}" for score in scores)
        + f" (floor {floors[-1] / SCORE_ONE:.3f}); silent from epoch {silent}, jailed in "
        + ", ".join(str(epoch) for epoch in sorted(set(jailed.values())))
    )
    figures = {
        "shirking": len(names),
        "members": len(at_start.seats),
        "share_at_start": round(share, 4),
        "score_before": before,
        "scores": scores,
        "floors": floors,
        "silent_from": silent,
        "jailed": sorted(set(jailed.values())),
        "share_before_jail": round(_share_before(history, names, jailed), 4),
    }
    passed = fell and in_time and len(gone) == len(names)
    return Check("shirking", requirement, seen, passed, figures)


def _share_before(history: History, names: tuple[str, ...], jailed: Mapping[str, int]) -> float:
    """The power that they have together in the last epoch before the first of them is out."""
    record = history.at(min(jailed.values())) if jailed else None
    return 0.0 if record is None else sum(record.share(who) for who in names)


def _sentenced(history: History, names: tuple[str, ...], reason: str) -> dict[str, int]:
    """The epoch of the first verdict for `reason` against each of them."""
    found: dict[str, int] = {}
    for record in history.epochs:
        for sentence in record.sentences:
            if sentence.name in names and sentence.reason == reason and sentence.jailed:
                found.setdefault(sentence.name, record.epoch)
    return found


def check_exits(history: History, calendar: Calendar) -> Check:
    """A stopped validator is jailed, a released one comes back, and one that leaves is paid."""
    name = "exits"
    requirement = (
        "a stopped validator is jailed, one that returns is released, one that leaves is paid"
    )
    if "stopped" not in history.profiles:
        return too_short(name, requirement, 0)
    needed = max(calendar.stopped, calendar.outage.end, calendar.leave) + 2 * ENTRY_EPOCHS
    if history.last_epoch < needed:
        return too_short(name, requirement, needed)
    (stopped,), (released,) = history.profiles["stopped"], history.profiles["released"]
    (leaving,) = history.profiles["leaving"]
    jailed = _sentenced(history, (stopped, released), "idle")
    after = [item for item in history.epochs if item.epoch > jailed.get(released, needed)]
    left = next((item.epoch for item in after if released not in item.seats), None)
    back = next((e.epoch for e in after if left and e.epoch > left and released in e.seats), None)
    out = next((item.epoch for item in history.epochs if leaving not in item.seats), None)
    freed = next((item.epoch for item in history.epochs if leaving not in item.stakes), None)
    stays = [e.epoch for e in history.epochs if e.epoch > needed and stopped in e.seats]
    passed = (
        calendar.stopped < jailed.get(stopped, 0) <= calendar.stopped + JAILED_WITHIN_EPOCHS
        and not stays
        and back is not None
        and out is not None
        and calendar.leave < out <= calendar.leave + ENTRY_EPOCHS
        and freed is not None
        and freed > out
    )
    seen = (
        f"stopped in {calendar.stopped}, jailed in {jailed.get(stopped)}; down in "
        f"{calendar.outage.start}, jailed in {jailed.get(released)}, back in {back}; asked to "
        f"leave in {calendar.leave}, out in {out}, stake free in {freed}"
    )
    figures = {
        "stopped": calendar.stopped,
        "stopped_jailed": jailed.get(stopped),
        "down": calendar.outage.start,
        "down_jailed": jailed.get(released),
        "released": back,
        "leave": calendar.leave,
        "left": out,
        "stake_free": freed,
    }
    return Check(name, requirement, seen, passed, figures)


def check_censorship(history: History, _calendar: Calendar) -> Check:
    """Leaders that leave out the votes and reports of others take nothing from them."""
    requirement = "censored validators lose at most 1% of their votes and of their reports"
    names = [name for profile in ("censoring", "colluding") for name in _named(history, profile)]
    if not names:
        return too_short("censorship", requirement, 0)
    led = sum(_tally(history, who, "propose")[0] for who in names)
    kept = {
        duty: min(_part(_tally(history, who, duty)) for who in history.profiles["diligent"])
        for duty in ("vote", "report")
    }
    seen = (
        f"{len(names)} censors led {led} blocks; of the diligent the worst has "
        f"{kept['vote']:.2%} of its votes and {kept['report']:.2%} of its reports"
    )
    figures = {"censors": len(names), "blocks_led": led, **kept}
    passed = led > 0 and min(kept.values()) >= CENSORED_KEEP
    return Check("censorship", requirement, seen, passed, figures)


def _named(history: History, profile: str) -> tuple[str, ...]:
    return history.profiles.get(profile, ())


def _tally(history: History, who: str, duty: str) -> tuple[int, int]:
    """(hits, chances) over the whole run."""
    found = [item.duties[who][duty] for item in history.epochs if who in item.duties]
    return sum(hits for hits, _ in found), sum(chances for _, chances in found)


def _part(tally: tuple[int, int]) -> float:
    hits, chances = tally
    return hits / chances if chances else 0.0


def check_margin(history: History, _calendar: Calendar) -> Check:
    """The calendar keeps those who fail below a third, so that the chain can go on."""
    requirement = "validators that do not always vote have less than a third of the power"
    shares = {
        record.epoch: sum(record.power(who) for who in record.failing) / record.total
        for record in history.epochs
    }
    epoch = max(shares, key=lambda at: shares[at])
    seen = f"at most {shares[epoch]:.1%}, in epoch {epoch}"
    figures = {"share_max": round(shares[epoch], 4), "epoch": epoch}
    return Check("margin", requirement, seen, 3 * shares[epoch] < 1, figures)
