"""Encryption under a key that both sides know: XChaCha20-Poly1305, the nonce in front."""

from secrets import token_bytes
from typing import Final

from nacl.bindings import (
    crypto_aead_xchacha20poly1305_ietf_decrypt,
    crypto_aead_xchacha20poly1305_ietf_encrypt,
)
from nacl.exceptions import CryptoError

from outcry.chat.faults import Unreadable

KEY_BYTES: Final = 32
CIPHER_BYTES: Final = 40  # what encryption adds: a nonce of 24, a tag of 16
_NONCE_BYTES: Final = 24


def encrypt(key: bytes, plain: bytes) -> bytes:
    """Encrypt `plain` under `key`."""
    nonce = token_bytes(_NONCE_BYTES)
    return nonce + crypto_aead_xchacha20poly1305_ietf_encrypt(plain, None, nonce, key)


def decrypt(key: bytes, data: bytes) -> bytes:
    """What `encrypt` took.

    Errors: `Unreadable`.
    """
    if len(data) >= CIPHER_BYTES:
        nonce, sealed = data[:_NONCE_BYTES], data[_NONCE_BYTES:]
        try:
            return crypto_aead_xchacha20poly1305_ietf_decrypt(sealed, None, nonce, key)
        except CryptoError:
            pass
    raise Unreadable("it was changed, or encrypted under another key")
