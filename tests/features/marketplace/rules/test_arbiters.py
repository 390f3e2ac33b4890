"""Arbiters are drawn by bond, and answer for their cases with it."""

from collections import Counter

import pytest

from outcry.features.marketplace.rules import arbiters
from outcry.features.marketplace.rules.state import Arbiter
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types.errors import ArbiterRefused
from tests.features.marketplace.rules.world import BOND, XOM


@pytest.mark.parametrize("excluded", [b"", b"a", b"bc", b"adx"])
def test_each_unit_of_the_other_bonds_is_one_chance(excluded):
    bonds, left_out = {b"c": 3, b"a": 1, b"d": 7, b"b": 2}, {bytes([one]) for one in excluded}
    draw = arbiters.ArbiterDraw(Arbiter(*item) for item in bonds.items())
    wanted = {address: bond for address, bond in bonds.items() if address not in left_out}
    seeds = (bytes([number]) for number in range(sum(wanted.values())))
    assert Counter(draw.pick(seed, left_out).address for seed in seeds) == wanted


def test_neither_side_nor_the_first_arbiter_hears_an_appeal(world):
    for party in world.buyer, world.seller, world.first:
        world.do(party, shop.SetArbiter(900_000, 0, ["en"]))
    world.reach("heard again")
    assert world.purchase().dispute.arbiter == world.second.address


def test_if_the_chosen_arbiter_has_retired_another_is_drawn(world):
    world.reach("shipped")
    world.do(world.first, shop.RetireArbiter())
    world.do(world.buyer, shop.DisputePurchase(1))
    world.draw()
    world.do(world.second, shop.RuleDispute(1, 0))
    assert world.purchase().state == "ruled"


def test_an_arbiter_cannot_raise_the_fee_or_take_the_bond_out_of_a_case(world):
    world.reach("disputed")
    assert world.refused(world.first, shop.SetArbiter(BOND - 1, 0, ["en"])) == ArbiterRefused.code
    world.do(world.first, shop.SetArbiter(BOND, 50_000, ["en"]), shop.RetireArbiter())
    assert world.balance(world.first, XOM)[1] == BOND
    world.do(world.first, shop.RuleDispute(1, 0))
    world.wait()
    world.unbond()
    assert (world.balance(world.first, XOM)[1], world.gains()[2]) == (0, 300)


@pytest.mark.parametrize(("price", "penalty"), [(100_000, BOND // 10), (200, 10)])
def test_a_missed_deadline_costs_a_tenth_of_the_bond_or_the_highest_fee(world, price, penalty):
    world.do(world.seller, world.offer(1, variants=[shop.Variant(7, price, 1)]))
    world.reach("disputed")
    seller = world.gains(XOM)[1]
    world.wait()
    assert world.gains(XOM) == (penalty // 2, seller + penalty // 2, -penalty, 0)


def test_a_larger_bond_displaces_the_smallest_of_a_full_register(world, monkeypatch):
    monkeypatch.setattr(arbiters, "ARBITERS_ITEMS_MAX", 2)
    world.do(world.first, shop.SetArbiter(BOND + 5, 0, ["en"]))
    assert world.refused(world.buyer, shop.SetArbiter(BOND, 0, ["en"])) == ArbiterRefused.code
    world.do(world.buyer, shop.SetArbiter(BOND + 1, 0, ["en"]))
    world.unbond()
    assert world.balance(world.second, XOM)[1] == 0
