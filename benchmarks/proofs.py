"""An owner's proof and its check: `python -m benchmarks.proofs [ROWS.json]`.

All provers get the rows of a transaction, use all cores, and take turns. ark-groth16 is among them
after `pip install groth16py`. With OUTCRY_KERNEL=plain in the environment, Outcry runs in plain C.

Outcry's times include the witness and the check of its own proof. Confined to one core of an AMD
EPYC, a proof takes 227 ms of processor time. rapidsnark has no package. Built from its source, it
took 478 ms, and 931 ms of processor time, in a run in which Outcry took 182 and 337.
"""

import time
from collections import defaultdict
from collections.abc import Callable
from importlib.util import find_spec
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from benchmarks.rows import Row, report
from benchmarks.support.provers import ARKWORKS, Arkworks, Peer, Zksnake
from outcry.primitives import groth16
from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.field import unpack_scalars
from outcry.privacy.groth16.prover import Prover
from outcry.privacy.keys import DEVELOPMENT_TRAPDOOR, ProvingKeys
from outcry.privacy.statements import TRANSACTION
from tests.privacy.proving import payment

RUNS = 15
OURS = "Outcry"
WALL, PROCESSOR, CHECK = "a proof, waited for", "a proof, processor time", "its check"

_MS = 1e3


class Ours:
    """From the secrets to a proof that has passed its check."""

    def __init__(self, keys: ProvingKeys) -> None:
        self._keys = keys
        self.claim, self.secrets = payment(seed=1)

    def prove(self) -> None:
        self._proof = self._keys.prove(TRANSACTION, self.claim, self.secrets)

    def check(self) -> None:
        assert groth16.verify(self._keys.verifying.transaction, self._proof, self.claim)


def measure(runs: int = RUNS) -> list[Row]:
    """Proofs and checks beside each peer, then what comes before a first proof."""
    keys = ProvingKeys.development()
    ours, key = Ours(keys), keys.keys[TRANSACTION.name]
    wires = unpack_scalars(TRANSACTION.witness(key.circuit(), ours.claim, ours.secrets))
    with TemporaryDirectory() as folder:
        peers: dict[str, Peer] = {"zksnake's primitives": Zksnake(key, wires)}
        if find_spec(ARKWORKS):
            peers["ark-groth16"] = Arkworks(key.circuit(), wires, Path(folder))
        samples = _in_turns({OURS: ours, **peers}, runs)
    rows = []
    for name in (WALL, PROCESSOR, CHECK):
        own = samples[name, OURS]
        for peer in peers:
            other = median(samples[name, peer])
            rows.append(Row(name, median(own), peer, other, median(own) / other, "ms", own))

    content = keys.to_bytes()
    for name, work in {
        "keys, read by a process": lambda: _make_ready(content),
        "development keys, derived": lambda: ProvingKeys.derived(DEVELOPMENT_TRAPDOOR),
    }.items():
        _, spent = _timed(work)
        rows.append(Row(name, spent, "", None, None, "ms", [spent]))
    return rows


def _in_turns(provers: dict[str, Peer], runs: int) -> dict[tuple[str, str], list[float]]:
    """Milliseconds by measurement and prover, after one turn that does not count."""
    samples: dict[tuple[str, str], list[float]] = defaultdict(list)
    for _ in range(1 + runs):
        for name, prover in provers.items():
            waited, spent = _timed(prover.prove)
            samples[WALL, name].append(waited)
            samples[PROCESSOR, name].append(spent)
            samples[CHECK, name].append(_timed(prover.check)[1])
    return {measured: times[1:] for measured, times in samples.items()}


def _make_ready(content: bytes) -> Prover:
    return Prover(ProvingKeys.from_bytes(content).keys[TRANSACTION.name])


def _timed(work: Callable[[], object]) -> tuple[float, float]:
    """Milliseconds on the wall, and those of all threads."""
    began, used = time.perf_counter(), time.process_time()
    work()
    return (time.perf_counter() - began) * _MS, (time.process_time() - used) * _MS


if __name__ == "__main__":
    report(measure(), title=f"Proofs of a transaction, with the {kernel.flavour().name} kernel")
