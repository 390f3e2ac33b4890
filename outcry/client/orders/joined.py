"""One call's part of the outcome of an envelope that it shares with other calls."""

from collections import defaultdict, deque
from collections.abc import Iterable
from typing import TypeGuard

from msgspec.structs import replace

from outcry.client.envelopes.joining import Level, level_of
from outcry.client.envelopes.submission import Submission
from outcry.client.markets.known_markets import KnownMarkets
from outcry.client.views import EnvelopeView, OrderView


def is_joined(sent: object) -> TypeGuard[Submission]:
    """Whether `sent` stands for a part of an envelope; an id stands for all of it."""
    return isinstance(sent, Submission) and bool(sent.joined)


def own_status(sent: object, whole: EnvelopeView) -> EnvelopeView:
    """The status with only the rejections of `sent`, by their positions in its own actions."""
    if not (whole.rejections and is_joined(sent)):
        return whole
    own = [(at - sent.first, code) for at, code in whole.rejections if at in sent.positions]
    if whole.rejections[0][0] in sent.positions:  # the node explains only the first one
        return replace(whole, rejections=own)
    return replace(whole, rejections=own, message="", next="")


def own_orders(
    sent: object,
    orders: list[OrderView],
    rejections: Iterable[tuple[int, str]],
    markets: KnownMarkets,
) -> list[OrderView]:
    """Those of an envelope's `orders`, oldest first, that the actions of `sent` have placed.

    An order does not name its action, but those of one level come in the order of their actions.
    """
    if not is_joined(sent):
        return orders
    by_level = defaultdict[Level | None, deque[int]](deque)
    for order in orders:
        by_level[markets.find(order.market)[0], order.price].append(order.order)
    rejected, position_of = dict(rejections), {}
    for position, action in enumerate(sent.joined):
        if position not in rejected and (numbers := by_level[level_of(action)]):
            position_of[numbers.popleft()] = position
    return [order for order in orders if position_of.get(order.order) in sent.positions]
