"""The value locked, the volume and the yield of liquidity; see `LiquidityStatistics`."""

from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from fractions import Fraction
from typing import Any, Final, NamedTuple
from weakref import WeakKeyDictionary

from outcry.answers.holdings import ReferencePriceList
from outcry.exchange import Event
from outcry.exchange.types.events import Filled
from outcry.features.amm.rules.pool import Pool
from outcry.features.amm.service.tables import VOLUMES_OF_POOL, PoolVolumeRow
from outcry.features.amm.types.responses import LiquidityStatistics
from outcry.features.amm.types.terms import DAY_MS
from outcry.node.api.route import Call
from outcry.node.api.routes.risk import reference_of
from outcry.node.execution.history import Events
from outcry.node.execution.recorder import Recorder
from outcry.node.risk.reference import PriceSources, price_links, price_list
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.storage import ChainRecord, Index

RECOUNTED_POSITIONS_MAX: Final = 100  # a pool with more is added up once a minute
_MINUTE_MS, _HOUR_MS, _DAY_HOURS, _YEAR_DAYS = 60_000, 3_600_000, 24, 365

_COUNTED: Final = WeakKeyDictionary[Pool, tuple[int, tuple[int, int]]]()  # minute, and units


class VolumeRecorder(Recorder):
    """The recorder of the trades that pools have made."""

    def add_block(
        self, record: ChainRecord, _events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        sums: Counter[int] = Counter()
        for trade in by_type[Filled]:
            if not trade.maker:
                sums[trade.market] += trade.price * trade.size
        hour = record.block.time_ms // _HOUR_MS
        rows = [PoolVolumeRow(market, hour, min(sums[market], AMOUNT_MAX)) for market in sums]
        return record.with_rows(rows) if rows else record


class PoolActivity(NamedTuple):
    """The `prices` in the token `reference`, and pools' `notionals` of the last day by market."""

    reference: int
    prices: ReferencePriceList
    notionals: dict[int, int]

    def statistics(
        self, pool: Pool, held: tuple[int, int], share: Fraction, rewarded: Collection[int]
    ) -> LiquidityStatistics:
        """Statistics of `held` units with a `share` of the fees, and of rewards in some tokens."""
        book, value_of = pool.book, self.prices.value_of
        traded = self.notionals.get(book.market, 0) * book.tick_units
        volume = value_of(book.quote, int(traded * share))
        base, quote = value_of(book.base, held[0]), value_of(book.quote, held[1])
        if base is None or quote is None or volume is None:
            return LiquidityStatistics(
                book.symbol, None, volume and min(volume, AMOUNT_MAX), None, None
            )
        rewards = sum(
            value_of(one.token, one.units * DAY_MS // (one.until_ms - one.since_ms)) or 0
            for one in pool.rewards
            if one.token in rewarded and pool.curve.point.liquidity
        )
        value, daily = base + quote, (volume * pool.curve.fee_ppm, int(rewards * share * PPM))
        rates = (value and earned * _YEAR_DAYS // value for earned in daily)
        return LiquidityStatistics(
            book.symbol, *(min(one, AMOUNT_MAX) for one in (value, volume, *rates))
        )


async def read_activity(call: Call[Any, Any], markets: Iterable[int]) -> PoolActivity:
    """Read the reference prices, and at most a day's rows for each of these pools."""
    node = call.node
    sources, reference = PriceSources.of(node.exchange), reference_of(node, None)
    wanted, hour = set(markets), node.time_ms() // _HOUR_MS
    await call.services.wait_recorded(sources.height)
    links = await call.services.read(price_links, node.index, sources, reference)
    notionals = await call.services.read(_notionals, node.index, wanted, hour)
    return PoolActivity(reference, price_list(sources, links, reference), notionals)


def _notionals(index: Index, markets: Iterable[int], hour: int) -> dict[int, int]:
    return {
        market: sum(
            row.notional
            for row in index.page(VOLUMES_OF_POOL, (market,), _DAY_HOURS)
            if row.hour_number > hour - _DAY_HOURS
        )
        for market in markets
    }


def locked_units(pool: Pool, time_ms: int) -> tuple[int, int]:
    """The base and quote units of a pool's positions, without their earnings."""
    minute, units = _COUNTED.get(pool, (-1, (0, 0)))
    if minute != time_ms // _MINUTE_MS or len(pool.positions) <= RECOUNTED_POSITIONS_MAX:
        held = [position.principal() for position in pool.positions.values()]
        units = sum(base for base, _ in held), sum(quote for _, quote in held)
        _COUNTED[pool] = time_ms // _MINUTE_MS, units
    return units
