"""The points of the first round: powers of the secret tau, which serve all statements.

Source: Bowe, Gabizon and Miers, "Scalable multi-party computation for zk-SNARK parameters".
"""

from collections.abc import Sequence
from typing import Final, Self

from outcry.primitives.bn254.curve import G1, G2, Group
from outcry.primitives.bn254.pairing import product_is_one
from outcry.primitives.codec import Record
from outcry.privacy.ceremony.arithmetic import (
    Meter,
    Multiplier,
    cut,
    is_multiple,
    is_same_secret,
    multiplying,
    random_weights,
    series,
)

SECRETS: Final = ("tau", "alpha", "beta")


class Powers(Record):
    """The powers of tau times the generators, for domains of up to n points. k is below n.

    tau         in G1: tau^k, and on up to tau^(2n - 2)
    alpha       in G1: alpha tau^k
    beta        in G1: beta tau^k
    tau_in_g2   tau^k
    beta_in_g2  beta
    """

    tau: bytes
    alpha: bytes
    beta: bytes
    tau_in_g2: bytes
    beta_in_g2: bytes

    @classmethod
    def of_one(cls, size: int) -> Self:
        """Those whose secrets are all 1."""
        g1, g2 = G1.generator, G2.generator
        return cls(g1 * (2 * size - 1), g1 * size, g1 * size, g2 * size, g2)

    def times(self, secrets: Sequence[int], meter: Meter) -> "Powers":
        """Those whose `SECRETS` are these times the present ones."""
        tau, alpha, beta = secrets
        size = G1.count(self.alpha)
        with multiplying(meter, "adding your secrets", 5 * size - 1) as multiplier:
            return Powers(
                multiplier.each(G1, self.tau, series(1, tau, 2 * size - 1)),
                multiplier.each(G1, self.alpha, series(alpha, tau, size)),
                multiplier.each(G1, self.beta, series(beta, tau, size)),
                multiplier.each(G2, self.tau_in_g2, series(1, tau, size)),
                G2.multiply(self.beta_in_g2, beta),
            )

    def check(self, size: int, marks: Sequence[bytes], meter: Meter) -> None:
        """Refuse all points but those for this `size` whose `SECRETS` have these `marks` in G1.

        Errors: ValueError, which says why.
        """
        if self._lengths() != self.of_one(size)._lengths():
            raise ValueError(f"they are not as many as a domain of {size} needs")
        neighbours = 5 * (size - 1)
        with multiplying(meter, "checking the powers", size + 1 + 2 * neighbours) as multiplier:
            self._check_points(marks, multiplier)

    def _check_points(self, marks: Sequence[bytes], multiplier: Multiplier) -> None:
        multiplier.check_g2(self.tau_in_g2 + self.beta_in_g2)
        tau, alpha, beta = marks
        if not (
            self.tau.startswith(G1.generator + tau)
            and self.alpha.startswith(alpha)
            and self.beta.startswith(beta)
            and self.tau_in_g2.startswith(G2.generator)
            and is_same_secret(beta, self.beta_in_g2)
        ):
            raise ValueError("their secrets do not match the contributions")
        lower, higher = _neighbours(G2, self.tau_in_g2, multiplier)
        if not product_is_one([(G1.negate(tau), lower), (G1.generator, higher)]):
            raise ValueError("those in G2 are not powers of tau")
        for points in (self.tau, self.alpha, self.beta):
            lower, higher = _neighbours(G1, points, multiplier)
            if not is_multiple(higher, lower, cut(G2, self.tau_in_g2, 1, 2)):
                raise ValueError("those in G1 are not powers of tau")

    def _lengths(self) -> list[int]:
        return list(map(len, (self.tau, self.alpha, self.beta, self.tau_in_g2, self.beta_in_g2)))


def _neighbours(group: Group, points: bytes, multiplier: Multiplier) -> tuple[bytes, bytes]:
    """A random sum of all points but the last, and the same sum of the points that follow them."""
    weights = random_weights(group.count(points) - 1)
    higher = points[group.point_bytes :]
    return multiplier.sum(group, points, weights), multiplier.sum(group, higher, weights)
