"""In an epoch of a day, a start and a join cost the same at any hour."""

import json
import os
import shutil
from contextlib import contextmanager

import httpx
import msgspec
import psutil
import pytest

from outcry.client.synchronous import Trader
from outcry.devnet.layout import Layout
from outcry.node.config import load_config
from outcry.node.execution.marks import POSITION_MARK
from outcry.node.faults import StorageMismatch
from outcry.node.sync.snapshots import local, maker
from outcry.node.sync.snapshots.history import History
from outcry.storage import DAY_MS, Index, SnapshotFolder
from outcry.testing import LocalNode, local_node
from tests.client import single_node
from tests.sizes import sized
from tests.waiting import wait_until

HOUR_S = 3_600


def events(log, name):
    return [json.loads(line) for line in log.read_text().splitlines() if f'"{name}"' in line]


def replayed(node):
    """The blocks that the last start gave to the exchange, and to the replica."""
    return [events(node.log, name)[-1]["blocks"] for name in ("replayed", "agreement_recovered")]


@contextmanager
def restarted(node, folder):
    passphrase = Layout(folder).passphrase.read_text()
    with LocalNode(node.log.with_name("config.toml"), passphrase, vault=False) as again:
        assert again._validator.node.ledger.height >= node.height
        yield again


def snapshots(log, name=""):
    return list(SnapshotFolder(log.with_name("data") / "snapshots" / name))


def validators(url, path=""):
    return httpx.get(f"{url}/v1/validators{path}", trust_env=False).raise_for_status().json()


@pytest.mark.long
def test_a_start_after_a_stop_executes_no_block_again(tmp_path):
    with local_node(tmp_path) as node:
        wallet = node.wallet(USD=1_000)
        with Trader.connect(node.url, wallet) as trader:
            trader.confirm(trader.authorize())
            trader.confirm(trader.buy("XOM-USD", "10", "1"))
            node.advance(HOUR_S / 2, step=30)
            balances = trader.balances()
    with restarted(node, tmp_path) as again, Trader.connect(again.url, wallet) as trader:
        executed, agreed = replayed(again)
        assert executed == 0
        assert agreed <= 8
        assert trader.balances() == balances


@pytest.mark.long
def test_the_snapshot_at_a_stop_does_not_yield_to_other_processes(tmp_path, monkeypatch):
    last = tmp_path / "niceness"
    monkeypatch.setattr(maker, "NICENESS", 10)
    monkeypatch.setattr(os, "nice", lambda niceness: last.write_text(str(niceness)))
    with local_node(tmp_path / "network") as node:
        node.advance(1)
    assert last.read_text() == "0"


@pytest.mark.long
def test_a_start_after_a_crash_executes_only_the_latest_work(tmp_path, monkeypatch):
    monkeypatch.setattr(local, "SCHEDULE", [(0, 10)])
    monkeypatch.setattr(local, "STOP_MS_MAX", 0)
    with local_node(tmp_path) as node:
        for _ in range(sized(30, 100)):
            node.advance(10, step=10)
            wait_until(lambda: not node._validator.node.local_snapshots._maker.is_busy)
    assert events(node.log, "local_snapshot_not_taken")
    with restarted(node, tmp_path) as again:
        assert 0 < replayed(again)[0] <= 15


@pytest.mark.long
def test_a_damaged_local_snapshot_and_position_only_cost_time(tmp_path):
    with local_node(tmp_path) as node:
        node.advance(180, step=30)
    (snapshot,) = snapshots(node.log, local.LOCAL_NAME)
    snapshot.path.write_bytes(snapshot.path.read_bytes()[:-1])
    config = load_config(node.log.with_name("config.toml"))
    with Index.open(config.index_path, node.genesis.network_id()) as index:
        index.record_marks([(POSITION_MARK, index.mark(POSITION_MARK) + b"\0")])
    with restarted(node, tmp_path) as again:
        assert replayed(again) == [node.height] * 2
        assert not snapshot.path.exists()


