"""Turns follow power; who fails is passed over for a while, alike for everybody."""

from collections import Counter

import pytest
from hypothesis import given
from hypothesis import strategies as st
from msgspec import structs

from outcry.consensus import Kind
from outcry.consensus.block import decode_block
from outcry.consensus.leaders import (
    NO_FAILURES,
    PENALTY_ROUNDS,
    PENALTY_ROUNDS_MAX,
    Failures,
    Leaders,
    carried_over,
)
from tests.consensus.sets import SetWorld, member_of
from tests.consensus.world import NETWORK, World
from tests.sizes import sized

KEYS = [bytes([number]) * 32 for number in range(1, 5)]
powers = st.lists(st.integers(1, 50), min_size=1, max_size=12)


@given(powers, st.binary(max_size=2))
def test_over_a_cycle_everybody_leads_in_proportion_to_power(weights, seed):
    """To the turn without a seed; a seed gives or takes one, by where each begins."""
    leaders = Leaders(NETWORK, 1, weights, seed)
    total = sum(weights)
    turns = Counter(leaders.leader(r, leaders.first()) for r in range(1, total + 1))
    for index, weight in enumerate(weights):
        assert abs(turns[index] - weight) <= bool(seed)


@given(powers, st.integers(1, 20), st.sampled_from([b"", b"seed"]))
def test_turns_are_spread_evenly(weights, rounds, seed):
    """Proposer priority keeps everybody within one turn per validator of its due share."""
    leaders = Leaders(NETWORK, 2, weights, seed)
    turns = Counter(leaders.leader(r, leaders.first()) for r in range(1, rounds + 1))
    for index, weight in enumerate(weights):
        due = rounds * weight / sum(weights)
        assert abs(turns[index] - due) <= len(weights)


def test_another_epoch_has_another_order():
    orders = set()
    for epoch in range(1, 20):
        leaders = Leaders(NETWORK, epoch, [1] * 7)
        orders.add(tuple(leaders.leader(r, leaders.first()) for r in range(1, 8)))
    assert len(orders) > 10


@given(powers, st.data())
def test_those_passed_over_are_always_less_than_a_third_and_never_lead(weights, data):
    leaders = Leaders(NETWORK, 3, weights)
    standing = tuple(
        Failures(count, until)
        for count, until in data.draw(
            st.lists(
                st.tuples(st.integers(0, 8), st.integers(0, 200)),
                min_size=len(weights),
                max_size=len(weights),
            )
        )
    )
    for round_ in (1, 50, 150, 250):
        passed = leaders.passed_over(round_, standing)
        assert 3 * sum(weights[i] for i in passed) < sum(weights) or not passed
        assert leaders.leader(round_, standing) not in passed


def test_a_failure_is_forgiven_after_a_while_and_a_success_forgets_it():
    leaders = Leaders(NETWORK, 1, [1] * 5)
    first = leaders.first()
    failed = leaders.leader(1, first)
    author = next(i for i in range(5) if i != failed)
    once = leaders.after(first, first, 0, 2, author)
    assert once[failed] == Failures(1, 1 + PENALTY_ROUNDS)
    assert leaders.passed_over(2, once) == {failed}
    assert leaders.passed_over(1 + PENALTY_ROUNDS, once) == frozenset()
    round_ = next(r for r in range(100, 200) if leaders.leader(r, once) == failed)
    again = leaders.after(once, once, round_ - 1, round_ + 1, author)
    assert again[failed].count == 2
    assert again[failed].until > round_ + PENALTY_ROUNDS
    well = leaders.after(again, again, 300, 301, failed)
    assert well[failed] == NO_FAILURES
    many = first
    for step in range(12):
        later = range(step * 10_000, (step + 1) * 10_000)
        round_ = next(r for r in later if leaders.leader(r, many) == failed)
        many = leaders.after(many, many, round_ - 1, round_ + 1, author)
    assert many[failed].until - round_ == PENALTY_ROUNDS_MAX


def test_an_epoch_begins_with_what_is_left_of_the_penalties():
    standing = (Failures(2, 90), Failures(1, 20))
    assert carried_over(standing, 50, KEYS[:2], KEYS[:2]) == (Failures(2, 40), Failures(1, 0))


def test_failures_go_with_the_key_and_not_with_the_place():
    standing = (Failures(2, 90), Failures(1, 20), NO_FAILURES)
    now = (KEYS[1], KEYS[3], KEYS[2], KEYS[0])
    begun = carried_over(standing, 10, KEYS[:3], now)
    assert begun == (Failures(1, 10), NO_FAILURES, NO_FAILURES, Failures(2, 80))


@pytest.mark.long
def test_other_keys_do_not_wash_off_failures():
    """Keys may be replaced once an epoch: who never leads would never be passed over."""

    def rotating(keys, epoch):
        members = [member_of(keys, index) for index in range(5)]
        if epoch > 1:
            members[2] = structs.replace(members[2], consensus=keys[5].public)
        return members

    world = SetWorld(6, rotating, seed=3, epoch_ms=4_000)
    world.drop = lambda a, _b, kind: a == 2 and kind == Kind.PROPOSAL
    while min(world.epochs()) < 2:
        world.submit(b"at %d" % world.now)
        world.run_for(100)
    assert 2 in world.members[0].replica.statistics().passed_over


@pytest.mark.parametrize("count", sized([4], [4, 7]))
@pytest.mark.long
def test_one_that_comes_back_leads_again(count):
    world = World(count, seed=42)
    world.crash(1)
    world.run_for(6_000)
    world.start(1)
    for number in range(40):
        world.submit(b"c%d" % number)
        world.run_for(100)
    authors = {decode_block(wire, NETWORK).author for wire in world.members[0].stored[-200:]}
    assert 1 in authors
    world.assert_agreement()
