"""Rate limits on posting to this node's chat: a token bucket for each account."""

from collections import OrderedDict
from typing import Final

from outcry.chat._retention import MINUTE_MS

POSTS_BURST_MAX: Final = 10  # more at once: RateLimited
ACCOUNTS_ITEMS_MAX: Final = 10_000  # more: the bucket used longest ago is forgotten, so refilled
_POST_COST: Final = MINUTE_MS  # a bucket counts posts x milliseconds, in integers
_BUCKET_FULL: Final = POSTS_BURST_MAX * _POST_COST


class PostRates:
    """The buckets of all accounts that posted lately."""

    def __init__(self) -> None:
        self._buckets: OrderedDict[bytes, tuple[int, int]] = OrderedDict()  # (level, at ms)

    def take(self, account: bytes, per_minute: int, now_ms: int) -> int:
        """Spend one post; 0, or in how many milliseconds there will be one to spend."""
        level, at_ms = self._level(account, per_minute, now_ms)
        wait_ms = _wait_ms(level, per_minute)
        self._buckets.pop(account, None)
        self._buckets[account] = (level if wait_ms else level - _POST_COST, at_ms)
        if len(self._buckets) > ACCOUNTS_ITEMS_MAX:
            self._buckets.popitem(last=False)
        return wait_ms

    def wait_ms(self, account: bytes, per_minute: int, now_ms: int) -> int:
        """What `take` would answer; nothing is spent."""
        level, _ = self._level(account, per_minute, now_ms)
        return _wait_ms(level, per_minute)

    def _level(self, account: bytes, per_minute: int, now_ms: int) -> tuple[int, int]:
        """What a bucket holds, and when."""
        level, at_ms = self._buckets.get(account, (_BUCKET_FULL, now_ms))
        level = min(_BUCKET_FULL, level + max(0, now_ms - at_ms) * per_minute)
        return level, max(now_ms, at_ms)

    def __len__(self) -> int:
        return len(self._buckets)


def _wait_ms(level: int, per_minute: int) -> int:
    """Until a bucket at this level holds a post."""
    return 0 if level >= _POST_COST else -(-(_POST_COST - level) // per_minute)
