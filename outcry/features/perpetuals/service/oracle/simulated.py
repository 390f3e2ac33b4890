"""Sources that make prices up, for development chains: a series, as one validator sees it.

    source = Simulated("walk:7", Walk("7"), genesis.time_ms, "v0", settings, SteeringFile(path))

A quote depends on the time and on the steering file alone. So validators agree without talking, a
restart changes nothing, and a simulation can ask with a clock of its own.
"""

from collections.abc import Mapping
from fractions import Fraction
from hashlib import blake2b
from typing import Final, NamedTuple, Protocol

from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.service.oracle.median import RecordedQuote
from outcry.features.perpetuals.service.oracle.source import Quote, Source
from outcry.features.perpetuals.service.oracle.steering import Course, Failure, SteeringFile
from outcry.features.perpetuals.service.settings import OracleSection

LISTED_TICKS: Final = 100_000  # the price in a market that operators have listed
NOISE_MS: Final = 500  # for so long the noise stays the same
_FACTORS: Final = {"zero": 0, "x1000": 1_000}
_UNSTEERED: Final = Course()


class Point(NamedTuple):
    """A price in dollars for a whole asset, and the spread of the sources that it came from."""

    price: Fraction
    spread_ppm: int = 0


class Series(Protocol):
    """Prices above 0, as a function of time."""

    def at(self, asset: str, elapsed_ms: int) -> Point | None:
        """The price so long after the genesis, if there is one."""


def drawn(reach: int, *names: str | int) -> int:
    """A number from -`reach` to `reach` that depends on the `names` alone."""
    found = blake2b("\n".join(map(str, names)).encode(), digest_size=8).digest()
    return int.from_bytes(found, "big") % (2 * reach + 1) - reach


class Simulated(Source):
    """A simulated source: a `series` from `genesis_ms` on, with `node`'s lag, noise and fault."""

    kind = "simulated"

    def __init__(
        self,
        name: str,
        series: Series,
        genesis_ms: int,
        node: str,
        settings: OracleSection,
        steering: SteeringFile,
    ) -> None:
        self.name = name
        self._series = series
        self._genesis_ms = genesis_ms
        self._node = node
        self._settings = settings
        self._steering = steering
        self._listed: dict[str, Point] = {}

    def follow(self, asset: str, tick: Fraction, /) -> None:
        """No series has such an asset, so its price stands still."""
        self._listed[asset] = Point(LISTED_TICKS * tick)

    def quote(self, asset: str, now_ms: int) -> Quote | None:
        steering = self._steering.read()
        configured = Failure(self._settings.fault, self._genesis_ms)
        failure = steering.failures.get(self._node, configured)
        fault = failure.fault
        self.trouble = f'it has the fault "{fault}"' if fault else self._steering.trouble
        if fault in ("stuck", "frozen"):
            point = self._point(asset, failure.since_ms, failure.courses)
        else:
            point = self._point(asset, now_ms, steering.courses)
        if point is None or fault == "silent":
            return None
        time_ms = failure.since_ms if fault == "stuck" else now_ms
        return RecordedQuote(point.price * _FACTORS.get(fault, 1), time_ms, point.spread_ppm)

    def _point(self, asset: str, time_ms: int, courses: Mapping[str, Course]) -> Point | None:
        """What this source says at a time if it has no fault."""
        course, settings = courses.get(asset, _UNSTEERED), self._settings
        seen_ms = time_ms - settings.lag_ms
        factor = course.factor(seen_ms)
        if course.price and not course.released_ms:
            return Point(Fraction(course.price) * factor)
        point = self._at(asset, seen_ms)
        if point is None:
            return None
        if course.price:
            then = self._at(asset, course.released_ms) or point
            factor *= Fraction(course.price) / then.price
        names = settings.seed, self._node, self.name, asset, time_ms // NOISE_MS
        noise = Fraction(PPM + drawn(settings.noise_ppm, *names), PPM)
        return Point(point.price * factor * noise, point.spread_ppm)

    def _at(self, asset: str, time_ms: int) -> Point | None:
        return self._listed.get(asset) or self._series.at(asset, max(0, time_ms - self._genesis_ms))
