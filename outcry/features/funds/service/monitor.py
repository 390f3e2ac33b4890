"""The monitor of funds: their metrics, and the alerts that follow from them."""

from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from itertools import starmap
from typing import TYPE_CHECKING, Any, Final

import trio

from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.daily_limits import Limit
from outcry.features.funds.rules import FundQueues, Treasury
from outcry.features.funds.rules.tickets import QueueId
from outcry.features.funds.service.history import FundHistory, FundHistoryRecord
from outcry.features.funds.service.tables import EXPIRED_BY_TIME
from outcry.features.funds.service.views import all_funds, treasury_view
from outcry.features.funds.types.responses import FundAlert
from outcry.features.notes.rules.feature import Notes
from outcry.features.notes.service.progress import LogProgress
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.primitives.notes.entries import decode_entry
from outcry.storage.faults import HISTORY_FAILURES

if TYPE_CHECKING:
    from outcry.node.node import Node

PROGRESS_FILE: Final = "funds.progress"
REFRESH_S: Final = 5.0
READ_ITEMS_MAX: Final = 200  # entries or rows at once; then other tasks get their turn
SIZE_PURCHASES_MIN: Final = 10  # fewer: an alert
OUTFLOW_PERCENT_MIN: Final = 10  # of a fund's shares in an hour: an alert


@dataclass(frozen=True)
class FundStatistics:
    """The funds, their queues and the treasury.

    shares           shares of this fund in private notes
    tickets          tickets that wait in this fund's queues
    batches          batches of the last day
    expired_tickets  tickets that expired in the last hour
    rare_sizes       sizes that were bought, but fewer than 10 times
    outflow_percent  part of the shares that was redeemed in the last hour
    limit_percent    part of this fund's daily limit on redemptions that is used
    treasury_units   free and allocated units of this token in the treasury
    treasury_empty   1 if the treasury cannot pay one fee, or has no dollars
    """

    shares: dict[int, int]
    tickets: dict[int, int]
    batches: dict[int, int]
    expired_tickets: dict[int, int]
    rare_sizes: dict[int, int]
    outflow_percent: dict[int, int]
    limit_percent: dict[int, int]
    treasury_units: dict[str, int]
    treasury_empty: bool

    def alerts(self) -> Iterator[FundAlert]:
        """The alerts that docs/operations/alerts.yml raises for these numbers."""
        for fund in self.shares:
            if self.expired_tickets[fund]:
                yield FundAlert("tickets_expire", fund, self.expired_tickets[fund])
            if self.rare_sizes[fund]:
                yield FundAlert("rare_sizes", fund, self.rare_sizes[fund])
            if self.outflow_percent[fund] >= OUTFLOW_PERCENT_MIN:
                yield FundAlert("outflow", fund, self.outflow_percent[fund])
        if self.treasury_empty:
            yield FundAlert("treasury_empty", None, 0)


_BY_FUND: Final = (
    "shares",
    "tickets",
    "batches",
    "expired_tickets",
    "rare_sizes",
    "outflow_percent",
    "limit_percent",
)
FUNDS_SHOWN: Final = Shown(labels=dict.fromkeys(_BY_FUND, "fund") | {"treasury_units": "token"})


