"""Files get the CIDs that other tools give them, come back whole, and cannot lie about sizes."""

import io
import json
import tracemalloc
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.ipfs import dagcbor, dagpb, protobuf
from outcry.primitives.ipfs.cid import DAG_PB, RAW, cid_of, from_text
from outcry.primitives.ipfs.dagpb import Node, NodeLink
from outcry.primitives.ipfs.unixfs import UNIXFS_V0, UNIXFS_V1, UNIXFS_V1_2025, Profile
from outcry.storage import Index
from outcry.storage.faults import BlockMissing, FileInvalid
from outcry.storage.ipfs import dag, unixfs
from outcry.storage.ipfs.dag import walk
from outcry.storage.ipfs.unixfs import import_file, read_file
from tests.sizes import sample
from tests.storage.crashes import crash_at_writes
from tests.storage.file_contents import numbers

EXPECTED = json.loads(Path(__file__).with_name("unixfs_cids.json").read_text())
CASES = [
    (Profile(known["version"], known["chunk_bytes"], known["width"]), int(size), text)
    for known in EXPECTED["profiles"]
    for size, text in known["cids"].items()
]
SMALL_CASES = [case for case in CASES if case[1] < 10**7]
LARGE_CASES = [case for case in CASES if case not in SMALL_CASES]
NAMED = {"unixfs-v0-2015": UNIXFS_V0, "unixfs-v1-2025": UNIXFS_V1_2025}
SMALL = Profile(version=1, chunk_bytes=4, width=3)


class Blocks(dict):
    """The part of a block store that an import needs, in memory."""

    def put_many(self, blocks):
        self.update(blocks)


def imported(content, profile=SMALL):
    blocks = Blocks()
    return import_file(io.BytesIO(content), blocks, profile), blocks


@pytest.mark.parametrize(("profile", "size", "text"), [*SMALL_CASES, *sample(LARGE_CASES, 1)])
@pytest.mark.exhaustive
def test_a_file_has_the_cid_that_another_importer_gives_it(profile, size, text):
    root, blocks = imported(numbers(size), profile)
    assert root == from_text(text)
    assert b"".join(read_file(root, blocks.get)) == numbers(size)


@pytest.mark.parametrize("name", NAMED)
def test_the_published_profiles_are_these(name):
    for size, text in EXPECTED["named"][name].items():
        assert imported(numbers(int(size)), NAMED[name])[0] == from_text(text)


def test_what_outcry_uses_is_stated():
    assert Profile(version=1, chunk_bytes=262_144, width=174) == UNIXFS_V1


@given(
    st.binary(max_size=300),
    st.builds(Profile, st.integers(0, 1), st.integers(1, 20), st.integers(2, 5)),
)
def test_files_come_back_and_are_reached_by_a_walk(content, profile):
    root, blocks = imported(content, profile)
    assert b"".join(read_file(root, blocks.get)) == content
    assert dict(walk(root, blocks.get)) == blocks


def test_a_pipe_that_gives_little_at_a_time_gives_the_same_cid():
    class Pipe(io.BytesIO):
        def read(self, size):
            return super().read(min(size, 7))

    profile = Profile(version=1, chunk_bytes=100, width=174)
    assert (
        import_file(Pipe(numbers(1_000)), Blocks(), profile) == imported(numbers(1_000), profile)[0]
    )


@pytest.mark.long
def test_memory_holds_a_few_chunks_whatever_the_size(tmp_path):
    class Nowhere:
        def put_many(self, blocks):
            pass

    path = tmp_path / "large"
    with path.open("wb") as file:
        file.truncate(200_000_000)
    tracemalloc.start()
    with path.open("rb") as file:
        import_file(file, Nowhere())
    _, peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert peak < 12_000_000


@pytest.mark.process
def test_an_import_that_is_killed_leaves_no_node_without_what_it_links_to(
    tmp_path, network, monkeypatch
):
    monkeypatch.setattr(dag, "_PUT_BYTES", 40)  # so that one file needs many transactions
    content = numbers(200)
    root, whole = imported(content)
    path = tmp_path / "index.db"
    counts = set()

    def work():
        index = Index.open(path, network)
        import_file(io.BytesIO(content), index.blocks, SMALL)
        index.close()

    def check():
        index = Index.open(path, network)
        found = set(index.blocks.iterate())
        for cid in found:
            assert set(dag.links(cid, index.blocks.get(cid))) <= found
        assert root not in found or found == set(whole)
        counts.add(len(found))
        index.close()
        for file in tmp_path.iterdir():
            file.unlink()

    assert crash_at_writes(work, 40, check) > 10
    assert len(counts) > 5


# ---- files that others made --------------------------------------------------------------------


