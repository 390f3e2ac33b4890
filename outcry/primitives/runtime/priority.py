"""The scheduling priority of a process that works in the background."""

import os
from contextlib import suppress


def lower_priority(niceness: int) -> None:
    """Let other processes go first, unless a sandbox forbids it: the work matters more."""
    with suppress(PermissionError):
        os.nice(niceness)
