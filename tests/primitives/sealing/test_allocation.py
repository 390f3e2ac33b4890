"""Shares by power, against all coalitions counted one by one."""

from itertools import product

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.sealing import Allocation, allocate
from tests.primitives.sealing.world import some_powers


def bounds(powers, shares):
    """The most shares below a third of the power, and the fewest above 5/12."""
    below_third, above = [], []
    for chosen in product((0, 1), repeat=len(powers)):
        power = sum(p for p, is_in in zip(powers, chosen, strict=True) if is_in)
        held = sum(s for s, is_in in zip(shares, chosen, strict=True) if is_in)
        if 3 * power < sum(powers):
            below_third.append(held)
        if 12 * power > 5 * sum(powers):
            above.append(held)
    return max(below_third), min(above)


def split(powers, size):
    return tuple(power * size // sum(powers) for power in powers)


@given(some_powers)
def test_no_coalition_below_a_third_reaches_the_threshold_and_every_one_above_does(powers):
    allocation = allocate(powers)
    below_third, above = bounds(powers, allocation.shares)
    assert below_third < allocation.threshold <= above


@given(st.lists(st.integers(0, 60), min_size=1, max_size=5).filter(any))
def test_the_shares_are_the_fewest_and_their_threshold_the_largest(powers):
    allocation, size = allocate(powers), 1
    while True:
        below_third, above = bounds(powers, split(powers, size))
        if below_third < above:
            break
        size += 1
    assert allocation == Allocation(split(powers, size), above)


@given(some_powers)
def test_twelve_shares_a_validator_always_suffice(powers):
    count = sum(power > 0 for power in powers)
    below_third, above = bounds(powers, split(powers, 12 * count))
    assert below_third < 4 * count <= above


@pytest.mark.parametrize(
    ("powers", "shares", "threshold"),
    [
        ([9], (1,), 1),
        ([0, 9, 0], (0, 1, 0), 1),
        ([1, 1], (1, 1), 1),
        ([2, 1], (1, 0), 1),
        ([1, 1, 1], (1, 1, 1), 2),
        ([1, 1, 1, 1], (1, 1, 1, 1), 2),
        ([1, 1, 1, 1, 1], (1, 1, 1, 1, 1), 3),
    ],
)
def test_small_sets_divide_as_expected(powers, shares, threshold):
    assert allocate(powers) == Allocation(shares, threshold)


def test_points_are_counted_from_one_in_order_of_place():
    assert Allocation((2, 0, 3), 2).points == (range(1, 3), range(3, 3), range(3, 6))


@pytest.mark.parametrize("powers", [[], [0, 0]])
def test_nobody_with_power_gets_no_allocation(powers):
    with pytest.raises(ValueError, match="power"):
        allocate(powers)


@given(st.lists(st.integers(1, 10**6), min_size=1, max_size=8))
def test_with_more_than_32_places_the_same_coalitions_need_half_as_many_shares(powers):
    allocation = allocate([0] * 32 + powers)
    below_third, above = bounds(powers, allocation.shares[32:])
    assert below_third < allocation.threshold == above
    assert allocation.total <= 6.5 * len(powers)
