"""The value of an account's contracts, now and over time.

At the first time of a period, on which its PnL depends, contracts count at their market's result
or last trade. Later points follow only the account's own fills, which saves a query for each.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import partial
from typing import Final, NamedTuple, Self

from outcry.exchange import Exchange
from outcry.features.feeds.rules import Feeds
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.rules.markets import OutcomeMarket, OutcomePosition
from outcry.features.outcomes.service.tables import (
    ENTRIES_OF_ACCOUNT,
    TRADES_OF_OUTCOME,
    OutcomeEntryRow,
)
from outcry.features.outcomes.types.actions import CONTRACT_TICKS, ticks_of
from outcry.node.risk.past import Amounts, Flow, PastHoldings, Reading
from outcry.storage import Span

PRICE_QUERY_ROWS: Final = 25  # of a reading's budget; once that is spent, present prices stand in


class PricedContracts(NamedTuple):
    """An account's contracts in one market, with the price at which Yes counts."""

    yes: int = 0
    no: int = 0
    yes_ticks: int = CONTRACT_TICKS // 2

    @classmethod
    def of(cls, market: OutcomeMarket, position: OutcomePosition) -> Self:
        """A position at its market's result, or before that at the last trade."""
        ticks = market.last_ticks if market.feed.state == "pending" else market.yes_ticks
        return cls(position.held["yes"], position.held["no"], ticks)

    @property
    def worth_ticks(self) -> int:
        """Their value."""
        return self.yes * self.yes_ticks + self.no * ticks_of("no", self.yes_ticks)

    def plus(self, row: OutcomeEntryRow, sign: int) -> Self:
        """These contracts and those of a row, or with a sign of -1 without them."""
        return self._replace(yes=self.yes + sign * row.yes_size, no=self.no + sign * row.no_size)


class PastContracts:
    """A copy of an account's positions, from which a thread can `read` their past."""

    def __init__(self, exchange: Exchange, address: bytes) -> None:
        collateral = exchange.context.the(Outcomes).collateral
        own = collateral.positions.get(exchange.accounts.known(address), {})
        self._now = {market.number: PricedContracts.of(market, own[market]) for market in own}
        self._address, self._height = address, exchange.height
        self._token, self._tick_units = collateral.token, collateral.tick_units
        self._delay_ms = exchange.context.the(Feeds).timing.delay_ms
        self._payouts_ms = {
            market.number: exchange.time_ms if market.feed.has_ended else market.feed.next_ms
            for market in own
            if market.feed.value is not None
        }

    def read(self, reading: Reading, times: Sequence[int]) -> PastHoldings:
        """See `PastReader`."""
        page = partial(reading.index.page, ENTRIES_OF_ACCOUNT, (self._address,))
        rows, known_ms = reading.since(times[0], page)
        rows = [row for row in rows if row.height <= self._height]
        known = [at_ms for at_ms in times if at_ms >= known_ms or not (rows or self._now)]
        ticks = list(self._replay(reading, rows, known)) if known else []
        ticks.append(sum(one.worth_ticks for one in self._now.values()))
        amounts: list[Amounts | None] = [None] * (len(times) - len(known))
        amounts += [Amounts({self._token: one * self._tick_units}) for one in ticks]
        moves = [Flow(row.time_ms, self._token, row.sign * row.units) for row in rows]
        return PastHoldings(amounts, moves)

    def _replay(
        self, reading: Reading, rows: list[OutcomeEntryRow], times: list[int]
    ) -> Iterator[int]:
        """The value in ticks before each time. The rows are the newest first."""
        later = [row for row in rows if row.time_ms >= times[0]]
        held = defaultdict(PricedContracts, self._now)
        for row in later:
            held[row.outcome] = held[row.outcome].plus(row, -row.sign)
        results = dict(self._results_before(later, times[0]))
        for outcome, one in held.items():
            if outcome in results:
                held[outcome] = one._replace(yes_ticks=results[outcome])
            elif one.yes != one.no and (ticks := _traded_before(reading, outcome, times[0])):
                held[outcome] = one._replace(yes_ticks=ticks)
        total = sum(one.worth_ticks for one in held.values())
        for time_ms in times:
            while later and later[-1].time_ms < time_ms:
                row = later.pop()
                total -= held[row.outcome].worth_ticks
                held[row.outcome] = self._after(held[row.outcome], row)
                total += held[row.outcome].worth_ticks
            yield total

    def _results_before(
        self, rows: list[OutcomeEntryRow], time_ms: int
    ) -> Iterator[tuple[int, int]]:
        """The payout of Yes in markets that pay so soon after a time that they had a result."""
        until_ms = time_ms + self._delay_ms
        for outcome, payout_ms in self._payouts_ms.items():
            if payout_ms < until_ms:
                yield outcome, self._now[outcome].yes_ticks
        for row in rows:
            if row.kind == "result" and row.time_ms < until_ms:
                is_yes = row.units == row.yes_size * CONTRACT_TICKS * self._tick_units
                yield row.outcome, CONTRACT_TICKS if is_yes else 0

    def _after(self, held: PricedContracts, row: OutcomeEntryRow) -> PricedContracts:
        if row.kind in ("buy", "sell"):
            price = row.units // (row.yes_size + row.no_size) // self._tick_units
            held = held._replace(yes_ticks=ticks_of("yes" if row.yes_size else "no", price))
        return held.plus(row, row.sign)


def _traded_before(reading: Reading, outcome: int, time_ms: int) -> int | None:
    """The price of Yes in a market's last trade before a time, if it can be read."""
    if reading.rows <= 0:
        return None
    reading.rows -= PRICE_QUERY_ROWS
    trades = reading.index.page(TRADES_OF_OUTCOME, (outcome,), 1, span=Span(to_ms=time_ms))
    return trades[0].trade_ticks if trades else None
