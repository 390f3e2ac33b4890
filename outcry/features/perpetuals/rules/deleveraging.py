"""Deleveraging: lots that nobody takes over are closed against those who hold the other side.

First come those whose positions are worth more than 10 times their equity, then more than 2 times,
then all. In each class everybody gives the same part, so nobody loses a whole winning position
while the next one keeps all. The price is that of the liquidation: never worse than the mark.

All lots of one side of a market are divided together. One by one, each small account would leave
nothing but lots that do not divide, and the same few accounts would get all of these; a crash would
also cost as much as there are losers times winners.
"""

from collections.abc import Sequence
from typing import Final

from outcry.exchange.loops import steps
from outcry.exchange.money.shares import spread
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse, in_order
from outcry.features.perpetuals.rules.margin import Contract, Margin
from outcry.features.perpetuals.rules.steps import Step

CLASSES: Final = (10, 2)  # of leverage; who has no more than the last one is in a third


def deleverage(
    clearing: Clearinghouse, contract: Contract, forced: Sequence[tuple[Margin, Step]]
) -> None:
    """Carry out steps of one contract and direction, in their order.

    Effects: those of `Clearinghouse.fill`, for both sides.
    """
    total = sum(step.lots for _, step in forced)
    sign = 1 if total > 0 else -1
    found = _parts(contract, sign, abs(total))
    parts = iter(found)
    other, has = next(parts)
    for margin, step in forced:
        clearing.fill(margin, contract, step.lots, step.price, 0, "deleveraging")
        left = abs(step.lots)
        for _ in steps(len(found) + 1, "dividing a step"):
            if not left:
                break
            if not has:
                other, has = next(parts)
            lots = min(left, has)
            clearing.fill(other, contract, -sign * lots, step.price, 0, "counterparty")
            left, has = left - lots, has - lots


def _parts(contract: Contract, sign: int, lots: int) -> list[tuple[Margin, int]]:
    """Who gives how many of the given lots, among those whose positions have this sign."""
    classes: list[dict[Margin, int]] = [{} for _ in range(len(CLASSES) + 1)]
    holders = contract.holders
    for margin in in_order(item for item, held in holders.items() if held.size * sign > 0):
        equity, notional = margin.health()[0], margin.notional()
        rank = next((at for at, times in enumerate(CLASSES) if notional > times * equity), -1)
        classes[rank][margin] = abs(holders[margin].size)
    found: list[tuple[Margin, int]] = []
    for sizes in classes:
        parts = spread(lots, sizes)
        lots -= sum(parts.values())
        found += parts.items()
    return found
