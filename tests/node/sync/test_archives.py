"""An archive in its own process has every block, even if it comes late or loses its segments."""

import shutil

import pytest

from outcry.exchange.protocol import NEWEST
from outcry.storage import IndexView
from tests.client import single_node
from tests.waiting import wait_until


@pytest.mark.process
@pytest.mark.long
def test_a_new_archive_begins_at_the_genesis_and_refetches_lost_segments(tmp_path, monkeypatch):
    monkeypatch.setattr(single_node, "CONFIG", single_node.CONFIG + '[storage]\nkeep = "all"\n')
    (late := tmp_path / "late").mkdir()
    with single_node.running_network(tmp_path, 10_000, version=NEWEST) as network:

        def view_of(folder):
            return IndexView.open(folder / "data" / "index.db", network.bank.genesis.network_id())

        wait_until(lambda: (tmp_path / "node.log").read_text().count("snapshot_taken") >= 2)
        with view_of(tmp_path) as theirs:
            newest = theirs.newest()
        with single_node.running_gateway(network, late), view_of(late) as ours:
            wait_until(lambda: ours.block(newest.height) == newest)
            assert ours.oldest().height == 1

        shutil.rmtree(ours.segments.folder)
        (late / "keys.json").unlink()
        with single_node.running_gateway(network, late), view_of(late) as ours:
            assert list(ours.verify()) == []
    assert "segment_damaged" in (late / "node.log").read_text()
