"""A node in the process of a test: blocks on demand, a virtual clock, and a vault if asked for."""

import math
import sys
import threading
from contextlib import nullcontext

import httpx
import psutil
import pytest
import trio

from outcry import AmountOffGrid, InvalidKey, Trader, UnknownSymbol, Wallet
from outcry.client import synchronous
from outcry.client.faults import RefusedByNode
from outcry.consensus import Tick
from outcry.devnet.faults import MarketUnreadable, NotReadyInTime
from outcry.devnet.layout import Layout
from outcry.devnet.steering import SteeringRefused
from outcry.node.execution.ledger import Ledger
from outcry.testing import _node, local_node
from tests.waiting import wait_until

DAY_S = 86_400
USD = 10**6


@pytest.fixture
def trader(outcry_node):
    wallet = outcry_node.wallet(USD=10_000, xom="100.5")
    with synchronous.Trader.connect(outcry_node.url, wallet, evm=outcry_node.evm) as connected:
        connected.confirm(connected.authorize())
        yield connected


def free(trader):
    return {one.symbol: one.free for one in trader.balances() if one.free}


def test_prices_are_fresh_after_a_long_step_though_an_event_was_waiting(outcry_node):
    validator = outcry_node._validator

    async def advance():
        validator.node.post(Tick())
        await validator.advance(5_000, 5_000)

    outcry_node.advance(5)
    for _ in range(4):
        outcry_node._call(advance)
        markets = httpx.get(f"{outcry_node.url}/v1/perpetuals", trust_env=False).json()["markets"]
        assert {market["state"] for market in markets} == {"good"}


def test_a_restarted_node_makes_blocks_while_the_clock_stands(tmp_path):
    with local_node(tmp_path) as node:
        config, passphrase = node.log.with_name("config.toml"), Layout(tmp_path).passphrase
    with _node.LocalNode(config, passphrase.read_text(), vault=False) as restarted:
        restarted.advance(0)
        assert restarted.height > node.height


def test_sealed_orders_trade_while_the_clock_stands(outcry_node, trader):
    assert free(trader) == {"USD": 10_000 * USD, "XOM": 100_5000_0000}
    began_ms, height = outcry_node.time_ms, outcry_node.height
    with synchronous.Trader.connect(outcry_node.url, outcry_node.wallet(USD=20)) as buyer:
        buyer.confirm(buyer.authorize())
        trader.confirm(trader.sell("XOM-USD", "10", "1"))
        buyer.confirm(buyer.buy("XOM-USD", "10", "1"))
        assert free(buyer)["XOM"] == 9_9800_0000  # less the fee
    assert outcry_node.height > height
    assert outcry_node.time_ms == began_ms


@pytest.mark.long
async def test_it_serves_a_test_that_has_an_event_loop(outcry_node):
    async with Trader.connect(outcry_node.url, outcry_node.wallet(USD=1)) as trader:
        outcry_node.advance(5)
        assert (await trader.status()).time_ms == outcry_node.time_ms


@pytest.mark.long
def test_a_key_can_chat_at_once(trader):
    trader.say("XOM-USD", "hello")
    assert [one.text for one in trader.history("XOM-USD")] == ["hello"]


def test_each_step_has_a_block_at_its_exact_time(outcry_node):
    began_ms, height = outcry_node.time_ms, outcry_node.height
    outcry_node.advance(10, step=3)
    with httpx.Client(base_url=outcry_node.url, trust_env=False, verify=False) as api:
        heights = range(height + 1, outcry_node.height + 1)
        times = {api.get(f"/v1/blocks/{one}").json()["time_ms"] - began_ms for one in heights}
    assert times - {0} == {3_000, 6_000, 9_000, 10_000}
    assert outcry_node.time_ms == began_ms + 10_000


def test_a_block_can_be_had_without_any_time(outcry_node):
    began_ms, height = outcry_node.time_ms, outcry_node.height
    outcry_node.advance(0)
    assert outcry_node.height > height
    assert outcry_node.time_ms == began_ms


