"""Baby Jubjub and its signatures, against circomlib's figures and against the circuit."""

from hashlib import sha512
from random import Random

import pytest

from outcry.features.states.lib.signature import check_signature, signature_secrets
from outcry.primitives.bn254.babyjubjub import (
    BASE,
    IDENTITY,
    SUBGROUP,
    JubjubKey,
    add,
    multiply,
    verify,
)
from outcry.primitives.bn254.field import ORDER, to_word
from outcry.privacy.circuit.builder import Circuit
from outcry.privacy.circuit.witness import solve
from tests.primitives.bn254.circomlib import MULTIPLES_OF_P, P_PLUS_Q, P, Q
from tests.primitives.bn254.signatures import GENERATOR, invalid, signed, unreduced, valid
from tests.sizes import sized


def test_sums_and_multiples_are_circomlibs():
    assert (add(P, Q), add(P, P)) == (P_PLUS_Q, MULTIPLES_OF_P[2])
    assert {factor: multiply(P, factor) for factor in MULTIPLES_OF_P} == MULTIPLES_OF_P
    assert multiply(GENERATOR, 8) == BASE
    assert multiply(BASE, SUBGROUP) == IDENTITY != multiply(GENERATOR, 4 * SUBGROUP)


def test_only_valid_signatures_in_reduced_numbers_pass():
    cases = valid() | invalid() | unreduced()
    assert [name for name, case in cases.items() if verify(*case)] == list(valid())


def test_the_kernel_signs_as_integers_do():
    chance = Random(1)
    for _ in range(10):
        seed, message = chance.randbytes(32), chance.randrange(ORDER)
        secret, nonce = (int.from_bytes(sha512(seed + x).digest()) for x in (b"", to_word(message)))
        assert JubjubKey(seed).sign(message) == signed(message, secret=secret, nonce=nonce)[1]


def test_a_short_seed_and_a_message_that_is_no_scalar_are_refused():
    with pytest.raises(ValueError, match="32 bytes"):
        JubjubKey(bytes(4))
    for message in (-1, ORDER):
        with pytest.raises(ValueError, match="below the order"):
            JubjubKey(bytes(32)).sign(message)


@pytest.mark.long
def test_the_circuit_agrees_with_verify():
    circuit = Circuit(2)
    check_signature(*circuit.inputs)
    compiled = circuit.compile()
    ordinary = {n: (n, JubjubKey(to_word(n)).sign(n)) for n in range(sized(5, 100))}
    for name, (message, signature) in (valid() | invalid() | ordinary).items():
        _, broken = solve(compiled, [1, message], signature_secrets(message, signature))
        assert verify(message, signature) == (not broken), name
