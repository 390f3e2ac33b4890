"""Checks the loans of a crash against the rules, with all participants' secrets and the log.

Others may have positions and bids, too. But if they shield, pay or lend meanwhile, the count fails.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final

from outcry.client import LoanPosition, Movement, Viewer
from outcry.devnet.check import Finding
from outcry.devnet.lab.crash.loans.people import People, Person, for_each
from outcry.devnet.lab.linking.rounds import judge, name_owners
from outcry.features.funds.lib.disclosure import is_trade
from outcry.features.loans.types.responses import LoansView
from outcry.features.notes.lib.records import Kind
from outcry.primitives.notes import cover
from outcry.primitives.notes.entries import (
    FundTrade,
    PoolEntry,
    Purchase,
    Reward,
    Round,
    Shielding,
    Sold,
    Spending,
    decode_entry,
)

BY_CHANCE_PPM_MIN: Final = 100  # an observer whose hits are less likely has learnt something

Money = Callable[[int, int], str]
"""Units of a token as people write them."""


@dataclass(frozen=True)
class Count:
    """The state of all loans and holdings at one quiet moment.

    `units` are what the people and the lenders' cash hold, by token; `liquidated` are the people's
    losses so far, each with its owner's account; and the lender's shares are worth `lent`.
    """

    loans: LoansView
    entries: list[PoolEntry]
    units: Counter[int]
    positions: list[LoanPosition]
    liquidated: list[tuple[bytes, Movement]]
    lent: int


async def count(viewer: Viewer, people: People) -> Count:
    """Ask every account and every wallet. Errors: those of `client`."""
    loans, units = await viewer.loans(), Counter[int]()
    tokens = {asset.symbol: asset.token for asset in loans.pledges}
    positions: list[LoanPosition] = []
    liquidated: list[tuple[bytes, Movement]] = []

    async def ask(person: Person) -> None:
        balances, notes = await person.trader.balances(), await person.shielded.balances()
        own, history = await person.shielded.positions(), await person.shielded.history()
        units.update({one.token: one.free + one.reserved for one in balances})
        units.update({one.token: one.units for one in notes if one.token != loans.shares})
        for position in own:
            units.update({tokens[symbol]: held for symbol, held in position.pledges.items()})
        positions.extend(own)
        losses = (one for one in history if one.kind is Kind.LIQUIDATED)
        liquidated.extend((person.trader.address, one) for one in losses)

    await for_each(people.all, ask)
    units[loans.token] += loans.lenders.cash
    entries = list(map(decode_entry, await viewer.notes.log()))
    lent = (await people.lender.shielded.lent()).shares * loans.lenders.value
    return Count(loans, entries, units, positions, liquidated, lent // max(1, loans.lenders.supply))


def conserved(
    first: Count, last: Count, people: People, fees: Sequence[int], money: Money
) -> Finding:
    """What the people and the lenders' cash have lost is what the log says that others got."""
    accounts, gone = {one.trader.address for one in people.all}, Counter[int]()
    for entry in last.entries[len(first.entries) :]:
        if is_trade(entry) or isinstance(entry, FundTrade):  # none of the people has shares
            continue
        if isinstance(entry, Shielding):
            gone[entry.token] += fees[entry.token]
        elif isinstance(entry, Spending):
            gone[entry.token] += entry.fee
        elif isinstance(entry, Reward):
            gone[entry.token] += entry.units
        elif isinstance(entry, Purchase) and entry.account not in accounts:
            gone.update({entry.token: entry.units, entry.paid_in: -entry.paid})
        elif isinstance(entry, Round):
            gone.subtract(dict(zip(entry.tokens, entry.taken, strict=False)))
    for _, moved in last.liquidated:
        gone[moved.token] += moved.units * (moved.entry >= len(first.entries))
    tokens = sorted(token for token, units in first.units.items() if units)
    missing = {token: first.units[token] - last.units[token] - gone[token] for token in tokens}
    seen = ", ".join(money(token, units) for token, units in missing.items())
    return Finding(
        "loans leave all money there, to the last unit",
        not any(missing.values()),
        f"missing: {seen}",
    )


def taken_by_the_rules(before: Count, after: Count) -> Finding:
    """Whether none is left weak, and none has lost more than its debt and the penalty."""
    lost: defaultdict[tuple[bytes, int], list[Movement]] = defaultdict(list)
    for owner, moved in after.liquidated:
        if moved.entry >= len(before.entries):
            lost[owner, moved.position].append(moved)
    wrong = sum(not _is_due(losses, after.entries) for losses in lost.values())
    weak = sum((one.health_percent or 100) < 100 for one in after.positions)
    seen = f"{len(lost)} liquidated, {wrong} of them beyond that, {weak} still weak"
    return Finding("weak positions lose their debts and 5% at most", not wrong and not weak, seen)


def _is_due(losses: Sequence[Movement], entries: Sequence[PoolEntry]) -> bool:
    held = entries[losses[0].entry]
    assert isinstance(held, Round)
    prices = dict(zip(held.tokens, held.quote.prices, strict=False))
    worth = sum((moved.units - 1) * prices[moved.token] for moved in losses)  # less its rounding
    debt = sum(moved.shares for moved in losses)
    return worth <= debt * (cover.seizure_factor(held.quote.index) + 2)


def losses_by_the_rules(before: Count, after: Count, money: Money) -> Finding:
    """Whether the sales paid lenders first, and the lender has borne its part of what they lacked.

    Interest has run meanwhile, so its shares may be worth a little more than that.
    """
    sales = [one for one in after.entries[len(before.entries) :] if isinstance(one, Sold)]
    old, new, token = before.loans.lenders, after.loans.lenders, after.loans.token
    is_in_order = all(map(_is_in_order, sales))
    is_paid = new.cash - old.cash == sum(one.proceeds - one.rewards for one in sales)
    reserve = sum(one.reserve_loss for one in sales)
    lost = sum(max(0, one.claim - one.proceeds) for one in sales) - reserve
    interest = cover.up(old.owed * (new.index - old.index), cover.ONE)
    part = before.lent / max(1, old.value - old.reserve * old.value // old.supply)
    is_borne = abs(before.lent - after.lent - lost * part) <= interest + len(sales) + 2
    seen = (
        f"sales: {len(sales)}, in which the reserve lost {money(token, reserve)}, "
        f"all lenders {money(token, lost)}, this one {money(token, before.lent - after.lent)}"
    )
    return Finding("lenders lose what the rules say", is_in_order and is_paid and is_borne, seen)


def _is_in_order(sold: Sold) -> bool:
    surplus, reward_max = sold.proceeds - sold.claim, sold.claim * cover.PENALTY_PERCENT // 100
    return sold.rewards <= min(max(0, surplus), reward_max) and sold.reserve_loss <= max(
        0, -surplus
    )


def unlinked(first: Count, last: Count, borrowers: int) -> Finding:
    """Whether an observer of the log since the first count does no better than blind guesses."""
    start, owners = len(first.entries), defaultdict[int, set[bytes]](set)
    for owner, moved in last.liquidated:
        if moved.entry >= start:
            owners[moved.entry - start].add(owner)
    verdict = judge(name_owners(last.entries[start:]), owners, borrowers)
    seen = (
        f"{verdict.linked} of {verdict.positions} linked, where guessing links "
        f"{verdict.expected:.1f}, and as many in {verdict.by_chance:.0%} of all tries"
    )
    is_blind = verdict.by_chance * 10**6 >= BY_CHANCE_PPM_MIN
    return Finding("an observer names owners no better than chance", is_blind, seen)
