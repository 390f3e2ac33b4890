"""Each connector beside its maker's contracts."""

from random import Random

import pytest
from msgspec.structs import replace

from outcry.routing.router.route import TRANSACTION_GAS
from outcry.routing.venues import balancer, uniswap_v3
from tests.sizes import sample, sized

pytestmark = pytest.mark.extras("anvil", "venues")
DOLLARS = {"USD": 1_000_000, "DAI": 1_000_000}


def capacity(pool, side):
    return sum(size / lower - size / upper for upper, lower, size in pool.ranges(side))


def estimate(pool, side, amount):
    """What the pool's ranges say that it pays."""
    paid = 0
    for upper, lower, size in pool.ranges(side):
        taken = min(amount, size / lower - size / upper)
        paid, amount = paid + taken * upper / (1 / upper + taken / size), amount - taken
    return paid


async def check_exact(view, count):
    """Random amounts of all sizes that the pools take; the pools."""
    rng, pools = Random(1), await view.pools()
    for _ in range(count):
        pool, side = rng.choice(pools), rng.randrange(2)
        most = 0.99 * capacity(pool, side)
        units = int(rng.choice([most ** rng.random(), most * rng.random()])) + 1
        quoted = pool.quote(side, units)
        assert quoted == await view.pays(pool, side, units), (pool.state, pool.tokens, side, units)
        if min(units, quoted) > 10**7 and units > most / 10**6:  # rounding no longer matters
            assert quoted == pytest.approx(estimate(pool, side, units), rel=5e-3)
    return pools


def one_of_each(real):
    return [
        real.pair(**DOLLARS),
        real.concentrated(500, [10, 30, 50, 70, 90, 9_000], USD=20_000, DAI=20_000),
        real.weighted([60, 40], USD=1_500_000, DAI=1_000_000),
        real.stable(200, **DOLLARS),
    ]


def one_of_all_venues(real):
    widths, amounts = [10, 30, 50, 70, 90, 9_000], {"USD": 20_000, "DAI": 20_000}
    return [
        *one_of_each(real),
        real.managed(500, widths, **amounts),
        real.concentrated(500, widths, "pancakeswap-v3", **amounts),
        real.pair("sushiswap-v2", **DOLLARS),
    ]


async def test_v3_is_exact_over_ticks_words_and_gaps(real):
    for fee in uniswap_v3.SPACINGS:
        pool = real.concentrated(fee, [0, 70, 600], ETH=100, USD=300_000)
        real.provide(pool, (-90_000, -1_500, 10**15), (1_300, 400_000, 10**16))
    async with real.opened("ETH", "USD") as view:
        assert len(await check_exact(view, sized(30, 1_500))) == 4


async def test_v3_is_exact_at_the_end_of_all_prices(real):
    pool = real.concentrated(10_000, [], ETH=10**18, DAI="1e-18")
    real.change(pool, [(-887_200, 887_200, 2**110)])
    async with real.opened("ETH", "DAI") as view:
        [pool] = await check_exact(view, sized(10, 200))
        assert pool.quote(0, 2**255) == pool.quote(1, 2**255) == 0


async def test_pancakeswap_is_exact_at_each_of_its_fees(real):
    for fee in 100, 500, 2_500, 10_000:
        pool = real.concentrated(fee, [0, 70, 600], "pancakeswap-v3", ETH=100, USD=300_000)
        real.provide(pool, (-90_000, -1_500, 10**15), (1_300, 400_000, 10**16))
    async with real.opened("ETH", "USD") as view:
        assert len(await check_exact(view, sized(30, 1_500))) == 4


@pytest.mark.parametrize(("held", "routed"), sample([("ETH", "ETH"), ("GAS", "WGAS")], 1))
async def test_v4_is_exact_with_a_protocol_fee_for_each_direction(real, held, routed):
    for fee, charged in {100: (0, 0), 500: (125, 0), 3_000: (1, 1_000), 10_000: (999, 777)}.items():
        pool = real.managed(fee, [0, 70, 600], **{held: 10, "USD": 30_000})
        real.provide(pool, (-90_000, -1_500, 10**14), (1_300, 400_000, 10**15))
        real.set_protocol_fees(pool, *charged)
    async with real.opened(routed, "USD") as view:
        assert len(await check_exact(view, sized(30, 1_500))) == 4


async def test_v4_has_the_pools_of_the_settings_tiers_unless_they_are_empty_or_have_hooks(real):
    usual = real.managed(500, [100], **DOLLARS)
    further = {real.managed(fee, [100], spacing, **DOLLARS) for fee, spacing in ((0, 1), (500, 7))}
    real.managed(100, [], **DOLLARS)
    real.managed(3_000, [100], hooks=(1 << 5).to_bytes(20), **DOLLARS)  # called before a donation
    async with real.opened(*DOLLARS) as view:
        assert [pool.address for pool in await view.pools()] == [usual]
    real.settings["uniswap-v4"] = replace(real.venues[0], tiers=((0, 1), (500, 7), (500, 10)))
    async with real.opened(*DOLLARS) as view:
        pools = await check_exact(view, 10)
    assert sorted(pool.address for pool in pools) == sorted({usual, *further})


async def test_v4_quotes_no_more_than_its_manager_can_count(real):
    pool = real.managed(10_000, [], ETH=1, DAI=1)
    real.change(pool, [(-887_200, 887_200, 2**114)])
    async with real.opened("ETH", "DAI") as view:
        [pool] = await view.pools()
        assert pool.quote(0, 2**127 - 1) == await view.pays(pool, 0, 2**127 - 1) > 0
        assert pool.quote(0, 2**127) == await view.pays(pool, 0, 2**127) == 0


