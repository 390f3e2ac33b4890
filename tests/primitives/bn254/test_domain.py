"""Transforms against polynomials computed as at school."""

from random import Random

import pytest

from outcry.primitives.bn254.domain import DOMAIN_POINTS_MAX, Domain
from outcry.primitives.bn254.field import ORDER, pack_scalars, unpack_scalars


def values_of(coefficients, domain):
    places = [pow(domain.root, row, ORDER) for row in range(domain.size)]
    return pack_scalars(
        sum(c * pow(place, i, ORDER) for i, c in enumerate(coefficients)) % ORDER
        for place in places
    )


def test_the_largest_root_is_the_one_that_snarkjs_and_gnark_use():
    root = Domain(DOMAIN_POINTS_MAX).root
    assert root == 19103219067921713944291392827692070036145651957329286315305642004821462161904
    assert pow(root, DOMAIN_POINTS_MAX // 2, ORDER) == ORDER - 1


def test_a_domain_is_the_least_power_of_two_with_room():
    assert [Domain.covering(rows).size for rows in (0, 1, 2, 3, 4, 5, 16)] == [2, 2, 2, 4, 4, 8, 16]
    for size in (0, 1, 6, 2 * DOMAIN_POINTS_MAX):
        with pytest.raises(ValueError, match="no domain"):
            Domain(size)


@pytest.mark.parametrize("size", [2, 4, 32])
def test_coefficients_and_quotient_follow_from_values(size):
    chance, domain = Random(size), Domain(size)
    a, b = ([chance.randrange(ORDER) for _ in range(size)] for _ in "ab")
    product = [0] * (2 * size - 1)
    for i, x in enumerate(a):
        for k, y in enumerate(b):
            product[i + k] = (product[i + k] + x * y) % ORDER
    assert unpack_scalars(domain.interpolate(values_of(a, domain))) == a
    quotient = domain.quotient(values_of(a, domain), values_of(b, domain))
    assert unpack_scalars(quotient) == product[size:]


def test_missing_values_are_zero_and_more_are_refused():
    domain = Domain(4)
    assert domain.interpolate(pack_scalars([7])) == domain.interpolate(pack_scalars([7, 0, 0, 0]))
    for wrong in (pack_scalars([1] * 5), b"\1"):
        with pytest.raises(ValueError, match="values"):
            domain.interpolate(wrong)
