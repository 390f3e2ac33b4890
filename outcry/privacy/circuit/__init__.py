"""Statements as rank-1 constraints: described once with operators, then solved in milliseconds.

    def describe(circuit: Circuit) -> None:
        (cube,) = circuit.inputs
        x = circuit.secret("x")
        circuit.equal("the cube is that of x", x * x * x, cube)

    CUBE = Statement("cube", 1, describe, lambda claim, x: {"x": x})
    stored = CUBE.compile().encode()
    wires = CUBE.witness(Compiled.decode(stored), [27], 3)      # or `Untrue`, naming the guard

`gadgets` has Poseidon and paths in its trees.
"""

from outcry.privacy.circuit.builder import Circuit as Circuit
from outcry.privacy.circuit.builder import Value as Value
from outcry.privacy.circuit.builder import numbered as numbered
from outcry.privacy.circuit.compiled import Compiled as Compiled
from outcry.privacy.circuit.compiled import Matrix as Matrix
from outcry.privacy.circuit.faults import Untrue as Untrue
from outcry.privacy.circuit.statement import Statement as Statement
