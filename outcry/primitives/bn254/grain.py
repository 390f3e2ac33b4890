"""The numbers of Poseidon, drawn as its authors draw them: from the shift register Grain.

    rounds = parameters(width=3)
    rounds.constants[0], rounds.matrix

They are circomlib's. Drawing takes a few milliseconds, so no table has to be believed.
Source: Grassi and others, "Poseidon", appendix F.
"""

from collections.abc import Iterator
from functools import cache
from itertools import compress, islice
from typing import Final, NamedTuple

from outcry.primitives.bn254.field import ORDER

FULL_ROUNDS: Final = 8
PARTIAL_ROUNDS: Final = {2: 56, 3: 57, 4: 56, 5: 60, 6: 60, 7: 63, 8: 64}  # by width

_REGISTER_BITS: Final = 80
_TAPS: Final = (0, 13, 23, 38, 51, 62)
_DISCARDED_BITS: Final = 160
_NUMBER_BITS: Final = ORDER.bit_length()
_SELECTORS: Final = bytes.maketrans(b"01", b"\0\1")

Matrix = tuple[tuple[int, ...], ...]


class Parameters(NamedTuple):
    """Poseidon's parameters: a round adds `constants`, takes fifth powers, applies `matrix`.

    The `partial_rounds` in the middle take the power of the first element only. The state begins as
    0 and the inputs; its first element at the end is the hash.
    """

    full_rounds: int
    partial_rounds: int
    constants: Matrix
    matrix: Matrix


@cache
def parameters(width: int) -> Parameters:
    """Those for `width - 1` inputs."""
    partial_rounds = PARTIAL_ROUNDS[width]
    seed = f"010000{_NUMBER_BITS:012b}{width:012b}{FULL_ROUNDS:010b}{partial_rounds:010b}"
    numbers = _numbers(seed.ljust(_REGISTER_BITS, "1"))
    scalars = (number for number in numbers if number < ORDER)
    constants = tuple(tuple(islice(scalars, width)) for _ in range(FULL_ROUNDS + partial_rounds))
    rows, columns = list(islice(numbers, width)), list(islice(numbers, width))
    matrix = tuple(tuple(pow(row + column, -1, ORDER) for column in columns) for row in rows)
    return Parameters(FULL_ROUNDS, partial_rounds, constants, matrix)


def _numbers(seed: str) -> Iterator[int]:
    """Of each pair of bits the second counts, if the first is 1."""
    kept = b""
    for bits in _stretches(seed):
        kept += bytes(compress(bits[1::2], bits[::2].translate(_SELECTORS)))
        whole = len(kept) - len(kept) % _NUMBER_BITS
        yield from (int(kept[at : at + _NUMBER_BITS], 2) for at in range(0, whole, _NUMBER_BITS))
        kept = kept[whole:]


def _stretches(seed: str) -> Iterator[bytes]:
    """The register's output as the digits 0 and 1, in ever longer stretches of even length.

    Squaring its polynomial doubles all distances between the taps. So the more is known of the
    output, the more bits follow in one step.
    """
    known, length, emitted = int(seed, 2), _REGISTER_BITS, _REGISTER_BITS + _DISCARDED_BITS
    while True:
        stride = 1 << (length // _REGISTER_BITS).bit_length() - 1
        count = (_REGISTER_BITS - _TAPS[-1]) * stride
        fresh = 0
        for tap in _TAPS:
            fresh ^= known >> (_TAPS[-1] - tap) * stride
        known = known << count | fresh & (1 << count) - 1
        length += count
        if length > emitted:
            yield f"{known & (1 << length - emitted) - 1:0{length - emitted}b}".encode()
            emitted = length
