"""The declaration of how clients name the topics of a channel."""

from collections.abc import Callable
from typing import NamedTuple

from outcry.exchange import Exchange
from outcry.node.api.routes.markets import market_id


class TopicKind(NamedTuple):
    """The `fields` of a subscription, and the lookup that refuses a market without this channel.

    For the reference, `data` has the type of a snapshot, and that of an update if it differs, and
    `about` says what they hold.
    """

    fields: tuple[str, ...]
    find_market: Callable[[Exchange, str], object] = market_id
    data: tuple[type, ...] = ()
    about: str = ""
