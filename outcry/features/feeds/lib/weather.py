"""Hourly observations of the German weather service by Bright Sky's API, and simulated weather.

Bright Sky fills missing hours with forecasts, so the station itself must have observed every hour.
Precipitation, sunshine and wind are those of the previous hour. The DWD's climate records later
replace its reports of the current day, and can differ from them; the value at the deadline counts.
"""

from collections.abc import Callable
from fractions import Fraction
from hashlib import sha256
from statistics import mean
from time import gmtime, strftime
from typing import Final, NamedTuple

import msgspec

from outcry.features.feeds.lib.reader import FeedReader, ValueMissing, exact, shaped, time_ms
from outcry.primitives.text.intervals import HOUR_MS

PERIOD_HOURS_MAX: Final = 168  # a longer period is refused with E316
SIMULATED_TENTHS: Final = range(101, 301)  # of a degree; half of them are above 20 degrees

_OBSERVED: Final = ("current", "historical")


class _Element(NamedTuple):
    """A measured quantity. Each value covers `span_ms` before its timestamp."""

    unit: str
    span_ms: int


_ELEMENTS: Final = {
    "temperature": _Element("°C", 0),
    "pressure_msl": _Element("hPa", 0),
    "relative_humidity": _Element("%", 0),
    "precipitation": _Element("mm", HOUR_MS),
    "sunshine": _Element("min", HOUR_MS),
    "wind_speed": _Element("km/h", HOUR_MS),
    "wind_gust_speed": _Element("km/h", HOUR_MS),
}
_AGGREGATES: Final[dict[str, Callable[[list[Fraction]], Fraction | int]]] = {
    "sum": sum,
    "mean": mean,
    "min": min,
    "max": max,
}


class _Origin(msgspec.Struct):
    id: int
    dwd_station_id: str | None
    observation_type: str


class _Hour(msgspec.Struct):
    timestamp: str
    source_id: int
    fallback_source_ids: dict[str, int] = {}


class _Weather(msgspec.Struct):
    weather: list[dict[str, object]]
    sources: list[_Origin]


class WeatherReader(FeedReader):
    """An element at one station, over the hours that end at the feed's time."""

    def _take_arguments(self) -> None:
        self._station = self._take("station", "[0-9A-Z]{5}", 'a DWD station such as "00433"')
        self._element = self._take("element", "|".join(_ELEMENTS), " or ".join(_ELEMENTS))
        hours = int(self._take("hours", "[1-9][0-9]*", "a positive whole number", "1"))
        self._require(hours <= PERIOD_HOURS_MAX, f"can cover at most {PERIOD_HOURS_MAX} hours")
        forms = "|".join(_AGGREGATES), " or ".join(_AGGREGATES)
        self._aggregate = self._take("aggregate", *forms, "sum" if hours == 1 else None)
        self._times_ms = [self.terms.at_ms - hour * HOUR_MS for hour in reversed(range(hours))]
        unit = _ELEMENTS[self._element].unit
        self._require(not self.terms.choices, "is a number, and cannot have choices")
        self._require(self.terms.unit == unit, f"needs the unit {unit}")

    def check_times(self) -> None:
        self._require(self.terms.at_ms % HOUR_MS == 0, "needs a full hour as its time")
        self._require(
            self.terms.closes_ms <= self._times_ms[0] - HOUR_MS,
            f"has to close at least {len(self._times_ms)} h before its time",
        )

    def path(self) -> str:
        first, last = (strftime("%FT%TZ", gmtime(self._times_ms[at] // 1_000)) for at in (0, -1))
        return f"/weather?dwd_station_id={self._station}&date={first}&last_date={last}&units=dwd"

    def value(self, answer: object, /) -> int:
        """Bright Sky fills missing hours, and even single fields, with forecasts: none counts."""
        self._check_beginning(self._times_ms[0] - _ELEMENTS[self._element].span_ms)
        found = shaped(answer, _Weather)
        observers = {
            origin.id
            for origin in found.sources
            if origin.observation_type in _OBSERVED and origin.dwd_station_id == self._station
        }
        observed = {}
        for fields in found.weather:
            hour = shaped(fields, _Hour)
            if hour.fallback_source_ids.get(self._element, hour.source_id) in observers:
                observed[time_ms(hour.timestamp)] = fields.get(self._element)
        values = [observed.get(at_ms) for at_ms in self._times_ms]
        if missing := values.count(None):
            raise ValueMissing(f"it lacks {missing} of {len(values)} hourly observations")
        return self._units(_AGGREGATES[self._aggregate](list(map(exact, values))))


class SimulatedWeatherReader(FeedReader):
    """A temperature that follows from the feed's time. Anybody can compute it beforehand."""

    def _take_arguments(self) -> None:
        self._require(not self.terms.choices, "is a number, and cannot have choices")

    def value(self, _answer: object, /) -> int:
        drawn = int.from_bytes(sha256(self.terms.at_ms.to_bytes(8)).digest())
        return self._units(Fraction(SIMULATED_TENTHS[drawn % len(SIMULATED_TENTHS)], 10))
