"""The groups G1 and G2 of BN254. A point is bytes as the EVM has it; many points are joined.

    public = G1.multiply(G1.generator, secret)
    powers = G2.multiples(G2.generator, [1, tau, tau * tau])

Infinity is all zeros. Scalars are any integers, and count modulo the order. What is not a point of
the curve raises ValueError. The curve of G2 also has points outside the group, whose products
mean nothing here: check those of others with `pairing.in_g2` first. Nothing takes constant time.
"""

import mmap
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.field import ORDER, SCALAR_BYTES, pack_scalars, to_word


@dataclass(frozen=True)
class Group:
    """The group G1 or G2 of BN254; `name` begins the names of its functions in the kernel."""

    name: str
    generator: bytes

    @property
    def point_bytes(self) -> int:
        """The length of one point."""
        return len(self.generator)

    @property
    def infinity(self) -> bytes:
        """The point that adds nothing."""
        return bytes(self.point_bytes)

    def count(self, points: bytes) -> int:
        """How many points these are, by their length."""
        if len(points) % self.point_bytes:
            raise ValueError(
                f"{len(points)} bytes do not divide into points of {self.point_bytes} bytes each"
            )
        return len(points) // self.point_bytes

    def on_curve(self, points: bytes) -> bool:
        """Whether all these are points of the curve, written in the one right way."""
        try:
            self.add(points)
        except ValueError:
            return False
        return True

    def add(self, *points: bytes) -> bytes:
        """The sum of all these points."""
        count = sum(map(self.count, points))
        return self._compute("sum", 1, b"".join(points), count)

    def negate(self, point: bytes) -> bytes:
        """The point that adds to this one to give infinity."""
        return self.multiply(point, -1)

    def multiply(self, point: bytes, scalar: int) -> bytes:
        """Multiply a point by a scalar."""
        return self.multiply_each(point, [scalar])

    def multiply_each(self, points: bytes, scalars: Sequence[int]) -> bytes:
        """Each point times its own scalar."""
        self._expect(points, len(scalars))
        return self._compute("products", len(scalars), points, _packed(scalars), len(scalars))

    def multiples(self, point: bytes, scalars: Sequence[int]) -> bytes:
        """One point times each scalar."""
        self._expect(point, 1)
        return self._compute("multiples", len(scalars), point, _packed(scalars), len(scalars))

    def sum_of_products(self, points: bytes, scalars: Sequence[int]) -> bytes:
        """The sum of what `multiply_each` gives, at a small part of its cost."""
        return Bases(self, points).sum_of_products(_packed(scalars))

    def _expect(self, points: bytes, count: int) -> None:
        if self.count(points) != count:
            raise ValueError(f"these are {self.count(points)} points, not {count}")

    def _compute(self, function: str, results: int, *arguments: kernel.Argument) -> bytes:
        points = bytearray(results * self.point_bytes)
        self._call(function, points, *arguments)
        return bytes(points)

    def _call(self, function: str, *arguments: kernel.Argument) -> None:
        if not kernel.call(f"{self.name}_{function}", *arguments):
            raise ValueError(f"a point is not on the curve of {self.name.upper()}")


class Bases:
    """Points that are read and checked once, for many sums of products."""

    def __init__(self, group: Group, points: bytes) -> None:
        self._group = group
        self._count = group.count(points)
        # Unlike a bytearray this begins with a cache line, so that no point lies across two.
        self._prepared = mmap.mmap(-1, 2 * len(points) or 1, access=mmap.ACCESS_COPY)
        with suppress(AttributeError, OSError):  # only Linux has them; sums read at random
            self._prepared.madvise(mmap.MADV_HUGEPAGE)
        group._call("prepare", self._prepared, points, self._count)

    def sum_of_products(self, packed: bytes, share: int = 0, shares: int = 1) -> bytes:
        """The sum of each point times its scalar; `packed` has those, each below the order.

        Threads can divide the work: the results for each `share` in range(shares) add up to it.
        """
        if len(packed) != self._count * SCALAR_BYTES or share not in range(shares):
            raise ValueError(f"{self._count} points need as many scalars, and a share of the work")
        arguments = self._prepared, packed, self._count, share, shares
        return self._group._compute("share_of_sum", 1, *arguments)


def _packed(scalars: Sequence[int]) -> bytes:
    return pack_scalars([scalar % ORDER for scalar in scalars])


G1: Final = Group("g1", to_word(1) + to_word(2))
G2: Final = Group(
    "g2",
    to_word(11559732032986387107991004021392285783925812861821192530917403151452391805634)
    + to_word(10857046999023057135944570762232829481370756359578518086990519993285655852781)
    + to_word(4082367875863433681332203403145435568316851327593401208105741076214120093531)
    + to_word(8495653923123431417604973247489272438418190587263600148770280649306958101930),
)
