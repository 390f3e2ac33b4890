"""All channels of perpetual futures."""

from collections.abc import Callable

from outcry.features.perpetuals.service.liquidations_channel import LiquidationsChannel
from outcry.features.perpetuals.service.margin_channel import MarginChannel
from outcry.features.perpetuals.service.market_channel import PerpetualChannel
from outcry.node.api.hub import Channel
from outcry.node.api.route import Services

CHANNELS: list[tuple[str, Callable[[Services], Channel]]] = [
    ("perpetual", lambda services: PerpetualChannel(services.node)),
    ("liquidations", LiquidationsChannel),
    ("margin", lambda services: MarginChannel(services.node)),
]
