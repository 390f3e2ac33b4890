"""The decisions of bots and portfolios, without a network."""

from dataclasses import replace
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.routing.bots import decisions
from outcry.routing.bots.decisions import BotOrder, BotView
from outcry.routing.bots.settings import MakerSettings, TrendSettings
from outcry.routing.portfolio import PortfolioAsset, after_impact, out_of_reach, plan_swaps
from outcry.routing.tokens import ChainToken

LIMITS = {"market": "XOM-USD", "size": 1, "position_max": 1, "loss_max": 1}
VIEW = BotView(
    bids=[(9_990, 500), (9_000, 5_000)],
    asks=[(10_010, 500), (11_000, 5_000)],
    price=10_000,
    taker_fee=0.002,
    position=0,
    position_max=3_000,
    size=1_000,
    base_funds=10**6,
    quote_funds=10**10,
)
USD, XOM, ETH = (ChainToken(name, name.encode(), 0) for name in ("USD", "XOM", "ETH"))


@pytest.mark.parametrize(
    ("bids", "asks", "last", "price"),
    [
        ([(100, 1)], [(101, 1)], 90, 100.5),
        ([(1, 1)], [(10_000, 1)], 90, 90),
        ([(100, 1)], [], 90, 100),
        ([], [(80, 1)], 90, 80),
        ([(1, 1)], [(10_000, 1)], None, None),
    ],
)
def test_only_a_narrow_spread_sets_the_price(bids, asks, last, price):
    assert decisions.fair_price(bids, asks, last) == price


@pytest.mark.parametrize(
    ("changes", "quotes"),
    [
        ({}, [(1_000, 9_980), (-1_000, 10_020)]),
        ({"position": 1_500}, [(1_000, 9_970), (-1_000, 10_010)]),
        ({"position": -2_700}, [(1_000, 9_998), (-300, 10_038)]),
        ({"position": 3_000, "bids": [(10_005, 1)]}, [(-1_000, 10_006)]),
        ({"base_funds": 0, "quote_funds": 20_000}, [(2, 9_980)]),
    ],
)
def test_quotes_lean_against_the_position_within_limits_and_funds(changes, quotes):
    assert decisions.maker_quotes(MakerSettings(**LIMITS), replace(VIEW, **changes)) == quotes


def test_a_quote_waits_if_it_and_the_old_one_could_pass_the_limit():
    quotes = [BotOrder(1_000, 9_970), BotOrder(-1_000, 10_010)]
    assert decisions.replacements(replace(VIEW, position=1_500), quotes, quotes) == quotes[1:]


@pytest.mark.parametrize(
    ("fast", "position", "short", "lots"),
    [
        (101, 0, False, 500),
        (101, 2_900, False, 100),
        (101, 2_995, False, 0),
        (100.05, 200, False, 0),
        (99, 200, False, -200),
        (99, 0, False, 0),
        (99, 0, True, -500),
    ],
)
def test_a_trend_is_followed_with_offers_near_the_price(fast, position, short, lots):
    settings, view = TrendSettings(**LIMITS, short=short), replace(VIEW, position=position)
    assert decisions.trend_order(settings, view, fast, 100).lots == lots


@pytest.mark.parametrize(
    ("price", "gas", "position", "order"),
    [
        (10_100, 0, 0, (500, 10_010)),
        (9_900, 0, 0, (-500, 9_990)),
        (10_100, 0, 2_900, (100, 10_010)),
        (10_035, 0, 0, None),
        (10_100, 31_000, 0, None),
    ],
)
def test_an_arbitrage_has_to_pay_after_fees_and_gas(price, gas, position, order):
    view = replace(VIEW, position=position)
    found = decisions.best_arbitrage(view, lambda lots: -lots * price - gas, 0.1)
    assert (found and found[1]) == order


@pytest.mark.parametrize(
    ("lots", "outside", "order"),
    [
        (-100, 1_000_000, None),
        (-100, 990_000, (-100, 9_990)),
        (100, -1_000_000, None),
        (100, -1_010_000, (100, 10_010)),
        (-900, None, (-500, 9_990)),
    ],
)
def test_a_hedge_goes_to_the_better_place(lots, outside, order):
    assert decisions.hedge_on_outcry(VIEW, lots, outside, 0.5) == order


def asset(token, percent, chain=0, outcry=0, price=1):
    target = Fraction(percent, 100)
    return PortfolioAsset(token, target, Fraction(price), chain + outcry, chain, outcry)


def test_money_on_the_chain_is_kept_for_what_outcry_does_not_trade():
    assets = [asset(USD, 0, 400, 600), asset(XOM, 60), asset(ETH, 40)]
    assert plan_swaps(assets, [USD, XOM]) == [(USD, ETH, 400, "chain"), (USD, XOM, 600, "outcry")]
    assert out_of_reach(assets, plan_swaps(assets, [])) == {USD: 600}


def test_a_swap_that_moves_the_price_does_not_overshoot():
    assets, pool = [asset(USD, 52, 10**6), asset(XOM, 48, 10**6)], 900_000
    (swap,) = plan_swaps(assets, [])
    sold = after_impact(assets, swap, 10**6 * swap.amount // (pool + swap.amount))
    usd, xom = 10**6 + sold * pool / (pool + sold), (10**6 - sold) * (pool / (pool + sold)) ** 2
    assert usd / (usd + xom) == pytest.approx(0.52, abs=0.001)


@given(st.lists(st.integers(10**6, 10**9), min_size=6, max_size=6))
def test_a_plan_reaches_the_weights_with_the_money_of_each_place(held):
    assets = [asset(USD, 50, *held[:2]), asset(XOM, 50, *held[2:4], 3), asset(ETH, 0, *held[4:], 7)]
    swaps, total = plan_swaps(assets, [USD, XOM, ETH]), sum(one.value for one in assets)
    prices = {one.token: one.price for one in assets}
    for one in assets:
        sales = [swap for swap in swaps if swap.sell == one.token]
        got = sum(swap.amount * prices[swap.sell] for swap in swaps if swap.buy == one.token)
        value = one.value + got - sum(swap.amount for swap in sales) * one.price
        assert abs(value / total - one.target) < 0.001
        assert sum(swap.amount for swap in sales if swap.place != "outcry") <= one.on_chain
        assert sum(swap.amount for swap in sales if swap.place == "outcry") <= one.on_outcry
