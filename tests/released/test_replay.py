"""Released versions of the protocol never change: stored blocks lead to what was stored."""

from pathlib import Path

from outcry.consensus import Block
from outcry.node.audit.replay import new_execution
from outcry.node.execution.state import write_state
from outcry.node.genesis.document import load_genesis
from outcry.node.tables import feature_tables
from outcry.storage import Index, SnapshotFolder
from tests.released.stored_network import FIRST_RELEASE, StoredNetwork


def test_all_stored_blocks_lead_to_their_roots_and_snapshots(
    stored: StoredNetwork, tmp_path: Path
) -> None:
    execution = new_execution(load_genesis(stored.folder / "network" / "genesis.json"))
    snapshots = SnapshotFolder(stored.node("v1") / "data" / "snapshots")
    written = {snapshot.manifest.height: snapshot.read() for snapshot in snapshots}
    is_same = []

    def compare(block: Block) -> None:
        if block.height in written:
            is_same.append(written[block.height].endswith(write_state(execution.state)))

    index = Index.open(stored.copy("index.db", "v1", tmp_path), stored.id, tables=feature_tables())
    try:
        assert execution.replay(index, compare) > 300  # raises at another root
        assert execution.exchange.root == index.newest().root
    finally:
        index.close()
    # The first release wrote snapshots in another form: see tests/exchange/test_first_release.py.
    assert stored.release == FIRST_RELEASE or is_same == [True, True]
