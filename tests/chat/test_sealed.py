"""Nodes take a sealed message if its room signed it and somebody worked for it, and see no more."""

from functools import cache

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.chat import faults
from outcry.chat.sealed import (
    LANES,
    PAYLOAD_SIZES,
    SEALED_BYTES_MAX,
    Sealed,
    _signed,
    admit_sealed,
    lane_of,
    sign_sealed,
)
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import cid_of

NETWORK = b"n" * 32
ROOM = SigningKey(b"r" * 32)


@cache
def wire() -> bytes:
    return sign_sealed(ROOM, NETWORK, bytes(512), 5, 10)


def signed_anew(**changes: object) -> bytes:
    """The message with other fields, by somebody who knows the room but does no work."""
    sealed = codec.decode(Sealed, wire(), bytes_max=SEALED_BYTES_MAX)
    changed = msgspec.structs.replace(sealed, **changes)
    return codec.encode(msgspec.structs.replace(changed, signature=ROOM.sign(_signed(changed))))


def test_a_sealed_message_is_admitted_as_it_was_signed():
    admitted = admit_sealed(wire(), NETWORK)
    sealed = admitted.sealed
    assert (sealed.room, sealed.time_ms, sealed.until_ms) == (ROOM.public, 5, 10)
    assert sealed.payload == bytes(512)
    assert admitted.cid == cid_of(admitted.block)
    assert dagcbor.decode(admitted.block, bytes_max=5_000)[2] == wire()


def test_the_longest_message_fits():
    sealed = Sealed(NETWORK, ROOM.public, 2**62, 2**62, bytes(PAYLOAD_SIZES[-1]), 2**62, bytes(64))
    assert len(codec.encode(sealed)) == 3_238


@pytest.mark.parametrize("size", [0, 1, 511, 513, 4_000])
def test_only_common_sizes_pass(size):
    with pytest.raises(faults.MalformedMessage):
        sign_sealed(ROOM, NETWORK, bytes(size), 5)


def test_a_message_that_ends_before_it_begins_is_refused():
    with pytest.raises(faults.MalformedMessage):
        admit_sealed(signed_anew(until_ms=5), NETWORK)


@pytest.mark.parametrize("changes", [{"time_ms": 6}, {"until_ms": 0}, {"payload": bytes(1_024)}])
def test_work_for_one_message_pays_for_no_other(changes):
    with pytest.raises(faults.BadStamp):
        admit_sealed(signed_anew(**changes), NETWORK)


def test_only_who_knows_the_room_writes_there():
    sealed = codec.decode(Sealed, wire(), bytes_max=SEALED_BYTES_MAX)
    with pytest.raises(faults.BadSignature):
        admit_sealed(codec.encode(msgspec.structs.replace(sealed, stamp=1)), NETWORK)


def test_a_message_of_another_network_is_refused():
    with pytest.raises(faults.WrongNetwork):
        admit_sealed(wire(), b"m" * 32)
    with pytest.raises(faults.MessageTooLong):
        admit_sealed(bytes(SEALED_BYTES_MAX + 1), NETWORK)


@given(st.data())
def test_a_cut_or_changed_message_is_never_admitted(data):
    changed = bytearray(wire())
    if data.draw(st.booleans()):
        changed = changed[: data.draw(st.integers(0, len(changed) - 1))]
    else:
        changed[data.draw(st.integers(0, len(changed) - 1))] ^= data.draw(st.integers(1, 255))
    with pytest.raises(faults.ChatFault):
        admit_sealed(bytes(changed), NETWORK)


def test_rooms_spread_over_all_lanes():
    rooms = [SigningKey(bytes([number]) * 32).public for number in range(256)]
    assert {lane_of(room) for room in rooms} == set(LANES)
