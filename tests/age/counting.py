"""Counts the work of one trio task, of the tasks that it starts, and of their threads.

Other tasks do not count, so a running node's background work changes no result.
"""

import sys
from collections import Counter
from contextlib import contextmanager
from contextvars import ContextVar

import apsw
import trio

from outcry.storage import medium

_counts = ContextVar("counts", default=None)


def add(name, amount=1):
    if (counts := _counts.get()) is not None:
        counts[name] += amount


@contextmanager
def counting():
    """Yield the counts of the work in this block. Call `install` first."""
    token = _counts.set(Counter())
    try:
        with _traced():
            yield _counts.get()
    finally:
        _counts.reset(token)


def install(patch):
    """Prepare threads, segments, and the databases that are opened from now on."""
    run_sync = trio.to_thread.run_sync

    def run_traced(work, *arguments, **options):
        traced = work if _counts.get() is None else _traced()(work)
        return run_sync(traced, *arguments, **options)

    def count_steps(connection):
        connection.set_progress_handler(lambda: add("SQL steps") or False, 1, id=_counts)

    patch.setattr(trio.to_thread, "run_sync", run_traced)
    patch.setattr(apsw, "connection_hooks", [count_steps])
    count_calls(patch, medium._OpenFile, "read", "bytes read", lambda _file, _at, size: size)


def count_calls(patch, owner, method, name, amount=lambda *_: 1):
    """Add the `amount` for its positional arguments to a count whenever a method is called."""
    original = getattr(owner, method)

    def counted(*arguments, **options):
        add(name, amount(*arguments))
        return original(*arguments, **options)

    patch.setattr(owner, method, counted)


@contextmanager
def _traced():
    trace, profile = sys.gettrace(), sys.getprofile()
    sys.settrace(_on_frame)
    sys.setprofile(_on_call)
    try:
        yield
    finally:
        sys.settrace(trace)
        sys.setprofile(profile)


def _on_frame(frame, _event, _argument):
    is_ours = frame.f_globals.get("__name__", "").startswith("outcry.")
    is_deadline = frame.f_code.co_qualname.startswith("ReaderPool.reading.<locals>")
    return _on_line if is_ours and not is_deadline else None


def _on_line(_frame, event, _argument):
    add("lines", event == "line")
    return _on_line


def _on_call(frame, event, function):
    is_digest = event == "c_call" and function.__name__ == "digest"
    if is_digest and frame.f_globals.get("__name__", "").startswith("outcry."):
        add("hashes")
