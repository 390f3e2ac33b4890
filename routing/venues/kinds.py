"""The kinds of venue that `routing.toml` can name."""

from collections.abc import Callable

from outcry.routing.chain import ChainReader
from outcry.routing.records import Records
from outcry.routing.settings import RoutingSettings, VenueSettings
from outcry.routing.venues.base import Venue
from outcry.routing.venues.uniswap_v2 import UniswapV2

KINDS: dict[str, Callable[[VenueSettings, ChainReader, Records], Venue]] = {
    "uniswap-v2": UniswapV2,
}


def open_venues(settings: RoutingSettings, chain: ChainReader, records: Records) -> list[Venue]:
    """The venues of checked settings. Nothing is read yet."""
    return [KINDS[venue.kind](venue, chain, records) for venue in settings.venues]
