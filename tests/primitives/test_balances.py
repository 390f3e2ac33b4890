"""Whoever reads the changes of all rollup blocks has all balances, and nothing else passes."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.anchors import keccak, word
from outcry.primitives.evm.balances import Balances, ChangesInvalid, balance_leaf, encode_changes
from outcry.primitives.ipfs import varint

TOKENS = 3
NOTHING = (b"", (0,) * TOKENS)
ALICE, BOB = b"A" * 20, b"B" * 20

owners = st.binary(min_size=20, max_size=20)
amounts = st.tuples(*[st.sampled_from([0, 1, 127, 128, 2**63 - 1])] * TOKENS)
leaves_by_index = st.dictionaries(st.integers(0, 12), st.tuples(owners, amounts))


def publish(known, leaves):
    """The changes that lead from some leaves to others, and add new ones."""
    return encode_changes(
        (index, known[index] if index < len(known) else NOTHING, leaf)
        for index, leaf in sorted(leaves.items())
    )


def two_accounts():
    balances = Balances(TOKENS)
    balances.apply(publish([], {0: (ALICE, (5, 0, 0)), 1: (BOB, (0, 0, 7))}))
    return balances


@given(st.lists(leaves_by_index, max_size=5))
def test_the_changes_of_all_rollup_blocks_give_all_leaves(blocks):
    balances, known = Balances(TOKENS), []
    for wanted in blocks:
        new = {index: leaf for index, leaf in wanted.items() if index < len(known)}
        new |= {len(known): leaf for leaf in list(wanted.values())[:1]}
        changes = publish(known, new)
        for index, leaf in new.items():
            known[index : index + 1] = [leaf]
        root = keccak_tree.root([balance_leaf(i, *leaf) for i, leaf in enumerate(known)])
        assert balances.apply(changes) == balances.root == root
    assert [balances.leaf(index) for index in range(len(balances))] == known
    for index, (owner, units) in enumerate(known):
        assert index in balances.of_owner(owner)
        leaf = balance_leaf(index, owner, units)
        assert keccak_tree.verify(balances.root, leaf, index, balances.proof(index))


def test_a_leaf_is_the_hash_of_whole_words():
    leaf = balance_leaf(7, ALICE, (1, 2))
    assert leaf == keccak(b"\0" + word(7) + word(ALICE) + word(1) + word(2))


def test_only_what_differs_is_published():
    changes = encode_changes(
        [
            (0, (ALICE, (5, 0, 0)), (ALICE, (5, 0, 0))),
            (3, (ALICE, (5, 0, 0)), (ALICE, (5, 0, 300))),
            (5, NOTHING, (BOB, (0, 0, 0))),
        ]
    )
    assert changes == bytes([3, 0b100, 300 & 0x7F | 0x80, 300 >> 7, 1, 0b1000]) + BOB


def test_an_owner_may_become_known_later():
    balances = two_accounts()
    balances.apply(publish([balances.leaf(0)], {0: (BOB, (5, 0, 0))}))
    assert balances.of_owner(BOB) == [0, 1]


@pytest.mark.parametrize(
    "changes",
    [
        bytes([0]),  # ends too early
        bytes([0, 0]),  # nothing changed
        bytes([0, 0b1, 5]),  # it was 5 before
        bytes([0, 0b1, 0x86, 0x00]),  # 6, in a longer form than needed
        bytes([0, 0b1]) + varint.encode(2**64 - 1)[:-1] + b"\x02",  # more than 64 bits
        bytes([0, 0b1000]) + ALICE,  # she was the owner before
        bytes([0, 0b1000]) + BOB[:19],
        bytes([0, 0b10000]) + BOB,  # there is no fourth token
        bytes([2, 0b1, 5]),  # a new account without an owner
        bytes([2, 0b1001]) + BOB + bytes([0]),  # it had nothing before
        bytes([3, 0b1001]) + BOB + bytes([1]),  # the next account is number 2
        bytes([0, 0b1, 6, 0]),  # goes on, and ends too early
    ],
)
def test_what_is_no_change_of_these_balances_is_refused_whole(changes):
    balances = two_accounts()
    before = balances.root, balances.leaf(0), balances.leaf(1)
    with pytest.raises(ChangesInvalid) as refused:
        balances.apply(changes)
    assert refused.value.code == "E005"
    assert (balances.root, balances.leaf(0), balances.leaf(1)) == before
    assert len(balances) == 2


@given(st.lists(st.sampled_from([0, 1, 2, 5, 8, 9, 128, 255]), max_size=60).map(bytes))
def test_there_is_one_encoding_of_each_change(changes):
    balances, before = two_accounts(), two_accounts()
    try:
        balances.apply(changes)
    except ChangesInvalid:
        assert balances.root == before.root
        return
    known = [before.leaf(0), before.leaf(1)]
    assert publish(known, {i: balances.leaf(i) for i in range(len(balances))}) == changes
