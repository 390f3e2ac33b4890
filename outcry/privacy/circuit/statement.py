"""A circuit with a name, and the way from typed secrets to its wires."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Generic, TypeVar

from outcry.privacy.circuit.builder import Circuit
from outcry.privacy.circuit.compiled import Compiled
from outcry.privacy.circuit.faults import Untrue
from outcry.privacy.circuit.witness import solve

ClaimT = TypeVar("ClaimT", bound=Sequence[int])
SecretsT = TypeVar("SecretsT")


@dataclass(frozen=True)
class Statement(Generic[ClaimT, SecretsT]):
    """A provable statement: a named circuit, and the way from secrets to its wires.

    inputs    how many scalars a claim has
    describe  adds secrets and guards to a circuit that has these inputs
    choose    the value of each secret that `describe` asks for, by name
    """

    name: str
    inputs: int
    describe: Callable[[Circuit], None]
    choose: Callable[[ClaimT, SecretsT], Mapping[str, int]]

    def compile(self) -> Compiled:
        """Its rows; a process describes them once."""
        return _compiled(self.inputs, self.describe)

    def witness(self, compiled: Compiled, claim: ClaimT, secrets: SecretsT) -> bytes:
        """All wires, 32 little-endian bytes each, from rows that may have been stored.

        Errors: `Untrue`; ValueError if claim or secrets do not have the shape that the rows need.
        """
        wires, broken = solve(compiled, claim, self.choose(claim, secrets))
        if broken:
            raise Untrue(self.name, broken)
        return wires


@cache
def _compiled(inputs: int, describe: Callable[[Circuit], None]) -> Compiled:
    circuit = Circuit(inputs)
    describe(circuit)
    return circuit.compile()
