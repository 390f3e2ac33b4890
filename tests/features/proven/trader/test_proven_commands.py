"""`outcry proven`, and what other commands say of the proven ledger."""

import json
from decimal import Decimal

import pytest

from outcry.devnet.outside.chain import DevChain
from outcry.features.proven.types.terms import WAITING_S_MAX
from outcry.features.states.types.blocks import AGE_S_MAX
from outcry.settlement.evm import local_chain
from tests.features.proven.nodes import proven_copy
from tests.features.proven.trader import dying
from tests.waiting import wait_until

pytestmark = [pytest.mark.process, pytest.mark.usefixtures("_verified_once")]

BOB = "--wallet bob.json"


@pytest.fixture
def run(outcry):
    """Run a line, and return its JSON or all its output."""

    def run_line(line, code=0):
        done = outcry(*line.split())
        assert done.code == code, done.err + done.out
        if line.startswith("export"):
            return [json.loads(row) for row in done.out.splitlines()]
        return json.loads(done.out) if "--json" in line else done.err + done.out

    return run_line


def join(node, run, monkeypatch):
    """The default wallet has 100 USD in the signed ledger, and 500 on the chain; bob has XOM."""
    monkeypatch.setenv("OUTCRY_NODE", node.url)
    monkeypatch.setenv("OUTCRY_EVM", node.evm)
    for file, token in ("outcry-wallet.json", "USD"), ("bob.json", "XOM"):
        wallet = node.wallet(USD=100)
        node.mint(wallet.address, **{token: 500})
        wallet.save(file, "secret", light=True)
        run(f"wallet authorize --wallet {file}")


def dollars(run):
    """In the signed ledger, on the chain, and in the proven ledger."""
    shown = run("wallet balance --json")
    (own,) = (row for row in shown["tokens"] if row["token"] == "USD")
    (proven,) = (row for row in shown["elsewhere"][0]["proven"] if row["token"] == "USD")
    return Decimal(own["free"]), Decimal(own["chain"]), Decimal(proven["free"])


def interrupt():
    raise KeyboardInterrupt


def test_a_trader_moves_once_despite_crashes_trades_and_leaves_without_nodes(
    proven_template, tmp_path, run, outcry, monkeypatch
):
    def crashes(words):
        with monkeypatch.context() as patch:
            dying.arm(patch.setattr, interrupt)
            done = outcry(*words)
        assert done.code in (0, 130), done.err
        return done.code

    def move(line):
        count = next(count for count in range(20) if not crashes(f"proven move {line}".split()))
        assert count >= 4
        dying.PASSED.unlink()

    with proven_copy(proven_template, tmp_path / "node") as node:
        join(node, run, monkeypatch)
        assert "E105" in run("proven move 101 USD", 1)
        move("30 USD")
        signed, wallet, proven = dollars(run)
        assert (round(signed), round(wallet), proven) == (70, 500, 30)
        run(f"proven deposit 10 XOM {BOB}")
        run(f"proven order XOM-USD sell all 1.05 {BOB}")
        (order,) = run("proven order XOM-USD buy 2 1.1 --lifetime ioc --until final --json")[
            "orders"
        ]
        assert (order["filled"], order["state"]) == ("2", "final")
        move("10 USD --to signed")
        assert dollars(run) == (signed + 10, wallet, Decimal("17.89"))
        assert "safe even if all do" in run("wallet balance")
        assert "no final withdrawal" in run("proven claim")
        rows = [row for row in run("export --json") if row["account"] == "proven"]
        assert [(row["type"], row["received"], row["sent"], row["fee"]) for row in rows] == [
            ("withdrawal", "", "10.01", "0.01"),
            ("trade", "2", "2.1", "0.004"),
            ("deposit", "30", "", ""),
        ]
        vault = run("status").partition("vault")[2].split()[0]
    with local_chain(node.layout.evm) as evm, DevChain(evm) as chain:
        monkeypatch.setenv("OUTCRY_EVM", evm)
        assert "add --force" in run(f"exit --vault {vault} --evm {evm} --dry-run")
        assert "wait up to" in run("state exit", 3)
        chain.keep_ahead(2 * 86_400)
        left = run(f"exit --vault {vault} --evm {evm}")
    assert all(text in left for text in ("17.89", "1.996", "nothing is left"))


