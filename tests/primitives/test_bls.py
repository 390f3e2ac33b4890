"""BLS12-381 against py_ecc, an implementation that shares no code with ours."""

import pytest
from py_ecc.bls import G2ProofOfPossession as oracle  # noqa: N813 (it is used as a module)
from py_ecc.bls.g2_primitives import pubkey_to_G1, signature_to_G2

from outcry.primitives import bls

SEEDS = [bytes([i]) * 32 for i in range(1, 4)]
MESSAGE = b"rollup block 7"
IDENTITY_KEY = bytes([0xC0]) + bytes(47)
IDENTITY_SIGNATURE = bytes([0xC0]) + bytes(95)


@pytest.fixture(scope="module")
def keys():
    return [bls.AnchorKey(seed) for seed in SEEDS]


@pytest.mark.long
def test_keys_and_signatures_equal_those_of_the_oracle(keys):
    secret = oracle.KeyGen(SEEDS[0])
    assert oracle.SkToPk(secret) == keys[0].public
    assert oracle.Sign(secret, MESSAGE) == keys[0].sign(MESSAGE)
    assert oracle.PopProve(secret) == keys[0].prove_possession()


@pytest.mark.long
def test_the_oracle_accepts_our_aggregate(keys):
    signature = bls.aggregate([key.sign(MESSAGE) for key in keys])
    assert bls.verify_aggregate([key.public for key in keys], MESSAGE, signature)
    assert oracle.FastAggregateVerify([key.public for key in keys], MESSAGE, signature)


def test_a_missing_signer_or_another_message_is_refused(keys):
    signature = bls.aggregate([key.sign(MESSAGE) for key in keys[:2]])
    assert not bls.verify_aggregate([key.public for key in keys], MESSAGE, signature)
    assert not bls.verify_aggregate([key.public for key in keys[:2]], b"other", signature)
    assert not bls.verify_aggregate([], MESSAGE, signature)


def test_possession_of_another_key_is_refused(keys):
    assert bls.verify_possession(keys[0].public, keys[0].prove_possession())
    assert not bls.verify_possession(keys[1].public, keys[0].prove_possession())
    assert not bls.verify_possession(keys[0].public, keys[0].sign(keys[0].public))


def test_the_identity_signs_nothing(keys):
    assert not bls.verify(IDENTITY_KEY, MESSAGE, IDENTITY_SIGNATURE)
    assert not bls.verify(keys[0].public, MESSAGE, IDENTITY_SIGNATURE)
    with pytest.raises(ValueError, match="canonical"):
        bls.aggregate([IDENTITY_SIGNATURE])


@pytest.mark.parametrize("damage", [0, 1, 47, 95])
def test_a_damaged_signature_is_refused_without_an_exception(keys, damage):
    signature = bytearray(keys[0].sign(MESSAGE))
    signature[damage] ^= 0x81
    assert not bls.verify(keys[0].public, MESSAGE, bytes(signature))
    assert not bls.verify(keys[0].public, MESSAGE, bytes(signature[:-1]))


def test_points_for_the_evm_have_the_oracles_coordinates(keys):
    key, signature = keys[0].public, keys[0].sign(MESSAGE)
    x, y, _ = pubkey_to_G1(key)
    assert bls.evm_public(key) == b"".join(int(one).to_bytes(64, "big") for one in (x, y))
    x, y, _ = signature_to_G2(signature)
    numbers = (*x.coeffs, *y.coeffs)
    assert bls.evm_signature(signature) == b"".join(int(one).to_bytes(64, "big") for one in numbers)


@pytest.mark.parametrize("convert", [bls.evm_public, bls.evm_signature])
@pytest.mark.parametrize("data", [IDENTITY_KEY, IDENTITY_SIGNATURE, b"", bytes(48), bytes(96)])
def test_only_points_are_turned_into_coordinates(convert, data):
    with pytest.raises(ValueError, match="identity"):
        convert(data)
