"""Poseidon against published vectors, and against its definition in plain Python."""

import random
import subprocess
import sys
from operator import mul

import pytest

from outcry.primitives.bn254.field import ORDER, from_word, to_word
from outcry.primitives.bn254.poseidon import parameters, poseidon, poseidon_many

# The first two are in the tests of circomlibjs, the others in those of light-poseidon.
PUBLISHED = {
    (1, 2): 0x115CC0F5E7D690413DF64C6B9662E9CF2A3617F2743245519E19607A4417189A,
    (1, 2, 3, 4): 0x299C867DB6C1FDD79DCEFA40E4510B9837E60EBB1CE0663DBAA525DF65250465,
    (1,) * 1: 0x29176100EAA962BDC1FE6C654D6A3C130E96A4D1168B33848B897DC502820133,
    (1,) * 2: 0x007AF346E2D304279E79E0A9F3023F771294A78ACB70E73F90AFE27CAD401E81,
    (1,) * 3: 0x02C0066E10A72ABD2B33C3B214CB3E81BCB1B6E30961CD23C202B18673BF2543,
    (1,) * 4: 0x082C9C370A0D24F4416FBC414A37681F78442D27D86385991C17D6FC0C4B7D71,
    (1,) * 5: 0x10389605AE688D4F14DB853122C47D66A803C72B41589CB1BF868741B206B9BB,
    (1,) * 6: 0x2A73F679328C3EAB724AA3E5BDBF50B39035D7729F135B9709890F85C5DC5E76,
    (1,) * 7: 0x2276310AA7F3343A284214139D9DA959BE2A31B2C708A5F81954B265E53A30B8,
}


def as_defined(*scalars):
    full, partial, constants, matrix = parameters(len(scalars) + 1)
    state = [0, *scalars]
    for number, row in enumerate(constants):
        state = [x + constant for x, constant in zip(state, row, strict=True)]
        powers = 1 if full // 2 <= number < full // 2 + partial else len(state)
        state[:powers] = [pow(x, 5, ORDER) for x in state[:powers]]
        state = [sum(map(mul, line, state)) % ORDER for line in matrix]
    return state[0]


@pytest.mark.parametrize("scalars", PUBLISHED, ids=str)
def test_the_published_vectors_hold(scalars):
    assert poseidon(*scalars) == as_defined(*scalars) == PUBLISHED[scalars]


@pytest.mark.parametrize("inputs", range(1, 8))
def test_the_kernel_computes_what_the_parameters_describe(inputs):
    rng = random.Random(inputs)
    groups = [[0] * inputs, [ORDER - 1] * inputs]
    groups += [[rng.randrange(ORDER) for _ in range(inputs)] for _ in range(8)]
    words = b"".join(to_word(scalar) for group in groups for scalar in group)
    assert poseidon_many(words, inputs) == b"".join(to_word(as_defined(*one)) for one in groups)


@pytest.mark.parametrize("scalars", [(), (1,) * 8, (ORDER,), (1, ORDER + 1), (-1,), (2**256,)])
def test_only_one_to_seven_scalars_are_hashed(scalars):
    with pytest.raises(ValueError, match="Poseidon takes"):
        poseidon(*scalars)


def test_a_batch_has_whole_groups_of_scalars():
    assert poseidon_many(b"", 2) == b""
    assert from_word(poseidon_many(to_word(1) + to_word(2), 2)) == PUBLISHED[1, 2]
    with pytest.raises(ValueError, match="not groups"):
        poseidon_many(bytes(96), 2)
    with pytest.raises(ValueError, match="below the order"):
        poseidon_many(bytes(96) + to_word(ORDER), 2)


def test_imports_and_an_empty_tree_do_not_load_the_kernel():
    program = (
        "from outcry.primitives import groth16\n"
        "from outcry.primitives.bn254 import kernel\n"
        "from outcry.primitives.notes import formulas, tree\n"
        "frontier = tree.Frontier(0, ())\n"
        "frontier.append([])\n"
        "assert frontier.root == tree.NoteTree().root == tree.EMPTY_ROOT\n"
        "assert not kernel.library.cache_info().misses\n"
    )
    subprocess.run([sys.executable, "-c", program], check=True)
