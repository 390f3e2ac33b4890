"""The embedded chain's fast precompiles for BN254 against py-evm's own, which use py_ecc."""

from types import SimpleNamespace

import pytest
from eth.exceptions import VMError
from eth.vm.forks.prague.computation import PRAGUE_PRECOMPILES

from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.curve import G1, G2
from outcry.primitives.bn254.field import ORDER, PRIME, to_word
from outcry.settlement.embedded.bn254_precompiles import BN254_PRECOMPILES
from tests.primitives.bn254.twist import strangers

ADD, MULTIPLY, PAIRING = (bytes(19) + bytes([place]) for place in (6, 7, 8))
P, Q = G1.generator, G2.generator
P5, Q5 = G1.multiply(P, 5), G2.multiply(Q, 5)

GOOD = {
    "a sum": (ADD, P + P5),
    "a doubling": (ADD, P5 + P5),
    "a sum that is infinity": (ADD, P5 + G1.negate(P5)),
    "a sum of no bytes": (ADD, b""),
    "a sum of one point": (ADD, P5),
    "a sum with more bytes": (ADD, P + P5 + b"\1"),
    "a product": (MULTIPLY, P5 + to_word(ORDER - 2)),
    "a product with the order": (MULTIPLY, P5 + to_word(ORDER)),
    "a product with the largest word": (MULTIPLY, P5 + b"\xff" * 33),
    "a product with half a word": (MULTIPLY, P5 + b"\1" * 16),
    "a product of infinity": (MULTIPLY, G1.infinity + to_word(5)),
    "pairings that cancel": (PAIRING, P5 + Q + G1.negate(P) + Q5),
    "a pairing that is not one": (PAIRING, P + Q),
    "pairings with infinity": (PAIRING, G1.infinity + Q + P + G2.infinity),
    "no pairing": (PAIRING, b""),
}
BAD = {
    "a sum off the curve": (ADD, P + to_word(1) + to_word(3)),
    "a sum of half a point": (ADD, to_word(1)),
    "a sum beyond the prime": (ADD, P + to_word(1 + PRIME) + to_word(2)),
    "a product of the prime": (MULTIPLY, to_word(0) + to_word(PRIME) + to_word(1)),
    "a product off the curve by 0": (MULTIPLY, to_word(1) + to_word(3)),
    "a pairing of half a pair": (PAIRING, P),
    "a pairing off the twist": (PAIRING, P + Q[:-1] + b"\0"),
    "a pairing outside the group": (PAIRING, G1.infinity + strangers()["shifted"]),
}


def run(precompile, data):
    """The gas asked for, and the output, None if refused."""
    spent = []
    computation = SimpleNamespace(
        msg=SimpleNamespace(data=memoryview(data), data_as_bytes=data),
        consume_gas=lambda gas, reason: spent.append(gas),  # noqa: ARG005
        output=None,
    )
    try:
        precompile(computation)
    except VMError:
        return spent, None
    return spent, computation.output


@pytest.mark.long
@pytest.mark.parametrize("name", GOOD | BAD)
def test_answers_refusals_and_prices_are_the_same(name):
    address, data = (GOOD | BAD)[name]
    gas, output = run(PRAGUE_PRECOMPILES[address], data)
    assert (output is None) == (name in BAD)
    assert run(BN254_PRECOMPILES[address], data) == (gas, output)


def test_they_answer_without_the_kernel(monkeypatch):
    def missing():
        raise kernel.KernelMissing("there is no compiler")

    expected = run(BN254_PRECOMPILES[ADD], P + P5)
    monkeypatch.setattr(kernel, "library", missing)
    assert run(BN254_PRECOMPILES[ADD], P + P5) == expected
