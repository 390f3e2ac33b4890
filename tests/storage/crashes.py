"""Processes that kill themselves in the middle of their work."""

import gc
import os
import signal
import sys
import traceback
from collections.abc import Callable
from types import FrameType
from typing import Any

from tests.sizes import sized

Filter = Callable[[str, Any], bool]  # of a profiler's event and its argument

# The functions of `os`, of files and of SQLite's connections that can change what is on the disk.
WRITES = {
    *("close", "fsync", "ftruncate", "rename", "replace", "unlink", "write"),
    *("execute", "executemany", "pragma"),
}
WRITING_MODULES = {"posix", "_io", "apsw"}


def is_call(event: str, _function: object) -> bool:
    return event in ("call", "c_call")


def is_write(event: str, function: Any) -> bool:
    if event != "c_call" or function.__name__ not in WRITES:
        return False
    return (function.__module__ or type(function.__self__).__module__) in WRITING_MODULES


def crash_at(call: int, work: Callable[[], object], is_counted: Filter = is_call) -> bool:
    """Do `work` in a process that kills itself at its n-th call; whether it came to the end."""
    child = os.fork()
    if child == 0:
        gc.disable()  # the finalizers of other tests' objects would count as calls
        left = call

        def count(_frame: FrameType, event: str, function: object) -> None:
            nonlocal left
            if is_counted(event, function):
                left -= 1
                if left <= 0:
                    os.kill(os.getpid(), signal.SIGKILL)

        sys.setprofile(count)
        try:
            work()
            sys.setprofile(None)
            os._exit(0)
        finally:
            sys.setprofile(None)
            traceback.print_exc()
            os._exit(1)
    _, status = os.waitpid(child, 0)
    assert os.waitstatus_to_exitcode(status) in (0, -signal.SIGKILL), "the work has failed"
    return os.WIFEXITED(status)


def every_crash(
    work: Callable[[], object], stride: int, check: Callable[[], None], is_counted: Filter = is_call
) -> int:
    """Crash at every `stride`-th call until the work gets through; how many crashes there were."""
    crashes = 0
    while not crash_at(1 + crashes * stride, work, is_counted):
        check()
        crashes += 1
    return crashes


def crash_at_writes(work: Callable[[], object], stride: int, check: Callable[[], None]) -> int:
    """Crash before every `stride`-th write, or before each in `make fuzz`; how many crashes.

    All crashes between two writes leave the same files, so other calls need not be tried.
    """
    return every_crash(work, sized(stride, 1), check, is_write)
