"""The check that no feature does anything that matters before it says that it is due."""

from outcry.exchange import BlockInput, Exchange
from outcry.exchange.feature import Feature
from outcry.exchange.hooks import SCHEDULED
from outcry.exchange.matching.halts import Halts
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.light_rollups import LightRollups
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.volumes import Volumes
from outcry.exchange.orders.parents import Parents
from outcry.exchange.types.block import Reported
from outcry.exchange.work.carry_over import CarryOver
from outcry.features.perpetuals.types.events import Funded
from outcry.features.staking.rules.pause_votes import PauseVotes
from outcry.primitives.prices import Price
from tests.all_features.findings import require

HORIZON_MS = 40 * DAY_MS
MOVE_PARTS = 1_000  # marks fall by one part with each block
CALLED_BY_OTHERS = {Inbox: "agreed", Rollups: "is_due", Parents: "work", Volumes: "count"}


def check_rest(exchange: Exchange) -> int:
    """Execute an empty block just before each time at which a feature is due; how many there were.

    Features whose time has come are switched off, or a busy one would excuse all others. So the
    exchange is of no use afterwards.

    The prices in these blocks ask for no rollup block: `due_ms` cannot foresee them, and validators
    wake by themselves if a price moves.
    """
    if exchange.due_ms() is None:
        return 0
    if exchange.perpetuals is not None:
        is_wanted = exchange.perpetuals.wants_rollup()
        exchange.perpetuals.wants_rollup = lambda: is_wanted
    end_ms, blocks = exchange.time_ms + HORIZON_MS, 0
    waiting = [one for one in exchange.features if one not in exchange.pauses.features]
    while waiting and exchange.time_ms < end_ms:
        first = min(waiting, key=lambda feature: feature.due_ms())
        time_ms = min(first.due_ms() - 1, end_ms)
        if time_ms > exchange.time_ms:
            _check_empty_block(exchange, time_ms)
            blocks += 1
        waiting.remove(first)
        _switch_off(exchange, first)
    return blocks


def _check_empty_block(exchange: Exchange, time_ms: int) -> None:
    contracts = {} if exchange.perpetuals is None else exchange.perpetuals.clearing.contracts
    prices = [
        Price(market=number, ticks=one.mark - one.mark // MOVE_PARTS, spread_ppm=0, sources=3)
        for number, one in contracts.items()
        if one.is_good
    ]
    reports = tuple(Reported(place, time_ms, prices) for place in range(len(exchange.inbox.powers)))
    block = BlockInput(exchange.height + 1, time_ms, (), prices=reports)
    bands = exchange.context.the(Halts).record()
    for event in exchange.apply(block).events:
        is_void = isinstance(event, Funded) and not contracts[event.market].holders
        require(is_void, f"nothing was due at {time_ms}, but there is {event}")
    require(exchange.context.the(Halts).record() == bands, "nothing was due, but a band has moved")


def _switch_off(exchange: Exchange, feature: Feature) -> None:
    for name in SCHEDULED:
        methods = getattr(exchange._hooks, name)
        methods[:] = [method for method in methods if method.__self__ is not feature]
    if isinstance(feature, CarryOver):
        feature.replace([])
    if isinstance(feature, LightRollups):
        feature.cut_if_due = lambda **_: None
    if isinstance(feature, PauseVotes):
        exchange.pauses.scheduled = list
    if type(feature) in CALLED_BY_OTHERS:
        setattr(feature, CALLED_BY_OTHERS[type(feature)], lambda *_: ())
