"""Positions, slots and the choice of parents, without I/O."""

from collections import Counter
from graphlib import TopologicalSorter

import pytest

from outcry.node.faults import NoRoomForFollower
from outcry.node.sync.push import children as slots
from outcry.node.sync.push.children import Children
from outcry.node.sync.push.parents import LAG_MS, ROTATION_MS, Parents
from outcry.node.sync.push.tree import ASSIGNED_CHILDREN, RANK_UNKNOWN, Tree, TreeNode

VOTERS = [f"v{at}" for at in range(16)]


def attesters(count, name="a", stake=1_000, address="open"):
    return [TreeNode(f"{name}{at}", stake, address) for at in range(count)]


def test_candidates_form_no_cycle_and_nodes_without_a_port_are_leaves():
    nodes = attesters(150) + attesters(150, "closed", stake=10**6, address="")
    tree = Tree(b"seed", VOTERS, nodes)
    graph = {node.peer: tree.candidates(node.peer) for node in nodes}
    assert len(list(TopologicalSorter(graph).static_order())) == len(nodes) + len(VOTERS)
    assert not any(peer.startswith("closed") for found in graph.values() for peer in found)
    assert max(Counter(found[0] for found in graph.values()).values()) == ASSIGNED_CHILDREN


@pytest.mark.parametrize("count", [100, 1_000])
def test_a_voter_is_the_candidate_of_few_attesters_however_many_there_are(count):
    tree = Tree(b"seed", VOTERS, nodes := attesters(count))
    asked = Counter(peer for node in nodes for peer in tree.candidates(node.peer))
    assert {asked[voter] for voter in VOTERS} == {9, 10}  # the first has only voters to draw from


@pytest.mark.parametrize(("stake", "places"), [(1_001, range(12)), (100_000, range(36, 49))])
def test_the_first_level_is_drawn_in_proportion_to_stake(stake, places):
    rivals = attesters(48, "rival", stake)
    tree = Tree(b"seed", VOTERS, attesters(500) + rivals)
    assert sum(tree.candidates(node.peer)[0] in VOTERS for node in rivals) in places


def crowded():
    children = Children()
    count = slots.CHILD_SLOTS_MAX + slots.WATCHERS_MAX
    return children, [
        children.admit(str(at), RANK_UNKNOWN, 0, 0, wants_bundle=True) for at in range(count)
    ]


def test_a_node_serves_four_children_and_refuses_followers_until_slots_expire():
    children, served = crowded()
    assert sum(one.is_child for one in served) == 4
    with pytest.raises(NoRoomForFollower):
        children.admit("late", RANK_UNKNOWN, 0, 0, wants_bundle=True)
    assert children.admit("late", RANK_UNKNOWN, 0, slots.SLOT_MS, wants_bundle=True).is_child


@pytest.mark.parametrize(("rank", "left", "due_ms"), [(0, 3, 200), (slots.RANK_NAMED, 4, 0)])
def test_an_assigned_child_displaces_a_stranger_and_a_named_gateway_needs_no_slot(
    rank, left, due_ms
):
    children, served = crowded()
    child = children.admit("child", rank, 0, 0, wants_bundle=True)
    assert child.is_child
    assert sum(one.is_child for one in served) == left
    child.sent_ms = 0
    assert children.due_ms(child) == slots.HOLD_MS
    children.height = 1
    assert children.due_ms(child) == due_ms


def test_a_follower_that_is_far_behind_gets_no_bundles():
    children = Children()
    children.height = slots.DISTANCE_HEIGHTS_MAX + 1
    assert not children.admit("child", 0, 0, 0, wants_bundle=True).is_child


@pytest.fixture
def parents():
    """At height 5, with the parent a and the spares b and c."""
    made = Parents()
    made.plan(list("abcde"), 0)
    for peer in made.update(5, 0):
        made.answered(peer, 5, 0, has_room=True)
    assert made.update(5, 0) == {"a": True, "b": False, "c": False}
    return made


def test_a_spare_takes_over_after_a_second_of_lag(parents):
    parents.answered("c", 9, 0, has_room=True)
    assert parents.wake_ms(0) == LAG_MS
    assert parents.update(8, LAG_MS - 1)["a"]
    assert parents.update(8, LAG_MS) == {"a": False, "b": False, "c": True}


def test_a_spare_that_has_lied_is_dropped_even_if_it_takes_that_back(parents):
    parents.answered("c", 10**9, 0, has_room=True)
    parents.update(5, LAG_MS)
    parents.answered("c", 5, LAG_MS, has_room=True)
    assert parents.update(5, 2 * LAG_MS) == {"a": True, "b": False, "d": False}


def test_a_follower_polls_if_only_a_spare_without_room_is_ahead(parents):
    parents.answered("c", 9, 0, has_room=False)
    assert parents.update(5, LAG_MS) == {"a": True, "b": False, "d": False}
    assert not parents.is_fed(LAG_MS)


def test_in_a_rest_the_parent_stays_and_the_spares_rotate(parents):
    parents.update(5, ROTATION_MS)
    assert parents.update(5, 2 * ROTATION_MS) == {"a": True, "d": False, "e": False}


def test_the_parent_stays_until_one_of_the_next_epoch_answers(parents):
    parents.plan(list("xyz"), 1)
    assert parents.update(5, 1) == {"a": True, "x": False, "y": False}
    parents.answered("x", 5, 2, has_room=True)
    assert parents.update(5, 2) == {"x": True, "y": False, "z": False}


def test_a_follower_that_takes_a_seat_asks_nobody(parents):
    parents.plan([], 1)
    assert parents.update(5, 1) == {}
    assert not parents.is_fed(1)
