"""The newest block of an endpoint, and whether that endpoint has fallen behind another one.

An old head alone proves nothing: the chain may have halted, or may mine only on demand. A higher
head elsewhere proves nothing either, because any endpoint can claim one. It takes both.
"""

import re
from dataclasses import dataclass
from typing import Any

HEAD_AGE_S_MAX = 60.0  # an older head is compared with those of the other endpoints
COMPARISON_INTERVAL_S = 60.0  # between two such comparisons
HEAD_KEPT_S = 120.0  # a head that was read longer ago no longer counts against other endpoints

_QUANTITY = re.compile(r"0x[0-9a-fA-F]{1,16}")


@dataclass(frozen=True)
class Head:
    """An endpoint's newest block, which was `age_s` old at the monotonic time `read_at`."""

    number: int
    hash: str
    age_s: float
    read_at: float

    def age_at(self, now: float) -> float:
        """Return the age of this block at a later time."""
        return self.age_s + now - self.read_at

    def is_behind(self, other: "Head", now: float) -> bool:
        """Whether this head was old when it was read, and another endpoint has a later block."""
        is_recent = now - other.read_at < HEAD_KEPT_S
        return self.age_s >= HEAD_AGE_S_MAX and is_recent and other.number > self.number


def read_head(block: Any, previous: Head | None, now: float, unix_s: float) -> Head | None:
    """Read a head from a JSON-RPC block, or return None if the block is malformed.

    A head that stays the same grows older even if its timestamp lies in the future.
    """
    if not isinstance(block, dict):
        return None
    number, made_s = quantity(block.get("number")), quantity(block.get("timestamp"))
    if number is None or made_s is None:
        return None
    known_s = previous.age_at(now) if previous and previous.number == number else 0.0
    return Head(number, str(block.get("hash")), max(known_s, unix_s - made_s), now)


def quantity(value: Any) -> int | None:
    """Read a JSON-RPC quantity of up to 64 bits, or return None for anything else."""
    return int(value, 16) if isinstance(value, str) and _QUANTITY.fullmatch(value) else None
