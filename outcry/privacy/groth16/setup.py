"""A Groth16 set-up on one machine. Anyone with its `Trapdoor` can prove anything with its keys.

    key = derive(statement.compile(), Trapdoor.from_seed(b"a test"))

Keys that guard money come from `privacy.ceremony`, where nobody learns these secrets.
"""

import hashlib
from collections.abc import Sequence
from itertools import accumulate, repeat
from typing import Final, NamedTuple, Self

from outcry.primitives.bn254.curve import G1, G2, Group
from outcry.primitives.bn254.domain import Domain
from outcry.primitives.bn254.field import ORDER, from_word, pack_scalars, unpack_scalars
from outcry.privacy.circuit import Compiled, Matrix
from outcry.privacy.groth16.prover import OnProgress
from outcry.privacy.groth16.proving_key import ProvingKey

DERIVING_STEPS: Final = 4  # one for each list of points


class Trapdoor(NamedTuple):
    """The secrets of a set-up, none of them 0."""

    tau: int
    alpha: int
    beta: int
    gamma: int
    delta: int

    @classmethod
    def from_seed(cls, seed: bytes) -> Self:
        """The same for all who know the seed."""
        hashes = (hashlib.sha512(name.encode() + b"/" + seed).digest() for name in cls._fields)
        return cls._make(1 + from_word(hashed) % (ORDER - 1) for hashed in hashes)


def derive(
    compiled: Compiled, trapdoor: Trapdoor, on_progress: OnProgress | None = None
) -> ProvingKey:
    """The key for these rows; it contains the verifying key."""
    tau, alpha, beta, gamma, delta = trapdoor
    domain = Domain.covering(compiled.rows)
    powers = list(accumulate(repeat(tau, domain.size), lambda x, y: x * y % ORDER, initial=1))
    vanishing = powers.pop() - 1
    # The transform is symmetric: so it also gives, for each row, the value at tau of the polynomial
    # that is 1 in this row and 0 in all others.
    weights = unpack_scalars(domain.interpolate(pack_scalars(powers)))
    a, b, c = (_at_tau(compiled, rows, weights) for rows in (compiled.a, compiled.b, compiled.c))
    joined = [beta * x + alpha * y + z for x, y, z in zip(a, b, c, strict=True)]
    public, private = joined[: compiled.inputs + 1], joined[compiled.inputs + 1 :]

    anchors = _multiples(G1, [alpha]) + _multiples(G2, [beta, gamma, delta])
    verifying = anchors + _multiples(G1, public, pow(gamma, -1, ORDER))
    points = []
    for group, scalars, factor in (
        (G1, a, 1),
        (G2, b, 1),
        (G1, private, pow(delta, -1, ORDER)),
        (G1, powers[:-1], vanishing * pow(delta, -1, ORDER)),
    ):
        points.append(_multiples(group, scalars, factor))
        if on_progress:
            on_progress(len(points), DERIVING_STEPS)
    return ProvingKey(compiled.encode(), verifying, *points)


def _at_tau(compiled: Compiled, matrix: Matrix, weights: Sequence[int]) -> list[int]:
    """For each wire, the value at tau of the polynomial through its factors in the rows."""
    values = [0] * compiled.wires
    for row, wire, factor in compiled.terms(matrix):
        values[wire] += factor * weights[row]
    return values


def _multiples(group: Group, scalars: Sequence[int], factor: int = 1) -> bytes:
    return group.multiples(group.multiply(group.generator, factor), scalars)
