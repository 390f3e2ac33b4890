"""The count of ballots is proportional, and loses no weight."""

from fractions import Fraction
from random import Random

import pytest

from outcry.primitives.election.phragmen import Ballot, count, finished, seat_prices

NAMES = [bytes([number]) * 20 for number in range(12)]
NEWCOMER = b"n" * 20


@pytest.fixture(params=range(10))
def ballots(request):
    rng = Random(request.param)
    return [
        Ballot(rng.randint(10**3, 10**15), tuple(rng.sample(NAMES, rng.randint(1, 5))))
        for _ in range(30)
    ]


def test_the_winners_are_those_of_exact_fractions(ballots):
    loads, winners = [Fraction()] * len(ballots), []

    def load(name):
        backers = [at for at, one in enumerate(ballots) if name in one.choices]
        carried = 1 + sum(loads[at] * ballots[at].weight for at in backers)
        return carried / sum(ballots[at].weight for at in backers)

    for _ in range(8):
        winner = min((name for name in NAMES if name not in winners), key=load)
        loads = [load(winner) if winner in b.choices else loads[at] for at, b in enumerate(ballots)]
        winners.append(winner)
    assert list(finished(count(ballots, NAMES, (), 8))) == winners


def test_backing_is_the_weight_of_the_ballots_that_approve_a_winner(ballots):
    backing = finished(count(ballots, NAMES, NAMES[:3], 4))
    assert sum(backing.values()) == sum(b.weight for b in ballots if backing.keys() & b.choices)
    for name, weight in backing.items():
        assert 0 <= weight <= sum(one.weight for one in ballots if name in one.choices)


def test_a_newcomer_wins_a_seat_just_above_the_lowest_price(ballots):
    price = min(finished(seat_prices(ballots, NAMES, NAMES[:3], 6)).values())
    for weight in (price, price + 1):
        everybody = [*ballots, Ballot(weight, (NEWCOMER,))]
        winners = finished(count(everybody, [*NAMES, NEWCOMER], NAMES[:3], 6))
        assert (NEWCOMER in winners) == (weight > price)


def test_nobody_wins_without_standing_or_without_a_ballot():
    assert finished(count([Ballot(5, (NEWCOMER,))], NAMES, NAMES, 4)) == {}
