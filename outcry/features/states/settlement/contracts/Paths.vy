# pragma version 0.4.3
# pragma evm-version prague
"""
@title Merkle paths in a 4-ary tree with the hash Poseidon
@license Apache-2.0
@dev Partial rounds are sparse: `primitives/bn254/poseidon.py` makes the table, and says why it is
    right. A word holds the sum of five scalars, so such sums are reduced only when they are used.
"""

import groth16

LEVELS: constant(uint256) = 17
P: constant(uint256) = groth16.ORDER

struct Table:
    matrix: uint256[5][5]
    first: uint256[5][4]  # the constants of the first full rounds
    partial: uint256[10][60]  # for each round a constant, a row of five and a column of four
    deferred: uint256[5][5]  # the mixing that partial rounds have put off
    last: uint256[5][4]

_TABLE: immutable(Table)


@deploy
def __init__(table: Table):
    _TABLE = table


@external
@view
def root(leaf: uint256, position: uint256, path: uint256[3][LEVELS]) -> uint256:
    """
    @param position Two bits for each level, from the lowest. Further bits are ignored.
    @param path For each level from the leaf up, the siblings from left to right.
    @dev The leaf and the siblings count modulo the field's order.
    """
    node: uint256 = leaf
    rest: uint256 = position
    for siblings: uint256[3] in path:
        state: uint256[5] = [0, node, node, node, node]
        for i: uint256 in range(3):
            state[i + 1 if i < rest & 3 else i + 2] = siblings[i]
        state = self._partial_rounds(self._full_rounds(state, _TABLE.first))
        node = self._full_rounds(state, _TABLE.last)[0] % P
        rest >>= 2
    return node


@internal
@view
def _full_rounds(state: uint256[5], rounds: uint256[5][4]) -> uint256[5]:
    for constants: uint256[5] in rounds:
        for i: uint256 in range(5):
            x: uint256 = uint256_addmod(state[i], constants[i], P)
            square: uint256 = uint256_mulmod(x, x, P)
            state[i] = uint256_mulmod(uint256_mulmod(square, square, P), x, P)
        state = self._mix(state, _TABLE.matrix)
    return state


@internal
@view
def _partial_rounds(state: uint256[5]) -> uint256[5]:
    for row: uint256[10] in _TABLE.partial:
        x: uint256 = uint256_addmod(state[0], row[0], P)
        square: uint256 = uint256_mulmod(x, x, P)
        x = uint256_mulmod(uint256_mulmod(square, square, P), x, P)
        total: uint256 = uint256_mulmod(row[1], x, P)
        total = unsafe_add(total, uint256_mulmod(row[2], state[1], P))
        total = unsafe_add(total, uint256_mulmod(row[3], state[2], P))
        total = unsafe_add(total, uint256_mulmod(row[4], state[3], P))
        state[0] = unsafe_add(total, uint256_mulmod(row[5], state[4], P))
        state[1] = uint256_addmod(state[1], uint256_mulmod(row[6], x, P), P)
        state[2] = uint256_addmod(state[2], uint256_mulmod(row[7], x, P), P)
        state[3] = uint256_addmod(state[3], uint256_mulmod(row[8], x, P), P)
        state[4] = uint256_addmod(state[4], uint256_mulmod(row[9], x, P), P)
    return self._mix(state, _TABLE.deferred)


@internal
@pure
def _mix(state: uint256[5], matrix: uint256[5][5]) -> uint256[5]:
    mixed: uint256[5] = empty(uint256[5])
    for i: uint256 in range(5):
        row: uint256[5] = matrix[i]
        total: uint256 = uint256_mulmod(row[0], state[0], P)
        total = unsafe_add(total, uint256_mulmod(row[1], state[1], P))
        total = unsafe_add(total, uint256_mulmod(row[2], state[2], P))
        total = unsafe_add(total, uint256_mulmod(row[3], state[3], P))
        mixed[i] = unsafe_add(total, uint256_mulmod(row[4], state[4], P))
    return mixed
