"""Runs a node whose clock is ahead by the seconds in a file, which a test can change at any time.

python shifted_node.py FILE python -m outcry.node CONFIG
"""

import mmap
import runpy
import sys
import time

if __name__ == "__main__":
    _, path, _, _, *sys.argv = sys.argv
    with open(path, "r+b") as file:
        ahead_s, real_ns = memoryview(mmap.mmap(file.fileno(), 0)).cast("q"), time.time_ns
    time.time_ns = lambda: real_ns() + ahead_s[0] * 10**9
    runpy.run_module(sys.argv[0], run_name="__main__", alter_sys=True)
