"""Providing, converting and borrowing through the SDK."""

import re

import pytest

from outcry.client import Trader
from outcry.client.prices import signed
from outcry.client.transport.http import Nodes
from outcry.devnet.live.pools import fill_pools
from outcry.exchange.types.faults import InsufficientFunds, MalformedEnvelope
from outcry.features.amm.client.faults import NoPoolPrice, NoRoute
from outcry.features.amm.types.errors import (
    CoverRefused,
    DepositTooSmall,
    InvalidRange,
    InvalidRoute,
    PoolPriceMoved,
)
from tests.features.amm.traders import MARKET, USD, XOM, free, provide
from tests.sizes import sized
from tests.test_tidy import ROOT

RANGES = [("USD", "0.95", "1.2"), ("XOM", "0.5", "0.6"), ("XOM", "0.8", "1.02"), ("USD", 0, "inf")]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("token", "low", "high"), sized(RANGES[:2], RANGES))
def test_one_token_goes_into_a_position_nearly_whole(connect, token, low, high):
    maker, trader = connect(), connect(**{token: 1_000})
    provide(maker)
    maker.confirm(maker.sell(MARKET, 50, "1.004"))
    provide(trader, low, high, {token: 1_000})
    left = free(trader)
    assert left["XOM"] / XOM + left["USD"] / USD < 5.1


@pytest.mark.long
def test_a_pool_that_the_book_has_left_behind_takes_a_position_at_the_book_s_price(connect):
    trader, other = connect(), connect()
    provide(trader, deposit={"XOM": 100, "USD": 100})
    other.confirm(other.buy(MARKET, 500, "1.99"))
    other.confirm(other.sell(MARKET, 500, "2.01"))
    assert provide(trader, "1.8", "2.2", fair_price=2).in_range


@pytest.mark.long
def test_what_cannot_work_is_refused_before_it_is_sent(connect):
    trader, both = connect(XOM=10_000, USD=10_000), {"XOM": 100, "USD": 100}
    pools = trader.liquidity
    with pytest.raises(NoPoolPrice):
        pools.plan(MARKET, 2, 3, both)
    with pytest.raises(NoRoute, match="deposit XOM too"):
        pools.plan(MARKET, 1, 3, {"USD": 100}, price=2)
    provide(trader)
    sent = trader.statistics().envelopes_sent
    for fault, call in [
        (InvalidRange, lambda: pools.plan(MARKET, 1, "1.0001", both)),
        (InvalidRange, lambda: pools.plan(MARKET, 2, 3, {"USD": 100}, range_order=True)),
        (DepositTooSmall, lambda: pools.plan(MARKET, 2, 3, {"XOM": 9})),
        (PoolPriceMoved, lambda: pools.plan(MARKET, 1, 3, both, price=2)),
        (InsufficientFunds, lambda: pools.add(pools.plan(MARKET, 0, 2, {"USD": 2_000}))),
        (CoverRefused, lambda: pools.plan(MARKET, 0, 3, {"USD": 100}, cover=True)),
        (NoRoute, lambda: pools.quote(10**6, "USD", "XOM")),
        (NoRoute, lambda: pools.quote(1, "USD", "BTC")),
        (InvalidRoute, lambda: pools.quote(1, "USD", "USD", via=[MARKET, MARKET])),
        (MalformedEnvelope, lambda: pools.fund_reward(MARKET, "USD", 10, 91)),
    ]:
        with pytest.raises(fault):
            call()
    assert trader.statistics().envelopes_sent == sent


@pytest.mark.long
async def test_requests_for_a_quote_show_neither_amount_nor_direction(outcry_node, monkeypatch):
    wallet, asked, ask = outcry_node.wallet(XOM=10**5, USD=10**6, ETH=99, BTC=9), [], Nodes.ask

    def noting(nodes, *request, **options):
        asked.append((request, options))
        return ask(nodes, *request, **options)

    async with Trader.connect(outcry_node.url, wallet) as trader:
        await trader.confirm(await trader.authorize())
        for _ in range(2):
            await fill_pools(trader, pytest.fail)
        assert [pool.positions for pool in await trader.liquidity.pools()] == [3, 3, 3]
        monkeypatch.setattr(signed, "MARKS_AGE_S_MAX", 600)
        await trader.worst_price(MARKET, "buy")  # one proof has all marks
        monkeypatch.setattr(Nodes, "ask", noting)
        await trader.liquidity.quote("0.01", "BTC", "ETH")
        quote = await trader.liquidity.quote("0.002", "ETH", "BTC", exact_output=True)
    assert [leg.market for leg in quote.legs] == ["ETH-USD", "BTC-USD"]
    assert len(asked) == 6  # the depths, the account and the reference prices, twice
    assert asked[:3] == asked[3:]


@pytest.mark.long
@pytest.mark.outcry(markets=["XOM-USD2"])
def test_the_manual_s_programs_work(connect):
    maker, trader, poor = connect(), connect(), connect(USD=1)
    provide(maker)
    provide(maker, market="XOM-USD2", price="1.05")
    pages = [
        (ROOT / f"docs/trading/{name}.md").read_text() for name in ("liquidity", "conversions")
    ]
    *programs, loan = re.findall(r"^```python\n(.*?)^```$", "".join(pages), re.M | re.S)
    exec(loan, {"trader": poor})  # noqa: S102
    gained = free(poor)["USD"]
    assert gained > 20 * USD
    for program in programs:
        exec(program, {"trader": trader, "payee": poor.wallet.address})  # noqa: S102
    assert free(poor)["USD"] == gained + 25 * USD
