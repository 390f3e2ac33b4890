"""Who proposes which weak positions, and when."""

from itertools import count

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.features.loans.lib.discovery import ALONE_MS, EXPOSE_MS, TURN_MS, Discovery, batches_of
from outcry.features.loans.lib.positions import Positions
from outcry.features.loans.types.actions import ROUND_ITEMS_MAX
from outcry.primitives.notes import cover
from outcry.primitives.notes.cover import ONE
from outcry.primitives.notes.operations import Quote
from outcry.privacy.statements import Position

AMOUNTS = st.integers(0, 2**63 - 1)
BY_SLOT = st.tuples(AMOUNTS, AMOUNTS, AMOUNTS, AMOUNTS)


def quote(price):
    """For a debt of 80, a pledge of 1 is weak below 100."""
    return Quote((price * ONE, 0, 0, 0), ONE)


class Scene:
    def __init__(self, *debts):
        self.table, self.now_ms, self.rounds, self.places = Positions(), 1_000_000, 0, count()
        self.discovery = Discovery(self.table)
        self.add(*debts)

    def add(self, *debts):
        for debt in debts:
            self.table.keep(Position((1, 0, 0, 0), debt, 7, 0, next(self.places), ()))

    def wait(self, ms, price):
        """A look now, and one in each second."""
        for passed_ms in range(0, ms + 1, 1_000):
            self.discovery.look(price and quote(price), self.now_ms + passed_ms, self.rounds)
        self.now_ms += ms

    def debts(self, rank):
        return [self.table.by_nullifier[one].debt for one in self.discovery.batch(rank)]


@given(BY_SLOT, AMOUNTS, BY_SLOT, AMOUNTS)
def test_the_table_finds_exactly_what_the_statement_calls_weak(pledges, debt, prices, index):
    table = Positions()
    table.keep(Position(pledges, debt, 7, 0, 0, ()))
    is_weak = cover.worth(pledges, prices) < debt * cover.liquidation_limit(index)
    assert len(table.weak(Quote(prices, index))) == is_weak


@given(st.integers(2, 200))
def test_no_round_is_too_large_and_none_is_left_alone(size):
    batches = batches_of(list(range(size)))
    assert [one for batch in batches for one in batch] == list(range(size))
    assert all(1 < len(batch) <= ROUND_ITEMS_MAX for batch in batches)


def test_each_rank_has_a_batch_of_its_own_and_the_largest_debts_go_first():
    scene = Scene(*range(81, 101), 80)
    scene.wait(0, 100)
    assert [scene.debts(rank) for rank in range(3)] == [
        [*range(100, 90, -1)],
        [*range(90, 80, -1)],
        [],
    ]


def test_whoever_has_no_batch_takes_over_in_turn_unless_somebody_is_at_work():
    scene = Scene(81, 82, 83)
    scene.wait(TURN_MS, 100)
    assert [bool(scene.debts(rank)) for rank in range(3)] == [True, True, False]
    del scene.table.by_nullifier[scene.discovery.weak[0]]
    scene.wait(0, 100)
    assert [scene.debts(rank) for rank in range(2)] == [[82, 81], [82, 81]]
    scene.rounds += 1
    scene.wait(0, 100)
    assert [scene.debts(rank) for rank in range(2)] == [[82, 81], []]


@pytest.mark.parametrize("shield", [90, 200])
def test_who_saves_a_position_of_each_round_just_in_time_shields_no_other_for_long(shield):
    scene, attempts = Scene(100, *[shield] * 8), 0
    scene.wait(0, 89)
    while shield in scene.debts(0):
        saved = scene.discovery.batch(0)[scene.debts(0).index(shield)]
        del scene.table.by_nullifier[saved]
        scene.add(shield)
        scene.wait(0, 89 - (attempts := attempts + 1))
        assert attempts <= 8
    assert scene.debts(0) == [100]


def test_a_position_waits_for_company_but_not_for_ever():
    scene = Scene(80, 70)
    scene.wait(ALONE_MS - 1_000, 99)
    assert scene.debts(0) == []
    scene.wait(1_000, 99)
    assert (scene.debts(0), scene.debts(1)) == ([80], [])


def test_a_position_does_not_wait_if_that_would_cost_the_lenders():
    scene = Scene(80)
    scene.wait(5_000, 90)
    assert scene.debts(0) == []
    scene.wait(0, 89)
    assert (scene.debts(0), scene.debts(1)) == ([80], [])


def test_a_price_that_comes_and_goes_pauses_the_time_of_those_who_hold_its_token():
    scene = Scene(80)
    scene.wait(ALONE_MS - 1_000, 99)
    for _ in range(3):
        scene.now_ms += 1_000
        scene.discovery.look(quote(198), scene.now_ms, 0, [0])
    assert scene.discovery.weak == []
    scene.wait(0, 99)
    assert scene.debts(0) == [80]


def test_a_position_with_much_of_a_token_without_a_price_has_a_round_of_its_own():
    scene, rounds = Scene(110, 130, 140), []
    for debt in 120, 1:
        scene.table.keep(Position((0, 1, 0, 0), debt, 7, 0, next(scene.places), ()))
    for _ in range(3):
        scene.discovery.look(Quote((135 * ONE, ONE, 0, 0), ONE), scene.now_ms, len(rounds), [0])
        rounds.append(scene.debts(0))
        for taken in scene.discovery.batch(0):
            del scene.table.by_nullifier[taken]
    assert rounds == [[140], [130], [120, 1]]


def test_only_time_with_good_prices_counts_and_a_recovery_ends_it():
    scene = Scene(80)
    scene.wait(EXPOSE_MS - 1_000, 50)
    scene.wait(EXPOSE_MS, None)
    assert (scene.debts(0), scene.discovery.weak_for(EXPOSE_MS)) == ([], [])
    scene.wait(1_000, 50)
    assert len(scene.discovery.weak_for(EXPOSE_MS)) == 1
    scene.wait(0, 100)
    scene.wait(1_000, 50)
    assert scene.discovery.weak_for(EXPOSE_MS) == []
