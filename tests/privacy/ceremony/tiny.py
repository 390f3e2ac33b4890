"""Four statements of a few rows under the names of the real ones, and a ceremony for them."""

from functools import cache, partial

from outcry.primitives.secp256k1 import EvmKey
from outcry.privacy.ceremony import Ceremony
from outcry.privacy.circuit import Statement
from outcry.privacy.statements import STATEMENTS
from tests.seeding.entropy import seeded

ALICE, BOB, EVE = (EvmKey(bytes([number]) * 32) for number in (1, 2, 3))
SQUARINGS = (9, 3, 3, 1)  # so that two statements share a domain, and the others have their own


def squared(x, times):
    """Works on numbers as on the values of a circuit."""
    for _ in range(times):
        x = (x + 3) * (x * 2 - 1)
    return x


def _describe(times, circuit):
    (result,) = circuit.inputs
    circuit.equal("the result is that of x", squared(circuit.secret("x"), times), result)


TINY = [
    Statement(real.name, 1, partial(_describe, times), lambda _claim, x: {"x": x})
    for real, times in zip(STATEMENTS, SQUARINGS, strict=True)
]
CIRCUITS = {statement.name: statement.compile() for statement in TINY}


@cache
@seeded("first_round")
def first_round():
    """Alice and Bob have contributed."""
    return Ceremony.begin(CIRCUITS).joined(CIRCUITS, ALICE).joined(CIRCUITS, BOB)


@cache
def advanced():
    return first_round().advanced(CIRCUITS)


@cache
@seeded("second_round")
def second_round():
    """Bob and Alice have contributed again."""
    return advanced().joined(CIRCUITS, BOB).joined(CIRCUITS, ALICE)
