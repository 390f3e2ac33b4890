"""Peer ids are read as libp2p reads them, and nothing else is one."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.p2p import peer_id_of_seed
from outcry.p2p.addresses import parse_peer_id
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.peer_id import peer_id_of, public_key_in


@given(st.binary(min_size=32, max_size=32))
def test_libp2p_writes_and_reads_the_same_ids(seed):
    public = SigningKey(seed).public
    text = peer_id_of(public)
    assert text == peer_id_of_seed(seed) == str(parse_peer_id(text))
    assert public_key_in(text) == public


@given(st.text(max_size=70) | st.binary(max_size=60).map(lambda data: data.hex()))
def test_what_is_no_id_is_refused_here_and_there(text):
    assert public_key_in(text) is None
    with pytest.raises(ValueError):
        parse_peer_id(text)


@given(st.binary(min_size=32, max_size=32), st.integers(0, 51), st.sampled_from("1aZ0IlO+ "))
def test_an_altered_id_is_another_key_or_none(public, place, letter):
    text = peer_id_of(public)
    altered = text[:place] + letter + text[place + 1 :]
    found = public_key_in(altered)
    assert found != public or altered == text
    if found is not None:
        assert peer_id_of(found) == altered


def test_a_key_of_another_length_has_no_id():
    with pytest.raises(ValueError, match="32 bytes"):
        peer_id_of(bytes(31))
