"""Running a command's asynchronous part, with logs kept out of its output."""

import logging
import signal
import sys
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from types import FrameType
from typing import Any, TypeVar

import structlog
import trio

from outcry.cli._ctrl_c import ctrl_c_between_steps

T = TypeVar("T")


def run(work: Callable[[], Awaitable[T]]) -> T:
    """The result of `work`; a fault inside task groups is raised as itself.

    SIGTERM ends it as Ctrl-C does: everything is closed, then KeyboardInterrupt is raised.
    """
    quiet_logs()
    sigterm = _Sigterm()
    try:
        with _handling_sigterm(sigterm.note):
            result: T = trio.run(_until_sigterm, work, sigterm)
    except BaseExceptionGroup as group:
        found = first_of(group)
        if found is None:
            raise
        raise found from None
    if sigterm.was_received:
        raise KeyboardInterrupt  # it came while the loop was closing
    return result


def quiet_logs() -> None:
    """Log only warnings, and to standard error, apart from what a command prints."""
    structlog.configure(
        wrapper_class=structlog.make_filtering_bound_logger(logging.WARNING),
        logger_factory=structlog.PrintLoggerFactory(sys.stderr),
    )


@contextmanager
def sigterm_interrupts() -> Iterator[None]:
    """In synchronous code: the first SIGTERM interrupts as Ctrl-C does, later ones are ignored so
    that the clean-up can finish.

    No event loop may run inside, except through `run`, which handles SIGTERM itself.
    """
    was_signalled = False

    def interrupt(_number: int, _frame: FrameType | None) -> None:
        nonlocal was_signalled
        if not was_signalled:
            was_signalled = True
            raise KeyboardInterrupt

    with _handling_sigterm(interrupt):
        yield


class _Sigterm:
    """Whether SIGTERM came while no task in the loop was waiting for it."""

    def __init__(self) -> None:
        self.was_received = False

    def note(self, _number: int, _frame: FrameType | None) -> None:
        self.was_received = True


async def _until_sigterm(work: Callable[[], Awaitable[T]], sigterm: _Sigterm) -> T:
    """The result of `work`. A signal handler could raise inside the event loop; a task cannot."""
    with ctrl_c_between_steps():
        async with trio.open_nursery() as nursery:
            await nursery.start(_interrupt_on_sigterm, sigterm)
            result = await work()
            nursery.cancel_scope.cancel()
    return result


async def _interrupt_on_sigterm(
    sigterm: _Sigterm, task_status: Any = trio.TASK_STATUS_IGNORED
) -> None:
    with trio.open_signal_receiver(signal.SIGTERM) as signals:
        task_status.started()
        if sigterm.was_received:
            raise KeyboardInterrupt
        async for _ in signals:
            raise KeyboardInterrupt


@contextmanager
def _handling_sigterm(handler: Callable[[int, FrameType | None], None]) -> Iterator[None]:
    previous = signal.signal(signal.SIGTERM, handler)
    try:
        yield
    finally:
        signal.signal(signal.SIGTERM, previous)


def first_of(group: BaseExceptionGroup[BaseException]) -> BaseException | None:
    """The first exception of nested groups; an interruption comes before all others."""
    leaves = _leaves(group)
    for leaf in leaves:
        if isinstance(leaf, KeyboardInterrupt):
            return leaf
    return leaves[0] if leaves else None


def _leaves(group: BaseExceptionGroup[BaseException]) -> list[BaseException]:
    found: list[BaseException] = []
    for inner in group.exceptions:
        found += _leaves(inner) if isinstance(inner, BaseExceptionGroup) else [inner]
    return found
