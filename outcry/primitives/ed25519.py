"""Ed25519 by libsodium, the only verifier of this scheme anywhere in Outcry.

Two libraries that disagree on which odd signatures are valid would fork the chain, so this
module is the one place that verifies.

What is sealed to a key, only its holder opens: the same keys serve for X25519, in another form.
"""

from collections.abc import Sequence

from nacl.bindings import (
    crypto_box_seal,
    crypto_box_seal_open,
    crypto_box_SEALBYTES,
    crypto_sign,
    crypto_sign_BYTES,
    crypto_sign_ed25519_pk_to_curve25519,
    crypto_sign_ed25519_sk_to_curve25519,
    crypto_sign_open,
    crypto_sign_PUBLICKEYBYTES,
    crypto_sign_seed_keypair,
)
from nacl.exceptions import BadSignatureError, CryptoError

from outcry.primitives import batching
from outcry.primitives.hashing import DIGEST_BYTES, digest

SEED_BYTES = 32
SIGNATURE_BYTES: int = crypto_sign_BYTES
PUBLIC_BYTES: int = crypto_sign_PUBLICKEYBYTES


class SigningKey:
    """An Ed25519 private key made from a 32-byte seed."""

    __slots__ = ("_secret", "public")

    def __init__(self, seed: bytes) -> None:
        if len(seed) != SEED_BYTES:
            raise ValueError(f"a seed has {SEED_BYTES} bytes, not {len(seed)}")
        self.public: bytes
        self.public, self._secret = crypto_sign_seed_keypair(seed)

    def sign(self, message: bytes) -> bytes:
        """The 64-byte signature of `message`."""
        return crypto_sign(message, self._secret)[:SIGNATURE_BYTES]

    def sign_many(self, digests: list[bytes]) -> list[bytes]:
        """`sign` for each 32-byte digest, in one call without the GIL."""
        if len(digests) <= 1 or batching.library() is None:
            return [self.sign(message) for message in digests]
        messages = batching.column(digests, DIGEST_BYTES)
        return batching.call("batch_sign", len(digests), SIGNATURE_BYTES, messages, self._secret)

    def sign_as(self, domain: str, network: bytes, body: bytes, _whole: bytes = b"") -> bytes:
        """See `primitives.signer`."""
        return self.sign(digest(domain, network, body))

    def unseal(self, box: bytes) -> bytes | None:
        """What was sealed to this key by `seal_to`; None if it was to another one."""
        if len(box) < crypto_box_SEALBYTES:
            return None
        secret = crypto_sign_ed25519_sk_to_curve25519(self._secret)
        try:
            return crypto_box_seal_open(box, box_key(self.public), secret)
        except CryptoError:
            return None

    def __repr__(self) -> str:
        return f"SigningKey(public={self.public.hex()})"


def verify(public: bytes, message: bytes, signature: bytes) -> bool:
    """Whether `signature` (64 bytes) of `message` is by the key `public` (32 bytes)."""
    if len(public) != PUBLIC_BYTES or len(signature) != SIGNATURE_BYTES:
        return False
    try:
        crypto_sign_open(signature + message, public)
    except BadSignatureError:
        return False
    return True


def verify_many(signed: Sequence[tuple[bytes, bytes, bytes]]) -> list[bool]:
    """`verify` for each key, message and signature; for digests in one call without the GIL."""
    sizes = {(len(public), len(message), len(signature)) for public, message, signature in signed}
    is_batch = len(signed) > 1 and sizes == {(PUBLIC_BYTES, DIGEST_BYTES, SIGNATURE_BYTES)}
    if not is_batch or batching.library() is None:
        return [verify(*item) for item in signed]
    columns = map(b"".join, zip(*signed, strict=True))
    return [found == b"\1" for found in batching.call("batch_verify", len(signed), 1, *columns)]


def box_key(public: bytes) -> bytes:
    """The X25519 form of a public key, 32 bytes.

    Errors: ValueError for bytes that are no key.
    """
    try:
        return crypto_sign_ed25519_pk_to_curve25519(public)
    except (RuntimeError, ValueError):
        raise ValueError(f"no Ed25519 key: {public.hex()}") from None


def seal_to(public: bytes, plain: bytes) -> bytes:
    """`plain` for the holder of the key `public` alone; nobody sees to whom it is sealed.

    Errors: ValueError for bytes that are no key.
    """
    return crypto_box_seal(plain, box_key(public))
