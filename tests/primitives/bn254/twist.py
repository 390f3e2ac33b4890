"""Points of G2's curve that are outside the group, made with py_ecc."""

from functools import cache
from itertools import count

from py_ecc import optimized_bn128 as peer

from outcry.primitives.bn254.field import ORDER, PRIME, to_word

COFACTOR = 2 * PRIME - ORDER
SMALL_ORDER = 10_069  # the least prime in the cofactor


def written(point):
    """A point of py_ecc as the EVM has it."""
    return b"".join(to_word(part) for field in peer.normalize(point) for part in field.coeffs[::-1])


def root(square):
    """A square root in the quadratic extension, or None."""
    power = square ** ((PRIME - 3) // 4)
    first, sign = power * square, power * power * square
    one = peer.FQ2.one()
    found = first * (peer.FQ2([0, 1]) if sign == -one else (one + sign) ** ((PRIME - 1) // 2))
    return found if found * found == square else None


@cache
def strangers():
    """By name: any point of the curve, one of small order, and its sum with the generator."""
    for x in (peer.FQ2([number, 1]) for number in count()):
        if (y := root(x**3 + peer.b2)) is not None:
            break
    some = (x, y, peer.FQ2.one())
    small = peer.multiply(some, ORDER * COFACTOR // SMALL_ORDER)
    assert not peer.is_inf(small)
    points = {"any": some, "small": small, "shifted": peer.add(small, peer.G2)}
    return {name: written(point) for name, point in points.items()}
