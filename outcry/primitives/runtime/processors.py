"""The processors that this program may use."""

import os


def usable_processors() -> int:
    """Their number. Only Linux says which of them a process is limited to."""
    if hasattr(os, "sched_getaffinity"):
        return len(os.sched_getaffinity(0))
    return os.cpu_count() or 1
