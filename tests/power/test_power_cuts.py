"""What a power cut leaves of real files."""

import subprocess
import sys

import pytest

from outcry.storage import Index
from tests.power.cuts import discard_unflushed, logging_writes, needs_linux

RECORD_AND_DIE = """
import os, pathlib, sys
from outcry.storage import BlockRow, ChainRecord, Index

index = Index.open(pathlib.Path(sys.argv[1]), bytes(32))
for height in map(int, sys.argv[2:]):
    name = height.to_bytes(32)
    index.record_executed([ChainRecord(BlockRow(height, b"b" + name, b"c" + name, height, name))])
os._exit(0)
"""


@needs_linux
@pytest.mark.parametrize(("is_restarted", "height"), [(False, 1), (True, 3)])
def test_unflushed_blocks_are_lost_unless_a_restart_has_found_them(tmp_path, is_restarted, height):
    """After a restart, the journal forgets the envelopes of all blocks that the index has."""
    path = tmp_path / "index.db"
    command = [*logging_writes(tmp_path), sys.executable, "-c", RECORD_AND_DIE, path]
    subprocess.run([*command, "1", "2", "3"], check=True)
    if is_restarted:
        subprocess.run(command, check=True)
    discard_unflushed(tmp_path)
    index = Index.open(path, bytes(32))
    newest = index.newest()
    index.close()
    assert newest.height == height
