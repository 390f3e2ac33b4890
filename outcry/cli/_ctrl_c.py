"""Ctrl-C in an event loop, at a moment when every task can clean up.

Trio raises KeyboardInterrupt wherever a task happens to be. Between two lines of a library, that
can leave a cancel scope open, and the command fails. Trio's option to wait for a checkpoint is not
enough here: it would ignore Ctrl-C during a prompt or a proof.
"""

import inspect
import signal
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from types import FrameType

import trio

STEP_MS_MAX = 500  # a task that has not returned to the loop by then is interrupted where it is

Handler = Callable[[int, FrameType | None], object]


@contextmanager
def ctrl_c_between_steps() -> Iterator[None]:
    """Inside `trio.run`: hold Ctrl-C back until the running task returns to the loop."""
    previous = signal.getsignal(signal.SIGINT)
    if not callable(previous):  # a shell has started the command in the background
        yield
        return
    deferred = _Deferred(previous)
    signal.signal(signal.SIGINT, deferred.on_signal)
    try:
        yield
    finally:
        signal.signal(signal.SIGINT, previous)


class _Deferred:
    """Passes SIGINT on to trio's handler: from the loop, after `STEP_MS_MAX`, or at a second
    Ctrl-C, whichever comes first. Windows has no timer for this."""

    def __init__(self, handler: Handler) -> None:
        self._handler = handler
        self._loop = trio.lowlevel.current_trio_token()
        self._timer = ExitStack()
        self._is_pending = False

    def on_signal(self, number: int, frame: FrameType | None) -> None:
        if self._is_pending:
            self._pass_on(number, frame)
            return
        self._is_pending = True
        # For a frame of the loop, trio's handler raises at the main task's next checkpoint.
        self._loop.run_sync_soon(lambda: self._pass_on(number, inspect.currentframe()))
        if hasattr(signal, "setitimer"):
            previous = signal.signal(signal.SIGALRM, self._pass_on)
            self._timer.callback(signal.signal, signal.SIGALRM, previous)
            self._timer.callback(signal.setitimer, signal.ITIMER_REAL, 0)
            signal.setitimer(signal.ITIMER_REAL, STEP_MS_MAX / 1_000)

    def _pass_on(self, _number: int, frame: FrameType | None) -> None:
        if self._is_pending:
            self._is_pending = False
            self._timer.close()
            self._handler(signal.SIGINT, frame)