def node(links, sizes, size=None, content=b"", kind=2):
    """A node of a file, with whatever sizes it is told to have."""
    message = protobuf.write_number(1, kind) + protobuf.write_bytes(2, content)
    if size is not None:
        message += protobuf.write_number(3, size)
    message += b"".join(protobuf.write_number(4, part) for part in sizes)
    return dagpb.encode(Node(tuple(NodeLink(cid, "", 0) for cid in links), message))


def read(data, *others):
    """The file whose root is `data`, over raw blocks."""
    blocks = {cid_of(other, RAW): other for other in others}
    root = cid_of(data, DAG_PB)
    return b"".join(read_file(root, (blocks | {root: data}).get))


ABC = cid_of(b"abc", RAW)


def test_a_node_may_hold_content_before_that_of_its_links():
    assert read(node([ABC], [3], 5, b"xy"), b"abc") == b"xyabc"
    assert read(node([ABC, ABC], [3, 3]), b"abc") == b"abcabc"


@pytest.mark.parametrize(
    "data",
    [
        node([ABC], [4], 4),  # a part that is smaller than stated
        node([ABC], [3], 4),  # a sum that is wrong
        node([ABC], [3, 3], 6),  # a size without a link
        node([ABC], [0], 0),  # a part without bytes
        node([ABC] * 8_193, [3] * 8_193),  # too many links
        node([ABC], [3], kind=1),  # a directory
        node([ABC], [1 << 38]),  # more bytes than are taken
        node([bytes.fromhex("01551b20") + bytes(32)], [3]),  # another hash
        dagpb.encode(Node((), None)),  # no message
        dagpb.encode(Node((), b"\xff")),  # not one of UnixFS
        b"\xff",  # no node
    ],
)
def test_a_file_that_does_not_add_up_is_refused(data):
    with pytest.raises(FileInvalid):
        read(data, b"abc")


def test_data_is_no_file():
    value = dagcbor.encode([1])
    with pytest.raises(FileInvalid, match="data"):
        list(read_file(cid_of(value), {cid_of(value): value}.get))


def test_a_missing_part_is_named():
    root, blocks = imported(numbers(100))
    del blocks[cid_of(numbers(12)[8:], RAW)]
    pieces = read_file(root, blocks.get)
    assert [next(pieces), next(pieces)] == [numbers(4), numbers(8)[4:]]
    with pytest.raises(BlockMissing):
        next(pieces)


def test_a_file_deeper_than_any_honest_one_is_refused():
    blocks = {ABC: b"abc"}
    root = ABC
    for _ in range(unixfs.FILE_DEPTH_MAX + 1):
        data = node([root], [3])
        root = cid_of(data, DAG_PB)
        blocks[root] = data
    with pytest.raises(FileInvalid, match="levels"):
        list(read_file(root, blocks.get))


def hostile_node(kind):
    leaf = cid_of(b"a", RAW)
    file = protobuf.write_number(1, 2)
    if kind == "fields without end":
        return Node((), file + protobuf.write_number(4, 1) * 2_000_000)
    if kind == "too many links":
        links = (NodeLink(leaf, "", 0),) * (dagpb.LINKS_MAX + 1)
        return Node(links, file + protobuf.write_number(4, 2_000) * len(links))
    links = (NodeLink(leaf, "", 0),) * 4_000
    return Node(links, file + protobuf.write_number(4, 1) * len(links))


@pytest.mark.parametrize("kind", ["fields without end", "too many links", "parts of a byte"])
def test_nobody_has_a_node_look_at_millions_of_things_for_next_to_nothing(kind, monkeypatch):
    seen = []
    read = protobuf.read

    def counted(data):
        for field in read(data):
            seen.append(field)
            yield field

    data = dagpb.encode(hostile_node(kind))
    monkeypatch.setattr(protobuf, "read", counted)
    with pytest.raises(FileInvalid):
        list(read_file(cid_of(data, DAG_PB), lambda _cid: data))
    assert len(seen) < 5 * dagpb.LINKS_MAX


def test_a_part_that_nobody_could_send_is_refused():
    data = bytes(unixfs.LEAF_BYTES_MAX + 1)
    with pytest.raises(FileInvalid, match="part of more"):
        list(read_file(cid_of(data, RAW), lambda _cid: data))


def test_bounds_end_what_is_too_large(monkeypatch):
    root, blocks = imported(numbers(100))
    monkeypatch.setattr(unixfs, "FILE_BLOCKS_MAX", 5)
    with pytest.raises(FileInvalid, match="more than 5 blocks"):
        list(read_file(root, blocks.get))
    monkeypatch.setattr(unixfs, "FILE_BYTES_MAX", 99)
    with pytest.raises(FileInvalid, match="more than 99 bytes"):
        imported(numbers(100))
