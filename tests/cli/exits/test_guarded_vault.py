"""Emergency exits from the third vault: grace periods, dropped rollup blocks, and losses."""

import json
import re
import subprocess
import sys

import pytest

from outcry.cli.output import instant
from outcry.client import Wallet
from outcry.settlement import Exits, dev_key
from outcry.settlement.publication import PublishedWithdrawal
from tests.settlement.books import Books
from tests.settlement.conftest import USD, evm_here
from tests.settlement.guard.bench import WINDOW_S, GuardedBench

pytestmark = pytest.mark.long

SILENCE_S, DEADLINE_S, GRACE_S = 1_000_000, 100_000, 50_000
ANN, FRIEND = (Wallet.from_hex(dev_key(number).hex()) for number in (4, 5))
BOB, THIEF = b"B" * 20, b"T" * 20


@pytest.fixture(scope="module")
def evm(tmp_path_factory):
    with evm_here(tmp_path_factory) as chain:
        yield chain


class Scene:
    """A vault with 10 USD. Ann has 5 of them and an unclaimed withdrawal of 1, and Bob has 4."""

    def __init__(self, url, outcry, grace_s):
        times = {"silence_s": SILENCE_S, "deadline_s": DEADLINE_S}
        self.bench = GuardedBench(url, [1], stakes=[1], plan={"grace_s": grace_s}, **times)
        self.url, self.outcry, self.books = url, outcry, Books(self.bench)
        self.bench.fund()
        self.bench.send("deposit", 0, 100_000, ANN.address)
        leaves = {0: (ANN.account, (50_000, 0)), 1: (BOB, (40_000, 0))}
        self.true = self.books.commit(leaves, [PublishedWithdrawal(ANN.account, 0, 10_000)])
        self.bench.advance(WINDOW_S)

    def run(self, *words):
        done = self.outcry(*words, "--json")
        assert done.code == 0, done.err + done.out
        return json.loads(done.out)

    def overpay(self, *receivers):
        """Commit a rollup block that pays 0.1 USD to each at once."""
        rows = [(one, 0, 1_000, 0) for one in receivers]
        forged = self.books.commit({}, [PublishedWithdrawal(*row) for row in rows], part_bytes=30)
        self.bench.send("claim_all", forged.number, rows, 2 ** len(rows) - 1)
        return rows

    def drop(self):
        self.bench.confirm(self.true, [0])

    def held(self, account):
        return self.bench.tokens[0].functions.balanceOf(account).call() // USD.scale

    def send(self, data):
        self.bench.mined(self.bench.sender.submit(self.bench.deployment.vault_bytes, data))

    def exits(self, owner):
        exits = Exits([self.url], self.bench.deployment.vault_bytes, owner)
        list(exits.follow())
        return exits

    def alone(self, url=None):
        """The output of the kit's program, and the calls that it shows."""
        command = [sys.executable, "-I", "-S", "outcry-exit/exit.py", url or self.url]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        calls = re.findall("data  0x([0-9a-f]+)", done.stdout)
        return done.stderr + done.stdout, list(map(bytes.fromhex, calls))


@pytest.fixture
def scene(request, evm, outcry, monkeypatch, tmp_path):
    for name, wallet in (("outcry-wallet", ANN), ("friend", FRIEND)):
        wallet.save(f"{name}.json", "secret", light=True)
    made = Scene(evm.url, outcry, getattr(request, "param", GRACE_S))
    monkeypatch.setenv("OUTCRY_EVM", evm.url)
    monkeypatch.setenv("OUTCRY_VAULT", made.bench.deployment.vault)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return made


def nets(report):
    return [(row["received"], row["deducted"], row["loss"]) for row in report["payments"]]


def test_a_missed_deadline_is_announced_once_and_stops_the_vault_after_the_grace_period(scene):
    assert "can announce that from" in scene.outcry("exit").out
    scene.bench.advance(SILENCE_S)
    assert not scene.run("exit", "--dry-run")["announced"]
    first = scene.run("exit")
    assert (first["announced"], first["stopped"]) == (True, False)
    assert first["left"][0]["next"] == f"repeat this command after {first['stoppable']}"
    sent = scene.bench.web3.eth.get_transaction_count(ANN.address)
    assert first["stoppable"] in scene.outcry("exit").out
    assert scene.bench.web3.eth.get_transaction_count(ANN.address) == sent
    scene.bench.advance(GRACE_S)
    assert scene.run("exit")["left"] == []
    assert scene.held(ANN.account) == 60_000


@pytest.mark.parametrize("scene", [0], indirect=True)
def test_without_a_grace_period_one_transaction_stops_the_vault(scene):
    scene.bench.advance(SILENCE_S)
    before = scene.bench.web3.eth.get_transaction_count(ANN.address)
    assert scene.run("exit")["left"] == []
    assert scene.bench.web3.eth.get_transaction_count(ANN.address) == before + 3


def test_answering_an_older_request_does_not_void_the_announcement(scene):
    scene.bench.send("request", 2, 0, 0)
    scene.run("settlement", "close")
    scene.bench.advance(DEADLINE_S + 1)
    assert scene.run("exit")["announced"]
    scene.books.commit({}, entries=2)
    scene.bench.advance(GRACE_S)
    assert scene.run("exit")["stopped"]


def test_garbage_in_an_extended_window_hinders_neither_final_withdrawals_nor_exits(scene):
    scene.bench.commit(scene.bench.statement(terms=b"\xff" * 100))
    scene.bench.alarm(2, [0])
    assert "E750" in scene.outcry("exit").err
    assert scene.held(ANN.account) == 10_000
    scene.drop()
    report = scene.run("exit")
    assert (report["dropped"], report["losses"], report["left"]) == (2, [], [])
    assert scene.held(ANN.account) == 60_000
    assert scene.run("settlement", "rebuild")["rollup"] == 1


def test_a_loss_is_forecast_and_reported_and_later_deductions_are_collected(scene):
    rows = scene.overpay(ANN.account, BOB, THIEF)
    scene.drop()
    scene.bench.send("charge", 2, rows, 0b11, contract=scene.bench.guard)
    early = scene.run("exit")
    assert early["payable"] == instant(1_000 * scene.bench.guard.functions.charges_until().call())
    assert early["left"][0]["next"] == f"repeat this command after {early['payable']}"
    unpaid = {"received": "5.7808", "deducted": "0.1", "loss": "0.1192"}  # 5.9 * 97 / 99
    assert early["losses"] == [{"token": "USD", "overpaid": "0.3", "unpaid": unpaid}]
    scene.bench.advance(WINDOW_S)
    assert nets(scene.run("exit")) == [("4.801", "0.1", "0.099"), ("0.9798", "0", "0.0202")]
    with scene.exits(BOB) as exits:
        scene.send(next(exits.payments()).data)
    assert "0.0589" in scene.outcry("exit").out
    assert scene.held(ANN.account) == 1_000 + 59_000 * 97 // 98
    assert scene.run("exit")["payments"] == []
