"""Private payments that nodes execute in a second, and how fast one hands out the pool's log.

    python -m benchmarks.pool [rows.json]

The proofs are forged with the secrets of the development keys: that takes a millisecond, and a node
checks them like any other. Each payment has new nullifiers and makes three leaves.

One node alone is measured in processor time, without agreement: it opens sealed envelopes, checks
their proofs, executes them and records the block. Five real validators are offered as many as the
rules allow, through their routes: so each proof is also checked by its carrier.

With real proofs, `outcry devnet payments` made 200 payments in 65 s, while provers and validators
shared two cores of an AMD EPYC.
"""

import tempfile
import time
from collections.abc import Iterator
from itertools import cycle, islice
from pathlib import Path
from random import Random
from statistics import median

import httpx
import msgspec
import psutil
import trio

from benchmarks.rows import Row, report
from benchmarks.support.logs import quiet_logs
from outcry.client import Viewer
from outcry.devnet.cluster import Cluster
from outcry.devnet.creation import DOLLAR_TOKEN
from outcry.devnet.plan import Plan
from outcry.devnet.traders import open_traders
from outcry.exchange.envelope import seal_envelope
from outcry.features.notes.rules.limits import SECOND_ITEMS_MAX
from outcry.features.notes.types.actions import Spend
from outcry.features.notes.types.responses import PoolPage, PoolView
from outcry.node.api.server import serve_api
from outcry.primitives import codec
from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.notes.claims import PROOF_BYTES
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.entries import BOX_BYTES, NO_RECIPIENT
from outcry.privacy.statements import TRANSACTION
from tests.client.notes.pool_network import Forger
from tests.node.api.api_people import Trader
from tests.node.pool_world import BOND, PoolWorld, open_pool_world

AIM_PER_SECOND = 150
BLOCKS = 7
BLOCK_PAYMENTS = 100
CARRIERS = 20  # of a block's payments
LOG_ENTRIES = 100_000
SECONDS = 10
DRAINED_S_MAX = 60.0
VALID_HEIGHTS = 10_000
_POLL_S = 0.1


def payments(network: bytes, pool: PoolView, token: int, carrier: bytes) -> Iterator[Spend]:
    """Without end, for the fee that the node asks."""
    assert pool.carrier is not None
    dice, fee = Random(carrier + pool.root.encode()), pool.carrier.fees[token]
    terms = bytes.fromhex(pool.root[2:]), token, fee, fee, NO_RECIPIENT, pool.height + VALID_HEIGHTS
    while True:
        a, b, c, d, e, f, blank, told = (to_word(dice.randrange(ORDER)) for _ in range(8))
        made = (a, b, c), (d, e, f), blank, told, dice.randbytes(BOX_BYTES)
        spend = Spend(*terms, *made, bytes(PROOF_BYTES))
        proof = Forger().prove(TRANSACTION, spend.claim(network, carrier), None)
        yield msgspec.structs.replace(spend, proof=proof)


async def one_node(folder: Path, blocks: int = BLOCKS, entries: int = LOG_ENTRIES) -> list[Row]:
    """What the processor time of one node allows, and the time for its log."""
    async with open_pool_world(folder, development_keys(), bonds=BOND) as world:
        carriers = [Trader(number) for number in range(10, 10 + CARRIERS)]
        await world.fund(*carriers)
        rates = [await _block_rate(world, carriers) for _ in range(blocks)]
        seconds = await _fetching(world, entries)
    rate = median(rates)
    name = "private payments that one node executes, by processor time"
    return [
        Row(name, rate, "aim", AIM_PER_SECOND, rate / AIM_PER_SECOND, "payments/s", rates),
        Row(f"fetching {entries:,} entries of the log", seconds, "", None, None, "s", [seconds]),
    ]


