"""Routes over generated pools, beside a slow search that knows only exact quotes."""

from collections import Counter
from itertools import combinations, permutations
from random import Random

import pytest

from benchmarks.support.swap_market import SwapMarket, tick_pool
from outcry.routing.router.route import HOPS_ITEMS_MAX, TRANSACTION_GAS
from outcry.routing.router.search import TOKENS_ITEMS_MAX, SplitRouter, impact_ppm
from outcry.routing.venues.uniswap_v2 import SWAP_GAS, ProductPool
from tests.sizes import sized

pytestmark = pytest.mark.filterwarnings("error::RuntimeWarning")  # NumPy overflows, or divides by 0

A, B, C = (letter * 20 for letter in (b"a", b"b", b"c"))
ONE, GAS_MAX = 10**18, 4_000_000


def pair(name, x, y, tokens=(A, B)):
    return ProductPool("v2", name.to_bytes(20), tokens, (int(x * ONE), int(y * ONE)))


def checked(route, gas_max=GAS_MAX):
    """The route, if the aggregator could trade it as quoted."""
    held, spent = Counter({route.sell: route.sold}), set()
    for hop in route.hops:
        assert hop.bought == hop.pool.quote(hop.side, hop.sold) > 0
        assert hop.gas == hop.pool.gas(hop.side, hop.sold)
        assert 0 <= hop.gain <= route.bought
        assert hop.buy not in spent
        spent.add(hop.sell)
        held.update({hop.sell: -hop.sold, hop.buy: hop.bought})
    assert held == Counter({route.buy: route.bought})
    assert len({hop.pool.address for hop in route.hops}) == len(route.hops) <= HOPS_ITEMS_MAX
    assert route.gas <= gas_max
    assert 0 <= impact_ppm(route) <= 1_000_000
    return route


