"""What can be subscribed to, one file per channel."""

from outcry.features.perpetuals.service.liquidations_channel import LiquidationsChannel
from outcry.features.perpetuals.service.margin_channel import MarginChannel
from outcry.features.perpetuals.service.market_channel import PerpetualChannel
from outcry.node.api.channels.account import AccountChannel
from outcry.node.api.channels.blocks import BlocksChannel
from outcry.node.api.channels.book import BookChannel
from outcry.node.api.channels.candles import CandlesChannel
from outcry.node.api.channels.chat import ChatChannel, PrivateChannel
from outcry.node.api.channels.statistics import StatisticsChannel
from outcry.node.api.channels.trades import TradesChannel
from outcry.node.api.hub import Channel
from outcry.node.api.route import Services


def make_channels(services: Services) -> dict[str, Channel]:
    """All channels, by the name that clients know."""
    return {
        "book": BookChannel(services.node),
        "trades": TradesChannel(services),
        "candles": CandlesChannel(services),
        "statistics": StatisticsChannel(services),
        "account": AccountChannel(services.node),
        "chat": ChatChannel(services),
        "private": PrivateChannel(services),
        "blocks": BlocksChannel(services),
        "perpetual": PerpetualChannel(services.node),
        "liquidations": LiquidationsChannel(services),
        "margin": MarginChannel(services.node),
    }
