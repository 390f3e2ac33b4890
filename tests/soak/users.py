"""The load beside orders and bots: subscribers, a latency probe, and a user of other features."""

import os
from collections import Counter
from contextlib import aclosing, suppress
from pathlib import Path

import msgspec
import trio

from outcry.answers.markets import TradesData, TradeView
from outcry.client import Trader
from outcry.client.transport.http import Nodes
from outcry.client.transport.websocket import SocketEnded, open_socket
from outcry.devnet.check import Finding
from outcry.exchange.types.actions import Lifetime
from outcry.primitives.faults import RemoteFault
from tests.soak.report import say

MARKET = "XOM-USD"
RECONNECT_PAUSE_S = 5
PROBE_PAUSE_S = 0.5
STEP_PAUSE_S = 3  # between two steps of the customer
FILE_BYTES = 20_000


class _Message(msgspec.Struct):
    data: TradesData | None = None


async def subscribe(api: str, market: str, told: set[TradeView]) -> None:
    """Collect a market's trades whenever the node is up, until cancelled."""
    while True:
        with suppress(SocketEnded):
            async with aclosing(Nodes([api])) as nodes, open_socket(nodes) as socket:
                await socket.send({"op": "subscribe", "channel": "trades", "market": market})
                while True:
                    if data := msgspec.json.decode(await socket.receive(), type=_Message).data:
                        told.update(data.trades)
        await trio.sleep(RECONNECT_PAUSE_S)


async def probe(trader: Trader, latencies_ms: list[float]) -> None:
    """Time orders from their signing until their execution is confirmed, until cancelled."""
    while True:
        began = trio.current_time()
        with suppress(RemoteFault):  # the node is restarting
            await trader.confirm(await trader.buy(MARKET, "5", "0.99", lifetime=Lifetime.IOC))
            latencies_ms.append(1_000 * (trio.current_time() - began))
        await trio.sleep(PROBE_PAUSE_S)


class Customer:
    """Takes turns at the features that the bots do not use."""

    def __init__(self, trader: Trader, folder: Path, *, makes_proofs: bool) -> None:
        self._trader = trader
        self._file = folder / "upload"
        self._shielded = trader.notes.wallet(trader.wallet)
        self._steps = [self.shield, self.chat, self.transfer, self.withdraw, self.upload]
        self._steps += [self.query, self.shop, *[self.pay_privately] * makes_proofs]
        self._done = Counter({step.__name__: 0 for step in self._steps})

    async def run(self) -> None:
        while True:
            for step in self._steps:
                try:
                    await step()
                    self._done[step.__name__] += 1
                except RemoteFault as fault:
                    say(f"the step {step.__name__} failed with {fault.code}: {fault.sentence}")
                await trio.sleep(STEP_PAUSE_S)

    def finding(self) -> Finding:
        seen = ", ".join(f"{name} {count}" for name, count in self._done.items())
        return Finding("the customer has used each feature", all(self._done.values()), seen)

    async def chat(self) -> None:
        await self._trader.say(MARKET, f"message {self._done.total()}")

    async def transfer(self) -> None:
        await self._trader.confirm(await self._trader.transfer("USD", "10", 1))

    async def withdraw(self) -> None:
        await self._trader.confirm(await self._trader.withdraw("USD", "10"))

    async def upload(self) -> None:
        self._file.write_bytes(os.urandom(FILE_BYTES))
        await self._trader.put_file(self._file)

    async def query(self) -> None:
        await self._trader.orders(closed=True, limit=5)
        await self._trader.market_statistics()

    async def shop(self) -> None:
        await self._trader.marketplace.search("sample")

    async def shield(self) -> None:
        await self._trader.confirm(await self._trader.notes.shield("USD", "10"))

    async def pay_privately(self) -> None:
        await self._shielded.pay("USD", "1", self._shielded.address)
