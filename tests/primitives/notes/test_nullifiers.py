"""The set of nullifiers, compared with a sorted list."""

from itertools import pairwise
from random import Random

import pytest

from outcry.primitives.evm import keccak_tree
from outcry.primitives.notes import nullifiers, word_index
from outcry.primitives.notes.nullifiers import Nullifiers, gap_leaf
from outcry.primitives.notes.word_index import HIGHEST, LOWEST


@pytest.mark.parametrize("page_bytes", [200, 4_096])
@pytest.mark.parametrize("arranged", [list, sorted, lambda words: sorted(words, reverse=True)])
def test_root_and_gaps_are_those_of_a_sorted_list(monkeypatch, page_bytes, arranged):
    monkeypatch.setattr(word_index, "_PAGE_BYTES", page_bytes)
    monkeypatch.setattr(nullifiers, "_BATCH_BYTES", 7 * 32)
    monkeypatch.setattr(word_index, "_CACHED_PAGES_MAX", 4)
    dice = Random(1)
    words = arranged(dice.randbytes(31) + b"\x00" for _ in range(300))
    above = dict(pairwise([LOWEST, *sorted(words), HIGHEST]))
    root = keccak_tree.root([gap_leaf(low, above[low]) for low in (LOWEST, *words)])
    used = Nullifiers(words[:50])
    for word in words[50:]:
        assert word not in used
        used.add(word)
    assert used.root == Nullifiers(words).root == root
    for place, word in enumerate([LOWEST, *words]):
        assert used.gap(word[:31] + b"\x01")[:3] == (word, above[word], place)
        with pytest.raises(ValueError, match="used before"):
            used.add(word)
