"""One command upgrades the network of 0.4.0, which has other chains and a proven market."""

import subprocess
import sys
from pathlib import Path

import pytest
import trio

from tests.released.checks import check_goes_on, trade_in_the_proven_market
from tests.released.stored_network import unpack

pytestmark = pytest.mark.cluster

ROOT = Path(__file__).resolve().parents[2]
START_TIMEOUT_S = 900  # it includes the epochs of an upgrade


def outcry(*words: str | Path) -> None:
    """Run a command, which has to succeed."""
    command = [sys.executable, "-m", "outcry.cli.main", *words]
    done = subprocess.run(
        command, cwd=ROOT, capture_output=True, text=True, timeout=START_TIMEOUT_S, check=False
    )
    assert done.returncode == 0, done.stderr


@pytest.fixture(scope="module")
def stored(tmp_path_factory):
    stored = unpack("311628b", tmp_path_factory.mktemp("stored"))
    try:
        outcry("devnet", "up", "--dir", stored.layout.root, "--detach", "--proven")
        yield stored
    finally:
        outcry("devnet", "down", "--dir", stored.layout.root)


def test_it_answers_as_stored_and_its_people_trade_and_withdraw(stored):
    check_goes_on(stored)


def test_its_proven_market_goes_on(stored):
    trio.run(trade_in_the_proven_market, stored)
