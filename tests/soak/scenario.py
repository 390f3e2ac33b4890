"""One soak test, inside its namespaces: `python -m tests.soak.scenario FOLDER`.

Beside the orders, a devnet's bots trade in the spot, perpetual and proven markets, subscribers
follow the trades, and three customers repeat their `steps`. After a tenth of the run, and again
after nine tenths, each process of the validator is killed, one at a time. An archive follows the
validator, and has to hold every order and every trade at the end.
"""

import os
import sys
import tomllib
import traceback
from collections import defaultdict
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from itertools import cycle
from pathlib import Path
from statistics import median

import httpx
import structlog
import trio

from outcry.answers.markets import TradeView
from outcry.client import Trader, Viewer
from outcry.devnet import funding, outcomes, traders
from outcry.devnet.chains import faucet, services
from outcry.devnet.check import Finding
from outcry.devnet.cluster import Cluster
from outcry.devnet.creation import DOLLAR_TOKEN
from outcry.devnet.lab.chaos.orders import Orders
from outcry.devnet.live import LivePlan, trade_live
from outcry.devnet.markets import read_markets
from outcry.devnet.plan import EPOCH_MS, Plan
from outcry.devnet.proven.starting import prepare_market, start_market
from outcry.node import creation
from outcry.node.api.stream import LOCAL_SUBSCRIBERS_MAX
from outcry.node.config import load_config
from outcry.node.exits import faults_in
from outcry.node.genesis.document import deployment_of, load_genesis
from outcry.node.tables import feature_tables
from outcry.settlement import Deployer, dev_key
from outcry.storage import QUERY_ROWS_MAX, Index
from outcry.storage.history.database import HISTORY_SUFFIX
from outcry.storage.segments.files import SEGMENTS_SUFFIX
from tests.client.terms.trusting import accept_any
from tests.rehearsal.checks import Failure
from tests.soak import checks, steps, users
from tests.soak.report import MB, Kill, Report, Sample, Size, say
from tests.soak.validator import AGREEMENT, MAIN, NAME, POLL_S, WAIT_S_MAX, WORKERS, Validator

ARCHIVE = "g0"
ACCOUNTS = 20
ACCOUNT_UNITS = 10**13  # of each token: no order lacks funds
REQUESTS_MAX = 4  # with orders, at once; many connections would overload this process
QUIET_MARKET = "ETH-USD"  # its subscribers take the places in the main process
SHORT_EPOCH_MS = 10_000
ROLLUP_INTERVAL_MS = 10_000
UNSCALED_DISK_MB_MIN = 3_000  # on a smaller disk, nodes get smaller storage limits
SAMPLE_S = 2
SAMPLES_PER_LINE = 5  # of progress
KILLS_AT = (0.1, checks.LATER[1])  # of the progress; a short test has only the last round
KILL_PAUSE_S = 5  # after each recovery
STEP_PAUSE_S = 3
COSTLY_STEP_PAUSE_S = 20  # proofs and other chains take processor time from the validator
GAS_WEI = 100 * 10**18  # for each validator, and for the customer who uses the vault
TRAVELLER = "traveller"  # the customer with money on all chains
OVERTIME_S_MAX = 1_200  # for a slow machine to fill the disk often enough; longer: the test fails


