"""G1 and G2 against py_ecc, and against what the EVM's precompiles are known to give."""

from random import Random

import pytest
from py_ecc import optimized_bn128 as peer

from outcry.primitives.bn254.curve import G1, G2, Bases
from outcry.primitives.bn254.field import ORDER, PRIME, from_word, pack_scalars, to_word
from tests.primitives.bn254 import twist
from tests.primitives.bn254.fuzzing import LAMBDA

EDGES = [0, 1, 2, -1, ORDER, ORDER + 1, 2**127, 2**128 - 1, LAMBDA, -LAMBDA, ORDER // 2, 2**256 - 1]

both = pytest.mark.parametrize("group", [G1, G2], ids=lambda group: group.name)


def by_peer(group, scalar):
    point = peer.multiply(peer.G1 if group is G1 else peer.G2, scalar % ORDER)
    if peer.is_inf(point):
        return group.infinity
    if group is G2:
        return twist.written(point)
    return b"".join(to_word(coordinate.n) for coordinate in peer.normalize(point))


def test_the_published_vectors_of_the_precompiles_are_met():
    """go-ethereum's "chfast1" for addition and for multiplication."""
    p = bytes.fromhex(
        "18b18acfb4c2c30276db5411368e7185b311dd124691610c5d3b74034e093dc9"
        "063c909c4720840cb5134cb9f59fa749755796819658d32efc0d288198f37266"
    )
    q = bytes.fromhex(
        "07c2b7f58a84bd6145f00c9c2bc0bb1a187f20ff2c92963a88019e7c6a014eed"
        "06614e20c147e940f2d70da3f74c9a17df361706a4485c742bd6788478fa17d7"
    )
    assert G1.add(p, q).hex() == (
        "2243525c5efd4b9c3d3c45ac0ca3fe4dd85e830a4ce6b65fa1eeaee202839703"
        "301d1d33be6da8e509df21cc35964723180eed7532537db9ae5e7d48f195c915"
    )
    p = bytes.fromhex(
        "2bd3e6d0f3b142924f5ca7b49ce5b9d54c4703d7ae5648e61d02268b1a0a9fb7"
        "21611ce0a6af85915e2f1d70300909ce2e49dfad4a4619c8390cae66cefdb204"
    )
    assert G1.multiply(p, 0x11138CE750FA15C2).hex() == (
        "070a8d6a982153cae4be29d434e8faef8a47b274a053f5a4ee2a6c9c13c31e5c"
        "031b8ce914eba3a9ffb989f9cdd5b0f01943074bf4f0f315690ec3cec6981afc"
    )


@both
@pytest.mark.long
def test_every_way_to_multiply_gives_what_py_ecc_does(group):
    scalars = [*EDGES, Random(1).randrange(ORDER)]
    expected = b"".join(by_peer(group, scalar) for scalar in scalars)
    assert b"".join(group.multiply(group.generator, scalar) for scalar in scalars) == expected
    assert group.multiples(group.generator, scalars) == expected
    assert group.multiply_each(group.generator * 3 * len(scalars), 3 * scalars) == 3 * expected
    assert group.sum_of_products(expected, scalars) == by_peer(group, sum(k * k for k in scalars))


@both
def test_equal_opposite_and_infinite_points_add_up(group):
    one, nothing = group.generator, group.infinity
    assert group.add(one, one) == by_peer(group, 2)
    assert group.add(one, group.negate(one)) == group.add() == group.negate(nothing) == nothing
    assert group.add(nothing, one) == group.add(one, nothing) == one
    assert group.multiples(nothing, [0, 5]) == 2 * nothing


@both
@pytest.mark.parametrize("shares", [1, 3])
def test_a_sum_larger_than_the_cache_is_right_also_in_one_bucket(group, shares):
    chance = Random(2)
    logs = [chance.randrange(ORDER) for _ in range(90)]
    bases = Bases(group, group.multiples(group.generator, logs) * 100)
    for factors in ([1] * 9_000, [chance.getrandbits(20) for _ in range(9_000)]):
        parts = [bases.sum_of_products(pack_scalars(factors), i, shares) for i in range(shares)]
        total = sum(log * factor for log, factor in zip(logs * 100, factors, strict=True))
        assert group.add(*parts) == group.multiply(group.generator, total)


@pytest.mark.long
def test_a_sum_with_the_widest_digits_is_right_at_their_edges():
    scalars = [*EDGES, 2**15, -(2**15), 2**31 - 2**15, *Random(3).sample(range(2**62), 9)]
    points, idle = G1.multiples(G1.generator, scalars), 100_000
    found = G1.sum_of_products(points + G1.generator * idle, scalars + [0] * idle)
    assert found == G1.multiply(G1.generator, sum(k * k for k in scalars))


@both
def test_what_is_no_point_is_refused_everywhere(group):
    one, half = group.generator, group.point_bytes // 2
    beyond = [
        one[:at] + to_word(from_word(one[at : at + 32]) + PRIME) + one[at + 32 :]
        for at in range(0, len(one), 32)
    ]
    off_curve = [one[:half] + bytes(half), bytes(half) + one[half:], one[half:] + one[:half]]
    for wrong in (*beyond, *off_curve, to_word(PRIME) * (len(one) // 32), one[:-1], one + b"\0"):
        assert not group.on_curve(one + wrong)
        for use in (group.multiply_each, group.multiples, group.sum_of_products):
            with pytest.raises(ValueError, match="point"):
                use(wrong, [1])


def test_each_point_needs_one_scalar():
    for use in (G1.multiply_each, G1.sum_of_products):
        for scalars in ([], [1, 2]):
            with pytest.raises(ValueError, match="points"):
                use(G1.generator, scalars)
    with pytest.raises(ValueError, match="share"):
        Bases(G1, G1.generator).sum_of_products(pack_scalars([1]), 0, 0)


def test_python_rounds_as_before_after_a_batch():
    G1.multiples(G1.generator, range(300, 340))
    tiny = float("1e-30")
    assert 1.0 - tiny == 1.0
