"""Memory-hard proof of work for messages that no account is responsible for.

    stamp = find_stamp(content)      # 0.13 s on average, 1 in 20 more than 0.4 s
    is_stamped(content, stamp)       # one try: 0.35 ms

A stamp is a number with which scrypt of the content falls below a bound; there is no better way to
one than to try. Each try fills 128 KiB, so that special hardware gains less than with plain hashes.
It is a price and no wall: who pays for it can write. (Measured with 100 contents and 2,000 tries on
one of two shared cores, Python 3.11.)
"""

from collections.abc import Callable
from hashlib import scrypt
from itertools import count
from typing import Final

STAMP_TRIES: Final = 400  # on average; 1 search in 20 takes three times as many
_SCRYPT_N: Final = 128
_SCRYPT_R: Final = 8
_RESULT_BYTES: Final = 8
_BOUND: Final = (1 << 8 * _RESULT_BYTES) // STAMP_TRIES


def go_on() -> None:
    """Nobody wants to end the search."""


def find_stamp(content: bytes, pause: Callable[[], None] = go_on) -> int:
    """The smallest stamp of `content`; call it from a worker thread.

    `pause` is called between tries. What it raises ends the search: in a thread of trio,
    `trio.from_thread.check_cancelled`.
    """
    for stamp in count():
        if is_stamped(content, stamp):
            return stamp
        pause()
    raise AssertionError("unreachable: the count never ends")


def is_stamped(content: bytes, stamp: int) -> bool:
    """Whether somebody paid for `content` with this `stamp`, which is below 2^63."""
    salt = stamp.to_bytes(_RESULT_BYTES, "big")
    result = scrypt(content, salt=salt, n=_SCRYPT_N, r=_SCRYPT_R, p=1, dklen=_RESULT_BYTES)
    return int.from_bytes(result, "big") < _BOUND
