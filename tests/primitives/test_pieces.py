"""A file's pieces are shown one by one, and nothing else passes for one."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.ipfs.pieces import PIECE_BYTES, PieceTree, count_pieces, is_piece

sizes = st.integers(0, 40 * PIECE_BYTES)


def content(size):
    return b"".join(number.to_bytes(4, "big") for number in range(-(-size // 4)))[:size]


def tree_of(data, cuts=()):
    tree = PieceTree()
    for start, end in zip((0, *cuts), (*cuts, len(data)), strict=True):
        tree.add(data[start:end])
    return tree, tree.finish()


@given(sizes, st.lists(sizes, max_size=5).map(sorted))
def test_the_root_does_not_depend_on_how_the_bytes_came(size, cuts):
    data = content(size)
    assert tree_of(data, [min(cut, size) for cut in cuts])[1] == tree_of(data)[1]


@given(sizes)
def test_every_piece_can_be_shown_and_only_in_its_place(size):
    data = content(size)
    tree, root = tree_of(data)
    count = count_pieces(size)
    pieces = [data[at * PIECE_BYTES : (at + 1) * PIECE_BYTES] for at in range(count)]
    for index, piece in enumerate(pieces):
        proof = tree.proof(index)
        assert is_piece(root, size, index, piece, proof)
        wrong = bytes([piece[0] ^ 1]) + piece[1:] if piece else b"?"
        assert not is_piece(root, size, index, wrong, proof)
        assert not is_piece(root, size, (index + 1) % (count + 1), piece, proof)
    with pytest.raises(IndexError):
        tree.proof(count)


def test_a_file_of_another_size_has_other_pieces():
    data = content(3 * PIECE_BYTES)
    tree, root = tree_of(data)
    last = data[2 * PIECE_BYTES :]
    assert is_piece(root, len(data), 2, last, tree.proof(2))
    assert not is_piece(root, len(data) - 1, 2, last, tree.proof(2))
    assert not is_piece(root, 2 * PIECE_BYTES, 2, last, tree.proof(2))
    assert not is_piece(root, len(data), -1, last, tree.proof(2))
