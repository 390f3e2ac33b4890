"""What a power cut leaves of real files."""

import subprocess
import sys
from pathlib import Path

import pytest

from outcry.storage import Index, Journal
from tests.power.cuts import discard_unflushed, logging_writes, needs_linux
from tests.storage.chain_writer import record_of

RECORD_AND_DIE = """
import os, pathlib, sys
from outcry.storage import Index
from tests.storage.chain_writer import record_of

index = Index.open(pathlib.Path(sys.argv[1]), bytes(32))
for step in sys.argv[2:]:
    if step == "die-in-flush":
        os.fsync = lambda file: os._exit(0)
    else:
        index.record_executed([record_of(int(step))])
        index.history.index()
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
@pytest.mark.long
@pytest.mark.parametrize(
    ("runs", "height"),
    [(["1 2 3"], 3), (["1 2 die-in-flush 3"], 2), (["1 2 die-in-flush 3", ""], 3)],
)
def test_a_block_survives_once_it_is_recorded_or_a_restart_has_found_it(tmp_path, runs, height):
    """From then on, the journal may forget its envelopes."""
    path = tmp_path / "index.db"
    command = [*logging_writes(tmp_path), sys.executable, "-c", RECORD_AND_DIE, path]
    for steps in runs:
        subprocess.run([*command, *steps.split()], check=True, cwd=Path(__file__).parents[2])
    assert (tmp_path / "index.db-history-wal.undo").exists()
    discard_unflushed(tmp_path)
    records = [record_of(one) for one in range(1, height + 1)]
    with Index.open(path, bytes(32)) as index:
        assert index.newest() == records[-1].block
        assert index.trades(0, 1_000)[::-1] == [row for one in records for row in one.trades]
        assert all(index.blocks.get(cid) == data for one in records for cid, data in one.blocks)


@needs_linux
@pytest.mark.long
def test_a_journal_that_stops_flushing_loses_its_votes_from_then_on(tmp_path):
    path = tmp_path / "journal.db"
    command = [*logging_writes(tmp_path), sys.executable, "-c", VOTE_AND_DIE, path]
    subprocess.run(command, check=True)
    discard_unflushed(tmp_path)
    journal = Journal.open(path, bytes(32), bytes(32), once=["vote"])
    votes = journal.read("vote")
    journal.close()
    assert votes == {b"1": b"flushed"}
