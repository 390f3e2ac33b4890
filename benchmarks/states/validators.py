"""Proven markets beside signed ones: `python -m benchmarks.states.validators`.

Of two networks of five validators, one operates a proven state. An order is sealed, and counts from
the SDK's call until the account's stream has it.

Blocks are cut after a second, so they have much padding. The local chain mines at once: on a public
one, add the terms' `block_s`, two transactions, and the wait for confirmations.
"""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from time import perf_counter
from typing import NamedTuple

import psutil
import trio

from benchmarks.orders.usage import seconds_by_program
from benchmarks.rows import Row, report
from benchmarks.support.turns import compared
from outcry.client import Trader, Wallet
from outcry.devnet import Cluster, Plan
from outcry.devnet.proven.opening import MARKET, ProvenPlan, deploy_proven, open_proven
from outcry.devnet.traders import running_nodes
from outcry.exchange.types.actions import Lifetime
from outcry.features.proven.client.trader import ProvenTrader
from outcry.features.states.types.blocks import SMALL_PIECE

VALIDATORS = 5
FUNDS = 2_000
ASK = 2  # the seller's price
POLL_S = 0.05
SETTLING_S_MAX = 600
PROVER = "outcry.features.states.lib.provers._worker"


class Sizes(NamedTuple):
    """The slots of a `piece`; the `orders` of each kind that meet none, and the `trades`."""

    piece: int = SMALL_PIECE
    orders: int = 400
    trades: int = 60


FULL = Sizes()


def measure(sizes: Sizes = FULL) -> list[Row]:
    """All rows."""
    plan = Plan(VALIDATORS, traders=2, epoch_ms=3_600_000)
    with (
        TemporaryDirectory() as folder,
        Cluster(Path(folder, "proven")) as proven,
        Cluster(Path(folder, "plain")) as plain,
    ):
        plain.up(plan)
        proven.prepare(plan)
        deploy_proven(proven.layout, ProvenPlan((sizes.piece, sizes.piece), backlog_slots=1_000))
        proven.start_nodes()
        return trio.run(_measure, proven, plain, sizes)


async def _measure(proven: Cluster, plain: Cluster, sizes: Sizes) -> list[Row]:
    await open_proven(proven.layout, running_nodes(proven))
    async with (
        _trader(proven, 0, "USD") as buyer,
        _trader(proven, 1, "XOM") as seller,
        _trader(plain, 0, "USD") as other,
    ):
        await buyer.proven.deposit("USD", FUNDS)
        await seller.proven.deposit("XOM", FUNDS)
        await seller.confirm(await seller.proven.sell(MARKET.symbol, FUNDS, ASK))
        await seller.confirm(await seller.sell(MARKET.symbol, FUNDS, ASK))
        await _settled(buyer)
        finality = [await _final_s(buyer) for _ in range(2 * VALIDATORS)]
        del finality[:VALIDATORS]  # each has started its prover in its first turn
        return [
            await _latency_row("a proven order", buyer, sizes.orders, ASK - 1),
            *await _signed_rows({proven: buyer, plain: other}, sizes.orders),
            *await _proving_rows(proven, buyer, sizes.trades),
            compared("from a lone trade until it is final", finality, "block time", [1], "s"),
        ]


async def _latency_row(name: str, buyer: Trader, orders: int, price: int) -> Row:
    """Proven and signed orders take turns."""
    proven, signed = list[float](), list[float]()
    async with _stopwatch(buyer, price) as time_order:
        for _ in range(orders):
            await time_order(buyer.proven, proven)
            await time_order(buyer, signed)
    return compared(name, proven, "a signed one", signed, "ms")


async def _signed_rows(traders: dict[Cluster, Trader], orders: int) -> list[Row]:
    """Both networks get signed orders at the same moments, while nothing is being proved."""
    (one, other), late, alone = traders.values(), list[float](), list[float]()
    before_s = {cluster: sum(_used_s(cluster).values()) for cluster in traders}
    async with _stopwatch(one, ASK - 1) as time_one, _stopwatch(other, ASK - 1) as time_other:
        for _ in range(orders):
            async with trio.open_nursery() as nursery:
                nursery.start_soon(time_one, one, late)
                nursery.start_soon(time_other, other, alone)
    used, used_alone = (
        [1_000 * (sum(_used_s(cluster).values()) - before_s[cluster]) / orders / VALIDATORS]
        for cluster in traders
    )
    peer = "without a proven state"
    return [
        compared("a signed order", late, peer, alone, "ms"),
        compared("a validator's processor time for it", used, peer, used_alone, "ms"),
    ]


async def _proving_rows(cluster: Cluster, buyer: Trader, trades: int) -> list[Row]:
    """The provers' time includes the padding of each block's last piece."""
    before_s = _used_s(cluster)[PROVER]
    latency = await _latency_row("a proven trade, while provers work", buyer, trades, ASK)
    await _settled(buyer)
    rate = trades / (_used_s(cluster)[PROVER] - before_s)
    return [latency, compared("trades proved", [rate], "aim", [2.5], "a core-second")]


@asynccontextmanager
async def _trader(cluster: Cluster, number: int, token: str) -> AsyncIterator[Trader]:
    wallet = Wallet.from_hex(cluster.state.traders[number].evm_secret)
    async with Trader.connect(running_nodes(cluster), wallet, evm=cluster.state.evm) as trader:
        await trader.wait_credited(await trader.deposit(token, 2 * FUNDS))
        await trader.confirm(await trader.authorize())
        yield trader


@asynccontextmanager
async def _stopwatch(
    trader: Trader, price: int
) -> AsyncIterator[Callable[[Trader | ProvenTrader, list[float]], Awaitable[None]]]:
    """A function that buys in a ledger, and adds the milliseconds to a list."""

    async def time_order(ledger: Trader | ProvenTrader, times: list[float]) -> None:
        began = perf_counter()
        sent = await ledger.buy(MARKET.symbol, 1, price, lifetime=Lifetime.IOC)
        async for update in updates:
            if any(one.get("envelope") == f"0x{sent.id.hex()}" for one in update.data["events"]):
                break
        times.append(1_000 * (perf_counter() - began))
        await trader.confirm(sent)

    async with trader.stream("account", account=trader.wallet.address) as updates:
        await anext(updates)  # the snapshot
        yield time_order


async def _final_s(buyer: Trader) -> float:
    await buyer.confirm(await buyer.proven.buy(MARKET.symbol, 1, ASK))
    began = perf_counter()
    await _settled(buyer)
    return perf_counter() - began


async def _settled(trader: Trader) -> None:
    with trio.fail_after(SETTLING_S_MAX):
        while (await trader.proven.status()).pending_slots:
            await trio.sleep(POLL_S)


def _used_s(cluster: Cluster) -> dict[str, float]:
    """The processor time of all validators so far, by program."""
    nodes = [psutil.Process(node.pid) for node in cluster.state.nodes]
    return seconds_by_program(nodes + [one for it in nodes for one in it.children(recursive=True)])


if __name__ == "__main__":
    report(measure(), title="Proven markets")
