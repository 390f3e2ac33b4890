"""Tunes Python's garbage collector for phases that create many objects and little garbage."""

import gc
from collections.abc import Iterator
from contextlib import contextmanager

THRESHOLD_OBJECTS = 50_000  # new objects between two collections; Python's own number is 700


def collect_rarely() -> None:
    """Make collections rare in this process.

    A program calls this before its imports, which otherwise spend a quarter of their time there.
    """
    gc.set_threshold(THRESHOLD_OBJECTS)


@contextmanager
def quiet_collector() -> Iterator[None]:
    """Let nobody look for garbage for a while."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()
