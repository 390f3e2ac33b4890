"""Conversions and deposits keep to a trusted price, whatever a node quotes."""

import pytest

from outcry.client import LimitNeeded, OrderRejected
from tests.client.prices.conftest import MARKET

pytestmark = pytest.mark.long
USD, XOM = 10**6, 10**8


def inflated(found):
    prices = [one | {"price": one["price"] * 101} for one in found["prices"] if one["market"]]
    return found | {"prices": prices + [one for one in found["prices"] if not one["market"]]}


@pytest.mark.parametrize("exact_output", [False, True])
def test_a_false_reference_price_does_not_let_a_conversion_pass(scene, exact_output):
    scene.offer("sell", "500", "101")
    scene.lie("/reference-prices", inflated)
    pools = scene.trader.liquidity
    quote = pools.quote(202, "USD", "XOM", exact_output=exact_output)
    for send in pools.convert, lambda it: pools.pay(it, scene.maker.address), lambda it: it.action:
        with pytest.raises(LimitNeeded, match=r"more than 5% from .* USD are worth \S+ XOM"):
            send(quote)


def test_a_slippage_does_not_add_to_the_room(scene):
    scene.offer("sell", "500", "1.04")
    action = scene.trader.liquidity.quote(104, "USD", "XOM", slippage_percent=4).action
    assert action.get / XOM == pytest.approx(0.95 * action.give / USD)


def test_a_wide_slippage_counts_from_the_signed_price(scene):
    scene.offer("sell", "500", "1.2")
    pools = scene.trader.liquidity
    assert pools.quote(120, "USD", "XOM", slippage_percent=10).needs_limit
    assert pools.quote(120, "USD", "XOM", slippage_percent=20).action.get == 96 * XOM


def test_an_exact_output_may_pay_for_the_rest_of_its_last_lot(scene):
    scene.offer("sell", "500", "1")
    pools = scene.trader.liquidity
    scene.trader.confirm(pools.convert(pools.quote("0.01", "USD", "XOM", exact_output=True)))
    assert scene.trader.fills(MARKET)[0].size == 2


@pytest.mark.usefixtures("unsigned")
def test_the_limit_that_a_command_names_is_signed(scene, run):
    scene.offer("sell", "500", "2")
    assert "--limit 49.6505" in run("convert 100 USD XOM --yes", code=1)
    assert "converted into 49.9 XOM" in run("convert 100 USD XOM --limit 49.6505")
    pools = scene.trader.liquidity
    with pytest.raises(OrderRejected) as refused:
        scene.trader.confirm(pools.convert(pools.quote(100, "USD", "XOM", limit=50)))
    assert refused.value.code == "E680"


def test_a_deposit_into_a_pool_far_from_the_mark_needs_the_providers_price(scene, run):
    pools, both = scene.maker.liquidity, {"XOM": 1_000, "USD": 4_000}
    scene.maker.confirm(pools.add(pools.plan(MARKET, 0, "inf", both, price=4)))
    add = f"liquidity add {MARKET} 0 inf --amount 100 XOM --amount 100 USD --yes"
    assert "--fair-price 4" in run(add, code=1)
    assert "is open" in run(f"{add} --fair-price 4")
    assert "is open" in run(f"liquidity add {MARKET} 5 6 --amount 100 XOM --no-swap")
    assert scene.trader.liquidity.plan(MARKET, 0, "inf", {"USD": 50}).needs_limit
