"""The first trade, typed as the README and docs/trading/first-trade.md have it."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from outcry.client import Wallet
from outcry.client.synchronous import Trader, Viewer
from outcry.devnet.steering import steer
from tests.devnet.conftest import ON_SMALL_CLUSTER
from tests.devnet.scenarios import says
from tests.waiting import wait_until

pytestmark = ON_SMALL_CLUSTER

ROOT = Path(__file__).resolve().parents[3]
README = (ROOT / "README.md").read_text()
PAGE = (ROOT / "docs" / "trading" / "first-trade.md").read_text()
TRADE_S_MAX = 120
XOM, PRICE = "XOM-PERP", "1.01"


def block(page: str, first: str, language: str = "") -> str:
    """The block of a page in which the words `first` come first."""
    blocks = re.findall(r"^```(\w*)\n(.*?)^```$", page, re.MULTILINE | re.DOTALL)
    return next(text for kind, text in blocks if kind == language and first in text)


@pytest.fixture
def terminal(small_cluster, tmp_path):
    """Runs what one terminal is told, until the first command fails; gives what it printed."""
    bin_folder = Path(sys.executable).parent

    def run(typed: str) -> str:
        place = f"--dir {shlex.quote(str(small_cluster.layout.root))}"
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

    return run


@pytest.fixture
def _steady_price(small_cluster):
    """A market order pays at most 5% more than the index, which must not walk below 1 USD."""
    steer(small_cluster.layout, {XOM: PRICE})
    with Viewer.connect(small_cluster.node("v0").api) as viewer:
        wait_until(viewer.perpetuals)  # the first block opens these markets
        wait_until(lambda: viewer.perpetuals.market(XOM).index == viewer.grid(XOM).price(PRICE))
    yield
    steer(small_cluster.layout, {XOM: None})


@pytest.mark.usefixtures("_steady_price")
def test_a_new_user_trades_by_command_and_from_python(terminal, small_cluster):
    terminal(block(PAGE, "env bob"))
    told = terminal(block(README, "env alice").replace('export PATH="$PWD/.venv/bin:$PATH"', ""))
    assert "buy 5 XOM-USD at market, 5 filled" in told
    assert "paid in 0x" in told

    bobs_wallet = Wallet.from_hex(small_cluster.state.traders[1].evm_secret)
    with Trader.connect(small_cluster.node("v0").api, bobs_wallet) as bob:
        bob.confirm(bob.authorize())
        bob.confirm(bob.sell("XOM-USD", "5", "1.05"))
        script = shlex.quote(block(PAGE, "from outcry", "python"))
        assert "XOM " in terminal(f'eval "$(outcry devnet env alice)"; python -c {script}')
        bob.confirm(bob.cancel_all())  # others share the market


async def test_an_account_without_play_money_is_not_offered(small_cluster):
    told = await says(small_cluster, "env", "zoe", code=2)
    assert "alice, bob" in " ".join(told.split())
