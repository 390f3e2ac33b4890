"""`outcry solver` and `outcry crosschain watch`."""

import json
import subprocess
import sys
from contextlib import AsyncExitStack

import pytest
import trio

from outcry.client import Trader
from outcry.features.crosschain.client.chains.settings import write_chains
from tests.features.crosschain.solver.scene import Scene

pytestmark = pytest.mark.long


@pytest.fixture
def wallet(outcry, node, base, tmp_path, monkeypatch):
    """The commands' wallet, with money on Outcry and a listed chain."""
    wallet = node.wallet(XOM=2_000, USD=10_000)
    wallet.save(tmp_path / "outcry-wallet.json", "secret", light=True)
    write_chains(tmp_path / "chains.toml", [base.settings])
    monkeypatch.setenv("OUTCRY_NODE", node.url)
    assert outcry("wallet", "authorize").code == 0
    return wallet


@pytest.fixture
def terms(outcry, wallet, node, base, tmp_path):
    """Those of an open withdrawal, with the wallet as its solver."""

    async def begin():
        async with (
            Trader.connect(node.url, wallet) as solver,
            Trader.connect(node.url, node.wallet(USD=100)) as trader,
            AsyncExitStack() as stack,
        ):
            await trader.confirm(await trader.authorize())
            scene = Scene(node, base, solver, tmp_path, stack)
            await scene.start()
            return (await scene.begin(trader))[0].terms

    assert outcry("solver", "bond", "1000").code == 0
    return trio.run(begin)


@pytest.mark.usefixtures("wallet")
def test_without_a_bond_it_names_the_next_step(outcry):
    assert "outcry solver bond 1000" in outcry("solver", "run").err
    assert "E037" in outcry("solver", "bond", "999").err


@pytest.mark.usefixtures("terms")
def test_the_status_has_bond_stock_and_open_swaps(outcry):
    found = json.loads(outcry("solver", "status", "--json").out)
    assert (found["bond"], found["bound"], len(found["open"])) == ("1000 XOM", "2 XOM", 1)
    assert found["pairs"][1]["quotes"] == ["deposit", "withdrawal"]
    assert "outcry withdraw 4800 USD --to-chain base" in outcry("solver", "status").out


def test_an_address_is_watched_without_its_key(outcry, terms, node):
    watch = "crosschain", "watch", f"0x{terms.trader.hex()}", "--once"
    assert outcry(*watch).out == ""
    node.advance(420, step=60)
    assert "without paying" in json.loads(outcry(*watch, "--wallet", "none", "--json").out)["text"]
    assert outcry(*watch, "--message").code == 0


@pytest.mark.long
@pytest.mark.process
@pytest.mark.usefixtures("terms")
def test_on_sigterm_it_withdraws_its_quotes_and_says_what_is_open():
    command = [sys.executable, "-m", "outcry.cli.main", "solver", "run", "--json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        try:
            assert any(json.loads(line)["event"] == "quotes" for line in process.stdout)
        finally:
            process.terminate()
        *_, last = map(json.loads, process.stdout)
    assert "are withdrawn" in last["text"]
    assert len(last["open"]) == 1
