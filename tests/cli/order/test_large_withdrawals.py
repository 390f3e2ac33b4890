"""A trader learns which withdrawals wait for the vault's window, and until when."""

import json
from itertools import product

import pytest

from outcry.cli.output import instant
from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.devnet.membership import operator_wallet
from tests.node.settlement.windowed import (
    INSTANT_DOLLARS,
    LARGE_DOLLARS,
    RICH_DOLLARS,
    WINDOW_S,
    raise_alarm,
    skip_on_chain,
    windowed_node,
)
from tests.waiting import wait_until

pytestmark = pytest.mark.long

LARGE = ("withdraw", str(LARGE_DOLLARS), "USD")


def wait_for(node, trader, *states):
    """Wait until the withdrawals have these states, newest first."""
    wait_until(lambda: node.advance(1) or [one.state for one in trader.withdrawals()] == [*states])


def test_a_large_withdrawal_waits_as_announced_and_a_small_one_does_not(
    outcry, tmp_path, monkeypatch
):
    monkeypatch.setenv("OUTCRY_WALLET", "owner.json")
    outcry("wallet", "new", "--light")
    wallet = Wallet.load("owner.json", "secret")
    with windowed_node(tmp_path / "net") as node, Trader.connect(node.url, wallet) as trader:
        monkeypatch.setenv("OUTCRY_NODE", node.url)
        monkeypatch.setenv("OUTCRY_EVM", node.evm)
        node.deposit(wallet.address, USD=RICH_DOLLARS)
        wait_until(lambda: trader.status().evm.window_s)
        preview = outcry("withdraw", "10", "USD", "--dry-run").out
        assert f"pays up to {INSTANT_DOLLARS} USD at once" in preview
        assert trader.withdrawal_wait("USD", INSTANT_DOLLARS).wait_ms == 0
        done = outcry(*LARGE, "--json")
        assert "waits while validators can dispute" in done.err
        assert json.loads(done.out)["wait_ms"] == 1_000 * WINDOW_S
        assert "waits" not in outcry("withdraw", "10", "USD").err
        wait_for(node, trader, "paid", "committed")
        large = trader.withdrawals()[1]
        assert instant(large.final_ms) in outcry("wallet", "claim").err

        raise_alarm(node, large.rollup)
        wait = trader.withdrawal_wait("USD", LARGE_DOLLARS)
        listed = json.loads(outcry("wallet", "withdrawals", "--json").out)["withdrawals"]
        assert listed[1]["final_ms"] == wait.time_ms + wait.wait_ms > large.final_ms
        assert "waits" in outcry("wallet", "withdrawals").out
        assert "raised an alarm" in outcry(*LARGE, "--dry-run").out
        wait_until(lambda: (guard := trader.status().evm.guard) and guard.extended_rollup)
        assert "raised an alarm" in outcry("wallet", "withdrawals").err
        node.mint(wallet.address, USD=1)
        assert (
            "warning: validators have raised"
            in outcry("wallet", "deposit", "1", "USD", "--no-wait").err
        )

        skip_on_chain(node, 10 * WINDOW_S)
        wait_for(node, trader, "paid", "paid")


def test_a_withdrawal_of_a_dropped_rollup_block_is_shown_as_undone(outcry, tmp_path):
    with windowed_node(tmp_path / "net") as node:
        wallet, cluster = node.wallet(USD=RICH_DOLLARS), Cluster(tmp_path / "net")
        wallet.save("owner.json", "secret", light=True)
        operator_wallet(cluster, "v0").save("outcry-wallet.json", "secret", light=True)
        config = str(cluster.layout.node("v0") / "config.toml")
        with Trader.connect(node.url, wallet) as trader:
            trader.confirm(trader.withdraw("USD", LARGE_DOLLARS))
            wait_for(node, trader, "committed")
            number = str(trader.withdrawals()[0].rollup)
            done = outcry("settlement", "confirm", number, "--config", config, "--yes")
            assert "has ended" in done.out, done.err
            wait_for(node, trader, "signed")
            wait_until(lambda: trader.status().evm.stopped)
        shown = outcry("wallet", "withdrawals", "--node", node.url, "--wallet", "owner.json")
        assert "undone" in shown.out
        assert "outcry exit" in shown.err
        attempts = product([LARGE, ("withdraw", "all")], ["--dry-run", "--yes"])
        for words, option in [*attempts, (("account", "close", "--all"), "--yes")]:
            refused = outcry(*words, option, "--node", node.url, "--wallet", "owner.json")
            assert refused.code == 1
            assert refused.err.startswith("error E420"), "no wait is announced before it"
