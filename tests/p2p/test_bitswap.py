"""Bitswap's messages, against the protobuf classes that libp2p has generated."""

from hypothesis import given
from hypothesis import strategies as st
from libp2p.bitswap.pb.bitswap_pb2 import Message as Generated

from outcry.p2p._bitswap import Message, Want, decode, encode, prefix_of
from outcry.primitives.ipfs import varint
from outcry.primitives.ipfs.cid import DAG_PB, cid_of

CIDS = st.binary(min_size=1, max_size=128)
WANTS = st.builds(Want, CIDS, st.booleans(), st.booleans(), st.booleans())
MESSAGES = st.builds(
    Message,
    st.lists(WANTS, max_size=5),
    st.lists(st.tuples(st.binary(max_size=9), st.binary(max_size=300)), max_size=5),
    st.lists(CIDS, max_size=5),
    st.lists(CIDS, max_size=5),
)


def unframed(frame):
    size, start = varint.decode(frame, 0)
    assert size == len(frame) - start
    return frame[start:]


@given(MESSAGES)
def test_what_is_written_is_read_alike_by_both(message):
    body = unframed(encode(message))
    assert decode(body) == message
    other = Generated.FromString(body)
    assert [
        Want(entry.block, entry.cancel, entry.wantType == 1, entry.sendDontHave)
        for entry in other.wantlist.entries
    ] == message.wants
    assert [(block.prefix, block.data) for block in other.payload] == message.blocks
    assert [item.cid for item in other.blockPresences if item.type == 0] == message.present
    assert [item.cid for item in other.blockPresences if item.type == 1] == message.absent


@given(MESSAGES)
def test_what_others_write_is_read(message):
    other = Generated(pendingBytes=7)
    for want in message.wants:
        entry = other.wantlist.entries.add(block=want.cid, priority=2**31 - 1, cancel=want.cancel)
        entry.wantType, entry.sendDontHave = int(want.only_whether), want.say_if_not
    for prefix, data in message.blocks:
        other.payload.add(prefix=prefix, data=data)
    for cid in message.present:
        other.blockPresences.add(cid=cid, type=0)
    for cid in message.absent:
        other.blockPresences.add(cid=cid, type=1)
    assert decode(other.SerializeToString()) == message


def test_a_block_says_of_its_cid_all_but_the_digest():
    cid = cid_of(b"", DAG_PB)
    assert prefix_of(cid) == cid[:4]
    assert prefix_of(cid[2:]) == b"\x00\x70\x12\x20"
