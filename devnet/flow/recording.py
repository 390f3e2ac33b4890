"""A market's order flow out of a network's history.

The blocks that a node hands out are executed again, and what their events say about orders becomes
lines. The roots must come out as the node has recorded them.

So a recording has only what changed the book. Rejected orders are missing, each order that
`cancel-all`, a dead man's switch or its time ended has a `cancel`, and one that waited for a price
appears when it was placed.
"""

import tempfile
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import TextIO

import trio

from outcry.client import Viewer
from outcry.consensus import Block
from outcry.devnet.flow.lines import FlowAction, FlowLine, FlowWriter
from outcry.exchange import BlockResult
from outcry.exchange.types.actions import CancelClient, Lifetime, Place, Replace, SelfTrade
from outcry.exchange.types.events import Closed, Event, Placed, Replaced, Resized
from outcry.node.audit.faults import CheckFailed
from outcry.node.audit.replay import new_execution, read_archive
from outcry.node.execution.batch import Batch
from outcry.node.execution.executor import Execution
from outcry.primitives.secp256k1 import checksum_address

HEIGHTS_PER_ARCHIVE = 250  # asked of a node at once: an answer has a bound
_LEFT = {"cancelled", "expired"}  # reasons that do not follow from other lines


async def record_flow(
    viewer: Viewer, market: str, file: TextIO, count: Callable[[int], None]
) -> int:
    """Write every line of a market's flow since the genesis, oldest first; how many.

    `count` hears how many blocks are done. Errors: `UnknownSymbol`, `CheckFailed`,
    `NodeUnreachable`, `RefusedByNode`, `EarlierRules`.
    """
    grid = viewer.grid(market)
    execution = new_execution(viewer.genesis)
    writer, recorder = FlowWriter(file, grid), Recorder(grid.market)
    newest = (await viewer.status()).height
    with tempfile.TemporaryDirectory(prefix="outcry-flow-") as folder:
        archive = Path(folder, "part.car")
        for first in range(1, newest + 1, HEIGHTS_PER_ARCHIVE):
            last = min(newest, first + HEIGHTS_PER_ARCHIVE - 1)
            data = await viewer.export(first, last)
            for time_ms, result in await trio.to_thread.run_sync(_repeat, execution, archive, data):
                writer.write(recorder.lines(time_ms, result.events))
            count(last)
    return writer.count


def _repeat(execution: Execution, file: Path, data: bytes) -> list[tuple[int, BlockResult]]:
    """The times and results of the blocks in an archive, which is written to `file`.

    Errors: `CheckFailed`, and those of the decoders.
    """
    file.write_bytes(data)
    found = []
    batches: dict[bytes, Batch] = {}
    for item in read_archive(file, execution.exchange.network):
        if not isinstance(item, Block):
            batches[item.block] = item
            continue
        batch = batches.pop(item.cid)
        result = execution.repeat(item, batch)
        if result.root != batch.root:
            raise CheckFailed(
                f"height {item.height}: the execution gives a different state root than the node's"
            )
        found.append((item.time_ms, result))
    return found


class Recorder:
    """Turns the events of one market into lines.

    An order is named by the number that it had at first. Orders that were refused changed nothing,
    and are not there.
    """

    def __init__(self, market: int) -> None:
        self._market = market
        self._open: dict[int, tuple[str, int]] = {}  # names and prices, by number

    def lines(self, time_ms: int, events: Sequence[Event]) -> Iterator[FlowLine]:
        """The traders' requests in a block, given all its events."""
        replaced = {event.by: event for event in events if isinstance(event, Replaced)}
        for event in events:
            if not isinstance(event, Placed | Resized | Closed) or event.market != self._market:
                continue
            if isinstance(event, Placed):
                action: FlowAction | None = self._placed(event, replaced.get(event.order))
            elif isinstance(event, Resized):
                name, price = self._open[event.order]
                action = self._replace(name, price, event.size)
            else:
                name, _ = self._open.pop(event.order)
                action = CancelClient(self._market, name) if event.reason in _LEFT else None
            if action is not None:
                yield FlowLine(time_ms, checksum_address(event.account), action)

    def _placed(self, event: Placed, replaced: Replaced | None) -> FlowAction:
        """A new order, or what took over from another one."""
        if replaced is not None:
            name, _ = self._open[replaced.order]
            self._open[event.order] = name, event.price
            post_only = event.lifetime is Lifetime.POST_ONLY
            return self._replace(name, event.price, event.size + replaced.filled, post_only)
        name = str(event.order)
        self._open[event.order] = name, event.price
        wanted = event.side, event.price, event.size, event.lifetime
        return Place(self._market, *wanted, SelfTrade.CANCEL_RESTING, name)

    def _replace(self, name: str, price: int, size: int, post_only: bool = False) -> Replace:
        return Replace(self._market, name, price, size, post_only, SelfTrade.CANCEL_RESTING)
