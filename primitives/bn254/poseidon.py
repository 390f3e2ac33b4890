"""The hash Poseidon of one to seven scalars, as circomlib has it.

poseidon(1, 2)
"""

from collections.abc import Sequence
from operator import mul

from outcry.primitives.bn254.field import ORDER, SCALAR_BYTES
from outcry.primitives.bn254.grain import PARTIAL_ROUNDS
from outcry.primitives.bn254.grain import parameters as parameters


def poseidon(*scalars: int) -> int:
    """Errors: ValueError for what is no scalar, and for none or too many."""
    if len(scalars) + 1 not in PARTIAL_ROUNDS or not all(0 <= each < ORDER for each in scalars):
        raise ValueError("Poseidon takes one to seven scalars")
    full, partial, constants, matrix = parameters(len(scalars) + 1)
    state: Sequence[int] = (0, *scalars)
    for number, row in enumerate(constants):
        state = [x + c for x, c in zip(state, row, strict=True)]
        powers = 1 if full // 2 <= number < full // 2 + partial else len(state)
        state[:powers] = [pow(x, 5, ORDER) for x in state[:powers]]
        state = [sum(map(mul, line, state)) % ORDER for line in matrix]
    return state[0]


def poseidon_many(words: bytes, inputs: int) -> bytes:
    """The hash of each group of `inputs` words, as words."""
    found = [int.from_bytes(words[at : at + 32]) for at in range(0, len(words), SCALAR_BYTES)]
    groups = (found[at : at + inputs] for at in range(0, len(found), inputs))
    return b"".join(poseidon(*group).to_bytes(SCALAR_BYTES) for group in groups)
