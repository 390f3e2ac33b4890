"""The keys of the marketplace, and bundles that only one of them opens.

    secret = shop_secret(network, wallet.evm)
    sealed = b"".join(seal_bundle([line], public_key(secret)))
    note = open_document(sealed, secret, OrderNote)

A sealed bundle is a sealed box with a fresh key, then the bundle encrypted with that key.

The shop key is an X25519 key: the hash `outcry/shop-key/1` of the wallet's signature of a fixed
sentence, so each device finds it again. A review's key is the hash `outcry/review-key/1` of the
shop key and the purchase's number.
"""

from collections.abc import Iterable, Iterator
from itertools import chain
from typing import Final

from nacl.public import PrivateKey

from outcry.features.marketplace.lib.bundles import Document, read_document
from outcry.features.marketplace.lib.faults import BundleUnreadable
from outcry.primitives.encrypted_files import open_file, seal_file
from outcry.primitives.hashing import digest
from outcry.primitives.key_boxes import BOX_BYTES, open_box, seal_box
from outcry.primitives.secp256k1 import EvmKey

_UNLOCK: Final = "Unlock my Outcry shop key, which reads addresses and deliveries.\nNetwork: 0x"


def shop_secret(network: bytes, owner: EvmKey) -> bytes:
    """An owner's X25519 secret. It comes from a signature, so a browser's wallet gets the same."""
    signature = owner.sign_text(_UNLOCK + network.hex())
    return digest("outcry/shop-key/1", network, signature[:64])


def review_key(network: bytes, secret: bytes, purchase: int) -> bytes:
    """The key of an owner's review of a purchase, and the X25519 secret for its text."""
    return digest("outcry/review-key/1", network, secret, purchase.to_bytes(8, "big"))


def public_key(secret: bytes) -> bytes:
    """The X25519 key that others seal to."""
    return bytes(PrivateKey(secret).public_key)


def seal_key(key: bytes, public: bytes) -> bytes:
    """A sealed box with a key of 32 bytes. Errors: `BundleUnreadable` if `public` is no key."""
    if box := seal_box(key, public):
        return box
    raise BundleUnreadable("the other side has named no key that can be sealed to")


def seal_bundle(parts: Iterable[bytes], public: bytes) -> Iterator[bytes]:
    """The parts of a sealed bundle. Errors: those of `seal_key`."""
    key, sealed = seal_file(parts)
    return chain([seal_key(key, public)], sealed)


def open_bundle(sealed: Iterable[bytes], secret: bytes) -> Iterator[bytes]:
    """The parts of a bundle. The first part of `sealed` must have the whole box.

    Errors: `BundleUnreadable`, perhaps after some parts.
    """
    parts = iter(sealed)
    first = next(parts, b"")
    key = open_box(first[:BOX_BYTES], PrivateKey(secret))
    if key is None:
        raise BundleUnreadable("the file is not sealed to this wallet")
    try:
        yield from open_file(key, chain([first[BOX_BYTES:]], parts))
    except ValueError as error:
        raise BundleUnreadable(str(error)) from None


def open_document(sealed: bytes, secret: bytes, kind: type[Document]) -> Document:
    """The document of a sealed bundle, which is in its first chunk. Errors: `BundleUnreadable`."""
    return read_document(next(open_bundle([sealed], secret)), kind)
