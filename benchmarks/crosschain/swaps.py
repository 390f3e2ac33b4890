"""A swap's time beside a plain payment's time to finality: `python -m benchmarks.crosschain.swaps`.

It runs five validators, the devnet's chains and its solver. The trader is the SDK on another node
than the solver. A swap counts from before its quote until the call returns. Each deposit is a new
wallet's first, so it also opens the account and authorizes a key.
"""

from collections import defaultdict
from collections.abc import Awaitable, Callable
from contextlib import aclosing
from functools import partial
from itertools import pairwise
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from time import perf_counter

import trio

from benchmarks.rows import Row, report
from benchmarks.support.turns import compared
from outcry.client import Trader, Wallet
from outcry.devnet import Cluster, Plan
from outcry.devnet.chains import faucet, services
from outcry.features.crosschain.client.chains.base import AssetAmount, ChainSettings
from outcry.features.crosschain.client.chains.settings import load_chains, open_chain
from outcry.features.crosschain.client.quoting import BEYOND_FINALITY_S

REPETITIONS = 5
POLL_S = 0.05

Stages = dict[str, float]
"""The seconds from each reported state to the next. A state is reported after the move in it."""


async def measure(cluster: Cluster, repetitions: int = REPETITIONS) -> tuple[list[Row], list[str]]:
    """Two rows for each direction and chain, and notes on where the time goes."""
    rows, notes = [], []
    for chain in load_chains(cluster.layout.chains):
        plain, swaps = [], defaultdict[str, list[Stages]](list)
        for _ in range(repetitions):
            faucet.give_on_chains(cluster, [wallet := Wallet.create()])
            plain.append(await _payment_s(chain, wallet))
            async with Trader.connect(cluster.state.nodes[-1].api, wallet) as trader:
                own, name = trader.crosschain.using([chain]), chain.name
                deposit, withdraw = partial(own.deposit, "USDC"), partial(own.withdraw, "USD")
                swaps[f"deposit from {name}"].append(await _stages(partial(deposit, 200, name)))
                swaps[f"withdrawal to {name}"].append(await _stages(partial(withdraw, 100, name)))
        for name, runs in swaps.items():
            whole = [sum(run.values()) for run in runs]
            beyond = [seconds - median(plain) for seconds in whole]
            rows.append(compared(name, whole, "a final payment", plain, "s"))
            rows.append(compared(f"{name}, beyond that", beyond, "aim", [BEYOND_FINALITY_S], "s"))
            spent = {it: median(run.get(it, 0) for run in runs) for it in max(runs, key=len)}
            notes.append(f"{name}: " + ", ".join(f"{it} {s:.2f} s" for it, s in spent.items()))
    return rows, notes


async def _payment_s(settings: ChainSettings, wallet: Wallet) -> float:
    """The time until two endpoints see a payment to a new address as final."""
    async with (
        aclosing(open_chain(settings, wallet)) as payer,
        aclosing(open_chain(settings, Wallet.create())) as payee,
    ):
        asset, started = settings.assets[1].address, perf_counter()
        await payer.pay(payee.address, AssetAmount(asset, 1), (), lambda _: None)
        while not await payer.balance(payee.address, asset, final=True):
            await trio.sleep(POLL_S)
        return perf_counter() - started


async def _stages(swap: Callable[..., Awaitable[object]]) -> Stages:
    reached = {"quote and request": perf_counter()}
    await swap(on_progress=lambda now: reached.setdefault(now.state, perf_counter()))
    reached["completed"] = perf_counter()
    return {state: reached[after] - reached[state] for state, after in pairwise(reached)}


def main() -> None:
    with TemporaryDirectory() as folder, Cluster(Path(folder)) as cluster:
        cluster.up(Plan(traders=0))
        services.start_chains(cluster)
        services.start_solver(cluster, lambda _: None, ["v0"])
        rows, notes = trio.run(measure, cluster)
    report(rows, title="Cross-chain swaps", notes=notes)


if __name__ == "__main__":
    main()
