"""The forms of the tree of notes against one that is computed level by level."""

import random

import pytest

from outcry.primitives.bn254.field import ORDER
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.notes.tree import (
    DEPTH,
    EMPTY_NODES,
    LEAVES_MAX,
    Frontier,
    NoteTree,
    PrunedTree,
    root_above,
)


def plain_root(leaves, depth=DEPTH):
    level, empty = list(leaves), 0
    for _ in range(depth):
        level += [empty] * (-len(level) % 4)
        level = [poseidon(*level[at : at + 4]) for at in range(0, len(level), 4)]
        empty = poseidon(empty, empty, empty, empty)
    return level[0] if level else empty


def grown(leaves, depth=DEPTH):
    tree = NoteTree(depth)
    tree.append(leaves)
    return tree


def test_the_empty_nodes_are_those_above_leaves_of_0():
    assert list(EMPTY_NODES) == [plain_root([], depth) for depth in range(DEPTH + 1)]


@pytest.mark.parametrize("seed", range(3))
def test_both_forms_have_the_plain_root_however_leaves_come_and_are_stored(seed):
    rng = random.Random(seed)
    frontier, tree, leaves = Frontier(), NoteTree(), []
    for _ in range(20):
        more = [rng.randrange(ORDER) for _ in range(rng.choice([0, 1, 3, 4, 16, 21]))]
        leaves += more
        frontier.append(more)
        tree.append(more)
        assert frontier.root == tree.root == plain_root(leaves)
        assert frontier.size == tree.size == len(leaves)
        if rng.random() < 0.5:
            frontier = Frontier(frontier.size, frontier.nodes)


@pytest.mark.parametrize("seed", range(3))
def test_a_pruned_tree_has_the_paths_of_the_whole_tree_while_kept_leaves_come_and_go(seed):
    rng = random.Random(seed)
    pruned, tree, kept = PrunedTree(), NoteTree(), []
    for _ in range(30):
        more = [rng.randrange(ORDER) for _ in range(rng.choice([0, 1, 1, 3, 4, 16, 70]))]
        tree.append(more)
        if rng.random() < 0.2:
            new = rng.sample(range(pruned.size, tree.size), min(rng.randrange(3), len(more)))
            pruned.append(more, new)
            kept += new
        else:
            kept = [place for place in kept if rng.random() < 0.8]
            kept += rng.sample(range(pruned.size, tree.size), min(2, len(more)))
            pruned.append_keeping(more, kept)
        pruned = PrunedTree(pruned.size, pruned.nodes, pruned.families)
        assert pruned.root == tree.root
        assert list(map(pruned.path, kept)) == list(map(tree.path, kept))
        assert max(map(len, pruned.families)) <= len(kept)


@pytest.mark.parametrize("place", [-1, 0, 5])
def test_a_pruned_tree_refuses_a_path_that_it_has_not_kept(place):
    pruned = PrunedTree()
    pruned.append_keeping([1, 2, 3, 4, 5], [4])
    with pytest.raises(IndexError):
        pruned.path(place)


@pytest.mark.long
def test_every_path_leads_to_the_root_at_every_size_up_to_a_full_tree():
    tree = NoteTree(depth=3)
    for size in range(1, 65):
        tree.append([size])
        assert tree.root == plain_root(range(1, size + 1), depth=3)
        roots = {root_above(tree.leaf(place), place, tree.path(place)) for place in range(size)}
        assert roots == {tree.root}


def test_a_path_names_siblings_from_left_to_right_and_the_lowest_first():
    tree = grown([1, 2, 3, 4, 5], depth=2)
    assert tree.path(1) == [(1, 3, 4), (poseidon(5, 0, 0, 0), EMPTY_NODES[1], EMPTY_NODES[1])]


@pytest.mark.parametrize("place", [-1, 3, LEAVES_MAX])
def test_a_place_without_a_leaf_has_no_path(place):
    with pytest.raises(IndexError):
        grown([1, 2, 3]).path(place)


def test_a_frontier_takes_the_last_leaf_and_no_more():
    nodes = list(range(1, 3 * DEPTH + 1))
    frontier = Frontier(LEAVES_MAX - 1, nodes)
    with pytest.raises(ValueError, match="room for 1 more"):
        frontier.append([7, 8])
    frontier.append([7])
    path = [nodes[at : at + 3] for at in range(0, len(nodes), 3)]
    assert frontier.root == root_above(7, LEAVES_MAX - 1, path)
    assert Frontier(frontier.size, frontier.nodes).root == frontier.root
    with pytest.raises(ValueError, match="room for 0 more"):
        frontier.append([8])


@pytest.mark.parametrize("kind", [Frontier, NoteTree, PrunedTree])
@pytest.mark.parametrize("wrong", [-1, ORDER])
def test_a_leaf_that_is_no_scalar_changes_nothing(kind, wrong):
    tree = kind()
    tree.append([1])
    with pytest.raises(ValueError, match="scalar"):
        tree.append([2, 3, 4, wrong])
    assert (tree.size, tree.root) == (1, plain_root([1]))


@pytest.mark.parametrize(
    ("size", "nodes"), [(0, [1]), (5, [1]), (-1, []), (LEAVES_MAX + 1, [1, 2]), (1, [ORDER])]
)
def test_a_frontier_that_cannot_be_is_refused(size, nodes):
    with pytest.raises(ValueError):
        Frontier(size, nodes)
