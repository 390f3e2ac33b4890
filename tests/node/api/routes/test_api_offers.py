"""Private offers, as both parties hear of them."""

import httpx

from outcry.exchange.types.actions import Accept, CancelAll, Offer
from tests.node.api.api_client import connected
from tests.node.api.api_world import MARKET, Trader, sell
from tests.node.api.routes.test_api_waiting_orders import http
from tests.node.api.test_api_stream import serving


async def private_trades(world, trader):
    async with httpx.AsyncClient(base_url=http(world), trust_env=False) as client:
        return (await client.get(f"/v1/accounts/{trader.hex}/private-trades")).json()["trades"]


async def test_both_parties_hear_what_becomes_of_an_offer(tmp_path):
    async with serving(tmp_path) as world:
        alice, bob = Trader(1), Trader(2)
        await world.fund(alice, bob)
        async with connected(world) as client:
            await client.subscribe("account", account=bob.hex)
            name = await world.do(alice, Offer(sell(100, 5, client_id="mine"), bob.address, 0))
            (offered,) = (await client.hear())["data"]["events"]
            offer = offered["offer"]
            assert (offered["type"], offer["owner"], offer["to"]) == ("offered", alice.hex, bob.hex)
            assert (offer["envelope"], offer["market"]) == (f"0x{name.hex()}", MARKET)
            await world.do(bob, Accept(0, offer["offer"], 2))
            (taken,) = (await client.hear())["data"]["events"]
            assert (taken["type"], taken["side"], taken["other"]) == (
                "offer_taken",
                "buy",
                alice.hex,
            )
            told = (await client.subscribe("account", account=alice.hex))["data"]
            assert [item["left"] for item in told["offers"]] == [3]
            for trader, side in ((alice, "sell"), (bob, "buy")):
                (row,) = await private_trades(world, trader)
                assert (row["side"], row["size"], row["price"]) == (side, 2, 100)
                assert row["fee"] > 0
            await world.do(alice, CancelAll(None))
            for _ in (alice, bob):
                (ended,) = (await client.hear())["data"]["events"]
                assert (ended["type"], ended["remaining"], ended["reason"]) == (
                    "offer_ended",
                    3,
                    "cancelled",
                )
