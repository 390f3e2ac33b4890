"""Relayed links beside direct ones: `python -m benchmarks.network.relay [ROWS.json]`.

Both validators and the relay run in this process, over loopback, so the times add up their work.
"""

import sys
import time
from pathlib import Path
from statistics import median

import trio

from benchmarks.rows import Row, show, write
from outcry.cli.running import quiet_logs
from outcry.p2p import quiet_libp2p
from tests.p2p.topology import open_topology, until_linked

VOTE_BYTES, VOTES = 256, 5_000
BLOCK_BYTES, BLOCKS = 1 << 20, 100


async def measure(votes: int = VOTES, blocks: int = BLOCKS) -> list[Row]:
    """The time that a vote and a large block take from one validator to another."""
    rows = []
    for name, size, count in (("a vote", VOTE_BYTES, votes), ("1 MiB", BLOCK_BYTES, blocks)):
        relayed, direct = [await _deliver(size, count, is_direct=each) for each in (False, True)]
        title = f"{name} through a relay"
        rows.append(Row(title, relayed, "direct", direct, relayed / direct, "ms", [relayed]))
    return rows


async def _deliver(size: int, count: int, *, is_direct: bool) -> float:
    """The median time in ms until a message of `size` bytes has arrived."""
    async with open_topology(validators=2) as nodes:
        gateway = await nodes.start(9, relay=not is_direct)
        sender, receiver = [await nodes.start(n, gateway, reachable=is_direct) for n in (0, 1)]
        await until_linked(sender, receiver)
        times = []
        for _ in range(count):
            began = time.perf_counter()
            sender.broadcast(1, bytes(size))
            await receiver.frames.receive()
            times.append(1_000 * (time.perf_counter() - began))
    return median(times)


def main() -> None:
    """Measure, print the table, and write the rows."""
    quiet_logs()
    quiet_libp2p()
    rows = trio.run(measure)
    show(rows, title="Relays")
    write(rows, *map(Path, sys.argv[1:2]))


if __name__ == "__main__":
    main()
