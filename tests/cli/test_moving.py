"""A network with the first vault names a successor with the second, and a trader follows it."""

import json
import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import pytest
import trio
from msgspec import structs

from outcry.client import Trader, Wallet, moving
from outcry.client.store import RecordStore
from outcry.exchange.types.genesis import OperatorGenesis
from outcry.exchange.types.resolutions import Moving
from outcry.privacy.keys import ProvingKeys
from outcry.settlement.evm import local_chain
from tests.client.single_node import STAKING, SingleNode, local_validator
from tests.waiting import wait_until

pytestmark = pytest.mark.long

EPOCH_S = 60
OPERATOR = Wallet.from_hex("0c" * 32)
RULES = {
    "realtime": False,
    "epoch_ms": 1_000 * EPOCH_S,
    "staking": structs.replace(STAKING, operators=[OperatorGenesis(OPERATOR.account, 2 * 10**6)]),
}


@dataclass(frozen=True)
class Networks:
    old: SingleNode
    new: SingleNode


@pytest.fixture(scope="module")
def networks(tmp_path_factory):
    chain, first, second = (tmp_path_factory.mktemp(name) for name in ("chain", "old", "new"))
    with local_chain(chain) as evm, local_validator(first, evm, vault=1, **RULES) as old:
        tokens = old.bank.deployment.tokens
        with local_validator(second, evm, tokens=tokens, **RULES) as new:
            yield Networks(old, new)


@pytest.fixture
def run(networks, outcry, monkeypatch):
    """The command for the old network, beside the wallets of an operator and of a trader."""
    monkeypatch.setenv("OUTCRY_NODE", networks.old.url)
    monkeypatch.setenv("OUTCRY_EVM", networks.old.bank.url)
    skip_waits_for_payment(networks.old, monkeypatch)
    OPERATOR.save("operator.json", "secret", light=True)
    trader = Wallet.create()
    trader.save("outcry-wallet.json", "secret", light=True)
    networks.old.bank.fund(trader, 10**9)

    def command(*words, code=0):
        done = outcry(*map(str, words))
        assert done.code == code, done.err + done.out
        return json.loads(done.out) if "--json" in words and not code else done

    return command


def end_epoch(network):
    network.local.advance(EPOCH_S, step=5)


def skip_waits_for_payment(network, monkeypatch):
    """End the epoch whenever a move begins to wait for the rollup block that pays it."""
    payable = moving._payable

    async def after_the_epoch(*arguments):
        end_epoch(network)
        return await payable(*arguments)

    monkeypatch.setattr(moving, "_payable", after_the_epoch)


def wait_until_final(network):
    """Until a rollup block names the successor. Each epoch has one, which is final at once."""

    async def named():
        async with Trader.connect(network.url, Wallet.create(), evm=network.bank.url) as trader:
            return await moving.successor(trader)

    end_epoch(network)
    wait_until(lambda: trio.run(named))


def kill_move_once_it_waits():
    command = [sys.executable, "-m", "outcry.cli.main", "move", "--yes"]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True, env=os.environ) as process:
        assert any("waiting until the old vault pays" in line for line in process.stderr)
        process.kill()


@pytest.mark.process
def test_a_trader_follows_the_successor_although_the_command_is_killed(networks, run):
    new, as_operator = networks.new, ("--wallet", "operator.json")
    run("wallet", "deposit", "250.5", "USD")
    run("wallet", "deposit", "2", "BTC")
    run("order", "place", "BTC-USD", "sell", "1", "90000", "--yes")
    assert moving.NoSuccessor.code in run("move", "--yes", code=1).err

    vote = ("vote", "move", new.url, "--genesis", new.config.with_name("genesis.json"))
    assert "E195" in run(*vote, code=1).err
    named = run(*vote, *as_operator, "--json")["resolutions"]["moving"]
    assert named["network"] == "0x" + new.bank.genesis.network_id().hex()
    assert "outcry move" in run("status").out
    assert "successor" in run("wallet", "deposit", "1", "USD").err

    wait_until_final(networks.old)
    kill_move_once_it_waits()
    moved = run("move", "--yes", "--json")["moved"]
    assert sorted((part["token"], part["deposited"]) for part in moved) == [
        ("BTC", "2"),
        ("USD", "251.5"),
    ]
    assert "nothing is left" in run("move", "--yes").out
    free = [
        {
            row["token"]: row["free"]
            for row in run("account", "--node", at.url, "--json")["balances"]
        }
        for at in (networks.old, new)
    ]
    assert free == [{"USD": "0", "BTC": "0"}, {"USD": "251.5", "BTC": "2"}]


