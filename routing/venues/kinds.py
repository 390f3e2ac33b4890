"""The kinds of venue that `routing.toml` can name."""

from collections.abc import Callable

from outcry.client.store import RecordStore
from outcry.routing.chain import ChainReader
from outcry.routing.settings import RoutingSettings, VenueSettings
from outcry.routing.venues.balancer import BalancerStable, BalancerWeighted
from outcry.routing.venues.base import Venue
from outcry.routing.venues.uniswap_v2 import UniswapV2
from outcry.routing.venues.uniswap_v3 import UniswapV3

KINDS: dict[str, Callable[[VenueSettings, ChainReader, RecordStore], Venue]] = {
    "uniswap-v2": UniswapV2,
    "uniswap-v3": UniswapV3,
    "balancer-weighted": BalancerWeighted,
    "balancer-stable": BalancerStable,
}


def open_venues(settings: RoutingSettings, chain: ChainReader, records: RecordStore) -> list[Venue]:
    """The venues of checked settings. Nothing is read yet."""
    return [KINDS[venue.kind](venue, chain, records) for venue in settings.venues]
