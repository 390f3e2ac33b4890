"""The embedded chain's fast precompiles against py-evm's own, on good and on bad inputs."""

from types import SimpleNamespace

import pytest
from eth.exceptions import VMError
from eth.vm.forks.prague.computation import PRAGUE_PRECOMPILES, PragueComputation
from py_arkworks_bls12381 import G1Point, G2Point

from outcry.primitives import bls
from outcry.settlement.embedded.bls_precompiles import PRECOMPILES
from outcry.settlement.embedded.chain import EmbeddedChain

MODULUS = (
    0x1A0111EA397FE69A_4B1BA7B6434BACD7_64774B84F38512BF << 192
    | 0x6730D2A0F6B0F624_1EABFFFEB153FFFF_B9FEFFFFFFFFAAAB
)
ADD_G1, ADD_G2, PAIRING, MAP_G2 = (bytes(19) + bytes([place]) for place in (11, 13, 15, 17))

key = bls.AnchorKey(bytes(range(32)))
other_key = bls.AnchorKey(bytes(range(1, 33)))
G1, G1_OTHER = bls.evm_public(key.public), bls.evm_public(other_key.public)
G2, G2_OTHER = (bls.evm_signature(one.sign(b"message")) for one in (key, other_key))
HASHED = bls.evm_signature(
    bytes(G2Point.hash_to_curve(b"message", bls._SUITE).to_compressed_bytes())
)
NEGATIVE = bls.evm_public(bytes((-G1Point()).to_compressed_bytes()))


def number(value):
    return value.to_bytes(64, "big")


def negated(point):
    """The point's opposite, for points with coordinates in the base field."""
    return point[:64] + number(MODULUS - int.from_bytes(point[64:], "big"))


def outside_the_subgroup():
    """The point of order three (0, 2): on the curve, but of no use in a pairing."""
    return number(0) + number(2)


GOOD = {
    "a sum": (ADD_G1, G1 + G1_OTHER),
    "a doubling": (ADD_G1, G1 + G1),
    "a sum with the identity": (ADD_G1, G1 + bytes(128)),
    "a sum that is the identity": (ADD_G1, G1 + negated(G1)),
    "a sum outside the subgroup": (ADD_G1, G1 + outside_the_subgroup()),
    "a doubling outside the subgroup": (ADD_G1, 2 * outside_the_subgroup()),
    "a sum on the twist": (ADD_G2, G2 + G2_OTHER),
    "a doubling on the twist": (ADD_G2, G2 + G2),
    "the identity on the twist": (ADD_G2, bytes(512)),
    "a map": (MAP_G2, number(5) + number(MODULUS - 1)),
    "a map of zero": (MAP_G2, bytes(128)),
    "a signature": (PAIRING, G1 + HASHED + NEGATIVE + G2),
    "another's signature": (PAIRING, G1 + HASHED + NEGATIVE + G2_OTHER),
    "a pairing with the identity": (PAIRING, bytes(128) + G2),
}
BAD = {
    "no bytes": (ADD_G1, b""),
    "a byte too many": (ADD_G1, G1 + G1 + b"\0"),
    "a point that is none": (ADD_G1, G1 + G1[:-1] + b"\0"),
    "a coordinate beyond the modulus": (
        ADD_G1,
        G1 + number(int.from_bytes(G1[:64], "big") + MODULUS) + G1[64:],
    ),
    "padding that is none": (ADD_G1, G1 + b"\1" + G1[1:]),
    "half a point on the twist": (ADD_G2, G2 + G2[:128]),
    "a point of the twist that is none": (ADD_G2, G2 + G2[:-1] + b"\0"),
    "a map of the modulus": (MAP_G2, number(5) + number(MODULUS)),
    "a map of a single element": (MAP_G2, number(5)),
    "a pairing of nothing": (PAIRING, b""),
    "a pairing of half a pair": (PAIRING, G1),
    "a pairing outside the subgroup": (PAIRING, outside_the_subgroup() + G2),
}


def run(precompile, data):
    """The gas asked for, and the output, None when refused."""
    spent = []
    computation = SimpleNamespace(
        msg=SimpleNamespace(data=data),
        consume_gas=lambda gas, reason: spent.append(gas),  # noqa: ARG005
        output=None,
    )
    try:
        precompile(computation)
    except VMError:
        return spent, None
    return spent, computation.output


@pytest.mark.parametrize("name", GOOD)
@pytest.mark.exhaustive
def test_good_inputs_have_the_same_answer_and_price(name):
    address, data = GOOD[name]
    expected = run(PRAGUE_PRECOMPILES[address], data)
    assert expected[1] is not None
    assert run(PRECOMPILES[address], data) == expected


@pytest.mark.parametrize("name", BAD)
def test_bad_inputs_are_refused_at_the_same_price(name):
    address, data = BAD[name]
    assert run(PRAGUE_PRECOMPILES[address], data)[1] is None
    assert run(PRECOMPILES[address], data) == run(PRAGUE_PRECOMPILES[address], data)


def test_other_users_of_py_evm_in_the_process_keep_its_own_precompiles(tmp_path):
    EmbeddedChain(tmp_path, 31_337).close()
    assert PragueComputation.get_precompiles() == PRAGUE_PRECOMPILES
