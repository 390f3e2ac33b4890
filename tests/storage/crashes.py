"""Processes that kill themselves in the middle of their work."""

import gc
import os
import signal
import sys
import traceback
from collections.abc import Callable
from types import FrameType


def crash_at(call: int, work: Callable[[], object]) -> bool:
    """Do `work` in a process that kills itself at its n-th call; whether it came to the end."""
    child = os.fork()
    if child == 0:
        gc.disable()  # the finalizers of other tests' objects would count as calls
        left = call

        def count(_frame: FrameType, event: str, _argument: object) -> None:
            nonlocal left
            if event in ("call", "c_call"):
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


def every_crash(work: Callable[[], object], stride: int, check: Callable[[], None]) -> int:
    """Crash at every `stride`-th call until the work gets through; how many crashes there were."""
    crashes = 0
    while not crash_at(1 + crashes * stride, work):
        check()
        crashes += 1
    return crashes
