"""Emergency exits from the third vault: grace periods, dropped rollup blocks, and losses."""

import json
import re
import subprocess
import sys
from contextlib import closing

import pytest

from outcry.cli.exits.exit_books import read_books
from outcry.cli.exits.exit_chain import Vault
from outcry.cli.output import instant
from outcry.client import Wallet
from outcry.node.settlement import charging
from outcry.primitives.evm.anchors import withdrawal_leaf
from outcry.settlement import Chain, Exits, dev_key
from outcry.settlement.publication import PublishedWithdrawal
from outcry.settlement.rebuild import Rebuild
from outcry.settlement.tables.files import SavedProgress
from tests.providers import FewLogs, provider
from tests.settlement.books import Books
from tests.settlement.conftest import USD, evm_here
from tests.settlement.guard.bench import WINDOW_S, GuardedBench
from tests.settlement.manners import Stretched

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

    def __init__(self, url, outcry):
        times = {"silence_s": SILENCE_S, "deadline_s": DEADLINE_S}
        self.bench = GuardedBench(url, [1], stakes=[1], plan={"grace_s": GRACE_S}, **times)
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

    def exit_within_estimate(self):
        eth = self.bench.web3.eth
        first, report = eth.block_number + 1, self.run("exit")
        used = [eth.get_block(number)["gasUsed"] for number in range(first, eth.block_number + 1)]
        assert 0 < sum(used) <= report["cost"]["gas"]
        return report

    def debts(self):
        return [self.bench.guard.functions.holders(one, 0).call()[0] for one in (BOB, THIEF)]

    def held(self, account):
        return self.bench.tokens[0].functions.balanceOf(account).call() // USD.scale

    def send(self, data):
        self.bench.mined(self.bench.sender.submit(self.bench.deployment.vault_bytes, data))

    def exits(self, owner, url=None):
        exits = Exits([url or self.url], self.bench.deployment.vault_bytes, owner)
        list(exits.follow())
        return exits

    def alone(self):
        """The output of the kit's program, and the calls that it shows."""
        command = [sys.executable, "-I", "-S", "outcry-exit/exit.py", self.url]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        calls = re.findall("data  0x([0-9a-f]+)", done.stdout)
        return done.stderr + done.stdout, list(map(bytes.fromhex, calls))


@pytest.fixture
def scene(evm, outcry, monkeypatch, tmp_path):
    for name, wallet in (("outcry-wallet", ANN), ("friend", FRIEND)):
        wallet.save(f"{name}.json", "secret", light=True)
    made = Scene(evm.url, outcry)
    monkeypatch.setenv("OUTCRY_EVM", evm.url)
    monkeypatch.setenv("OUTCRY_VAULT", made.bench.deployment.vault)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return made


def nets(report):
    return [(row["received"], row["deducted"], row["loss"]) for row in report["payments"]]


def test_a_missed_deadline_is_announced_once_and_stops_the_vault_after_the_grace_period(scene):
    assert "can announce that from" in scene.outcry("exit").out
    scene.bench.advance(SILENCE_S)
    dry = scene.run("exit", "--dry-run")
    assert not dry["announced"]
    assert dry["left"][0]["next"].startswith("outcry withdraw all")
    first = scene.exit_within_estimate()
    assert (first["announced"], first["stopped"]) == (True, False)
    assert first["left"][0]["next"] == f"repeat this command after {first['stoppable']}"
    sent = scene.bench.web3.eth.get_transaction_count(ANN.address)
    assert first["stoppable"] in scene.outcry("exit").out
    assert scene.bench.web3.eth.get_transaction_count(ANN.address) == sent
    scene.bench.advance(GRACE_S)
    assert scene.run("exit")["left"] == []
    assert scene.held(ANN.account) == 60_000


def test_garbage_in_an_extended_window_hinders_neither_final_withdrawals_nor_exits(scene):
    scene.bench.commit(scene.bench.statement(terms=b"\xff" * 32 + bytes(64) + b"\xff" * 68))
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
    report = scene.exit_within_estimate()
    assert nets(report) == [("4.801", "0.1", "0.099"), ("0.9798", "0", "0.0202")]
    with scene.exits(BOB) as exits:
        scene.send(next(exits.payments()).data)
    assert "0.0589" in scene.outcry("exit").out
    assert scene.held(ANN.account) == 1_000 + 59_000 * 97 // 98
    assert scene.run("exit")["payments"] == []
    assert "owes nothing" in scene.outcry("exit").out


