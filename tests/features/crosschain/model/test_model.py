"""All histories of the model; that it notices mistakes; and that its lock is the exchange's."""

from itertools import product

import pytest

from outcry.features.crosschain.lib.policy import Paying, Payment, SwapMove, next_move
from tests.features.crosschain.model.search import ACTIONS, Model, after
from tests.features.crosschain.rules.world import LockWorld
from tests.sizes import sized

SIDES = ("owner", "payer")
both_directions = pytest.mark.parametrize("direction", ["deposit", "withdrawal"])


@both_directions
@pytest.mark.parametrize("side", SIDES)
def test_a_side_that_is_there_in_its_turns_never_loses(direction, side):
    states, loss = Model(direction, side).search()
    assert loss is None
    assert {state.lock.status for state in states} == {"open", "taken", "taken_back", "returned"}


def takes_without_cancelling(lock, side, seen):
    move = next_move(lock, side, seen)
    return SwapMove.TAKE if move is SwapMove.CANCEL else move


def confirms_before_finality(lock, side, seen):
    is_pending = seen.payment is Payment.PENDING
    return next_move(lock, side, seen._replace(payment=Payment.FINAL) if is_pending else seen)


def believes_an_empty_address(lock, side, seen):
    is_empty = seen.payment is Payment.MISSING
    return next_move(lock, side, seen._replace(paying=Paying.UNSIGNED) if is_empty else seen)


def ignores_the_age(lock, side, seen):
    return next_move(lock, side, seen._replace(age_ms=0))


def takes_in_the_last_quarter(lock, side, seen):
    is_own_turn = lock.turn(seen.clock_ms).side == side and not seen.age_ms
    return SwapMove.TAKE if is_own_turn else next_move(lock, side, seen)


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("mistake", "side", "is_present"),
    [
        (takes_without_cancelling, "owner", True),
        (confirms_before_finality, "owner", True),
        (believes_an_empty_address, "payer", True),
        (ignores_the_age, "payer", False),
        (takes_in_the_last_quarter, "payer", False),
    ],
)
def test_the_search_finds_a_loss_for_each_mistake(mistake, side, is_present):
    assert Model("deposit", side, is_present=is_present, next_move=mistake).search()[1]


@pytest.mark.exhaustive
@pytest.mark.parametrize("turn", sized([2, 3], [1, 2, 3, 4]))
def test_the_models_lock_does_what_the_exchanges_does(turn):
    world = LockWorld()
    for decision, side, action in product((None, "confirm", "cancel"), SIDES, ACTIONS):
        swap = world.opened()
        if decision:
            swap.send("owner", decision)
        swap.wait_for_turn(turn)
        for move in (side, action), ("owner", "take"), ("payer", "take"), (side, action):
            expected = after(swap.lock, world.locks.clock_ms, *move)
            swap.send(*move)
            assert (swap.lock.decision, swap.lock.status) == (expected.decision, expected.status)
