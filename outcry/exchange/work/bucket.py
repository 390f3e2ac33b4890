"""A token bucket of work with a fixed rate."""

from typing import Final

_US_PER_MS: Final = 1_000
_US_PER_S: Final = 1_000_000


class Bucket:
    """Holds `size` units, and gains `per_s` in a second. Its debt is bounded by its size, too.

    `missing_us` is the time that it still needed to fill at the block time `updated_ms`.
    """

    def __init__(self, size: int, per_s: int) -> None:
        self._size = size
        self._us_per_unit = _US_PER_S // per_s
        self.missing_us = 0
        self.updated_ms = 0

    def available(self, now_ms: int) -> int:
        """The units that are left; negative after an overdraft."""
        return self._size - self._missing_at(now_ms) // self._us_per_unit

    def wait_ms(self, now_ms: int) -> int:
        """The time until a unit is left, rounded up; 0 if one is."""
        return max(0, -((self.available(now_ms) - 1) * self._us_per_unit // _US_PER_MS))

    def charge(self, work: int, now_ms: int) -> None:
        """Take units of work that was done."""
        missing_us = self._missing_at(now_ms) + work * self._us_per_unit
        self.missing_us = min(missing_us, 2 * self._size * self._us_per_unit)
        self.updated_ms = now_ms

    def _missing_at(self, now_ms: int) -> int:
        return max(0, self.missing_us - (now_ms - self.updated_ms) * _US_PER_MS)
