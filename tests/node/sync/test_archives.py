"""A new node needs every block unless another one fills its database."""

from outcry.node.config import Config, EvmSection, NodeSection, StorageSection
from outcry.node.history.archives import needs_all_blocks
from outcry.node.tables import feature_tables
from outcry.storage import Index
from tests.postgresql import needs_server
from tests.storage.chain_writer import NETWORK, record_of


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
