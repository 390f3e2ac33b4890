"""One `outcry exit` takes a wallet's money out of the vault and of all its proven states."""

import json
import shutil
from pathlib import Path

import pytest

from outcry.client import Wallet
from outcry.features.states.holder.account import StateOwner
from outcry.features.states.holder.folder import StateFolder
from outcry.features.states.settlement import follower, history
from outcry.features.states.settlement.connection import COIN, StateCall
from outcry.features.states.settlement.quorum import QuorumPlan, deploy_quorum
from outcry.features.states.settlement.state import StateContract
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Chain
from outcry.settlement.faults import ChainUnreachable, TransactionRefused
from outcry.settlement.publication import PublishedWithdrawal
from tests.cli.exits.chains import drop_logs, gas_since
from tests.features.states.conftest import world as world
from tests.features.states.conftest import world_template as world_template
from tests.features.states.contracts.quorum_rig import PROVERS
from tests.features.states.world import BOND, FEE_MAX, FUNDS, USD
from tests.settlement.books import Books
from tests.settlement.conftest import Bench

pytestmark = [pytest.mark.long, pytest.mark.endpoint(empty_block_s=None)]

SILENCE_S = 10_000
WALLET = "outcry-wallet.json"
ACCOUNT, LARGE, SMALL, PROVEN = "0.007", "0.002", "0.001", "5"


class Scene:
    """The vault owes Alice a balance, two withdrawals and dust. She also has money in state 1."""

    def __init__(self, world, outcry):
        self.world, self._outcry, alice = world, outcry, world.alice.address
        Wallet(world.alice.secret, bytes(32)).save(WALLET, "secret", light=True)
        self.bench = bench = Bench(world.url, [1], silence_s=SILENCE_S, deadline_s=SILENCE_S)
        bench.fund()
        for token, units in enumerate([100, 1]):
            bench.send("deposit", token, units, checksum_address(alice))
        self.books = Books(bench)
        withdrawals = [PublishedWithdrawal(alice, 0, units) for units in (10, 20)]
        self.books.commit({0: (alice, (70, 1))}, withdrawals)
        self.owner = self.deposit(1, PROVEN)

    def deposit(self, number, amount):
        state = StateContract(self.world.alice.chain, number)
        owner = StateOwner(state, self.world.alice.wallet, StateFolder.beside(WALLET, state))
        owner.deposit("USD", amount)
        return owner

    def end(self):
        self.world.send(self.world.state.close())
        self.bench.advance(SILENCE_S + 1)

    def leave(self, *words, code=0):
        done = self._outcry("exit", "--json", *words)
        assert done.code == code, done.err + done.out
        return json.loads(done.out)

    def paid(self, result):
        """The amounts that were paid, in the order of the chain."""
        receipt = self.bench.web3.eth.get_transaction_receipt
        rows = [row for row in result["payments"] + result["proven"] if row["tx"]]
        rows.sort(key=lambda row: receipt(row["tx"])["blockNumber"])
        return [row["amount"] for row in rows]


@pytest.fixture
def scene(world, outcry, monkeypatch):
    scene = Scene(world, outcry)
    monkeypatch.setenv("OUTCRY_EVM", world.url)
    monkeypatch.setenv("OUTCRY_VAULT", scene.bench.deployment.vault)
    return scene


def fail_at(monkeypatch, number, error):
    """Let the transaction with this number fail, of those that go to the vault."""
    calls = []

    async def send(chain, *arguments, send=Chain.send):
        calls.append(arguments)
        if len(calls) == number:
            raise error
        return await send(chain, *arguments)

    monkeypatch.setattr(Chain, "send", send)


def test_a_kit_and_the_wallets_key_take_out_everything_at_the_cost_shown(
    scene, world, outcry, monkeypatch, tmp_path
):
    world.settle(world.inbox())
    bench, web3 = scene.bench, scene.bench.web3
    plan = QuorumPlan(bench.deployment.vault_bytes, PROVERS, BOND, FEE_MAX)
    second = deploy_quorum(world.chain, plan, [0], tmp_path).state.number
    bench.send("mint", checksum_address(world.alice.address), 10**7, contract=bench.tokens[0])
    scene.deposit(second, "3")
    assert outcry("exit-kit", "--dir", "kit").code == 0
    scene.end()
    shutil.rmtree(f"{WALLET}.states")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "empty"))
    monkeypatch.setattr("outcry.features.states.lib.keys.development_circuits", tuple)
    monkeypatch.delenv("OUTCRY_VAULT")
    drop_logs(monkeypatch)

    first = web3.eth.block_number
    assert "The wallet can pay that" in outcry("exit", "--kit", "kit", "--dry-run").err
    assert gas_since(web3, first) == 0
    result = scene.leave("--kit", "kit")
    assert scene.paid(result) == [ACCOUNT, LARGE, PROVEN, "3", SMALL]
    assert result["left"] == []
    assert 1 <= result["cost"]["gas"] / gas_since(web3, first) < 1.5
    assert world.units(world.alice.address, USD) == FUNDS
    assert scene.leave("--kit", "kit")["cost"]["gas"] == 0


