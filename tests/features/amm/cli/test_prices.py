"""Warnings of bad prices, amounts that would do, resizing, and the list of pools."""

import re

import pytest

from tests.features.amm.cli.test_commands import ADD
from tests.features.amm.traders import USD, free, provide

pytestmark = pytest.mark.long


def named(refusal):
    return re.search(r"next: try ([^,\n]+)", refusal)[1]


def test_nothing_goes_into_a_pool_far_from_the_index_without_a_limit(run, trader):
    run("market open ETH-USD --price-step 0.1 --size-step 0.00001")
    run("liquidity add ETH-USD 30 40 --amount 20 USD")
    before = free(trader)
    losses = {
        "liquidity add ETH-USD 0 inf --amount 1 ETH --amount 3000 USD": 3_040 - 2 * 120_000**0.5,
        "convert 0.01 ETH USD": 29.6,
    }
    for line, loss in losses.items():
        warning = r"warning: \S+ USD per ETH is \S+ below the index price .* lose about (\S+) USD"
        told = re.search(warning, run(f"{line} --dry-run"))[1]
        assert float(told) == pytest.approx(loss, rel=0.01)
        assert "E525" in run(f"{line} --yes", code=1)
    assert free(trader) == before

    run("liquidity remove ETH-USD all")
    harmless = run("liquidity add ETH-USD 0 inf --price 2800 --amount 1 ETH --amount 2800 USD")
    assert "warning: 2800 USD per ETH" in harmless
    assert "is open" in harmless


def test_offers_and_orders_get_the_same_warning(run, trader, connect, outcry):
    other = connect()
    provide(other)
    other.confirm(other.offer("XOM-USD", "sell", 10, 2, trader.address))
    for line in (
        f"offer accept {trader.offers()[0].offer}",
        f"offer make XOM-USD buy 10 2 --to {other.wallet.address}",
        "order place XOM-USD buy 10 2",
    ):
        assert "You could lose about 9.9" in outcry(*line.split()).err
    assert "50% above the index" in run("order place ETH-PERP buy 1 4500 --dry-run")


def test_a_position_grows_and_shrinks_to_the_least_size(run, trader):
    run(ADD)
    run("liquidity increase XOM-USD 1 --amount 100 XOM --amount 100 USD")
    assert "removed 25% of position 1, got " in run("liquidity remove XOM-USD 1 25%")
    [position] = trader.liquidity.positions()
    assert position.quote == pytest.approx(150 * USD)
    assert "is not a percentage" in run("liquidity remove XOM-USD 1 25", 2)
    run(f"liquidity remove XOM-USD 1 {named(run('liquidity remove XOM-USD 1 99%', 1))}")
    assert trader.liquidity.positions()[0].quote < 6 * USD
