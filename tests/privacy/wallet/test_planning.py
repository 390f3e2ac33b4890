"""A plan takes few proofs, keeps origins where that matters, and tells its whole cost at once."""

from random import Random

import pytest

from outcry.features.notes.lib.faults import MemoTooLong, NotEnough, NoTransfer
from outcry.features.notes.lib.keys import PrivateAddress
from outcry.features.notes.lib.planning import Payment, Step, Withdrawal, exit_steps, most, plan
from outcry.features.notes.lib.records import GIVEN_UP, Note, common_origin
from outcry.primitives import codec

A, B, NONE = b"A" * 20, b"B" * 20, GIVEN_UP
PAYEE = PrivateAddress(bytes(32), b"k" * 32)


def note(place, units, origin=NONE, token=0):
    return Note(place, token, units, origin, bytes(32), bytes(32), place)


def notes(*held):
    return [note(place, *one) for place, one in enumerate(held)]


def pay(units):
    return Payment(0, units, PAYEE)


def withdraw(units):
    return Withdrawal(0, units, b"R" * 20)


@pytest.mark.parametrize(
    ("held", "transfer", "places", "proofs"),
    [
        pytest.param([(90,), (11,), (10,)], pay(10), [1], 1, id="the smallest note that covers it"),
        pytest.param([(9,), (8,), (3,), (1,)], pay(11), [0, 2], 1, id="and the smallest second"),
        pytest.param([(5,), (7,), (6,)], pay(16), [1, 2], 2, id="the largest are merged first"),
        pytest.param([(20, A), (90,)], pay(10), [1], 1, id="payments spend what has no origin"),
        pytest.param([(9, A), (8, B), (7, B)], pay(12), [1, 2], 1, id="and mix no origins"),
        pytest.param([(9, A), *[(5, B)] * 3], pay(12), [0, 3], 1, id="unless that saves a fee"),
        pytest.param([(20,), (90, A)], withdraw(10), [1], 1, id="withdrawals keep an origin"),
        pytest.param([(90,), *[(5, B)] * 3], withdraw(12), [1, 2], 2, id="even for another fee"),
        pytest.param([(9, A), (9, B)], withdraw(12), [0, 1], 1, id="if there is enough of it"),
        pytest.param([(99, NONE, 1), (11,)], pay(10), [1], 1, id="other tokens do not count"),
    ],
)
def test_the_choice_of_notes(held, transfer, places, proofs):
    found = plan(notes(*held), transfer, fee=1)
    assert (found.step.places, found.proofs, found.fees) == (places, proofs, proofs)
    assert found.step.transfer == (transfer if proofs == 1 else None)


def test_a_plan_costs_at_most_what_it_said_and_the_most_is_the_most():
    random = Random(1)
    for _ in range(300):
        fee = random.randrange(6)
        held = notes(*((random.randint(1, 30), random.choice([A, B, NONE])) for _ in range(7)))
        largest = most(held, 0, fee)
        with pytest.raises(NotEnough) as refused:
            plan(held, pay(largest + 1), fee)
        assert refused.value.units_max == largest
        transfer = random.choice([pay, withdraw])(
            random.choice([largest, random.randint(1, largest)])
        )
        for _ in range(plan(held, transfer, fee).proofs):
            step = plan(held, transfer, fee).step
            spent = [one for one in held if one.place in step.places]
            left = sum(one.units for one in spent) - fee
            if step.transfer:
                break
            merged = note(max(one.place for one in held) + 1, left, common_origin(spent))
            held = [*(one for one in held if one not in spent), merged]
        assert step.transfer == transfer
        assert left >= transfer.units


def test_notes_that_are_worth_less_than_a_fee_are_left_alone():
    assert most(notes((10,), (1,), (1,), (1,)), 0, fee=2) == 9
    assert most(notes((1,)), 0, fee=2) == most([], 0, fee=2) == 0


@pytest.mark.parametrize("transfer", [pay(0), withdraw(-1), Withdrawal(0, 1, bytes(20))])
def test_a_transfer_of_nothing_or_to_nobody_is_refused(transfer):
    with pytest.raises(NoTransfer):
        plan(notes((10,)), transfer, fee=1)


@pytest.mark.parametrize("memo", ["x" * 61, "ä" * 31, "a\0"])
def test_a_memo_that_does_not_fit_is_refused_before_any_merge(memo):
    with pytest.raises(MemoTooLong):
        plan(notes((5,), (5,), (5,)), Payment(0, 12, PAYEE, memo), fee=1)


@pytest.mark.parametrize("transfer", [pay(5), withdraw(5), None])
def test_a_step_can_be_stored(transfer):
    step = Step(0, [3, 4], 1, transfer)
    assert codec.decode(Step, codec.encode(step), bytes_max=1_000) == step


def test_for_the_vault_notes_go_in_pairs_the_largest_first_and_tokens_take_turns():
    held = notes((1,), (9,), (5,), (7, NONE, 1))
    assert [step.places for step in exit_steps(held)] == [[1, 2], [3], [0]]
