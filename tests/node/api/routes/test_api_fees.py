"""What the API and the SDK say of fees, on a real server with a real exchange behind it."""

import pytest

from outcry.client import RateView, RefusedByNode
from tests.node.api.api_client import connected
from tests.node.api.api_world import MARKET, Trader, sell
from tests.node.api.routes.test_api_orders import done, trading
from tests.node.api.test_api_stream import serving


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path) as world:
        world.alice, world.bob = Trader(1), Trader(2)
        await world.fund(world.alice, world.bob)
        yield world


async def test_a_trader_names_who_brought_him_and_both_are_told(world):
    bob = world.bob.address
    async with connected(world) as stream, trading(world) as trader:
        await stream.subscribe("account", account=world.bob.hex)
        await done(trader, await trader.refer(bob))
        (event,) = (await stream.hear())["data"]["events"]
        assert (event["type"], event["account"]) == ("referred", world.alice.hex)
        with pytest.raises(RefusedByNode) as refused:
            await done(trader, await trader.refer(bob))
        assert refused.value.code == "E261"
        assert (await trader.account(world.alice.address)).fees.referrer == world.bob.hex


async def test_an_account_hears_of_its_tier_and_of_what_it_gets(world):
    async with connected(world) as stream, trading(world) as trader:
        await done(trader, await trader.refer(world.bob.address))
        assert (await trader.account(world.alice.address)).fees.next_volume == 10**9
        # Of 2,000 USD, Bob's fee pays for 1,000 of volume. Alice's is in BTC, which has no
        # reference price yet: at one tick, it pays for 5 cents.
        await world.do(world.bob, sell(100_000, 200))
        await stream.subscribe("account", account=world.alice.hex)
        await done(trader, await trader.buy(MARKET, "0.02", "100000"))
        events = {item["type"]: item for item in (await stream.hear())["data"]["events"]}
        assert events["tier_changed"]["tier"] == 1
        fee = events["filled"]["fee"]
        assert (events["fee_shared"]["units"], events["fee_shared"]["reason"]) == (
            fee // 20,
            "referred",
        )
        found = (await trader.account(world.alice.address)).fees
        assert (found.tier, found.volume, found.next_volume) == (1, 10**9 + 50_000, None)


async def test_the_rates_of_a_market_and_all_fees_so_far(world):
    async with trading(world) as trader:
        assert trader.rates(MARKET) == [
            RateView(0, 100, 500, 0),
            RateView(10**9, 50, 400, 0),
        ]
        await world.do(world.bob, sell(100_000, 100))
        await done(trader, await trader.buy(MARKET, "0.01", "100000"))
        found = await trader.fees()
        assert (found.company, found.fund) == ("0x" + "fe" * 20, "0x" + "fd" * 20)
        usd = found.collected[0]
        assert (usd.symbol, usd.collected) == ("USD", 100_000)
        assert (usd.validators, usd.fund, usd.company, usd.traders) == (70_000, 10_000, 20_000, 0)


async def test_the_company_hears_of_its_part_of_a_blocks_fees(world):
    company = "0x" + world.node.genesis.exchange.fee_account.hex()
    await world.do(world.bob, sell(100_000, 100))
    async with connected(world) as stream, trading(world) as trader:
        before = (await stream.subscribe("account", account=company))["data"]["account"]
        await done(trader, await trader.buy(MARKET, "0.01", "100000"))
        told = (await stream.hear())["data"]
        assert {event["type"] for event in told["events"]} == {"fees_collected"}
        for event in told["events"]:
            then, now = before["balances"][event["token"]], told["balances"][event["token"]]
            assert now["free"] - then["free"] == event["units"] > 0
