"""Balances and reports say what is true once the vault has stopped."""

import json
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest
import trio

from outcry.cli.wallet import everything
from outcry.client.synchronous import Trader
from outcry.client.unwinding.running import Unwinding
from outcry.devnet.cluster import Cluster
from outcry.devnet.membership import operator_wallet
from tests.cli.order.test_large_withdrawals import wait_for
from tests.node.settlement.windowed import LARGE_DOLLARS, RICH_DOLLARS, skip_on_chain, windowed_node
from tests.waiting import WAIT_S, wait_until

pytestmark = pytest.mark.long


class Ending:
    """An owner whose large withdrawal waits in a rollup block that the operator can drop."""

    def __init__(self, node, folder, outcry, trader):
        self.node, self.outcry, self.trader = node, outcry, trader
        cluster = Cluster(folder)
        operator_wallet(cluster, "v0").save("operator.json", "secret", light=True)
        self._config = str(cluster.layout.node("v0") / "config.toml")
        trader.confirm(trader.withdraw("USD", 10))
        wait_for(node, trader, "paid")
        trader.confirm(trader.withdraw("USD", LARGE_DOLLARS))
        wait_for(node, trader, "committed", "paid")
        self._rollup = str(trader.withdrawals()[0].rollup)

    def stop_vault(self):
        self.last_free = self.dollars()["free"]
        options = "--config", self._config, "--wallet", "operator.json", "--yes"
        assert "has ended" in self.outcry("settlement", "confirm", self._rollup, *options).out
        wait_until(lambda: self.node.advance(1) or self.node._validator.node.anchor.is_stopped)

    def ask(self, *words):
        return json.loads(self.outcry(*words, "--json").out)

    def dollars(self, *options):
        rows = self.ask("wallet", "balance", *options)["tokens"]
        return next(row for row in rows if row["token"] == "USD")


@pytest.fixture
def ending(outcry, tmp_path, monkeypatch):
    with windowed_node(tmp_path / "net") as node:
        wallet = node.wallet(USD=RICH_DOLLARS)
        node.mint(wallet.account)
        wallet.save("owner.json", "secret", light=True)
        monkeypatch.setenv("OUTCRY_WALLET", "owner.json")
        monkeypatch.setenv("OUTCRY_NODE", node.url)
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
        with Trader.connect(node.url, wallet) as trader:
            trader.confirm(trader.authorize())
            yield Ending(node, tmp_path / "net", outcry, trader)


def check_balances_after_an_exit(ending):
    """Money that an exit has paid is no longer shown in the exchange."""
    evm = "--evm", ending.node.evm
    before = ending.dollars(*evm)
    assert (before["free"], before["exited"]) == ("0", False)
    assert before["at_end"] == ending.last_free
    skip_on_chain(ending.node, 86_400)  # the vault holds payments back for a while
    done = ending.outcry("exit", *evm, "--vault", f"0x{ending.node.genesis.vault.hex()}")
    assert done.code == 0, done.err
    after = ending.dollars(*evm)
    assert (after["free"], after["exited"]) == ("0", True)
    assert float(after["chain"]) > float(before["chain"])
    assert (ending.dollars()["free"], ending.dollars()["exited"]) == ("0", None)
    assert "yes" in ending.outcry("wallet", "balance", *evm).out
    for words in (), (ending.trader.wallet.address,):
        assert ending.ask("portfolio", "show", *words)["holdings"] == []
    for command in "show", "list":
        assert "outcry exit" in ending.outcry("account", command).out


def test_reports_stay_true_if_the_vault_stops_while_everything_is_withdrawn(ending, monkeypatch):
    trader, carry_out = ending.trader, Unwinding.carry_out
    trader.confirm(trader.buy("XOM-USD", size="10", price="1"))
    plan, halfway = trader.plan_withdraw_all(), threading.Barrier(2, timeout=WAIT_S)

    async def then_pause(*arguments):
        failed = await carry_out(*arguments)
        for _ in "before the stop", "after it":
            await trio.to_thread.run_sync(halfway.wait)
        return failed

    with monkeypatch.context() as patch, ThreadPoolExecutor(1) as pool:
        patch.setattr(Unwinding, "carry_out", then_pause)
        running = pool.submit(trader.withdraw_all, plan)
        halfway.wait()
        ending.stop_vault()
        halfway.wait()
        report = running.result()
    assert "orders" in [step.place for step in report.done]
    assert (report.has_ended, report.is_complete) == (True, False)

    async def earlier_plan(_trader):
        return replace(plan, _tasks=[])

    monkeypatch.setattr(everything, "_read_plan", earlier_plan)
    done = ending.outcry("withdraw", "all", "--yes")
    assert (done.code, "outcry exit --dry-run" in done.out) == (1, True)
    assert "repeat" not in done.out + done.err
    check_balances_after_an_exit(ending)
