"""CIDs of both versions name the same blocks, and nothing else is one."""

import base58
import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.ipfs.cid import DAG_PB, cid_of, from_text, is_cid, matches, read_cid, to_text

# The empty directory, as every IPFS tool names it.
EMPTY_DIRECTORY = b"\x0a\x02\x08\x01"
VERSION_0 = "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn"
VERSION_1 = "bafybeiczsscdsbs7ffqz55asqdf3smv6klcw3gofszvwlyarci47bgf354"


def test_both_texts_of_a_cid_name_the_same_block():
    assert from_text(VERSION_0) == from_text(VERSION_1) == cid_of(EMPTY_DIRECTORY, DAG_PB)
    assert to_text(from_text(VERSION_0)) == VERSION_1
    assert matches(from_text(VERSION_0), EMPTY_DIRECTORY)


@pytest.mark.parametrize(
    "text", ["Qm" + "1" * 44, "Qm" + "0" * 44, VERSION_0[:-1], VERSION_0 + "1"]
)
def test_a_text_that_only_begins_like_version_0_is_none(text):
    with pytest.raises(ValueError):
        from_text(text)


@given(st.binary(max_size=60))
def test_version_0_becomes_version_1(data):
    written = base58.b58decode(VERSION_0)[:2] + cid_of(data)[4:]
    assert read_cid(written) == cid_of(data, DAG_PB)
    assert is_cid(read_cid(written))


@pytest.mark.parametrize(
    "cid",
    [
        "",
        "00",
        "0171",
        "01711220" + "00" * 31,
        "01711220" + "00" * 33,
        "02711220" + "00" * 32,
        "01f1001220" + "00" * 32,
        "01711b41" + "00" * 65,
        "1220" + "00" * 31,
    ],
)
def test_other_bytes_are_no_cid(cid):
    with pytest.raises(ValueError):
        read_cid(bytes.fromhex(cid))


def test_a_cid_of_another_hash_is_left_as_it_is():
    keccak = bytes.fromhex("01711b20") + bytes(32)
    assert read_cid(keccak) == keccak
    assert not is_cid(keccak)
