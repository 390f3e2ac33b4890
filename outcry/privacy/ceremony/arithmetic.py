"""Long computations on points whose secrets nobody knows: on all cores, and with progress."""

from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager, nullcontext
from itertools import accumulate, repeat
from secrets import randbits
from typing import Final, NamedTuple, TypeVar

from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.curve import G1, G2, Group
from outcry.primitives.bn254.domain import Domain
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.bn254.pairing import in_g2, product_is_one
from outcry.primitives.runtime.processors import usable_processors

PIECE_POINTS_MAX: Final = 1_024  # of one call of the kernel; an interruption waits for it
SUM_POINTS_MAX: Final = 1 << 16  # the same for sums of products, which gain from length
WEIGHT_BITS: Final = 128  # wrong points pass a check of their weighted sum once in 2^128

T = TypeVar("T")

Meter = Callable[[str, int], AbstractContextManager[Callable[[int], None]]]
"""A progress callback: takes a task and its step count, returns a callback for the steps done."""


def unmetered(_what: str, _steps: int) -> AbstractContextManager[Callable[[int], None]]:
    """The `Meter` that tells nobody."""
    return nullcontext(lambda _done: None)


def cut(group: Group, points: bytes, start: int, stop: int) -> bytes:
    """The points from `start` on and before `stop`."""
    return points[start * group.point_bytes : stop * group.point_bytes]


def series(first: int, ratio: int, count: int) -> list[int]:
    """`count` scalars, each `ratio` times the one before."""
    return list(accumulate(repeat(ratio, count - 1), lambda x, y: x * y % ORDER, initial=first))


def random_weights(count: int) -> list[int]:
    """Factors that the maker of the points could not foresee."""
    return [randbits(WEIGHT_BITS) for _ in range(count)]


def is_multiple(product: bytes, point: bytes, factor: bytes) -> bool:
    """Whether `product` is `point`, both in G1, times the secret that `factor` hides in G2."""
    return product_is_one([(G1.negate(product), G2.generator), (point, factor)])


def is_same_secret(in_g1: bytes, in_g2: bytes) -> bool:
    """Whether both are the same multiple of their generators."""
    return is_multiple(in_g1, G1.generator, in_g2)


class Butterflies(NamedTuple):
    """The sums and differences of two series of points, pair by pair."""

    sums: bytes
    differences: bytes


def butterflies(group: Group, first: bytes, second: bytes) -> Butterflies:
    """Compute the FFT butterfly of each pair of curve points.

    Errors: ValueError unless both inputs hold the same number of valid points.
    """
    both, count = bytearray(2 * len(first)), group.count(first)
    function = f"{group.name}_butterflies"
    if len(second) != len(first) or not kernel.call(function, both, first, second, count):
        raise ValueError("these are not pairs of points of the curve")
    return Butterflies(bytes(both[: len(first)]), bytes(both[len(first) :]))


class Multiplier:
    """A multiplier of curve points, which counts each point as a step of progress."""

    def __init__(self, pool: ThreadPoolExecutor, on_progress: Callable[[int], None]) -> None:
        self._pool = pool
        self._on_progress = on_progress
        self._done = 0

    def each(self, group: Group, points: bytes, scalars: Sequence[int]) -> bytes:
        """Each point times its own scalar."""
        return b"".join(
            self._in_pieces(
                lambda i, j: group.multiply_each(cut(group, points, i, j), scalars[i:j]),
                len(scalars),
                PIECE_POINTS_MAX,
            )
        )

    def sum(self, group: Group, points: bytes, scalars: Sequence[int]) -> bytes:
        """The sum of each scalar times its point. Further points are left out."""
        return group.add(
            *self._in_pieces(
                lambda i, j: group.sum_of_products(cut(group, points, i, j), scalars[i:j]),
                len(scalars),
                SUM_POINTS_MAX,
            )
        )

    def check_g2(self, points: bytes) -> None:
        """Raise ValueError unless all these points are in G2."""
        count = G2.count(points)
        if not all(
            self._in_pieces(lambda *at: in_g2(cut(G2, points, *at)), count, PIECE_POINTS_MAX)
        ):
            raise ValueError("a point is not in G2")

    def all(self, group: Group, points: bytes, scalar: int) -> bytes:
        """Each point times the same scalar."""
        return self.each(group, points, [scalar] * group.count(points))

    def lagrange(self, group: Group, powers: bytes, domain: Domain) -> bytes:
        """From P, tau P, tau^2 P, ...: L(tau) P for each row, where L is 1 there and 0 in others.

        That is the inverse Fourier transform, here in Stockham's order, which needs no sorting.
        """
        size, root = domain.size, pow(domain.root, -1, ORDER)
        points = self.all(group, cut(group, powers, 0, size), pow(size, -1, ORDER))
        run = size
        while run := run // 2:
            runs = [cut(group, points, start, start + run) for start in range(0, size, run)]
            twiddles = series(1, pow(root, run, ORDER), len(runs) // 2)
            repeated = [twiddle for twiddle in twiddles for _ in range(run)]
            turned = self.each(group, b"".join(runs[1::2]), repeated)
            points = b"".join(butterflies(group, b"".join(runs[::2]), turned))
        return points

    def _in_pieces(self, work: Callable[[int, int], T], count: int, length: int) -> Iterator[T]:
        """The results of `work` for the start and the stop of each piece of `count` points."""
        starts = range(0, count, length)
        stops = [min(start + length, count) for start in starts]
        results = self._pool.map(work, starts, stops)
        for start, stop, result in zip(starts, stops, results, strict=True):
            self._done += stop - start
            self._on_progress(self._done)
            yield result


def lagrange_steps(domain: Domain) -> int:
    """The products that `Multiplier.lagrange` needs."""
    return domain.size + domain.size // 2 * (domain.size.bit_length() - 1)


@contextmanager
def multiplying(meter: Meter, what: str, steps: int) -> Iterator[Multiplier]:
    """A `Multiplier` for work of this many `steps`."""
    pool = ThreadPoolExecutor(usable_processors(), "ceremony")
    try:
        with meter(what, steps) as on_progress:
            yield Multiplier(pool, on_progress)
    finally:
        pool.shutdown(cancel_futures=True)
