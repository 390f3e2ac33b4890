"""The shielded pool's limits: on outflow per day, and on work per second of block time.

An attacker who can forge proofs gets a quarter of the pool a day, and others have time to notice.
What is refused waits in its notes and not in a queue, where a forger would be first for all days to
come. `exchange.money.daily_limits` has the rule.
"""

from typing import Final

DAY_PARTS: Final = 4  # 1/N may leave in a day, or the `day_units`; more: E126
SECOND_ITEMS_MAX: Final = 200  # proofs, and as many shieldings; more: E130
SAVED_MS_MAX: Final = 2_000  # what a quiet time leaves unused counts for so long


class Rate:
    """A rate limit in block time: all that it has allowed has used up the time to `used_ms`."""

    def __init__(self, used_ms: int = -SAVED_MS_MAX, per_second: int = SECOND_ITEMS_MAX) -> None:
        self.used_ms = used_ms
        self._step_ms = 1_000 // per_second

    def room(self, time_ms: int) -> int:
        """How many more a block of this time may have."""
        return min(time_ms - self.used_ms, SAVED_MS_MAX) // self._step_ms

    def use(self, time_ms: int) -> None:
        """Count one, for which there is room."""
        self.used_ms = max(self.used_ms, time_ms - SAVED_MS_MAX) + self._step_ms


def exempt(fee: int, network_fee: int) -> int:
    """The units of a spend's fee that take no room of the day, so that payments go on without any:
    the network's, and as many of the relayer's."""
    return min(fee, 2 * network_fee)
