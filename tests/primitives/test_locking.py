"""A lock excludes other processes, those of earlier releases too, and ends with its holder."""

import fcntl
import os
import subprocess
import sys

import pytest

from outcry.primitives.runtime.locking import FileLock
from outcry.storage.faults import JournalInUse

LOCKING = """
import os, sys
from pathlib import Path
from outcry.primitives.runtime.locking import FileLock
lock = FileLock(Path(sys.argv[1]), lambda *_: SystemExit("in use"))
"""


def run(program, path):
    command = [sys.executable, "-c", program, str(path), LOCKING]
    return subprocess.run(command, capture_output=True, text=True, timeout=60)


def test_a_lock_and_the_flock_of_earlier_releases_exclude_each_other(tmp_path):
    lock = FileLock(tmp_path / "journal", JournalInUse)
    with (tmp_path / "journal.lock").open("r+") as earlier:
        with pytest.raises(BlockingIOError):
            fcntl.flock(earlier, fcntl.LOCK_EX | fcntl.LOCK_NB)
        lock.release()
        fcntl.flock(earlier, fcntl.LOCK_EX | fcntl.LOCK_NB)
        with pytest.raises(JournalInUse, match=str(os.getpid())):
            FileLock(tmp_path / "journal", JournalInUse)


@pytest.mark.process
def test_a_program_that_replaces_the_holder_can_take_the_lock(tmp_path):
    replacing = "os.execv(sys.executable, [sys.executable, '-c', sys.argv[2], sys.argv[1]])"
    done = run(LOCKING + replacing, tmp_path / "journal")
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.process
def test_a_forked_child_does_not_release_the_lock_of_its_parent(tmp_path):
    forking = "if os.fork() == 0:\n    lock.release()\n    sys.exit()\nos.wait()\nexec(sys.argv[2])"
    assert run(LOCKING + forking, tmp_path / "journal").stderr == "in use\n"
