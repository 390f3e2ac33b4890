"""A node removes what is older than it is told to keep, and says so to whoever asks for it."""

import shutil
from itertools import count
from types import SimpleNamespace

import msgspec
import pytest
import trio
from structlog.testing import capture_logs

from outcry.consensus import SEQUENCED_HEIGHTS_MAX
from outcry.consensus.certificate import genesis_certificate
from outcry.node.config import StorageSection, load_config
from outcry.node.faults import ConfigInvalid, HistoryPruned, StorageMismatch
from outcry.node.files import pruning, retention
from outcry.node.files.pruning import Pruning
from outcry.node.files.space import DiskSpace
from outcry.node.files.uploads import disk_room
from outcry.node.opening import keep_genesis
from outcry.node.sync import wire
from outcry.node.sync.requests import Sync
from outcry.node.sync.server import SyncServer
from outcry.node.sync.snapshots.local import local_folder
from outcry.p2p import RequestRefused
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import RAW, cid_of
from outcry.storage import DAY_MS, BlockRow, ChainRecord, Freed, Index, SnapshotFolder
from outcry.storage.history.space import HistorySpace
from outcry.storage.segments import files
from tests.node.test_ledger import House
from tests.waiting import until

NETWORK = bytes(32)
HEIGHTS = 40
GB = 10**9
BLOCK_BYTES = 50_000


def record_of(height):
    """Ten blocks a day, and none of them says anything."""
    data = b"%d" % height + bytes(BLOCK_BYTES)
    cid = cid_of(data)
    row = BlockRow(height, cid, cid_of(b"%d" % height), height * DAY_MS // 10, bytes(32))
    return ChainRecord(row, blocks=[(cid, data)])


@pytest.fixture
def index(tmp_path, monkeypatch):
    monkeypatch.setattr(files, "SEGMENT_BYTES", BLOCK_BYTES)
    opened = Index.open(tmp_path / "index.db", NETWORK, pinned_bytes_max=100_000)
    for height in range(1, HEIGHTS + 1):
        opened.record_block(record_of(height))
    yield opened
    opened.close()


async def oldest_after(index, keep, restartable_at=HEIGHTS + SEQUENCED_HEIGHTS_MAX):
    await Pruning(index, keep, lambda: restartable_at).tidy()
    return index.oldest().height


@pytest.mark.parametrize(
    ("keep", "oldest"), [("all", 1), ("auto", 1), ("7 heights", 34), ("2 days", 20), ("99 days", 1)]
)
async def test_so_much_is_kept(index, keep, oldest):
    assert await oldest_after(index, keep) == oldest
    assert await oldest_after(index, keep) == oldest


async def test_a_size_is_kept(index, monkeypatch, tmp_path):
    Index.open(empty := tmp_path / "empty.db", NETWORK).close()
    fixed = empty.stat().st_size + HistorySpace(index.history).used_bytes()
    monkeypatch.setattr(retention, "_GB", fixed + 17 * BLOCK_BYTES)
    oldest = await oldest_after(index, "1 GB")
    assert 15 <= HEIGHTS + 1 - oldest <= 20


@pytest.fixture(autouse=True)
def disk(monkeypatch):
    """What the system reports of the disk."""
    usage = SimpleNamespace(total=100 * GB, free=90 * GB)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: usage)
    return usage


@pytest.mark.parametrize("keep", [StorageSection().keep, "100 GB", "99 days", "99 heights"])
async def test_a_round_frees_only_what_the_reserve_lacks(index, disk, keep, tmp_path):
    disk.total = 10 * BLOCK_BYTES
    disk.free -= DiskSpace.measure(tmp_path).spare_bytes + BLOCK_BYTES
    assert 1 < await oldest_after(index, keep) <= 5


async def test_an_archive_may_fill_its_disk(index, disk):
    disk.free = 0
    assert await oldest_after(index, "all") == 1


async def test_a_large_disk_needs_less_than_a_tenth(index, disk):
    disk.total, disk.free = 1_000 * GB, 20 * GB
    assert await oldest_after(index, "auto") == 1


async def test_blocks_that_nobody_keeps_go_first_if_space_is_short(index, disk):
    index.blocks.put(cid_of(b"loose", RAW), b"loose")
    disk.free = 9 * GB
    assert await Pruning(index, "auto", lambda: 0).tidy() == Freed(blocks=1, bytes=5)


def test_the_reserve_has_room_for_large_local_snapshots(tmp_path, disk):
    disk.total = 10_000
    made = local_folder(SnapshotFolder(tmp_path / "snapshots")).write(7, None, [bytes(1_000)])
    assert DiskSpace.measure(tmp_path).reserve_bytes == 5 * made.path.stat().st_size


def test_files_leave_half_of_the_reserve(index, disk, tmp_path):
    disk.free = 11 * GB
    assert disk_room(index, tmp_path) == 6 * GB + index.empty_bytes()


@pytest.mark.parametrize(
    ("free_gb", "removable", "missing_gb"), [(11, 0, 0), (9, 30, 0), (9, 0, 1), (3, 30, 7)]
)
async def test_one_warning_says_that_pruning_cannot_free_enough(
    index, disk, free_gb, removable, missing_gb
):
    disk.free = free_gb * GB
    watched = Pruning(index, "auto", lambda: SEQUENCED_HEIGHTS_MAX + removable)
    with capture_logs() as logs:
        await watched.check_disk()
        await watched.check_disk()
    assert watched.statistics().missing_bytes == missing_gb * GB
    assert [item["event"] for item in logs] == ["disk_space_low"] * bool(missing_gb)
    disk.free = 90 * GB
    await watched.check_disk()
    assert watched.statistics().missing_bytes == 0