class FundMonitor(Service):
    """Keeps the `history` of funds up to date. It reads nothing until a fund has opened."""

    def __init__(self, node: "Node") -> None:
        super().__init__(node)
        self.history = FundHistory()
        self._reading = trio.Lock()
        self._is_starting = True
        file = node.config.path(node.config.node.data) / PROGRESS_FILE
        self._progress = LogProgress(file, FundHistoryRecord, node.exchange.network)
        self._has_resumed = False

    async def run(self) -> None:
        while True:
            await self.refresh()
            self._is_starting = False
            async with self._reading:
                await self._progress.save_if_due(self.history.record)
            await trio.sleep(REFRESH_S)

    async def refresh(self) -> None:
        """Read what is new in the log, and in the history unless that is unavailable."""
        node = self._node
        if not all_funds(node.exchange.context):
            return
        async with self._reading:
            if not self._has_resumed:
                await self._resume()
            history = self.history
            with suppress(*HISTORY_FAILURES):
                await self._read_expired()
            while wires := self._unread():
                for wire in wires:
                    history.read(decode_entry(wire), node.exchange.accounts)
                self._progress.advance(wires)
                await trio.lowlevel.checkpoint()
            history.advance(node.time_ms())

    async def _read_expired(self) -> None:
        expired = partial(self._node.index.rows_after, EXPIRED_BY_TIME, limit=READ_ITEMS_MAX)
        history, yesterday = self.history, (self._node.time_ms() - DAY_MS, 0)
        while rows := await trio.to_thread.run_sync(expired, max(yesterday, history.last_expiry)):
            for row in rows:
                history.expire(row)

    async def _resume(self) -> None:
        if saved := await self._progress.load(self._node.exchange.context.the(Notes).log):
            self.history = await trio.to_thread.run_sync(FundHistory.restored, saved)
        self._has_resumed = True

    def _unread(self) -> list[bytes]:
        first = self.history.entries
        return self._node.exchange.context.the(Notes).log.entries[first : first + READ_ITEMS_MAX]

    def statistics(self) -> FundStatistics:
        """The present numbers, with the history as of the last refresh."""
        context, history = self._node.exchange.context, self.history
        shares = {fund.id: fund.shares for fund in all_funds(context)}
        waiting = context.the(FundQueues).tickets.by_queue if shares else {}
        rare = {size: 1 for size, count in history.purchases.items() if count < SIZE_PURCHASES_MIN}
        redeemed, treasury = history.redeemed.sums, self._treasury_units()

        def by_fund(counts: Mapping[QueueId, int]) -> dict[int, int]:
            sums = dict.fromkeys(shares, 0)
            for (fund, _), count in counts.items():
                sums[fund] += count
            return sums

        return FundStatistics(
            shares=shares,
            tickets=by_fund({queue: len(tickets) for queue, tickets in waiting.items()}),
            batches=by_fund(history.batches.sums),
            expired_tickets={fund: history.just_expired.sums[fund] for fund in shares},
            rare_sizes=by_fund(rare),
            outflow_percent={
                fund: 100 * redeemed[fund] // max(1, left + redeemed[fund])
                for fund, left in shares.items()
            },
            limit_percent={fund.id: _used_percent(fund.limit()) for fund in all_funds(context)},
            treasury_units={context.tokens[token].symbol: treasury[token] for token in treasury},
            treasury_empty=bool(shares) and any(starmap(self._is_short, treasury.items())),
        )

    def _treasury_units(self) -> dict[int, int]:
        view, units = treasury_view(self._node.exchange.context), Counter[int | None]()
        units[view.stake_token] += view.stake_units
        units[view.dollar_token] += view.dollar_units
        for allocation in view.allocations:
            units[view.stake_token] += allocation.stake_units
            units[view.dollar_token] += allocation.dollar_units
        return {token: units[token] for token in units if token is not None}

    def _is_short(self, token: int, units: int) -> bool:
        context = self._node.exchange.context
        pays_fees = token == context.the(Treasury).stake_token
        return units < (context.the(Notes).network_fee(token) if pays_fees else 1)

    def metrics(self) -> Iterator[Metric]:
        """A metric without any fund or token is 0, so that a dashboard does not show it as lost."""
        if self._is_starting or self._node.closed() is not None:
            return
        found = self.statistics()
        filled: dict[str, Any] = {
            name: getattr(found, name) or {"": 0} for name in FUNDS_SHOWN.labels
        }
        yield from from_statistics("outcry_funds", replace(found, **filled), FUNDS_SHOWN)


def _used_percent(limit: Limit | None) -> int:
    return 0 if limit is None else max(0, 100 - 100 * limit.room // max(1, limit.units))
