"""The monitor of funds: their metrics, and the alerts that follow from them."""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, fields
from typing import TYPE_CHECKING, Final

import trio

from outcry.exchange.money.conservation import DAY_MS
from outcry.features.funds.rules import FundQueues
from outcry.features.funds.rules.tickets import QueueId
from outcry.features.funds.service.history import FundHistory
from outcry.features.funds.service.views import all_funds, treasury_view
from outcry.features.funds.types.responses import FundAlert
from outcry.features.notes.rules.feature import Notes
from outcry.node.reading import read
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.primitives.notes.entries import decode_entry

if TYPE_CHECKING:
    from outcry.node.node import Node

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
    treasury_units   free and allocated units of this token in the treasury
    """

    shares: dict[int, int]
    tickets: dict[int, int]
    batches: dict[int, int]
    expired_tickets: dict[int, int]
    rare_sizes: dict[int, int]
    outflow_percent: dict[int, int]
    treasury_units: dict[str, int]

    def alerts(self) -> Iterator[FundAlert]:
        """The alerts that docs/operations/alerts.yml raises for these numbers."""
        for fund in self.shares:
            if self.expired_tickets[fund]:
                yield FundAlert("tickets_expire", fund, self.expired_tickets[fund])
            if self.rare_sizes[fund]:
                yield FundAlert("rare_sizes", fund, self.rare_sizes[fund])
            if self.outflow_percent[fund] >= OUTFLOW_PERCENT_MIN:
                yield FundAlert("outflow", fund, self.outflow_percent[fund])
        if not all(self.treasury_units.values()):
            yield FundAlert("treasury_empty", None, 0)


FUNDS_SHOWN: Final = Shown(
    labels={field.name: "fund" for field in fields(FundStatistics)} | {"treasury_units": "token"}
)


class FundMonitor(Service):
    """Keeps the `history` of funds up to date. It reads nothing until a fund has opened."""

    def __init__(self, node: "Node") -> None:
        super().__init__(node)
        self.history = FundHistory()
        self._reading = trio.Lock()
        self._has_caught_up = False

    async def run(self) -> None:
        while True:
            await self.refresh()
            await trio.sleep(REFRESH_S)

    async def refresh(self) -> None:
        """Read what is new in the index and in the log."""
        node, history = self._node, self.history
        if not all_funds(node.exchange.context):
            return
        async with self._reading:
            expired, yesterday = node.index.expired_tickets, (node.time_ms() - DAY_MS, 0)
            while rows := await read(expired, max(yesterday, history.last_expiry), READ_ITEMS_MAX):
                for row in rows:
                    history.expire(row)
            while wires := self._unread():
                for wire in wires:
                    history.read(decode_entry(wire), node.exchange.accounts)
                await trio.lowlevel.checkpoint()
            history.advance(node.time_ms())
            self._has_caught_up = True

    def _unread(self) -> list[bytes]:
        first = self.history.entries
        return self._node.exchange.context.the(Notes).log.entries[first : first + READ_ITEMS_MAX]

    def statistics(self) -> FundStatistics:
        """The present numbers, with the history as of the last refresh."""
        context, history = self._node.exchange.context, self.history
        shares = {fund.id: fund.shares for fund in all_funds(context)}
        waiting = context.the(FundQueues).tickets.by_queue if shares else {}
        rare = {size: 1 for size, count in history.purchases.items() if count < SIZE_PURCHASES_MIN}
        redeemed = history.redeemed.sums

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
            treasury_units=self._treasury_units(),
        )

    def _treasury_units(self) -> dict[str, int]:
        context = self._node.exchange.context
        view, units = treasury_view(context), Counter[int | None]()
        for part in (view, *view.allocations):
            units[view.stake_token] += part.stake_units
            units[view.dollar_token] += part.dollar_units
        return {context.tokens[token].symbol: units[token] for token in units if token is not None}

    def metrics(self) -> Iterator[Metric]:
        if self._has_caught_up and self._node.closed() is None:
            yield from from_statistics("outcry_funds", self.statistics(), FUNDS_SHOWN)


SERVICES = [FundMonitor]
