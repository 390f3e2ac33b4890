"""Sizes, offers, warnings and bands, without a node."""

from math import isqrt
from types import SimpleNamespace

import pytest

from outcry.features.funds.client.previews import purchase_warnings
from outcry.features.funds.client.treasury import band_around, volatility_ppm
from outcry.features.funds.lib.planning import offer_for, plan_purchase, redemption_parts
from outcry.features.funds.types.assets import FundAssets
from outcry.features.notes.lib.planning import Payment
from outcry.features.notes.lib.records import Note


def notes_of(*held):
    return [Note(place, *one, b"", b"", 0) for place, one in enumerate(held)]


@pytest.mark.parametrize("lower", [-6_000, -10, 10, 6_000])
def test_an_offer_covers_each_price_within_the_slippage(lower):
    assets = FundAssets(1 << 96, lower, lower + 13_860, 0, 0, (0, 0))
    offer = offer_for(assets, 10**9, 10_000)
    for permille in range(990, 1_011):
        cost = assets._replace(root=isqrt((permille << 192) // 1_000)).cost(10**9)
        assert all(max(1, due) <= most for due, most in zip(cost, offer, strict=True))


def test_a_purchase_pays_for_a_merge_to_keep_its_origin():
    notes = notes_of((0, 99, b"a"), *[(0, 20, b"b")] * 3, (1, 99, b"b"))
    plans, origin = plan_purchase(notes, [Payment(token, 50, None) for token in (0, 1)], (1, 1))
    assert ([one.proofs for one in plans], origin) == ([2, 1], b"b")


def test_no_part_of_a_redemption_joins_two_notes():
    notes = notes_of((192, 100, b"a"), (192, 100, b"b"), (192, 80, b"a"))
    assert list(redemption_parts(notes, 270)) == [100, 100, 50, 20]


@pytest.mark.parametrize(
    ("change", "word"),
    [({"idle_ppm": 250_000}, "25%"), ({"mean_tick": 500}, "mean"), ({"tick": 9}, "range")],
)
def test_a_buyer_is_warned_of_a_poor_fund(change, word):
    usual = {"idle_ppm": 0, "lower": -9, "upper": 9, "tick": 0, "mean_tick": 0}
    [warning] = purchase_warnings(SimpleNamespace(**usual | change))
    assert word in warning


@pytest.mark.parametrize(("move", "low"), [(0, 48.0), (1, 43.6), (10, 30.0)])
def test_the_band_widens_with_the_volatility(move, low):
    hours = [SimpleNamespace(start_ms=n * 3_600_000, close=100 + n % 2 * move) for n in range(50)]
    assert round(band_around(500_000, volatility_ppm(hours))[0] / 10_000, 1) == low
