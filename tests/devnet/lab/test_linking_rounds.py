"""The observer of liquidation rounds finds careless borrowers, and not careful ones."""

from collections import defaultdict
from random import Random

import pytest

from outcry.devnet.lab.linking.rounds import judge, name_owners
from outcry.features.notes.lib.records import Kind
from outcry.primitives.notes.entries import decode_entry
from tests.exchange.loan_world import lent
from tests.exchange.perpetual_world import ETH

BORROWERS = 16


def loans(dice):
    """(debt, ETH) that become weak one after the other."""
    debts = [dice.choice([1_000, 2_000, 5_000]) for _ in range(BORROWERS)]
    found = [(debt, debt / 3_000 / (0.68 - 0.02 * at)) for at, debt in enumerate(debts)]
    return dice.sample(found, BORROWERS)


def verdict(world):
    for price in range(240_000, 150_000, -15_000):
        world.set_price(price, ETH)
        if world.weak():
            world.liquidate()
    owners = defaultdict(set)
    for person in world.people:
        for moved in person.wallet.history:
            if moved.kind is Kind.LIQUIDATED:
                owners[moved.entry].add(person.trader.address)
    found = judge(name_owners([*map(decode_entry, world.notes.entries)]), owners, BORROWERS)
    print(found)
    return found


def take(person, debt, ether):
    person.open()
    person.pledge(ETH=ether)
    person.borrow(debt)


@pytest.mark.long
def test_who_pledges_what_was_shielded_and_borrows_at_once_is_found():
    world = lent()
    for debt, ether in loans(Random(1)):
        take(world.person(ETH=ether + 0.001), debt, ether)
    found = verdict(world)
    assert found.linked >= 0.8 * found.positions > 5


@pytest.mark.long
def test_who_shields_like_the_others_and_borrows_later_is_not():
    world, dice = lent(), Random(1)
    people = [world.person(ETH=5) for _ in range(BORROWERS)]
    for person, loan in zip(dice.sample(people, BORROWERS), loans(dice), strict=True):
        take(person, *loan)
    assert verdict(world).by_chance > 0.05


def test_the_judge_knows_what_blind_guesses_achieve():
    found = judge({0: [b"a"], 1: [b"b", b"x"]}, {0: {b"a"}, 1: {b"b", b"c"}}, borrowers=4)
    assert (found.positions, found.linked) == (3, 2)
    assert (found.expected, found.by_chance) == pytest.approx((5 / 4, 1 / 3), abs=0.02)
