"""Order flow sent to a running network, each trader by itself.

Lines that fall due while a trader's last envelope is under way go into its next one together. So
they are executed in their order, however fast they come.
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass

import msgspec
import trio

from outcry.client import Trader
from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.faults import TooManyTraders
from outcry.devnet.flow.lines import FlowLine
from outcry.devnet.live.perpetuals import fill_margin
from outcry.devnet.outcomes import Outcomes
from outcry.devnet.traders import count_trades, open_traders
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX

TRADERS_MAX = 200  # more in one file: refused with E934
PROGRESS_INTERVAL_S = 5.0  # between two words on how far it is


@dataclass(frozen=True)
class FlowPlan:
    """The plan for sending lines of order flow, `speed` times as fast as they were. Unless
    `sealed`, validators can read them before their order is fixed."""

    market: str
    speed: float = 1.0
    sealed: bool = True


class FlowReport(msgspec.Struct, frozen=True):
    """The results of sending lines of order flow.

    trades    of the market meanwhile, those of others included
    refused   lines by the code that says why; also those whose outcome is unknown
    late_s    how long after it was due a line left at most
    """

    lines: int
    traders: int
    seconds: float
    accepted: int
    trades: int
    refused: dict[str, int]
    late_s: float


async def send_flow(
    cluster: Cluster, plan: FlowPlan, lines: Sequence[FlowLine], progress: Progress
) -> FlowReport:
    """Send all lines, each when it is due, and wait for what becomes of them.

    Every trader named in them gets an account with play money, and margin in a perpetual market.
    Errors: `TooManyTraders`, `NotReadyInTime`, `UnknownSymbol`; those of `client` before the first
    line is sent, and when nothing has worked for a minute.
    """
    by_trader: defaultdict[str, list[FlowLine]] = defaultdict(list)
    for line in lines:
        by_trader[line.trader].append(line)
    if len(by_trader) > TRADERS_MAX:
        raise TooManyTraders(len(by_trader), TRADERS_MAX)
    async with open_traders(cluster, [*by_trader], progress, sealed=plan.sealed) as traders:
        if traders[0].grid(plan.market).is_perpetual:
            view = await traders[0].perpetuals.market(plan.market)
            async with trio.open_nursery() as nursery:
                for trader in traders:
                    nursery.start_soon(fill_margin, trader, view)
        before = await count_trades(traders[0], plan.market)
        sending = _FlowRun(lines[0].time_ms, plan.speed)
        progress(f"sending {len(lines)} lines of {len(by_trader)} traders")
        async with trio.open_nursery() as reporters:
            reporters.start_soon(sending.report_progress, len(lines), progress)
            async with trio.open_nursery() as nursery:
                for trader, own in zip(traders, by_trader.values(), strict=True):
                    nursery.start_soon(sending.follow, trader, own)
            reporters.cancel_scope.cancel()
        return FlowReport(
            lines=len(lines),
            traders=len(by_trader),
            seconds=round(trio.current_time() - sending.began, 1),
            accepted=sending.outcomes.accepted,
            trades=await count_trades(traders[0], plan.market) - before,
            refused=dict(sorted(sending.outcomes.refused.items())),
            late_s=round(sending.late_s, 2),
        )


class _FlowRun:
    """One run: when what is due, and what came of it so far."""

    def __init__(self, first_ms: int, speed: float) -> None:
        self.began = trio.current_time()
        self.outcomes = Outcomes()
        self.late_s = 0.0
        self._first_ms = first_ms
        self._speed = speed

    async def follow(self, trader: Trader, lines: Sequence[FlowLine]) -> None:
        """Send the lines of one trader."""
        done = 0
        while done < len(lines):
            due = self._due(lines[done])
            await trio.sleep_until(due)
            now = trio.current_time()
            self.late_s = max(self.late_s, now - due)
            end = done + 1
            while end < min(len(lines), done + ACTIONS_ITEMS_MAX) and self._due(lines[end]) <= now:
                end += 1
            await self.outcomes.act(trader, [line.action for line in lines[done:end]])
            done = end

    async def report_progress(self, total: int, progress: Progress) -> None:
        """Say how far it is until cancelled."""
        while True:
            await trio.sleep(PROGRESS_INTERVAL_S)
            done = self.outcomes.accepted + self.outcomes.refused.total()
            progress(f"{done} of {total} lines done")

    def _due(self, line: FlowLine) -> float:
        return self.began + (line.time_ms - self._first_ms) / 1_000 / self._speed
