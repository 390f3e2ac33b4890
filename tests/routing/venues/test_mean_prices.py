"""The oracle's time-weighted prices, against Uniswap's own contracts."""

import pytest

from tests.node.oracle.contracts import entry, feed, new_feed, polled

pytestmark = pytest.mark.extras("anvil", "venues")

WIDE = [300_000]


def observed(real, widths=WIDE, **amounts):
    """A pool that has kept observations for more than a window."""
    pool = real.concentrated(500, widths, **amounts or {"ETH": 10_000, "USD": 30_000_000})
    real.world.send(pool, "increaseObservationCardinalityNext(uint16)", 16)
    real.world.advance(5)
    real.provide(pool, (-50, 50, 1))
    real.world.advance(700)
    return pool


def line(real, pool, asset="ETH", token="", quote="USD", **keys):
    token = real.world.address(token or asset)
    return entry(f"uniswap.{asset}", address=pool, token=token, quote=quote, **keys)


def read(real, *lines):
    return polled(real.world, real.world.folder, *lines)


def test_either_token_of_a_pool_has_its_price_in_any_quote(real):
    eth, btc = observed(real), observed(real, BTC=500, ETH=10_000)
    lines = (
        line(real, eth),
        line(real, eth, "DAI", "USD", "ETH"),
        line(real, btc, "BTC", quote="ETH"),
    )
    wanted = {"ETH": 3_000, "DAI": 1, "BTC": 60_000}
    assert read(real, *lines).prices == pytest.approx(wanted, rel=2e-4)


def test_the_depth_is_the_purchase_that_moves_the_price_by_two_percent(real):
    pool = observed(real)
    for depth, assets in (299_000, {"ETH", "DAI"}), (301_000, set()):
        eth = line(real, pool, depth_usd=depth)
        other = line(real, pool, "DAI", "USD", "ETH", depth_usd=depth)
        rate = feed("ETH", new_feed(real.world, 3_000))
        assert set(read(real, eth, other, rate).prices) == assets
    real.trade(pool, 300_000, "USD", "ETH")
    real.world.advance(700)
    assert read(real, line(real, pool)).prices["ETH"] == pytest.approx(3_060, rel=3e-4)


def test_a_trade_counts_by_the_time_since_and_a_large_one_ends_the_price(real):
    real.trade(pool := observed(real), 150_000, "USD", "ETH")
    real.world.advance(300)
    assert 3_014 < read(real, line(real, pool)).prices["ETH"] < 3_022
    real.trade(pool, 3_000_000, "USD", "ETH")
    assert "deviation_ppm" in read(real, line(real, pool)).trouble


def test_liquidity_that_was_absent_for_a_part_of_the_window_is_no_depth(real):
    real.provide(pool := observed(real, ETH=1, USD=3_000), (-5_000, 5_000, 10**19))
    real.world.advance(400)
    assert "below depth_usd" in read(real, line(real, pool)).trouble
    real.world.advance(300)
    assert read(real, line(real, pool)).trouble == ""


def test_an_unfit_pool_gives_no_price(real):
    single, pool = real.concentrated(3_000, WIDE, ETH=10_000, USD=30_000_000), observed(real)
    for written, trouble in (
        (line(real, single), "too few observations"),
        (line(real, pool, window_s=3_600), "too few observations"),
        (line(real, pool, idle_s=600), "stood still"),
        (line(real, pool, "BTC"), "does not trade that token"),
        (line(real, real.world.address("ETH")), "has no pool"),
    ):
        source = read(real, written)
        assert not source.prices
        assert trouble in source.trouble
