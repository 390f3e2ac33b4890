"""Hash and paths in rows are those that wallets and the exchange compute."""

import random

import pytest

from outcry.primitives.bn254.field import ORDER
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.notes.tree import NoteTree
from outcry.privacy.circuit import Circuit, gadgets
from outcry.privacy.circuit.witness import solve

CIRCOMLIB = {
    2: 0x115CC0F5E7D690413DF64C6B9662E9CF2A3617F2743245519E19607A4417189A,
    4: 0x299C867DB6C1FDD79DCEFA40E4510B9837E60EBB1CE0663DBAA525DF65250465,
}


def hashing(inputs):
    circuit = Circuit(inputs + 1)
    circuit.equal("it is the hash", gadgets.poseidon(*circuit.inputs[:-1]), circuit.inputs[-1])
    return circuit.compile()


@pytest.mark.parametrize("inputs", CIRCOMLIB)
def test_the_hash_meets_published_vectors(inputs):
    assert not solve(hashing(inputs), [*range(1, inputs + 1), CIRCOMLIB[inputs]], {}).broken


@pytest.mark.parametrize("inputs", range(1, 8))
def test_the_hash_is_the_plain_one(inputs):
    draw, compiled = random.Random(inputs), hashing(inputs)
    for scalars in ([0] * inputs, [ORDER - 1] * inputs, [draw.randrange(ORDER) for _ in range(7)]):
        hashed = poseidon(*scalars[:inputs])
        assert not solve(compiled, [*scalars[:inputs], hashed], {}).broken
        assert solve(compiled, [*scalars[:inputs], hashed ^ 1], {}).broken


def test_a_path_leads_to_the_root_from_the_place_of_its_leaf_alone():
    tree, circuit = NoteTree(2), Circuit(2)
    tree.append(range(100, 116))
    leaf, root = circuit.inputs
    circuit.equal("it is in the tree", gadgets.climb("it", leaf, 2)[0], root)
    compiled = circuit.compile()
    for place in range(16):
        secrets = gadgets.path_secrets("it", place, tree.path(place))
        fitting = [
            named
            for named in range(32)
            if not solve(compiled, [100 + place, tree.root], secrets | {"it place": named}).broken
        ]
        assert fitting == [place]
