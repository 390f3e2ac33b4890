"""The kinds of venue that `routing.toml` can name."""

from collections.abc import Callable
from functools import partial

from outcry.client.evm.chain import COIN
from outcry.client.store import RecordStore
from outcry.client.wallet import parse_address
from outcry.routing.chain import ChainReader
from outcry.routing.settings import RoutingSettings, VenueSettings
from outcry.routing.venues.balancer import BalancerStable, BalancerWeighted
from outcry.routing.venues.base import Venue
from outcry.routing.venues.pancakeswap_v3 import PancakeSwapV3
from outcry.routing.venues.uniswap_v2 import UniswapV2
from outcry.routing.venues.uniswap_v3 import UniswapV3
from outcry.routing.venues.uniswap_v4 import UniswapV4

KINDS: dict[str, Callable[[VenueSettings, ChainReader, RecordStore], Venue]] = {
    "uniswap-v2": UniswapV2,
    "uniswap-v3": UniswapV3,
    "uniswap-v4": UniswapV4,
    "pancakeswap-v3": PancakeSwapV3,
    "balancer-weighted": BalancerWeighted,
    "balancer-stable": BalancerStable,
}


def open_venues(settings: RoutingSettings, chain: ChainReader, records: RecordStore) -> list[Venue]:
    """The venues of checked settings. Nothing is read yet."""
    wrapped = parse_address(settings.wrapped_coin) if settings.wrapped_coin else COIN
    kinds = KINDS | {"uniswap-v4": partial(UniswapV4, wrapped=wrapped)}
    return [kinds[venue.kind](venue, chain, records) for venue in settings.venues]
