"""Simulated prices depend on the time since the genesis, and on a validator's settings."""

from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.features.perpetuals.service.oracle.walk import FIRST_PRICES, STRAY_PPM_MAX, Walk
from outcry.node.faults import ConfigInvalid
from tests.node.oracle.configured import GENESIS_MS, source_of
from tests.saved_files import SAVED

CENTURY_MS = 100 * 365 * 86_400_000
PRICES = """time_ms,market,ticks,spread
0,BTC-PERP,600000,120
500,ETH-PERP,300000,0
2000,BTC-PERP,610000,95
"""


def price(source, elapsed_ms, asset="BTC"):
    quote = source.quote(asset, GENESIS_MS + elapsed_ms)
    return None if quote is None else quote.price


def replayed(folder, data):
    (folder / "prices.csv").write_bytes(data.encode() if isinstance(data, str) else data)
    return source_of(folder, 'source = "replay:prices.csv"')


def test_a_walk_begins_at_the_first_prices(tmp_path):
    source = source_of(tmp_path)
    assert {asset: price(source, 0, asset) for asset in FIRST_PRICES} == FIRST_PRICES
    assert price(source, 0, "DOGE") is None


def test_all_validators_of_a_network_see_the_same_walk(tmp_path):
    one, other = (source_of(tmp_path, name=name) for name in ("v0", "v1"))
    seen = [price(one, 777 * step) for step in range(20)]
    assert seen == [price(other, 777 * step) for step in reversed(range(20))][::-1]
    assert len(set(seen)) > 15


def test_another_seed_is_another_walk():
    assert Walk("1").at("BTC", 5_000) != Walk("2").at("BTC", 5_000)


@given(st.text(max_size=3), st.integers(0, CENTURY_MS))
def test_a_walk_stays_near_its_beginning_and_never_jumps(seed, elapsed_ms):
    now, then = (Walk(seed).at("XOM", elapsed_ms + later).price for later in (0, 1_000))
    assert abs(now - 1) <= Fraction(STRAY_PPM_MAX, 10**6) < Fraction(3, 100)
    assert abs(then - now) < Fraction(1, 2_000)


def test_a_source_that_lags_says_an_earlier_price_as_new(tmp_path):
    late = source_of(tmp_path, "lag_ms = 4000")
    assert price(late, 9_000) == price(source_of(tmp_path), 5_000)
    assert late.quote("BTC", 9_000).time_ms == 9_000
    assert price(late, 1_000) == 60_000


def test_noise_is_bounded_and_differs_by_validator_and_seed(tmp_path):
    exact = source_of(tmp_path)
    settings = [("v0", 0), ("v1", 0), ("v0", 1)]
    noisy = [source_of(tmp_path, f"noise_ppm = 1000\nseed = {n}", name) for name, n in settings]
    errors = [
        tuple(price(source, ms) / price(exact, ms) - 1 for ms in range(0, 20_000, 500))
        for source in noisy
    ]
    assert len(set(errors)) == 3
    assert Fraction(1, 2_000) < max(map(abs, sum(errors, ()))) <= Fraction(1, 1_000)


@pytest.mark.parametrize(
    ("fault", "factor"), [("silent", None), ("zero", 0), ("x1000", 1_000), ("", 1)]
)
def test_a_configured_fault_changes_the_price(tmp_path, fault, factor):
    source, right = source_of(tmp_path, f'fault = "{fault}"'), price(source_of(tmp_path), 9_000)
    assert price(source, 9_000) == (None if factor is None else factor * right)
    assert bool(source.trouble) == bool(fault)


@pytest.mark.parametrize(("fault", "time_ms"), [("stuck", GENESIS_MS), ("frozen", 9_000)])
def test_a_source_that_stands_still_shows_it_by_its_time_unless_frozen(tmp_path, fault, time_ms):
    quote = source_of(tmp_path, f'fault = "{fault}"').quote("BTC", 9_000)
    assert (quote.price, quote.time_ms) == (60_000, time_ms)


def test_a_line_holds_until_the_next_of_its_market_and_the_file_begins_anew(tmp_path):
    source = replayed(tmp_path, PRICES)
    found = [price(source, ms) for ms in (0, 1_999, 2_000, 2_999, 3_000, 3 * CENTURY_MS + 2_000)]
    assert found == [60_000, 60_000, 61_000, 61_000, 60_000, 61_000]
    assert [price(source, ms, "ETH") for ms in (499, 500, 3_000)] == [None, 3_000, 3_000]
    assert price(source, 0, "XOM") is None
    assert source.quote("BTC", GENESIS_MS).spread_ppm == 120


@pytest.mark.parametrize("save", SAVED.values(), ids=SAVED)
def test_a_file_of_prices_reads_however_it_was_saved(tmp_path, save):
    assert price(replayed(tmp_path, save(PRICES)), 2_000) == 61_000


@pytest.mark.parametrize(
    "text",
    [
        "0, BTC-PERP, 600005, 0\n",
        "time,symbol,close\n2026-01-06,BTC/USD,1\n2026-01-05,BTC/USD,6.00005E+04\n",
        "BTC im März\ntime,price\n1767607200,60000.5\n".encode("latin-1"),
        "# without a head\n\n0;btc;600005",
        "Prices of May\nMarket;Time ms;Price;Note\nBTC;0;60.000,50;high\n",
        'time_ms,market,price\n0,BTC-PERP,"60,000.5"\n',
    ],
)
def test_a_file_of_prices_reads_as_people_write_it(tmp_path, text):
    assert price(replayed(tmp_path, text), 0) == Fraction("60000.5")


@pytest.mark.parametrize(
    ("text", "said"),
    [
        (PRICES + "3000,DOGE,1,0\n", "line 5: 'DOGE' is not a market; write one of BTC-PERP"),
        (PRICES + "1000,BTC,1,0\n", "line 5: its time is earlier than that of the line above"),
        (PRICES + "3000,BTC,-1,0\n", "line 5: ticks is '-1'; write a number"),
        (PRICES + "3000,BTC,1.5,0\n", "line 5: ticks is 1.5; write a whole number"),
        (PRICES + "3000,BTC,0,0\n", "line 5: 0 is not a price"),
        (PRICES + "3000,BTC,,0\n", "line 5: write either ticks or a price"),
        (PRICES + "3000,BTC,61", "line 5: 3 cells under a head of 4"),
        ("0,BTC,1,0\n1700000000000,BTC,1,0\n", "line 2: 1700000000000 is too late; count"),
        ("0,BTC,1,0\n1,BTC,1,0,7\n", "line 2: 5 cells"),
        ("when,what\n", "line 1: the head is not"),
        ("", "line 1: nothing follows"),
        ("time,price\n0,1\n", "line 1: it is unclear which market these prices are of"),
    ],
)
def test_a_wrong_line_is_named(tmp_path, text, said):
    with pytest.raises(ConfigInvalid, match=r"prices\.csv") as caught:
        replayed(tmp_path, text)
    assert said in str(caught.value)


def test_the_name_of_a_file_can_say_its_market(tmp_path):
    (tmp_path / "eth_may.csv").write_text("time,price\n1000,3001\n0,3000\n")
    source = source_of(tmp_path, 'source = "replay:eth_may.csv"')
    assert [price(source, 1_000, asset) for asset in ("BTC", "ETH")] == [None, 3_001]