def test_move_all_frees_nothing_until_the_successor_answers(networks, run, monkeypatch):
    async def named(old):  # a vote would change the network of the other tests
        genesis = networks.new.bank.genesis
        old._pin.accept(successor=genesis.network_id())
        return Moving(genesis.network_id(), genesis.vault, networks.new.url, 0)

    monkeypatch.setattr(moving, "successor", named)
    run("wallet", "deposit", "2", "BTC")
    run("order", "place", "BTC-USD", "sell", "1", "90000", "--yes")
    before = run("account", "--json")["balances"]

    assert "network" in run("move", "--all", "--yes", "--to", networks.old.url, code=1).err
    assert run("account", "--json")["balances"] == before

    done = run("move", "--all", "--yes")
    assert "cancel" in done.err.partition("closing the account")[0].lower()
    assert "2 BTC deposited" in done.out


def test_the_successor_opens_its_pool_by_vote_and_takes_a_proof_through_its_vault(networks, run):
    keys = ProvingKeys.development()
    keys.save(Path("pool.keys"))
    vote = ("vote", "pool", "pool.keys", "--fee", "usd=0.5", "--wallet", "operator.json")
    assert "E196" in run(*vote, code=1).err
    assert "1,500" in run(*vote, "--daily", "USD=1,500", code=2).err
    run(*vote, "--node", networks.new.url)
    run("wallet", "deposit", "10", "USD", "--node", networks.new.url)
    run("private", "shield", "4", "USD", "--node", networks.new.url)
    balances = run("account", "--node", networks.new.url, "--json")["balances"]
    assert balances[0]["free"] == "5.5"

    out = ("private", "withdraw", "3", "USD", "--to", "me", "--yes", "--node", networks.new.url)
    requests = run("status", "--node", networks.new.url, "--json")["evm"]["entries_consumed"]
    assert "everybody will see" in run("--through-vault", networks.new.bank.url, *out).err
    told = run("status", "--node", networks.new.url, "--json")["evm"]["entries_consumed"]
    balances = run("account", "--node", networks.new.url, "--json")["balances"]
    assert (told, balances[0]["free"]) == (requests + 1, "8.5")


def test_no_money_goes_to_a_network_that_the_validators_have_not_named(networks, tmp_path):
    async def back():
        async with (
            Trader.connect(networks.new.url, Wallet.create(), evm=networks.new.bank.url) as new,
            Trader.connect(networks.old.url, Wallet.create()) as old,
        ):
            await moving.move(new, old, tmp_path / "move")

    with pytest.raises(moving.NoSuccessor):
        trio.run(back)


@pytest.mark.parametrize("left", [b"{", b'{"successor":"00","done":[],"awaited":0,"owned":[]}'])
def test_the_file_of_another_move_is_not_continued(tmp_path, left):
    (tmp_path / "move").write_bytes(left)
    with pytest.raises(moving.MoveUnreadable):
        moving._resumed(
            RecordStore.of_files(tmp_path), "move", Moving(b"n" * 32, b"v" * 20, "http://new", 0)
        )


def test_a_move_that_the_vault_has_not_paid_says_so(networks, monkeypatch):
    monkeypatch.setattr(moving, "PAID_DEADLINE_S", 0.2)

    async def wait():
        async with Trader.connect(networks.old.url, OPERATOR) as old:
            await moving._payable(old, moving._Progress("", set(), awaited=1, owned=[]))

    with pytest.raises(moving.MoveUnpaid):
        trio.run(wait)
