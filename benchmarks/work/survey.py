"""Times every kind of action in random histories of the driver in `tests/all_features`."""

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace

from benchmarks.work.populated import populated
from benchmarks.work.timing import Sample, time_envelopes, without_collector
from benchmarks.work.world import DRIVER_UNITS, PRICE
from outcry.exchange import Exchange
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, Action, Together
from outcry.primitives import codec
from tests.all_features.actions import ACTIONS, Row
from tests.all_features.blocks import Blocks
from tests.all_features.history import BEACON_BLOCKS, PAUSED_BLOCKS
from tests.all_features.scenario import HISTORY_BLOCKS, TOPICS, scenario_of
from tests.all_features.traffic import FLOOD_BYTES_MAX, Traffic
from tests.all_features.values import Draw
from tests.exchange.world import restored

REPLICAS = 4
RESTORE_BLOCKS = 20  # then one replica is restored from a snapshot, and has to count the same work
HISTORIES_MAX = 10 * len(TOPICS)
FULL_SHARE = 0.15  # of the envelopes are filled with actions of their kind
FEW_ACTIONS = 5  # in a longer envelope, refusals may hide the time of a success


class UniformTraffic(Traffic):
    """Traffic whose envelopes hold one action, as many of its kind as fit, or an atomic group.

    It prefers the `missing` kinds of action that belong to its main topic.
    """

    def __init__(self, draw: Draw, missing: Collection[str]) -> None:
        super().__init__(draw)
        self._missing = missing

    def _row(self) -> Row:
        rows = _rows_of(self.draw.scenario.topics[0], self._missing)
        return self.draw.choice(rows) if rows and self.draw.chance(0.3) else super()._row()

    def actions(self, first: Row | None = None) -> list[Action]:
        draw, row = self.draw, first or self._row()
        actions = super().actions(row)
        if Together() in actions:
            return actions
        action, sender = self._action(row), draw.account
        if action.is_slow or not draw.chance(FULL_SHARE):
            return [action]
        count = min(ACTIONS_ITEMS_MAX, FLOOD_BYTES_MAX // len(codec.encode(action)))
        is_repeated = draw.chance(0.5)
        more = [action if is_repeated else row.generate(draw) for _ in range(count - 1)]
        draw.account = sender
        return [action, *(one for one in more if type(one) is type(action))]


def _rows_of(topic: str, kinds: Collection[str]) -> list[Row]:
    return [row for kind, row in ACTIONS.items() if row.topic == topic and kind.__name__ in kinds]


def survey(history: Callable[[int, Collection[str]], Iterator[Sample]]) -> Iterator[Sample]:
    """The envelopes of a history for each topic, and of more until all kinds have succeeded."""
    missing = {kind.__name__ for kind in ACTIONS}
    for seed in range(HISTORIES_MAX):
        if seed < len(TOPICS) or _rows_of(TOPICS[seed % len(TOPICS)], missing):
            for sample in history(seed, missing):
                if not sample.is_refused and sample.actions <= FEW_ACTIONS:
                    missing.discard(sample.kind)
                yield sample


def time_history(
    seed: int, missing: Collection[str] = (), blocks: int = HISTORY_BLOCKS
) -> Iterator[Sample]:
    """The envelopes of one history, under the newest protocol and with the real limits."""
    scenario = replace(scenario_of(seed), has_small_limits=False)
    with scenario.limits():
        replicas = [scenario.first_state() for _ in range(REPLICAS)]
        draw = Draw(scenario, replicas[0])
        source = Blocks(draw)
        source.traffic = UniformTraffic(draw, missing)
        first = source.next()
        for exchange in replicas:
            exchange.apply(first)
        for height in range(1, blocks):
            if height % RESTORE_BLOCKS == 0:
                replicas[1] = restored(replicas[0])
            yield from _time_next_block(replicas, source)


def time_populated_history(
    seed: int, missing: Collection[str] = (), blocks: int = HISTORY_BLOCKS, share: float = 1
) -> Iterator[Sample]:
    """The envelopes of one history that continues the `populated` state."""
    scenario = replace(scenario_of(seed), has_small_limits=False, first_ms=0)
    world = populated(share, has_pool=scenario.topics[0] != "resolutions")
    wealth = (DRIVER_UNITS,) * len(scenario.wealth)
    scenario = replace(scenario, genesis=world.exchange.genesis, wealth=wealth)
    with scenario.limits(), without_collector():
        snapshot = take(world.exchange)
        replicas = [restored(world.exchange, snapshot) for _ in range(REPLICAS)]
        draw = Draw(scenario, replicas[0])
        draw.spot, source = PRICE, Blocks(draw)
        source.traffic = UniformTraffic(draw, missing)
        source.traffic.inbox.entries += world.chain.entries
        for _ in range(blocks):
            yield from _time_next_block(replicas, source)


def _time_next_block(replicas: Sequence[Exchange], source: Blocks) -> list[Sample]:
    for exchange in replicas:
        exchange.pauses.end_with_epoch(exchange.height - PAUSED_BLOCKS)
        if exchange.height % BEACON_BLOCKS == 0:
            exchange.hear_beacon(exchange.root)
    return time_envelopes(replicas, source.next())
