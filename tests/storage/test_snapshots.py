"""Snapshot files: written at once or chunk by chunk, whole or not there."""

import resource

import pytest

from outcry.primitives.ipfs.cid import RAW, cid_of
from outcry.storage import SnapshotFolder, SnapshotMalformed
from outcry.storage.archive import ArchiveReader
from outcry.storage.snapshots import CHUNK_BYTES, SNAPSHOTS_KEPT_ITEMS
from tests.storage.crashes import crash_at_writes

VALUE = b"".join(bytes([number]) * 100_000 for number in range(9)) + bytes(2 * CHUNK_BYTES)


@pytest.mark.parametrize("size", [0, 1, CHUNK_BYTES, CHUNK_BYTES + 1, len(VALUE)])
def test_what_was_written_is_read_again(tmp_path, size):
    value = VALUE[:size]
    (tmp_path / "part").write_bytes(value[10:])
    folder = SnapshotFolder(tmp_path / "snapshots")
    written = folder.write(7, ["anything", 1], [value[:10], tmp_path / "part"])
    (found,) = SnapshotFolder(tmp_path / "snapshots")
    assert found.read() == written.read() == value
    assert (found.root, found.manifest.head) == (written.root, ["anything", 1])


def test_the_file_is_an_archive_that_anybody_can_read(tmp_path):
    snapshot = SnapshotFolder(tmp_path).write(7, None, [VALUE])
    with ArchiveReader.open(snapshot.path) as archive:
        blocks = dict(archive)
    assert archive.root == snapshot.root
    assert b"".join(blocks[cid] for cid in snapshot.manifest.links) == VALUE


def test_chunks_come_in_any_order_and_survive_an_interruption(tmp_path):
    source = SnapshotFolder(tmp_path / "a").write(7, None, [VALUE])
    root, manifest = source.root, source.get(source.root)
    half = SnapshotFolder(tmp_path / "b").begin(root, manifest)
    wanted = half.missing()
    assert set(wanted) == set(source.manifest.links)
    for cid in wanted[::2]:
        half.put(cid, source.get(cid))
    folder = SnapshotFolder(tmp_path / "b")
    assert list(folder) == []  # half of it is nothing
    rest = folder.begin(root, manifest)
    assert sorted(rest.missing()) == sorted(wanted[1::2])
    for cid in reversed(wanted[1::2]):
        rest.put(cid, source.get(cid))
    assert folder.finish(rest).read() == VALUE
    assert source.path.read_bytes() == rest.path.read_bytes()


def test_another_snapshot_takes_the_place_of_one_that_was_not_finished(tmp_path):
    folder = SnapshotFolder(tmp_path / "b")
    for number in range(2):
        source = SnapshotFolder(tmp_path / str(number)).write(7 + number, None, [VALUE[number:]])
        folder.begin(source.root, source.get(source.root))
    assert len(list((tmp_path / "b").iterdir())) == 1


def test_wrong_chunks_and_manifests_are_refused(tmp_path):
    source = SnapshotFolder(tmp_path / "a").write(7, None, [VALUE])
    folder = SnapshotFolder(tmp_path / "b")
    snapshot = folder.begin(source.root, source.get(source.root))
    for cid, data in [(cid_of(b"x", RAW), b"x"), (source.manifest.links[0], VALUE[:9])]:
        with pytest.raises(SnapshotMalformed):
            snapshot.put(cid, data)
    for wrong in (b"", b"\x80", source.get(source.root)[:-1]):
        with pytest.raises(SnapshotMalformed):
            folder.begin(cid_of(wrong), wrong)
    with pytest.raises(SnapshotMalformed):
        folder.begin(source.root, b"\x80")


def test_a_damaged_chunk_is_not_handed_out(tmp_path):
    folder = SnapshotFolder(tmp_path)
    snapshot = folder.write(7, None, [VALUE])
    data = bytearray(snapshot.path.read_bytes())
    data[-1] ^= 1
    snapshot.path.write_bytes(data)
    assert folder.get(snapshot.manifest.links[-1]) is None
    assert folder.get(snapshot.manifest.links[0]) == VALUE[:CHUNK_BYTES]
    with pytest.raises(SnapshotMalformed):
        snapshot.read()


def test_only_the_newest_are_kept(tmp_path):
    folder = SnapshotFolder(tmp_path)
    for height in range(1, 5):
        folder.write(height, None, [bytes([height])])
    heights = [snapshot.manifest.height for snapshot in folder]
    assert heights == [4, 3][:SNAPSHOTS_KEPT_ITEMS]
    assert len(list(tmp_path.iterdir())) == SNAPSHOTS_KEPT_ITEMS
    folder.drop(next(iter(folder)))
    assert [snapshot.manifest.height for snapshot in SnapshotFolder(tmp_path)] == [3]


def test_a_file_that_somebody_has_brought_is_whole(tmp_path):
    source = SnapshotFolder(tmp_path / "a").write(7, None, [VALUE])
    (tmp_path / "b").mkdir()
    (tmp_path / "b" / source.path.name).write_bytes(source.path.read_bytes())
    folder = SnapshotFolder(tmp_path / "b")
    snapshot = folder.begin(source.root, source.get(source.root))
    assert snapshot.missing() == []
    assert folder.finish(snapshot).read() == VALUE
    assert len(list(folder)) == 1


def test_one_that_is_removed_while_peers_read_it_has_no_chunks(tmp_path):
    snapshot = SnapshotFolder(tmp_path).write(1, None, [VALUE])
    snapshot.path.unlink()
    assert snapshot.missing() == list(dict.fromkeys(snapshot.manifest.links))


def test_one_that_does_not_fit_on_the_disk_leaves_no_part_of_it(tmp_path):
    bounds = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (CHUNK_BYTES, bounds[1]))
    try:
        with pytest.raises(OSError, match="large"):
            SnapshotFolder(tmp_path).write(1, None, [VALUE])
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, bounds)
    assert list(tmp_path.iterdir()) == []


@pytest.mark.process
def test_who_is_killed_while_writing_has_the_one_before_or_the_new_one(tmp_path):
    old = SnapshotFolder(tmp_path).write(7, None, [VALUE[:10]]).root

    def work():
        SnapshotFolder(tmp_path).write(8, None, [VALUE])

    def check():
        found = [(item.manifest.height, item.read()) for item in SnapshotFolder(tmp_path)]
        assert found in ([(7, VALUE[:10])], [(8, VALUE), (7, VALUE[:10])])

    assert crash_at_writes(work, 2, check) > 5
    assert [item.manifest.height for item in SnapshotFolder(tmp_path)] == [8, 7]
    assert SnapshotFolder(tmp_path).get(old) is not None


def test_a_very_long_value_has_longer_chunks(tmp_path, monkeypatch):
    monkeypatch.setattr("outcry.storage.snapshots.CHUNKS_ITEMS_MAX", 2)
    long = b"seven b" * (5 * CHUNK_BYTES // 7)
    SnapshotFolder(tmp_path).write(1, None, [long])
    [snapshot] = SnapshotFolder(tmp_path)
    assert (len(snapshot.manifest.links), snapshot.read()) == (2, long)
