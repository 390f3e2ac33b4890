"""A node whose peers have pruned the blocks that it lacks goes on from a snapshot."""

import os
from itertools import count
from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from outcry.node.alarms.service import WatchdogService
from outcry.node.config import Config, EvmSection, NodeSection, StorageSection
from outcry.node.faults import HistoryPruned
from outcry.node.sync.snapshots.history import history_up_to
from outcry.node.sync.snapshots.resync import STALLS_BELIEVED, Resync, finish_resync, require_index
from outcry.node.sync.snapshots.starting import newest_state
from outcry.node.sync.wire import PROTOCOL_CHAIN, PROTOCOL_SETS
from outcry.node.tables import feature_tables
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.cid import RAW, cid_of
from outcry.storage import ChainRecord, ChatRow, Index, SnapshotFolder, TradeRow
from outcry.storage.faults import IndexInUse
from tests.node import test_joining
from tests.node.signing_house import KEYS
from tests.node.snapshot_world import Wires, follow, serve
from tests.sizes import sized
from tests.storage.test_verification import damage

world = test_joining.world
STUCK_AT = 2
FILE, MESSAGE = ((cid_of(data, RAW), data) for data in (b"a file", b"a message"))
SAID = ChatRow("#lounge", MESSAGE[0], 1, b"entry")


class Killed(BaseException):
    """The process ends here."""


@pytest.fixture(autouse=True)
def impatient(monkeypatch):
    monkeypatch.setattr("outcry.node.sync.snapshots.joining.OFFER_MS_MAX", 50)


def stuck_node(world, name="stuck", keep="100 GB"):
    """A node that has the first blocks, a trade, a user's file, a chat message and a journal."""
    config = Config(
        NodeSection(name),
        EvmSection([]),
        storage=StorageSection(keep=keep),
        directory=str(world.directory / name),
    )
    data, known = config.index_path.parent, world.node.index
    SnapshotFolder(data / "snapshots")
    (data / "journal.db").write_text("votes")
    with Index.open(config.index_path, world.network, tables=feature_tables()) as index:
        for row in known.heights(1, STUCK_AT, STUCK_AT):
            blocks = [(cid, known.blocks.get(cid)) for cid in (row.block, row.batch)]
            trade = TradeRow(0, row.height, row.time_ms, row.height, 7, 1, 0, b"", b"", 1, 2, 0, 0)
            index.record_block(ChainRecord(row, blocks, trades=[trade]))
        with index.pins.draft() as draft:
            draft.put(*FILE)
            draft.keep("file/mine", FILE[0])
        index.record_chat([SAID], [MESSAGE])
    return SimpleNamespace(config=config, data=data, height=STUCK_AT)


def peers(world, pruned=1, having=0, signers=None):
    """Peers with the world's snapshot, of which some say that they have pruned the blocks."""

    async def refuse(_peer, _question):
        raise HistoryPruned(10**6)

    wires = Wires()
    for number in range(pruned + having):
        serve(world, wires, str(number), world.directory / "old", world.signers[:signers])
        if number < pruned:
            wires.handlers[str(number)][PROTOCOL_CHAIN] = refuse
    return wires


def resync(world, node, wires, known=None):
    sets = [known or world.node.genesis.first_set()]
    return Resync(node.config, world.node.genesis, wires, lambda: node.height, lambda: sets)


async def attempt(world, node, wires, height=STUCK_AT):
    return await resync(world, node, wires).attempt(height)


def assert_resynced(world, node):
    height, known = world.snapshot.manifest.height, world.node.index
    with (
        Index.open(node.config.index_path, world.network, tables=feature_tables()) as index,
        Index.open(
            node.data / f"history-before-{height}" / "index.db",
            world.network,
            tables=feature_tables(),
        ) as old,
    ):
        state = newest_state(SnapshotFolder(node.data / "snapshots"), index, world.node.genesis)
        assert follow(world, state, height + 1) == [known.newest().root]
        assert history_up_to(index, height) == history_up_to(known, height)
        list(index.pins.collect())
        assert index.pins.get("file/mine").root == FILE[0]
        assert index.pins.held("file/") == (1, len(FILE[1]))
        assert index.chat(SAID.room) == [SAID]
        assert [index.blocks.get(cid) for cid, _ in (FILE, MESSAGE)] == [FILE[1], MESSAGE[1]]
        minutes = 0, "1m", old.oldest().time_ms - 60_000, old.newest().time_ms + 1, 9
        assert index.candles(*minutes) == old.candles(*minutes) != []
        assert list(index.verify()) == []
        assert (old.oldest().height, old.newest().height) == (1, STUCK_AT)
    assert (node.data / "journal.db").read_text() == "votes"
    assert list(node.data.glob("resync*")) == []


def assert_unchanged(world, node):
    finish_resync(node.config, world.network)
    with Index.open(node.config.index_path, world.network, tables=feature_tables()) as index:
        assert (index.oldest().height, index.newest().height) == (1, STUCK_AT)


