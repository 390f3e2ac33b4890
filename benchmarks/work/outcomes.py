"""The state with many feeds and outcome markets, and the envelopes that run their loops."""

from collections.abc import Iterator
from itertools import count, islice

from benchmarks.work.timing import Sample
from benchmarks.work.world import WEALTH_UNITS, LargeWorld
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.actions import CancelAll, Lifetime
from outcry.features.feeds.types.actions import MOTION_FEEDS_ITEMS_MAX, AddFeeds, VoidFeeds
from outcry.features.feeds.types.records import CHOICES_ITEMS_MAX, TITLE_CHARS_MAX, FeedTerms
from outcry.features.outcomes.rules.trading import MAKERS_ITEMS_MAX
from outcry.features.outcomes.types.actions import (
    CancelOutcome,
    OpenIndexOutcome,
    OpenOutcome,
    SetOutcomeAccess,
)
from outcry.features.staking.types.actions import TopUp
from tests.exchange.perpetual_world import BTC, USD, XOM
from tests.features.outcomes.world import buy


def raise_stakes(world: LargeWorld) -> None:
    """Bond so much that the voters' stakes cap no open interest."""
    for operator in world.operators:
        world.deposit(operator.address, XOM, 100 * WEALTH_UNITS)
        world.build(operator, [TopUp(100 * WEALTH_UNITS)])


def feed_terms(title: str, choices: tuple[str, ...] = ()) -> FeedTerms:
    """The terms of a feed that closes on the second day."""
    return FeedTerms(
        title, "json", (), choices, 0, "", DAY_MS, 2 * DAY_MS, 3 * DAY_MS, DAY_MS, 10**9
    )


def many_outcomes(world: LargeWorld) -> Iterator[Sample]:
    """Time the longest motions, new markets among many, and the voiding of all at once."""
    raise_stakes(world)
    owner, operator = world.owner(), world.operators[0]
    feeds = (feed_terms(str(number)) for number in count())
    motions = (AddFeeds(list(islice(feeds, MOTION_FEEDS_ITEMS_MAX))) for _ in count())
    world.resolve(islice(motions, len(world.many(28))))
    choices = tuple(str(number).ljust(40, "é") for number in range(CHOICES_ITEMS_MAX))
    longest = [feed_terms(str(number).ljust(TITLE_CHARS_MAX, "é"), choices) for number in range(8)]
    yield world.repeat(operator, AddFeeds(longest))
    yield world.time_senders(world.operators, [next(motions)].copy, runs=1)
    on_feed = (OpenOutcome(1, target, USD) for target in count())
    on_index = (OpenIndexOutcome(BTC, DAY_MS + 900_000 * at, 1, USD) for at in count())
    world.build(owner, islice(on_feed, len(world.many(3_800))))
    yield world.time(owner, lambda: list(islice(on_feed, 8)))
    yield world.time(owner, lambda: list(islice(on_index, 8)))
    yield from _orders(world)
    voiding = VoidFeeds(list(range(1, MOTION_FEEDS_ITEMS_MAX + 1)))
    yield world.repeat(operator, SetOutcomeAccess(is_on=True, requirement=None))
    yield world.repeat(operator, voiding)
    yield world.time_senders(world.operators, lambda: [voiding], runs=1)
    for _ in world.many(20):  # in which the markets end
        world.run()


def _orders(world: LargeWorld) -> Iterator[Sample]:
    maker, taker = world.owner(), world.owner()
    crowd = [world.owner() for _ in world.many(MAKERS_ITEMS_MAX)]
    yield world.time_crowd(crowd, buy(1, "yes", 50))
    yield world.time(taker, lambda: [buy(len(crowd), "no", 50)], 1)
    yield world.repeat(taker, buy(1, "no", 1, Lifetime.IOC))
    yield world.repeat(taker, buy(1, "no", 1))
    yield world.time(taker, lambda: [CancelAll(None)], 1, runs=1)
    world.build(maker, (buy(1, "yes", 1 + at % 90) for at in world.many(1_000)))
    yield world.time(maker, lambda: [buy(1, "no", 99, Lifetime.FOK)])
    yield world.time(maker, lambda: [CancelOutcome(2, None)] * 8)
    yield world.repeat(maker, CancelOutcome(1, 0))
    yield world.time(taker, lambda: [buy(1, "no", 99)] * 4)
    yield world.time(maker, lambda: [buy(1, "no", 50, Lifetime.IOC)], 1, runs=1)
    yield world.time(maker, lambda: [CancelOutcome(1, None)], 1, runs=1)
