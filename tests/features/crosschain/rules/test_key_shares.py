"""Each side proves that it has its share, and nothing that a share signs helps the other side."""

from hashlib import sha256

import pytest
from coincurve import PrivateKey
from coincurve.utils import GROUP_ORDER_INT as ORDER
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
from hypothesis import given
from hypothesis import strategies as st
from nacl import bindings as sodium

from outcry.features.crosschain.types.actions import TakeLock
from outcry.features.crosschain.types.curves import ED25519, SECP256K1
from outcry.features.crosschain.types.terms import ProvenShare, possession_digest
from outcry.primitives import ed25519, secp256k1
from tests.exchange.world import NETWORK
from tests.features.crosschain.rules.world import EVM, SOLANA, Swap

ED25519_ORDER = 2**252 + 27742317777372353535851937790883648493
OF_ORDER_TWO = (2**255 - 20).to_bytes(32, "little")
both_chains = pytest.mark.parametrize("chain", [EVM, SOLANA], ids=["evm", "solana"])


def negated(point):
    if len(point) == 33:
        return bytes([point[0] ^ 1]) + point[1:]
    return point[:31] + bytes([point[31] ^ 0x80])


def claim(swap, point, scalar):
    signed = possession_digest(NETWORK, swap.terms, swap.terms.solver, point)
    return ProvenShare(point, swap.terms.curve.sign(scalar, signed))


@pytest.mark.parametrize("curve", [SECP256K1, ED25519], ids=["secp256k1", "ed25519"])
@given(st.binary(), st.binary(), st.binary(min_size=32, max_size=32))
def test_the_sum_of_two_shares_signs_for_the_sum_of_their_points(curve, one, other, message):
    shares = curve.scalar(one), curve.scalar(other)
    joint = curve.add_points(*map(curve.point, shares))
    signature = curve.sign(curve.add_scalars(*shares), message)
    assert curve.verify(joint, message, signature)
    assert not any(curve.verify(joint, message, curve.sign(share, message)) for share in shares)
    if curve is ED25519:
        Ed25519PublicKey.from_public_bytes(joint).verify(signature, message)


@both_chains
def test_a_point_that_cancels_the_other_share_is_refused(world, chain):
    swap = Swap(world, chain=chain)
    curve, honest = swap.terms.curve, swap.opening.request.share
    secret = curve.scalar(b"the solver's own key")
    rogue = curve.add_points(curve.point(secret), negated(honest.point))
    assert curve.add_points(rogue, honest.point) == curve.point(secret)
    for share in (
        claim(swap, rogue, secret),
        ProvenShare(rogue, honest.proof),
        ProvenShare(negated(honest.point), honest.proof),
        honest,
    ):
        assert swap.open(share=share) == ["E034"]
    assert not swap.open()


def test_an_owner_of_both_accounts_cannot_use_one_share_twice_or_negated(world):
    swap = Swap(world)
    share = swap.shares["payer"]
    for point in share.point, negated(share.point):
        assert swap.open(share=claim(swap, point, share.take().share)) == ["E034"]


def test_a_point_with_a_small_component_is_refused_although_it_can_sign():
    scalar = ED25519.scalar(b"share")
    point = sodium.crypto_core_ed25519_add(ED25519.point(scalar), OF_ORDER_TWO)

    def sign(attempt):
        nonce = ED25519.scalar(bytes([attempt]))
        challenge = ED25519.scalar(ED25519.point(nonce) + point + b"message")
        product = sodium.crypto_core_ed25519_scalar_mul(challenge, scalar)
        return ED25519.point(nonce) + ED25519.add_scalars(nonce, product)

    signature = next(one for one in map(sign, range(64)) if ed25519.verify(point, b"message", one))
    assert not ED25519.verify(point, b"message", signature)


def test_a_proof_by_ecdsa_would_sign_for_the_joint_key_and_is_not_accepted():
    share = SECP256K1.scalar(b"honest")
    challenge, theft = sha256(b"proof").digest(), sha256(b"transaction").digest()
    proof = secp256k1.EvmKey(share).sign(challenge)
    gap, r = int.from_bytes(challenge) - int.from_bytes(theft), int.from_bytes(proof[:32])
    chosen = PrivateKey.from_int(gap * pow(r, -1, ORDER) % ORDER).secret
    joint = secp256k1.EvmKey(SECP256K1.add_scalars(share, chosen))
    assert secp256k1.recover(theft, proof) == joint.address
    assert not SECP256K1.verify(SECP256K1.point(share), challenge, proof[:64])


@both_chains
def test_only_the_canonical_scalar_takes_a_lock(world, chain):
    swap = world.opened(chain=chain)
    share = int.from_bytes(swap.shares["owner"].take().share, "little")
    for wrong in 0, 2**256 - 1, ED25519_ORDER, share + ED25519_ORDER, share ^ 1 << 255, share + 1:
        take = TakeLock(swap.id, (wrong % 2**256).to_bytes(32, "little"))
        assert world.refusals(world.solver, take) == ["E034"]
    assert not swap.send("owner", "take")
    key = swap.shares["payer"].joint_key(swap.lock)
    assert swap.terms.curve.point(key) == swap.lock.joint_point
    with pytest.raises(ValueError, match="payer's share"):
        swap.shares["owner"].joint_key(swap.lock)


@both_chains
def test_bytes_that_are_no_point_are_refused(world, chain):
    swap = Swap(world, chain=chain)
    for point in bytes(32), bytes(33), b"\xff" * 32, b"\2" + b"\xff" * 32, b"\1" + bytes(31):
        assert swap.open(share=ProvenShare(point, bytes(64))) == ["E034"]


def test_other_terms_have_other_shares(world):
    swaps = Swap(world), Swap(world, salt=bytes(32)), Swap(world, address="other")
    assert len({share.point for swap in swaps for share in swap.shares.values()}) == 6
    assert Swap(world).opening == swaps[0].opening
