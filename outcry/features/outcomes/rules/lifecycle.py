"""Takes markets from their opening to their payout, in bounded steps."""

from collections import Counter
from itertools import islice
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.counting import count
from outcry.exchange.deadlines import Deadlines
from outcry.exchange.due import NOW
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.events import NO_SOURCE
from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.types.records import Feed
from outcry.features.outcomes.rules.collateral import Collateral
from outcry.features.outcomes.rules.markets import OutcomeMarket
from outcry.features.outcomes.rules.trading import ORDER_WORK, OutcomeTrading
from outcry.features.outcomes.types.errors import UnknownOutcome
from outcry.features.outcomes.types.events import OutcomeEnded

STEPS_PER_BLOCK_ITEMS_MAX: Final = 500  # cancellations and payouts; the others wait a block


class OutcomeMarkets:
    """The markets in the state, `by_number` in ascending order, and `by_feed` and target.

    due       the markets by the time at which their orders end, or their holders are paid
    revalued  the number of positions in markets whose feeds are no longer pending
    bonds     the units that their openers have reserved, by account and token
    """

    def __init__(
        self, context: ExchangeContext, collateral: Collateral, trading: OutcomeTrading
    ) -> None:
        self._context, self._collateral, self._trading = context, collateral, trading
        self._feeds = context.the(Feeds)
        self.by_number: dict[int, OutcomeMarket] = {}
        self.by_feed: dict[int, dict[int, OutcomeMarket]] = {}
        self.due = Deadlines()
        self.due_ms: dict[int, int] = {}
        self.revalued = 0
        self.bonds = Counter[tuple[Account, int]]()

    def find(self, number: int) -> OutcomeMarket:
        """The market with this number. Errors: `UnknownOutcome`."""
        if number not in self.by_number:
            raise UnknownOutcome(f"there is no outcome market {number}; {UnknownOutcome.advice}")
        return self.by_number[number]

    def add(self, market: OutcomeMarket, due_ms: int | None) -> None:
        """Add a new market, or a restored one with its positions."""
        self.by_number[market.number] = market
        self.by_feed.setdefault(market.feed.number, {})[market.target] = market
        self._feeds.users[market.feed.number] = self._follow
        self._trading.books.open(market)
        count(self.bonds, (market.opener, self._collateral.token), market.bond)
        self._schedule(market, due_ms)
        if market.feed.state != "pending":
            self.revalued += len(market.positions)

    def work(self) -> None:
        """Do one block's share of what is due.

        Effects: `OutcomeOrderClosed`, `OutcomePaid`, `OutcomeEnded`.
        """
        steps = STEPS_PER_BLOCK_ITEMS_MAX
        for market in map(self.find, self.due.passed(self._context.time_ms)):
            steps -= self._cancel_orders(market, steps)
            if market.feed.has_ended:
                steps -= self._pay_holders(market, steps)
            if not steps:
                return
            self._schedule(market, None)
            if market.feed.has_ended:
                self._remove(market)

    def _follow(self, feed: Feed) -> None:
        markets = self.by_feed[feed.number].values()
        self._context.engine.meter.add(len(markets))
        for market in markets:
            if market.feed.state == "pending" and feed.state != "pending":
                self.revalued += len(market.positions)
            market.feed = feed
            if feed.has_ended:
                self._schedule(market, NOW)

    def _schedule(self, market: OutcomeMarket, due_ms: int | None) -> None:
        if market.number in self.due_ms:
            self.due.entries.remove((self.due_ms.pop(market.number), market.number))
        if due_ms is not None:
            self.due_ms[market.number] = due_ms
            self.due.entries.add((due_ms, market.number))

    def _cancel_orders(self, market: OutcomeMarket, most: int) -> int:
        orders = list(islice(self._trading.books.resting(market), most))
        for order in orders:
            self._trading.cancel(order, "closed", NO_SOURCE)
        return len(orders)

    def _pay_holders(self, market: OutcomeMarket, most: int) -> int:
        holders = list(islice(market.positions, most))
        for account in holders:
            self._collateral.pay_out(market, account)
        self._context.engine.meter.add(ORDER_WORK * len(holders))
        self.revalued -= len(holders)
        return len(holders)

    def _remove(self, market: OutcomeMarket) -> None:
        feed = market.feed.number
        del self.by_number[market.number], self.by_feed[feed][market.target]
        if not self.by_feed[feed]:
            del self.by_feed[feed], self._feeds.users[feed]
        self._trading.books.close(market)
        count(self.bonds, (market.opener, self._collateral.token), -market.bond)
        self._context.money.release(market.opener, self._collateral.token, market.bond)
        fields = market.number, market.yes_ticks, market.bond
        history = feed, market.target, market.last_ticks, market.volume
        self._context.engine.emit(OutcomeEnded(NO_SOURCE, market.opener.address, *fields, *history))
