"""The check of proofs, with keys whose secrets are known, so that proofs need no circuit."""

import random

import pytest
from py_ecc import optimized_bn128 as peer

from outcry.primitives.bn254.curve import G1, G2
from outcry.primitives.bn254.field import ORDER, PRIME, from_word, to_word
from outcry.primitives.groth16 import INPUTS_MAX, check_key, compress, expand, verify
from tests.primitives.bn254.twist import root, strangers

ALPHA, BETA, GAMMA, DELTA = 2, 3, 5, 7
WEIGHTS = [11, 13, 17, 19]  # of the constant and three inputs
INPUTS = [ORDER - 1, 0, 2**200 + 12_345]
ODD = 1 << 255


def g1(exponent):
    return G1.multiply(G1.generator, exponent % ORDER)


def g2(exponent):
    return G2.multiply(G2.generator, exponent % ORDER)


def key_with(**changed):
    points = {"alpha": g1(ALPHA), "beta": g2(BETA), "gamma": g2(GAMMA), "delta": g2(DELTA)}
    points |= {f"weight_{place}": g1(weight) for place, weight in enumerate(WEIGHTS)}
    return b"".join((points | changed).values())


def weighted(inputs):
    return sum(weight * number for weight, number in zip(WEIGHTS, [1, *inputs], strict=True))


def points_for(inputs, a=23, b=29):
    c = (a * b - ALPHA * BETA - weighted(inputs) * GAMMA) * pow(DELTA, -1, ORDER)
    return g1(a) + g2(b) + g1(c)


@pytest.fixture(scope="module")
def key():
    return key_with()


@pytest.fixture(scope="module")
def proof():
    return compress(points_for(INPUTS))


@pytest.mark.parametrize("seed", range(16))
def test_a_right_proof_holds_and_keeps_its_points(key, seed):
    rng = random.Random(seed)
    inputs = [rng.randrange(ORDER) for _ in INPUTS]
    points = points_for(inputs, rng.randrange(ORDER), rng.randrange(ORDER))
    assert expand(compress(points)) == points
    assert verify(key, compress(points), inputs)


def test_a_proof_holds_if_its_inputs_sum_to_infinity(key):
    inputs = [-WEIGHTS[0] * pow(WEIGHTS[1], -1, ORDER) % ORDER, 0, 0]
    assert verify(key, compress(points_for(inputs)), inputs)


@pytest.mark.parametrize("place", range(len(INPUTS)))
@pytest.mark.parametrize("step", [1, 2**252, ORDER, -ORDER, 2**256])
def test_it_holds_for_no_other_input_nor_for_the_same_plus_the_order(key, proof, place, step):
    assert verify(key, proof, INPUTS)
    changed = [number + step * (at == place) for at, number in enumerate(INPUTS)]
    assert not verify(key, proof, changed)


def test_it_holds_for_no_other_number_of_inputs(key):
    proof = compress(points_for([5, 0, 0]))
    assert not verify(key, proof, [5, 0])
    assert not verify(key, proof, [5, 0, 0, 0])


def test_no_bit_of_a_proof_is_without_meaning(key, proof):
    number = from_word(proof)
    for bit in range(8 * len(proof)):
        if bit % 256 >= 248 or bit % 9 == 0:
            assert not verify(key, (number ^ 1 << bit).to_bytes(len(proof)), INPUTS)


@pytest.mark.parametrize("at", range(0, 128, 32))
def test_a_coordinate_plus_the_prime_is_no_second_way_to_write_it(key, proof, at):
    word = from_word(proof[at : at + 32])
    other = proof[:at] + to_word(word + PRIME) + proof[at + 32 :]
    assert (word + PRIME) & ODD == word & ODD
    assert not verify(key, other, INPUTS)
    with pytest.raises(ValueError, match="three points"):
        expand(other)


def test_any_bytes_are_a_wrong_proof_and_no_error(key, proof):
    rng = random.Random(0)
    noise = [b"".join(to_word(rng.randrange(PRIME)) for _ in range(4)) for _ in range(100)]
    for wrong in [b"", proof[:-1], proof + b"\0", bytes(128), b"\xff" * 128, *noise]:
        assert not verify(key, wrong, INPUTS)
        with pytest.raises(ValueError, match="three points"):
            expand(wrong)


@pytest.mark.parametrize("name", ["any", "small", "shifted"])
def test_b_must_be_in_its_group(proof, name):
    stranger = strangers()[name]
    with pytest.raises(ValueError, match="three points"):
        expand(proof[:32] + stranger[:64] + proof[96:])
    with pytest.raises(ValueError, match="three points"):
        compress(g1(1) + stranger + g1(1))


def test_an_x_without_a_point_is_refused(proof):
    assert pow(4**3 + 3, (PRIME - 1) // 2, PRIME) != 1
    assert root(peer.b2) is None
    for wrong in (to_word(4) + proof[32:], proof[:32] + bytes(64) + proof[96:]):
        with pytest.raises(ValueError, match="three points"):
            expand(wrong)


def test_only_three_finite_points_are_compressed():
    points = points_for(INPUTS)
    other_y = points[:62] + bytes([points[62] ^ 1]) + points[63:]
    for wrong in (points[:-1], bytes(64) + points[64:], points[:64] + bytes(192), other_y):
        with pytest.raises(ValueError, match="points of a proof"):
            compress(wrong)


def test_a_key_whose_gamma_is_its_delta_passes_nothing():
    """Under such a key C = -L cancels any inputs, and A = alpha, B = beta the rest."""
    forged = compress(g1(ALPHA) + g2(BETA) + g1(-weighted(INPUTS)))
    assert not verify(key_with(delta=g2(GAMMA)), forged, INPUTS)


@pytest.mark.parametrize(
    ("name", "exponent"), [("delta", GAMMA), ("delta", -GAMMA), ("beta", GAMMA), ("beta", -DELTA)]
)
def test_a_key_with_two_points_alike_is_refused(name, exponent):
    with pytest.raises(ValueError, match="anybody can forge"):
        check_key(key_with(**{name: g2(exponent)}), len(INPUTS))


def test_a_key_with_a_point_that_is_none_or_infinity_is_refused(key):
    check_key(key, len(INPUTS))
    wrong = [{name: G1.infinity} for name in ("alpha", "weight_0", "weight_3")]
    wrong += [{"weight_3": to_word(1) + to_word(3)}]
    for name in ("beta", "gamma", "delta"):
        wrong += [{name: G2.infinity}, {name: strangers()["shifted"]}]
    for changed in wrong:
        with pytest.raises(ValueError, match="infinity, or not in its group"):
            check_key(key_with(**changed), len(INPUTS))


def test_a_key_has_a_point_for_each_input(key):
    longest = key + g1(1) * (INPUTS_MAX + 1 - len(INPUTS))
    for wrong, inputs in [(key, 2), (key, 4), (b"", 0), (key[:448], -1), (longest, INPUTS_MAX + 1)]:
        with pytest.raises(ValueError, match="not a verifying key"):
            check_key(wrong, inputs)
