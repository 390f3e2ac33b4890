"""Offers prepared envelopes to all validators in turn, and hears from one when they were executed.

Requests leave at random instants of a fixed beat, whatever the network does, and latency begins
when a request was due. Only a full window makes the load withhold what is due.
"""

import random
import time
from collections import Counter
from collections.abc import Iterator
from itertools import cycle, islice
from typing import Any, NamedTuple

import msgspec
import trio

from benchmarks.orders.connections import BROKEN, Api
from benchmarks.orders.mirror import Mirror
from benchmarks.orders.scenarios import Scenario
from benchmarks.orders.stock import Prepared
from outcry.node.api.routes.envelopes import ENVELOPES_ITEMS_MAX

SETTLE_S_MAX = 20.0  # an accepted envelope that is not executed so long after the load is lost
POLL_S = 0.02
WITHHELD, DISCONNECTED, LOST = "withheld", "disconnected", "lost"


class Execution(NamedTuple):
    """An envelope that was executed: when, and when each of its orders was due."""

    at_s: float
    due_s: list[float]


class _Error(msgspec.Struct):
    code: str


class _Answer(msgspec.Struct):
    error: _Error | None = None
    results: list["_Answer"] = []


class _Transaction(msgspec.Struct):
    id: str
    code: str = ""


class _Block(msgspec.Struct):
    transactions: list[_Transaction] = []


class _Blocks(msgspec.Struct, frozen=True):
    blocks: list[_Block] = []


class _Update(msgspec.Struct):
    data: _Blocks = _Blocks()


class Load:
    """The load on the real validators at `urls`, and on the peers of a `mirror`.

    The orders of each envelope count as due `waits_s` before its request.
    `failed` counts the orders that were not executed by reason; times are `time.monotonic`.
    """

    def __init__(
        self,
        scenario: Scenario,
        urls: list[str],
        mirror: Mirror | None,
        stock: Iterator[Prepared],
        waits_s: list[float],
    ) -> None:
        self.executions: list[Execution] = []
        self.failed = Counter[str]()
        self._scenario = scenario
        self._apis = [Api(url) for url in urls]
        self._mirror = mirror
        self._stock = stock
        self._waits_s = waits_s
        self._due_s: dict[bytes, float] = {}
        self._last_codes = [""]  # of a real validator's newest answer; empty ones for receipts

    async def run(self, task_status: Any) -> None:
        """Note what the last real validator executes, until cancelled."""
        try:
            await self._apis[-1].follow_blocks(self._on_blocks, task_status)
        finally:
            for api in self._apis:
                api.close()

    async def offer(self, rate: int, seconds: int) -> None:
        """Send `rate` orders a second, and wait until the accepted ones were executed."""
        scenario, jitter = self._scenario, random.Random(1).random
        tick_s, began_s, sent = scenario.tick_ms / 1_000, time.monotonic(), 0
        places = cycle(range(scenario.validators))
        with trio.move_on_after(seconds + SETTLE_S_MAX):
            async with trio.open_nursery() as nursery:
                for beat in range(1_000 * seconds // scenario.tick_ms):
                    total = rate * (beat + 1) * scenario.tick_ms // (1_000 * scenario.batch)
                    if pack := list(islice(self._stock, total - sent)):
                        due_s, sent = began_s + (beat + jitter()) * tick_s, total
                        await trio.sleep(max(0, due_s - time.monotonic()))
                        place = next(places)
                        for start in range(0, len(pack), ENVELOPES_ITEMS_MAX):
                            request = pack[start : start + ENVELOPES_ITEMS_MAX]
                            nursery.start_soon(self._send, place, request, due_s)
            while self._due_s:
                await trio.sleep(POLL_S)
        for name in list(self._due_s):
            self._fail(name, LOST)

    async def _send(self, place: int, pack: list[Prepared], due_s: float) -> None:
        if len(self._due_s) >= self._scenario.window:
            self.failed[WITHHELD] += len(pack) * self._scenario.batch
            return
        self._due_s.update({item.id: due_s for item in pack})
        if self._mirror is not None and place:
            taken = self._taken(pack)
            await self._mirror.push(place, [one.wire for one in taken], [one.id for one in taken])
            return
        if self._mirror is not None:
            for item in pack:
                self._mirror.submitted(item.id)
        self._last_codes = await self._post(self._apis[place], pack)
        self._taken(pack)

    async def _post(self, api: Api, pack: list[Prepared]) -> list[str]:
        try:
            body = await api.post_envelopes(msgspec.msgpack.encode([item.wire for item in pack]))
        except BROKEN:
            return [DISCONNECTED]
        answer = msgspec.json.decode(body, type=_Answer)
        return [item.error.code if item.error else "" for item in answer.results or [answer]]

    def _taken(self, pack: list[Prepared]) -> list[Prepared]:
        """Count refusals by the newest answer, which simulated peers give too; the others."""
        for item, code in zip(pack, cycle(self._last_codes)):
            if code:
                self._fail(item.id, code)
        return [item for item in pack if item.id in self._due_s]

    def _fail(self, name: bytes, reason: str) -> None:
        if self._due_s.pop(name, None) is not None:
            self.failed[reason] += self._scenario.batch

    def _on_blocks(self, text: str) -> None:
        now_s = time.monotonic()
        for block in msgspec.json.decode(text, type=_Update).data.blocks:
            for item in block.transactions:
                name = bytes.fromhex(item.id[2:])
                if item.code:
                    self._fail(name, item.code)
                elif name in self._due_s:
                    due_s = self._due_s.pop(name)
                    self.executions.append(Execution(now_s, [due_s - s for s in self._waits_s]))
