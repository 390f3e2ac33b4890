"""What the SDK does with an owner's accounts, on a real server with a real exchange behind it."""

import pytest

from outcry.client import RefusedByNode, Scope
from outcry.exchange.types.faults import UnknownRecipient
from outcry.exchange.types.subaccounts import subaccount_address
from tests.node.api.api_client import connected
from tests.node.api.api_world import FUNDS, MARKET, Trader
from tests.node.api.routes.test_api_orders import done, trading
from tests.node.api.test_api_stream import serving

HUNDRED = 100 * 10**6


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path) as world:
        world.alice, world.bob = Trader(1), Trader(2)
        await world.fund(world.alice, world.bob)
        yield world


def usd(account):
    return account.balances[0].free


async def test_a_subaccount_trades_with_its_own_money(world):
    async with trading(world) as trader:
        await done(trader, await trader.transfer("USD", "100", 2))
        hedge = trader.subaccount(2)
        assert hedge.address == subaccount_address(world.network, world.alice.address, 2)
        await done(hedge, await hedge.buy(MARKET, "0.001", "100"))
        await done(trader, await trader.buy(MARKET, "0.001", "90"))
        prices = [[order.price for order in await who.orders()] for who in (trader, hedge)]
        assert prices[0] < prices[1]
        main, second = await trader.accounts()
        assert (main.subaccount, second.subaccount) == (0, 2)
        assert second.owner == main.address == main.owner
        assert usd(second) + second.balances[0].reserved == HUNDRED
        assert trader.statistics().nonce_collisions == 0  # both count together
        with pytest.raises(RefusedByNode) as short:
            await done(hedge, await hedge.buy(MARKET, "1", "10000"))
        assert short.value.code == "E105"


async def test_both_sides_hear_of_a_transfer_and_the_account_of_its_end(world):
    async with connected(world) as stream, trading(world) as trader:
        second = subaccount_address(world.network, world.alice.address, 2)
        await stream.subscribe("account", account="0x" + second.hex())
        await done(trader, await trader.transfer("USD", "100", 2))
        (event,) = (await stream.hear())["data"]["events"]
        assert (event["type"], event["units"]) == ("transferred", HUNDRED)
        assert (event["sender"], event["recipient"]) == (world.alice.hex, "0x" + second.hex())
        await done(trader, await trader.subaccount(2).close_account())
        events = (await stream.hear())["data"]["events"]
        assert [event["type"] for event in events] == ["transferred", "account_closed"]
        assert usd(await trader.account(world.alice.address)) == FUNDS


async def test_somebody_else_is_paid(world):
    async with trading(world) as trader:
        await done(trader, await trader.pay("USD", "100", world.bob.address))
        assert usd(await trader.account(world.bob.address)) == FUNDS + HUNDRED


async def test_a_broker_trades_for_somebody_and_takes_nothing(world):
    """Bob's own key, for one of Alice's accounts."""
    async with connected(world) as stream, trading(world) as alice, trading(world, 2) as bob:
        await done(alice, await alice.transfer("USD", "100", 2))
        await stream.subscribe("account", account=world.alice.hex)
        managed, key = alice.subaccount(2), world.bob.key.public
        rights = Scope.TRADE | Scope.CHAT, 10**9  # seconds: this world's blocks are of 2023
        await done(alice, await managed.authorize(*rights, key=key, broker=world.bob.address))
        (event,) = (await stream.hear())["data"]["events"]
        assert (event["type"], event["broker"]) == ("authorized", world.bob.hex)
        known = (await alice.account(managed.address)).key(key)
        assert (known.subaccount, known.broker) == (2, world.bob.hex)

        broker = bob.acting_for(managed.address)
        await done(broker, await broker.buy(MARKET, "0.001", "100"))
        assert [order.price for order in await managed.orders()]
        assert await bob.orders() == []
        assert await broker.say(MARKET, "for Alice")
        (said,) = await alice.history(MARKET)
        assert said.account == "0x" + managed.address.hex()
        for act in (broker.withdraw("USD", "1"), broker.transfer("USD", "1", 0), broker.close()):
            with pytest.raises(RefusedByNode) as refused:
                await act
            assert refused.value.code == "E109"
        with pytest.raises(RefusedByNode) as refused:
            await managed.authorize(Scope.WITHDRAW, key=key, broker=world.bob.address)
        assert refused.value.code == "E250"


async def test_nothing_is_deposited_where_nobody_could_use_it(world):
    async with trading(world) as trader:
        with pytest.raises(UnknownRecipient, match="not open"):
            await trader.subaccount(3).deposit("USD", "1")
