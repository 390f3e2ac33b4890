"""The examples run as they are printed, and import nothing of ours but `outcry`."""

import ast
import os
import runpy
import signal
import subprocess
import sys
from pathlib import Path

import pytest
import trio

import outcry
from outcry import client
from outcry.client import Trader, Wallet
from tests.client.single_node import ROOT, SingleNode
from tests.released.examples import TODAY, each_edition

EXAMPLES = sorted((ROOT / "docs" / "examples").glob("*.py"))
OURS = {path.parent.name for path in ROOT.glob("*/__init__.py")}
STEP_TIMEOUT_S = 60
LINES_MAX = 20
# Released examples let trio raise KeyboardInterrupt inside libraries, which fails now and then.
WITH_SAFE_CTRL_C = """
import functools, runpy, sys, trio
trio.run = functools.partial(trio.run, restrict_keyboard_interrupt_to_checkpoints=True)
runpy.run_path(sys.argv.pop(1), run_name="__main__")
"""


@pytest.mark.parametrize("path", EXAMPLES, ids=lambda path: path.stem)
def test_an_example_imports_nothing_of_ours_but_outcry(path: Path) -> None:
    imported = set()
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.Import):
            imported |= {alias.name.split(".")[0] for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            imported.add(str(node.module).split(".")[0])
    assert imported & OURS == {"outcry"}


def test_the_package_for_traders_shows_all_of_the_sdk() -> None:
    shown = {name for name in vars(client) if name[0].isupper()}
    assert shown <= set(dir(outcry))
    assert outcry.Trader is client.Trader


def run(example: Path, *words: str, **environment: str) -> str:
    done = subprocess.run(
        [sys.executable, str(example), *words],
        cwd=ROOT,
        env={**os.environ, "PYTHONPATH": str(ROOT), **environment},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=STEP_TIMEOUT_S,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def begin(example: Path, *words: str, **environment: str) -> subprocess.Popen[str]:
    """An example that goes on until it is stopped."""
    launcher = [] if example.parent == TODAY else ["-c", WITH_SAFE_CTRL_C]
    return subprocess.Popen(
        [sys.executable, "-u", *launcher, str(example), *words],
        cwd=ROOT,
        env={**os.environ, "PYTHONPATH": str(ROOT), **environment},
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    )


def end(example: subprocess.Popen[str]) -> None:
    """Ctrl-C ends it like everything else, without a traceback."""
    example.send_signal(signal.SIGINT)
    example.communicate(timeout=STEP_TIMEOUT_S)
    assert example.returncode == 0


@each_edition("first_trade.py")
@pytest.mark.process
def test_the_first_trade_is_made(network: SingleNode, examples: Path) -> None:
    wallet = Wallet.from_hex(Wallet.create().evm.secret.hex())
    network.bank.fund(wallet, 10**9)
    secret = wallet.evm.secret.hex()
    order = ("BTC-USD", "0.01", "30000")
    told = run(examples / "first_trade.py", network.url, network.bank.url, secret, *order)
    trio.run(clear, network, wallet)
    assert "open, 0 lots filled" in told
    assert "USD: 700 free" in told


async def clear(network: SingleNode, wallet: Wallet) -> None:
    """Leave no order behind for other tests to meet."""
    async with Trader.connect(network.url, wallet) as trader:
        await trader.wait_executed((await trader.cancel_all()).id)
        assert await trader.orders() == []


async def prepare(network: SingleNode, wallet: Wallet) -> None:
    """Money, an authorised key, and something to listen to."""
    async with Trader.connect(network.url, wallet, evm=network.bank.url) as trader:
        for token, amount in (("USD", "100000"), ("BTC", "10")):
            await trader.wait_credited(await trader.deposit(token, amount))
        await trader.wait_executed((await trader.authorize()).id)
        await trader.say("BTC-USD", "quoting now")


def first_line(process: subprocess.Popen[str], wanted: str) -> str:
    """The first of the next lines that holds `wanted`; books without quotes come before."""
    assert process.stdout is not None
    for _ in range(LINES_MAX):
        line = process.stdout.readline()
        if wanted in line:
            return line
    raise AssertionError(f"no line with {wanted!r}")


@each_edition("watch.py", "market_maker.py")
@pytest.mark.process
def test_the_market_is_made_and_watched(
    network: SingleNode, tmp_path: Path, examples: Path
) -> None:
    wallet, path = Wallet.create(), tmp_path / "maker.json"
    wallet.save(path, "secret", light=True)
    network.bank.fund(wallet, 10**10)
    trio.run(prepare, network, wallet)
    watching = begin(examples / "watch.py", network.url, "BTC-USD")
    assert "quoting now" in first_line(watching, "quoting now")
    words = [network.url, str(path), "BTC-USD", "70000", "0.05"]
    assert run(examples / "market_maker.py", *words, OUTCRY_PASSPHRASE="secret") == ""
    seen = first_line(watching, "69990")
    end(watching)
    assert seen.startswith("BTC-USD: 69990 / 70010")


@pytest.mark.parametrize(
    ("numbers", "sentence"),
    [
        (["cheap"], "'cheap' is not a price"),
        (["nan"], "'nan' is not a price"),
        (["0"], "'0' is not a price"),
        (["1", "soon"], "'soon' is not a number of minutes"),
        (["1", "1", "1"], "Quote both sides"),
        (["1"], "set OUTCRY_PASSPHRASE"),
    ],
)
def test_the_market_maker_explains_a_wrong_start(
    monkeypatch: pytest.MonkeyPatch, numbers: list[str], sentence: str
) -> None:
    monkeypatch.delenv("OUTCRY_PASSPHRASE", raising=False)
    monkeypatch.setattr(sys, "argv", ["", "no node", "no wallet", "BTC-USD", *numbers])
    with pytest.raises(SystemExit, match=sentence):
        runpy.run_path(str(TODAY / "market_maker.py"), run_name="__main__")
