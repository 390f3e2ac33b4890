"""The hash Poseidon of one to seven scalars, as circomlib has it.

    poseidon(1, 2)
    poseidon_many(words, inputs=4)       # other threads go on meanwhile

The kernel computes the same function as `parameters` describe, with fewer products. A partial round
is linear in all elements but the first. So their constants can be put off until the next full
round, and so can the part of the matrix that mixes them among themselves: what is left is a row and
a column. Source: Grassi and others, "Poseidon", appendix B.
"""

from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from itertools import chain
from operator import add, mul

from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.field import ORDER, SCALAR_BYTES, from_word, to_word
from outcry.primitives.bn254.grain import PARTIAL_ROUNDS, Matrix
from outcry.primitives.bn254.grain import parameters as parameters

_NO_SCALAR = "Poseidon takes numbers from 0 to below the order"


def poseidon(*scalars: int) -> int:
    """The Poseidon hash of the scalars.

    Errors: ValueError for what is no scalar, and for none or too many; `KernelMissing`.
    """
    try:
        words = b"".join(map(to_word, scalars))
    except OverflowError:
        raise ValueError(_NO_SCALAR) from None
    return from_word(poseidon_many(words, len(scalars)))


def poseidon_many(words: bytes, inputs: int) -> bytes:
    """The hash of each group of `inputs` words, as words. Errors: those of `poseidon`."""
    width = inputs + 1
    if width not in PARTIAL_ROUNDS:
        raise ValueError(f"Poseidon takes 1 to {max(PARTIAL_ROUNDS) - 1} scalars, not {inputs}")
    count, rest = divmod(len(words), inputs * SCALAR_BYTES)
    if rest:
        raise ValueError(f"{len(words)} bytes are not groups of {inputs} words")
    hashes = bytearray(count * SCALAR_BYTES)
    table, rounds = _table(width), PARTIAL_ROUNDS[width]
    if not kernel.call("poseidon_hash", hashes, words, count, table, width, rounds):
        raise ValueError(_NO_SCALAR)
    return bytes(hashes)


def table_words(width: int) -> bytes:
    """The constants and matrices from which the kernel prepares its table for this width."""
    return b"".join(map(to_word, chain.from_iterable(_rows_of_table(width))))


@cache
def _table(width: int) -> bytes:
    words = table_words(width)
    table = bytearray(len(words))
    kernel.call("poseidon_prepare", table, words, len(words) // SCALAR_BYTES)
    return bytes(table)


def _rows_of_table(width: int) -> Iterator[Iterable[int]]:
    """The numbers in the order in which `c/poseidon.c` reads them."""
    full, partial, constants, matrix = parameters(width)
    first, last = full // 2, full // 2 + partial
    yield from matrix
    yield from constants[:first]

    inner = tuple(line[1:] for line in matrix[1:])
    inverse, transposed = _inverse(inner), tuple(zip(*inner, strict=True))
    row, column = matrix[0][1:], tuple(line[0] for line in matrix[1:])
    owed: Sequence[int] = (0,) * width  # the constants that were put off
    unmixed = _identity(width - 1)  # the power of `inner` that was put off
    for given in constants[first:last]:
        constant, *others = map(add, given, owed)
        column = _times(inverse, column)
        yield constant % ORDER, matrix[0][0], *row, *column
        owed = _times(matrix, (0, *others))
        row = _times(transposed, row)
        unmixed = tuple(_times(transposed, line) for line in unmixed)

    yield _identity(width)[0]
    yield from ((0, *line) for line in unmixed)
    yield (total % ORDER for total in map(add, constants[last], owed))
    yield from constants[last + 1 :]


def _times(matrix: Matrix, vector: Sequence[int]) -> tuple[int, ...]:
    return tuple(sum(map(mul, line, vector)) % ORDER for line in matrix)


def _identity(size: int) -> Matrix:
    return tuple(tuple(int(row == column) for column in range(size)) for row in range(size))


def _inverse(matrix: Matrix) -> Matrix:
    """By Gauss and Jordan. No pivot is 0: no square part of a Cauchy matrix is singular."""
    size = len(matrix)
    lines = [[*line, *unit] for line, unit in zip(matrix, _identity(size), strict=True)]
    for at in range(size):
        divisor = pow(lines[at][at], -1, ORDER)
        pivot = [number * divisor % ORDER for number in lines[at]]
        lines = [
            [(number - line[at] * taken) % ORDER for number, taken in zip(line, pivot, strict=True)]
            for line in lines
        ]
        lines[at] = pivot
    return tuple(tuple(line[size:]) for line in lines)
