"""The pairing is bilinear, not trivial, and takes only points of its groups."""

import random
from math import gcd

import pytest

from outcry.primitives.bn254.curve import G1, G2
from outcry.primitives.bn254.field import ORDER, PRIME, to_word
from outcry.primitives.bn254.pairing import in_g2, product_is_one
from tests.primitives.bn254.twist import COFACTOR, strangers

U = 4965661367192848881


def pair(first, second):
    return G1.multiply(G1.generator, first % ORDER), G2.multiply(G2.generator, second % ORDER)


@pytest.mark.parametrize("seed", range(8))
def test_a_product_is_one_exactly_if_its_exponents_cancel(seed):
    rng = random.Random(seed)
    exponents = [(rng.randrange(ORDER), rng.randrange(ORDER)) for _ in range(seed + 1)]
    total = sum(first * second for first, second in exponents)
    pairs = [pair(*each) for each in exponents]
    assert product_is_one([*pairs, pair(-total, 1)])
    assert product_is_one([pair(1, -total), *pairs])
    assert not product_is_one([*pairs, pair(1 - total, 1)])
    assert not product_is_one(pairs)


def test_infinity_and_no_pair_count_as_one():
    assert product_is_one([])
    assert product_is_one([pair(0, 5), pair(5, 0), pair(0, 0)])
    assert not product_is_one([pair(0, 5), pair(1, 1), pair(5, 0)])


@pytest.mark.parametrize("name", ["any", "small", "shifted"])
def test_a_point_of_the_curve_outside_g2_is_refused(name):
    stranger = strangers()[name]
    assert G2.on_curve(stranger)
    assert not in_g2(G2.generator + stranger)
    for first in (G1.generator, G1.infinity):
        with pytest.raises(ValueError, match="not in its group"):
            product_is_one([(first, stranger)])


def test_the_test_for_g2_passes_no_other_point_of_the_curve():
    """Its map is a + b psi, as psi^2 = trace psi - p; the orders in its kernel divide its norm."""
    trace = PRIME + 1 - ORDER
    a = 1 + U - U * PRIME + 2 * U * trace * PRIME
    b = U + U * trace - 2 * U * (trace**2 - PRIME)
    norm = a * a + a * b * trace + b * b * PRIME
    assert trace == 6 * U * U + 1
    assert (norm % ORDER, gcd(norm, COFACTOR)) == (0, 1)


def test_multiples_of_the_generator_are_in_g2():
    assert in_g2(G2.multiples(G2.generator, [0, 1, 2, U, U + 1, ORDER - 1]))
    assert not in_g2(G2.generator[:-1])


@pytest.mark.parametrize(
    "wrong",
    [
        (to_word(1) + to_word(3), G2.generator),
        (to_word(1 + PRIME) + to_word(2), G2.generator),
        (to_word(1) + to_word(0), G2.generator),
        (G1.generator, G2.generator[:-1] + b"\0"),
        (G2.generator, G1.generator),
        (G1.generator, b""),
    ],
    ids=["off the curve", "beyond the prime", "y is 0", "off the twist", "swapped", "short"],
)
def test_what_is_no_point_is_refused(wrong):
    with pytest.raises(ValueError):
        product_is_one([pair(1, 1), wrong])
