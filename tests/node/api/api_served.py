"""Worlds that a real server shows, each in a thread of its own.

with served(tmp_path) as api:
    httpx.get(api.url + "/v1/status")
"""

import math
import queue
import threading
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import trio

from outcry.features.leases.types import Lease
from outcry.features.names.types import TakeName
from outcry.features.rooms.types import SetRoom
from outcry.node.api.server import serve_api
from tests.node.api.api_world import (
    STAKE_MIN,
    STAKE_TOKEN,
    Trader,
    World,
    buy,
    open_world,
    operator,
    sell,
    withdraw,
)

START_TIMEOUT_S = 60
VALIDATORS = 4


async def once(piece: bytes) -> AsyncIterator[bytes]:
    """A body that comes in one piece."""
    yield piece


class Furnished:
    """A served world with two traders, orders, trades, a rollup block and a chat message."""

    def __init__(self) -> None:
        self.alice, self.bob, self.stranger = Trader(1), Trader(2), Trader(3)
        self.url = ""
        self.world: Any = None
        self.placed = b""
        self.rejected = b""
        self.said = b""
        self.kept = b""

    async def furnish(self, world: World) -> None:
        self.world = world
        alice, bob = self.alice, self.bob
        await world.fund(alice, bob)
        self.placed = await world.do(
            alice, buy(100, 5, client_id="first"), sell(120, 3), buy(90, 7)
        )
        await world.do(bob, sell(100, 2))
        self.rejected = await world.do(bob, buy(100, 10**9), withdraw(0, 500, bob.address))
        await world.do(alice, withdraw(1, 70_000, bob.address))
        [self.said] = await world.node.say([alice.say(world.network, "hello")])
        request = bytes.fromhex(alice.keep(world.network, b"a file", "file.txt")[2:])
        self.kept = (await world.node.files.keep(request, once(b"a file"))).cid
        lease, room = Lease(self.kept, 6, bytes(32), 10), SetRoom("lounge", "", 0, 0, [bob.address])
        await world.do(alice, lease, TakeName("alice"), room)


@contextmanager
def served(directory: Path, **api: int) -> Iterator[Furnished]:
    """A furnished world, served by a real server in a thread of its own."""
    furnished = Furnished()

    async def furnish(world: World, nursery: trio.Nursery) -> None:
        await furnished.furnish(world)
        furnished.url = await nursery.start(serve_api, world.node, "127.0.0.1", 0)

    with in_thread(directory, furnish, **api):
        yield furnished


Furnish = Callable[[World, trio.Nursery], Awaitable[None]]


@contextmanager
def in_thread(
    directory: Path, furnish: Furnish, opening: Callable[..., Any] = open_world, **world: int
) -> Iterator[Any]:
    """A world in a thread of its own once `furnish` is done; its trio token."""
    started: queue.Queue[Any] = queue.Queue()

    async def main() -> None:
        async with opening(directory, **world) as made, trio.open_nursery() as nursery:
            await furnish(made, nursery)
            started.put((trio.lowlevel.current_trio_token(), nursery.cancel_scope))
            await trio.sleep_forever()

    def run() -> None:
        try:
            trio.run(main)
        except BaseException as error:
            started.put(error)
            raise

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    found = started.get(timeout=START_TIMEOUT_S)
    if isinstance(found, BaseException):
        raise found
    token, scope = found
    try:
        yield token
    finally:
        token.run_sync_soon(scope.cancel)
        thread.join(START_TIMEOUT_S)
        assert not thread.is_alive()


class Living:
    """A served world of four validators that goes on by itself, epoch after epoch."""

    def __init__(self, world: World, url: str) -> None:
        self.world, self.url = world, url
        self.network = world.node.genesis
        self.token: Any = None

    def call(self, work: Callable[..., Awaitable[Any]], *arguments: Any) -> Any:
        """Run something in the world's thread."""
        return trio.from_thread.run(work, *arguments, trio_token=self.token)

    def fund(self, trader: Trader, units: int) -> None:
        """Stake tokens for an account, with the next block."""

        async def deposit() -> None:
            async with self.world.turn:
                self.world.deposit(trader, STAKE_TOKEN, units)
            await self.world.block()

        self.call(deposit)

    def tell(self, **told: Any) -> None:
        """How the next blocks are made by themselves; see `World.live`."""
        self.token.run_sync_soon(lambda: setattr(self.world, "habits", told))

    @contextmanager
    def holding_epochs(self) -> Iterator[None]:
        """In here blocks go on, but an epoch ends only after `allow_next_epoch`."""
        self.world.last_epoch = self.world.epoch
        try:
            yield
        finally:
            self.world.last_epoch = math.inf

    def allow_next_epoch(self) -> None:
        self.world.last_epoch = self.world.epoch + 1


@contextmanager
def living(directory: Path) -> Iterator[Living]:
    """A living world whose founders have what the genesis says they stake."""
    made: list[Living] = []

    async def furnish(world: World, nursery: trio.Nursery) -> None:
        for number in range(VALIDATORS):
            world.deposit(operator(number), STAKE_TOKEN, 3 * STAKE_MIN)
        made.append(Living(world, await nursery.start(serve_api, world.node, "127.0.0.1", 0)))
        nursery.start_soon(world.live)

    with in_thread(directory, furnish, validators=VALIDATORS, requests_per_second=10**6) as token:
        (found,) = made
        found.token = token
        yield found
