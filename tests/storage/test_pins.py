"""Names keep graphs, drafts keep what is being written, and the rest goes when space is freed."""

from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from itertools import count
from threading import get_ident
from types import SimpleNamespace

import apsw
import pytest

from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import RAW, cid_of
from outcry.primitives.ipfs.dagcbor import Link
from outcry.storage import Freed, Index, Pin, QueryInvalid, _steps
from outcry.storage.faults import BlockDamaged, BlockMissing, DagInvalid, PinsFull, PinUnknown
from tests.storage.crashes import crash_at_writes
from tests.waiting import WAIT_S

LEAVES = [(cid_of(data, RAW), data) for data in (b"%d" % number for number in range(600))]


def node(*links: bytes, name: object = "") -> tuple[bytes, bytes]:
    data = dagcbor.encode([name, *map(Link, links)])
    return cid_of(data), data


ROOT = node(*(cid for cid, _ in LEAVES))


def collect(index: Index) -> Freed:
    return sum(index.pins.collect(), Freed())


def imported(index: Index, name: str = "file") -> Pin:
    with index.pins.draft() as draft:
        draft.put_many(LEAVES)
        draft.put(*ROOT)
        return draft.keep(name, ROOT[0])


def test_a_name_keeps_all_that_its_root_leads_to(index):
    pin = imported(index)
    assert (pin.blocks, pin.bytes) == (601, sum(len(data) for _, data in [ROOT, *LEAVES]))
    assert index.pins.all() == [pin]
    assert collect(index) == Freed()
    index.pins.unpin("file")
    assert index.blocks.has(ROOT[0])
    assert collect(index) == Freed(blocks=pin.blocks, bytes=pin.bytes)
    assert (index.blocks.statistics().blocks, index.pins.all()) == (0, [])


def test_a_block_goes_with_the_last_pin_that_holds_it(index):
    imported(index)
    leaf = index.pins.pin("leaf", LEAVES[7][0])
    index.pins.unpin("file")
    collect(index)
    assert list(index.blocks.iterate()) == [LEAVES[7][0]]
    assert leaf == Pin("leaf", LEAVES[7][0], 1, 1)


def test_a_name_moves_to_another_root_in_one_instant(index):
    imported(index)
    index.pins.pin("file", LEAVES[0][0])
    assert [(pin.root, pin.blocks) for pin in index.pins.all()] == [(LEAVES[0][0], 1)]
    collect(index)
    assert index.blocks.statistics().blocks == 1


def test_pinning_the_same_again_writes_nothing(index):
    imported(index)
    commits = index.statistics().commits
    assert index.pins.pin("file", ROOT[0]) == index.pins.get("file")
    assert index.statistics().commits == commits


def test_a_graph_that_is_not_all_here_gets_no_name(index):
    index.blocks.put_many([*LEAVES[1:], ROOT])
    with pytest.raises(BlockMissing):
        index.pins.pin("file", ROOT[0])
    with index.pins.draft() as draft, pytest.raises(BlockMissing):
        draft.keep("file", ROOT[0])
    assert index.pins.all() == []
    collect(index)
    assert index.blocks.statistics().blocks == 0


def test_what_links_to_the_unreadable_is_refused(index):
    index.blocks.put(cid_of(b"\xff"), b"\xff")
    with pytest.raises(DagInvalid):
        index.pins.pin("nonsense", cid_of(b"\xff"))


def test_a_damaged_block_gets_no_name_before_it_is_put_again(index, tmp_path):
    index.blocks.put(*LEAVES[0])
    other = apsw.Connection(str(tmp_path / "index.db"))
    other.execute("UPDATE blocks SET data = ?", (b"damaged",))
    other.close()
    with pytest.raises(BlockDamaged):
        index.pins.pin("leaf", LEAVES[0][0])
    index.blocks.put(*LEAVES[0])
    assert index.pins.pin("leaf", LEAVES[0][0]).bytes == 1


