"""An index, a model of who wants what of it, and everything that can happen to both.

keep(path, seed)      # AssertionError when the index has lost, or keeps, too much
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path
from random import Random
from unittest.mock import patch

import pytest

from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.ipfs.dagcbor import Link
from outcry.storage import BlockRow, ChainRecord, ChatRow, Draft, Freed, Index, Pin, _steps
from outcry.storage.faults import BlockMissing

NETWORK = b"n" * 32
STEPS = 200
LINKS = ([], [], [0], [0, 1], [2, 3], [4, 4, 0], [], [5], [1, 6])  # to earlier blocks

Block = tuple[bytes, bytes]


def graph() -> list[Block]:
    """Blocks with shared parts, a long path, and some by themselves."""
    found: list[Block] = []
    for number, links in enumerate(LINKS):
        data = dagcbor.encode([number, *(Link(found[at][0]) for at in links)])
        found.append((cid_of(data), data))
    return found


BLOCKS = graph()
DATA = dict(BLOCKS)


def below(root: bytes) -> set[bytes]:
    """A root and all that it leads to."""
    number = list(DATA).index(root)
    return {root}.union(*(below(BLOCKS[at][0]) for at in LINKS[number]))


def size(cids: Iterable[bytes]) -> int:
    return sum(len(DATA[cid]) for cid in cids)


class Keeping:
    """An index, and who wants what of it. Each method without an underscore may come next."""

    def __init__(self, path: Path, chosen: Random) -> None:
        self._random = chosen
        self._path = path
        self._index = Index.open(path, NETWORK)
        self._pins: dict[str, bytes] = {}
        self._drafts: list[tuple[Draft, set[bytes]]] = []
        self._heights: dict[int, list[bytes]] = {}
        self._chat: set[bytes] = set()
        self._collection: Iterator[Freed] = iter(())

    def _block(self) -> Block:
        return self._random.choice(BLOCKS)

    def _wanted(self) -> set[bytes]:
        return set(self._copies())

    def _copies(self) -> list[bytes]:
        """Segments have the blocks of each height, and the table has each of the others once."""
        return [*self._held(), *(cid for named in self._heights.values() for cid in named)]

    def _held(self) -> set[bytes]:
        return set().union(
            self._chat,
            *map(below, self._pins.values()),
            *(written for _, written in self._drafts),
        )

    def put(self) -> None:
        self._index.blocks.put(*self._block())

    def put_all(self) -> None:
        self._index.blocks.put_many(BLOCKS)

    def begin_draft(self) -> None:
        self._drafts.append((self._index.pins.draft(), set()))

    def put_in_draft(self) -> None:
        for draft, written in self._drafts:
            cids = below(self._block()[0])
            draft.put_many([(cid, DATA[cid]) for cid in cids])
            written |= cids
            assert all(map(draft.has, cids)), "a draft does not hold what it took"

    def keep_draft(self) -> None:
        if self._drafts:
            draft, _ = self._drafts.pop()
            self._name(draft.keep)
            draft.close()

    def drop_draft(self) -> None:
        if self._drafts:
            self._drafts.pop(0)[0].close()

    def pin(self) -> None:
        self._name(self._index.pins.pin)

    def _name(self, work: Callable[[str, bytes], Pin]) -> None:
        """A root gets a name exactly if all that it leads to is here."""
        name, (root, _) = self._random.choice("abc"), self._block()
        if all(map(self._index.blocks.has, below(root))):
            expected = Pin(name, root, len(below(root)), size(below(root)))
            assert work(name, root) == expected, "a pin does not hold what is below its root"
            self._pins[name] = root
        else:
            with pytest.raises(BlockMissing):
                work(name, root)

    def unpin(self) -> None:
        if self._pins:
            self._index.pins.unpin(self._pins.popitem()[0])

    def record(self) -> None:
        block, batch = self._block(), self._block()
        if any(block[0] in named for named in self._heights.values()):
            return
        height = max(self._heights, default=0) + 1
        row = BlockRow(height, block[0], batch[0], height, bytes(32))
        self._index.record_block(ChainRecord(row, blocks=[block, batch]))
        self._heights[height] = [block[0], batch[0]]

    def prune(self) -> None:
        if self._heights:
            newest = max(self._heights)
            for _ in self._index.prune(newest, restartable_at=newest):
                pass
            self._heights = {newest: self._heights[newest]}

    def say(self) -> None:
        block = self._block()
        self._index.record_chat([ChatRow("room", block[0], 1, b"")], [block])
        self._chat.add(block[0])

    def unsay(self) -> None:
        self._index.record_chat([], dropped=list(self._chat))
        self._chat = set()

    def collect_a_little(self) -> None:
        """Other things happen before it goes on."""
        for _ in range(self._random.randrange(1, 25)):
            if next(self._collection, None) is None:
                self._collection = self._index.pins.collect()

    def collect_all(self) -> None:
        before = self._index.blocks.statistics()
        freed = sum(self._index.pins.collect(), Freed())
        wanted, after = self._wanted(), self._index.blocks.statistics()
        assert set(self._index.blocks.iterate()) == wanted, "what nobody wants is kept"
        left, went = (after.blocks, after.bytes), (freed.blocks, freed.bytes)
        assert left == (len(self._copies()), size(self._copies())), "the totals are wrong"
        assert went == (before.blocks - left[0], before.bytes - left[1]), "the report is wrong"
        found = self._index.pins.statistics()
        named = sum(size(below(root)) for root in self._pins.values())
        loose = sum(size(written) for _, written in self._drafts)
        assert (found.pinned_bytes, found.loose_bytes) == (named, loose), "pins count wrongly"

    def restart(self) -> None:
        """What was being written has no writer any more."""
        self._index.close()
        self._drafts, self._collection = [], iter(())
        self._index = Index.open(self._path, NETWORK)

    def _check(self) -> None:
        for cid in self._wanted():
            assert self._index.blocks.get(cid) == DATA[cid], "what somebody wants is gone"
        named = {pin.name: pin.root for pin in self._index.pins.all()}
        assert named == self._pins, "a name has come or gone"

    def _do(self, steps: Iterable[str]) -> None:
        try:
            for step in steps:
                getattr(self, step)()
                self._check()
        finally:
            self._index.close()


EVENTS = [name for name in vars(Keeping) if not name.startswith("_")]
ONE_AFTER_THE_OTHER = (
    *("record", "say", "begin_draft", "put_all", "put_in_draft", "keep_draft", "collect_all"),
    *("record", "prune", "unsay", "unpin", "collect_all", "restart", "collect_all"),
)


def keep(path: Path, seed: int, steps: Sequence[str] = ()) -> None:
    """Let `steps` happen to a new index, or what a seed chooses; in between nothing is whole.

    Errors: AssertionError, or a fault, when something is lost that somebody wants, or kept that
        nobody does.
    """
    chosen = Random(seed)
    with (
        patch.object(_steps, "STEP_MS_MAX", 0),  # whatever can be cut is cut
        patch.object(_steps, "STEP_PAUSE_MS", 0),
    ):
        Keeping(path, chosen)._do(steps or (chosen.choice(EVENTS) for _ in range(STEPS)))