class Soak:
    """Loads, measures and disturbs a running network."""

    def __init__(self, cluster: Cluster, validator: Validator, report: Report) -> None:
        self._cluster, self._validator, self._report = cluster, validator, report
        self._size = report.size
        self._genesis = load_genesis(cluster.layout.genesis)
        self._archive_index = load_config(cluster.layout.node(ARCHIVE) / "config.toml").index_path
        self._told: defaultdict[str, set[TradeView]] = defaultdict(set)
        self._latencies_ms: list[float] = []
        self._began_s = self._progress = 0.0
        self._height = 0
        self._is_restarting = False

    async def run(self) -> None:
        """Add the samples, kills and findings to the report, and stop the nodes."""
        cluster, findings = self._cluster, self._report.findings
        async with (
            httpx.AsyncClient(timeout=WAIT_S_MAX, trust_env=False) as http,
            self._open_users() as (prober, customers),
            trio.open_nursery() as nursery,
        ):
            orders = await self._fund_orders(http)
            await self._start_bots(nursery)
            markets = prober.symbols() + prober.perpetuals.symbols()
            for market in [QUIET_MARKET] * LOCAL_SUBSCRIBERS_MAX + sorted(set(markets)):
                nursery.start_soon(users.subscribe, self._validator.api, market, self._told[market])
            await nursery.start(orders.seal)
            self._began_s = trio.current_time()
            nursery.start_soon(self._measure, orders)
            nursery.start_soon(orders.send)
            nursery.start_soon(orders.make, self._size.rate)
            nursery.start_soon(orders.cancel_in_turn)
            nursery.start_soon(users.probe, prober, self._latencies_ms)
            for customer in customers:
                nursery.start_soon(customer.run)
            for progress in KILLS_AT[-1:] if self._size.is_short else KILLS_AT:
                await self._reach(progress)
                await self._kill_each_process()
                for customer in customers if progress == KILLS_AT[0] else ():
                    customer.start_over()
            await self._reach(1)
            orders.finish()
            is_settled, counts = await orders.settled(), orders.statistics()
            seen = f"{counts.waiting} wait; refused: {counts.refused or 'none'}"
            findings.append(Finding("every order got an answer", is_settled, seen))
            async with trio.open_nursery() as finishing:
                for customer in customers:
                    finishing.start_soon(customer.finish)
            findings += [customer.finding() for customer in customers]
            nursery.cancel_scope.cancel()
        findings += checks.check_samples(self._report)
        say("looking up every order and every fill in the archive")
        await self._check_fills()
        cluster.stop_nodes()
        with Index.open(
            self._archive_index, self._genesis.network_id(), tables=feature_tables()
        ) as archive:
            findings.append(checks.check_orders(archive, orders.receipts))

    @asynccontextmanager
    async def _open_users(self) -> AsyncIterator[tuple[Trader, list[users.Customer]]]:
        """The probe and the customers. They know only the validator, or a kill would move them."""
        cluster, spot = self._cluster, traders.spot_tokens(self._genesis)
        needs = dict.fromkeys(["probe", "customer", "partner"], spot)
        if not self._size.is_short:
            needs |= {"holder": [*range(len(self._genesis.exchange.tokens))], TRAVELLER: spot}
        async with traders.open_traders(cluster, needs, say) as funded:
            wallets = [trader.wallet for trader in funded]
        async with AsyncExitStack() as stack:
            api, evm = self._validator.api, cluster.state.evm
            prober, trader, partner, *others = [
                await stack.enter_async_context(
                    Trader.connect(api, wallet, evm=evm, approve_terms=accept_any)
                )
                for wallet in wallets
            ]
            public = steps.PublicSteps(cluster, trader, partner)
            customers = [users.Customer("public", public.all(), STEP_PAUSE_S)]
            if others:
                shielded = steps.ShieldedSteps(cluster, others[0])
                slow = steps.SlowSteps(cluster, others[1])
                customers.append(users.Customer("shielded", shielded.all(), COSTLY_STEP_PAUSE_S))
                customers.append(users.Customer("slow", slow.all(), COSTLY_STEP_PAUSE_S))
            yield prober, customers

    async def _fund_orders(self, http: httpx.AsyncClient) -> Orders:
        state, genesis = self._cluster.state, self._genesis
        accounts = funding.load_accounts(genesis, ACCOUNTS)
        deposits = [(account.wallet.account, ACCOUNT_UNITS) for account in accounts]
        for token in traders.spot_tokens(genesis):
            await trio.to_thread.run_sync(traders.fund, state.evm, genesis, token, deposits)
        with trio.fail_after(funding.FUNDING_S_MAX):
            await funding.authorize_credited(http, self._validator.api, genesis, accounts)
        apis = {node.name: node.api for node in state.nodes if node.name != ARCHIVE}
        return Orders(http, genesis, accounts, 1, lambda: apis, lambda: self._height, REQUESTS_MAX)

    async def _start_bots(self, nursery: trio.Nursery) -> None:
        """The bots keep to the price of the orders, which would otherwise cease to match."""
        prices, trading = self._cluster.layout.root / "prices.csv", trio.Event()
        prices.write_text("time_ms,price\n0,1\n5000,1.001\n10000,0.999\n")
        outcomes.TROUBLE_S_MAX = 2 * WAIT_S_MAX  # the node restarts twice in a row
        plan = LivePlan(prices=prices, perpetuals=True, pools=True, shop=True, proven=True)
        nursery.start_soon(
            trade_live, self._cluster, plan, trio.sleep_forever, say, lambda _: trading.set()
        )
        await trading.wait()

    @property
    def _seconds(self) -> float:
        return trio.current_time() - self._began_s

    async def _reach(self, progress: float) -> None:
        while self._progress < progress:
            await trio.sleep(POLL_S)

    async def _measure(self, orders: Orders) -> None:
        """Take samples until cancelled. Errors: `Failure` if the run cannot reach its end."""
        for turn in cycle(range(SAMPLES_PER_LINE)):
            await trio.sleep(SAMPLE_S)
            sample = self._sample()
            self._progress = sample.progress
            self._report.samples.append(sample)
            if dead := set(self._cluster.dead()) - ({NAME} if self._is_restarting else set()):
                raise Failure(f"{', '.join(sorted(dead))} ended unexpectedly")
            if sample.progress < 1 and sample.seconds > 60 * self._size.minutes + OVERTIME_S_MAX:
                raise Failure("the disk fills too slowly; raise --minutes or --rate")
            if not turn:
                self._height = max((one.height for one in self._told[users.MARKET]), default=0)
                self._report.save(self._cluster.layout.root)
                say(
                    f"{sample.progress:4.0%} after {sample.seconds:.0f} s: height {self._height}, "
                    f"{len(orders.receipts)} orders, {sample.history_mb:.1f} MB of history, "
                    f"disk {sample.disk_mb:.1f} MB, memory {sample.memory_mb:.0f} MB"
                )

    def _sample(self) -> Sample:
        size, history_mb = self._size, self._archived_mb()
        shares = self._seconds / (60 * size.minutes), history_mb / (size.overwrites * size.disk_mb)
        latency_ms = median(self._latencies_ms) if self._latencies_ms else None
        self._latencies_ms.clear()
        memory_mb, disk_mb, open_files = self._validator.usage()
        return Sample(
            self._seconds,
            max(self._progress, min(1, *shares)),
            history_mb,
            sum(memory_mb.values()),
            disk_mb,
            open_files,
            latency_ms,
            memory_mb,
        )

    def _archived_mb(self) -> float:
        """The size of all blocks and rows so far, which the archive has kept."""
        index = self._archive_index
        paths = (
            index,
            Path(f"{index}{HISTORY_SUFFIX}"),
            *Path(f"{index}{SEGMENTS_SUFFIX}").glob("*.car"),
        )
        return sum(path.stat().st_size for path in paths if path.exists()) / MB

    async def _kill_each_process(self) -> None:
        always = [*WORKERS.values(), AGREEMENT, MAIN]
        for kind in [*sorted(self._validator.processes().keys() - always), *always]:
            if kind in always:
                await self._validator.find(kind)
            say(f"killing the {kind}")
            killed_s, self._is_restarting = self._seconds, kind in (AGREEMENT, MAIN)
            await self._validator.kill(kind)
            self._is_restarting = False
            self._report.kills.append(Kill(killed_s, kind, self._seconds - killed_s))
            await self._wait_for_trade()
            await trio.sleep(KILL_PAUSE_S)

    async def _wait_for_trade(self) -> None:
        told = self._told[users.MARKET]
        count = len(told)
        with trio.move_on_after(WAIT_S_MAX):
            while len(told) == count:
                await trio.sleep(POLL_S)
            return
        raise Failure(f"subscribers have seen no trade for {WAIT_S_MAX} s")

    async def _check_fills(self) -> None:
        async with (
            Viewer.connect(self._validator.api) as validator,
            Viewer.connect(self._cluster.node(ARCHIVE).api) as archive,
        ):
            with trio.move_on_after(WAIT_S_MAX):
                while (await validator.status()).mempool:
                    await trio.sleep(POLL_S)
            self._told[users.MARKET].update(await validator.trades(users.MARKET, limit=1))
            height = (await validator.status()).height
            with trio.move_on_after(WAIT_S_MAX):
                while (await archive.status()).height <= height:
                    await trio.sleep(POLL_S)
            for market, told in self._told.items():
                found: dict[int, TradeView] = {}
                before = None
                while page := await archive.trades(market, limit=QUERY_ROWS_MAX, before=before):
                    found |= {trade.number: trade for trade in page}
                    before = page[-1].number
                if told:
                    self._report.findings.append(checks.check_fills(market, found, told))