def test_all_pins_together_hold_no_more_than_they_may(tmp_path, network):
    index = Index.open(tmp_path / "small.db", network, pinned_bytes_max=100)
    block = cid_of(bytes(60), RAW), bytes(60)
    other = cid_of(b"o" * 60, RAW), b"o" * 60
    index.blocks.put(*block)
    with pytest.raises(PinsFull), index.pins.draft() as draft:
        draft.put(*other)
    with pytest.raises(PinsFull):  # it would be held twice, and loose ones count until they go
        index.pins.pin("block", block[0])
    assert index.blocks.statistics().blocks == 1
    collect(index)
    index.blocks.put(*other)
    index.close()


def test_a_name_is_short_and_printable(index):
    index.blocks.put(*LEAVES[0])
    for name in ("", "x" * 201, "a\nb"):
        with pytest.raises(QueryInvalid, match="cannot have this name"):
            index.pins.pin(name, LEAVES[0][0])


def test_only_a_known_name_can_be_forgotten(index):
    with pytest.raises(PinUnknown):
        index.pins.unpin("nothing")


def test_a_closed_draft_takes_nothing(index):
    with index.pins.draft() as draft:
        pass
    with pytest.raises(ValueError, match="closed"):
        draft.put(*LEAVES[0])


def test_an_interrupted_collection_never_mistakes_a_new_draft_for_an_old_one(index, monkeypatch):
    monkeypatch.setattr(_steps, "STEP_MS_MAX", 0)
    with index.pins.draft() as draft:
        draft.put_many(LEAVES[:3])
    slow = index.pins.collect()
    while index.blocks.statistics().blocks == 3:
        next(slow)
    collect(index)
    with index.pins.draft() as draft:
        draft.put_many(LEAVES[:3])
        assert sum(slow, Freed()) == Freed()
        assert index.blocks.statistics().blocks == 3


@pytest.mark.long
def test_blocks_are_recorded_and_imported_while_space_is_freed(index, record_of, monkeypatch):
    """Threads do all three at once. A pause between two steps lasts until a block is recorded."""
    garbage = [(cid_of(data, RAW), data) for data in (b"g%d" % n for n in range(2_000))]
    index.blocks.put_many(garbage)
    heights, recorded_in_pauses = count(), Counter()

    def record():
        index.record_block(record_of(next(heights)))

    def pause(_seconds):
        recorder.submit(record).result(WAIT_S)
        recorded_in_pauses[get_ident()] += 1

    clock = count(step=_steps.STEP_MS_MAX / 1_000 / 400)  # a step ends after 400 readings
    monkeypatch.setattr(_steps, "time", SimpleNamespace(monotonic=clock.__next__, sleep=pause))
    with ThreadPoolExecutor(1) as recorder, ThreadPoolExecutor(1) as importer:
        importing = importer.submit(imported, index)
        freed = list(index.pins.collect())
        importing.result()
    assert recorded_in_pauses[get_ident()] == len(freed) - 1 > 5
    assert sum(freed, Freed()).blocks == len(garbage)
    assert index.blocks.statistics().blocks == 601 + 2 * recorded_in_pauses.total()


@pytest.mark.process
def test_death_at_any_point_leaves_a_whole_graph_with_a_name_or_nothing(tmp_path, network):
    path = tmp_path / "index.db"
    Index.open(path, network).close()
    states = set()

    def work() -> None:
        index = Index.open(path, network)
        with index.pins.draft() as draft:
            draft.put_many(LEAVES[:9])
            draft.put(*node(*(cid for cid, _ in LEAVES[:9])))
            draft.keep("file", node(*(cid for cid, _ in LEAVES[:9]))[0])
        collect(index)
        index.pins.unpin("file")
        collect(index)

    def check() -> None:
        index = Index.open(path, network)
        names = [pin.name for pin in index.pins.all()]
        collect(index)
        assert index.blocks.statistics().blocks == (10 if names else 0)
        states.add(bool(names))
        for name in names:
            index.pins.unpin(name)
        collect(index)
        index.check()
        index.close()

    assert crash_at_writes(work, 15, check) > 10
    assert states == {False, True}
