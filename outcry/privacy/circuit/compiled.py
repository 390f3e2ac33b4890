"""A circuit as numbers: what set-up, witness and prover need, and what is kept on disk.

Row r says (A_r . w) * (B_r . w) = C_r . w of the wires w. Wire 0 is one, and the next `inputs`
wires are the claim. All numbers are little-endian, as the kernel reads them.
"""

import struct
from collections.abc import Iterator, Sequence
from enum import IntEnum
from itertools import pairwise
from typing import Final, Self

from outcry.primitives import codec
from outcry.primitives.bn254.field import ORDER, unpack_scalars
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.hashing import digest

COMPILED_BYTES_MAX: Final = 1 << 26  # longer: ValueError
RANGE_BITS_MAX: Final = 253  # with more, a scalar could be written in two ways: ValueError

_INDEX_BYTES: Final = 4
_DOMAIN: Final = "outcry/notes/circuit/1"


class Step(IntEnum):
    """A row's rule for solving its target, the first wire that no row before has given a value."""

    CHECK = 0  # there is no target
    PRODUCT = 1  # it stands in C, times one
    INVERSE = 2  # it is all of B, and so C divided by A
    BITS = 3  # it and the wires after it are all of A, times 1, 2, 4, ...; B is one


class Matrix(Record):
    """A sparse matrix, stored by rows. Each field is an array of 32-bit numbers.

    starts        where each row's entries begin, and where those of the last one end
    wires         the wire of each entry
    coefficients  the place of each entry's factor in `Compiled.coefficients`
    """

    starts: bytes
    wires: bytes
    coefficients: bytes


class Guard(Record):
    """A named condition: the rows from `start` and before `stop` hold only if `name` is true."""

    name: str
    start: Unsigned
    stop: Unsigned


class Compiled(Record):
    """A compiled circuit: rows whose indices are all within bounds. Errors: ValueError.

    coefficients  the distinct factors, 32 bytes each; the first two are 1 and -1
    steps         a `Step` for each row, and in `targets` its wire as a 32-bit number
    secrets       the wires that the prover chooses, by name
    """

    inputs: Unsigned
    wires: Unsigned
    a: Matrix
    b: Matrix
    c: Matrix
    coefficients: bytes
    steps: bytes
    targets: bytes
    secrets: dict[str, Unsigned]
    guards: list[Guard]

    def __post_init__(self) -> None:
        factors = unpack_scalars(self.coefficients)
        if factors[:2] != [1, ORDER - 1] or max(factors) >= ORDER:
            raise ValueError("the coefficients are not scalars that begin with 1 and -1")
        if max([self.inputs, *self.secrets.values()]) >= self.wires:
            raise ValueError("an input is not a wire")
        for matrix in (self.a, self.b, self.c):
            self._check_matrix(matrix, len(factors))
        self._check_steps()

    @property
    def rows(self) -> int:
        """How many there are, with those that bind the claim."""
        return len(self.steps)

    def terms(self, matrix: Matrix) -> Iterator[tuple[int, int, int]]:
        """Row, wire and factor of each entry of `a`, `b` or `c`."""
        factors = unpack_scalars(self.coefficients)
        wires, places = unpack_indices(matrix.wires), unpack_indices(matrix.coefficients)
        for row, (start, stop) in enumerate(pairwise(unpack_indices(matrix.starts))):
            for entry in range(start, stop):
                yield row, wires[entry], factors[places[entry]]

    def digest(self) -> bytes:
        """32 bytes that name all that keys depend on; names of guards and secrets are left out."""
        shape = [self.inputs, self.wires, self.a, self.b, self.c, self.coefficients]
        return digest(_DOMAIN, bytes(32), codec.encode(shape))

    def encode(self) -> bytes:
        """What `decode` reads."""
        return codec.encode(self)

    @classmethod
    def decode(cls, stored: bytes, bytes_max: int = COMPILED_BYTES_MAX) -> Self:
        """Read stored rows. Errors: ValueError."""
        try:
            return codec.decode(cls, stored, bytes_max=bytes_max)
        except (codec.Malformed, codec.Oversized) as fault:
            raise ValueError(f"these are not compiled rows: {fault.sentence}") from None

    def _check_matrix(self, matrix: Matrix, factors: int) -> None:
        starts, wires = unpack_indices(matrix.starts), _indices(matrix.wires)
        places = _indices(matrix.coefficients)
        if len(starts) != self.rows + 1 or starts != sorted(starts):
            raise ValueError("a matrix has not one start for each row, in order")
        if starts[0] != 0 or not starts[-1] == len(wires) == len(places):
            raise ValueError("a matrix has entries that do not match its rows")
        if wires and (max(wires) >= self.wires or max(places) >= factors):
            raise ValueError("an entry names a wire or a coefficient that is not there")

    def _check_steps(self) -> None:
        targets, starts = unpack_indices(self.targets), unpack_indices(self.a.starts)
        if len(targets) != self.rows or not {*self.steps} <= {*Step}:
            raise ValueError("not each row has a step and a target")
        widths = [
            stop - start if step == Step.BITS else 1
            for step, (start, stop) in zip(self.steps, pairwise(starts), strict=True)
        ]
        for target, width in zip(targets, widths, strict=True):
            if width > RANGE_BITS_MAX or target + width > self.wires:
                raise ValueError("a row gives a value to a wire that is not there")


def pack_indices(indices: Sequence[int]) -> bytes:
    """An array of 32-bit numbers."""
    return struct.pack(f"<{len(indices)}I", *indices)


def unpack_indices(packed: bytes) -> list[int]:
    """What `pack_indices` was given. Errors: ValueError."""
    return _indices(packed).tolist()


def _indices(packed: bytes) -> memoryview:
    """The numbers without a copy. Like the kernel, this needs a little-endian processor."""
    if len(packed) % _INDEX_BYTES:
        raise ValueError(f"{len(packed)} bytes do not form an array of indices")
    return memoryview(packed).cast("I")
