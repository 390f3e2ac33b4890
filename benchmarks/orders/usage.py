"""What processes use of the machine: processor time, memory and disk."""

import os
import sqlite3
import time
from collections.abc import Iterable
from contextlib import closing, suppress
from pathlib import Path

import psutil
import trio

from outcry.primitives.runtime.footprint import descendants_bytes
from outcry.storage.history.database import HISTORY_SUFFIX
from outcry.storage.segments.files import SEGMENTS_SUFFIX

CORES = len(os.sched_getaffinity(0))
_PACKAGES = ("outcry.", "benchmarks.")


class TaskTime(trio.abc.Instrument):
    """Counts the processor time of the trio tasks whose functions are in one module."""

    def __init__(self, module: str) -> None:
        self.seconds = self._began_s = 0.0
        self._module = module

    def before_task_step(self, task: trio.lowlevel.Task) -> None:
        if task.name.startswith(self._module):
            self._began_s = time.thread_time()

    def after_task_step(self, task: trio.lowlevel.Task) -> None:
        if task.name.startswith(self._module):
            self.seconds += time.thread_time() - self._began_s


def seconds_by_program(processes: Iterable[psutil.Process]) -> dict[str, float]:
    """Processor seconds so far, by the module that was run; with those of ended children."""
    used: dict[str, float] = {}
    for process in processes:
        with suppress(psutil.Error):
            name = program_of(process.cmdline(), psutil.Process(process.ppid()).cmdline())
            used[name] = used.get(name, 0) + sum(process.cpu_times()[:4])
    return used


def program_of(command: list[str], parents_command: list[str]) -> str:
    """The name of a process: the module of Outcry in its command line."""
    module = next((word for word in command if word.startswith(_PACKAGES)), "other")
    return f"{module} forked" if command == parents_command else module


def memory_mb(pid: int | None) -> float:
    """The resident memory of a process, and what its descendants add to it."""
    process = psutil.Process(pid)
    return float(process.memory_info().rss + descendants_bytes(process)) / (1 << 20)


def stored_bytes(index: Path) -> int:
    """The bytes in use in an index, with its history and segments if its release has any."""
    databases = index, *index.parent.glob(index.name + HISTORY_SUFFIX)
    segments = index.parent.glob(f"{index.name}{SEGMENTS_SUFFIX}/*")
    return sum(map(_used_bytes, databases)) + sum(path.stat().st_size for path in segments)


def _used_bytes(database: Path) -> int:
    """The bytes in use in a database's pages. Its file grows in steps too large for a short run."""
    with closing(sqlite3.connect(f"{database.as_uri()}?mode=ro", uri=True)) as connection:
        return int(connection.execute("SELECT sum(pgsize - unused) FROM dbstat").fetchone()[0])
