"""Stakes, scores and time in the set become power: exact totals, caps, ramp."""

import itertools
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.consensus.participation import POWER_TOTAL, cap_of, genesis_powers
from outcry.consensus.participation.power import (
    apportioned,
    is_large_enough,
    median_stake,
    moved,
    ramp_sixths,
    stepped,
    water_filled,
)
from tests.consensus.participation.registry import STAKE, operator

raws = st.lists(st.integers(1, 10**18), min_size=1, max_size=32).map(
    lambda values: {operator(number): value for number, value in enumerate(values)}
)


@given(raws)
def test_powers_add_up_exactly_under_the_cap_and_nobody_has_none(raw):
    powers = water_filled(raw, cap_of(len(raw)))
    assert sum(powers.values()) == POWER_TOTAL
    assert powers.keys() == raw.keys()
    assert 1 <= min(powers.values()) <= max(powers.values()) <= cap_of(len(raw))


@given(raws)
def test_more_raw_power_is_never_less_power(raw):
    powers = water_filled(raw, cap_of(len(raw)))
    for one, other in itertools.combinations(raw, 2):
        if raw[one] > raw[other]:
            assert powers[one] >= powers[other]
        if raw[one] == raw[other]:
            assert abs(powers[one] - powers[other]) <= 1


@given(raws, st.integers(1, 10**18))
def test_raising_ones_own_raw_power_never_lowers_ones_power(raw, more):
    cap = cap_of(len(raw))
    before = water_filled(raw, cap)[operator(0)]
    raised = raw | {operator(0): raw[operator(0)] + more}
    assert water_filled(raised, cap)[operator(0)] >= before


@given(raws)
def test_what_obeys_the_rules_is_left_alone(raw):
    powers = water_filled(raw, cap_of(len(raw)))
    assert water_filled(powers, cap_of(len(raw))) == powers


@given(raws, st.randoms())
def test_the_order_of_names_does_not_matter(raw, random):
    items = list(raw.items())
    random.shuffle(items)
    assert water_filled(dict(items), cap_of(len(raw))) == water_filled(raw, cap_of(len(raw)))


@given(st.lists(st.integers(10**15, 10**18), min_size=1, max_size=32))
def test_below_the_cap_powers_are_proportional_within_a_part(values):
    raw = {operator(number): value for number, value in enumerate(values)}
    cap = cap_of(len(raw))
    powers = water_filled(raw, cap)
    for one, other in itertools.combinations((name for name in raw if powers[name] < cap), 2):
        exact = Fraction(powers[other] * raw[one], raw[other])
        assert abs(powers[one] - exact) <= 1 + Fraction(raw[one], raw[other])


def test_what_the_cap_cuts_off_goes_to_the_others_in_proportion():
    raw = {operator(0): 90, operator(1): 2, operator(2): 2, operator(3): 2, operator(4): 4}
    powers = [water_filled(raw, cap_of(5))[operator(number)] for number in range(5)]
    # 0.24 for the first; then the last would have 0.304 and gets 0.24 as well.
    assert powers == [240_000, 173_334, 173_333, 173_333, 240_000]


@pytest.mark.parametrize(
    ("members", "cap"),
    [
        (1, 1_000_000),
        (2, 1_000_000),
        (3, 1_000_000),
        (4, 300_000),
        (5, 240_000),
        (6, 240_000),
        (7, 214_285),
        (8, 187_500),
        (16, 93_750),
        (32, 46_875),
    ],
)
def test_the_cap_is_the_one_of_the_protocol(members, cap):
    assert cap_of(members) == cap


@given(st.integers(1, 32))
def test_the_cap_always_leaves_room_for_the_total(members):
    assert members * cap_of(members) >= POWER_TOTAL


def test_what_cannot_fit_is_an_error():
    raw = {operator(number): 1 for number in range(3)}
    with pytest.raises(ValueError, match="do not fill"):
        water_filled(raw, 300_000)
    with pytest.raises(ValueError, match="do not fill"):
        water_filled(raw | {operator(0): 0}, POWER_TOTAL)


def test_the_ramp_takes_three_epochs():
    assert [ramp_sixths(7, epoch) for epoch in (7, 8, 9, 10, 11, 50)] == [3, 4, 5, 6, 6, 6]


def test_founders_have_no_ramp():
    assert [ramp_sixths(0, epoch) for epoch in (1, 2, 3)] == [6, 6, 6]


def test_nobody_has_power_before_it_entered():
    with pytest.raises(ValueError, match="since 7"):
        ramp_sixths(7, 6)


def test_the_median_is_the_lower_one():
    assert median_stake([5, 1, 9]) == 5
    assert median_stake([9, 5, 1, 7]) == 5
    with pytest.raises(ValueError, match="no stakes"):
        median_stake([])


@pytest.mark.parametrize(
    ("stake", "median", "enough"),
    [
        (850, 1_000, True),
        (849, 1_000, False),
        (1_000, 9_999, False),
        (100, 1, True),
        (99, 1, False),
    ],
)
def test_a_stake_is_held_to_the_median_and_to_the_minimum(stake, median, enough):
    assert is_large_enough(stake, median, 100) is enough


@given(st.integers(0, 10**9), raws)
def test_apportioning_is_exact_and_rounds_each_share_once(total, weights):
    shares = apportioned(total, weights)
    assert sum(shares.values()) == total
    for name, weight in weights.items():
        assert abs(shares[name] - Fraction(total * weight, sum(weights.values()))) < 1


def test_nothing_can_be_apportioned_to_nobody_but_nothing():
    assert apportioned(0, {operator(1): 0}) == {operator(1): 0}
    with pytest.raises(ValueError, match="nobody"):
        apportioned(1, {operator(1): 0})


@given(raws, st.data(), st.integers(0, POWER_TOTAL))
def test_a_step_goes_exactly_as_far_as_it_may_and_stays_between(raw, data, limit):
    cap = cap_of(len(raw))
    base = water_filled(raw, cap)
    other = {name: data.draw(st.integers(1, 10**6)) for name in raw}
    target = water_filled(other, cap)
    found = stepped(base, target, limit)
    assert moved(base, found) == min(limit, moved(base, target))
    assert sum(found.values()) == POWER_TOTAL
    for name in raw:
        low, high = sorted((base[name], target[name]))
        assert low <= found[name] <= high


def test_founders_have_power_by_their_stakes_up_to_the_ceiling():
    stakes = {operator(number): STAKE for number in range(5)}
    assert set(genesis_powers(stakes).values()) == {POWER_TOTAL // 5}
    richer = genesis_powers({**stakes, operator(0): 10 * STAKE})
    assert richer[operator(0)] == 223_301  # 1.15 of 5.15
    assert sum(richer.values()) == POWER_TOTAL
