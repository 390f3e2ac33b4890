"""An estimate of how long a new envelope would wait, from the network's recent throughput.

    forecast.arrived(now_ms)
    forecast.executed(count, waited_ms, now_ms, left)   # after each block
    forecast.refused(now_ms)                            # there was no room for an envelope
    forecast.wait_ms(ahead, now_ms)                     # with so many envelopes ahead

By Little's law the wait is the number of envelopes ahead, divided by the rate at which they are
executed. A network that has little to do shows no more than how much it is given, so a lower rate
counts only while envelopes wait for each other: longer than the least that any had to wait lately,
which is what distance and the agreement take. The estimate moves gradually, unless more envelopes
wait already than the measured rate executes in time: then that rate counts at once.
"""

from outcry.node.orders.backpressure.congestion import TARGET_MS

WAIT_MS_MAX = 2_000  # an envelope that would wait longer is refused with E497
BUSY_MS = WAIT_MS_MAX // 2  # if envelopes waited so long for others, the network does what it can
LEAST_WAIT_RISE = 0.01  # of the time that passes: so a network that has become slower is known
SAMPLE_MS = 500  # the rate is measured over so long, or longer: blocks come in bursts
HALF_LIFE_MS = 2_000  # what was measured so long ago counts half
TRUSTED = 0.75  # of the measured rate: with the bursts, some envelopes wait longer than the mean
REST_MS = 10_000  # after so long without such waits and refusals the network counts as rested
RESTED_PER_SECOND = 500  # envelopes that a rested network is expected to execute, at least
ITEMS_PER_SECOND_MIN = 50  # however slow the network was: its pace shows only if something waits


class Forecast:
    """The pace of the network, as this node sees it; times are those of one local clock."""

    def __init__(self) -> None:
        self._per_second = float(RESTED_PER_SECOND)
        self._since_ms = self._busy_ms = -REST_MS
        self._count = self._left = self._waited_ms = 0
        self._least_ms = float(WAIT_MS_MAX)
        self._executed_ms = 0
        self._unanswered_ms: int | None = None  # when the first came after the newest block

    @property
    def least_wait_ms(self) -> float:
        """How long an envelope takes that waits for no other."""
        return self._least_ms

    def arrived(self, now_ms: int) -> None:
        """Note that an envelope has begun to wait."""
        if self._unanswered_ms is None:
            self._unanswered_ms = now_ms
            if not self._left and not self._count:  # idle time says nothing about the rate
                self._since_ms = max(self._since_ms, now_ms - SAMPLE_MS)

    def refused(self, now_ms: int) -> None:
        """Note that there was no room for an envelope: the network has no rest."""
        self._busy_ms = now_ms

    def executed(self, count: int, waited_ms: int, now_ms: int, left: int = 0) -> None:
        """Note a block: it has executed `count` envelopes, the newest of them after `waited_ms`,
        and has `left` so many waiting."""
        self._unanswered_ms, self._left = None, left
        if count:
            risen_ms = self._least_ms + LEAST_WAIT_RISE * (now_ms - self._executed_ms)
            self._least_ms, self._executed_ms = min(waited_ms, risen_ms), now_ms
            self._waited_ms = max(self._waited_ms, waited_ms - round(self._least_ms))
        self._count += count
        # While envelopes wait, the time of an empty block is part of their cost.
        if now_ms - self._since_ms >= SAMPLE_MS and (count or not left):
            self._sample(now_ms)

    def _sample(self, now_ms: int) -> None:
        """Update the rate with what was executed since the last sample."""
        span_ms = now_ms - self._since_ms
        measured = TRUSTED * self._count * 1_000 / span_ms
        affordable = max(ITEMS_PER_SECOND_MIN, measured) * WAIT_MS_MAX / 1_000
        is_overrun = self._waited_ms >= TARGET_MS and self._left > affordable
        is_busy = is_overrun or self._waited_ms >= BUSY_MS
        if is_busy:
            self._busy_ms = now_ms
        if is_busy or measured > self._per_second:
            weight = 1 if is_overrun else 1 - 0.5 ** (span_ms / HALF_LIFE_MS)
            change = weight * (measured - self._per_second)
            self._per_second = max(ITEMS_PER_SECOND_MIN, self._per_second + change)
        elif now_ms - self._busy_ms > REST_MS:
            self._per_second = max(self._per_second, RESTED_PER_SECOND)
        self._since_ms, self._count, self._waited_ms = now_ms, 0, 0

    def wait_ms(self, ahead: int, now_ms: int) -> int:
        """For how long an envelope would wait that has this many ahead of it.

        If no block comes, nobody knows; it is at least as long as others have waited for one.
        """
        silent_ms = 0 if self._unanswered_ms is None else now_ms - self._unanswered_ms
        return max(silent_ms, round(ahead * 1_000 / self._per_second))

    def room(self, now_ms: int) -> int:
        """How many envelopes can wait in all, none of them longer than `WAIT_MS_MAX`."""
        if self.wait_ms(0, now_ms) > WAIT_MS_MAX:
            return 0
        return int(self._per_second * WAIT_MS_MAX / 1_000)
