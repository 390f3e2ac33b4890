"""The window of a rich owner follows the queueing delay."""

from contextlib import suppress
from itertools import count

import pytest

from outcry.node.faults import ShareWaits
from outcry.node.orders.backpressure import congestion, cover

LEAST_MS = 50
ACTIONS = 16
INITIAL = cover.INITIAL_ACTIONS // ACTIONS


class Flooded:
    """Windows with their own clock, and owners who always have more to send."""

    def __init__(self):
        self.now_ms = 0
        self.windows = cover.OwnerWindows(lambda: self.now_ms)
        self._names = (b"%d" % number for number in count())

    def fill(self, owner=b"rich", most=10_000):
        taken = []
        with suppress(ShareWaits):
            while len(taken) < most:
                self.windows.take(name := next(self._names), owner, ACTIONS, 0)
                taken.append(name)
        return taken

    def round_trip(self, each_ms, **more):
        batch = self.fill(**more)
        self.now_ms += LEAST_MS + each_ms * len(batch)
        for name in batch:  # each in a block of its own
            self.windows.executed([name], LEAST_MS)
        return len(batch)


def test_the_delay_settles_at_its_target_whatever_envelopes_cost():
    node = Flooded()
    for each_ms in 1, 50, 5:
        *_, taken = (node.round_trip(each_ms) for _ in range(12))
        assert taken * each_ms == pytest.approx(congestion.TARGET_MS, rel=0.2)


@pytest.mark.parametrize(("each_ms", "sizes"), [(0, [8, 16, 32]), (900, [8, 4, 4])])
def test_a_window_changes_for_its_owner_alone(each_ms, sizes):
    node = Flooded()
    assert [node.round_trip(each_ms) for _ in sizes] == sizes
    assert len(node.fill(b"other")) == INITIAL


def test_a_window_that_is_hardly_used_does_not_grow():
    node = Flooded()
    for _ in range(100):
        node.round_trip(0, most=1)
    assert len(node.fill()) == INITIAL


@pytest.mark.parametrize(("first", "then"), [(64, 16), (16, 64)])
def test_extra_room_is_counted_in_envelopes_whatever_their_sizes(first, then):
    windows, extra = Flooded().windows, 10
    for number in range(cover.INITIAL_ACTIONS // first + extra - 1):
        windows.take(b"%d" % number, b"rich", first, extra)
    windows.take(b"last", b"rich", then, extra)
    with pytest.raises(ShareWaits):
        windows.take(b"next", b"rich", then, extra)
    windows.executed([b"last"], LEAST_MS)
    windows.take(b"next", b"rich", then, extra)


def test_envelopes_that_are_never_executed_free_their_places():
    node = Flooded()
    node.fill()
    node.now_ms += congestion.HELD_MS_MAX + 1
    assert len(node.fill()) == INITIAL


def test_the_owner_that_was_silent_the_longest_is_forgotten(monkeypatch):
    monkeypatch.setattr(cover, "OWNERS_ITEMS_MAX", 2)
    node = Flooded()
    for owner in b"busy", b"silent", b"busy", b"new":
        node.round_trip(0, owner=owner)
    assert [len(node.fill(owner)) for owner in (b"busy", b"silent")] == [4 * INITIAL, INITIAL]