def slow_search(paths, sell, amount, gas_price):
    """The best output after gas: for each set of separate paths, shift input while that pays."""

    def net(path, units):
        token, gas = sell, 0
        for pool in path:
            side = pool.tokens.index(token)
            gas += pool.gas(side, units)
            token, units = pool.tokens[1 - side], pool.quote(side, units)
        return units - gas * gas_price if units else -1e99

    def best(chosen):
        parts, step = dict.fromkeys(chosen, amount // len(chosen)), amount
        while (step := step * 2 // 3) > amount >> 12:
            for one, other in permutations(chosen, 2):
                less, more = max(0, parts[one] - step), parts[other] + step
                before = net(one, parts[one]) + net(other, parts[other])
                if less and net(one, less) + net(other, more) > before:
                    parts[one], parts[other] = less, more
        return sum(map(net, parts, parts.values())) - TRANSACTION_GAS * gas_price

    return max(best(chosen) for n in range(len(paths)) for chosen in combinations(paths, n + 1))


@pytest.mark.exhaustive
@pytest.mark.parametrize("gas_factor", [0, 1])
def test_a_route_is_within_a_basis_point_of_a_slow_search(gas_factor):
    for seed in range(sized(6, 300)):
        market = SwapMarket(seed, pools=30, tokens=3)
        sell, buy, amount = market.sale()
        [via] = set(market.tokens) - {sell, buy}
        direct, first, second = (
            [pool for pool in market.pools if set(pool.tokens) == ends]
            for ends in ({sell, buy}, {sell, via}, {via, buy})
        )
        paths = [*((pool,) for pool in direct[:3]), (first[0], second[0])]
        router = SplitRouter([pool for path in paths for pool in path])
        gas_price = gas_factor * market.gas_price(buy)
        if (best := slow_search(paths, sell, amount, gas_price)) > 0:
            route = checked(router.sell(sell, buy, amount, gas_price, GAS_MAX))
            assert route.bought - route.gas * gas_price >= 0.9999 * best, seed


def test_an_order_is_split_only_if_the_second_pool_earns_its_gas():
    pools = [pair(1, 1_000, 1_000), pair(2, 1_000, 1_000)]
    gain = 2 * pools[0].quote(0, 5 * ONE) - pools[0].quote(0, 10 * ONE)
    cheap, dear = (
        SplitRouter(pools).sell(A, B, 10 * ONE, factor * gain / SWAP_GAS, GAS_MAX)
        for factor in (0.9, 1.1)
    )
    assert [hop.gain for hop in cheap.hops] == pytest.approx([gain, gain], rel=0.01)
    assert [hop.gain for hop in dear.hops] == [0]  # the other pool pays as much


def many_ticks():
    return tick_pool(C, (A, B), 500, 0, [(10 * n, 1_000 * ONE) for n in range(1, 100)])


def test_the_gas_of_crossed_ticks_can_outweigh_a_better_price():
    router = SplitRouter([ticks := many_ticks(), product := pair(1, 80_000, 80_000)])
    assert ticks.quote(0, 1_000 * ONE) > product.quote(0, 1_000 * ONE) + 3 * ONE
    route = router.sell(A, B, 1_000 * ONE, ONE / 15_000, GAS_MAX)
    assert [hop.pool for hop in route.hops] == [product]


def test_a_pool_crosses_only_as_many_ticks_as_the_gas_limit_allows():
    router = SplitRouter([many_ticks(), pair(1, 5_000, 5_000)])
    assert router.sell(A, B, 2_000 * ONE, 0, GAS_MAX).gas > 1_000_000
    assert checked(router.sell(A, B, 2_000 * ONE, 0, 1_000_000), 1_000_000).gas > 750_000


@pytest.mark.parametrize(
    ("gas_max", "hops"), [(10**8, HOPS_ITEMS_MAX), (TRANSACTION_GAS + 3 * SWAP_GAS, 3)]
)
def test_the_deepest_pools_fill_a_transaction(gas_max, hops):
    pools = [pair(n, 1_000 + n, 1_000 + n) for n in range(50)]
    route = checked(SplitRouter(pools).sell(A, B, 1_000 * ONE, 0, gas_max), gas_max)
    assert {hop.pool for hop in route.hops} == set(pools[-hops:])


def test_a_contract_with_three_tokens_trades_once():
    pools = [pair(1, 100, 100, tokens) for tokens in combinations((A, B, C), 2)]
    route = SplitRouter([*pools, pair(2, 100, 100)]).sell(A, B, 50 * ONE, 0, GAS_MAX)
    assert len(checked(route).hops) == 2


@pytest.mark.parametrize("amount", [1, 10**6, ONE, 999 * ONE])
def test_an_exact_output_takes_the_least_input(amount):
    first, second = pair(1, 7, 10**7, (A, C)), pair(2, 3_000, 1_000, (C, B))
    route = checked(SplitRouter([first, second]).buy(A, B, amount, 0, GAS_MAX))
    assert second.quote(0, first.quote(0, route.sold - 1)) < amount <= route.bought


def test_buying_the_output_of_a_sale_costs_its_input():
    market = SwapMarket(1, pools=25, tokens=6)
    router = SplitRouter(market.pools)
    for _ in range(sized(8, 300)):
        sell, buy, amount = market.sale()
        bought = router.sell(sell, buy, amount, 0, 10**8).bought
        route = checked(router.buy(sell, buy, bought, 0, 10**8), 10**8)
        assert route.bought >= bought
        assert route.sold == pytest.approx(amount, rel=1e-4)


def test_pools_that_are_too_small_alone_take_an_amount_together():
    pools = [tick_pool(bytes([n]), (A, B), 500, -99 * n, [(20, 1_000 * ONE)]) for n in range(3)]
    assert len(checked(SplitRouter(pools).sell(A, B, 3 * ONE, 1e12, GAS_MAX)).hops) == 3
    assert SplitRouter(pools).sell(A, B, 4 * ONE, 0, GAS_MAX) is None


@pytest.mark.parametrize(
    "order", [(A, C, ONE), (A, A, ONE), (A, B, 0), (A, B, -1), (A, B, 2**200), (A, B, 10**400)]
)
def test_an_impossible_order_has_no_route(order):
    for router in SplitRouter([]), SplitRouter([pair(1, 100, 100)]):
        assert router.sell(*order, 1, GAS_MAX) is router.buy(*order, 1, GAS_MAX) is None


@pytest.mark.parametrize("mispricing", [1, 1.1, 1_000])
def test_any_amount_at_any_decimals_trades_as_well_as_in_the_best_pool(mispricing):
    for seed in range(sized(8, 500)):
        market, rng = SwapMarket(seed, 14, 5, range(25), mispricing), Random(seed)
        router, (sell, buy, usual) = SplitRouter(market.pools), market.sale()
        amount = rng.choice(
            [1, usual, 1 + (usual >> rng.randrange(40)), usual << rng.randrange(99)]
        )
        direct = [pool for pool in market.pools if set(pool.tokens) == {sell, buy}]
        least = max((pool.quote(pool.tokens.index(sell), amount) for pool in direct), default=0)
        if (route := router.sell(sell, buy, amount, 0, GAS_MAX)) or least:
            assert checked(route).sold == amount, seed
            assert route.bought >= least * (1 - 1e-15), seed
        if route := router.buy(buy, sell, amount, rng.choice([0, 1, 1e30]), GAS_MAX):
            assert checked(route).bought >= amount, seed


def test_a_search_keeps_to_the_most_liquid_tokens():
    tokens = [bytes([n, 0] * 10) for n in range(2 * TOKENS_ITEMS_MAX)]
    pools = [
        pair(2 * n + side + 1, 10 + n, 10 + n, (token, (A, B)[side]))
        for n, token in enumerate(tokens)
        for side in (0, 1)
    ]
    route = checked(SplitRouter(pools).sell(A, B, 100 * ONE, 0, GAS_MAX))
    assert {hop.buy for hop in route.hops} == {B, *tokens[-HOPS_ITEMS_MAX // 2 :]}


@pytest.mark.parametrize("reserves", [(1e-12, 1), (1, 1e-12), (10**12, 1)])
@pytest.mark.parametrize("tokens", [(A, B), (A, C), (C, B)])
def test_a_dust_pool_sets_no_price(reserves, tokens):
    deep = [pair(1, 1_000, 2_000, (A, C)), pair(2, 1_000, 3_000, (C, B))]
    assert SplitRouter([pair(3, *reserves, tokens), *deep]).price(A, B) == pytest.approx(6)


def test_a_token_without_pools_has_a_price_only_in_itself():
    assert [SplitRouter([]).price(A, unit) for unit in (A, B)] == [1, None]


def test_the_price_impact_leaves_out_fees():
    router = SplitRouter([pair(1, 997, 997, (A, C)), pair(2, 10**12, 10**12, (C, B))])
    impacts = [impact_ppm(router.sell(A, B, units, 0, GAS_MAX)) for units in (10**9, 250 * ONE)]
    assert impacts == [0, 200_000]
