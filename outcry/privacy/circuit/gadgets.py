"""Circuit gadgets: Poseidon and paths in its trees, as constraints."""

from collections.abc import Sequence
from functools import cache
from typing import Final

from outcry.primitives.bn254.field import ORDER
from outcry.primitives.bn254.poseidon import parameters
from outcry.primitives.notes.tree import CHILDREN, Siblings
from outcry.privacy.circuit.builder import Circuit, Value, numbered

_LEVEL_BITS: Final = 2  # of a place, that say which child a node is


def poseidon(first: Value, *others: Value | int) -> Value:
    """The hash of one to seven values: three rows for each fifth power, 297 for four values."""
    return first.circuit.apply(_poseidon_formula(1 + len(others)), (first, *others))


def climb(name: str, leaf: Value, depth: int) -> tuple[Value, Value]:
    """The root above a leaf, and the leaf's place, by secrets that `path_secrets` gives.

    The place has exactly the bits that steer the path, so a leaf has one place under a root.
    """
    circuit = leaf.circuit
    place = circuit.secret(f"{name} place")
    bits = circuit.fits(f"the place of {name} is one of the tree", place, _LEVEL_BITS * depth)
    return roots(name, bits, [leaf])[0], place


def roots(name: str, bits: Sequence[Value], leaves: list[Value]) -> list[Value]:
    """The root above each of the leaves, by one path at the place that has these bits."""
    circuit, nodes = bits[0].circuit, leaves
    for level in range(len(bits) // _LEVEL_BITS):
        is_second, is_in_second_pair = bits[_LEVEL_BITS * level : _LEVEL_BITS * (level + 1)]
        twin, *other_pair = circuit.secrets(f"{name} level {level} sibling", CHILDREN - 1)
        pairs = [_swapped_if(is_second, [node], [twin]) for node in nodes]
        nodes = [poseidon(*_swapped_if(is_in_second_pair, pair, other_pair)) for pair in pairs]
    return nodes


def cases(low: Value, high: Value) -> tuple[Value, Value, Value, Value]:
    """For each of the numbers 0 to 3, whether two bits make it."""
    both = low * high
    return 1 - low - high + both, low - both, high - both, both


def path_secrets(name: str, place: int, path: Sequence[Siblings]) -> dict[str, int]:
    """The values of what `climb` asks for."""
    return {f"{name} place": place} | sibling_secrets(name, place, path)


def sibling_secrets(name: str, place: int, path: Sequence[Siblings]) -> dict[str, int]:
    """The values of what `roots` asks for: at each level the node's twin, then the other pair."""
    secrets: dict[str, int] = {}
    for level, (first, second, third) in enumerate(path):
        place, child = divmod(place, CHILDREN)
        siblings = (first, second, third) if child < CHILDREN // 2 else (third, first, second)
        secrets |= numbered(f"{name} level {level} sibling", siblings)
    return secrets


def _swapped_if(bit: Value, left: Sequence[Value], right: Sequence[Value]) -> list[Value]:
    """`left` and then `right` if the bit is 0, the other way round if it is 1."""
    pairs = list(zip(left, right, strict=True))
    firsts = [bit.circuit.product(bit, other - one, plus=one) for one, other in pairs]
    seconds = [one + other - first for (one, other), first in zip(pairs, firsts, strict=True)]
    return firsts + seconds


@cache
def _poseidon_formula(inputs: int) -> Value:
    full, partial, constants, matrix = parameters(1 + inputs)
    circuit = Circuit(inputs)
    state = [circuit.weighted((), ()), *circuit.inputs]
    state = [value + constant for value, constant in zip(state, constants[0], strict=True)]
    for number, next_constants in enumerate([*constants[1:], [0] * len(state)]):
        if not full // 2 <= number < full // 2 + partial:
            state[1:] = [_fourth_power(value) * value for value in state[1:]]
        state = _end_of_round(state, matrix, next_constants)
    return state[0]


def _end_of_round(
    state: Sequence[Value], matrix: Sequence[Sequence[int]], constants: Sequence[int]
) -> list[Value]:
    """The first value is raised to the fifth power, all are mixed, and constants are added.

    The new wire is not the power but the first value of the result, of which the power is then a
    sum. Sums grow by a term with each partial round; so they stand once in C, and not three times
    in A and B, where set-up and prover would pay most for them.
    """
    first, *others = state
    circuit, (weight, *weights) = first.circuit, matrix[0]
    rest = circuit.weighted(weights, others) + constants[0]
    result = circuit.product(weight * _fourth_power(first), first, plus=rest)
    power = (result - rest) * pow(weight, -1, ORDER)
    lines = zip(matrix[1:], constants[1:], strict=True)
    return [result, *(circuit.weighted((*line, 1), (power, *others, add)) for line, add in lines)]


def _fourth_power(value: Value) -> Value:
    square = value * value
    return square * square
