"""What `outcry verify-order` asks of a node, what it refuses at once, and whom it blames."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from types import SimpleNamespace

import pytest
import typer

from outcry.cli import verify_order
from outcry.cli.verify_order import (
    BLAMED_AFTER_BLOCKS,
    PROVING_BLOCKS,
    UNKNOWN,
    _judge_receipt,
    _Query,
    _read_node,
)
from outcry.client import RefusedByNode
from outcry.devnet.lab.simulation.full.fleet import TRADERS, FullFleet
from outcry.exchange.types.network import NetworkGenesis
from outcry.exchange.types.receipt import Receipt, sign_receipt
from outcry.node.audit.faults import CheckFailed
from outcry.primitives.ed25519 import SigningKey
from outcry.storage import export_heights
from tests.devnet.lab.simulation.test_full_node import Cluster

NEWEST = 50


class Node:
    """Answers as a node does, from a chain of its own; `exported` are the heights asked for."""

    def __init__(self, cluster: Cluster, folder: Path) -> None:
        self.genesis: NetworkGenesis = cluster.fleet.full_genesis.network
        self.batches = cluster.nodes[0].history().batches
        self.exported: list[tuple[int, int]] = []
        self._index = cluster.nodes[0].stored
        self._file = folder / "export.car"

    async def status(self) -> SimpleNamespace:
        return SimpleNamespace(height=len(self.batches))

    async def envelope(self, name: bytes) -> SimpleNamespace:
        for height, batch in enumerate(self.batches, 1):
            if name in batch:
                return SimpleNamespace(height=height)
        raise RefusedByNode(UNKNOWN, "this node has not seen that envelope")

    async def export(self, first: int, last: int) -> bytes:
        self.exported.append((first, last))
        export_heights(self._index, self._file, first, last)
        return self._file.read_bytes()


@pytest.fixture(scope="module")
def cluster() -> Cluster:
    made = Cluster(signatures="ed25519")
    made.fund()
    for number in range(TRADERS, TRADERS + NEWEST):  # an idle network would rest
        made.trade(number, number + 1)
        made.run_until(lambda number=number: made.executed() > number)
        if min(made.heights()) > NEWEST:
            break
    return made


@pytest.fixture
def node(cluster: Cluster, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Node:
    made = Node(cluster, tmp_path)

    @asynccontextmanager
    async def open_viewer(_url: str) -> AsyncIterator[Node]:
        yield made

    monkeypatch.setattr(verify_order, "open_viewer", open_viewer)
    return made


def test_nothing_is_fetched_for_what_cannot_be_answered(node: Node) -> None:
    with pytest.raises(CheckFailed, match="the newest is"):
        _read_node("", _Query(999_999_999, (), None))
    with pytest.raises(CheckFailed, match="--receipt FILE"):
        _read_node("", _Query(None, (b"\x11" * 32,), None))
    assert node.exported == []


def test_a_receipt_is_judged_by_the_chain_and_by_no_nodes_word(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delattr(Node, "envelope")
    name = next(name for batch in node.batches for name in batch)
    network = node.genesis.network_id()
    taken = sign_receipt(SigningKey(b"k" * 32), network, name, 0, 1)
    chain, known = _read_node("", _Query(None, (), taken))
    assert _judge_receipt(taken, chain, known)[1].startswith("sequenced: block")
    held = receipt(network, 0)
    kept_back, _ = _judge_receipt(held, *_read_node("", _Query(None, (), held)))
    assert kept_back
    assert node.exported[-1][1] == len(node.batches), "the whole chain was read to say so"


@pytest.fixture(scope="module")
def genesis() -> NetworkGenesis:
    return FullFleet([1] * 4, signatures="ed25519").full_genesis.network


def receipt(network: bytes, height: int) -> Receipt:
    return sign_receipt(SigningKey(b"k" * 32), network, b"e" * 32, height, 1)


def test_a_block_that_nothing_proves_yet_is_refused_at_once(genesis: NetworkGenesis) -> None:
    last = NEWEST - PROVING_BLOCKS
    assert not _Query(last, (), None).begin(genesis, NEWEST).is_complete
    for height in (last + 1, NEWEST, 999_999_999):
        with pytest.raises(CheckFailed, match=f"the newest is {NEWEST}; "):
            _Query(height, (), None).begin(genesis, NEWEST)


def test_a_receipt_of_another_network_is_refused_at_once(genesis: NetworkGenesis) -> None:
    good, bad = receipt(genesis.network_id(), 1), receipt(b"\x07" * 32, 1)
    assert not _Query(None, (), good).begin(genesis, NEWEST).is_complete
    with pytest.raises(typer.BadParameter, match="did not sign"):
        _Query(None, (), bad).begin(genesis, NEWEST)


def test_nobody_is_blamed_for_what_may_be_under_way(genesis: NetworkGenesis) -> None:
    network = genesis.network_id()
    chain = _Query(None, (), receipt(network, 1)).begin(genesis, NEWEST)
    chain.height = BLAMED_AFTER_BLOCKS
    with pytest.raises(CheckFailed, match="may still come"):
        _judge_receipt(receipt(network, 1), chain, genesis)
    kept_back, said = _judge_receipt(receipt(network, 0), chain, genesis)
    assert kept_back
    assert said.startswith(f"NOT sequenced in the {BLAMED_AFTER_BLOCKS} blocks")
