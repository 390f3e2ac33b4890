"""Blocks of messages are the DAG-CBOR that every IPFS tool reads."""

from hypothesis import given
from hypothesis import strategies as st

from outcry.chat._block import unwrap, wrap
from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import cid_of

DOMAIN = "outcry/chat/2"
HEADS = [cid_of(bytes([number])) for number in range(8)]


@given(st.integers(0, 8), st.integers(24, 4_096))
def test_a_block_is_what_the_general_encoder_makes_and_gives_its_wire_back(heads, size):
    wire = bytes(size)
    block = wrap(DOMAIN, HEADS[:heads], wire)
    assert block == dagcbor.encode([DOMAIN, [dagcbor.Link(head) for head in HEADS[:heads]], wire])
    assert unwrap(DOMAIN, block) == wire
