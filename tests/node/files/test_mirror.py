"""An IPFS daemon has what the node has, however often either of them is away."""

from contextlib import ExitStack

import pytest
import trio

from outcry.node.config import EMBEDDED
from outcry.node.files import mirror
from outcry.node.files.mirror import mirror_of
from outcry.primitives.ipfs.cid import RAW, cid_of
from outcry.storage import Index, SnapshotFolder, _database
from outcry.storage.view import BLOCK_READERS
from tests.ipfs import RecordedDaemon

NETWORK = bytes(range(32))


def block(text):
    return cid_of(text.encode(), RAW), text.encode()


@pytest.fixture(autouse=True)
def _soon(monkeypatch):
    monkeypatch.setattr(mirror, "IDLE_MS", 10)
    monkeypatch.setattr(mirror, "REST_MS", 10)
    monkeypatch.setattr(mirror, "REST_MS_MAX", 100)


@pytest.fixture
def daemon():
    with RecordedDaemon() as opened:
        yield opened


@pytest.fixture
def index(tmp_path):
    opened = Index.open(tmp_path / "index.db", NETWORK)
    yield opened
    opened.close()


@pytest.fixture
def snapshots(tmp_path):
    return SnapshotFolder(tmp_path / "snapshots")


class House:
    """A mirror that runs, and what it has to lead to."""

    def __init__(self, nursery, index, snapshots, daemon):
        self.mirror = mirror_of(daemon.url, index, snapshots, NETWORK)
        self.index, self.snapshots, self.daemon = index, snapshots, daemon
        nursery.start_soon(self.mirror.run)

    def wanted(self):
        cids = {
            cid for snapshot in self.snapshots for cid in (snapshot.root, *snapshot.manifest.links)
        }
        return cids | set(self.index.blocks.iterate())

    async def is_even(self):
        with trio.fail_after(60):
            while self.daemon.pins.keys() != self.wanted() or self.index.changes.waiting():
                await trio.sleep(0.02)
        assert self.daemon.pins.keys() <= self.daemon.blocks.keys()


@pytest.fixture
def house(nursery, index, snapshots, daemon):
    return House(nursery, index, snapshots, daemon)


async def test_what_was_here_what_comes_and_what_goes(index, snapshots, daemon, nursery):
    index.blocks.put_many([block(f"old {number}") for number in range(200)])
    house = House(nursery, index, snapshots, daemon)
    await house.is_even()
    index.blocks.put(*block("new"))
    index.blocks.delete([block("old 7")[0]])
    await house.is_even()
    found = house.mirror.statistics()
    assert (found.reachable, found.copied, found.released) == (True, 201, 1)


async def test_snapshots_come_and_go(house, snapshots):
    for height in range(1, 5):
        snapshots.write(height, [], [b"%d" % height * 300_000])
        await house.is_even()
    assert house.mirror.statistics().released == 2 * 3


@pytest.mark.parametrize("failure", ["refuse", "page", "half", "other"])
@pytest.mark.long
async def test_after_any_failure_nothing_is_missing(house, index, daemon, failure):
    await house.is_even()
    for number in range(6):
        daemon.failures = ["ok"] * (number % 3) + [failure] * 3
        index.blocks.put_many([block(f"{number} {part}") for part in range(3)])
        index.blocks.delete([block(f"{number - 1} 0")[0]])
        await house.is_even()
    assert house.mirror.statistics().failures


async def test_an_outage_is_made_up_for(index, snapshots, daemon):
    async with trio.open_nursery() as nursery:
        await House(nursery, index, snapshots, daemon).is_even()
        daemon.failures = ["page"] * 10_000
        index.blocks.put_many([block(f"meanwhile {number}") for number in range(100)])
        house = House(nursery, index, snapshots, daemon)
        with trio.fail_after(60):
            while house.mirror.statistics().behind != 100:
                await trio.sleep(0.01)
        assert not house.mirror.statistics().reachable
        nursery.cancel_scope.cancel()
    daemon.failures = []
    daemon.commands = []
    async with trio.open_nursery() as nursery:
        await House(nursery, index, snapshots, daemon).is_even()
        nursery.cancel_scope.cancel()
    assert daemon.commands.count("dag/import") == 2  # nothing that it had was sent again


async def test_a_block_that_is_refused_holds_up_no_others(house, index, daemon):
    await house.is_even()
    bad, data = block("not for this daemon")
    daemon.refused = {bad}
    index.blocks.put_many([block("before"), (bad, data), block("after")])
    with trio.fail_after(60):
        while index.changes.waiting() != 1 or not house.mirror.statistics().put_off:
            await trio.sleep(0.01)
    assert daemon.pins.keys() == house.wanted() - {bad}
    daemon.refused = set()
    await house.is_even()


async def test_an_index_that_is_busy_is_waited_for(house, index, daemon, monkeypatch):
    await house.is_even()
    monkeypatch.setattr(_database, "READER_WAIT_MS_MAX", 1)
    daemon.failures = ["page"] * 3
    failures = house.mirror.statistics().failures
    with ExitStack() as taken:
        for _ in range(BLOCK_READERS):
            taken.enter_context(index._block_readers.reading())
        with trio.fail_after(60):
            while house.mirror.statistics().failures < failures + 5:
                await trio.sleep(0.01)
    monkeypatch.undo()
    index.blocks.put(*block("afterwards"))
    await house.is_even()


async def test_another_daemon_is_given_everything(index, snapshots, daemon):
    index.blocks.put(*block("for both"))
    snapshots.write(1, [], [b"also for both"])
    with RecordedDaemon("12D3KooWOther") as other:
        for one in (daemon, other):
            async with trio.open_nursery() as nursery:
                await House(nursery, index, snapshots, one).is_even()
                nursery.cancel_scope.cancel()
    assert len(other.pins) == 3


@pytest.mark.long
async def test_a_damaged_block_is_passed_over_until_it_is_mended(house, index, daemon):
    await house.is_even()
    cid, data = block("precious")
    daemon.failures = ["page"] * 20
    index.blocks.put(cid, data)
    with index._writer.transaction() as connection:
        connection.execute("UPDATE blocks SET data = x'00' WHERE cid = ?", (cid,))
    index.blocks.put(*block("another"))
    with trio.fail_after(60):
        while daemon.pins.keys() != {block("another")[0]}:
            await trio.sleep(0.01)
    index.blocks.put(cid, data)
    await house.is_even()


async def test_a_node_without_a_daemon_notes_nothing(house, index, snapshots):
    await house.is_even()
    assert mirror_of(EMBEDDED, index, snapshots, NETWORK) is None
    assert index.changes.keeper is None
