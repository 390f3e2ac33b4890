"""The settings of bots, as far as they can be checked without the bots."""

import json
import sys

import pytest
import trio
from msgspec import structs

from outcry.client import Trader, Wallet
from outcry.connector import bots
from outcry.connector.api import now_ms
from outcry.connector.bots.target import NoMarkets
from outcry.connector.credentials import Credentials
from tests.client import single_node
from tests.connector.bot import events, limit
from tests.waiting import until

URL = "http://127.0.0.1:9123"
CONSTANTS = """
from types import SimpleNamespace
REST = "https://api.binance.{}/api/"
SPOT = "wss://stream.binance.{}:9443/ws"
FUTURES = "wss://fstream.binance.{}/market/stream"
ORDERS = "wss://ws-api.binance.{}:443/ws-api/v3"
DEFAULT_FEES = SimpleNamespace()
"""
SHOW = """
from hummingbot.binance_perpetual import *
print(REST, SPOT, FUTURES, ORDERS, DEFAULT_FEES.taker_percent_fee_decimal)
"""


@pytest.mark.long
async def test_freqtrade_gets_the_markets_and_the_fee_of_the_network(owner):
    text = await bots.settings("freqtrade", owner, URL, Credentials.create(), is_futures=True)
    config = json.loads(text)
    assert "BTC/USD:USD" in config["exchange"]["pair_whitelist"]
    assert (config["stake_currency"], config["fee"]) == ("USD", 0.0015)


@pytest.mark.long
async def test_the_launcher_replaces_constants_in_the_program_that_it_starts(owner, tmp_path):
    text = await bots.settings("hummingbot", owner, URL, Credentials.create(), is_futures=False)
    (tmp_path / "launcher.py").write_text(text)
    (tmp_path / "hummingbot").mkdir()
    (tmp_path / "hummingbot" / "binance_perpetual.py").write_text(CONSTANTS)
    command = [sys.executable, "launcher.py", sys.executable, "-c", SHOW]
    assert (await trio.run_process(command, cwd=tmp_path, capture_stdout=True)).stdout.split() == [
        b"http://127.0.0.1:9123/api/",
        b"ws://127.0.0.1:9123/stream/ws",
        b"ws://127.0.0.1:9123/fstream/market/stream",
        b"ws://127.0.0.1:9123/ws-api/v3",
        b"0.0015",
    ]


@pytest.mark.long
@pytest.mark.parametrize("how", ["copied", "renamed"])
async def test_the_launcher_replaces_the_hook_of_an_earlier_one(owner, tmp_path, how):
    text = await bots.settings("hummingbot", owner, URL, Credentials.create(), is_futures=False)
    (tmp_path / "launcher.py").write_text(text)
    hook = tmp_path / "launcher.site" / "sitecustomize.py"
    hook.parent.mkdir()
    if how == "copied":  # scp and zip turn a link into a file
        hook.write_text(text.replace(":9123", ":9100"))
    else:
        hook.symlink_to("../earlier.py")
    show = "import sitecustomize; print(sitecustomize.SETTINGS['address'])"
    command = [sys.executable, "launcher.py", sys.executable, "-c", show]
    shown = await trio.run_process(command, cwd=tmp_path, capture_stdout=True)
    assert shown.stdout == b"127.0.0.1:9123\n"


@pytest.mark.long
async def test_a_new_run_of_a_bot_can_leave_out_what_the_last_one_missed(bot):
    key = (await bot.post("/api/v3/userDataStream"))["listenKey"]
    async with bot.user_data():
        pass
    await bot.post("/api/v3/order", **limit("BUY", 1, "0.9"))
    started_ms = now_ms() + 1
    await until(lambda: now_ms() > started_ms)
    missed = await bot.post("/api/v3/order", **limit("BUY", 2, "0.9"))
    async with bot.socket(f"/since/{started_ms}/ws/{key}") as socket:
        [event] = await events(socket, 1, "executionReport")
    assert event["i"] == missed["orderId"]


@pytest.mark.long
async def test_a_network_without_a_dollar_has_no_settings_for_futures(tmp_path, monkeypatch):
    dollar, coin = single_node.EXCHANGE.tokens
    tokens = [structs.replace(dollar, symbol="EUR"), coin]
    exchange = structs.replace(single_node.EXCHANGE, tokens=tokens)
    monkeypatch.setattr(single_node, "EXCHANGE", exchange)
    with single_node.local_network(tmp_path, realtime=False) as network:
        async with Trader.connect(network.url, Wallet.create()) as trader:
            with pytest.raises(NoMarkets):
                await bots.settings("ccxt", trader, URL, Credentials.create(), is_futures=True)