async def test_short_space_does_not_wait_for_the_next_round(index, disk, nursery, monkeypatch):
    monkeypatch.setattr(pruning, "DISK_CHECK_S", 0.01)
    with capture_logs() as logs:
        nursery.start_soon(Pruning(index, "39 heights", lambda: 2 * SEQUENCED_HEIGHTS_MAX).run)
        await until(lambda: logs)
    disk.free = 9 * GB
    await until(lambda: index.oldest().height > 2)
    nursery.cancel_scope.cancel()


async def test_what_a_restart_needs_is_never_removed(index):
    assert await oldest_after(index, "1 heights", 0) == 1
    assert await oldest_after(index, "1 heights", SEQUENCED_HEIGHTS_MAX + 5) == 5


async def test_blocks_that_nobody_keeps_go_when_they_are_many(index):
    tidy = Pruning(index, "all", lambda: 0)
    index.blocks.put(cid_of(bytes(40_000), RAW), bytes(40_000))
    assert await tidy.tidy() == Freed()
    index.blocks.put(cid_of(b"o" * 40_000, RAW), b"o" * 40_000)
    assert await tidy.tidy() == Freed(blocks=2, bytes=80_000)
    assert tidy.statistics().bytes == 80_000


async def test_it_goes_on_until_it_is_cancelled(index, nursery, monkeypatch):
    monkeypatch.setattr(pruning, "PAUSE_S", 0.01)
    looks = count()
    done = Pruning(index, "1 heights", lambda: 0 if next(looks) < 2 else 2 * SEQUENCED_HEIGHTS_MAX)
    nursery.start_soon(done.run)
    while not done.statistics().blocks:
        await trio.sleep(0.01)
    nursery.cancel_scope.cancel()


async def test_the_genesis_stays(index):
    for _ in range(2):
        keep_genesis(index, cid_of(b"\x80"), b"\x80")
    assert sum(index.pins.collect(), Freed()) == Freed()
    assert index.blocks.has(cid_of(b"\x80"))


async def test_who_asks_for_what_was_removed_is_sent_on(index):
    await oldest_after(index, "10 heights")
    served = {}
    network = SimpleNamespace(
        serve=lambda protocol, handler, **_: served.update({protocol: handler})
    )
    qc = genesis_certificate(1, cid_of(b"genesis"))
    replica = SimpleNamespace(tail=lambda _above: ([], qc))
    members = SimpleNamespace(peers=dict)  # none of them asks
    SyncServer(network, replica, None, index, members, None, NETWORK).serve()
    with pytest.raises(HistoryPruned, match="from height 31 on"):
        await served[wire.PROTOCOL_CHAIN]("peer", codec.encode(wire.ChainWanted(25)))
    answer = await served[wire.PROTOCOL_CHAIN]("peer", codec.encode(wire.ChainWanted(30)))
    assert len(codec.decode(wire.ChainAnswer, answer, bytes_max=len(answer)).blocks) == 10
    answer = await served[wire.PROTOCOL_BATCHES]("peer", codec.encode(wire.BatchesWanted(25, 10)))
    assert codec.decode(wire.BatchesAnswer, answer, bytes_max=len(answer)).batches == []


async def test_who_was_away_for_too_long_is_told_what_to_do(nursery):
    async def refuse(_peer, _protocol, _payload, **_limits):
        raise RequestRefused("E493", "blocks are kept here from height 31 on; ask another node")

    peer = SimpleNamespace(peer_id="peer", connected=True, validator=None)
    network = SimpleNamespace(request=refuse, peers=lambda: [peer])
    replica = SimpleNamespace(height=3, is_resting=False)
    members = SimpleNamespace(is_member=False)
    sync = Sync(network, replica, members, None, NETWORK)
    sync.driver = object()  # nothing is brought to it
    with capture_logs() as logs:
        nursery.start_soon(sync.run)
        while not sync.statistics().failures:
            await pruning.trio.sleep(0.01)
    assert [(item["event"], "takes a snapshot" in item["next"]) for item in logs] == [
        ("blocks_removed", True)
    ]


async def test_a_node_does_not_begin_in_the_middle_of_its_history(tmp_path):
    house = House(tmp_path / "index.db")
    await house.run(house.commits(4, []))
    for _ in house.index.prune(3, restartable_at=3):
        pass
    with pytest.raises(StorageMismatch, match="height 1 was removed"):
        house.make_ledger().replay()
    house.index.close()


@pytest.mark.parametrize("keep", ["", "0 days", "30", "30 Days", "all of it", "-1 heights"])
def test_other_policies_are_refused(tmp_path, keep):
    config = tmp_path / "node.toml"
    chain = 'endpoints = ["http://127.0.0.1:8545"]'
    config.write_text(f'[node]\nname = "a"\n[evm]\n{chain}\n[storage]\nkeep = "{keep}"\n')
    with pytest.raises(ConfigInvalid, match=r"storage\.keep"):
        load_config(config)
    assert msgspec.convert({"keep": "30 days"}, StorageSection).keep == "30 days"
