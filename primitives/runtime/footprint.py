"""The memory of a process together with its descendants."""

from contextlib import suppress

import psutil


def descendants_bytes(process: psutil.Process) -> int:
    """What the descendants of a process add to its resident memory; takes milliseconds.

    Only their private pages count: they share libraries with it, and a forked one much more.
    """
    total = 0
    for child in process.children(recursive=True):
        with suppress(psutil.Error):  # it has ended meanwhile
            total += child.memory_full_info().uss
    return total
