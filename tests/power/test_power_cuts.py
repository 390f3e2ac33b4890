"""What a power cut leaves of real files."""

import subprocess
import sys

import pytest

from outcry.consensus.sequencer import BATCH_ITEMS_MAX
from outcry.node.orders.mempool import EXECUTED_HEIGHTS_MAX, EXECUTED_ITEMS_MAX
from outcry.storage import Index, Journal
from outcry.storage.index import UNFLUSHED_BLOCKS_MAX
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
VOTE_AND_DIE = """
import os, pathlib, sys
from outcry.storage import Journal

journal = Journal.open(pathlib.Path(sys.argv[1]), bytes(32), bytes(32), once=["vote"])
journal.write([("vote", b"1", b"flushed")])
journal._writer._connection.pragma("synchronous", "OFF")
journal.write([("vote", b"2", b"not flushed")])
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


@needs_linux
def test_a_journal_that_stops_flushing_loses_its_votes_from_then_on(tmp_path):
    path = tmp_path / "journal.db"
    command = [*logging_writes(tmp_path), sys.executable, "-c", VOTE_AND_DIE, path]
    subprocess.run(command, check=True)
    discard_unflushed(tmp_path)
    journal = Journal.open(path, bytes(32), bytes(32), once=["vote"])
    votes = journal.read("vote")
    journal.close()
    assert votes == {b"1": b"flushed"}


def test_the_journal_keeps_the_envelopes_of_all_unflushed_blocks():
    assert UNFLUSHED_BLOCKS_MAX <= EXECUTED_HEIGHTS_MAX
    assert UNFLUSHED_BLOCKS_MAX * BATCH_ITEMS_MAX <= EXECUTED_ITEMS_MAX
