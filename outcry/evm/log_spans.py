"""How many blocks to ask an EVM endpoint for at once when it is asked for logs.

    spans = LogSpans()
    end = min(last, first + spans.blocks - 1)
    ...                                     # eth_getLogs from `first` to `end`
    spans.answered(end - first + 1, few=True)     # or `refused`, if that was too much

Endpoints differ in how many blocks and how many logs they give at once (10 blocks, 2,000, 10,000;
10,000 logs), and tell it in words of their own. So the span is found by trying: it is halved when
it is refused, and grows until it is close to the smallest that was. What was too much where there
are many logs may be little elsewhere: the limit is tried again after some answers, more rarely each
time that it holds.
"""

SPAN_BLOCKS_FIRST = 2_000
SPAN_BLOCKS_MAX = 1_048_576  # never more, however willing the endpoint is
ANSWERS_BEFORE_TRIAL_MIN = 16  # at a limit; then it is tried once, whether it still holds
ANSWERS_BEFORE_TRIAL_MAX = 4_096
GAP_PART = 8  # no closer to the limit than 1/N: each step costs a refusal


class LogSpans:
    """The block range of logs that one endpoint gives at once; `blocks` is what to ask for now."""

    def __init__(self, blocks: int = SPAN_BLOCKS_FIRST) -> None:
        self.blocks = blocks
        self._given = 0  # the most blocks that it gave
        self._refused = SPAN_BLOCKS_MAX + 1  # the fewest that were too many
        self._answers = 0  # since the limit was last tried
        self._patience = ANSWERS_BEFORE_TRIAL_MIN

    def answered(self, requested: int, *, few: bool) -> None:
        """It gave the logs of `requested` blocks; `few` unless more at once would be unwise."""
        self._answers += 1
        self._given = max(self._given, requested)
        if requested >= self._refused:  # it was not the blocks that were too many, but their logs
            self._refused, self._patience = SPAN_BLOCKS_MAX + 1, ANSWERS_BEFORE_TRIAL_MIN
        if not few or requested < self.blocks:
            return
        if 2 * requested < self._refused or self._answers >= self._patience:
            self.blocks = min(2 * requested, SPAN_BLOCKS_MAX)
        elif self._refused - requested > 1 + requested // GAP_PART:
            self.blocks = (requested + self._refused) // 2

    def refused(self, requested: int) -> bool:
        """It refused `requested` blocks as too much: whether fewer can be asked for."""
        if requested >= self._refused:
            self._patience = min(2 * self._patience, ANSWERS_BEFORE_TRIAL_MAX)
        if requested <= self._given:
            self._given = 0  # there are more logs here
        self._refused, self._answers = min(self._refused, requested), 0
        self.blocks = max(1, self._given or requested // 2)
        return requested > 1
