"""Blocks of 256 KiB from one process to another over loopback, in MB/s.

`python -m benchmarks.blocks`. An Outcry node fetches the blocks of a file over Bitswap from another
node, then from a real Kubo. As a third reference, two stock libp2p hosts move as many bytes over
one stream with the same encryption and muxer, but without requests and checks. The three take
turns, so that the load of the machine affects all.
"""

import multiprocessing
import random
import tempfile
from collections.abc import Awaitable, Callable
from multiprocessing.connection import Connection
from pathlib import Path
from statistics import median
from time import perf_counter
from typing import Any, Final

import trio
from libp2p import new_host
from libp2p.abc import INetStream
from libp2p.crypto.ed25519 import create_new_key_pair
from libp2p.custom_types import TProtocol
from libp2p.stream_muxer.yamux.yamux import PROTOCOL_ID as YAMUX
from libp2p.stream_muxer.yamux.yamux import Yamux
from multiaddr.multiaddr import Multiaddr

from benchmarks.rows import Row, show
from benchmarks.support.logs import quiet_logs
from outcry.p2p import Limits, Network, NetworkConfig, open_network, parse_address
from outcry.primitives.ipfs.cid import RAW, cid_of, from_text
from outcry.storage.ipfs.dag import links
from tests.kubo import Kubo, open_kubo

BLOCK_BYTES: Final = 262_144
BLOCKS: Final = 256
BATCH_BLOCKS: Final = 64  # asked for at once
ROUNDS: Final = 7
SECONDS_MAX: Final = 60.0  # a transfer that takes longer has failed
_UNLIMITED = Limits(block_bytes_per_peer=1e12, block_bytes=1e12)
_BULK = TProtocol("/benchmark/bulk/1")
_LISTEN = Multiaddr("/ip4/127.0.0.1/tcp/0")

Transfer = Callable[[], Awaitable[int]]


def measure(rounds: int = ROUNDS, count: int = BLOCKS) -> list[Row]:
    """The speed for `count` blocks, with a bare stream and Kubo as references."""
    quiet_logs()
    context = multiprocessing.get_context("spawn")
    ours, theirs = context.Pipe()
    process = context.Process(target=_run_server, args=(theirs, count), daemon=True)
    process.start()
    try:
        return _rows(trio.run(_measure, ours.recv(), rounds, _blocks(count)))
    finally:
        process.terminate()
        process.join()


def _rows(speeds: dict[str, list[float]]) -> list[Row]:
    ours = speeds.pop("ours")
    rows = []
    for peer, samples in speeds.items():
        ratio = median(mine / other for mine, other in zip(ours, samples, strict=True))
        name = "256 KiB blocks from another node"
        rows.append(Row(name, median(ours), peer, median(samples), round(ratio, 2), "MB/s", ours))
    return rows


def _blocks(count: int) -> dict[bytes, bytes]:
    """The file's chunks in order, by CID."""
    dice = random.Random(7)
    return {
        cid_of(chunk, RAW): chunk for chunk in (dice.randbytes(BLOCK_BYTES) for _ in range(count))
    }


def _config(seed: int) -> NetworkConfig:
    return NetworkConfig(b"net!" * 8, bytes([seed]) * 32, limits=_UNLIMITED)


def _stock_host(seed: int) -> Any:
    keys = create_new_key_pair(bytes([seed]) * 32)
    return new_host(key_pair=keys, muxer_opt={TProtocol(YAMUX): Yamux})


def _run_server(addresses: Connection, count: int) -> None:
    quiet_logs()
    trio.run(_serve, addresses, _blocks(count))


async def _serve(addresses: Connection, blocks: dict[bytes, bytes]) -> None:
    """Serve the blocks as a node does, and the same bytes as a stock host does."""
    host = _stock_host(3)

    async def read(cid: bytes) -> bytes | None:
        return blocks.get(cid)

    async def send(stream: INetStream) -> None:
        for data in blocks.values():
            await stream.write(data)
        await stream.close()

    host.set_stream_handler(_BULK, send)
    async with open_network(_config(1)) as network, host.run([_LISTEN]):
        network.serve_blocks(read)
        addresses.send((network.address, str(host.get_addrs()[0])))
        await trio.sleep_forever()


async def _measure(
    addresses: tuple[str, str], rounds: int, blocks: dict[bytes, bytes]
) -> dict[str, list[float]]:
    node, stock = map(parse_address, addresses)
    host = _stock_host(4)
    with tempfile.TemporaryDirectory() as directory:
        async with (
            open_network(_config(2)) as network,
            open_kubo(Path(directory) / "kubo") as kubo,
            host.run([_LISTEN]),
        ):
            await network.connect(str(node))
            await host.get_network().dial_addr(stock.transport, stock.peer)
            cids = await _add(kubo, network, Path(directory) / "file", blocks)

            async def bare() -> int:
                stream = await host.new_stream(stock.peer, [_BULK])
                size = 0
                while size < len(blocks) * BLOCK_BYTES:
                    size += len(await stream.read(BLOCK_BYTES))
                return size

            transfers: dict[str, Transfer] = {
                "ours": lambda: _fetch(network, str(node.peer), list(blocks)),
                "a bare libp2p stream": bare,
                "Kubo": lambda: _fetch(network, kubo.peer_id, cids),
            }
            return await _take_turns(transfers, rounds)


async def _take_turns(transfers: dict[str, Transfer], rounds: int) -> dict[str, list[float]]:
    """MB/s of each, `rounds` times; a first turn warms up and is not counted."""
    speeds: dict[str, list[float]] = {name: [] for name in transfers}
    for _ in range(rounds + 1):
        for name, transfer in transfers.items():
            began = perf_counter()
            with trio.fail_after(SECONDS_MAX):
                size = await transfer()
            speeds[name].append(size / 1e6 / (perf_counter() - began))
    return {name: found[1:] for name, found in speeds.items()}


async def _add(kubo: Kubo, network: Network, path: Path, blocks: dict[bytes, bytes]) -> list[bytes]:
    """Import the file into Kubo and connect it with `network`; the CIDs of its chunks."""
    await trio.Path(path).write_bytes(b"".join(blocks.values()))
    level = [from_text(await kubo.add(path))]
    await kubo.connect(network.address)
    while len(level) < len(blocks):
        found = await network.request_blocks(kubo.peer_id, level, deadline_ms=10_000)
        level = [link for cid in level for link in links(cid, found[cid])]
    return level


async def _fetch(network: Network, peer: str, cids: list[bytes]) -> int:
    size = 0
    for at in range(0, len(cids), BATCH_BLOCKS):
        batch = cids[at : at + BATCH_BLOCKS]
        found = await network.request_blocks(peer, batch, deadline_ms=30_000)
        if len(found) < len(batch):
            raise RuntimeError(f"{len(batch) - len(found)} blocks did not come from {peer}")
        size += sum(map(len, found.values()))
    return size


if __name__ == "__main__":
    show(measure(), title="Block transfer between two processes")
