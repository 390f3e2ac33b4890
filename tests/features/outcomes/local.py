"""Feeds on an in-process node, such as `outcry_node`, whose only voter reports what a test says.

feed = add_feed(node)    # rain in tenths of a millimetre; markets close in a minute
decide(node, feed, 25)   # or None for a cancelled event
next_stage(node, feed)   # the result is final, and markets pay out
"""

from contextlib import contextmanager

from msgspec.structs import replace

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.exchange.types.scopes import Scope
from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.types.actions import AddFeeds, FeedReport
from tests.client.terms.trusting import accept_any
from tests.features.feeds.world import RAIN
from tests.features.outcomes.world import move


@contextmanager
def trader_of(node, wallet=None):
    """A trader whose key has all scopes, by default a new one with 1,000 dollars."""
    with Trader.connect(
        node.url, wallet or node.wallet(USD=1_000), approve_terms=accept_any
    ) as trader:
        trader.confirm(trader.authorize(~Scope(0)))
        yield trader


def operator_wallet(node):
    return Wallet.from_hex(node._keys.evm.hex())


def send(trader, *actions):
    return trader.confirm(trader.batch(list(actions)))


def feeds_of(node):
    return node._validator.node.exchange.context.the(Feeds)


def terms_from_now(node, terms=RAIN, **changes):
    """Terms whose times count from the node's clock. No source knows their kind."""
    terms = replace(terms, **{"kind": "manual", **changes})
    names = "closes_ms", "at_ms", "deadline_ms"
    return replace(terms, **{name: node.time_ms + getattr(terms, name) for name in names})


def add_feed(node, terms=RAIN, **changes):
    """Add a feed by a resolution, and return its number."""
    with trader_of(node, operator_wallet(node)) as operator:
        send(operator, AddFeeds([terms_from_now(node, terms, **changes)]))
    return feeds_of(node).added


def halt_by_a_move(node):
    """Resolve on a move without any notice, which halts all outcome markets."""
    with trader_of(node, operator_wallet(node)) as operator:
        send(operator, move())


def advance_to(node, time_ms):
    seconds = max(1, time_ms - node.time_ms) / 1_000
    node.advance(seconds, step=seconds)


def report(node, feed, value):
    """Move the clock to the feed's time, and let the voter report a value."""

    async def post():
        node._validator.node.reports.send(FeedReport([(feed, value)]))

    advance_to(node, feeds_of(node).table.find(feed).terms.at_ms)
    node._call(post)
    node.advance(1)


def next_stage(node, feed):
    """Move the clock to the feed's deadline, or to the end of its delay."""
    advance_to(node, feeds_of(node).table.find(feed).next_ms)


def decide(node, feed, value):
    report(node, feed, value)
    next_stage(node, feed)
