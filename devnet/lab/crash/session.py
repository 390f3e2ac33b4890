"""One crash, from the first good price to the count of all money."""

import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import AsyncExitStack, contextmanager, nullcontext
from dataclasses import dataclass
from fractions import Fraction
from itertools import groupby
from operator import attrgetter

import trio
from msgspec.structs import replace

from outcry.client import ClientFault, NotExecuted, Viewer, text
from outcry.devnet import steering
from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.faults import PriceNotGood
from outcry.devnet.lab.crash.accounts import PAGE_ROWS, Accounts
from outcry.devnet.lab.crash.audit import audit, count_now
from outcry.devnet.lab.crash.crowd import gather
from outcry.devnet.lab.crash.loans.scenario import lending
from outcry.devnet.lab.crash.report import CrashReport, Liquidated, Moved
from outcry.devnet.lab.crash.sizes import CROWD_TRADERS
from outcry.devnet.oracle import steerable, why_not_good
from outcry.devnet.traders import running_nodes
from outcry.exchange.types.actions import Side
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.types.responses import LiquidationView, PerpetualView

POLL_S = 0.5
PROGRESS_INTERVAL_S = 5.0  # between two lines with the marks
REPORTED_MS = 4_000  # after the end of the move, no report from before it counts
RESTING_MS = 5_000  # without a taker, at a good price: such a liquidation is left in the book
ARRIVED_PPM = 50_000  # a mark so close to its goal is there; the walk goes on meanwhile
LIQUIDATION_PAGES_MAX = 100  # in one look at a market; older ones are not listed

_STANDSTILL = "the network makes no blocks, which takes more than two thirds of the validators"


@dataclass(frozen=True)
class CrashPlan:
    """The parameters of a crash.

    Within `seconds` the prices of `markets`, or of all, move to `factor` times what they were.

    `crowd` is how many traders of its own lose by that; with None a few, unless somebody holds a
    position or it has `loans`. It waits `wait_s` for good prices before the move, and as long after
    it. `loans` is the number of private borrowers; if it `kills`, their first liquidator dies at
    its work.
    """

    factor: Fraction
    markets: Sequence[str] = ()
    seconds: int = 20
    crowd: int | None = None
    wait_s: int = 120
    loans: int = 0
    kills: bool = True


async def run_crash(
    cluster: Cluster,
    plan: CrashPlan,
    progress: Progress,
    on_liquidation: Callable[[Liquidated], None],
) -> CrashReport:
    """Move the prices, and report each liquidation. If this is cancelled, they stay put.

    Errors: `PricesNotSimulated`, `UnknownSymbol`, `PriceNotGood`, `NotReadyInTime`,
    and those of `client`.
    """
    async with AsyncExitStack() as stack:
        viewer = await stack.enter_async_context(Viewer.connect(running_nodes(cluster)))
        markets = await steerable(cluster, viewer, plan.markets)
        accounts = Accounts(cluster, viewer, markets)
        crash = _Crash(viewer, plan, markets, accounts, progress, on_liquidation)
        await crash.await_prices()
        scenario = None
        if plan.loans:
            scenario = await stack.enter_async_context(
                lending(cluster, viewer, plan.loans, progress)
            )
        size = plan.crowd
        if size is None:
            size = 0 if plan.loans or await accounts.is_anybody_in() else CROWD_TRADERS
        if size:
            losing = Side.BUY if plan.factor < 1 else Side.SELL
            crowd = gather(cluster, crash.first, losing, size, progress)
            try:
                await stack.enter_async_context(crowd)
            except* NotExecuted:
                raise PriceNotGood(
                    f"the crowd could not open its positions: {_STANDSTILL}"
                ) from None
        await accounts.note()
        if scenario is None:
            await crash.move(cluster)
            return await crash.report(cluster)
        async with scenario.killing() if plan.kills else nullcontext():
            await crash.move(cluster)
            with crash.holding(cluster):
                await scenario.settle(plan.wait_s)
                loans = await scenario.report()
        return replace(await crash.report(cluster), loans=loans)


