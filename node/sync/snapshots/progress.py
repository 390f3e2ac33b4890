"""The progress display of a snapshot download: a bar in a terminal, lines in a log."""

import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Final

import structlog
from rich.console import Console
from rich.progress import BarColumn, DownloadColumn, Progress, TextColumn, TransferSpeedColumn

PROGRESS_INTERVAL_S: Final = 2.0  # in a log

log = structlog.get_logger(__name__)


@contextmanager
def shown() -> Iterator[Callable[[int, int], None]]:
    """What takes (bytes here, bytes in all) and shows them where the process was started."""
    if not sys.stderr.isatty():
        yield _Lines()
        return
    columns = TextColumn("joining"), BarColumn(), DownloadColumn(), TransferSpeedColumn()
    with Progress(*columns, console=Console(stderr=True)) as progress:
        task = progress.add_task("", total=None)
        yield lambda here, size: progress.update(task, completed=here, total=size)


class _Lines:
    def __init__(self) -> None:
        self._logged_s = 0.0

    def __call__(self, here: int, size: int) -> None:
        if here >= size or time.monotonic() > self._logged_s + PROGRESS_INTERVAL_S:
            self._logged_s = time.monotonic()
            log.info("joining", bytes=here, of=size)
