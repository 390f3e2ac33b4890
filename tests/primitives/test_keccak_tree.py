"""The tree that grows and changes, against the one that is computed whole."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.keccak_tree import KeccakTree

words = st.binary(min_size=32, max_size=32)


@given(st.lists(st.tuples(st.integers(0, 20), st.dictionaries(st.integers(0, 60), words))))
def test_an_updated_tree_has_the_root_and_the_proofs_of_all_its_leaves(updates):
    tree, leaves = KeccakTree(), []
    for added, changed in updates:
        known = len(leaves)
        new = {known + i: bytes([i]) * 32 for i in range(added)}
        new.update({index: leaf for index, leaf in changed.items() if index < known + added})
        leaves += [b""] * added
        for index, leaf in new.items():
            leaves[index] = leaf
        assert tree.update(new) == tree.root == keccak_tree.root(leaves)
    assert len(tree) == len(leaves)
    for index, leaf in enumerate(leaves):
        assert tree.proof(index) == keccak_tree.proof(leaves, index)
        assert keccak_tree.verify(tree.root, leaf, index, tree.proof(index))


def test_a_tree_without_leaves_proves_nothing():
    tree = KeccakTree()
    assert tree.root == bytes(32)
    with pytest.raises(IndexError):
        tree.proof(0)


@pytest.mark.parametrize("leaves", [{1: bytes(32)}, {-1: bytes(32)}, {0: b"short"}])
def test_leaves_that_leave_a_gap_or_are_no_words_change_nothing(leaves):
    tree = KeccakTree()
    with pytest.raises(ValueError):
        tree.update(leaves)
    assert len(tree) == 0