class _Crash:
    """What is seen of the markets, through whichever node answers."""

    def __init__(
        self,
        viewer: Viewer,
        plan: CrashPlan,
        markets: Sequence[PerpetualView],
        accounts: Accounts,
        progress: Progress,
        on_liquidation: Callable[[Liquidated], None],
    ) -> None:
        self._viewer = viewer
        self._plan = plan
        self._accounts = accounts
        self._progress = progress
        self._on_liquidation = on_liquidation
        self._markets = self._before = {view.symbol: view for view in markets}
        self._height = self._time_ms = 0  # of the newest block that was seen
        self._began_height = self._began_ms = self._busy_ms = 0
        self._numbers = dict.fromkeys(self._markets, 0)  # of the last liquidation that was reported
        self._liquidations: list[Liquidated] = []
        self._troubles: dict[str, tuple[str, str]] = {}  # by market: its state, and that in words
        self._waited: list[str] = []
        self._debts = 0, 0  # that the insurance and traders had paid before

    @property
    def first(self) -> PerpetualView:
        """The first market that has not ended, if there is one."""
        return min(self._markets.values(), key=lambda view: view.state == "ended")

    async def await_prices(self) -> None:
        """Wait for a new block after which all prices are good. Errors: `PriceNotGood`."""
        self._height = (await self._viewer.status()).height
        with trio.move_on_after(self._plan.wait_s):
            while not await self._look("the crash waits") or self._troubles:
                await trio.sleep(POLL_S)
            return
        raise PriceNotGood(f"the crash did not begin within {self._plan.wait_s} s: {self._why()}")

    async def move(self, cluster: Cluster) -> None:
        """Move the prices, and follow until all is settled. Errors: `PriceNotGood`."""
        plan, assets = self._plan, [view.asset for view in self._markets.values()]
        funds = await count_now(self._viewer)
        await self.await_prices()
        self._debts, self._before, self._waited = (funds.paid, funds.shared), self._markets, []
        self._began_height, self._began_ms = self._height, time.time_ns() // 1_000_000
        way = "fall" if plan.factor < 1 else "rise"
        percent = float(abs(plan.factor - 1) * 100)
        try:
            steering.shock(cluster.layout, assets, plan.factor, plan.seconds)
            self._progress(f"a {way} by {percent:g}% within {plan.seconds} s: {', '.join(assets)}")
            with trio.move_on_after(plan.seconds + plan.wait_s):
                await self._follow()
                return
        finally:
            if time.time_ns() // 1_000_000 < self._began_ms + plan.seconds * 1_000:
                self._stop(cluster)
        raise PriceNotGood(
            f"the liquidations are not settled {plan.wait_s} s after the {way}, and go on by "
            f"themselves once the price is good: {self._why()}"
        )

    async def report(self, cluster: Cluster) -> CrashReport:
        """What has happened. Errors: those of `client`."""
        self._progress("counting the money")
        fates, funds = await self._accounts.fates(), await count_now(self._viewer)
        token = self._viewer.genesis.exchange.tokens[funds.token]
        liquidations = self._liquidations
        markets = [
            Moved(
                symbol,
                self._mark(self._before[symbol]),
                self._mark(view),
                view.state,
                view.waiting_liquidations,
            )
            for symbol, view in self._markets.items()
        ]
        return CrashReport(
            seconds=max([self._seconds(self._time_ms), *(one.seconds for one in liquidations)]),
            token=token.symbol,
            markets=markets,
            waited=self._waited,
            liquidations=liquidations,
            accounts=fates,
            insurance=text(funds.units, token),
            insurance_paid=text(funds.paid - self._debts[0], token),
            shared=text(funds.shared - self._debts[1], token),
            checks=await audit(cluster, self._viewer),
        )

    def _stop(self, cluster: Cluster) -> None:
        """End the move before its time: setting a price ends what else was to happen to it."""
        with self.holding(cluster):
            self._progress("the prices walk on from where they are")

    @contextmanager
    def holding(self, cluster: Cluster) -> Iterator[None]:
        """In here the prices stay where they were seen last, so that all can be counted."""
        prices = {
            view.asset: self._viewer.grid(name).price_text(view.index)
            for name, view in self._markets.items()
            if view.index
        }
        steering.steer(cluster.layout, prices)
        try:
            yield
        finally:
            steering.steer(cluster.layout, dict.fromkeys(prices))

    async def _follow(self) -> None:
        printed_at = trio.current_time()
        while True:
            if await self._look("liquidations wait") and self._is_settled():
                return
            if trio.current_time() - printed_at >= PROGRESS_INTERVAL_S:
                printed_at = trio.current_time()
                marks = [self._standing(view) for view in self._markets.values()]
                self._progress(f"{self._seconds(self._time_ms):.0f} s: {', '.join(marks)}")
            await trio.sleep(POLL_S)

    def _is_settled(self) -> bool:
        ended_ms = self._began_ms + self._plan.seconds * 1_000 + REPORTED_MS
        if self._troubles or self._time_ms < ended_ms or self._behind():
            return False
        is_resting = any(view.waiting_liquidations for view in self._markets.values())
        return not is_resting or self._time_ms >= self._busy_ms + RESTING_MS

    def _behind(self) -> list[PerpetualView]:
        """The markets whose mark is not where the move has to take it."""
        goals = {name: (view.mark or 0) * self._plan.factor for name, view in self._before.items()}
        return [
            view
            for name, view in self._markets.items()
            if view.state != "ended"
            and abs((view.mark or 0) - goals[name]) * PPM > goals[name] * ARRIVED_PPM
        ]

    def _why(self) -> str:
        if self._troubles:
            return next(iter(self._troubles.values()))[1]
        if self._began_ms and (behind := self._behind()):
            return f"the mark of {behind[0].symbol} is {self._mark(behind[0])}, and does not follow"
        return _STANDSTILL

    async def _look(self, waiting: str) -> bool:
        """Read the markets and their new liquidations; whether a node has reported anything new."""
        try:
            status = await self._viewer.status()
            if status.stalled_s:
                self._trouble("", "standstill", _STANDSTILL, waiting)
            if status.stalled_s or status.height <= self._height:
                return False
            self._height, self._time_ms = status.height, status.time_ms
            await self._learn(waiting)
        except ClientFault as fault:
            self._trouble("", fault.code, f"no node tells how it goes ({fault.code})", waiting)
            return False
        self._troubles.pop("", None)
        return True

    async def _learn(self, waiting: str) -> None:
        known = {view.symbol: view for view in await self._viewer.perpetuals()}
        self._markets = {name: known[name] for name in self._markets}
        for name, view in self._markets.items():
            if view.state in ("good", "ended"):
                ended, _ = self._troubles.pop(name, ("", ""))
                if ended:
                    self._busy_ms = self._time_ms
                if ended not in ("", "unsure"):
                    self._progress(f"{name} is {view.state}, with the mark at {self._mark(view)}")
            elif self._troubles.get(name, ("", ""))[0] != view.state:
                self._trouble(name, view.state, await why_not_good(self._viewer, view), waiting)
            if self._began_ms:
                await self._report_liquidations(name)

    def _trouble(self, where: str, state: str, why: str, waiting: str) -> None:
        """Say why there is a wait, as it begins. In a fast move prices are unsure again and again:
        that is said once."""
        if self._troubles.get(where, ("", ""))[0] == state:
            return
        self._troubles[where] = state, why
        if why not in self._waited:
            self._waited.append(why)
        elif state == "unsure":
            return
        self._progress(f"{waiting}: {why}")

    async def _report_liquidations(self, market: str) -> None:
        grid = self._viewer.grid(market)
        rows = reversed(await self._new_liquidations(market))
        for _, together in groupby(rows, attrgetter("height", "account", "side", "deleveraged")):
            trades = list(together)
            row = trades[-1]
            found = Liquidated(
                seconds=self._seconds(row.time_ms),
                market=market,
                name=await self._accounts.name(row.account),
                account=row.account,
                side=row.side,
                size=grid.size_text(sum(one.size for one in trades)),
                price=grid.average_text([(one.price, one.size) for one in trades]),
                trades=len(trades),
                deleveraged=row.deleveraged,
            )
            self._numbers[market], self._busy_ms = row.number, self._time_ms
            self._liquidations.append(found)
            self._on_liquidation(found)

    async def _new_liquidations(self, market: str) -> list[LiquidationView]:
        """Those since the beginning that were not reported yet, newest first."""
        found: list[LiquidationView] = []
        for _ in range(LIQUIDATION_PAGES_MAX):
            before = found[-1].number if found else None
            page = await self._viewer.perpetuals.liquidations(
                market, limit=PAGE_ROWS, before=before
            )
            new = [
                row
                for row in page
                if row.height > self._began_height and row.number > self._numbers[market]
            ]
            found += new
            if len(new) < PAGE_ROWS:
                break
        return found

    def _standing(self, view: PerpetualView) -> str:
        state = "" if view.state == "good" else f" ({view.state})"
        return f"{view.symbol} {self._mark(view)}{state}"

    def _mark(self, view: PerpetualView) -> str:
        return self._viewer.grid(view.symbol).price_text(view.mark or 0)

    def _seconds(self, time_ms: int) -> float:
        return round(max(0, time_ms - self._began_ms) / 1_000, 1)
