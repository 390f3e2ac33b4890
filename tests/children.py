"""Finds the worker processes that the test's own process has started."""

from contextlib import suppress

import psutil


def children_running(module):
    """The child processes that run `module`, without those that have ended."""
    found = []
    for child in psutil.Process().children():
        with suppress(psutil.NoSuchProcess):  # which a zombie raises, too
            if module in child.cmdline():
                found.append(child)
    return found
