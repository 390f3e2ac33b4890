"""A node can keep messages back, but neither change one nor make one up."""

from typing import get_args

import pytest

from outcry import talk
from outcry.chat import Body, Say, admit_message
from outcry.client import ForgedMessage
from outcry.client.talk import Signed, read_talk, room_name, room_path, sign_talk
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.cid import cid_of, to_text

NETWORK = b"n" * 32
ROOM = "BTC-USD"
HEAD = to_text(cid_of(b"before"))


def signed(room: str = ROOM) -> Signed:
    wire = sign_talk(SigningKey(b"k" * 32), b"a" * 20, NETWORK, room, [HEAD], Say("hello"), 60)
    return Signed(to_text(admit_message(wire, NETWORK).cid), "0x" + wire.hex())


def test_a_message_reads_as_it_was_signed():
    shown = signed()
    [read] = read_talk([shown], ROOM, NETWORK, "node")
    assert (read.cid, read.room, read.account) == (shown.cid, ROOM, "0x" + "61" * 20)
    assert (read.text, read.heads, read.until_ms) == ("hello", [HEAD], read.time_ms + 60_000)


def test_what_was_pasted_from_a_spreadsheet_is_said_in_its_columns():
    wire = sign_talk(SigningKey(b"k" * 32), b"a" * 20, NETWORK, ROOM, [], Say("a\tb\r\nc\td"))
    [read] = read_talk(
        [Signed(to_text(admit_message(wire, NETWORK).cid), "0x" + wire.hex())], ROOM, NETWORK, ""
    )
    assert read.text == "a       b\nc       d"


@pytest.mark.parametrize("forge", ["cid", "bytes", "room", "nonsense"])
def test_whatever_a_node_changes_is_noticed(forge: str):
    shown = signed()
    changed = {
        "cid": Signed(HEAD, shown.signed),
        "bytes": Signed(shown.cid, shown.signed.replace(b"hello".hex(), b"hallo".hex())),
        "room": signed("ETH-USD"),
        "nonsense": Signed(shown.cid, "0xyz"),
    }
    with pytest.raises(ForgedMessage, match="another node"):
        read_talk([changed[forge]], ROOM, NETWORK, "node")


def test_rooms_are_called_as_nodes_call_them():
    assert room_name("btc-usd") == "BTC-USD"
    assert room_name("#Lounge") == "#lounge"
    assert room_path("#lounge") == "/v1/chat/%23lounge"


def test_traders_find_whatever_can_be_said_in_one_place():
    assert {vars(talk).get(body.__name__) for body in get_args(Body)} == set(get_args(Body))