def test_anybody_charges_receivers_and_later_sends_their_exits(scene):
    assert "nothing to charge" in scene.outcry("settlement", "charge").out
    scene.overpay(BOB, THIEF)
    hidden = ANN.account, 0, 1_000, 0
    scene.bench.commit(scene.bench.statement(withdrawal_root=withdrawal_leaf(3, 0, *hidden)))
    scene.bench.send("claim", 3, 0, *hidden, [])
    scene.drop()
    assert "not yet" in scene.outcry("settlement", "charge", "--dry-run").out
    assert scene.debts() == [0, 0]
    assert scene.run("settlement", "charge")["withheld"] == [3]
    assert scene.debts() == [1_000, 0]
    scene.bench.advance(WINDOW_S)
    report = scene.run("settlement", "charge", "--all")
    assert (len(report["charges"]), len(report["exits"]), scene.debts()) == (1, 1, [0, 1_000])
    assert scene.held(BOB) == 1_000 + 39_000 * 97 // 99


async def test_each_validator_charges_within_its_gas_and_holders_come_first(scene, monkeypatch):
    monkeypatch.setattr(charging, "DELAY_SHARE", 0)
    monkeypatch.setattr(charging, "GAS_MAX", 1)
    scene.overpay(THIEF, BOB)
    scene.drop()
    with closing(Chain([scene.url], scene.bench.deployment, key=dev_key(6))) as chain:
        for debts in ([1_000, 0], [1_000, 1_000], [1_000, 1_000]):
            charger = charging.Charger(chain, [scene.url], BOB.__eq__)
            assert await charger.step()
            assert scene.debts() == debts
        scene.bench.advance(WINDOW_S)
        await charger.run()
        assert chain.statistics().sent == 2


def test_an_offer_reports_net_amounts_and_collects_later_deductions(scene, tmp_path):
    def send_offer():
        (tmp_path / "offer.json").write_text(scene.outcry("exit-offer", "10").out)
        return scene.run("exit-send", "offer.json", "--unpaid", "--wallet", "friend.json")

    scene.overpay(BOB)
    scene.drop()
    scene.bench.advance(WINDOW_S)
    assert nets(send_offer()) == [("4.45", "0", "0.05"), ("0.99", "0", "0.01")]
    scene.run("settlement", "charge")
    assert nets(send_offer()) == [("0.06", "0", "0")]
    assert [scene.held(one.account) for one in (ANN, FRIEND)] == [55_000, 5_000]


@pytest.mark.process
def test_the_kits_program_announces_and_says_when_to_stop(scene):
    scene.run("exit-kit")
    scene.bench.send("deposit", 0, 1, BOB)
    scene.bench.advance(SILENCE_S)
    text, (announcing, *later) = scene.alone()
    assert "not announced yet" in text
    scene.send(announcing)
    text, calls = scene.alone()
    assert ("in grace period until" in text, calls) == (True, later)
    scene.bench.advance(GRACE_S)
    for call in calls:
        scene.send(call)
    assert scene.held(ANN.account) == 60_000


def test_saved_progress_always_keeps_a_final_rollup_block(scene, tmp_path):
    def save():
        with scene.exits(None) as exits:
            SavedProgress(exits.rebuild, tmp_path / "own.table").save()

    save()
    for _ in range(3):
        scene.books.commit({})
        save()
    scene.drop()
    reader = Rebuild(scene.bench.web3, scene.bench.deployment)
    SavedProgress(reader, tmp_path / "own.table").resume()
    assert reader.number == 1


@pytest.mark.endpoint(states=None, log_blocks=None)
def test_a_deposit_between_dropped_rollup_blocks_is_refunded(scene, tmp_path):
    scene.overpay(THIEF)
    for _ in range(2):
        scene.bench.commit(scene.bench.statement())
    scene.bench.send("deposit", 0, 100_000, BOB)
    scene.bench.commit(scene.bench.statement())
    scene.drop()
    scene.bench.advance(WINDOW_S)
    payer, vault = scene.bench.sender.address, scene.bench.deployment.vault
    with provider(scene.url, Stretched(1_000)) as long, provider(long, FewLogs(blocks=10)) as url:
        with scene.exits(payer, url) as exits:
            [refund] = exits.payments()
        [(*_, data)] = read_books(Vault(url, vault), int.from_bytes(payer), tmp_path).payments()
    assert data == "0x" + refund.data.hex()
    before = scene.held(payer)
    scene.send(refund.data)
    assert scene.held(payer) - before == 99_500
