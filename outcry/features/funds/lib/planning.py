"""The size and the offer of a purchase, the notes that pay it, and the parts of a redemption."""

from bisect import bisect_left, insort
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from math import isqrt
from typing import Final, NamedTuple

from outcry.features.funds.types.assets import FundAssets, Pair
from outcry.features.notes.lib.faults import NotEnough
from outcry.features.notes.lib.planning import Payment, Plan, plan
from outcry.features.notes.lib.records import GIVEN_UP, Note
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.arithmetic import BASE, PPM, QUOTE, ceil_div
from outcry.primitives.notes.cover import largest_standard

OFFER_DIGITS: Final = 4  # an offer is public, and a node could mark it by further digits

_PRICE_ONE: Final = 1 << 192  # the square of a root


class PurchasePlan(NamedTuple):
    """The `plans` for the base and the quote token, and the `origin` of the shares."""

    plans: list[Plan]
    origin: bytes


def worth(root: int, amounts: Pair, side: int) -> int:
    """Both amounts in units of the `BASE` or the `QUOTE` token, at a pool's price; rounded down."""
    total = amounts[BASE] * root**2 + amounts[QUOTE] * _PRICE_ONE
    return total // (_PRICE_ONE if side == QUOTE else root**2)


def shares_for(assets: FundAssets, units: int, side: int) -> int:
    """The largest standard size that is worth at most `units` of one token; 0 if none is."""
    fitting = (
        one for one in standard_sizes() if worth(assets.root, assets.cost(one), side) <= units
    )
    return next(fitting, 0)


def standard_sizes() -> Iterator[int]:
    """All numbers of shares that can be bought, the largest first."""
    shares = largest_standard(AMOUNT_MAX, 1)
    while shares:
        yield shares
        shares = largest_standard(shares - 1, 1)


def offer_for(assets: FundAssets, shares: int, slippage_ppm: int) -> Pair:
    """The units that cover the cost while the price stays within the slippage; at least one."""
    low, high = (
        assets._replace(root=isqrt(assets.root**2 * (PPM + move) // PPM)).cost(shares)
        for move in (-slippage_ppm, slippage_ppm)
    )
    return _rounded_up(low[BASE]), _rounded_up(high[QUOTE])


def plan_purchase(notes: Sequence[Note], offers: Sequence[Payment], fees: Pair) -> PurchasePlan:
    """Choose notes of one origin for both tokens if that is possible, even for more fees.

    Errors: `NotEnough`.
    """

    def planned(some: Sequence[Note], origin: bytes) -> PurchasePlan:
        return PurchasePlan([plan(some, *due) for due in zip(offers, fees, strict=True)], origin)

    found = []
    for origin in sorted({note.origin for note in notes} - {GIVEN_UP}):
        with suppress(NotEnough):
            found.append(planned([note for note in notes if note.origin == origin], origin))
    if not found:
        return planned(notes, GIVEN_UP)
    return min(found, key=lambda one: sum(each.proofs for each in one.plans))


def redemption_parts(notes: Iterable[Note], shares: int) -> Iterator[int]:
    """The standard sizes in which notes give up to `shares`, the largest first.

    Each comes from the smallest note that has it. So origins never mix, and no size shows that its
    owner has bought twice.
    """
    held = sorted(note.units for note in notes)
    while held and (part := largest_standard(min(shares, held[-1]), 1)):
        insort(held, held.pop(bisect_left(held, part)) - part)
        shares -= part
        yield part


def _rounded_up(units: int) -> int:
    step: int = 10 ** max(0, len(str(units)) - OFFER_DIGITS)
    return max(1, ceil_div(units, step) * step)
