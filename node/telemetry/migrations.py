"""The progress display of a stored file's migration: a line in a terminal, events in a log."""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import structlog
from rich.console import Console

from outcry.storage import MigrationProgress

log = structlog.get_logger(__name__)


@contextmanager
def shown() -> Iterator[Callable[[MigrationProgress], None]]:
    """What takes each `MigrationProgress` and shows it where the process was started."""
    if not sys.stderr.isatty():
        yield _log
        return
    line = Console(stderr=True).status("")

    def show(state: MigrationProgress) -> None:
        line.update(
            f"bringing {state.path.name} up to date, step {state.step} of "
            f"{state.steps}, {state.seconds} s: {state.what}"
        )
        line.start()

    try:
        yield show
    finally:
        line.stop()


def _log(state: MigrationProgress) -> None:
    log.info(
        "migrating",
        file=state.path.name,
        step=state.step,
        of=state.steps,
        what=state.what,
        seconds=state.seconds,
    )
