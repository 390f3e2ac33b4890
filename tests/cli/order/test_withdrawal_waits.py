"""A trader learns before a withdrawal that it will wait."""

import json
import sys
from io import StringIO

import httpx
import pytest

from outcry.client import Scope, Wallet
from outcry.client.synchronous import Trader
from outcry.exchange.money import light_rollups
from outcry.testing import local_node
from tests.waiting import wait_until

DAY_S = 86_400
DOLLARS = 2_000_000_000
TOO_MUCH = ("withdraw", str(DOLLARS // 8), "USD")


class Terminal(StringIO):
    def isatty(self):
        return True


@pytest.mark.long
def test_the_command_shows_the_limit_and_asks_or_warns_before_a_wait(
    outcry, outcry_node, monkeypatch
):
    monkeypatch.setenv("OUTCRY_NODE", outcry_node.url)
    monkeypatch.setenv("OUTCRY_WALLET", "owner.json")
    outcry("wallet", "new", "--light")
    wallet = Wallet.load("owner.json", "secret")
    outcry_node.deposit(wallet.address, USD=DOLLARS)
    assert "all USD may leave" in outcry(*TOO_MUCH, "--dry-run").out
    assert "are free" in outcry("withdraw", str(DOLLARS + 1), "USD", "--dry-run").err
    outcry_node.advance(3 * DAY_S - outcry_node.time_ms // 1_000 % DAY_S, step=DAY_S)
    assert "daily limit on outflow: 200" in outcry(*TOO_MUCH, "--dry-run").out
    with Trader.connect(outcry_node.url, wallet) as trader:
        monkeypatch.setattr(sys, "stdin", Terminal("n\n"))
        assert outcry(*TOO_MUCH).code
        assert trader.withdrawal_wait("USD").limit.queued == 0

        monkeypatch.setattr(sys, "stdin", StringIO())
        done = outcry(*TOO_MUCH, "--json")
        assert "is held until about" in done.err
        assert 0 < json.loads(done.out)["wait_ms"] <= 1_000 * DAY_S
        assert trader.withdrawal_wait("USD").limit.queued > 0


@pytest.mark.long
def test_fresh_proceeds_are_announced_to_wait_and_are_committed_with_a_full_block(
    outcry, monkeypatch
):
    monkeypatch.setenv("OUTCRY_WALLET", "owner.json")
    outcry("wallet", "new", "--light")
    wallet = Wallet.load("owner.json", "secret")
    with local_node(vault=True) as node, Trader.connect(node.url, node.wallet(USD=900)) as payer:

        def settle():
            node.advance(10)
            node.wait_for_vault()
            return sorted(one.units // 10**6 for one in payer.account_withdrawals(wallet.account))

        def state():
            return httpx.get(f"{node.url}/v1/envelopes/0x{payment.id.hex()}").json()["state"]

        monkeypatch.setenv("OUTCRY_NODE", node.url)
        payer.confirm(payer.authorize(Scope.TRANSFER | Scope.WITHDRAW))
        node.deposit(wallet.address, USD=100)
        assert outcry("wallet", "authorize", "--scope", "trade,withdraw").code == 0
        assert outcry("withdraw", "10", "USD").err == ""
        assert settle() == [10]

        monkeypatch.setattr(light_rollups, "ALWAYS_FULL_ACCOUNTS_MAX", 0)
        payer.confirm(payment := payer.pay("USD", "500", wallet.account))
        assert outcry("withdraw", "20", "USD").err == ""
        warning = outcry("withdraw", "300", "USD").err
        assert "more than 70 USD must wait" in warning
        assert "outcry wallet expedite MAX_FEE USD" in warning
        assert (settle(), state()) == ([10, 20], "executed")

        assert "E006" in outcry("wallet", "expedite", "0.01", "USD").err
        assert outcry("wallet", "expedite", "5", "USD").code == 0
        assert settle() == [10, 20, 300]
        wait_until(lambda: settle() and state() in ("committed", "final"))
