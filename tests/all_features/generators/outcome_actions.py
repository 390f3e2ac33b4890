"""Generators for feeds and outcome markets, and the voters' reports on feeds."""

from random import Random

from outcry.exchange.types.actions import Action, Lifetime, Side
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.rules.timing import DEVELOPMENT_TIMING
from outcry.features.feeds.types.actions import (
    REPORTED_ITEMS_MAX,
    WITHDRAWN,
    AddFeeds,
    FeedReport,
    ReportedValue,
    VoidFeeds,
)
from outcry.features.feeds.types.records import TIME_MS_MAX, VALUE_UNITS_MAX, Feed, FeedTerms
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.rules.markets import OutcomeMarket, is_trading
from outcry.features.outcomes.types import actions
from outcry.features.staking.types.actions import TopUp
from outcry.primitives.codec import AMOUNT_MAX
from tests.all_features.actions import generates
from tests.all_features.scenario import XOM
from tests.all_features.values import Draw, within

STAKE_PARTS = 10  # voters bond one such part of a deposit, or the cap would allow no contract
CHOICES = ("home", "draw", "away")
BEHAVIOURS = ("right", "right", "corrected", "late", "split", "cancelled", "silent")


def trading_markets(draw: Draw) -> list[OutcomeMarket]:
    """The outcome markets that take orders, the oldest first."""
    return [one for one in _markets(draw) if is_trading(one.feed, draw.exchange.time_ms)]


