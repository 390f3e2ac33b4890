"""What liquidations cost a validator: `python -m benchmarks.loans [ROWS.json]`.

One proof on one core, as a worker makes it, beside zksnake's primitives with the same rows; its
check; and the look through 100,000 positions that a new price brings, beside NumPy with floats,
which is not exact. A hundredth of the positions is weak.
"""

import time
from collections.abc import Callable
from dataclasses import replace
from random import Random
from statistics import median

import numpy as np

from benchmarks.rows import Row, report
from benchmarks.support.provers import Zksnake
from outcry.features.loans.lib import proving
from outcry.features.loans.lib.discovery import Discovery
from outcry.features.loans.lib.positions import Positions
from outcry.features.loans.lib.proposals import propose
from outcry.primitives import groth16
from outcry.primitives.bn254.field import unpack_scalars
from outcry.primitives.notes.cover import ONE
from outcry.primitives.notes.operations import Quote
from outcry.primitives.notes.tree import NoteTree
from outcry.privacy.keys import ProvingKeys
from outcry.privacy.statements import LIQUIDATION, Position

POSITIONS = 100_000
RUNS = 15
QUOTE = Quote((600 * ONE, 30 * ONE, 0, 0), ONE)

_PROVER, _FLOATS = "zksnake's primitives", "NumPy, floats"
_MS = 1e3


def measure(positions: int = POSITIONS, runs: int = RUNS) -> list[Row]:
    """Processor time, in turns with each peer."""
    return [*_proofs(runs), _looks(positions, runs)]


def _proofs(runs: int) -> list[Row]:
    keys, tree = ProvingKeys.development(), NoteTree()
    weak = Position((5 * 10**6, 10**8, 0, 0), 5_000 * 10**6, 7, 0, 0, ())
    tree.append([weak.leaf])
    (task,) = propose([replace(weak, path=tree.path(0))], QUOTE, bytes(32), bytes(20)).tasks
    key, question = keys.keys[LIQUIDATION.name], proving.question_of(task)
    peer = Zksnake(key, unpack_scalars(LIQUIDATION.witness(key.circuit(), *task)))
    proof = proving.answer(keys, question)

    def check() -> None:
        assert groth16.verify(key.verifying, proof, task.claim)

    name = f"a liquidation's proof of {len(proof)} bytes"
    return [
        _row(name, lambda: proving.answer(keys, question), _PROVER, peer.prove, runs),
        _row("its check", check, _PROVER, peer.check, runs),
    ]


def _looks(count: int, runs: int) -> Row:
    dice, table = Random(1), Positions()
    for place in range(count):
        pledges = dice.randrange(10**8), dice.randrange(10**9), 0, 0
        part = 0.85 if place % 100 == 0 else dice.uniform(0.1, 0.7)
        debt = int((600 * pledges[0] + 30 * pledges[1]) * part)
        table.by_nullifier[dice.randbytes(32)] = Position(pledges, debt, 7, 0, place, ())
    rows = np.array([[*one.pledges, one.debt] for one in table.by_nullifier.values()], dtype=float)
    discovery, indexes = Discovery(table), iter(range(ONE, 2 * ONE))

    def look() -> None:
        discovery.look(Quote(QUOTE.prices, next(indexes)), 0, 0)
        assert len(discovery.weak) == len(range(0, count, 100))

    def estimate() -> None:
        np.flatnonzero((rows * [600, 30, 0, 0, -1.25]).sum(axis=1) < 0)

    return _row(f"{count:,} positions at a new price", look, _FLOATS, estimate, runs)


def _row(
    name: str, ours: Callable[[], object], peer: str, theirs: Callable[[], object], runs: int
) -> Row:
    own, other = zip(*((_ms(ours), _ms(theirs)) for _ in range(runs)), strict=True)
    return Row(name, median(own), peer, median(other), median(own) / median(other), "ms", [*own])


def _ms(work: Callable[[], object]) -> float:
    begun = time.process_time()
    work()
    return (time.process_time() - begun) * _MS


if __name__ == "__main__":
    report(measure(), title="Liquidations")
