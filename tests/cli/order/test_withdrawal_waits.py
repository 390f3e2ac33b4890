"""A trader learns before a withdrawal that it will wait."""

import json
import sys
from io import StringIO

import pytest

from outcry.client import Wallet
from outcry.client.synchronous import Trader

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
