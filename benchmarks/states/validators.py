"""Proven markets beside signed ones: `python -m benchmarks.states.validators`.

Two networks of five validators take turns, and only one of them operates a proven state. An order
is sealed, and counts from the SDK's call until its result is there.
"""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from functools import partial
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
from outcry.primitives.states.blocks import SMALL_PIECE

VALIDATORS = 5
SENDERS = 16  # at once, to keep a network busy
FUNDS = 2_000
POLL_S = 0.05
SETTLING_S_MAX = 600
PROVER = "outcry.privacy.states.provers._worker"


class Sizes(NamedTuple):
    """The slots of a `piece`, the `orders` of each kind, and the `turns` under load."""

    piece: int = SMALL_PIECE
    orders: int = 150
    turns: int = 40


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
        await seller.confirm(await seller.proven.sell(MARKET.symbol, FUNDS, 2))
        await seller.confirm(await seller.sell(MARKET.symbol, FUNDS, 2))
        await _settled(buyer)
        finality = [await _final_s(buyer) for _ in range(2 * VALIDATORS)]
        del finality[:VALIDATORS]  # each has started its prover in its first turn
        return [
            *await _idle_rows(buyer, other, sizes),
            *await _busy_rows(proven, buyer, sizes),
            compared("from a lone trade until it is final", finality, "block time", [1], "s"),
        ]


async def _idle_rows(buyer: Trader, other: Trader, sizes: Sizes) -> list[Row]:
    """While nothing is being proved; the orders meet none."""
    kinds = (buyer, buyer.proven), (buyer, buyer), (other, other)
    proven, signed, alone = await _in_turns(
        sizes.orders, *(partial(_order_ms, *it) for it in kinds)
    )
    rate, rate_alone = await _in_turns(sizes.turns, partial(_rate, buyer), partial(_rate, other))
    return [
        compared("a proven order", proven, "a signed one", signed, "ms"),
        compared("a signed order", signed, "without a proven state", alone, "ms"),
        compared(
            "signed orders under load", rate, "without a proven state", rate_alone, "a second"
        ),
    ]


async def _busy_rows(cluster: Cluster, buyer: Trader, sizes: Sizes) -> list[Row]:
    """Each order trades, so the provers have work. Their time includes the padding of pieces."""
    before_s = _proving_s(cluster)
    kinds = (partial(_order_ms, buyer, ledger, price=2) for ledger in (buyer.proven, buyer))
    proven, signed = await _in_turns(sizes.orders, *kinds)
    await _settled(buyer)
    rate = 2 * sizes.orders / (_proving_s(cluster) - before_s)
    return [
        compared("a proven trade, while provers work", proven, "a signed one", signed, "ms"),
        compared("trades proved", [rate], "aim", [2.5], "a core-second"),
    ]


@asynccontextmanager
async def _trader(cluster: Cluster, number: int, token: str) -> AsyncIterator[Trader]:
    wallet = Wallet.from_hex(cluster.state.traders[number].evm_secret)
    async with Trader.connect(running_nodes(cluster), wallet, evm=cluster.state.evm) as trader:
        await trader.wait_credited(await trader.deposit(token, 2 * FUNDS))
        await trader.confirm(await trader.authorize())
        yield trader


async def _in_turns(turns: int, *works: Callable[[], Awaitable[float]]) -> list[list[float]]:
    """The results of each work. A run before each one wakes its network."""
    results: list[list[float]] = [[] for _ in works]
    for _ in range(turns):
        for work, found in zip(works, results, strict=True):
            await work()
            found.append(await work())
    return results


async def _order_ms(trader: Trader, ledger: Trader | ProvenTrader, price: int = 1) -> float:
    began = perf_counter()
    await trader.confirm(await ledger.buy(MARKET.symbol, 1, price, lifetime=Lifetime.IOC))
    return 1_000 * (perf_counter() - began)


async def _rate(trader: Trader, each: int = 4) -> float:
    async def send() -> None:
        for _ in range(each):
            await _order_ms(trader, trader)

    began = perf_counter()
    async with trio.open_nursery() as nursery:
        for _ in range(SENDERS):
            nursery.start_soon(send)
    return SENDERS * each / (perf_counter() - began)


async def _final_s(buyer: Trader) -> float:
    await _order_ms(buyer, buyer.proven, price=2)
    began = perf_counter()
    await _settled(buyer)
    return perf_counter() - began


async def _settled(trader: Trader) -> None:
    with trio.fail_after(SETTLING_S_MAX):
        while (await trader.proven.status()).pending_slots:
            await trio.sleep(POLL_S)


def _proving_s(cluster: Cluster) -> float:
    nodes = (psutil.Process(node.pid) for node in cluster.state.nodes)
    return seconds_by_program(one for node in nodes for one in node.children(recursive=True))[
        PROVER
    ]


if __name__ == "__main__":
    report(measure(), title="Proven markets")
