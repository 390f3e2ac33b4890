"""The first trade, typed as the README and docs/trading/first-trade.md have it."""

import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
README = (ROOT / "README.md").read_text()
PAGE = (ROOT / "docs" / "trading" / "first-trade.md").read_text()
TRADE_S_MAX = 120


def block(page: str, first: str, language: str = "") -> str:
    """The block of a page in which the words `first` come first."""
    blocks = re.findall(r"^```(\w*)\n(.*?)^```$", page, re.MULTILINE | re.DOTALL)
    return next(text for kind, text in blocks if kind == language and first in text)


@pytest.fixture
def terminal(outcry_cluster, tmp_path):
    """Runs what one terminal is told, until the first command fails; gives what it printed."""
    bin_folder = Path(sys.executable).parent

    def run(typed: str) -> str:
        place = f"--dir {shlex.quote(str(outcry_cluster.layout.root))}"
        typed = re.sub(r"(outcry devnet env \w+)", rf"\1 {place}", typed)
        ended = subprocess.run(
            ["bash", "-euc", typed],
            cwd=tmp_path,
            env={**os.environ, "PATH": f"{bin_folder}:{os.environ['PATH']}"},
            capture_output=True,
            text=True,
            timeout=TRADE_S_MAX,
            check=False,
        )
        assert ended.returncode == 0, ended.stdout + ended.stderr
        return ended.stdout

    yield run
    for name in ("alice", "bob"):  # others share the market
        run(f'eval "$(outcry devnet env {name})"; outcry order cancel-all')


@pytest.mark.cluster
def test_a_new_user_trades_on_the_first_screen(terminal):
    terminal(block(PAGE, "env bob"))
    told = terminal(block(README, "env alice").replace('export PATH="$PWD/.venv/bin:$PATH"', ""))
    assert "buy 5 XOM-USD at market, 5 filled" in told
    assert "paid in 0x" in told


@pytest.mark.cluster
def test_the_same_trade_from_python(terminal):
    script = shlex.quote(block(PAGE, "from outcry", "python"))
    terminal(block(PAGE, "env bob"))
    assert "XOM " in terminal(f'eval "$(outcry devnet env alice)"; python -c {script}')


@pytest.mark.cluster
def test_the_same_terminal_reads_the_vault_without_a_node(terminal):
    told = terminal('eval "$(outcry devnet env alice)"; unset OUTCRY_NODE; outcry exit --json')
    assert json.loads(told)["stopped"] is False


@pytest.mark.cluster
def test_an_account_without_play_money_is_not_offered(terminal):
    told = terminal("(outcry devnet env zoe 2>&1 || echo ended with $?)")
    assert "alice, bob" in " ".join(told.split())
    assert "ended with 2" in told
