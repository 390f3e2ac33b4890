"""Seeded work for all of the kernel, with answers known beforehand.

    python -m tests.primitives.bn254.fuzzing SEED [ROUNDS] [LIBRARY]

It prints a digest of all results, which is the same in each flavour. Points are known multiples of
a generator, and often equal, opposite or infinite; numbers lie at the edges of limbs and digits.
"""

import sys
from collections.abc import Iterator
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from random import Random

from outcry.primitives import groth16
from outcry.primitives.bn254 import babyjubjub, building, pairing
from outcry.primitives.bn254.curve import G1, G2, Bases, Group
from outcry.primitives.bn254.domain import Domain
from outcry.primitives.bn254.field import ORDER, PRIME, pack_scalars, to_word, unpack_scalars
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.notes.tree import NoteTree
from outcry.privacy.ceremony.arithmetic import butterflies
from outcry.privacy.groth16.prover import Prover
from tests.privacy.proving import CUBE, tiny_key

U = 4965661367192848881
LAMBDA = 36 * U**3 + 18 * U**2 + 6 * U + 1
COUNTS = (0, 1, 2, 7, 8, 9, 31, 32, 33, 70)  # around the lanes, and the least batch
LIMBS = (0, 1, 2**51 - 1, 2**51, 2**51 + 1, 2**52 - 1)


def scalar(chance: Random) -> int:
    power = 1 << chance.randrange(254)
    kinds = (0, 1, 2, power, power - 1, LAMBDA, LAMBDA * power, ORDER // 2)
    near = chance.choice((1, -1)) * chance.choice(kinds) + chance.choice((0, 0, 1, -1))
    return chance.choice((near % ORDER, chance.randrange(ORDER)))


def scalars(chance: Random, count: int) -> list[int]:
    """From a few, or all different; with either sign."""
    few = [scalar(chance) for _ in range(chance.choice((1, 3, 4 * count + 1)))]
    return [chance.choice((1, -1)) * chance.choice(few) % ORDER for _ in range(count)]


def edgy_point(chance: Random) -> bytes:
    """One of G1 whose x, as the kernel holds it, has limbs at their limits."""
    while True:
        held = sum(chance.choice(LIMBS) << 52 * limb for limb in range(5)) % 2**253
        x = chance.choice((held, -held)) * pow(2, -256, PRIME) % PRIME
        y = pow(x**3 + 3, (PRIME + 1) // 4, PRIME)
        if (y * y - x**3 - 3) % PRIME == 0:
            return to_word(x) + to_word(y)


def products(chance: Random, group: Group, count: int) -> Iterator[bytes]:
    logs, factors = scalars(chance, count), scalars(chance, count)
    expected = [log * factor for log, factor in zip(logs, factors, strict=True)]
    points = group.multiples(group.generator, logs)
    each = group.multiply_each(points, factors)
    assert each == group.multiples(group.generator, expected)

    bases, shares = Bases(group, points), chance.choice((1, 2, 5, 40))
    parts = [bases.sum_of_products(pack_scalars(factors), i, shares) for i in range(shares)]
    assert group.add(*parts) == group.add(each) == group.multiply(group.generator, sum(expected))

    sums, differences = butterflies(group, points, each)
    assert group.add(sums, differences) == group.add(points, points)
    yield from (points, each, *parts, sums, differences)


def pairings(chance: Random) -> None:
    x, y = scalar(chance), scalar(chance)
    pair = G1.multiply(G1.generator, x), G2.multiply(G2.generator, y)
    assert pairing.in_g2(pair[1])
    for error in (0, 1):
        other = G1.multiply(G1.generator, error - x * y), G2.generator
        assert pairing.product_is_one([pair, other]) == (not error)


def edges(chance: Random) -> Iterator[bytes]:
    points, factors = [edgy_point(chance) for _ in range(40)], scalars(chance, 40)
    one_by_one = b"".join(map(G1.multiply, points, factors))
    assert G1.multiply_each(b"".join(points), factors) == one_by_one
    assert G1.sum_of_products(b"".join(points), factors) == G1.add(one_by_one)
    yield one_by_one


def polynomials(chance: Random) -> Iterator[bytes]:
    """A * B = quotient * Z + rest, at a random place."""
    domain, place = Domain(2 << chance.randrange(7)), chance.randrange(ORDER)
    a, b = scalars(chance, domain.size), scalars(chance, domain.size)
    rest = [x * y % ORDER for x, y in zip(a, b, strict=True)]
    found = [domain.interpolate(pack_scalars(values)) for values in (a, b, rest)]
    found.append(domain.quotient(pack_scalars(a), pack_scalars(b)))
    at = [sum(c * pow(place, i, ORDER) for i, c in enumerate(unpack_scalars(p))) for p in found]
    assert (at[0] * at[1] - at[2] - at[3] * (pow(place, domain.size, ORDER) - 1)) % ORDER == 0
    yield from found


def hashes(chance: Random) -> Iterator[bytes]:
    tree = NoteTree()
    tree.append(scalars(chance, chance.choice(COUNTS)))
    yield from map(to_word, (tree.root, poseidon(*scalars(chance, chance.randint(1, 7)))))


def signatures(chance: Random) -> Iterator[bytes]:
    message, factor = scalar(chance), scalar(chance)
    key, r, s = signature = babyjubjub.JubjubKey(chance.randbytes(32)).sign(message)
    assert babyjubjub.verify(message, signature)
    assert babyjubjub.add(babyjubjub.multiply(r, factor), babyjubjub.multiply(r, 1 - factor)) == r
    yield from map(to_word, (*key, *r, s))


def damaged(chance: Random, data: bytes) -> bytes:
    bit = chance.randrange(8 * len(data))
    return (int.from_bytes(data) ^ 1 << bit).to_bytes(len(data))


def proofs(chance: Random) -> None:
    """They are random, so they add nothing to the digest."""
    key, x = tiny_key(), scalar(chance)
    claim = [x**3 % ORDER]
    proof = Prover(key).prove(CUBE, claim, x)
    for wrong in (damaged(chance, proof), chance.randbytes(len(proof))):
        assert not groth16.verify(key.verifying, wrong, claim)
    assert not groth16.verify(damaged(chance, key.verifying), proof, claim)


def strangers(chance: Random, group: Group) -> None:
    points = damaged(chance, group.multiples(group.generator, range(1, 41)))
    for use in (group.multiply_each, group.sum_of_products):
        with suppress(ValueError):
            use(points, scalars(chance, 40))
            raise AssertionError(f"{use.__name__} took {points.hex()}")


def fuzz(seed: int, rounds: int) -> str:
    chance = Random(seed)
    results = [*products(chance, chance.choice((G1, G2)), 1_024 + 33)]  # more than a batch
    for _ in range(rounds):
        for group in (G1, G2):
            results += products(chance, group, chance.choice(COUNTS))
            strangers(chance, group)
        results += (*edges(chance), *polynomials(chance), *hashes(chance), *signatures(chance))
        pairings(chance)
        proofs(chance)
    return sha256(b"".join(results)).hexdigest()


if __name__ == "__main__":
    if library := sys.argv[3:]:
        building.build = lambda _flavour: Path(*library)
    print(fuzz(int(sys.argv[1]), int(sys.argv[2]) if sys.argv[2:] else 100))