@pytest.mark.long
def test_a_pruned_node_takes_a_damaged_position_from_its_signed_snapshot(tmp_path):
    with local_node(tmp_path) as node:
        node.advance(HOUR_S, step=HOUR_S / 4)
        node.advance(180, step=60)
        wait_until(lambda: snapshots(node.log))
    (height,) = (item.manifest.height for item in snapshots(node.log))
    config = load_config(node.log.with_name("config.toml"))
    with Index.open(config.index_path, node.genesis.network_id()) as index:
        assert sum(freed.blocks for freed in index.prune(height, restartable_at=height))
        index.record_marks([(POSITION_MARK, index.mark(POSITION_MARK) + b"\0")])
    with restarted(node, tmp_path) as again:
        assert events(again.log, "agreement_recovered")[-1]["height"] == node.height


@pytest.mark.long
def test_a_pruned_node_without_any_intact_position_refuses_to_start(tmp_path):
    with local_node(tmp_path) as node:
        node.advance(180, step=30)
    config = load_config(node.log.with_name("config.toml"))
    with Index.open(config.index_path, node.genesis.network_id()) as index:
        index.record_marks([(POSITION_MARK, b"damaged")])
        list(index.prune(3, restartable_at=3))
    with pytest.raises(StorageMismatch, match="join the network again"), restarted(node, tmp_path):
        pass


@pytest.mark.long
def test_a_restart_keeps_the_explanations_of_the_election(tmp_path):
    with local_node(tmp_path) as node:
        node.advance(25 * HOUR_S, step=5 * HOUR_S)
        node.advance(180, step=60)
        reasons = node._validator.node.participation.election.reasons
    with restarted(node, tmp_path) as again:
        assert replayed(again)[0] == 0
        assert again._validator.node.participation.election.reasons == reasons != {}


def test_the_history_at_the_start_of_an_epoch_has_the_fields_that_releases_read():
    assert msgspec.msgpack.decode(History([], [], [], []).encode()) == [[], [], [], []]


@pytest.mark.process
def test_a_repeated_sigterm_does_not_cost_the_last_snapshot(tmp_path):
    with single_node.running_network(tmp_path) as network:
        status = f"{network.url}/v1/status"
        wait_until(lambda: httpx.get(status, trust_env=False).json()["height"])
        process = psutil.Process(httpx.get(status, trust_env=False).json()["pid"])
        process.terminate()
        wait_until(lambda: process.terminate() or events(tmp_path / "node.log", "stopping"))
    assert events(tmp_path / "node.log", "local_snapshot_taken")


@pytest.mark.process
@pytest.mark.parametrize("hours", sized([3], [3, 27]))
def test_a_gateway_joins_within_an_epoch_from_a_node_that_has_pruned_its_start(tmp_path, hours):
    folder, other = tmp_path / "validator", tmp_path / "gateway"
    folder.mkdir()
    other.mkdir()
    with single_node.local_chain(folder / "evm") as evm:
        age_ms = 1_000 * (hours * HOUR_S + 120)
        config, bank = single_node._found(folder, evm, DAY_MS, age_ms=age_ms)
        with LocalNode(config, "secret") as node:
            for _ in range(hours):
                node.advance(HOUR_S, step=HOUR_S / 2)
                wait_until(lambda: not node._validator.node.snapshots.is_busy)
            began = validators(node.url)["began_ms"]
        newest, oldest = (item.manifest.height for item in snapshots(node.log))
        with Index.open(load_config(config).index_path, bank.genesis.network_id()) as index:
            assert sum(freed.blocks for freed in index.prune(oldest, restartable_at=oldest))
        shutil.rmtree(folder / "data" / "snapshots" / local.LOCAL_NAME)
        node.log.unlink()
        with (
            single_node._running_node(config) as url,
            single_node.running_gateway(
                single_node.SingleNode(url, config, bank), other
            ) as gateway,
        ):
            (joined,) = events(other / "node.log", "joined")
            assert joined["height"] == newest
            wait_until(lambda: validators(gateway)["height"] > node.height)
            assert validators(gateway)["began_ms"] == began
            score = validators(gateway, f"/0x{'0c' * 20}/score?epoch={joined['epoch']}")
            assert any(duty["chances"] for duty in score["duties"])
    marks = []
    for data in (folder / "data", other / "data"):
        with Index.open(data / "index.db", bank.genesis.network_id()) as index:
            marks.append((index.block(node.height + 1).root, index.mark_between("set/", "set0")))
    assert marks[0] == marks[1]
