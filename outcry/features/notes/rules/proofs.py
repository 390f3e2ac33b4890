"""Verdicts on proofs. A check takes milliseconds, so a node has it made before it executes a block.

    checks = notes.claims(transactions, time_ms)
    proofs = {check.name: groth16.verify(*check[1:]) for check in checks}
    exchange.apply(BlockInput(height, time_ms, transactions, proofs=proofs))

A verdict is a function of what its name binds. If one is lacking, the exchange makes it itself: so
a block does the same with all verdicts, with some, and with none.
"""

from collections.abc import Mapping
from typing import Final, NamedTuple, Self

from outcry.primitives import groth16
from outcry.primitives.bn254.field import to_word
from outcry.primitives.hashing import digest

_NAME: Final = "outcry/notes/check/1"


class Check(NamedTuple):
    """A check of `proof` for public `inputs` under `key`; `name` is the hash of all three."""

    name: bytes
    key: bytes
    proof: bytes
    inputs: tuple[int, ...]

    @classmethod
    def of(cls, key: bytes, proof: bytes, inputs: tuple[int, ...]) -> Self:
        """The check of a proof with the verifying `key`."""
        name = digest(_NAME, bytes(32), key, proof, b"".join(map(to_word, inputs)))
        return cls(name, key, proof, inputs)

    def holds(self, verdicts: Mapping[bytes, bool]) -> bool:
        """Its verdict: one of these, or a new one."""
        verdict = verdicts.get(self.name)
        return groth16.verify(self.key, self.proof, self.inputs) if verdict is None else verdict
