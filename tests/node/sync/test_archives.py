"""An archive has every block, even if it comes late or loses its segments."""

import shutil

import httpx
import pytest
import trio

from outcry.client import Trader, Wallet
from outcry.node.config import Config, EvmSection, NodeSection, StorageSection
from outcry.node.history.archives import needs_all_blocks
from outcry.node.tables import feature_tables
from outcry.storage import Index, IndexView
from tests.client import single_node
from tests.postgresql import needs_server
from tests.storage.chain_writer import NETWORK, record_of
from tests.waiting import wait_until


async def trade_sealed(network):
    for token, units, place in ("BTC", "1", Trader.sell), ("USD", "30000", Trader.buy):
        network.bank.fund(wallet := Wallet.create(), 10**10)
        async with Trader.connect(network.url, wallet, evm=network.bank.url, sealed=True) as trader:
            await trader.wait_credited(await trader.deposit(token, units))
            await trader.confirm(await trader.authorize())
            await trader.confirm(await place(trader, "BTC-USD", "1", "20000"))


def trades_at(url):
    return httpx.get(f"{url}/v1/markets/BTC-USD/trades", trust_env=False).json().get("trades")


@pytest.mark.process
@pytest.mark.long
def test_a_new_archive_begins_at_the_genesis_and_refetches_lost_segments(tmp_path, monkeypatch):
    monkeypatch.setattr(single_node, "CONFIG", single_node.CONFIG + '[storage]\nkeep = "all"\n')
    (late := tmp_path / "late").mkdir()
    with single_node.running_network(tmp_path, 10_000) as network:

        def view_of(folder):
            return IndexView.open(folder / "data" / "index.db", network.bank.genesis.network_id())

        def snapshots():
            return (tmp_path / "node.log").read_text().count("snapshot_taken")

        trio.run(trade_sealed, network)
        before = snapshots()
        wait_until(lambda: snapshots() >= before + 2)
        with view_of(tmp_path) as theirs:
            newest = theirs.newest()
        with single_node.running_gateway(network, late) as url, view_of(late) as ours:
            wait_until(lambda: ours.block(newest.height) == newest)
            assert ours.oldest().height == 1
            assert wait_until(lambda: trades_at(url)) == trades_at(network.url)

        shutil.rmtree(ours.segments.folder)
        (late / "keys.json").unlink()
        with single_node.running_gateway(network, late), view_of(late) as ours:
            assert list(ours.verify()) == []
    assert "segment_damaged" in (late / "node.log").read_text()


@needs_server
def test_a_node_skips_blocks_only_if_another_one_fills_its_database(tmp_path, postgresql):
    storage = StorageSection(history=postgresql.new_url())
    config = Config(NodeSection("new"), EvmSection([]), storage=storage, directory=str(tmp_path))
    assert needs_all_blocks(config, 0)
    path, url = tmp_path / "other.db", config.history_url
    with Index.open(path, NETWORK, tables=feature_tables(), history_url=url) as index:
        index.record_block(record_of(1))
        index.history.index()
    assert not needs_all_blocks(config, 0)
    assert needs_all_blocks(config, 1)
    with postgresql.away():
        assert needs_all_blocks(config, 0)
