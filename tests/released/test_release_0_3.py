"""The network of 0.3.0 upgrades, and moves to the third vault by "A new vault" in the manual."""

import json
from decimal import Decimal
from pathlib import Path

import pytest

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.devnet.creation import DOLLAR_TOKEN, STAKE, STAKE_TOKEN
from outcry.devnet.outside.chain import DevChain
from outcry.devnet.plan import DAY_S, Plan
from outcry.features.notes.client import cache
from outcry.settlement import dev_key
from outcry.testing import LocalNode
from tests.cli.conftest import outcry  # noqa: F401
from tests.cli.devnet.test_differences import NETWORK_FILE
from tests.features.tokens.journey import operators
from tests.released.checks import check_goes_on
from tests.released.stored_network import unpack
from tests.released.upgrading import upgrade
from tests.waiting import wait_until

pytestmark = pytest.mark.cluster

DOLLAR = 10**6


@pytest.fixture
def run(outcry):  # noqa: F811
    """Run a command that has to succeed, perhaps with a wallet; JSON comes back decoded."""

    def command(*words, wallet=None):
        if wallet is not None:
            file = Path(f"{wallet.address}.json")
            if not file.exists():
                wallet.save(file, "secret", light=True)
            words = *words, "--wallet", str(file)
        done = outcry(*words)
        assert done.code == 0, done.err + done.out
        return json.loads(done.out) if "--json" in words else done.out

    return command


def found_successor(run, tokens, operator):
    """Deploy a vault with the default times for these token contracts, and return its node."""
    listen = "--p2p", "127.0.0.1:0", "--api", "127.0.0.1:0"
    Path("v0.json").write_text(run("init", "--name", "v0", "--light", *listen))
    text = NETWORK_FILE.format(fee_account="fe" * 20, operator=operator.account.hex())
    for symbol, address in tokens.items():
        text = text.replace(f'"{symbol}", contract = "test"', f'"{symbol}", contract = "{address}"')
    text = text.replace("decimals", "payout_fee = 0, decimals")
    Path("network.toml").write_text(f"rollup_interval_s = 1{text}")
    payer = Wallet.from_hex(dev_key(0).hex())
    run("settlement", "deploy", "network.toml", "--gas-money", "1", "--yes", wallet=payer)
    checks = run("settlement", "check", "genesis.json", "--json")["checks"]
    assert [one["state"] for one in checks if one["check"] == "guard"] == ["ok"]
    config = Path("node.toml").absolute()
    config.write_text(config.read_text().replace('= "finalized"', "= 0"))
    return LocalNode(config, "secret", realtime=True)


def free(run, wallet, *options):
    rows = run("account", *options, "--json", wallet=wallet)["balances"]
    return {row["token"]: amount for row in rows if (amount := Decimal(row["free"]))}


def move_and_withdraw(run, wallet, new):
    """Move with an open order. The new vault then pays a withdrawal long before it is final."""
    before = free(run, wallet)
    run("order", "place", "XOM-USD", "buy", "10", "0.5", "--yes", wallet=wallet)
    run("move", "--all", "--yes", wallet=wallet)
    assert (free(run, wallet), free(run, wallet, "--node", new.url)) == ({}, before)
    with Trader.connect(new.url, wallet, evm=new.evm) as trader:
        owned = trader.chain.token_balance(DOLLAR_TOKEN)
        trader.confirm(trader.withdraw("USD", 20))
        wait_until(lambda: trader.chain.token_balance(DOLLAR_TOKEN) == owned + 20 * DOLLAR)


def exit_units(run, wallet, token, vault, new):
    """Leave the old vault, and return how many units of a token that brings."""
    with Trader.connect(new.url, wallet, evm=new.evm) as trader:
        owned = trader.chain.token_balance(token)
        run("exit", "--vault", vault, wallet=wallet)
        return (trader.chain.token_balance(token) - owned) // new.genesis.contracts[token].scale


@pytest.fixture(scope="module")
def stored(tmp_path_factory):
    return unpack("1b100bd", tmp_path_factory.mktemp("stored"))


@pytest.fixture(scope="module", autouse=True)
def cluster(stored):
    with Cluster(stored.layout.root) as cluster:
        cluster.prepare(Plan())
        upgrade(cluster)
        yield cluster


def test_it_answers_as_stored_and_its_people_trade_and_withdraw(stored):
    check_goes_on(stored)


def test_one_trader_moves_to_the_third_vault_and_others_exit(stored, cluster, run, monkeypatch):
    monkeypatch.setattr(cache, "cache_folder", lambda: stored.folder / "cache")
    state, voters = cluster.state, operators(stored.layout.root)
    monkeypatch.setenv("OUTCRY_EVM", state.evm)
    monkeypatch.setenv("OUTCRY_NODE", state.nodes[0].api)
    bob, carol = (Wallet.from_hex(trader.evm_secret) for trader in state.traders[1:3])
    run("wallet", "deposit", "250", "XOM", wallet=carol)  # beside her stored dollars

    with found_successor(run, state.tokens, voters[0]) as new:
        new.deposit(voters[0].address, XOM=10_000)
        for voter in voters:
            run("vote", "move", new.url, "--genesis", "genesis.json", wallet=voter)
        assert "outcry move" in run("status")
        run("withdraw", "5", "USD", "--receive", wallet=carol)  # so a rollup block names it
        move_and_withdraw(run, carol, new)

        stayed = free(run, bob)["USD"]  # nobody offers to close his stored positions
        cluster.stop_nodes()
        with DevChain(state.evm) as chain:
            chain.keep_ahead(2 * DAY_S)
        stake = exit_units(run, voters[1], STAKE_TOKEN, state.vault, new)
        assert stake > 0.9 * STAKE  # a validator that stalls can be slashed
        assert exit_units(run, bob, DOLLAR_TOKEN, state.vault, new) >= stayed * DOLLAR