def test_a_kits_snapshot_replaces_the_old_logs_of_a_state(scene, world, outcry, monkeypatch):
    def state_exit(snapshot):
        place = "--contract", checksum_address(world.address), "--state", "1"
        return outcry("state", "exit", *place, "--snapshot", str(snapshot))

    monkeypatch.setattr(follower, "SNAPSHOT_DEPTH_BLOCKS", 0)
    assert outcry("exit-kit", "--dir", "kit").code == 0
    scene.end()
    monkeypatch.delitem(history.EVENTS, history.OPENED.topic)  # as if that log had expired
    shutil.rmtree(f"{WALLET}.states")
    assert PROVEN in scene.paid(scene.leave("--kit", "kit"))
    shutil.rmtree(f"{WALLET}.states")
    assert "E024" in state_exit("missing").err
    assert state_exit(*Path("kit").rglob("snapshot")).code == 0


@pytest.mark.parametrize(
    ("fault", "code", "unpaid"),
    [
        (TransactionRefused("insufficient funds"), 1, [ACCOUNT]),
        (ChainUnreachable("no answer"), 3, [ACCOUNT, LARGE]),
    ],
)
def test_a_failed_payment_holds_up_no_other_part(scene, monkeypatch, fault, code, unpaid):
    scene.end()
    fail_at(monkeypatch, 2, fault)
    result = scene.leave(code=code)
    assert unpaid + scene.paid(result) == [ACCOUNT, LARGE, PROVEN, SMALL]
    assert [fault.code in item["what"] for item in result["left"]] == [True]
    assert scene.paid(scene.leave()) == unpaid


def test_an_interrupted_run_is_continued(scene, outcry, monkeypatch):
    scene.end()
    fail_at(monkeypatch, 3, KeyboardInterrupt)
    assert outcry("exit").code == 130
    assert scene.paid(scene.leave()) == [LARGE, PROVEN, SMALL]


def test_without_the_vaults_logs_an_old_kit_still_pays_withdrawals(scene, outcry, monkeypatch):
    outcry("exit-kit")
    scene.books.commit({0: (scene.world.alice.address, (60, 1))})
    scene.end()
    drop_logs(monkeypatch)
    result = scene.leave("--kit", "outcry-exit", code=1)
    assert scene.paid(result) == [LARGE, PROVEN, SMALL]
    assert ["logs are gone" in item["what"] for item in result["left"]] == [True]


def test_an_open_state_is_left_only_by_force_and_a_wallet_needs_coins(scene, world, outcry):
    assert "--force" in scene.leave()["left"][-1]["next"]
    scene.owner.sync()
    assert not scene.owner.forced_until(scene.owner.account, USD)
    assert "wait up to" in scene.leave("--force")["left"][-1]["next"]
    scene.owner.sync()
    assert scene.owner.forced_until(scene.owner.account, USD)

    scene.end()
    coins = world.chain.balance(COIN, world.alice.address)
    spare = 100_000 * scene.bench.web3.eth.gas_price
    world.alice.send(StateCall(world.bob.address, b"", coins - spare))
    assert not scene.leave("--dry-run")["cost"]["can_pay"]
    done = outcry("exit")
    assert (done.code, "cannot pay" in done.err, "send coins" in done.out) == (1, True, True)


def test_a_damaged_record_of_a_state_is_reported_and_the_vault_pays(scene, outcry):
    (scene.owner.folder.path / "state.json").write_text("{")
    assert "damaged" in outcry("exit-kit").err
    scene.end()
    result = scene.leave(code=1)
    assert scene.paid(result) == [ACCOUNT, LARGE, SMALL]
    assert ["damaged" in item["what"] for item in result["left"]] == [True]


def test_a_kit_makes_nobody_pay_for_another_owner(scene, world, outcry):
    outcry("exit-kit")
    (bob := Wallet(world.bob.secret, bytes(32))).save("bob", "secret", light=True)
    file = Path("outcry-exit/kit.json")
    file.write_text(json.dumps(json.loads(file.read_text()) | {"owner": bob.address}))
    scene.end()
    assert scene.paid(scene.leave("--kit", str(file), "--wallet", "bob")) == []


def test_a_wrong_kit_is_refused_and_a_damaged_one_needs_the_vault(scene, world, outcry):
    outcry("exit-kit")
    kit, file = ("--kit", "outcry-exit"), Path("outcry-exit/kit.json")
    (bob := Wallet(world.bob.secret, bytes(32))).save("bob", "secret", light=True)
    file.write_text(json.dumps(json.loads(file.read_text()) | {"owner": bob.address}))
    assert scene.paid(scene.leave("--kit", str(file), "--wallet", "bob")) == [], "they are Alice's"
    assert "E090" in outcry("exit", *kit, "--vault", "0x" + "12" * 20).err
    file.write_text(json.dumps(json.loads(file.read_text()) | {"chain": 1}))
    assert "E090" in outcry("exit", *kit).err
    file.write_text("{")
    assert "E090" in outcry("exit", *kit, "--vault", "").err
    assert scene.paid(scene.leave(*kit)) == [LARGE, SMALL]