def test_all_stays_the_same_amount_when_an_interrupted_move_is_repeated(
    proven_template, tmp_path, run, outcry, monkeypatch
):
    with proven_copy(proven_template, tmp_path / "node", settings="[proven]\nprovers = 0") as node:
        join(node, run, monkeypatch)
        assert run("proven deposit all USD --json")["amount"] == "500"
        run("proven withdraw all USD")
        assert "no USD" in run("proven withdraw all USD", 1)
        with monkeypatch.context() as patch:
            dying.arm(patch.setattr, interrupt)
            codes = (outcry("proven", "move", "all", "USD").code for _ in range(20))
            assert next(code for code in codes if code != 130) == 0
        signed, _, proven = dollars(run)
        assert (signed, round(proven)) == (0, 100)


def test_refusals_name_a_step_that_fits_the_proven_ledger(
    proven_template, tmp_path, run, monkeypatch
):
    with proven_copy(proven_template, tmp_path / "node", settings="[proven]\nprovers = 0") as node:
        join(node, run, monkeypatch)
        run("proven deposit 50 USD")
        assert "50 USD are free\n  next: deposit" in run("proven order XOM-USD buy 60 1", 1)
        assert "outcry proven deposit" in run(f"proven transfer 3 USD --to 0x{'12' * 20}", 1)
        assert "--operator" not in run("state balance")
        run("withdraw all USD")
        assert "signed ledger" in run("proven order XOM-USD buy 1 1", 1)
    assert "outcry state exit" in run("proven balance", 3)


def test_a_trader_learns_that_markets_wait_and_which_trades_are_void(
    proven_template, tmp_path, run, monkeypatch
):
    with proven_copy(proven_template, tmp_path / "node", settings="[proven]\nprovers = 0") as node:
        join(node, run, monkeypatch)
        run("proven deposit 50 USD")
        run(f"proven deposit 10 XOM {BOB}")
        run(f"proven order XOM-USD sell 5 1.05 --lifetime post-only {BOB}")
        run("proven order XOM-USD buy 2 1.05")
        run("proven transfer 3 USD --to 2")
        with monkeypatch.context() as patch:
            dying.arm(patch.setattr, lambda: "the end" in dying.PASSED.read_text() and interrupt())
            run("proven withdraw 4 USD", 130)
        assert run("proven book XOM-USD --json")["asks"] == [["1.05", "3"]]

        node.advance(WAITING_S_MAX + 100, step=900)
        for line in "status", "market list", "proven status":
            assert "WAIT, because a block" in run(line)
        assert "E788" in run("proven order XOM-USD buy 1 1", 1)
        run(f"proven cancel 1 {BOB}")

        node.advance(AGE_S_MAX - WAITING_S_MAX + 300, step=900)
        wait_until(lambda: "void" in run("proven trades XOM-USD"))
        told = run("wallet balance")
        assert "void: trade 1 of order 1: buy 2 XOM at 1.05 USD" in told
        assert "void: transfer of 3 USD to account 2" in told
        assert "void" not in run("proven balance")
        assert "withdrawal of 4 USD" in run("proven history --void")
        assert "E943" in run("proven orders 1 --until final", 1)
        assert "E944" in run("proven withdraw 4 USD", 1)
        rows = [row for row in run("export --json") if row["account"] == "proven"]
        assert [row for row in rows if not row["type"].startswith("pending ")] == []
        run("proven withdraw 4 USD --another")
        assert dollars(run)[2] == Decimal("45.99")
        run("proven withdraw all USD --force")
        wait_until(lambda: "forced withdrawal of 45.99 USD" in run("proven history"))
