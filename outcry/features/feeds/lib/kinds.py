"""The kinds of sources by name (docs/feeds/sources.md)."""

from typing import Final

from outcry.features.feeds.lib.pointer import PointerReader
from outcry.features.feeds.lib.reader import FeedArgumentsInvalid as FeedArgumentsInvalid
from outcry.features.feeds.lib.reader import FeedReader
from outcry.features.feeds.lib.sports import SportsReader
from outcry.features.feeds.lib.weather import SimulatedWeatherReader, WeatherReader
from outcry.features.feeds.types.records import FeedTerms

SIMULATED: Final = "simulated-weather"
BUILT_IN: Final[dict[str, type[FeedReader]]] = {
    "weather": WeatherReader,
    "sports": SportsReader,
    SIMULATED: SimulatedWeatherReader,
}


def reader_type(kind: str) -> type[FeedReader]:
    """The reader of a kind. Those that operators name themselves are read by a JSON Pointer."""
    return BUILT_IN.get(kind, PointerReader)


def check_arguments(terms: FeedTerms) -> None:
    """Check that a proposed feed suits its kind of source. Errors: `FeedArgumentsInvalid`."""
    reader_type(terms.kind)(terms).check_times()
