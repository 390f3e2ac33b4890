"""Blocks in pairs: that of an even round orders, and the next one makes it final at once.

If rounds are quicker than the interval between blocks, the spare time has to pass somewhere. After
each block, it delays an envelope three times. Here it passes once, as a *gap* before the reports
for a pair are sent. The number of blocks a second stays, and with it the duration of every limit
that counts blocks. If distance makes rounds slow, there is no gap, and each block orders as well.
But an occupied validator keeps to pairs at any distance: with envelopes in the second block, the
first would be final only when those are verified and journaled, too.

Source: docs/internals/consensus.md, Pairs.
"""


class Pairs:
    """The schedule of pairs that begin `period_ms` apart, in local milliseconds.

    entered_ms   when the first round of the current pair was entered
    earliest_ms  when that pair may begin
    due_ms       the same with this validator's pause
    has_gap      whether there is, or was, a gap before that pair, if only one of no length
    """

    def __init__(self, period_ms: int) -> None:
        self._period_ms = period_ms
        self._round_entered_ms = 0
        self.is_first_round = self.has_gap = False
        self.entered_ms = self.earliest_ms = self.due_ms = 0

    def enter(self, round_: int, now_ms: int, pause_ms: int, *, is_occupied: bool = False) -> None:
        """Follow the replica into a round; an even one schedules the next pair."""
        self.is_first_round = round_ % 2 == 0
        if self.is_first_round:
            following_ms = self._began_ms(now_ms) + self._period_ms
            self.entered_ms = now_ms
            self.earliest_ms = max(now_ms, following_ms)
            self.due_ms = max(now_ms, following_ms + pause_ms)
            self.has_gap = is_occupied or self.due_ms > now_ms
        self._round_entered_ms = now_ms

    def _began_ms(self, now_ms: int) -> int:
        """When the pair began that ends now.

        This goes by certificates, which all validators see at about the same time, so they report
        together without comparing clocks. The second round took two trips, proposal and votes; the
        first took one more, for the links.
        """
        certified_ms = min(self._round_entered_ms, now_ms)
        estimate_ms = certified_ms - 3 * (now_ms - certified_ms) // 2
        return max(estimate_ms, min(self.earliest_ms, certified_ms))