def window_end_ms(now_ms: int, windows: int) -> int:
    """The end of an averaging window, counted from the present one."""
    window_ms = DEVELOPMENT_TIMING.window_ms
    return min((now_ms // window_ms + 1 + windows) * window_ms, TIME_MS_MAX)


def preferred_outcome_action(draw: Draw) -> type[Action] | None:
    """Under this main topic: stakes and feeds first, and then so many orders that they meet."""
    outcomes = draw.exchange.context.get(Outcomes)
    if draw.scenario.topics[0] != "outcomes" or outcomes is None or draw.chance(0.6):
        return None
    if not outcomes.access.is_on or outcomes.access.requirement:
        return draw.one(actions.SetOutcomeAccess, actions.PlaceOutcome)
    return AddFeeds if _lacks_stakes(draw) else actions.PlaceOutcome


def _markets(draw: Draw) -> list[OutcomeMarket]:
    outcomes = draw.exchange.context.get(Outcomes)
    return list(outcomes.markets.by_number.values()) if outcomes else []


def _feeds(draw: Draw) -> list[Feed]:
    feeds = draw.exchange.context.get(Feeds)
    return list(feeds.table) if feeds else []


def _lacks_stakes(draw: Draw) -> bool:
    voters = map(draw.exchange.accounts.known, filter(None, draw.exchange.inbox.holders or ()))
    units = draw.scenario.wealth[XOM] // STAKE_PARTS
    return sum(2 * one.bonded < units <= one.wallets[XOM].free for one in voters) > 1


# ---- motions ----------------------------------------------------------------------------------


def _terms(draw: Draw) -> FeedTerms:
    closes_ms = draw.exchange.time_ms + draw.one(3_000, 20_000, 40_000, 40_000)
    times = (min(closes_ms + later_ms, TIME_MS_MAX) for later_ms in (0, 1_000, 7_000))
    question = f"Feed {draw.randrange(99)}", "json", (("path", "/a"),), draw.one((), CHOICES), 0, ""
    return FeedTerms(*question, *times, 1_000, draw.one(2, 15, 10**6))


@generates(AddFeeds, "outcomes", 1, "validators")
def _add_feeds(draw: Draw) -> Action:
    if "outcomes" in draw.scenario.topics and _lacks_stakes(draw):
        return TopUp(draw.scenario.wealth[XOM] // STAKE_PARTS)
    return AddFeeds([_terms(draw) for _ in range(draw.one(1, 1, 3))])


@generates(VoidFeeds, "outcomes", 0.3, "validators")
def _void_feeds(draw: Draw) -> Action:
    feeds = draw.one(_feeds(draw), [market.feed for market in _markets(draw)])
    return VoidFeeds([draw.one(*feeds).number if feeds else 1 for _ in range(draw.one(1, 2))])


def as_next_voter(action: Action) -> Action:
    """Operators who void the same feeds need not name them in the same order."""
    return VoidFeeds(action.feeds[::-1]) if isinstance(action, VoidFeeds) else action


@generates(actions.SetOutcomeAccess, "outcomes", 0.2, "validators")
def _set_access(draw: Draw) -> Action:
    requirement = ClaimRequirement(18, [], draw.one([], [1])) if draw.chance(0.25) else None
    return actions.SetOutcomeAccess(draw.chance(0.75), requirement)


# ---- markets and orders -----------------------------------------------------------------------


@generates(actions.OpenOutcome, "outcomes")
def _open(draw: Draw) -> Action:
    feeds = [one for one in _feeds(draw) if isinstance(one.terms, FeedTerms)][-3:]
    feed = draw.one(*feeds).number if feeds else 1
    return actions.OpenOutcome(feed, draw.one(-1, 0, 1, 1, 2), AMOUNT_MAX)


@generates(actions.OpenIndexOutcome, "outcomes", 0.4)
def _open_on_index(draw: Draw) -> Action:
    index, at_ms = draw.perpetual_market(), window_end_ms(draw.exchange.time_ms, draw.one(0, 2, 4))
    target = within(draw.mark * draw.one(9, 10, 11) // 10, 2**31 - 1)
    return actions.OpenIndexOutcome(index, at_ms, target, draw.scenario.dollar)


@generates(actions.PlaceOutcome, "outcomes", 2)
def _place(draw: Draw) -> Action:
    markets = _markets(draw) if draw.chance(0.1) else trading_markets(draw)[:2]
    if not markets:
        return draw.one(_open, _open, _open_on_index)(draw)
    market, side, answer = draw.one(*markets), Side.BUY, draw.one("yes", "no")
    size, price = draw.one(1, 1, 3, 10, 40), draw.one(1, 45, 50, 50, 55, 99)
    if market.positions and draw.chance(0.4):
        draw.account, position = draw.one(*market.positions.items())
        side, answer = Side.SELL, max(position.held, key=position.free)
        size = within(draw.one(1, size, position.free(answer)), actions.ORDER_CONTRACTS_MAX)
    lifetime = Lifetime.GTC if draw.chance(0.6) else draw.one(*Lifetime)
    return actions.PlaceOutcome(market.number, side, answer, price, size, lifetime)


@generates(actions.CancelOutcome, "outcomes", 0.7)
def _cancel(draw: Draw) -> Action:
    outcomes = draw.exchange.context.get(Outcomes)
    if outcomes is None or not outcomes.trading.books.orders:
        return actions.CancelOutcome(1, 1)
    order = draw.one(*outcomes.trading.books.orders.values())
    draw.account = order.account if draw.chance(0.9) else draw.account
    return actions.CancelOutcome(order.market.number, draw.one(order.number, None))


# ---- reports ----------------------------------------------------------------------------------


def feed_reports(draw: Draw, places: list[int]) -> tuple[tuple[int, FeedReport], ...]:
    """Reports on the feeds that have closed, some early, false, impossible or withdrawn."""
    pending = [one for one in _feeds(draw) if one.state == "pending"]
    closed = [one for one in pending if one.terms.closes_ms <= draw.exchange.time_ms + 1_000]
    if not closed or draw.chance(0.3):
        return ()
    feeds = closed[:REPORTED_ITEMS_MAX]
    return tuple(
        (at, FeedReport([(one.number, said) for one in feeds for said in _values(draw, one, at)]))
        for at in (*places, draw.randrange(8))
    )


def _values(draw: Draw, feed: Feed, place: int) -> list[ReportedValue]:
    """The value that a voter reports now, if any. Each feed has one of the `BEHAVIOURS`."""
    source = Random(f"feed {draw.scenario.seed} {feed.number}")
    truth, behaviour = source.randrange(len(CHOICES)), source.choice(BEHAVIOURS)
    if place and (behaviour == "silent" or (behaviour == "late" and feed.extensions < 2)):
        return []
    if draw.chance(0.1):
        return [draw.one(None, WITHDRAWN, -1, 0, VALUE_UNITS_MAX)]
    if behaviour == "corrected" and draw.exchange.time_ms < feed.terms.at_ms + 2_000:
        return [(truth + 1) % len(CHOICES)]
    return [{"split": place % len(CHOICES), "cancelled": None}.get(behaviour, truth)]


def voters_clocks(draw: Draw, places: list[int], time_ms: int) -> tuple[tuple[int, int], ...]:
    """The times in the voters' links. Under this main topic, some run ahead now and then."""
    is_skewed = draw.scenario.topics[0] == "outcomes" and draw.chance(0.03)
    leads_ms = (0, 999, 30_000, AMOUNT_MAX)
    return tuple(
        (place, min(time_ms + draw.one(*leads_ms), AMOUNT_MAX) if is_skewed else time_ms)
        for place in places
    )
