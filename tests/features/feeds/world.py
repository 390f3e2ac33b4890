"""A network with a dollar of four decimals, whose four voters report feeds and indexes."""

from msgspec.structs import replace

from outcry.exchange import BlockInput
from outcry.exchange.types.block import Reported
from outcry.exchange.types.genesis import Token
from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.types.actions import AddFeeds, FeedReport
from outcry.features.feeds.types.records import FeedTerms
from outcry.primitives.prices import Price
from tests.exchange.staking.staking_world import StakingWorld
from tests.exchange.world import QUOTE, codes

DOLLAR = 10_000
FUNDS = 100_000 * DOLLAR
BTC = 2
SILENT = "silent"
RAIN = FeedTerms("Rain in Berlin", "weather", (), (), 1, "mm", 60_000, 70_000, 80_000, 5_000, 1_000)
MATCH = replace(RAIN, title="A match", kind="sports", choices=("home", "draw", "away"), decimals=0)


class FeedWorld(StakingWorld):
    def __init__(self, **changes):
        super().__init__(**changes)
        first = len(self.chain.entries)
        for trader in self.outsiders:
            self.chain.add(trader.address, QUOTE, FUNDS - self.balance(trader, QUOTE)[0])
        keys = [trader.authorize() for trader in self.outsiders]
        self.run(*keys, report=self.chain.entries[first:])

    def make_exchange(self, **changes):
        tokens = [Token("BASE", 0), Token("USD", 4)]
        return super().make_exchange(tokens=tokens, **changes)

    @property
    def feeds(self):
        return self.exchange.context.the(Feeds)

    def feed(self, number=1):
        return self.feeds.table.find(number)

    def vote(self, motion, operators=range(4)):
        """The error codes that these operators get for a motion."""
        last = self.exchange.height + 100
        votes = [self.operators[at].envelope(motion, last_valid=last) for at in operators]
        return codes(self.run(*votes))

    def add_feed(self, terms=RAIN, **changes):
        assert self.vote(AddFeeds([replace(terms, **changes)])) == []
        return self.feeds.added

    def report(self, *values, feed=1, time_ms=None):
        """Let the voters report these values, by default as soon as they may."""
        time_ms = time_ms or max(self.exchange.time_ms + 10, self.feed(feed).terms.at_ms)
        reports = tuple(
            (place, FeedReport([(feed, value)]))
            for place, value in enumerate(values)
            if value != SILENT
        )
        block = BlockInput(self.exchange.height + 1, time_ms, (), (), reports=reports)
        return self.carry_out(block)

    def next_stage(self, feed=1):
        return self.run(time_ms=self.feed(feed).next_ms)

    def decide(self, value, feed=1):
        self.report(value, value, value, feed=feed)
        return self.next_stage(feed)

    def price(self, ticks, time_ms):
        prices = tuple(Reported(place, time_ms, (Price(BTC, ticks, 0, 3),)) for place in range(4))
        return self.carry_out(BlockInput(self.exchange.height + 1, time_ms, (), (), prices=prices))
