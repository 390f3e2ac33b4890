"""A rollup block's terms reach the index, its statement and snapshots."""

import msgspec
import pytest

from outcry.features.staking.types.actions import TopUp
from outcry.node.alarms.records import Records
from outcry.node.api.routes.settlement import rollup_view
from outcry.node.execution.marks import stored_stakers, tree_mark
from outcry.node.execution.state import State
from outcry.node.settlement.pending import rollup_statement
from outcry.node.sync.snapshots.contents import install
from outcry.node.sync.snapshots.history import History, history_up_to
from outcry.node.tables import feature_tables
from outcry.primitives.evm.guard import Terms, ValidatorTree, decode_terms
from outcry.storage import Index
from tests.node.api import api_world
from tests.node.api.api_people import STAKE_MIN, operator


@pytest.fixture
async def node(tmp_path):
    """Its first rollup block states a tree, and its second one nothing."""
    async with api_world.open_world(tmp_path) as world:
        await world.fund(founder := operator(0))
        await world.do(founder, TopUp(1))
        for _ in range(2):
            world.next_epoch()
            await world.block()
        yield world.node


def empty_index(node, folder):
    return Index.open(folder / "other.db", node.network, tables=feature_tables())


def stated_root(node):
    return decode_terms(node.index.rollup(1).terms).validators


async def test_a_node_signs_and_shows_the_terms_and_stores_their_tree(node):
    row, stakers = node.index.rollup(1), stored_stakers(node.index, stated_root(node))
    assert [one.stake for one in stakers] == [2 * STAKE_MIN + 1]
    assert (
        rollup_statement(node.genesis, row, []).terms
        == Terms(ValidatorTree(stakers).root, {}).encode()
    )
    assert rollup_view(row).terms == "0x" + row.terms.hex()


async def test_an_alarm_finds_its_tree_without_the_exchange(node, tmp_path):
    tree = await Records(node.genesis, node.index.path, tmp_path).tree(stated_root(node))
    assert tree.total == 2 * STAKE_MIN + 1


async def test_a_node_that_joins_has_the_terms_and_the_trees(node, tmp_path):
    wire = history_up_to(node.index, node.exchange.height).encode()
    assert [len(rollup) for rollup in msgspec.msgpack.decode(wire)[1]] == [11, 10]
    state, root = State(node.exchange, None, node.ledger.upgrades), stated_root(node)
    with empty_index(node, tmp_path) as index:
        install(state, msgspec.msgpack.decode(wire, type=History), [b"block", b"batch"], index, [])
        assert index.rollups(9) == node.index.rollups(9)
        assert ValidatorTree(stored_stakers(index, root)).root == root


async def test_a_node_that_resynchronises_keeps_its_trees(node, tmp_path):
    root = stated_root(node)
    with empty_index(node, tmp_path) as index:
        assert stored_stakers(index, root) is None
        index.record_marks([tree_mark(root, b"")])  # as a forged snapshot would
        index.carry_over(node.index)
        assert ValidatorTree(stored_stakers(index, root)).root == root
