"""Compiled rows read without the kernel, and without believing what they say of their steps."""

from functools import cache

from outcry.primitives.bn254.field import ORDER
from outcry.privacy.circuit import Compiled, Statement

Side = dict[int, int]
Row = tuple[Side, Side, Side]


def rows_in(compiled: Compiled) -> list[Row]:
    rows: list[Row] = [({}, {}, {}) for _ in range(compiled.rows)]
    for side, matrix in enumerate((compiled.a, compiled.b, compiled.c)):
        for row, wire, factor in compiled.terms(matrix):
            rows[row][side][wire] = factor
    return rows


@cache
def rows_of(statement: Statement) -> list[Row]:
    return rows_in(statement.compile())


def value(side: Side, wires: list[int]) -> int:
    return sum(factor * wires[wire] for wire, factor in side.items()) % ORDER


def hold(rows: list[Row], wires: list[int]) -> bool:
    return all(value(a, wires) * value(b, wires) % ORDER == value(c, wires) for a, b, c in rows)


def loose_wires(compiled: Compiled, rows: list[Row]) -> set[int]:
    """Those that could have two values, with the same claim and the same secrets.

    Whatever the numbers are, a row ties a wire that is its only unknown and stands in C alone, or
    that is all of B where C is one. A sum of distinct powers of two below the order ties its bits.
    """
    known = {*range(1 + compiled.inputs), *compiled.secrets.values()}
    bits = {wire for a, b, c in rows if a == b == c and [*a.values()] == [1] for wire in a}
    for a, b, c in rows:
        in_a, in_b, in_c = a.keys() - known, b.keys() - known, c.keys() - known
        is_product = not in_a and not in_b and len(in_c) == 1
        is_inverse = not in_a and len(b) == 1 and c == {0: 1}
        is_binary = b == {0: 1} and not in_c and in_a <= bits and _are_powers([*a.values()])
        if is_product or is_inverse or is_binary:
            known |= in_a | in_b | in_c
    return set(range(compiled.wires)) - known


def _are_powers(factors: list[int]) -> bool:
    return factors == [1 << place for place in range(len(factors))] and sum(factors) < ORDER