def start_network(cluster: Cluster, size: Size) -> Validator:
    epoch_ms = SHORT_EPOCH_MS if size.is_short else EPOCH_MS
    cluster.prepare(
        Plan(
            size.validators,
            gateways=1,
            traders=0,
            epoch_ms=epoch_ms,
            markets=read_markets(steps.MARKET_RULES),
            rollup_interval_ms=ROLLUP_INTERVAL_MS,
        )
    )
    validator = Validator(cluster, size.disk_mb)
    _configure(cluster, NAME, {"node.processes": 2, "node.api_workers": 1})
    _configure(cluster, ARCHIVE, {"storage.keep": "all"})
    if size.disk_mb < UNSCALED_DISK_MB_MIN:
        os.environ["PYTHONPATH"] = str(Path(__file__).with_name("scaled"))
        os.environ["OUTCRY_SOAK_DISK_MB"] = str(size.disk_mb)
    if size.is_short:
        cluster.start_nodes()
    else:
        prepare_market(cluster, say)
        cluster.start_nodes()
        trio.run(start_market, cluster, say)
        services.start_chains(cluster)
        services.start_solver(cluster, say)
        _fund_on_chains(cluster)
    return validator


def _fund_on_chains(cluster: Cluster) -> None:
    genesis = load_genesis(cluster.layout.genesis)
    traveller = traders.wallet_of(TRAVELLER, genesis.network_id())
    faucet.give_on_chains(cluster, [traveller], times=10)
    with Deployer(cluster.state.evm, dev_key(0)) as deployer:
        deployer.send_gas([traveller.account, *(one.evm for one in genesis.validators)], GAS_WEI)
        deployer.mint(deployment_of(genesis), DOLLAR_TOKEN, traveller.account, ACCOUNT_UNITS)


def _configure(cluster: Cluster, name: str, changes: creation.Settings) -> None:
    path = cluster.layout.node(name) / "config.toml"
    sections = tomllib.loads(path.read_text()).items()
    settings = {f"{title}.{key}": value for title, keys in sections for key, value in keys.items()}
    creation.write_config(path, {**settings, **changes})


def main(folder: Path) -> None:
    report = Report.load(folder)
    try:
        with (folder / "bots.log").open("w") as log, Cluster(folder, say) as cluster:
            structlog.configure(logger_factory=structlog.PrintLoggerFactory(log))
            trio.run(Soak(cluster, start_network(cluster, report.size), report).run)
    except* Exception as errors:  # noqa: BLE001  # guard: it becomes a finding
        (folder / "traceback.log").write_text("".join(traceback.format_exception(errors)))
        report.findings += [
            Finding("the run reached its end", False, repr(error)) for error in faults_in(errors)
        ]
    report.passed = all(finding.holds for finding in report.findings)
    report.save(folder)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