@pytest.mark.long
@pytest.mark.outcry(markets=["CALL-USD:auction=60000"])
def test_an_auction_waits_for_the_clock(outcry_node, trader):
    with synchronous.Trader.connect(outcry_node.url, outcry_node.wallet(USD=20)) as buyer:
        buyer.confirm(buyer.authorize())
        outcry_node.advance((60_000 - outcry_node.time_ms % 60_000) / 1_000, step=60)
        trader.confirm(trader.sell("CALL-USD", "10", "1"))
        buyer.confirm(buyer.buy("CALL-USD", "10", "1"))
        assert "XOM" not in free(buyer)
        outcry_node.advance(60, step=30)
        assert "XOM" in free(buyer)


@pytest.mark.long
def test_prices_are_constant_until_they_are_set(outcry_node, trader):
    outcry_node.advance(30)
    assert {(one.state, one.mark) for one in trader.perpetuals()} == {
        ("good", 600_000),
        ("good", 300_000),
        ("good", 100_000),
    }
    for price in range(60_100, 60_600, 100):
        outcry_node.advance(price % 7 / 10)
        outcry_node.set_price("btc", price)
        assert trader.perpetuals.market("BTC-PERP").mark == price * 10


@pytest.mark.long
def test_days_pass_in_large_steps_and_the_network_goes_on(outcry_node, trader):
    outcry_node.advance(3 * DAY_S, step=DAY_S / 4)
    assert trader.validators().epoch > 1
    assert trader.perpetuals.market("BTC-PERP").state == "halted"
    outcry_node.advance(15)
    assert trader.perpetuals.market("BTC-PERP").state == "good"
    outcry_node.deposit(trader.wallet.address, USD=5)
    trader.confirm(trader.withdraw("USD", "5"))
    trader.confirm(trader.sell("XOM-USD", "10", "1"))
    assert free(trader) == {"USD": 10_000 * USD, "XOM": 90_5000_0000}


@pytest.mark.long
@pytest.mark.outcry(vault=True, realtime=True)
def test_with_a_vault_money_comes_from_the_chain_and_returns(outcry_node, trader):
    outcry_node.mint(trader.address, USD=70)
    trader.wait_credited(trader.deposit("USD", "70"))
    assert free(trader)["USD"] == 10_070 * USD
    trader.confirm(trader.withdraw("USD", "30"))
    wait_until(lambda: [(w.units, w.state) for w in trader.withdrawals()] == [(30 * USD, "paid")])


@pytest.mark.long
def test_no_connection_to_its_chain_outlives_it():
    with local_node(vault=True) as node:
        port = httpx.URL(node.evm).port
    connections = psutil.Process().net_connections()
    assert [one for one in connections if one.raddr and one.raddr.port == port] == []


@pytest.mark.long
def test_an_endless_recursion_remains_an_error_that_the_stack_holds():
    sys.setrecursionlimit(100_000)  # as the import of py_ecc leaves it
    with local_node():
        assert sys.getrecursionlimit() == _node.RECURSION_FRAMES_MAX


def test_its_log_is_a_file_in_its_folder_and_not_the_output_of_the_test(tmp_path, capsys):
    with local_node(str(tmp_path)) as node:
        assert node.log.is_relative_to(tmp_path)
        assert '"event": "api_listening"' in node.log.read_text()
    assert capsys.readouterr() == ("", "")


@pytest.mark.parametrize(
    "mark", [pytest.mark.outcry(True), pytest.mark.outcry(valut=True)], ids=["unnamed", "unknown"]
)
def test_a_wrong_mark_is_refused_with_the_options(request, mark):
    request.applymarker(mark)
    with pytest.raises(_node.LocalNodeMisused, match="markets, vault, realtime"):
        request.getfixturevalue("outcry_node")


