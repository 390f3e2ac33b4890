"""A network of the first release, as it was stored: four validators, and two people who trade.

    stored = load()
    execution = stored.execution()
    for block, batch in stored.blocks: execution.repeat(block, batch)
    root = first_release.read(stored.states[360])       # what it wrote after the same blocks

`stored/network.xz` has its 378 blocks with their batches, and the states of its two snapshots.
"""

import lzma
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import msgspec

from outcry.consensus import Block, decode_block
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.execution.batch import Batch, decode_batch
from outcry.node.execution.executor import Execution
from outcry.node.execution.state import State
from outcry.primitives.text import document

FOLDER = Path(__file__).with_name("stored")


@dataclass(frozen=True)
class Stored:
    """`states` are by height, each of them as `primitives.first_release` reads it."""

    genesis: NetworkGenesis
    blocks: list[tuple[Block, Batch]]
    states: dict[int, bytes]

    def execution(self) -> Execution:
        """One that has executed nothing."""
        return Execution(State.first(self.genesis), self.genesis.domain())


def unpacked(name: str) -> Any:
    """The content of a file in `stored/`."""
    packed = (FOLDER / f"{name}.xz").read_bytes()
    return msgspec.msgpack.decode(lzma.decompress(packed))


def load() -> Stored:
    """The network, ready to be executed again."""
    document_, blocks, batches, states = unpacked("network")
    genesis = document.parse(NetworkGenesis, msgspec.json.decode(document_))
    network = genesis.network_id()
    return Stored(
        genesis,
        [
            (decode_block(wire, network), decode_batch(batch, network))
            for wire, batch in zip(blocks, batches, strict=True)
        ],
        states,
    )
