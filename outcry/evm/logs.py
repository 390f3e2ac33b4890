"""Reads the logs of many blocks in pages that are as large as the endpoints allow, without I/O.

scan = LogScan([{"address": vault}], first, last)
while not scan.is_done:
    logs = await rpc.next_logs(scan)
"""

from collections.abc import Callable, Generator, Mapping, Sequence
from typing import Any

from outcry.evm.log_spans import LogSpans

PAGE_CHARS_FEW = 524_288  # of the logs' data; after a larger page, the range stops growing

RawLog = dict[str, Any]


class LogScan:
    """A search for the logs that match any of the `filters`. Blocks `first` to `last` are unread.

    `spans` carries over what earlier searches have learned about the endpoints' limits.
    """

    def __init__(
        self,
        filters: Sequence[Mapping[str, Any]],
        first: int,
        last: int,
        spans: LogSpans | None = None,
        *,
        newest_first: bool = False,
    ) -> None:
        self.first, self.last = first, last
        self._filters, self._spans, self._newest_first = filters, spans or LogSpans(), newest_first

    @property
    def is_done(self) -> bool:
        """Whether all blocks have been read."""
        return self.first > self.last

    def next_page(
        self, is_refusal: Callable[[Exception], bool]
    ) -> Generator[dict[str, Any], list[RawLog], list[RawLog]]:
        """Yield the queries for the next range of blocks, and return their logs (see `evm.steps`).

        After a refusal the range shrinks. The refusal of a single block is raised.
        """
        while True:
            blocks = min(self._spans.blocks, self.last - self.first + 1)
            start = self.last - blocks + 1 if self._newest_first else self.first
            bounds = {"fromBlock": hex(start), "toBlock": hex(start + blocks - 1)}
            logs: list[RawLog] = []
            try:
                for where in self._filters:
                    logs += yield {**where, **bounds}
                break
            except Exception as error:  # guard: all but a refusal is raised again
                if not (is_refusal(error) and self._spans.refused(blocks)):
                    raise
        chars = sum(len(str(log.get("data"))) for log in logs)
        self._spans.answered(blocks, few=chars < PAGE_CHARS_FEW)
        if self._newest_first:
            self.last -= blocks
        else:
            self.first += blocks
        return logs
