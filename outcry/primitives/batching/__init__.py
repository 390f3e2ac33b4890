"""A small library in C that runs libsodium and Shamir's arithmetic over whole batches.

    if batching.library() is not None:
        verdicts = batching.call("batch_verify", count, 1, keys, digests, signatures)

A call releases the GIL once. PyNaCl releases it for each item, and a thread then waits for it as
often while the event loop is busy. The library calls the libsodium that PyNaCl has loaded. Callers
compute the same in Python if it cannot be compiled, or with OUTCRY_PURE=1 in the environment.
"""

import ctypes
import os
from functools import cache
from importlib import import_module

from outcry.primitives.compiled import SWITCH

_SODIUM = (  # the arguments of `batch_bind`
    "crypto_sign_verify_detached",
    "crypto_sign_detached",
    "crypto_scalarmult",
    "crypto_aead_xchacha20poly1305_ietf_decrypt",
    "crypto_hash_sha256",
)


@cache
def library() -> ctypes.CDLL | None:
    """The library, compiled now unless `make setup` or a wheel brought it; None if that fails."""
    from outcry.primitives.bn254 import building  # slow to import, and traders never need it

    if os.environ.get(SWITCH):
        return None
    try:
        loaded = ctypes.CDLL(str(building.build(building.BATCHING)))
        sodium = ctypes.CDLL(import_module("nacl._sodium").__file__)
        loaded.batch_bind(*(sodium[name] for name in _SODIUM))
    except (building.BuildFailed, OSError, ImportError, AttributeError):
        return None
    return loaded


def call(name: str, count: int, result_bytes: int, *arguments: bytes | int) -> list[bytes]:
    """The results of the C function `name(results, count, *arguments)`, one for each item.

    Results begin as zeros, and numbers are passed as `size_t`. Sizes are the caller's to check.
    """
    buffer = bytearray(count * result_bytes)
    given = [ctypes.c_size_t(item) if isinstance(item, int) else item for item in arguments]
    address = ctypes.byref(ctypes.c_char.from_buffer(buffer)) if count else None
    getattr(library(), name)(address, ctypes.c_size_t(count), *given)
    results = bytes(buffer)
    return [results[at : at + result_bytes] for at in range(0, len(results), result_bytes)]


def column(items: list[bytes], item_bytes: int) -> bytes:
    """The items joined into an array for `call`. Errors: ValueError if one has another size."""
    if not set(map(len, items)) <= {item_bytes}:
        raise ValueError(f"each item must have {item_bytes} bytes")
    return b"".join(items)
