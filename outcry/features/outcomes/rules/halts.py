"""Stops trading before a market's closing time if its payout can be foreseen.

Otherwise anybody could take the resting orders without a risk.
"""

from collections.abc import Collection
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.types.resolutions import Move
from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.types.actions import VoidFeeds
from outcry.features.feeds.types.records import Feed
from outcry.features.outcomes.rules.markets import is_trading

CLOCK_LEAD_MS_MIN: Final = 1_000  # a voter's clock that is less ahead of block time is ignored


class OutcomeHalts:
    """Decides whether markets trade. `clocks` has those that are ahead of block time, by operator.

    After an outage, a minority can hold block time back while the result is known. But an order
    needs links of two thirds of the power, so more than a third has shown the true time by then.
    """

    def __init__(self, context: ExchangeContext) -> None:
        self._context, self._inbox = context, context.the(Inbox)
        self._resolutions = context.the(Resolutions)
        self._delay_ms = context.the(Feeds).timing.delay_ms
        self.clocks: dict[bytes, int] = {}

    def read_clocks(self) -> None:
        """Keep the clock in each voter's newest link, for as long as it is ahead of block time."""
        now_ms, holders = self._context.time_ms, self._inbox.holders
        for place, time_ms in self._context.clocks:
            operator = holders[place] if place < len(holders) else b""
            if operator and time_ms >= now_ms + CLOCK_LEAD_MS_MIN:
                self.clocks[operator] = time_ms
            else:
                self.clocks.pop(operator, None)
        for operator, time_ms in list(self.clocks.items()):
            if time_ms <= now_ms or operator not in holders:
                del self.clocks[operator]

    def metered_reason(self, feed: Feed) -> str:
        """As `reason`, for an action, which pays for the work."""
        self._context.engine.meter.look(len(self.clocks) + self._resolutions.vote_count)
        return self.reason(feed)

    def reason(self, feed: Feed) -> str:
        """Why markets on a feed take no orders now; empty if they do."""
        past = {voter for voter, time_ms in self.clocks.items() if time_ms >= feed.terms.closes_ms}
        if not is_trading(feed, self._context.time_ms) or self._exceed_a_third(past):
            return f"trading on feed {feed.number} has closed"
        votes = self._resolutions.votes_for(VoidFeeds)
        if self._exceed_a_third({voter for voter, vote in votes if feed.number in vote.feeds}):
            return f"operators are voting to void feed {feed.number}"
        if self._may_end_before(feed.next_ms + self._delay_ms):
            return "operators are moving the network, which may end before the result"
        return ""

    def _may_end_before(self, time_ms: int) -> bool:
        """Once a move is resolved, no further one can bring the end forward."""
        if self._resolutions.moving is not None:
            return self._resolutions.ends_ms < time_ms
        left_ms, votes = time_ms - self._context.time_ms, self._resolutions.votes_for(Move)
        return self._exceed_a_third(
            {voter for voter, vote in votes if vote.notice_days * DAY_MS < left_ms}
        )

    def _exceed_a_third(self, operators: Collection[bytes]) -> bool:
        if not operators:
            return False
        voters = self._inbox.powers_by_operator().items()
        support = sum(power for voter, power in voters if voter in operators)
        return 3 * support > sum(self._inbox.powers)
