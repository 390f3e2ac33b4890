"""Filling the validators' room is dear, and keeps no small file out."""

import pytest

from outcry.features.leases.types import LeasesFull
from outcry.features.marketplace.types import actions as shop
from outcry.primitives.codec import AMOUNT_MAX
from tests.features.marketplace.rules.world import XOM, file

KIB, MIB, GIB = 2**10, 2**20, 2**30


def fill(world, size):
    """Have so many bytes held, as if they were paid for. The audit would find them."""
    world.shop.custody.replace_files([], [file("filling", size)])


def cents(world, action):
    before = world.gains(XOM)[1]
    world.do(world.seller, action)
    return before - world.gains(XOM)[1]


@pytest.fixture
def unaudited(world, monkeypatch):
    monkeypatch.setattr(type(world.shop), "audit", lambda _: None)
    return world


def test_huge_deliveries_leave_half_of_the_room(world):
    world.do(world.seller, world.offer(variants=[shop.Variant(7, 50, 99)]))

    def delivery(name, size):
        return shop.ShipPurchase(world.reach("accepted"), file(name, size), AMOUNT_MAX)

    for number in range(25):
        world.do(world.seller, delivery(str(number), GIB))
    assert world.refused(world.seller, delivery("more", GIB)) == LeasesFull.code
    assert cents(world, delivery("film", GIB // 2)) == 430
    assert cents(world, world.offer(bundle=file("new", MIB))) == 2


def test_a_full_room_takes_small_files_and_renews_for_a_bounded_price(unaudited):
    world, large = unaudited, file("large", 16 * MIB)
    world.do(world.seller, world.offer(1, 30, bundle=large))
    fill(world, 50 * GIB)
    assert world.refused(world.seller, world.offer(bundle=file("new", 33 * KIB))) == LeasesFull.code
    assert cents(world, world.offer(bundle=file("new", 32 * KIB))) == 1
    assert cents(world, world.offer(1, 90, bundle=large)) == 430


def test_the_price_falls_when_the_last_hold_on_a_file_ends(unaudited):
    custody, factors = unaudited.shop.custody, []
    for _ in range(2):
        fill(unaudited, 30 * GIB)
    for _ in range(2):
        custody.replace_files([file("filling", 30 * GIB)], [])
        factors.append(custody.storage_factor)
    assert factors == [16, 1]
