"""Whoever carries out the changes has what the store has, whatever happened in between."""

import random

import pytest

from outcry.primitives.ipfs.cid import RAW, cid_of
from outcry.storage import Index, _steps
from tests.sizes import sized
from tests.storage.crashes import crash_at_writes

KEEPER = "12D3KooWsomebody"


def block(number):
    data = b"block %d" % number
    return cid_of(data, RAW), data


def follow(index, keeper=KEEPER):
    for _ in index.changes.follow(keeper):
        pass


def carry_out(index, copy, count=1_000):
    """What a keeper does with the next changes."""
    changes = index.changes.first(count)
    for change in changes:
        data = index.blocks.get(change.cid)
        if data is None:
            copy.pop(change.cid, None)
        else:
            copy[change.cid] = data
    index.changes.done(changes)


class Folder:
    """A copy that outlives its process."""

    def __init__(self, path):
        self.path = path

    def __setitem__(self, cid, data):
        (self.path / cid.hex()).write_bytes(data)

    def pop(self, cid, _absent):
        (self.path / cid.hex()).unlink(missing_ok=True)


def contents(index):
    return {cid: index.blocks.get(cid) for cid in index.blocks.iterate()}


def test_nothing_is_noted_for_nobody(index):
    index.blocks.put(*block(1))
    assert index.changes.keeper is None
    assert index.changes.waiting() == 1


def test_it_begins_with_all_that_is_here_and_only_once(index):
    index.blocks.put_many([block(number) for number in range(2_500)])
    follow(index)
    assert index.changes.keeper == KEEPER
    assert index.changes.waiting() == 2_500
    copy = {}
    carry_out(index, copy, 5_000)
    assert copy == contents(index)
    follow(index)
    assert index.changes.waiting() == 0


def test_somebody_else_is_given_everything_again(index):
    index.blocks.put(*block(1))
    follow(index)
    carry_out(index, {})
    follow(index, "somebody else")
    copy = {}
    carry_out(index, copy)
    assert copy == contents(index)


def test_a_beginning_that_was_cut_short_is_made_again(tmp_path, network, monkeypatch):
    monkeypatch.setattr(_steps, "STEP_MS_MAX", 0)
    index = Index.open(tmp_path / "index.db", network)
    index.blocks.put_many([block(number) for number in range(2_500)])
    next(index.changes.follow(KEEPER))
    assert len(index.changes.first(5_000)) < 2_500
    index.close()
    index = Index.open(tmp_path / "index.db", network)
    assert index.changes.waiting() == 2_500
    follow(index)
    assert len(index.changes.first(5_000)) == 2_500
    index.close()


@pytest.mark.parametrize("seed", range(sized(3, 8)))
@pytest.mark.exhaustive
def test_the_copy_is_right_after_any_history(tmp_path, network, seed):
    rng = random.Random(seed)
    path = tmp_path / "index.db"
    index = Index.open(path, network)
    copy = {}
    follow(index)
    for _ in range(150):
        match rng.choice(["put", "put", "pin", "unpin", "delete", "carry out", "restart"]):
            case "put":
                index.blocks.put_many([block(rng.randrange(40)) for _ in range(rng.randrange(5))])
            case "pin":
                with index.pins.draft() as draft:
                    draft.put(*block(number := rng.randrange(40)))
                    draft.keep(str(number % 5), block(number)[0])
            case "unpin":
                for pin in index.pins.all()[:1]:
                    index.pins.unpin(pin.name)
                for _ in index.pins.collect():
                    pass
            case "delete":
                index.blocks.delete([block(rng.randrange(40))[0]])
            case "carry out":
                carry_out(index, copy, rng.randrange(1, 9))
            case "restart":
                index.close()
                index = Index.open(path, network)
    while index.changes.first(1):
        carry_out(index, copy)
    assert copy == contents(index)
    index.close()


@pytest.mark.process
def test_death_at_any_point_leaves_nothing_out(tmp_path, network):
    path, copy = tmp_path / "index.db", tmp_path / "copy"
    copy.mkdir()

    def work():
        index = Index.open(path, network)
        follow(index)
        index.blocks.put_many([block(number) for number in range(5)])
        carry_out(index, Folder(copy), 3)
        index.blocks.delete([block(1)[0], block(4)[0]])
        carry_out(index, Folder(copy))

    def check():
        index = Index.open(path, network)
        follow(index)
        carry_out(index, Folder(copy))
        assert {file.name for file in copy.iterdir()} == {cid.hex() for cid in contents(index)}
        index.blocks.delete(contents(index))
        carry_out(index, Folder(copy))
        index.changes.forget()
        index.close()

    assert crash_at_writes(work, 8, check) > 10


def test_what_is_put_off_comes_again_after_all_others(index):
    follow(index)
    index.blocks.put_many([block(1), block(2), block(3)])
    first, *others = index.changes.first(2)
    index.changes.done(others, put_off=[first])
    assert [change.cid for change in index.changes.first(9)] == [block(3)[0], first.cid]


def test_a_mended_block_is_a_change(index):
    cid, data = block(1)
    index.blocks.put(cid, data)
    follow(index)
    carry_out(index, {})
    with index._writer.transaction() as connection:
        connection.execute("UPDATE blocks SET data = x'00'")
    index.changes.done(index.changes.first(9))
    index.blocks.put(cid, data)
    assert [change.cid for change in index.changes.first(9)] == [cid]


def test_groups_elsewhere_come_and_go_as_a_whole(index):
    follow(index)
    roots = [[block(10 * root + part)[0] for part in range(3)] for root in range(3)]
    groups = {cids[0]: cids for cids in roots}
    index.changes.compare(groups)
    assert {change.cid for change in index.changes.first(20)} == {*roots[0], *roots[1], *roots[2]}
    index.changes.done(index.changes.first(20))
    index.changes.compare(groups)
    assert index.changes.first(20) == []
    del groups[roots[1][0]]
    index.changes.compare(groups)
    assert [change.cid for change in index.changes.first(20)] == roots[1]


def test_who_is_followed_no_more_costs_nothing(index):
    follow(index)
    index.changes.forget()
    index.blocks.put(*block(1))
    assert index.changes.keeper is None
    follow(index)
    assert [change.cid for change in index.changes.first(9)] == [block(1)[0]]
