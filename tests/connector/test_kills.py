"""Connector and node are killed at random while a bot places orders and retries them."""

import random
from collections import Counter
from contextlib import AsyncExitStack, suppress
from decimal import Decimal
from functools import partial

import httpx
import pytest
import trio
from httpx_ws import HTTPXWSException

from benchmarks.connector.process import connector_process, funded, prepare
from outcry.client.background import beside
from outcry.connector.service import url_of
from outcry.devnet.processes import reserve_port
from tests.connector.bot import Bot, Refused, http_client, limit, market
from tests.devnet.conftest import outcry_clusters as outcry_clusters
from tests.sizes import sized
from tests.waiting import POLL_S, until

pytestmark = pytest.mark.cluster

ORDERS = sized(64, 1_000)
KILLS = sized(1, 3) * ["connector", "node", "connector", "both"]
WORKERS = 8
PAUSE_S = 0.2
DEADLINE_S = 1_500


class Run:
    """A bot that repeats each order until it has an answer, and collects its streamed fills."""

    def __init__(self, bot):
        self.bot = bot
        self.allowed = trio.Semaphore(0)  # orders that may begin
        self.names = (f"order-{number}" for number in range(ORDERS))
        self.answers, self.streamed, self.failures = {}, {}, Counter()
        self.begun, self.resting, self.is_subscribed = 0, None, False

    async def place(self):
        for name in self.names:
            await self.allowed.acquire()
            client_id = name
            while name not in self.answers:
                try:
                    order = market("BUY", 2, newClientOrderId=client_id)
                    self.answers[name] = await self.bot.post("/api/v3/order", **order)
                except (httpx.TransportError, Refused) as error:
                    if "new client id" in getattr(error, "msg", ""):  # after a very long outage
                        client_id += "+"
                    elif getattr(error, "status", 503) not in (429, 503):
                        raise
                    self.failures[getattr(error, "code", type(error).__name__)] += 1
                    await trio.sleep(PAUSE_S)

    async def listen(self):
        while True:
            try:
                async with self.bot.user_data() as socket:
                    self.is_subscribed = True
                    while event := await socket.receive_json():
                        if event.get("x") == "TRADE":
                            self.streamed[event["t"]] = event
            except* (httpx.TransportError, HTTPXWSException):
                await trio.sleep(PAUSE_S)

    async def advance(self, orders, unanswered=0):
        """Let further orders begin, and wait until only some of all are `unanswered`."""
        self.begun += orders
        for _ in range(orders):
            self.allowed.release()
        while len(self.answers) < self.begun - unanswered:
            await trio.sleep(POLL_S)


async def all_rows(read, cursor):
    rows = []
    while page := await read(after=getattr(rows[-1], cursor) if rows else 0, limit=1_000):
        rows += page
    return rows


async def kill_repeatedly(run, cluster, maker, start):
    """Kill while orders are under way. While the connector is dead, its resting order trades."""
    async with AsyncExitStack() as connector:
        await connector.enter_async_context(start())
        await until(lambda: run.is_subscribed)
        while not run.resting:
            with suppress(Refused):
                order = limit("BUY", 100, "0.99", newClientOrderId="resting")
                run.resting = await run.bot.post("/api/v3/order", **order)
        share = ORDERS // len(KILLS)
        for victim in random.sample(KILLS, len(KILLS)):
            await run.advance(share, unanswered=random.randrange(share // 2, share))
            await trio.sleep(random.uniform(0, 0.05))
            if victim != "node":
                await connector.aclose()
            if victim != "connector":
                await trio.to_thread.run_sync(cluster.kill, "v0")
                await trio.to_thread.run_sync(cluster.start_node, "v0")
            await maker.confirm(await maker.sell("XOM-USD", 2), deadline_s=DEADLINE_S)
            if victim != "node":
                await connector.enter_async_context(start())
        await run.advance(ORDERS - run.begun)
        await until(lambda: len(run.streamed) >= ORDERS + len(KILLS))


async def test_no_order_is_doubled_and_no_fill_is_lost(outcry_clusters, tmp_path):
    cluster = await trio.to_thread.run_sync(lambda: outcry_clusters(validators=1, traders=2))
    node, port, wallet = cluster.node("v0").api, reserve_port(), tmp_path / "wallet.json"
    async with (
        funded(cluster, 0, "XOM") as maker,
        funded(cluster, 1, "USD") as owner,
        http_client() as http,
    ):
        await maker.confirm(await maker.sell("XOM-USD", 4 * ORDERS, 1))
        run = Run(Bot(http, url_of(port), await prepare(owner, wallet)))
        with trio.fail_after(DEADLINE_S):
            async with beside(run.listen), trio.open_nursery() as nursery:
                for _ in range(WORKERS):
                    nursery.start_soon(run.place)
                start = partial(connector_process, node, wallet, port)
                await kill_repeatedly(run, cluster, maker, start)
        orders = await all_rows(
            partial(owner.account_orders, owner.address, closed=True), "position"
        )
        fills = await all_rows(partial(owner.account_trades, owner.address, "XOM-USD"), "number")

    print(f"{len(orders)} orders, {len(fills)} fills, {len(KILLS)} kills; retries: {run.failures}")
    answered = [
        (one["clientOrderId"], one["orderId"]) for one in (run.resting, *run.answers.values())
    ]
    assert sorted((one.client_id, one.order) for one in orders) == sorted(answered)
    assert {one.number: one.order for one in fills} == {
        number: event["i"] for number, event in run.streamed.items()
    }
    totals = [Decimal(one["z"]) for one in run.streamed.values() if one["c"] == "resting"]
    assert totals == list(range(2, 2 * len(KILLS) + 1, 2))
