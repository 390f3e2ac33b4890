"""Power cuts for real processes: their databases and segments go back to what was last flushed.

Other files are flushed before they get their names, and stay. Torn writes and lost names are left
to the simulated disk.
"""

import struct
import subprocess
import sys
from pathlib import Path

import pytest

HEADER = struct.Struct("qqq")  # of a record: the file's size, and offset and length of old bytes

needs_linux = pytest.mark.skipif(sys.platform != "linux", reason="uses LD_PRELOAD and /proc")


def logging_writes(folder: Path) -> list[str]:
    """The prefix for a command whose writes can be discarded; builds a library in `folder`."""
    source, library = Path(__file__).with_name("undo_log.c"), folder / "undo_log.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, source, "-ldl"], check=True)
    return ["env", f"LD_PRELOAD={library}"]


def discard_unflushed(folder: Path) -> int:
    """Undo the unflushed writes below a folder, whose processes have ended; how many."""
    count = 0
    for log in list(folder.rglob("*.undo")):
        with log.with_suffix("").open("r+b") as file:
            for size, offset, old in reversed(_records(log)):
                file.seek(offset)
                file.write(old)
                file.truncate(size)
                count += 1
        log.unlink()
    return count


def _records(log: Path) -> list[tuple[int, int, bytes]]:
    records = []
    with log.open("rb") as file:
        while len(header := file.read(HEADER.size)) == HEADER.size:
            size, offset, length = HEADER.unpack(header)
            records.append((size, offset, file.read(length)))
    return records
