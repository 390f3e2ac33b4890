"""Arbitrage and rebalancing on one node with outside pools. Each test has wallets of its own."""

import json
from contextlib import asynccontextmanager
from decimal import Decimal

import pytest

from outcry.client import synchronous
from outcry.node.genesis.document import deployment_of
from outcry.routing.bots.faults import HedgeFailed, WeightsMissed
from outcry.routing.bots.running import run_bot, run_round
from outcry.routing.contracts.aggregator import Aggregator
from outcry.routing.execution.on_chain import ChainExecutor
from outcry.routing.faults import BalanceTooLow
from outcry.routing.session import Routing
from outcry.testing import local_node
from tests.routing.bots.harness import EDITIONS, MARKET, Bots, quote
from tests.routing.world import SwapWorld, build
from tests.sizes import sample

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def pools(tmp_path_factory):
    with local_node(tmp_path_factory.mktemp("node"), vault=True) as node:
        folder, tokens = tmp_path_factory.mktemp("pools"), deployment_of(node.genesis).tokens
        build(node.evm, folder, {token.symbol: token.address_bytes for token in tokens})
        with SwapWorld(node.evm, folder, node) as world:
            yield world


@pytest.fixture(params=EDITIONS)
def bots(request, pools, tmp_path):
    return Bots(pools.node, tmp_path, request.param)


@asynccontextmanager
async def gap(pools, bots, bid, ask):
    """A trader and its routing, while Outcry has offers for two arbitrages at these prices."""
    async with bots.trader() as own, bots.trader() as other:
        pools.fund(own.wallet, GAS=1, USD=1_000, XOM=1_000)
        await quote(other, bid, ask, 1_000)
        try:
            async with pools.routing(own.wallet, trader=own) as routing:
                yield own, routing
        finally:
            await other.confirm(await other.cancel_all())


def raising(error):
    def fail(*_, **__):
        raise error

    return fail


KILLS = [
    pytest.param("0.949", "0.95", (Routing, "swap"), id="before the swap"),
    pytest.param("1.05", "1.051", (Aggregator, "result"), id="after its transaction"),
]


@pytest.mark.parametrize(("bid", "ask", "step"), sample(KILLS, 1))
async def test_a_killed_arbitrage_is_hedged_once(pools, bots, monkeypatch, bid, ask, step):
    async with gap(pools, bots, bid, ask) as (own, routing):
        async with bots.open("arbitrage", own, routing) as bot:
            monkeypatch.setattr(*step, raising(SystemExit))
            with pytest.raises(SystemExit):
                await run_round(bot)
        monkeypatch.undo()
        async with bots.open("arbitrage", own, routing) as bot:
            await run_bot(bot, 0, 1)
        gained = {
            one.symbol: Decimal(one.free).scaleb(-own.known_tokens[one.token].decimals)
            + Decimal(pools.balance(own.wallet, one.symbol)) / pools.units(1, one.symbol)
            - 11_000
            for one in await own.balances()
        }
    gas, profit = Decimal(bots.told("traded", "gas")[1]), Decimal(*bots.told("stopped", "profit"))
    assert bots.told("traded", "place") == ["outcry", "chain"]
    assert gained["XOM"] == bot.account.record.position < Decimal("0.01")
    assert profit == pytest.approx(gained["USD"] - gas, abs=Decimal("0.001"))
    assert 0 < Decimal(*bots.told("opportunity", "profit")) <= profit < gained["USD"]


async def test_an_arbitrage_whose_swap_fails_is_traded_back(pools, bots, monkeypatch):
    monkeypatch.setattr(ChainExecutor, "trade", raising(BalanceTooLow("no gas")))
    async with gap(pools, bots, "0.949", "0.95") as both, bots.open("arbitrage", *both) as bot:
        with pytest.raises(HedgeFailed):
            await run_bot(bot, 0, 3)
    assert bots.told("traded", "base") == ["499", "-499"]


@pytest.fixture
def owner(pools, outcry, monkeypatch):
    """The wallet of the commands, with 1,000 USD on Outcry and 1 GAS, which is worth 3,000."""
    pools.fund(wallet := pools.node.wallet(USD=1_000), GAS=1)
    wallet.save("outcry-wallet.json", "secret", light=True)
    monkeypatch.setenv("OUTCRY_NODE", pools.node.url)
    monkeypatch.setenv("OUTCRY_ROUTING", str(pools.file))
    assert outcry("wallet", "authorize").code == 0
    return wallet


def test_rebalancing_uses_both_places_and_keeps_gas_after_a_kill(pools, owner, outcry, monkeypatch):
    words = "portfolio", "rebalance", "XOM=100", "USD=0", "GAS=0", "--json"
    with synchronous.Trader.connect(pools.node.url, pools.node.wallet(XOM=2_000)) as seller:
        seller.confirm(seller.authorize())
        seller.confirm(seller.sell(MARKET, 2_000, 1))
        assert len(json.loads(outcry(*words, "--dry-run").out)["plan"]) == 2
        assert "--yes" in outcry(*words).err
        with monkeypatch.context() as patch:
            patch.setattr(Aggregator, "result", raising(SystemExit(9)))
            assert outcry(*words, "--yes").code == 9
        done = outcry(*words, "--yes", "--watch", "--every=0.1", "--rounds=2")
        seller.confirm(seller.cancel_all())
    (result,) = map(json.loads, done.out.splitlines())
    swaps = [(one["give"]["token"], one["state"]) for one in result["swaps"]]
    assert swaps == [("GAS", "filled"), ("USD", "filled")]
    assert result["after"][0]["percent"] > 99.9
    assert pools.units("0.04", "GAS") < pools.balance(owner, "GAS") < pools.units("0.05", "GAS")


@pytest.mark.usefixtures("owner")
def test_weights_that_cannot_be_reached_are_an_error(outcry):
    done = outcry("portfolio", "rebalance", "USD=50", "ETH=50", "--yes")
    assert "500 USD are in orders" in done.out
    assert WeightsMissed.code in done.err