@pytest.mark.exhaustive
@pytest.mark.parametrize("having", [0, 1], ids=["all have pruned", "one withholds its blocks"])
async def test_a_stuck_node_takes_a_snapshot_and_keeps_what_only_it_has(world, having):
    node = stuck_node(world)
    assert await attempt(world, node, peers(world, having=having))
    finish_resync(node.config, world.network)
    assert_resynced(world, node)


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "network",
    [{"pruned": 0}, {"pruned": 0, "having": 1}, {"having": 2}, {"signers": 2}],
    ids=["no peers", "nothing is pruned", "one peer lies", "too few have signed"],
)
async def test_a_node_keeps_its_index_without_a_reason_and_a_signed_snapshot(world, network):
    node = stuck_node(world)
    assert not await attempt(world, node, peers(world, **network))
    assert_unchanged(world, node)


async def test_a_liar_cannot_send_a_node_back_to_an_older_snapshot(world):
    node = stuck_node(world)
    node.height = world.snapshot.manifest.height
    assert not await attempt(world, node, peers(world), node.height)
    assert_unchanged(world, node)


@pytest.mark.long
@pytest.mark.parametrize("role", ["validator", "gateway"])
async def test_voters_cannot_force_a_snapshot_on_a_validator_that_guards_the_vault(world, role):
    node, genesis = stuck_node(world), world.node.genesis
    config = replace(node.config, node=replace(node.config.node, role=role))
    may_skip = WatchdogService(config, genesis, KEYS[0]).may_skip_blocks
    stuck = Resync(config, genesis, peers(world), lambda: STUCK_AT, list, may_skip)
    assert await stuck.attempt(STUCK_AT) == (role == "gateway")


async def test_an_archive_skips_no_blocks(world):
    node = stuck_node(world, keep="all")
    node.height = 0
    assert not await attempt(world, node, peers(world), 0)
    node.height = STUCK_AT
    assert not await attempt(world, node, peers(world))
    assert_unchanged(world, node)


@pytest.mark.long
async def test_the_snapshot_is_dropped_if_the_blocks_arrive_meanwhile(world):
    node, wires = stuck_node(world), peers(world)
    read = wires.readers["0"]

    async def read_and_advance(cid):
        node.height += 1
        return await read(cid)

    wires.readers["0"] = read_and_advance
    assert not await attempt(world, node, wires)
    assert_unchanged(world, node)
    wires.asked.clear()
    assert not await attempt(world, node, wires)
    assert (wires.asked, list(node.data.glob("resync*"))) == ([], [])


async def test_a_second_process_does_not_replace_the_index_of_a_running_node(world):
    node = stuck_node(world)
    assert await attempt(world, node, peers(world))
    with (
        Index.open(node.config.index_path, world.network, tables=feature_tables()),
        pytest.raises(IndexInUse),
    ):
        finish_resync(node.config, world.network)


@pytest.mark.long
async def test_a_node_that_is_killed_at_any_step_finishes_after_its_next_start(world, monkeypatch):
    def dying(work):
        def run(*arguments, **named):
            if next(steps) == last:
                raise Killed
            return work(*arguments, **named)

        return run

    wires = peers(world)
    for last in count(step=sized(3, 1)):
        node, steps = stuck_node(world, f"killed-{last}"), count()
        try:
            with monkeypatch.context() as patch:
                for name in ("rename", "replace", "mkdir", "rmdir"):
                    patch.setattr(os, name, dying(getattr(os, name)))
                assert await attempt(world, node, wires)
                finish_resync(node.config, world.network)
            break
        except Killed:
            if not list(node.data.glob("resync.*")):
                assert_unchanged(world, node)
                assert await attempt(world, node, wires)
            require_index(node.config, world.network)
        assert_resynced(world, node)
    assert last >= 9


@pytest.mark.long
async def test_keys_that_the_node_knows_to_be_retired_cannot_replace_its_state(world):
    node, first = stuck_node(world), world.node.genesis.first_set()
    members = [replace(one, consensus=SigningKey(os.urandom(32)).public) for one in first.members]
    rotated = replace(first.succeeded(2), members=type(first.members)(members))
    without_proof = peers(world)
    del without_proof.handlers["0"][PROTOCOL_SETS]
    for wires in (peers(world), without_proof):
        assert not await resync(world, node, wires, rotated).attempt(STUCK_AT)
    assert_unchanged(world, node)


@pytest.mark.long
async def test_peers_that_claim_blocks_and_send_none_only_delay_the_snapshot(world):
    stuck = resync(world, stuck_node(world), peers(world, having=2))
    results = [await stuck.attempt(STUCK_AT) for _ in range(STALLS_BELIEVED + 1)]
    assert results == [False] * STALLS_BELIEVED + [True]


@pytest.mark.long
@pytest.mark.parametrize("broken", ["segment", "history", "no history"])
async def test_a_failing_history_does_not_keep_a_node_from_its_snapshot(world, broken):
    node = stuck_node(world)
    path, history = node.config.index_path, node.data / "index.db-history"
    with Index.open(path, world.network, tables=feature_tables()) as index:
        if broken == "segment":
            damage(index, STUCK_AT, "rows")
        else:
            list(index.prune_blocks(STUCK_AT))
    if broken == "history":
        history.write_bytes(b"damaged" * 1_000)
    elif broken == "no history":
        history.unlink()
    assert await attempt(world, node, peers(world))
    finish_resync(node.config, world.network)
    with Index.open(path, world.network, tables=feature_tables()) as index:
        assert index.newest().height == world.snapshot.manifest.height
        assert index.chat(SAID.room) == [SAID]
        assert index.trades(0, 9) == []
