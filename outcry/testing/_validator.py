"""The only validator of a network, on a virtual clock: what a test asks of it, in its own loop."""

from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager
from typing import Any

import trio
from msgspec.structs import replace

from outcry.consensus import Observed
from outcry.exchange import Entry, EntryKind, Observation
from outcry.exchange.money.overdue import OverdueRollups
from outcry.node.api.server import open_port
from outcry.node.config import Config, split_listen
from outcry.node.directory import DIRECTORY_NAME, load_directory
from outcry.node.execution.executor import CHECKPOINT_HEIGHTS
from outcry.node.execution.feed import BlockUpdate
from outcry.node.keys import NodeKeys
from outcry.node.node import Node
from outcry.node.opening import open_node
from outcry.p2p import quiet_libp2p
from outcry.primitives import codec
from outcry.primitives.evm.anchors import entry_accumulator
from outcry.testing._clock import OnDemand, VirtualClock

FOLLOW_MS = 200  # a clock that follows the machine's moves this often
START_POLL_MS = 5  # a node that starts is looked at this often


class Validator:
    """A running `node` whose API is at `url`. `height` and `time_ms` are of its newest block."""

    def __init__(self, node: Node, url: str, clock: VirtualClock) -> None:
        self.node, self.url = node, url
        self.height = self.time_ms = 0
        self._clock = clock
        self._recorded = trio.Event()
        self._turn = trio.Lock()

    async def wait_for_start(self) -> None:
        """Until the node may sign, or has found the vault ahead of its blocks."""
        node = self.node
        while not (
            node.replica.progress.is_answered or (node.anchor and node.anchor.missing_height)
        ):
            await trio.sleep(START_POLL_MS / 1_000)

    async def advance(self, ms: int, step_ms: int) -> None:
        """Move the clock in steps, with fresh prices at each; until the last block is recorded."""
        async with self._turn:
            end_ms = self._clock.now_ms() + ms
            while (left_ms := end_ms - self._clock.now_ms()) > 0:
                await self._step(min(left_ms, step_ms))
            await self._observe([])
            await self._settle_without_vault()

    async def follow_machine(self) -> None:
        """Move the clock as the machine's moves, until cancelled."""
        began_s, moved_ms = trio.current_time(), 0
        while True:
            await trio.sleep(FOLLOW_MS / 1_000)
            async with self._turn:
                ms = int((trio.current_time() - began_s) * 1_000) - moved_ms
                moved_ms += ms
                await self._step(ms)
                await self._settle_without_vault()

    async def make_checkpoints(self) -> None:
        """Make empty blocks up to a signed state whenever a client waits for one."""
        while True:
            await self._clock.checkpoint_wanted.wait()
            async with self._turn:
                regular = self.height + CHECKPOINT_HEIGHTS - self.height % CHECKPOINT_HEIGHTS
                while self.height < regular:  # a report can take several blocks
                    await self._observe([])
                self._clock.checkpoint_wanted = trio.Event()  # those who still wait ask again

    async def report_deposits(self, deposits: Sequence[tuple[bytes, int, int]]) -> None:
        """Report (account, token, units) as if a vault had them; until they are credited."""
        inbox, kind = self.node.exchange.inbox, EntryKind.DEPOSIT
        async with self._turn:
            for deposit in deposits:
                index = inbox.next_index
                accumulator = entry_accumulator(inbox.accumulator, index, kind, *deposit)
                await self._observe([Entry(index, kind, *deposit, accumulator)])

    async def wait_for_vault(self) -> None:
        """Until the exchange has taken all entries that the vault's inbox has now."""
        assert self.node.observer is not None
        await self.node.observer.look()
        entries = self.node.observer.statistics().entries
        await self._until(lambda: self.node.exchange.inbox.next_index >= entries)
        await self._wait_recorded()

    async def _settle_without_vault(self) -> None:
        """If there is no vault, report overdue rollup blocks as if one had them."""
        exchange = self.node.exchange
        rollups = exchange.context.the(OverdueRollups)
        if self.node.anchor is None and rollups.is_any_overdue():
            await self._observe([], exchange.rollups.number)

    async def _observe(self, entries: list[Entry], rollup: int = 0) -> None:
        """Report entries of the inbox and a settled `rollup` block, and wait for their block.

        Also a report without entries gets one, and is made final while the clock stands.
        """
        inbox, height = self.node.exchange.inbox, self.height
        count = inbox.next_index + len(entries)
        accumulator = entries[-1].accumulator if entries else inbox.accumulator
        observation = Observation(0, bytes(32), count, accumulator, entries, rollup)
        observed = Observed(codec.encode(observation))
        now_ms = self._clock.now_ms()
        # The last links of an epoch get into no block.
        while self.height == height or self.time_ms < now_ms or inbox.next_index < count:
            self.node.post(observed)
            await self._step(0)

    async def _step(self, ms: int) -> None:
        if ms:  # an earlier event would get a block without the new prices
            await self._clock.wait_idle()
        for service in self.node.services.values():
            service.tick(self._clock.now_ms() + ms)
        await self._clock.move(ms)
        await self._wait_recorded()

    async def _wait_recorded(self) -> None:
        height = self.node.replica.height
        await self._until(lambda: self.height >= height)

    async def _until(self, condition: Callable[[], bool]) -> None:
        while not condition():
            await self._recorded.wait()

    async def follow_blocks(self, task_status: Any = trio.TASK_STATUS_IGNORED) -> None:
        """Note each block that is recorded, until cancelled."""
        with self.node.feed.subscribe() as updates:
            task_status.started()
            async for update in updates:
                if isinstance(update, BlockUpdate):
                    self.height, self.time_ms = update.height, update.time_ms
                    self._recorded.set()
                    self._recorded = trio.Event()


@asynccontextmanager
async def open_validator(config: Config, keys: NodeKeys, now_ms: int) -> AsyncIterator[Validator]:
    """Run a node with its API, whatever its configuration says of timing.

    Errors: those of `open_node` and `open_port`.
    """
    quiet_libp2p()
    clock, directory = VirtualClock(now_ms), load_directory(config.path(DIRECTORY_NAME))
    async with (
        open_port(*split_listen(config.api.listen), directory) as api,
        open_node(replace(config, timing=OnDemand()), keys, clock=clock) as node,
        trio.open_nursery() as nursery,
    ):
        validator = Validator(node, api.url, clock)
        if (newest := node.index.newest()) is not None:  # no block may be older than its parent
            clock.skip_to(newest.time_ms)
            validator.height, validator.time_ms = newest.height, newest.time_ms
        await nursery.start(validator.follow_blocks)
        await nursery.start(node.run)
        await nursery.start(api.serve, node)
        await validator.wait_for_start()
        nursery.start_soon(validator.make_checkpoints)
        yield validator
        nursery.cancel_scope.cancel()