async def test_dust_ticks_cost_gas_and_end_what_is_read(real, monkeypatch):
    monkeypatch.setattr(uniswap_v3, "TICKS_ITEMS_MAX", most := sized(8, 128))
    pool = real.concentrated(100, [1_000], **DOLLARS)
    real.provide(pool, *((-n, n, 1) for n in range(most + 4)))
    async with real.opened(*DOLLARS) as view:
        [pool] = await check_exact(view, 4)
    assert len(pool.state.nets) == 2 * most
    assert pool.quote(0, int(1.01 * capacity(pool, 0))) == 0
    assert pool.gas(0, int(0.999 * capacity(pool, 0))) > most * uniswap_v3.TICK_GAS


@pytest.mark.parametrize("version", sample(["1", "pairs", "2", "3"], 2))
async def test_weighted_pools_are_exact_up_to_their_limit(real, version):
    rates = real.stable(5, XOM=1_000, DAI=1_700)  # its shares have a rate, as a yielding token does
    real.trade(rates, 900, "XOM", "DAI")
    real.weighted([99, 1], version, rates=rates, ETH=33_000, DAI=1_000_000)
    if version == "pairs":
        real.weighted([50, 50], version, ETH=1_000, USD=3_000_000)
    else:
        real.weighted([40, 20, 10, 10, 20], version, ETH=400, USD=6e5, DAI=3e5, BTC=5, XOM=7)
    async with real.opened("ETH", "USD", "DAI", "BTC") as view:
        pool = (await check_exact(view, sized(20, 1_000)))[0]
        most = int(capacity(pool, 0))
        for units, is_taken in (most, True), (most * 103 // 100, False):
            assert pool.quote(0, units) == await view.pays(pool, 0, units)
            assert bool(pool.quote(0, units)) == is_taken


async def test_stable_pools_are_exact_with_two_to_five_tokens(real):
    real.stable(5_000, **DOLLARS)
    real.stable(1, USD=5_000, DAI=900_000, XOM=70_000)
    real.stable(137, **DOLLARS, XOM=1_300_000, ETH=200_000, BTC=999_999)
    async with real.opened("USD", "DAI", "XOM") as view:
        assert len(await check_exact(view, sized(30, 2_000))) == 7


async def test_a_changing_amplification_is_that_of_the_block(real):
    pool, world = real.stable(50, USD=1_000_000, DAI=300_000), real.world
    ramp = "startAmplificationParameterUpdate(uint256,uint256)"
    world.send(pool, ramp, 100, world.time_s() + 2 * 86_400)
    async with real.opened(*DOLLARS) as view:
        [before] = await check_exact(view, 2)
        world.advance(50_000)
        [after] = await check_exact(view, 4)
    assert before.state.curve.amplification < after.state.curve.amplification < 100_000


async def test_paused_pools_are_left_out(real):
    paused, other = real.stable(200, **DOLLARS), real.weighted([50, 50], "1", **DOLLARS)
    async with real.opened(*DOLLARS) as view:
        real.govern(paused, "pause()")
        assert [pool.address for pool in await view.pools()] == [other]
        real.govern(real.vault, "setPaused(bool)", True)
        assert await view.pools() == []


async def test_a_disabled_factorys_pool_in_recovery_mode_trades_until_it_is_paused(real):
    pool = real.weighted([50, 50], **DOLLARS)
    real.govern(real.factory("balancer-weighted-3"), "disable()")
    real.govern(pool, "enableRecoveryMode()")
    async with real.opened(*DOLLARS) as view:
        [found] = await check_exact(view, 4)
        real.govern(pool, "pause()")
        assert await view.pools() == []
        assert await view.pays(found, 0, int(capacity(found, 0) / 2)) == 0


async def test_dust_pools_do_not_crowd_out_a_deep_one(real, monkeypatch):
    monkeypatch.setattr(balancer, "PAIR_POOLS_MAX", 1)
    pools = [real.stable(200, USD=amount, DAI=amount) for amount in (1, 1_000, 2)]
    async with real.opened(*DOLLARS) as view:
        assert [pool.address for pool in await view.pools()] == [pools[1]]


async def test_volume_counts_both_directions_after_a_time(real):
    world, addresses = real.world, one_of_all_venues(real)
    for pool in addresses:
        real.trade(pool, 999, "USD", "DAI")
    since_s = world.time_s()
    world.advance(10)
    async with real.opened(*DOLLARS) as view:
        for venue, pool in zip(view.venues, await view.pools(), strict=True):
            real.trade(pool.address, 100, "USD", "DAI")
            bought, _ = real.trade(pool.address, 30, "DAI", "USD")
            found = await venue.volume(
                [pool], world.tokens["USD"], since_s, await view.chain.head()
            )
            assert found == 100 * 10**6 + bought


async def test_the_gas_estimate_also_holds_for_a_pool_of_the_coin(real):
    real.managed(3_000, [1_000], GAS=100, USD=300_000)
    async with real.opened("WGAS", "USD") as view:
        [pool] = await view.pools()
    for side, tokens in enumerate([("WGAS", "USD"), ("USD", "WGAS")]):
        real.trade(pool.address, 1, *tokens)
        _, used = real.trade(pool.address, 1, *tokens)
        assert TRANSACTION_GAS + pool.gas(side, 0) == pytest.approx(used, rel=0.1)
