"""Every published case is decided rightly, and what Outcry itself signs stays narrower."""

import contextlib
import json
from pathlib import Path

import cbor2
import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import cid_of, read_cid, to_text
from outcry.primitives.ipfs.dagcbor import ForeignLink, Link, NotDagCbor

FIXTURES = json.loads(Path(__file__).parents[1].joinpath("ipld_fixtures.json").read_text())
VALID = FIXTURES["valid"]["dag-cbor"]
INVALID = FIXTURES["invalid"]["dag-cbor"]
BYTES_MAX = 10_000


def in_canonical_order(value):
    return dict(sorted(value.items(), key=lambda item: (len(item[0].encode()), item[0].encode())))


values = st.recursive(
    st.none()
    | st.booleans()
    | st.integers(-(2**64), 2**64 - 1)
    | st.floats(allow_nan=False, allow_infinity=False).map(lambda number: number + 0.0)  # no -0.0
    | st.binary(max_size=30)
    | st.text(max_size=9),
    lambda inner: (
        st.lists(inner, max_size=4)
        | st.dictionaries(st.text(max_size=4), inner, max_size=4).map(in_canonical_order)
    ),
    max_leaves=15,
)


def decode(data):
    return dagcbor.decode_foreign(data, bytes_max=BYTES_MAX)


def by_another_decoder(data):
    """cbor2's reading, in which a link is the CID that it holds."""

    def link(_decoder, tag, *_rest):
        cid = read_cid(tag.value[1:])
        return Link(cid) if cid[2:4] == b"\x12\x20" and cid[1] in (0x55, 0x70, 0x71) else cid

    return cbor2.loads(data, tag_hook=link)


def flat(value):
    """Foreign links as plain CIDs, so that two readings can be compared."""
    if isinstance(value, ForeignLink):
        return value.cid
    if isinstance(value, list):
        return [flat(item) for item in value]
    if isinstance(value, dict):
        return {key: flat(item) for key, item in value.items()}
    return value


@pytest.mark.parametrize("name", VALID)
@pytest.mark.exhaustive
def test_a_valid_case_is_read_as_another_decoder_reads_it(name):
    data = bytes.fromhex(VALID[name])
    assert flat(decode(data)) == by_another_decoder(data)
    if (last := name.split()[-1]).startswith("baf"):
        assert to_text(cid_of(data)) == last


@pytest.mark.parametrize("name", INVALID)
def test_an_invalid_case_is_refused(name):
    data = bytes.fromhex(INVALID[name])
    with pytest.raises(NotDagCbor):
        decode(data)
    with pytest.raises(NotDagCbor):
        dagcbor.decode(data, bytes_max=BYTES_MAX)


def test_what_outcry_signs_has_neither_floats_nor_other_hashes():
    refused = 0
    for data in map(bytes.fromhex, VALID.values()):
        value = decode(data)
        try:
            assert dagcbor.decode(data, bytes_max=BYTES_MAX) == value
            assert dagcbor.encode(value) == data
        except NotDagCbor:
            refused += 1
            assert b"\xfb" in data or b"\xd8\x2a" in data  # a float, or a link
    assert 0 < refused < len(VALID) / 2


@given(values, st.data())
def test_whatever_is_accepted_has_one_encoding(value, data):
    encoded = bytearray(cbor2.dumps(value))
    assert decode(bytes(encoded)) == value
    encoded[data.draw(st.integers(0, len(encoded) - 1))] ^= data.draw(st.integers(1, 255))
    with contextlib.suppress(NotDagCbor):
        decode(bytes(encoded))
        assert cbor2.dumps(cbor2.loads(bytes(encoded))) == encoded
