"""The Groth16 prover for one statement.

    proof = Prover(key).prove(TRANSACTION, claim, secrets)

A proof is first made without randomness, and then replaced by one that is drawn evenly from all
valid proofs of its claim (Baghery, Kohlweiss, Siim and Volkhov, 2021). That hides as much as
Groth's way, and saves the sum of B in G1. As every proof is checked before it leaves, a
dishonest key learns no more than whether a proof came out. The time that proving takes does depend
on the secrets: so prove on the owner's machine.
"""

from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from secrets import randbelow
from typing import Final, NamedTuple

from outcry.primitives import groth16
from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.curve import G1, G2, Bases
from outcry.primitives.bn254.domain import Domain
from outcry.primitives.bn254.field import ORDER, SCALAR_BYTES
from outcry.primitives.runtime.processors import usable_processors
from outcry.privacy.circuit import Matrix, Statement
from outcry.privacy.circuit.statement import ClaimT, SecretsT
from outcry.privacy.groth16.faults import KeyUnfit
from outcry.privacy.groth16.proving_key import ProvingKey

THREADS_MAX: Final = 5  # a sum has some ten places to share out: more threads would mostly wait

OnProgress = Callable[[int, int], None]
"""A callback with the steps done and their total, in the thread that asked for the work."""


class _Points(NamedTuple):
    """A proof: `a` and `c` in G1, `b` in G2."""

    a: bytes
    b: bytes
    c: bytes


class Prover:
    """A prover for one key. Several threads may prove with it. Errors: `KeyUnfit`."""

    def __init__(self, key: ProvingKey) -> None:
        self._verifying = key.verifying
        self._anchors = key.anchors
        try:
            self._compiled = key.circuit()
            groth16.check_key(key.verifying, self._compiled.inputs)
            self._a, self._b = Bases(G1, key.a), Bases(G2, key.b)
            self._c = Bases(G1, key.private + key.quotient)
        except ValueError as error:
            raise KeyUnfit(f"a proving key is malformed: {error}") from None

    def prove(
        self,
        statement: Statement[ClaimT, SecretsT],
        claim: ClaimT,
        secrets: SecretsT,
        on_progress: OnProgress | None = None,
        threads_max: int = THREADS_MAX,
    ) -> bytes:
        """128 bytes that show the claim, and are different each time. Blocks, and uses all cores,
        up to `threads_max`.

        Errors: `Untrue` if the secrets do not make the claim true; `KeyUnfit`.
        """
        witness = statement.witness(self._compiled, claim, secrets)
        points = self._randomised(self._sums(witness, on_progress, threads_max))
        try:
            proof = groth16.compress(b"".join(points))
        except ValueError:
            proof = b""
        if not groth16.verify(self._verifying, proof, claim):
            raise KeyUnfit(f"the key for the statement {statement.name!r} gave an invalid proof")
        return proof

    def _sums(self, witness: bytes, on_progress: OnProgress | None, threads_max: int) -> _Points:
        """A valid proof, but one that would confirm a guess of the witness."""
        threads = min(usable_processors(), threads_max)
        with ThreadPoolExecutor(threads, "prover") as pool:

            def shared(bases: Bases, scalars: bytes) -> list[Future[bytes]]:
                sum_share = bases.sum_of_products
                return [pool.submit(sum_share, scalars, share, threads) for share in range(threads)]

            quotient = pool.submit(self._quotient, witness)
            b, a = shared(self._b, witness), shared(self._a, witness)
            private = witness[(1 + self._compiled.inputs) * SCALAR_BYTES :]
            c = shared(self._c, private + quotient.result())
            steps = [quotient, *b, *a, *c]
            for done, step in enumerate(steps, 1):
                step.result()
                if on_progress:
                    on_progress(done, len(steps))
        return _Points(
            G1.add(self._anchors.alpha, *map(Future.result, a)),
            G2.add(self._anchors.beta, *map(Future.result, b)),
            G1.add(*map(Future.result, c)),
        )

    def _quotient(self, witness: bytes) -> bytes:
        """(A * B - C) / Z. As the rows hold, C is the rest of that division, and not needed."""
        a, b = (self._values(matrix, witness) for matrix in (self._compiled.a, self._compiled.b))
        return Domain.covering(self._compiled.rows).quotient(a, b)

    def _values(self, matrix: Matrix, witness: bytes) -> bytes:
        rows, table = self._compiled.rows, self._compiled.coefficients
        values = bytearray(rows * SCALAR_BYTES)
        sparse = rows, matrix.starts, matrix.wires, matrix.coefficients
        factors = table, len(table) // SCALAR_BYTES
        kernel.call("polynomial_values", values, *sparse, *factors, witness)
        return bytes(values)

    def _randomised(self, proof: _Points) -> _Points:
        """e(A / s, s (B + t delta)) = e(A, B) e(t A, delta), which C + t A makes up for."""
        s, t = 1 + randbelow(ORDER - 1), randbelow(ORDER)
        return _Points(
            G1.multiply(proof.a, pow(s, -1, ORDER)),
            G2.multiply(G2.add(proof.b, G2.multiply(self._anchors.delta, t)), s),
            G1.add(proof.c, G1.multiply(proof.a, t)),
        )
