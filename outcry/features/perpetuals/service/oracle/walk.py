"""A random walk of prices that is a function of time alone, and stays near its beginning.

    Walk("7").at("BTC", elapsed_ms)

Adding up steps would cost more with every day of a network. So it is a sum of eight zigzags whose
corners are hashes: each is four times as slow as the one before and twice as high, as the moves of
a random walk are.
"""

from collections.abc import Mapping
from fractions import Fraction
from typing import Final

from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.service.oracle.simulated import Point, drawn

FIRST_PRICES: Final[Mapping[str, int]] = {"BTC": 60_000, "ETH": 3_000, "XOM": 1}  # in dollars
_ZIGZAGS: Final = tuple((1_000 * 4**step, 100 * 2**step) for step in range(8))  # ms, ppm
STRAY_PPM_MAX: Final = sum(ppm for _, ppm in _ZIGZAGS)  # from the first price


class Walk:
    """A random walk of prices; the same `seed` gives the same prices everywhere."""

    def __init__(self, seed: str) -> None:
        self._seed = seed

    def at(self, asset: str, elapsed_ms: int) -> Point | None:
        """The price so long after the genesis; None for an asset without a first price."""
        if asset not in FIRST_PRICES:
            return None
        moved_ppm = 0
        for period_ms, height_ppm in _ZIGZAGS:
            corner, since_ms = divmod(elapsed_ms, period_ms)
            before, after = (
                drawn(height_ppm, self._seed, asset, period_ms, number) if number else 0
                for number in (corner, corner + 1)
            )
            moved_ppm += before + (after - before) * since_ms // period_ms
        return Point(Fraction(FIRST_PRICES[asset] * (PPM + moved_ppm), PPM))