@pytest.mark.long
def test_two_nodes_are_two_networks_and_leave_nothing_behind():
    with local_node() as first, local_node() as second:
        assert first.genesis.network_id() != second.genesis.network_id()
        second.advance(100, step=100)
        assert second.time_ms > first.time_ms + 50_000
    assert not first.log.exists()
    assert "outcry node" not in [thread.name for thread in threading.enumerate()]
    with pytest.raises(httpx.ConnectError):
        httpx.get(first.url, trust_env=False)
    with pytest.raises(_node.LocalNodeMisused, match="has stopped"):
        first.advance(1)


def test_what_it_cannot_do_is_refused_and_it_goes_on(outcry_node):
    address = Wallet.create().address
    for fault, words, call in [
        (UnknownSymbol, "choose one of XOM", lambda: outcry_node.wallet(EUR=1)),
        (AmountOffGrid, "not exact", lambda: outcry_node.wallet(USD=0.1)),
        (AmountOffGrid, "not above zero", lambda: outcry_node.wallet(USD=-1)),
        (InvalidKey, "not an address", lambda: outcry_node.deposit("alice", USD=1)),
        (InvalidKey, "not an address", lambda: outcry_node.deposit(bytes(19), USD=1)),
        (InvalidKey, "not an address", lambda: outcry_node.deposit(Wallet.create(), USD=1)),
        (SteeringRefused, "no price", lambda: outcry_node.set_price("DOGE", 1)),
        (SteeringRefused, "above 0", lambda: outcry_node.set_price("BTC", 0)),
        (_node.LocalNodeMisused, "vault=True", lambda: outcry_node.mint(address, USD=1)),
        (_node.LocalNodeMisused, "0 or more", lambda: outcry_node.advance(-1)),
        (_node.LocalNodeMisused, "0 or more", lambda: outcry_node.advance(math.nan)),
        (_node.LocalNodeMisused, "0.001", lambda: outcry_node.advance(1, step=0)),
        (_node.LocalNodeMisused, "step=2592", lambda: outcry_node.advance(30 * DAY_S)),
        (_node.LocalNodeMisused, "number", lambda: outcry_node.advance("5")),
        (MarketUnreadable, "not a rule.*opening", local_node(markets=["A:fast"]).__enter__),
        (_node.LocalNodeMisused, "a list", local_node(markets="CALL-USD").__enter__),
        (_node.LocalNodeMisused, "True or False", local_node(vault="no").__enter__),
        (_node.LocalNodeMisused, "not empty", local_node(outcry_node.log.parent).__enter__),
    ]:
        with pytest.raises(fault, match=words):
            call()
    outcry_node.advance(1)


def test_what_ends_the_node_is_raised_in_the_test(monkeypatch):
    async def fail(*_):
        raise OSError("the disk is full")

    with pytest.raises(OSError, match="disk is full"), local_node() as node:  # noqa: PT012
        monkeypatch.setattr(Ledger, "_publish", fail)
        node.advance(1)


def test_a_node_that_makes_no_blocks_is_reported_with_its_log(outcry_node, monkeypatch):
    async def hang(*_):
        await trio.sleep_forever()

    monkeypatch.setattr(Ledger, "_publish", hang)
    monkeypatch.setattr(_node, "STALLED_S_MAX", 0.01)
    with pytest.raises(NotReadyInTime, match="api_listening"):
        outcry_node.advance(1)
    monkeypatch.undo()


@pytest.mark.long
@pytest.mark.parametrize("is_development", [True, False])
def test_only_on_a_development_chain_a_withdrawal_believes_a_time_far_ahead(
    outcry_node, trader, monkeypatch, is_development
):
    if not is_development:
        monkeypatch.setattr("outcry.client.envelopes.expiry.DEVELOPMENT_CHAINS", ())
    outcry_node.advance(DAY_S, step=DAY_S)
    with nullcontext() if is_development else pytest.raises(RefusedByNode, match="expire"):
        trader.confirm(trader.withdraw("USD", "10"))
    assert (free(trader)["USD"] < 10_000 * USD) is is_development
