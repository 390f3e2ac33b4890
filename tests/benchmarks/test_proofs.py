"""The benchmark of proofs compares provers whose proofs are valid."""

import pytest

from benchmarks.support.provers import Zksnake
from outcry.primitives.bn254.field import unpack_scalars
from tests.privacy.proving import CUBE, tiny_key


def test_zksnakes_pairing_takes_a_proof_by_outcrys_key_and_no_false_one():
    wires = unpack_scalars(CUBE.witness(CUBE.compile(), [27], 3))
    honest, lying = Zksnake(tiny_key(), wires), Zksnake(tiny_key(), [1, 28, *wires[2:]])
    honest.prove()
    honest.check()
    lying.prove()
    with pytest.raises(AssertionError):
        lying.check()
