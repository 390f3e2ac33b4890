"""An estimate of the skew between this machine's clock and those of the other validators.

    clocks.said(author, link.time_ms, now_ms)     # whenever a link comes in
    clocks.ahead_ms()                             # 3_600_000: an hour fast, as the others see it

Each report link says the time at which it was signed. It is read a little later, so a clock that is
right seems to be ahead by as long as the message took: the least of what an author's links show
lately comes nearest to the truth, and the median over the authors is moved by no single one.
"""

from outcry.consensus.committee import lower_median

SPAN_MS = 30_000  # links of this and the span before count; what is older is forgotten


class Clocks:
    """A clock skew estimate: the least lead over each author, in this time span and the last."""

    def __init__(self) -> None:
        self._leads: dict[int, int] = {}
        self._before: dict[int, int] = {}
        self._weights: dict[int, int] = {}
        self._since_ms = 0

    def said(self, author: int, time_ms: int, now_ms: int, weight: int = 1) -> None:
        """The validator at place `author` signed at its `time_ms` what is read at our `now_ms`."""
        if now_ms - self._since_ms >= SPAN_MS:
            self._before, self._leads, self._since_ms = self._leads, {}, now_ms
        self._weights[author] = weight
        lead = now_ms - time_ms
        self._leads[author] = min(lead, self._leads.get(author, lead))

    def ahead_ms(self) -> int | None:
        """By how much our clock is ahead of the others' median, negative if it is behind; None
        before anybody has said the time."""
        authors = self._leads.keys() | self._before.keys()
        spans = self._leads, self._before
        leads = [
            (min(span[author] for span in spans if author in span), self._weights[author])
            for author in authors
        ]
        return lower_median(leads) if leads else None
