"""Every published case of DAG-PB is decided rightly, and written back to the byte."""

import json
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.ipfs import dagpb
from outcry.primitives.ipfs.cid import DAG_PB, cid_of, to_text
from outcry.primitives.ipfs.dagpb import Node, NodeLink, NotDagPb

FIXTURES = json.loads(Path(__file__).parents[1].joinpath("ipld_fixtures.json").read_text())
VALID = FIXTURES["valid"]["dag-pb"]
INVALID = FIXTURES["invalid"]["dag-pb"]
HASH = cid_of(b"x")
LINK = b"\x0a\x24" + HASH
nodes = st.builds(
    Node,
    st.lists(
        st.builds(
            NodeLink,
            st.binary(max_size=9).map(cid_of),
            st.none() | st.text(max_size=9),
            st.none() | st.integers(0, 2**64 - 1),
        ),
        max_size=5,
    ).map(tuple),
    st.none() | st.binary(max_size=20),
)


@pytest.mark.parametrize("name", VALID)
def test_a_valid_case_is_read_and_written_back(name):
    data = bytes.fromhex(VALID[name])
    assert dagpb.encode(dagpb.decode(data)) == data
    assert to_text(cid_of(data, DAG_PB)) == name.split()[-1]


@pytest.mark.parametrize("name", INVALID)
def test_an_invalid_case_is_refused(name):
    with pytest.raises(NotDagPb):
        dagpb.decode(bytes.fromhex(INVALID[name]))


@given(nodes)
def test_nodes_survive(node):
    assert dagpb.decode(dagpb.encode(node)) == node


def test_data_may_come_before_the_links():
    link = b"\x12" + bytes([len(LINK)]) + LINK
    assert dagpb.decode(b"\x0a\x01a" + link) == dagpb.decode(link + b"\x0a\x01a")


@pytest.mark.parametrize(
    "data",
    [
        b"\x0a\x01a\x0a\x01a",  # data twice
        b"\x0a\x05a",  # data that ends early
        b"\x08\x01",  # data that is a number
        b"\x1a\x01a",  # an unknown field
        b"\x0d\x01\x01\x01\x01",  # a fixed number
        b"\x0a\x81\x00a",  # a length in two bytes
        b"\x12\x28\x12\x00" + LINK,  # a name before the hash
        b"\x12\x2a" + LINK + b"\x12\x00\x12\x00",  # two names
        b"\x12\x28" + LINK + b"\x12\x01",  # a name that ends early
        b"\x12\x29" + LINK + b"\x12\x01\xff",  # a name that is not UTF-8
        b"\x12\x28" + LINK + b"\x20\x01",  # an unknown field of a link
    ],
)
def test_anything_else_is_refused(data):
    with pytest.raises(NotDagPb):
        dagpb.decode(data)


@given(st.binary(max_size=80))
def test_garbage_is_refused_with_the_one_fault(data):
    try:
        dagpb.decode(data)
    except NotDagPb:
        return
