"""What a sender seals reaches its validators whole, or they notice."""

from dataclasses import replace
from hashlib import sha256

import msgspec
import pytest

from outcry.primitives import codec, sealing
from outcry.primitives.codec import Malformed
from outcry.primitives.sealing.sealed import commit
from outcry.primitives.sealing.shamir import SHARE_BYTES
from tests.primitives.sealing.world import (
    CONTEXT,
    GROUP,
    PRIVATE,
    PUBLIC,
    boxes,
    make_group,
    seeded,
)

SEALED = sealing.seal(b"buy 3", CONTEXT, GROUP, seeded())
ENCODED = codec.encode(SEALED)


def test_every_validator_finds_its_own_shares():
    sealing.check_shape(SEALED, GROUP)
    found = boxes(SEALED, GROUP)
    assert set(found) == {0, 2, 4, 5}
    assert all(sealing.check_shares(SEALED, CONTEXT, GROUP, *item) for item in found.items())


def test_a_validator_without_shares_has_nothing_to_check():
    assert sealing.open_box(SEALED, CONTEXT, GROUP, 3, PRIVATE[3]) == b""
    assert not sealing.check_shares(SEALED, CONTEXT, GROUP, 3, b"")


def test_shares_of_another_place_are_refused():
    found = boxes(SEALED, GROUP)
    assert not sealing.check_shares(SEALED, CONTEXT, GROUP, 0, found[2])


def test_shares_are_refused_under_another_context():
    assert not sealing.check_shares(SEALED, b"d" * 32, GROUP, 0, boxes(SEALED, GROUP)[0])


def test_shares_of_another_length_are_refused_even_if_committed_to():
    longer = bytes(SHARE_BYTES * (GROUP.allocation.shares[0] + 1))
    commitments = commit([(0, longer)], CONTEXT) + SEALED.commitments[32:]
    sealed = msgspec.structs.replace(SEALED, commitments=commitments)
    assert not sealing.check_shares(sealed, CONTEXT, GROUP, 0, longer)


def test_copied_under_another_context_no_box_opens():
    for place in GROUP.allocation.holders:
        with pytest.raises(sealing.BadBox):
            sealing.open_box(SEALED, b"d" * 32, GROUP, place, PRIVATE[place])


def test_a_box_is_closed_to_other_validators():
    with pytest.raises(sealing.BadBox, match="place 0"):
        sealing.open_box(SEALED, CONTEXT, GROUP, 0, PRIVATE[2])


def test_places_of_the_same_key_are_encrypted_differently():
    twins = replace(make_group([1, 1]), keys=(PUBLIC[0], PUBLIC[0]))
    sealed = sealing.seal(b"", CONTEXT, twins)
    shares = [sealing.open_box(sealed, CONTEXT, twins, place, PRIVATE[0]) for place in (0, 1)]
    pads = [
        int.from_bytes(share, "big") ^ int.from_bytes(sealed.boxes[16 * place :][:16], "big")
        for place, share in enumerate(shares)
    ]
    assert pads[0] != pads[1]


def test_a_box_does_not_open_at_another_place_of_the_same_key():
    twins = replace(make_group([1, 1]), keys=(PUBLIC[0], PUBLIC[0]))
    sealed = sealing.seal(b"", CONTEXT, twins)
    moved = msgspec.structs.replace(
        sealed,
        commitments=sealed.commitments[32:] + sealed.commitments[:32],
        boxes=sealed.boxes[16:] + sealed.boxes[:16],
    )
    with pytest.raises(sealing.BadBox):
        sealing.open_box(moved, CONTEXT, twins, 0, PRIVATE[0])


def is_noticed(bit: int) -> bool:
    flipped = bytearray(ENCODED)
    flipped[bit // 8] ^= 1 << bit % 8
    try:
        sealed = codec.decode(sealing.Sealed, bytes(flipped), bytes_max=len(ENCODED))
        sealing.check_shape(sealed, GROUP)
        return sealing.open_sealed(sealed, CONTEXT, GROUP, boxes(sealed, GROUP)).plain is None
    except (Malformed, sealing.BadSeal, sealing.BadBox):
        return True


@pytest.mark.long
def test_every_flipped_bit_is_noticed():
    assert [bit for bit in range(8 * len(ENCODED)) if not is_noticed(bit)] == []


@pytest.mark.parametrize("field", ["commitments", "boxes", "cipher"])
def test_a_field_of_another_length_is_refused(field):
    longer = msgspec.structs.replace(SEALED, **{field: getattr(SEALED, field) + b"\0"})
    with pytest.raises(sealing.BadSeal, match="epoch 7"):
        sealing.check_shape(longer, GROUP)


@pytest.mark.parametrize(
    ("size", "padded"),
    [(0, 256), (254, 256), (255, 1024), (1022, 1024), (1023, 4096), (4094, 4096)],
)
def test_a_length_shows_only_its_class(size, padded):
    assert len(sealing.seal(bytes(size), CONTEXT, GROUP).cipher) == padded + 16


def test_a_payload_beyond_the_longest_padding_is_refused():
    with pytest.raises(sealing.TooLongToSeal, match="4095 bytes, and at most 4094"):
        sealing.seal(bytes(4095), CONTEXT, GROUP)


def test_a_validator_with_a_key_of_small_order_stops_nobody_from_sealing():
    weak = replace(GROUP, keys=(bytes(32), *GROUP.keys[1:]))
    sealed = sealing.seal(b"buy 3", CONTEXT, weak)
    assert (
        sealing.open_sealed(sealed, CONTEXT, weak, boxes(sealed, weak, [2, 4, 5])).plain == b"buy 3"
    )


def test_an_ephemeral_key_of_small_order_is_a_bad_box():
    with pytest.raises(sealing.BadBox):
        boxes(msgspec.structs.replace(SEALED, ephemeral=bytes(32)), GROUP)


def test_a_random_number_outside_the_field_is_drawn_again():
    draws = iter([b"e" * 32, b"\xff" * 16, b"k" * 16])
    sealed = sealing.seal(b"", CONTEXT, GROUP, lambda _size: next(draws))
    assert sealing.open_sealed(sealed, CONTEXT, GROUP, boxes(sealed, GROUP)).proof == b"k" * 16


def test_five_validators_add_at_most_300_bytes():
    sealed = sealing.seal(bytes(254), CONTEXT, make_group([1] * 5))
    assert len(codec.encode(sealed)) - 254 <= 300


def test_the_bytes_of_a_seal_never_change():
    sealed = sealing.seal(b"buy 3", CONTEXT, GROUP, lambda size: b"r" * size)
    assert sha256(codec.encode(sealed)).hexdigest() == (
        "de2d9d879f44c0c03c6dc9c03cf9bca298236a4484304d53dc6968a1e2441d9e"
    )