async def _block_rate(world: PoolWorld, carriers: list[Trader]) -> float:
    """Each envelope has a carrier of its own, because a node queues only a few for one owner."""
    node = world.node
    for carrier in carriers:
        endless = payments(world.network, node.pool.view(), 0, carrier.address)
        load = islice(endless, BLOCK_PAYMENTS // CARRIERS)
        told = carrier.key, world.network, carrier.address, carrier.nonce, VALID_HEIGHTS
        await world.submit(seal_envelope(*told, list(load), node.ledger.groups.of(1)))
        carrier.nonce += 1
    before, began = len(world.notes.entries), time.process_time()
    await world.block()
    seconds = time.process_time() - began
    assert len(world.notes.entries) == before + BLOCK_PAYMENTS, "all were executed"
    return BLOCK_PAYMENTS / seconds


async def _fetching(world: PoolWorld, entries: int) -> float:
    """Seconds for so many entries, over HTTP on this machine; they are copies of a payment's."""
    log = world.notes.entries
    for wire in log[-1:] * (entries - len(log)):
        log.append(wire)
    async with trio.open_nursery() as nursery:
        url = await nursery.start(serve_api, world.node, "127.0.0.1", 0)
        async with httpx.AsyncClient(base_url=url, trust_env=False) as http:
            began, fetched = time.perf_counter(), 0
            while fetched < entries:
                answer = (await http.get(f"/v1/pool/entries?from={fetched}")).raise_for_status()
                fetched += len(msgspec.msgpack.decode(answer.content, type=PoolPage).entries)
            seconds = time.perf_counter() - began
        nursery.cancel_scope.cancel()
    return seconds


async def five_validators(cluster: Cluster) -> list[Row]:
    """From the first payment that is offered until the last validator has executed all; and the
    processor time that this takes a validator with its worker, agreement included."""
    async with open_traders(cluster, {"shielder": [DOLLAR_TOKEN]}, lambda _told: None) as (trader,):
        await trader.confirm(await trader.shield("USD", 1_000))
    apis = [node.api for node in cluster.state.nodes]
    sources = [(api, await _offers(api)) for api in apis]
    async with httpx.AsyncClient(trust_env=False, timeout=DRAINED_S_MAX) as http:
        await _offer(http, apis, [(api, next(source)) for api, source in sources])  # to warm up
        turns = zip(range(SECOND_ITEMS_MAX * SECONDS), cycle(sources), strict=False)
        offers = [(api, next(source)) for _, (api, source) in turns]
        began, used_s = time.perf_counter(), _processor_s(cluster)
        executed = await _offer(http, apis, offers)
        rate = executed / (time.perf_counter() - began)
        cost = 1_000 * (_processor_s(cluster) - used_s) / len(apis) / executed
    name = f"private payments on five validators, offered {SECOND_ITEMS_MAX} a second"
    return [
        Row(name, rate, "aim", AIM_PER_SECOND, rate / AIM_PER_SECOND, "payments/s", [rate]),
        Row("processor time of each of them for a payment", cost, "", None, None, "ms", [cost]),
    ]


def _processor_s(cluster: Cluster) -> float:
    """That all nodes and their workers have used so far."""
    nodes = [psutil.Process(node.pid) for node in cluster.state.nodes]
    times = [one.cpu_times() for node in nodes for one in (node, *node.children())]
    return sum(used.user + used.system for used in times)


async def _offers(api: str) -> Iterator[Spend]:
    """Payments for this node to carry, once it has the first note."""
    async with Viewer.connect(api) as viewer:
        while not (pool := await viewer.notes.pool()).entries:
            await trio.sleep(_POLL_S)
        assert pool.carrier is not None
        return payments(viewer.network, pool, DOLLAR_TOKEN, bytes.fromhex(pool.carrier.account[2:]))


async def _offer(http: httpx.AsyncClient, apis: list[str], offers: list[tuple[str, Spend]]) -> int:
    """Post them at the rate of the rules, and wait for those that are taken; how many all nodes
    have executed."""

    async def entries() -> int:
        return min([(await http.get(f"{api}/v1/pool")).json()["entries"] for api in apis])

    async def post(api: str, spend: Spend) -> None:
        body = {"spend": "0x" + codec.encode(spend).hex()}
        taken.append((await http.post(f"{api}/v1/pool/spends", json=body)).is_success)

    taken: list[bool] = []
    before, began = await entries(), trio.current_time()
    async with trio.open_nursery() as nursery:
        for number, offer in enumerate(offers):
            await trio.sleep_until(began + number / SECOND_ITEMS_MAX)
            nursery.start_soon(post, *offer)
    with trio.move_on_after(DRAINED_S_MAX):
        while await entries() < before + sum(taken):
            await trio.sleep(_POLL_S)
    return await entries() - before


def measure() -> list[Row]:
    """One node, then five validators."""
    quiet_logs()
    with tempfile.TemporaryDirectory(prefix="outcry-pool-") as folder:
        rows = trio.run(one_node, Path(folder))
        with Cluster(Path(folder) / "cluster") as cluster:
            cluster.up(Plan(traders=0))
            return [*rows, *trio.run(five_validators, cluster)]


if __name__ == "__main__":
    report(measure(), title="Private payments in nodes")
