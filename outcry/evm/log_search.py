"""Where to look for a contract's logs, if an endpoint gives those of few blocks at a time.

    search = LogSearch(first, last, told=(0, 0), total=(7, 2))
    while (part := search.next(blocks=10)) is not None:
        if part.look_at is None:
            search.read(end, counters)              # after reading the logs from `part.first` on
        else:
            search.saw(part, counters)              # or `search.forget_past()`

The contract counts its events, such as its entries and its rollup blocks: `counters` holds these
counters at some block. Where they are the same before and after a stretch of blocks, it has no
logs. So an endpoint that knows the past is asked for the counters in the middle, as long as that
takes fewer questions than to read everything. No I/O happens here.
"""

from dataclasses import dataclass

Counters = tuple[int, ...]


@dataclass(frozen=True)
class Part:
    """The next step of a log search: the counters after block `look_at`, or if that is None the
    logs from block `first` on. `news` are to be found up to `last`."""

    first: int
    last: int
    news: int
    look_at: int | None = None


class LogSearch:
    """A search for all logs from block `first` to `last`, which take the `counters` to `total`."""

    def __init__(self, first: int, last: int, counters: Counters, total: Counters) -> None:
        self.counters = counters
        self.is_short = False
        """Whether there were fewer logs somewhere than the counters say: then it has ended."""
        self._stretches = [(first, last, total)]  # the first one to be searched stands last
        self._knows_past = True

    def next(self, blocks: int) -> Part | None:
        """What to ask an endpoint now that gives the logs of this many blocks; None at the end."""
        while self._stretches and not self.is_short:
            first, last, total = self._stretches[-1]
            # Some counters also fall, as that of rollup blocks does when one is disputed.
            news = sum(max(0, new - old) for old, new in zip(self.counters, total, strict=True))
            if news and first <= last:
                spans = (last - first) // blocks + 1
                is_worth_it = self._knows_past and spans > 2 * news * spans.bit_length()
                return Part(first, last, news, (first + last) // 2 if is_worth_it else None)
            self.is_short = news > 0
            self._stretches.pop()
        return None

    def read(self, end: int, counters: Counters) -> None:
        """The logs up to block `end` were read; `counters` are the values after them."""
        _, last, total = self._stretches.pop()
        self._stretches.append((end + 1, last, total))
        self.counters = counters

    def saw(self, part: Part, counters: Counters) -> None:
        """The counters that were asked for."""
        assert part.look_at is not None
        first, last, total = self._stretches.pop()
        self._stretches += [(part.look_at + 1, last, total), (first, part.look_at, counters)]

    def forget_past(self) -> None:
        """The endpoint does not know the past: read everything."""
        self._knows_past = False
