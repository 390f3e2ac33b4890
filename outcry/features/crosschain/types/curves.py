"""Key shares on the curves of other chains.

    curve = curve_of("eip155:8453")
    joint = curve.add_points(curve.point(mine), theirs)

Scalars stay bytes: all arithmetic on them is libsecp256k1's or libsodium's.

On Ed25519 a point must be in the prime-order group, and a published scalar must be reduced.
Otherwise the sum of the shares need not be the joint key.
"""

from hashlib import sha256, sha512
from typing import Final, Protocol

from nacl import bindings as sodium

from outcry.primitives import ed25519

SCALAR_BYTES: Final = 32
COMPRESSED_BYTES: Final = 33
_NONCE: Final = b"outcry/crosschain/nonce/1"


class KeyCurve(Protocol):
    """A group whose points are a chain's public keys. A scalar has 32 bytes, and is not 0."""

    def scalar(self, seed: bytes) -> bytes:
        """The scalar that follows from a secret seed."""

    def point(self, scalar: bytes) -> bytes:
        """A scalar's public key. Errors: ValueError unless it is a scalar in canonical form."""

    def add_scalars(self, one: bytes, other: bytes) -> bytes:
        """The joint private key of two shares."""

    def add_points(self, one: bytes, other: bytes) -> bytes:
        """The joint public key of two valid points. Errors: ValueError if they cancel."""

    def sign(self, scalar: bytes, message: bytes) -> bytes:
        """A Schnorr signature of 64 bytes."""

    def verify(self, point: bytes, message: bytes, signature: bytes) -> bool:
        """Whether the point is valid, and its scalar has signed the message."""


class Secp256k1Curve:
    """The curve of EVM chains. Points are compressed, and messages are digests.

    Signatures are those of BIP 340. With ECDSA, the other side could choose its share so that a
    signature of this share is also the joint key's signature of a transaction.
    """

    def scalar(self, seed: bytes) -> bytes:
        return sha256(seed).digest()  # one in 2^128 is beyond the order

    def point(self, scalar: bytes) -> bytes:
        from coincurve import PublicKey

        if len(scalar) != SCALAR_BYTES:
            raise ValueError("not a scalar of secp256k1")
        return bytes(PublicKey.from_valid_secret(scalar).format())

    def add_scalars(self, one: bytes, other: bytes) -> bytes:
        from coincurve import PrivateKey

        return bytes(PrivateKey(one).add(other).secret)

    def add_points(self, one: bytes, other: bytes) -> bytes:
        from coincurve import PublicKey

        return bytes(PublicKey.combine_keys([PublicKey(one), PublicKey(other)]).format())

    def sign(self, scalar: bytes, message: bytes) -> bytes:
        from coincurve import PrivateKey

        return bytes(PrivateKey(scalar).sign_schnorr(message, bytes(32)))

    def verify(self, point: bytes, message: bytes, signature: bytes) -> bool:
        from coincurve import PublicKeyXOnly

        if len(point) != COMPRESSED_BYTES or point[0] not in (2, 3):
            return False
        try:
            return bool(PublicKeyXOnly(point[1:]).verify(signature, message))
        except ValueError:
            return False


class Ed25519Curve:
    """Solana's curve. A sum of shares has no seed, so `sign` composes the steps of RFC 8032."""

    def scalar(self, seed: bytes) -> bytes:
        return sodium.crypto_core_ed25519_scalar_reduce(sha512(seed).digest())

    def point(self, scalar: bytes) -> bytes:
        zero = bytes(SCALAR_BYTES)
        if len(scalar) == SCALAR_BYTES and not sodium.sodium_memcmp(scalar, zero):
            reduced = sodium.crypto_core_ed25519_scalar_reduce(scalar + zero)
            if sodium.sodium_memcmp(scalar, reduced):  # the product ignores bit 255, a sum does not
                return sodium.crypto_scalarmult_ed25519_base_noclamp(scalar)
        raise ValueError("not a scalar of Ed25519")

    def add_scalars(self, one: bytes, other: bytes) -> bytes:
        return sodium.crypto_core_ed25519_scalar_add(one, other)

    def add_points(self, one: bytes, other: bytes) -> bytes:
        point = sodium.crypto_core_ed25519_add(one, other)
        if not sodium.crypto_core_ed25519_is_valid_point(point):
            raise ValueError("the points cancel each other")
        return point

    def sign(self, scalar: bytes, message: bytes) -> bytes:
        nonce = self.scalar(_NONCE + scalar + message)
        commitment = self.point(nonce)
        challenge = self.scalar(commitment + self.point(scalar) + message)
        product = sodium.crypto_core_ed25519_scalar_mul(challenge, scalar)
        return commitment + self.add_scalars(nonce, product)

    def verify(self, point: bytes, message: bytes, signature: bytes) -> bool:
        # A point outside the prime-order group can sign, but has no scalar to publish.
        is_signed = ed25519.verify(point, message, signature)
        return is_signed and sodium.crypto_core_ed25519_is_valid_point(point)


SECP256K1: Final[KeyCurve] = Secp256k1Curve()
ED25519: Final[KeyCurve] = Ed25519Curve()


def curve_of(chain: str) -> KeyCurve:
    """The curve of a chain, by its CAIP-2 id."""
    return ED25519 if chain.startswith("solana:") else SECP256K1
