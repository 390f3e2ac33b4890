"""A worked example of an account's returns and measures of risk."""

import re

import pytest

from outcry.node.risk import Assessment, Holder, PriceSources, assess
from outcry.storage import DAY_MS
from tests.node.api.api_world import Trader, World, buy, open_world, sell, withdraw

# The worst of the 20 days is the tenth, when BTC falls by 3.64%: that is 3.09% of the value with
# today's exposure. The deepest fall is from 103 to 98, when Alice holds only BTC.
EXAMPLE = """\
BTC-USD trades at 100 103 101 98 102 106 104 107 110 106 103 105 109 112 108 111 107 \
109 113 110 114 112
alice deposits 10 BTC on day 1
alice deposits 500 USD on day 8
alice withdraws 300 USD on day 15
-> return of day 1: (1000 + 0) / (0 + 1000) - 1 = 0.00%
-> return of day 8: (1570 + 0) / (1040 + 500) - 1 = 1.95%
-> return of day 15: (1280 + 300) / (1620 + 0) - 1 = -2.47%
-> worth 1320 USD, 1120 of it exposed
-> value at risk 3.09% or 40.73 USD, from 20 days
-> Sharpe ratio 4.23, from 21 days
-> maximum drawdown 4.85%, from 22 days
"""
FLOW = re.compile(r"alice (deposits|withdraws) (\d+) (BTC|USD) on day (\d+)")
TOKENS = {"USD": (0, 10**6), "BTC": (1, 10**8)}  # id, and units of one
BLOCK_MS = 4 * 3_600_000


@pytest.mark.long
async def test_the_example_comes_out_as_printed(tmp_path, monkeypatch):
    monkeypatch.setattr("tests.node.api.api_world.BLOCK_MS", BLOCK_MS)
    trades, *lines = EXAMPLE.splitlines()
    flows = [found.groups() for found in map(FLOW.fullmatch, lines) if found]
    async with open_world(tmp_path, staked=False) as world:
        found = await carried_out(world, [int(price) for price in trades.split()[3:]], flows)
    printed = [line for line in lines if line.startswith("->")]
    assert "\n".join(printed) == "\n".join(told(found))
    assert len(printed) + len(flows) == len(lines)


async def carried_out(world: World, prices: list[int], flows: list[tuple[str, ...]]) -> Assessment:
    """Alice's account on the last day, after one trade of others a day."""
    exchange, (alice, bob, carol) = world.node.exchange, map(Trader, (1, 2, 3))
    await world.fund(bob, carol)
    for day, price in enumerate(prices, 1):
        today = exchange.time_ms // DAY_MS
        while exchange.time_ms // DAY_MS == today:
            await world.block()
        for change, amount, symbol, when in flows:
            token, one = TOKENS[symbol]
            if int(when) == day and change == "deposits":
                world.deposit(alice, token, int(amount) * one)
            elif int(when) == day:
                await world.submit(world.authorization(alice))
                await world.block()
                await world.do(alice, withdraw(token, int(amount) * one, bytes(20)))
        await world.do(bob, sell(price, 1))
        await world.do(carol, buy(price, 1))
    balances = exchange.account(alice.address).balances
    holder = Holder(alice.address, balances, exchange.height, exchange.time_ms)
    found = assess(world.node.index, PriceSources.of(exchange), holder, 0)
    assert found is not None
    return found


def told(found: Assessment) -> list[str]:
    """The example's lines for an assessment."""
    usd = TOKENS["USD"][1]
    lines = [
        f"-> return of day {number}: ({day.closing / usd:.0f} + {day.outflow / usd:.0f}) / "
        f"({day.opening / usd:.0f} + {day.inflow / usd:.0f}) - 1 = {day.gain:.2%}"
        for number, day in enumerate(found.days, 1)
        if day.inflow or day.outflow
    ]
    risk, sharpe, drawdown = found.value_at_risk, found.sharpe_ratio, found.maximum_drawdown
    return [
        *lines,
        f"-> worth {found.value / usd:.0f} USD, {found.exposure / usd:.0f} of it exposed",
        f"-> value at risk {risk.figure:.2%} or {risk.figure * found.value / usd:.2f} USD, "
        f"from {risk.days} days",
        f"-> Sharpe ratio {sharpe.figure:.2f}, from {sharpe.days} days",
        f"-> maximum drawdown {drawdown.figure:.2%}, from {drawdown.days} days",
    ]
