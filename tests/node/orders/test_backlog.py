"""Each owner's share of what a validator reports: whatever happens, nobody gets more of it, nothing
is lost, and an owner's envelopes keep their order."""

from collections import Counter

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.consensus.sequencer import BATCH_ITEMS_MAX
from outcry.node.orders.backpressure import backlog as module
from outcry.node.orders.backpressure.backlog import OVERTAKEN_MS, SHARE_ITEMS_MAX, Backlog

SHARE = 3
ANNE, BILL = b"anne", b"bill"

STEPS = st.lists(
    st.one_of(
        st.tuples(st.just("arrive"), st.sampled_from([ANNE, BILL]), st.sampled_from([None, 1])),
        st.tuples(st.just("execute"), st.integers(0, 5), st.booleans()),
        st.tuples(st.just("drop"), st.integers(0, 5), st.just(None)),
    ),
    max_size=80,
)


@pytest.fixture(autouse=True, scope="module")
def small_share():
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(module, "SHARE_ITEMS_MAX", SHARE)
        yield


class Watched:
    """A backlog, and what a validator knows that reports as it says."""

    def __init__(self):
        self.backlog = Backlog()
        self.sources = {}
        self.reported = []
        self.waiting = {}
        self.now_ms = 10_000

    def arrive(self, owner, sender=None):
        name = b"%d" % len(self.sources)
        self.sources[name] = owner, sender
        self.waiting[name] = None
        if self.backlog.arrived(name, owner, sender, self.now_ms):
            self.reported.append(name)
        return name

    def execute(self, names=(), gone=()):
        for name in (*names, *gone):
            self.waiting.pop(name, None)
        passed = self.backlog.executed(names, self.now_ms, gone)
        self.reported += passed.due
        return passed


@given(STEPS)
def test_shares_are_kept_nothing_is_lost_and_owners_keep_their_order(steps):
    world = Watched()
    for what, first, second in steps:
        if what == "arrive":
            world.arrive(first, second)
        elif what == "execute":  # perhaps before this validator has reported them
            among = world.waiting if second else world.reported
            world.execute([name for name in among if name in world.waiting][:first])
        else:
            world.execute(gone=list(world.waiting)[-first:])
        waiting = [name for name in world.reported if name in world.waiting]
        held = Counter(map(world.sources.get, waiting))
        assert max(held.values(), default=0) <= SHARE
        for source in held.keys() | set(map(world.sources.get, world.waiting)):
            mine = [name for name in world.reported if world.sources[name] == source]
            assert mine == sorted(mine, key=int)
        for owner in (ANNE, BILL):
            whose = [name for name in world.waiting if world.sources[name][0] == owner]
            assert world.backlog.owned_by(owner) == len(whose)
    while world.waiting:
        world.execute([name for name in world.reported if name in world.waiting])
    assert world.backlog.reported == world.backlog.later == 0


def test_an_owners_excess_keeps_nobody_else_waiting():
    world = Watched()
    names = [world.arrive(ANNE) for _ in range(10)]
    other = world.arrive(BILL)
    assert world.reported == [*names[:SHARE], other]
    assert world.execute(names[:1]).due == [names[SHARE]]


def test_what_came_through_another_node_has_a_share_of_its_own():
    """So the reports on an owner who sends to several nodes at once name the same envelopes."""
    first, second = Watched(), Watched()
    for _ in range(SHARE + 1):
        first.arrive(ANNE, None)
        second.arrive(ANNE, 1)
    for _ in range(SHARE + 1):
        first.arrive(ANNE, 2)
        second.arrive(ANNE, None)
    assert first.reported == second.reported


def test_envelopes_that_nobody_can_open_do_not_keep_their_owner_waiting():
    world = Watched()
    stuck = [world.arrive(ANNE) for _ in range(SHARE)]
    later = [world.arrive(ANNE) for _ in range(2)]
    world.now_ms += OVERTAKEN_MS
    assert world.execute().due == []
    world.now_ms += 1
    assert world.execute().due == later, "a block has shown that they are not ready"
    assert world.backlog.reported == 2
    assert not world.execute(stuck).executed


def test_envelopes_that_others_have_overtaken_are_ahead_of_nobody():
    world = Watched()
    world.arrive(ANNE)
    world.now_ms += OVERTAKEN_MS + 1
    other = world.arrive(BILL)
    assert world.backlog.reported == 2
    world.now_ms += 200
    assert world.execute([other]) == (1, 200, [])
    assert world.backlog.reported == 0


def test_a_share_is_what_fits_into_a_batch():
    assert SHARE_ITEMS_MAX == BATCH_ITEMS_MAX
