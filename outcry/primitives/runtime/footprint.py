"""The descendants of a process, and the memory that they add to it."""

from contextlib import suppress

import psutil


def family(pid: int | None) -> list[psutil.Process]:
    """A process and all its descendants."""
    process = psutil.Process(pid)
    return [process, *process.children(recursive=True)]


def descendants_bytes(process: psutil.Process) -> int:
    """What the descendants of a process add to its resident memory; takes milliseconds.

    Only their private pages count: they share libraries with it, and a forked one much more.
    """
    total = 0
    for child in process.children(recursive=True):
        with suppress(psutil.Error):  # it has ended meanwhile
            total += child.memory_full_info().uss
    return total
