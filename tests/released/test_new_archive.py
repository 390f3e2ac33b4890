"""A new archive is built from what a release has stored, although no other node runs."""

from pathlib import Path

import pytest
import trio

from outcry.node.tables import feature_tables
from outcry.storage import Index
from tests.node.sync.new_archive import UNCERTAIN_HEIGHTS, archive_config, catch_up
from tests.released.stored_network import StoredNetwork


@pytest.mark.process
@pytest.mark.long
def test_a_new_archive_executes_the_migrated_segments_of_a_release(
    stored: StoredNetwork, tmp_path: Path
) -> None:
    path = stored.copy("index.db", "v1", tmp_path)
    with Index.open(path, stored.id, tables=feature_tables()) as index:
        last = index.block(index.newest().height - UNCERTAIN_HEIGHTS)
    genesis = stored.folder / "network" / "genesis.json"
    config = archive_config(tmp_path, [index.segments.folder], genesis)
    assert trio.run(catch_up, config, last.height) == last
