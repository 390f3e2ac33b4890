"""A validator's cache of the X25519 secrets that it shares with senders' ephemeral keys.

Anybody can send fresh keys, so the cache has two segments. A new secret is on probation, and
displaces only others that are. It is protected once an envelope under its key is in a final block.
A miss costs one X25519, and changes no result.
"""

from collections import OrderedDict
from collections.abc import Iterable
from threading import Lock

from outcry.primitives.sealing.sealed import agree_many

SEGMENT_ITEMS_MAX = 8_192  # secrets on probation, and again protected ones; the oldest are dropped


class SecretCache:
    """The secrets of one X25519 private key, by ephemeral key. Threads may share it."""

    def __init__(self, private: bytes) -> None:
        self._private = private
        self._probation: OrderedDict[bytes, bytes] = OrderedDict()
        self._protected: OrderedDict[bytes, bytes] = OrderedDict()
        self._lock = Lock()  # of writers

    def secret(self, ephemeral: bytes) -> bytes:
        """The secret that is shared with an ephemeral key, computed now unless it is cached."""
        return self._cached(ephemeral) or self._compute([ephemeral])[0]

    def fill(self, ephemerals: Iterable[bytes]) -> None:
        """Compute the missing secrets of these keys in one batch."""
        if missing := [key for key in dict.fromkeys(ephemerals) if not self._cached(key)]:
            self._compute(missing)

    def protect(self, ephemerals: Iterable[bytes]) -> None:
        """Protect the cached secrets of keys that were used in a final block."""
        with self._lock:
            for key in dict.fromkeys(ephemerals):
                if secret := self._cached(key):
                    _put(self._protected, key, secret)
                    self._probation.pop(key, None)

    def _cached(self, ephemeral: bytes) -> bytes | None:
        return self._protected.get(ephemeral) or self._probation.get(ephemeral)

    def _compute(self, ephemerals: list[bytes]) -> list[bytes]:
        secrets = agree_many(self._private, ephemerals)
        with self._lock:
            for key, secret in zip(ephemerals, secrets, strict=True):
                _put(self._probation, key, secret)
        return secrets


def _put(segment: OrderedDict[bytes, bytes], ephemeral: bytes, secret: bytes) -> None:
    segment[ephemeral] = secret
    segment.move_to_end(ephemeral)
    if len(segment) > SEGMENT_ITEMS_MAX:
        segment.popitem(last=False)
