"""Validators on real processes take sealed orders of honest traders, while others flood them.

The flood pays no fees, goes to all nodes, and ignores their requests to wait. Some small traders,
who have as little money as one of 1,000 flooding owners, send one order each through the SDK.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import cycle, islice
from statistics import median
from time import process_time

import httpx
import trio

from benchmarks.flood.envelopes import CANCELLATIONS, ORDERS, POSITION
from benchmarks.rows import Row
from outcry.client import Trader
from outcry.devnet import traders
from outcry.devnet.cluster import Cluster
from outcry.devnet.funding import Account, authorize_credited, fund, load_accounts
from outcry.devnet.load import LIFETIME_HEIGHTS, LoadPlan, LoadReport, run_load
from outcry.devnet.packs import post_pack
from outcry.exchange import BlockInput, BlockResult
from outcry.exchange.envelope import seal_envelope, sign_envelope
from outcry.exchange.types.actions import Action
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.audit.replay import new_execution
from outcry.node.genesis.document import load_genesis
from outcry.node.tables import feature_tables
from outcry.node.worker_pool import START_S_MAX
from outcry.primitives.runtime.collector import quiet_collector
from outcry.primitives.sealing import Group
from outcry.storage import Index

FLOOD_UNITS = 100_000 * 10**6  # of each token, for all flooding owners together: about 100,000 USD
SMALL_UNITS = FLOOD_UNITS // 1_000  # of each token, for each small trader
SMALL_PAUSE_S = 5  # between two of them
PACKS_PER_S = 10
AIM_MS = 2_500
WARMING_BATCHES = 8  # a second; they keep the indexers busy
REPLAYS = 3


@dataclass(frozen=True)
class Flood:
    """`rate` envelopes a second from `owners`, for as long as the `honest` load lasts.

    If it `is_warm`, the indexers have their processes before it begins.
    """

    owners: int
    rate: int
    honest: LoadPlan
    envelopes: Sequence[list[Action]] = (ORDERS, CANCELLATIONS)
    is_sealed: bool = False
    is_warm: bool = True


@dataclass(frozen=True)
class Outcome:
    """The honest load's report, the small traders' latencies, the nodes' answers to the flood by
    code, and the slowest block."""

    honest: LoadReport
    small_ms: list[float]
    answers: Counter[str]
    slowest_s: float

    def rows(self, name: str, full_ms: float) -> list[Row]:
        """The figures, beside a full block of plain orders and the aim."""
        honest = self.honest
        figures = (
            ("slowest block", 1_000 * self.slowest_s, "500 plain orders", full_ms, "ms"),
            ("honest orders, p99", honest.latency_ms.p99, "aim", AIM_MS, "ms"),
            ("honest orders executed", honest.executed, "sent", honest.sent, "orders"),
            ("small traders, median", median(self.small_ms), "aim", AIM_MS, "ms"),
            ("small traders, slowest", max(self.small_ms), "aim", AIM_MS, "ms"),
            ("envelopes taken", self.answers["taken"], "sent", self.answers.total(), "envelopes"),
        )
        return [
            Row(f"{name}: {what}", ours, peer, theirs, ours / theirs, unit, [ours])
            for what, ours, peer, theirs, unit in figures
        ]


def measure(cluster: Cluster, flood: Flood) -> Outcome:
    """Flood a new network, stop its nodes, and execute its blocks again to time them."""
    genesis = load_genesis(cluster.layout.genesis)
    honest, small_ms, answers = trio.run(_run, cluster, genesis, flood)
    cluster.kill_at_once([node.name for node in cluster.state.nodes])
    return Outcome(honest, small_ms, answers, _slowest_block_s(cluster, genesis))


async def _run(
    cluster: Cluster, genesis: NetworkGenesis, flood: Flood
) -> tuple[LoadReport, list[float], Counter[str]]:
    state, market, answers = cluster.state, genesis.exchange.markets[0], Counter[str]()
    counts = flood.honest.accounts + 1, flood.owners, flood.honest.seconds // SMALL_PAUSE_S
    everybody = iter(load_accounts(genesis, sum(counts)))
    honest, owners, small = (list(islice(everybody, count)) for count in counts)
    provider = honest[-1]  # who takes no part in the honest load
    deposits = [(one.wallet.account, FLOOD_UNITS // flood.owners) for one in owners]
    deposits += [(one.wallet.account, SMALL_UNITS) for one in small]
    began, small_ms = trio.Event(), list[float]()

    def progress(message: str) -> None:
        print(message, flush=True)
        if message.startswith("sending"):
            began.set()

    async def post(api: str, wires: list[bytes]) -> None:
        for result in await post_pack(http, api, wires):
            error = result.get("error")
            answers[error["code"] if isinstance(error, dict) else "taken"] += 1

    async def send(wires: Iterator[bytes]) -> None:
        await began.wait()
        start = trio.current_time()
        for beat, node in enumerate(islice(cycle(state.nodes), flood.honest.seconds * PACKS_PER_S)):
            await trio.sleep_until(start + beat / PACKS_PER_S)
            nursery.start_soon(post, node.api, list(islice(wires, flood.rate // PACKS_PER_S)))

    async def trade(number: int, api: str) -> None:
        async with Trader.connect(api, small[number].wallet, busy_s=flood.honest.seconds) as trader:
            await began.wait()
            await trio.sleep(SMALL_PAUSE_S * (number + 0.5))
            start = trio.current_time()
            await trader.confirm(await trader.batch(ORDERS[:1]))
            small_ms.append(1_000 * (trio.current_time() - start))

    async with httpx.AsyncClient(timeout=60, trust_env=False) as http:
        await fund(http, state, genesis, honest, progress)
        progress(f"funding {flood.owners} flooding owners on chain")
        for token in market.base, market.quote:
            await trio.to_thread.run_sync(traders.fund, state.evm, genesis, token, deposits)
        await authorize_credited(http, state.nodes[0].api, genesis, owners + small)
        last_valid = cluster.height(state.nodes[0].name) + 3 * LIFETIME_HEIGHTS
        async with Trader.connect(state.nodes[0].api, provider.wallet) as trader:
            await trader.confirm(await trader.batch([POSITION]))
            if flood.is_warm:
                await _start_indexers(http, cluster, trader)
            group = await trader.seal_group() if flood.is_sealed else None
        wires = _envelopes(genesis.network_id(), owners, last_valid, flood, group)
        signed = list(islice(wires, flood.rate * flood.honest.seconds))
        async with trio.open_nursery() as nursery:
            nursery.start_soon(send, iter(signed))
            for number, node in enumerate(islice(cycle(state.nodes), len(small))):
                nursery.start_soon(trade, number, node.api)
            report = await run_load(state, genesis, flood.honest, progress)
    return report, small_ms, answers


async def _start_indexers(http: httpx.AsyncClient, cluster: Cluster, trader: Trader) -> None:
    """Send orders until each indexer has its process, as in a network that has once been busy."""
    with trio.fail_after(len(cluster.state.nodes) * START_S_MAX):
        for node in cluster.state.nodes:
            while "outcry_indexer_processes 1" not in (await http.get(f"{node.api}/metrics")).text:
                for receipt in [await trader.batch(ORDERS) for _ in range(WARMING_BATCHES)]:
                    await trader.confirm(receipt)
                await trio.sleep(1)


def _envelopes(
    network: bytes, owners: list[Account], last_valid: int, flood: Flood, group: Group | None
) -> Iterator[bytes]:
    for nonce, actions in enumerate(cycle(flood.envelopes)):
        for owner in owners:
            signer = owner.wallet.trading, network, owner.wallet.account, nonce, last_valid
            if group is None:
                yield sign_envelope(*signer, actions)
            else:
                yield seal_envelope(*signer, actions, group, owner.sealer)


def _slowest_block_s(cluster: Cluster, genesis: NetworkGenesis) -> float:
    """Each block counts with its best time, or the slowest would be the most disturbed one."""
    replays = [_block_times_s(cluster, genesis) for _ in range(REPLAYS)]
    return max(map(min, zip(*replays, strict=True)))


def _block_times_s(cluster: Cluster, genesis: NetworkGenesis) -> list[float]:
    """The processor time that the exchange needs for each stored block without a rollup block."""
    execution, times = new_execution(genesis), []
    apply = execution.exchange.apply

    def timed(block: BlockInput) -> BlockResult:
        with quiet_collector():
            began = process_time()
            result = apply(block)
            if result.rollup is None:
                times.append(process_time() - began)
        return result

    execution.exchange.apply = timed  # type: ignore[method-assign]
    path = cluster.layout.node(cluster.state.nodes[0].name) / "data" / "index.db"
    with Index.open(path, genesis.network_id(), tables=feature_tables()) as index:
        execution.replay(index)
    return times
