"""What it costs to prove a trade: `python -m benchmarks.states.proving [--size 47]`.

Every slot is a signed fill. Keys are derived once, and stay in the user's cache. The comparison of
Dask workers measures the time waited, so it needs two idle cores. Most of a run goes into
giving the key to zksnake, which is not counted: about 15 seconds for each slot.
"""

import argparse
import logging
import time
from collections.abc import Callable
from hashlib import sha256
from importlib import import_module
from pathlib import Path
from statistics import median

import trio

from benchmarks.rows import OUT_PATH, Row, show, write
from benchmarks.support.netting import SLOTS_PER_TRADE
from benchmarks.support.provers import Zksnake
from benchmarks.support.turns import compared
from outcry.features.states.lib.keys import derived_file, keep_key, load_key
from outcry.features.states.lib.provers import open_provers
from outcry.features.states.lib.statements import piece_statement
from outcry.features.states.types.blocks import SMALL_PIECE
from outcry.features.states.types.keys import StateKeys, StatementKey, development_circuits
from outcry.primitives import codec
from outcry.primitives.bn254.field import unpack_scalars
from outcry.primitives.notes.keys import NO_CEREMONY
from outcry.privacy.cache import cache_folder
from outcry.privacy.groth16.prover import Prover
from tests.features.states.lib.pieces import fills

RUNS = 3
LOADING_S_MAX = 300


def measure(size: int = SMALL_PIECE, runs: int = RUNS) -> list[Row]:
    """All rows for pieces of this size."""
    key = key_for(size)
    return [*constraint_rows(size), *core_rows(key, runs), trio.run(dask_row, key, runs)]


def key_for(size: int) -> StatementKey:
    """A development key, also of a size for which none is recorded."""
    for key in development_circuits():
        if key.size == size:
            return key
    rows = piece_statement(size).compile().encode()
    record = cache_folder() / f"{sha256(rows).hexdigest()}.verifying"
    if not record.exists():
        key, content = derived_file(size)
        keep_key(key, content)
        record.write_bytes(codec.encode(key))
    return codec.decode(StatementKey, record.read_bytes(), bytes_max=record.stat().st_size)


def constraint_rows(size: int) -> list[Row]:
    """The constraints of a trade, with its share of those that bind the piece."""
    name, slot = "constraints a trade", piece_statement(size).compile().rows / size
    return [
        compared(name, [2 * slot], "aim", [44_000], "rows"),
        compared(name, [2 * slot], "Loopring 3.6, as published", [130_000], "rows"),
        compared(f"{name}, netted", [SLOTS_PER_TRADE * slot], "aim", [24_000], "rows"),
    ]


def core_rows(key: StatementKey, runs: int) -> list[Row]:
    """Trades for each second of processor time. The peer proves once, after Outcry's first run."""
    statement, proving = piece_statement(key.size), load_key(key)
    (claim,), (piece,) = fills(1, key.size)
    wires = unpack_scalars(statement.witness(statement.compile(), claim, piece))
    prover, peer = Prover(proving), Zksnake(proving, wires)

    def prove() -> None:
        prover.prove(statement, claim, piece, threads_max=1)

    def rate(work: Callable[[], None]) -> float:
        began = time.process_time()
        work()
        return key.size / SLOTS_PER_TRADE / (time.process_time() - began)

    ours = [rate(work) for work in (prove, peer.prove, *[prove] * (runs - 1))]
    theirs = ours.pop(1)
    peer.check()
    name, unit = f"netted trades proved, pieces of {key.size}", "a core-second"
    return [
        compared(name, ours, "aim", [2.5], unit),
        compared(name, ours, "zksnake's primitives", [theirs], unit),
    ]


async def dask_row(key: StatementKey, runs: int) -> Row:
    """How much sooner two workers with loaded keys prove two pieces than one does."""
    claims, pieces = fills(2, key.size)
    local_cluster = import_module("dask.distributed").LocalCluster
    options = {"dashboard_address": None, "memory_limit": 0, "silence_logs": logging.ERROR}
    with local_cluster(host="127.0.0.1", n_workers=0, threads_per_worker=1, **options) as cluster:
        keys = StateKeys(NO_CEREMONY, key, key, key)
        async with open_provers(keys, dask=cluster.scheduler_address) as provers:

            async def waited_s(workers: int) -> float:
                cluster.scale(workers)
                with trio.fail_after(LOADING_S_MAX):
                    while provers.statistics().workers < workers:
                        await trio.sleep(0.1)
                began = time.perf_counter()
                await provers.prove(claims, pieces)
                return time.perf_counter() - began

            one = median([await waited_s(1) for _ in range(runs)])
            gains = [one / await waited_s(2) for _ in range(runs)]
    return compared("two Dask workers against one", gains, "aim", [1.8], "times")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", nargs="?", type=Path, default=OUT_PATH, help="file for the rows")
    parser.add_argument("--size", type=int, default=SMALL_PIECE, help="slots of a piece")
    arguments = parser.parse_args()
    measured = measure(arguments.size)
    show(measured, title="Proofs of proven states")
    write(measured, arguments.out)
