"""Deposits and withdrawals pay once, whatever becomes of their records beside the wallet."""

import signal
import subprocess
import sys
from pathlib import Path

import pytest

from benchmarks.support.releases import UnknownRevision, check_out
from outcry.client.pending import PendingTransactions
from tests.client.single_node import local_network
from tests.sizes import sample
from tests.wallet_records import damaged, full_disk

FOLDER = Path("owner.json.under-way")
KILLED_BEFORE_THE_END = """
import os, signal
from outcry.cli.main import main
from outcry.client.pending import Notes

def die(notes, note, end=Notes.end):
    if "deposit" in note.wanted or "withdraw" in note.wanted:
        os.kill(os.getpid(), signal.SIGKILL)
    end(notes, note)

Notes.end = die
main()
"""

PAYMENTS = [
    pytest.param(["withdraw", "20", "USD"], "80", id="withdraw"),
    pytest.param(["wallet", "deposit", "20", "USD"], "120", id="deposit"),
]


@pytest.fixture(scope="module")
def network(tmp_path_factory):
    """It has the second vault, because release 0.3.0 knows no later one."""
    with local_network(tmp_path_factory.mktemp("network"), vault=2, realtime=False) as running:
        yield running


@pytest.fixture
def free(trade, make_wallet, monkeypatch):
    """Return the free dollars of the commands' wallet, which begins with 100."""
    monkeypatch.setenv("OUTCRY_WALLET", str(Path(make_wallet("owner")).absolute()))
    trade("wallet", "deposit", "100", "USD")
    return lambda: trade("wallet", "balance", "--json")["tokens"][0]["free"]


@pytest.mark.parametrize(("words", "after"), PAYMENTS)
@pytest.mark.long
def test_an_unusable_record_stops_the_command(trade, free, monkeypatch, words, after):
    def interrupt(pending, record, end=PendingTransactions.end):
        if words[-3] in record.wanted:
            raise KeyboardInterrupt
        end(pending, record)

    with full_disk(FOLDER):
        assert "E571" in trade(*words, code=1).err
    assert free() == "100"
    with monkeypatch.context() as patch:
        patch.setattr(PendingTransactions, "end", interrupt)
        trade(*words, code=130)
    with damaged(FOLDER):
        assert "--allow-unrecorded" in trade(*words, code=1).err
    with full_disk(FOLDER):
        assert trade(*words, "--json")["begun_ms"]
    assert free() == after


@pytest.mark.parametrize(("words", "after"), sample(PAYMENTS, 1))
@pytest.mark.long
def test_the_option_sends_one_command_without_a_record(trade, free, words, after):
    FOLDER.write_text("a file in place of the folder")
    assert "may pay twice" in trade("--allow-unrecorded", *words).err
    assert "E571" in trade(*words, code=1).err
    assert free() == after


@pytest.mark.parametrize(("words", "after"), sample(PAYMENTS, 1))
@pytest.mark.process
def test_a_command_that_was_killed_in_release_0_3_0_is_continued(trade, free, words, after):
    try:
        release = check_out("1b100bd")
    except UnknownRevision as error:
        pytest.skip(str(error))
    *name, amount, token = words  # that release takes the token first
    command = [*release.prefix, sys.executable, "-c", KILLED_BEFORE_THE_END, *name, token, amount]
    assert subprocess.run(command, check=False, timeout=300).returncode == -signal.SIGKILL
    assert trade(*words, "--json")["begun_ms"]
    assert free() == after
