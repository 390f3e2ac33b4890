"""One account: its value, where that lies, and the measures of its risk.

Deposits, withdrawals, transfers, stakes, validators' earnings and moves of margin are flows, while
fees and lost bonds lower the return. A token's inflow is the highest net amount that had come in at
any time of the day, so money that leaves and returns counts once. On a day without trades the last
price stays, and before its first trade a token has the price of that trade.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from outcry.node.risk.measures import Day, Measure, maximum_drawdown, sharpe_ratio, value_at_risk
from outcry.node.risk.prices import PriceHistory, Prices
from outcry.node.risk.reference import PriceSources
from outcry.storage import DAY_MS, MARGIN_TOKEN, FlowRow, Index, OpeningBalanceRow

DAYS_MAX: Final = 365  # what is older counts no more


@dataclass(frozen=True, slots=True)
class Holder:
    """An account's balances by token, free and reserved, after the block at `height`.

    `margin_token` is the network's, if it has one.
    """

    address: bytes
    balances: Sequence[tuple[int, int]]
    height: int
    time_ms: int
    margin_token: int | None = None


class Holding(NamedTuple):
    """Units of a token, and their value; None if the token has no reference price."""

    token: int
    units: int
    value: float | None


@dataclass(frozen=True, slots=True)
class Assessment:
    """An account's risk assessment, with all values in units of the reference token.

    `in_orders` is the part of the `value` that is reserved, `exposure` what is not in the reference
    token. `value_at_risk` is a part of the value. `days` are those with a balance, the oldest
    first; the last one runs.
    """

    value: float
    in_orders: float
    exposure: float
    holdings: list[Holding]
    value_at_risk: Measure
    sharpe_ratio: Measure
    maximum_drawdown: Measure
    days: list[Day]


def assess(
    index: Index, sources: PriceSources, holder: Holder, reference: int
) -> Assessment | None:
    """Reads at most 366 days of each token and market.

    None while the index is not at the holder's height: behind it, or ahead by a deposit or the like
    of this account. Then begin again with the present holder.
    """
    newest = index.newest()
    if holder.height and (newest is None or newest.height < holder.height):
        return None
    today_ms = holder.time_ms - holder.time_ms % DAY_MS
    starts = range(max(0, today_ms - DAYS_MAX * DAY_MS), today_ms + 1, DAY_MS)
    flows = index.flows(holder.address, starts[0], len(starts))  # first, before more blocks come
    if any(flow.height > holder.height for flow in flows):
        return None
    prices = PriceHistory(index, sources, reference).series("1d", starts)
    days = _days(index, holder, starts, prices, flows)
    holdings = [
        Holding(token, sum(units), sum(units) * prices[token].at[-1] if token in prices else None)
        for token, units in enumerate(holder.balances)
        if any(units)
    ]
    value = sum(item.value or 0.0 for item in holdings)
    gains = [(day.start_ms, day.gain) for day in days]
    over = [gain for start_ms, gain in gains if gain is not None and start_ms < today_ms]
    return Assessment(
        value=value,
        in_orders=sum(
            reserved * prices[token].at[-1]
            for token, (_, reserved) in enumerate(holder.balances)
            if reserved and token in prices
        ),
        exposure=sum(item.value or 0.0 for item in holdings if item.token != reference),
        holdings=holdings,
        value_at_risk=_value_at_risk(holdings, prices, reference),
        sharpe_ratio=sharpe_ratio(over),
        maximum_drawdown=maximum_drawdown([gain for _, gain in gains if gain is not None]),
        days=[day for day in days if day.gain is not None],
    )


def _value_at_risk(
    holdings: Sequence[Holding], prices: Mapping[int, Prices], reference: int
) -> Measure:
    """Historical simulation: what each past day would do to the present holdings."""
    value = sum(item.value or 0.0 for item in holdings)
    if not value:
        return Measure(None, 0, "needs a balance that has a price")
    exposed = [
        (item.value / value, prices[item.token])
        for item in holdings
        if item.value and item.token != reference
    ]
    if not exposed:
        return Measure(0.0, 0)
    first, today = max(known.first for _, known in exposed), len(exposed[0][1].at) - 2
    return value_at_risk(
        [
            sum(share * (known.at[day + 1] / known.at[day] - 1) for share, known in exposed)
            for day in range(first, today)
        ]
    )


def _days(
    index: Index,
    holder: Holder,
    starts: Sequence[int],
    prices: Mapping[int, Prices],
    flows: Sequence[FlowRow],
) -> list[Day]:
    """All of them, also those without a balance."""
    count = len(starts)
    worth, inflow, outflow = [0.0] * (count + 1), [0.0] * count, [0.0] * count
    for token, held in enumerate(held_by_day(index, holder, starts)):
        if any(held) and token in prices:
            for number, price in enumerate(prices[token].at):
                worth[number] += held[number] * price
    for flow in flows:
        paid = holder.margin_token if flow.token == MARGIN_TOKEN else flow.token
        if paid is not None and paid in prices:
            number = starts.index(flow.day_ms)
            at_first, at_last = prices[paid].at[number : number + 2]
            inflow[number] += flow.peak * at_first
            outflow[number] += (flow.peak - flow.net) * at_last
    return list(map(Day, starts, worth, inflow, outflow, worth[1:]))


def held_by_day(index: Index, holder: Holder, starts: Sequence[int]) -> list[list[int]]:
    """By token: its units when each of these days began, which end with today, and now."""
    rows: dict[int, list[OpeningBalanceRow]] = {}
    for row in index.opening_balances(holder.address, starts[0], len(starts)):
        rows.setdefault(row.token, []).append(row)
    balances = enumerate(holder.balances)
    return [_held(rows.get(token, []), starts, sum(units)) for token, units in balances]


def _held(rows: list[OpeningBalanceRow], starts: Sequence[int], now: int) -> list[int]:
    """Units of a token when each day began, and now: a day without a row began like the next."""
    found = [now]
    for start_ms in reversed(starts):
        while rows and rows[-1].day_ms >= start_ms:
            now = rows.pop().units
        found.append(now)
    return found[::-1]
