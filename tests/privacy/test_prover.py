"""Proofs hold for their claim alone, show nothing else, and never leave unchecked."""

import os
import threading
from concurrent.futures import ThreadPoolExecutor
from random import Random

import pytest
from msgspec.structs import replace
from py_ecc import optimized_bn128 as peer

from outcry.primitives import groth16
from outcry.primitives.bn254.curve import G1, G2
from outcry.primitives.bn254.field import ORDER, from_word
from outcry.privacy.circuit import Statement, Untrue
from outcry.privacy.groth16.faults import KeyUnfit
from outcry.privacy.groth16.prover import Prover
from outcry.privacy.groth16.setup import Trapdoor
from tests.primitives.bn254 import twist
from tests.privacy.proving import CUBE, tiny_key


def words(data):
    return [from_word(data[at : at + 32]) for at in range(0, len(data), 32)]


def in_g1(data):
    return (*map(peer.FQ, words(data)), peer.FQ.one())


def in_g2(data):
    return peer.FQ2(words(data[:64])[::-1]), peer.FQ2(words(data[64:])[::-1]), peer.FQ2.one()


@pytest.mark.long
def test_py_ecc_finds_a_proof_valid():
    key, proof = tiny_key().verifying, groth16.expand(Prover(tiny_key()).prove(CUBE, [27], 3))
    claimed = peer.add(in_g1(key[448:512]), peer.multiply(in_g1(key[512:]), 27))
    product = peer.FQ12.one()
    for right, left in (
        (proof[64:192], peer.neg(in_g1(proof[:64]))),
        (key[64:192], in_g1(key[:64])),
        (key[192:320], claimed),
        (key[320:448], in_g1(proof[192:])),
    ):
        product *= peer.pairing(in_g2(right), left, final_exponentiate=False)
    assert peer.final_exponentiate(product) == peer.FQ12.one()


@pytest.mark.parametrize("x", [0, 1, 3, ORDER - 1])
def test_a_proof_holds_for_its_claim_and_its_key_alone(x):
    cube = x**3 % ORDER
    proof = Prover(tiny_key()).prove(CUBE, [cube], x)
    assert groth16.verify(tiny_key().verifying, proof, [cube])
    assert not groth16.verify(tiny_key().verifying, proof, [(cube + 1) % ORDER])
    assert not groth16.verify(tiny_key(seed=b"other").verifying, proof, [cube])


def test_an_untrue_claim_gets_no_proof():
    with pytest.raises(Untrue, match="the cube is that of x"):
        Prover(tiny_key()).prove(CUBE, [28], 3)


def test_a_guess_of_the_witness_cannot_be_tested_on_a_proof():
    """Neither by its points, nor by e(A, B), which scaling alone would leave as it is."""
    prover = Prover(tiny_key())
    guess = prover._sums(CUBE.witness(CUBE.compile(), [27], 3), None, 1)
    proofs = [groth16.expand(prover.prove(CUBE, [27], 3)) for _ in range(2)]
    for place, guessed in zip((slice(64), slice(64, 192), slice(192, 256)), guess, strict=True):
        assert len({guessed, *(proof[place] for proof in proofs)}) == 3


@pytest.mark.parametrize("cores", [1, 3, 64])
def test_any_number_of_cores_proves_and_tells_each_step_in_the_callers_thread(cores, monkeypatch):
    monkeypatch.setattr(os, "sched_getaffinity", lambda _process: set(range(cores)))
    told = []
    Prover(tiny_key()).prove(
        CUBE, [8], 2, lambda *step: told.append((*step, threading.get_ident()))
    )
    assert told == [(done + 1, len(told), threading.get_ident()) for done in range(len(told))]
    assert len(told) > 1


def test_threads_can_share_a_prover():
    prover = Prover(tiny_key())
    with ThreadPoolExecutor(4) as pool:
        proofs = pool.map(lambda x: prover.prove(CUBE, [x**3], x), range(8))
    assert all(groth16.verify(tiny_key().verifying, p, [x**3]) for x, p in enumerate(proofs))


@pytest.mark.parametrize("part", ["a", "b", "private", "quotient"])
def test_a_key_with_a_wrong_point_gives_no_proof(part):
    group, points = G2 if part == "b" else G1, getattr(tiny_key(), part)
    key = replace(tiny_key(), **{part: group.generator + points[group.point_bytes :]})
    with pytest.raises(KeyUnfit, match="invalid proof") as caught:
        Prover(key).prove(CUBE, [27], 3)
    assert caught.value.code == "E142"


def test_a_key_cannot_mark_proofs_by_a_point_outside_the_group(monkeypatch):
    monkeypatch.setattr("outcry.privacy.groth16.prover.randbelow", Random(1).randrange)
    first, others = tiny_key().b[:128], tiny_key().b[128:]
    key = replace(tiny_key(), b=G2.add(first, twist.strangers()["small"]) + others)
    with pytest.raises(KeyUnfit):
        Prover(key).prove(CUBE, [27], 3)


@pytest.mark.parametrize("part", ["rows", "verifying", "a", "b", "private", "quotient"])
def test_a_malformed_key_is_refused_before_the_kernel_reads_beyond_it(part):
    whole = getattr(tiny_key(), part)
    for wrong in (whole[:-128], whole[:-1], whole + G2.infinity, b"\xff" * len(whole)):
        with pytest.raises(KeyUnfit, match="malformed"):
            Prover(replace(tiny_key(), **{part: wrong}))


def test_a_statement_without_secrets_can_be_proved():
    def describe(circuit):
        circuit.equal("both are the same", *circuit.inputs)

    same = Statement("same", 2, describe, lambda _claim, _secrets: {})
    key = tiny_key(same)
    assert groth16.verify(key.verifying, Prover(key).prove(same, [5, 5], None), [5, 5])


def test_the_secrets_of_a_seed_all_differ():
    assert len({*Trapdoor.from_seed(b"one"), *Trapdoor.from_seed(b"two")}) == 10
