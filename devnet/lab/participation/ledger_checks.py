"""Checks that all members see the same, and of where the money is."""

from collections.abc import Iterator
from itertools import pairwise

from outcry.devnet.lab.participation.cast import Calendar
from outcry.devnet.lab.participation.check import Check, too_short
from outcry.devnet.lab.participation.history import History, Money

PPM = 1_000_000
YEAR_MS = 365 * 24 * 3_600_000
FEE_SHARE_PPM = 700_000
MONEY_EPOCHS_MIN = 6  # by then fees have been collected, shared and paid


def check_agreement(history: History, _calendar: Calendar) -> Check:
    """All members computed every set and every state root alike."""
    requirement = "all members agree on every set and every state root, and no key is used twice"
    sets: dict[int, set[str]] = {}
    roots: dict[int, set[str]] = {}
    compared = 0
    for member in history.members:
        for epoch, wire in member.sets.items():
            sets.setdefault(epoch, set()).add(wire)
        for height, root in enumerate(member.roots, 1):
            roots.setdefault(height, set()).add(root)
            compared += 1
    split_sets = sorted(epoch for epoch, found in sets.items() if len(found) > 1)
    split_roots = sorted(height for height, found in roots.items() if len(found) > 1)
    whole = len(sets) >= history.last_epoch and len(roots) >= history.blocks > 0
    seen = (
        f"{len(history.members)} members, {len(sets)} sets and {len(roots)} blocks, {compared} "
        f"roots: {len(split_sets)} sets and {len(split_roots)} roots differ"
    )
    figures = {
        "members": len(history.members),
        "sets": len(sets),
        "blocks": len(roots),
        "roots": compared,
        "sets_differ": split_sets,
        "roots_differ": split_roots,
        "doubles": history.doubles,
    }
    passed = whole and len(history.members) > 1 and not split_sets and not split_roots
    return Check("agreement", requirement, seen, passed and not history.doubles, figures)


def check_money(history: History, _calendar: Calendar) -> Check:
    """Every unit of the stake token and of the fees is accounted for."""
    requirement = (
        "the stake token's total is constant, emission is at most 2 % a year, and payments, "
        "forfeits and remainders add up to all emission and fees, to the unit"
    )
    wrong = sorted(set(_wrong_money(history)))
    if history.last_epoch < MONEY_EPOCHS_MIN and not wrong:
        return too_short("money", requirement, MONEY_EPOCHS_MIN)
    last = history.epochs[-1].money
    emitted = sum(record.money.emitted for record in history.epochs)
    slashed = sum(record.money.slashed for record in history.epochs)
    fees = [sum(record.money.fees[token] for record in history.epochs) for token in (0, 1)]
    base = sum(_outside(record.money) * record.money.elapsed_ms for record in history.epochs)
    within = emitted * YEAR_MS * PPM <= history.inflation_ppm * base
    yearly = emitted * YEAR_MS / base if base else 0.0
    audited = sum(member.audited for member in history.members)
    moving = emitted > 0 and all(fees) and last.held == history.deposited and within
    passed = not wrong and moving and audited == len(history.members)
    seen = (
        f"{last.held} units in all; {emitted} emitted ({yearly:.4%} a year), fees of {fees[0]} "
        f"and {fees[1]} paid, {slashed} slashed; {audited} of {len(history.members)} members' "
        f"books audited; {len(wrong)} differences" + (f": {wrong[0]}" if wrong else "")
    )
    figures = {
        "held": last.held,
        "deposited": history.deposited,
        "emitted": emitted,
        "emitted_yearly": round(yearly, 6),
        "fees": fees,
        "pools": list(last.pools),
        "slashed": slashed,
        "audited": audited,
        "wrong": len(wrong),
    }
    return Check("money", requirement, seen, passed, figures)


def _outside(money: Money) -> int:
    """Units of the stake token outside the reserve before it was paid from."""
    return money.held - money.reserve - money.emitted + money.forfeited[0]


def _wrong_money(history: History) -> Iterator[str]:
    """Where the books of two epochs in a row do not meet."""
    for old, new in pairwise(history.epochs):
        before, now, epoch = old.money, new.money, new.epoch
        if now.held != history.deposited:
            yield f"epoch {epoch}: {now.held} units are held"
        gained = now.slashed + now.forfeited[0] - now.emitted
        if old.epoch > 1 and now.reserve != before.reserve + gained:
            yield f"epoch {epoch}: the reserve"
        due = _outside(now) * history.inflation_ppm * now.elapsed_ms // (YEAR_MS * PPM)
        if not now.emitted <= now.due == due:
            yield f"epoch {epoch}: {now.emitted} emitted, {due} due"
        paid = [sum(item[place] for item in new.rewards.values()) for place in range(3)]
        if paid != [now.emitted, *now.fees]:
            yield f"epoch {epoch}: {paid} paid"
        for token, pool in enumerate(now.pools):
            income = now.shared[token] - before.shared[token]
            if pool + now.fees[token] + now.forfeited[token] != before.pools[token] + income:
                yield f"epoch {epoch}: the pool of token {token}"
            if now.shared[token] != now.collected[token] * FEE_SHARE_PPM // PPM:
                yield f"epoch {epoch}: the share of the fees in token {token}"
