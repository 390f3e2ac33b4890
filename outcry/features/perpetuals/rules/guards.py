"""Price guards, which decide whether a market may trust its index, and so what its mark is.

              opening orders   closing orders   liquidations, funding, margin out
    good      yes              yes              yes                                 mark = index
    unsure    no               yes              no                                  the mark stays
    stale     no               yes              no                                  the mark stays
    halted    wait             wait             no                                  the mark stays

The market's own book counts nowhere, and no order halts it: that would be a cheap way to stop
liquidations. A halt ends by itself, and then with an auction. Nobody can vote on a price.
"""

from dataclasses import dataclass, field
from typing import Final

from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.oracle import GOOD, Reading

JUMP_PPM_MAX: Final = 100_000  # an index further from the mark halts the market,
SILENCE_MS_MAX: Final = 30_000  # and so does so long a time without a good price,
OUTAGE_MS_MAX: Final = 10_000  # or between two blocks
CALM_UPDATES: Final = 10  # good ones in a row reopen it if they are close to each other,
CALM_PPM: Final = 20_000  # this close;
RESTLESS_MS_MAX: Final = 60_000  # after so long a time of good ones it reopens, whatever they say
OPENING_UPDATES: Final = 60  # in place of `CALM_UPDATES`, before the first opening,
DEVELOPMENT_OPENING_UPDATES: Final = 3  # and so many on a development chain
OPENING_TICKS_MIN: Final = 10_000  # at a lower price a market does not open: a tick is too coarse
ENDING_TICKS_MIN: Final = 1_000  # at a lower mark it ends

HALTED, ENDED = "halted", "ended"


@dataclass(slots=True)
class Guard:
    """The price guard of one market; `reason` is that of its halt.

    good_ms  block time of the last good price; in a halt, of the first in a row, or 0
    calm     the last good prices in a row during a halt
    """

    state: str = HALTED
    reason: str = "no price"
    mark: int = 0
    index: int = 0
    reporting_ppm: int = 0
    good_ms: int = 0
    calm: list[int] = field(default_factory=list)

    def update(self, reading: Reading, time_ms: int, stood_ms: int, opening_updates: int) -> None:
        """Take a new reading into account, `stood_ms` after the block before."""
        self.index, self.reporting_ppm = reading.index or self.index, reading.reporting_ppm
        reason = self._reason_to_halt(reading, time_ms, stood_ms)
        if self.state != HALTED and reason:
            self.halt(reason)
        elif self.state != HALTED:
            self._follow(reading, time_ms)
        elif reading.state != GOOD or reason == "outage":
            self.good_ms, self.calm = 0, []
        elif self._has_calmed(time_ms, CALM_UPDATES if self.mark else opening_updates):
            self.reason, self.calm = "", []
            self._follow(reading, time_ms)

    @property
    def is_undecided(self) -> bool:
        """Whether the next readings decide if the market halts, or opens."""
        return bool(self.calm) if self.state == HALTED else self.state not in (GOOD, ENDED)

    def halt(self, reason: str) -> None:
        """Keep the mark where it is until prices have calmed."""
        self.state, self.reason, self.good_ms, self.calm = HALTED, reason, 0, []

    def _reason_to_halt(self, reading: Reading, time_ms: int, stood_ms: int) -> str:
        if stood_ms >= OUTAGE_MS_MAX:
            return "outage"
        if reading.state != GOOD:
            return "silence" if time_ms - self.good_ms >= SILENCE_MS_MAX else ""
        return "jump" if abs(reading.index - self.mark) * PPM > self.mark * JUMP_PPM_MAX else ""

    def _follow(self, reading: Reading, time_ms: int) -> None:
        self.state = reading.state
        if reading.state == GOOD:
            self.mark, self.good_ms = reading.index, time_ms

    def _has_calmed(self, time_ms: int, updates: int) -> bool:
        """Count one more good price; whether the halt is over."""
        self.good_ms, self.calm = self.good_ms or time_ms, [*self.calm, self.index][-updates:]
        if not self.mark and self.index < OPENING_TICKS_MIN:
            return False
        low, high = min(self.calm), max(self.calm)
        is_calm = len(self.calm) == updates and (high - low) * PPM <= low * CALM_PPM
        return is_calm or time_ms - self.good_ms >= RESTLESS_MS_MAX
