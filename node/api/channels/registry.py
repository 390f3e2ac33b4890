"""All channels of the stream: those of the core, and those that features declare."""

from outcry.features.parts.api import ApiPart
from outcry.node.api.channels import account_events
from outcry.node.api.channels.account import AccountChannel
from outcry.node.api.channels.blocks import BlocksChannel
from outcry.node.api.channels.book import BookChannel
from outcry.node.api.channels.candles import CandlesChannel, GaplessCandlesChannel
from outcry.node.api.channels.chat import ChatChannel, PrivateChannel
from outcry.node.api.channels.statistics import StatisticsChannel
from outcry.node.api.channels.trades import TradesChannel
from outcry.node.api.hub import Channel
from outcry.node.api.route import Services
from outcry.node.api.topics import TOPICS


def make_channels(services: Services) -> dict[str, Channel]:
    """All channels, by the name that clients know."""
    account_events.table()  # fails now, not with the first such event, if an entry is missing
    channels: dict[str, Channel] = {
        "book": BookChannel(services.node),
        "trades": TradesChannel(services),
        "candles": CandlesChannel(services),
        "gapless_candles": GaplessCandlesChannel(services),
        "statistics": StatisticsChannel(services),
        "account": AccountChannel(services.node),
        "chat": ChatChannel(services),
        "private": PrivateChannel(services),
        "blocks": BlocksChannel(services),
        **{name: make(services) for name, make in ApiPart.gather(lambda part: part.channels)},
    }
    if unpaired := channels.keys() ^ TOPICS.keys():
        raise TypeError(f"declare {', '.join(sorted(unpaired))} in both `channels` and `topics`")
    return channels
