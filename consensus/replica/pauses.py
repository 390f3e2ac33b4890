"""A rate limit per validator on requests and responses."""


class Pauses:
    """Permits something once in `pause_ms` for each validator."""

    def __init__(self, pause_ms: int) -> None:
        self._pause_ms = pause_ms
        self._last_ms: dict[int, int] = {}

    def permits(self, validator: int, now_ms: int) -> bool:
        """Whether the pause is over; if so, the next one begins."""
        if now_ms < self._last_ms.get(validator, 0) + self._pause_ms:
            return False
        self._last_ms[validator] = now_ms
        return True

    def clear(self) -> None:
        """Forget all pauses: places may belong to other validators now."""
        self._last_ms.clear()
