"""A node builds its balance table in a child process, serves it, and publishes it."""

import httpx
import pytest
import trio

from outcry.cli.exits.tables import TableSources, from_best_table
from outcry.node.settlement import tables
from outcry.primitives.evm.balance_table import TABLE_FILE
from outcry.settlement import Exits
from outcry.settlement.tables import published
from tests.waiting import WAIT_S

pytestmark = [pytest.mark.process, pytest.mark.outcry(vault=True)]


def test_an_exit_begins_at_the_table_of_a_node(outcry_node, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setenv("OUTCRY_NODE", outcry_node.url)
    monkeypatch.setattr(published, "UNREAD_ROLLUPS_MIN", 1)
    monkeypatch.setattr("outcry.settlement.tables.fetching.SILENCE_S_MAX", WAIT_S)
    monkeypatch.setattr("outcry.testing._node.STALLED_S_MAX", 2 * WAIT_S)
    node = outcry_node._validator.node
    outcry_node.wallet(USD=5)
    outcry_node.advance(7 * 3_600, step=3_600)

    async def committed():
        with trio.fail_after(WAIT_S):
            while not node.rollups.settled:
                await trio.sleep(0.05)

    outcry_node._call(committed)
    service = tables.BalanceTables(node, node.anchor.chain)
    outcry_node._call(service.update)
    cid = httpx.get(f"{outcry_node.url}/v1/settlement", timeout=WAIT_S).json()["balance_table"]
    outcry_node._call(lambda: service._publish(tables._parts(service._folder / TABLE_FILE)))

    for source in (outcry_node.url, cid, f"{outcry_node.url}/v1/files/{cid}"):
        with Exits(node.config.evm.endpoints, node.genesis.vault) as exits:
            with from_best_table(exits.rebuild, TableSources(source)):
                list(exits.follow())
            assert exits.rebuild.unchecked > 0
    with Exits(node.config.evm.endpoints, node.genesis.vault) as exits:
        published.adopt_published(exits.rebuild)
        assert exits.rebuild.unchecked > 0
