"""A served world whose five validators report the price that a test sets.

async with open_perpetual(tmp_path) as world:
    await world.trade(world.alice, world.bob, 100)
    await world.move(590_000)
    await world.read("/v1/perpetuals")
"""

from contextlib import asynccontextmanager

import httpx

from outcry.features.perpetuals.types.actions import AddMargin, SetLeverage
from outcry.node.api.application import DOCUMENT, ROUTES
from outcry.node.api.route import JSON
from outcry.primitives import codec
from outcry.primitives.prices import Price, PriceReport
from tests.node.api.api_promise import breaches
from tests.node.api.api_world import Trader, buy, sell
from tests.node.api.test_api_stream import serving

SYMBOL, PERP = "BTC-PERP", 3
USD, BTC = 0, 1
DOLLAR = 10**6
PRICE = 600_000  # 60,000 USD: a lot is worth 60
TICK_UNITS = 100
VALIDATORS = 5
PATHS = {  # of the routes that these tests ask, with an example of their parameters
    "/v1/perpetuals": "",
    "/v1/perpetuals/{symbol}": "",
    "/v1/perpetuals/{symbol}/funding": "?limit=5",
    "/v1/perpetuals/{symbol}/liquidations": "?before=9",
    "/v1/perpetuals/{symbol}/funding/hourly": "?from=0",
    "/v1/perpetuals/{symbol}/candles": "?price=index",
    "/v1/insurance": "",
    "/v1/oracle": "",
    "/v1/accounts/{address}/margin": "",
    "/v1/accounts/{address}/margin/history": "?limit=5",
    "/v1/accounts/{address}/margin/preview": f"?market={SYMBOL}&side=buy&size=1",
}


class Asked:
    """A world, and a client of its API that holds each answer against the OpenAPI document."""

    def __init__(self, world, client):
        self.world, self.client, self.url = world, client, world.url
        self.node, self.do, self.block = world.node, world.do, world.block
        self.alice, self.bob = Trader(1), Trader(2)

    async def read(self, path):
        answer = await self.client.get(path)
        assert answer.status_code == 200, answer.text
        told = DOCUMENT["paths"][route_of(path)]["get"]["responses"]["200"]["content"][JSON]
        assert not [*breaches(told["schema"], answer.json(), DOCUMENT["components"]["schemas"])]
        return answer.json()

    async def refusal(self, path):
        """The status, the code and the next step."""
        answer = await self.client.get(path)
        error = answer.json()["error"]
        return answer.status_code, error["code"], error["next"]

    async def margin(self, trader):
        return (await self.read(f"/v1/accounts/{trader.hex}/margin"))["margins"][0]

    async def entries(self, trader, query=""):
        return (await self.read(f"/v1/accounts/{trader.hex}/margin/history{query}"))["entries"]

    def report(self, ticks, places=range(VALIDATORS)):
        """From the next block on, these validators report this price, and the others none."""
        said = codec.encode(PriceReport([Price(PERP, ticks, 0, 5)]))
        self.world.answers = dict.fromkeys(places, said)

    async def move(self, ticks):
        self.report(ticks)
        await self.block()

    async def until(self, state):
        """Make blocks until the market is in a state; the market."""
        for _ in range(40):
            if (found := await self.read(f"/v1/perpetuals/{SYMBOL}"))["state"] == state:
                return found
            await self.block()
        raise AssertionError(found)

    async def trade(self, buyer, seller, lots, price=PRICE):
        await self.do(seller, sell(price, lots, market=PERP))
        await self.do(buyer, buy(price, lots, market=PERP))


def route_of(path):
    parts = path.partition("?")[0].split("/")
    return next(
        route.path
        for route in ROUTES
        if len(known := route.path.split("/")) == len(parts)
        and all(a == b or a.startswith("{") for a, b in zip(known, parts, strict=True))
    )


@asynccontextmanager
async def open_asked(directory, **told):
    """Alice and Bob have money in their wallets; nobody reports a price."""
    async with serving(directory, **told) as world:
        url = world.url.replace("ws://", "http://").removesuffix("/v1/stream")
        async with httpx.AsyncClient(base_url=url, trust_env=False) as client:
            asked = Asked(world, client)
            await world.fund(asked.alice, asked.bob)
            yield asked


@asynccontextmanager
async def open_perpetual(directory, **told):
    """The market is open. Alice has a margin of 309 USD, and Bob one of 100,000."""
    async with open_asked(directory, validators=VALIDATORS, **told) as world:
        world.report(PRICE)
        await world.do(world.alice, AddMargin(USD, 309 * DOLLAR), SetLeverage(PERP, 25))
        await world.do(world.bob, AddMargin(USD, 100_000 * DOLLAR))
        await world.until("good")
        yield world
