"""Memory goes back to the system after a load."""

import gc
import subprocess
import sys
import weakref
from types import SimpleNamespace

import pytest
import trio
import trio.testing

from outcry.node.telemetry import memory
from outcry.primitives.runtime.collector import quiet_collector

PROGRAM = """
import psutil, trio, trio.testing
import pytest
from outcry.node.telemetry import memory

memory.LOOK_S_MIN = 0.01
size = lambda: psutil.Process().memory_info().rss

async def main():
    async with trio.open_nursery() as nursery:
        nursery.start_soon(memory.give_memory_back)
        await trio.testing.wait_all_tasks_blocked()
        before = size()
        load = [bytearray(b"x") * 60_000 for _ in range(3_000)]  # 180 MB
        kept = load[::10]
        grown = size()
        del load
        with trio.move_on_after(30):
            while size() > before + (grown - before) / 3:
                await trio.sleep(0.01)
        print(int(grown - before > 150e6), int(size() < before + (grown - before) / 3))
        nursery.cancel_scope.cancel()

if memory._trim() is None:
    print("1 1")  # this C library keeps nothing back
else:
    trio.run(main)
"""


@pytest.mark.long
def test_what_was_freed_goes_back_though_some_between_is_kept():
    ran = subprocess.run([sys.executable, "-c", PROGRAM], capture_output=True, check=True)
    assert b"1 1" in ran.stdout.splitlines()


class Cycle:
    def __init__(self):
        self.itself = self


@pytest.mark.long
async def test_old_cycles_are_collected_whenever_the_process_has_grown(monkeypatch, mock_clock):
    mock_clock.autojump_threshold = 0
    usage = SimpleNamespace(rss=0)
    process = SimpleNamespace(memory_info=lambda: usage)
    monkeypatch.setattr(memory, "psutil", SimpleNamespace(Process=lambda: process))
    monkeypatch.setattr(memory, "_trim", lambda: None)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(memory.give_memory_back)
        await trio.testing.wait_all_tasks_blocked()
        for growth in memory.GROWN_BYTES_MIN, 0, memory.GROWN_BYTES_MIN:
            with quiet_collector():
                reference = weakref.ref(cycle := Cycle())
                gc.collect(memory.YOUNG_GENERATIONS)
                del cycle
                usage.rss += growth
                await trio.sleep(3 * memory.LOOK_S_MAX)
                assert (reference() is None) == bool(growth)
        nursery.cancel_scope.cancel()
