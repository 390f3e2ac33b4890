"""What a node delivers for payments, through the SDK and the commands."""

import json
from pathlib import Path

import httpx
import pytest

from outcry.chat import _retention
from outcry.client import RefusedByNode, Wallet, files
from outcry.client.synchronous import Trader
from outcry.exchange.types.service_prices import GB, MONTH_MS
from outcry.features.marketplace.types.actions import SetListing, Variant
from outcry.features.pricing.service import downloads
from outcry.features.pricing.types.errors import NoDownloadCredit
from outcry.node.api.sending import ResponseSlots
from outcry.node.faults import TooManyRequests
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.marketplace.rules.world import terms
from tests.waiting import wait_until

pytestmark = pytest.mark.long


@pytest.fixture
def trader(outcry, outcry_node, monkeypatch):  # noqa: F811
    monkeypatch.setenv("OUTCRY_NODE", outcry_node.url)
    monkeypatch.setenv("OUTCRY_WALLET", "wallet.json")
    outcry("wallet", "new", "--light")
    wallet = Wallet.load("wallet.json", "secret")
    outcry_node.deposit(wallet.address, XOM=1_000)
    with Trader.connect(outcry_node.url, wallet) as made:
        made.confirm(made.authorize())
        yield made


@pytest.fixture
def command(outcry, trader):  # noqa: F811, ARG001
    """Run a command with the trader's wallet; what it prints."""
    Path("plan").write_text("hold")

    def run(line, code=0):
        done = outcry(*line.split())
        assert done.code == code, done.err
        return json.loads(done.out) if "--json" in line else done.out + done.err

    return run


def test_payments_show_in_the_shares_and_in_the_export(command, outcry_node, trader):
    assert "premium chat" in command("fees services")
    assert "add --yes" in command("fees subscribe group-video", code=2)
    command("fees subscribe group-video --yes")
    assert "premium-chat: none\ngroup-video: until 20" in command("fees subscriptions")
    lease = command("file put plan --lease 30d --pay --json")["lease"]
    assert 0 <= lease["until_ms"] - outcry_node.time_ms - MONTH_MS <= outcry_node.genesis.epoch_ms
    offered = terms(variants=[Variant(1, 10**6, 1)])
    trader.confirm(trader.batch([SetListing(0, 0, offered, 90, is_premium=False, fee_max=10**8)]))
    assert "it is featured until" in command("shop feature 1 --yes")
    assert "your bid waits until" in command("shop feature 1 --bid 80 --yes")
    assert "waiting" in command("shop featured --category home")
    command("shop cancel-bid 1")

    income = command("fees shares --json")["validator_sources"][0]
    assert (income["trading"], income["marketplace"]) == ("0", "35")
    assert income["chat_and_storage"].startswith("14.014")
    assert ",20,XOM,20,XOM,group video in block" in command("export")


def test_premium_chat_gives_history_and_space_until_it_ends(outcry_node, trader, monkeypatch):
    monkeypatch.setattr(_retention, "MESSAGE_BOUNDS", _retention.Bounds(30, 2, 2))
    trader.confirm(trader.pricing.subscribe("premium_chat"))
    trader.confirm(trader.rooms.set_room("lounge"))
    for number in range(7):
        trader.say("#lounge", str(number))

    def limits():
        said = httpx.get(f"{outcry_node.url}/v1/chat/%23lounge").json()["messages"]
        return len(said), trader.files().bytes_max

    assert limits() == (6, 5 * GB)
    outcry_node.advance(MONTH_MS // 1_000, step=MONTH_MS // 1_000)
    wait_until(lambda: limits() == (2, GB))


def test_credit_pays_once_for_each_download_beyond_the_free_rate(command, trader, monkeypatch):
    cid, take = trader.put_file("plan").cid, ResponseSlots.take
    command("fees buy-downloads 1 --yes")
    command(f"file get {cid} --pay")
    assert trader.pricing.download_credit(trader.address).bytes == GB

    def take_paid_only(slots, client):
        if client != trader.address.hex():
            raise TooManyRequests("busy; wait")
        return take(slots, client)

    async def get_twice(nodes, _cid, _path, _progress, locate):
        url = await locate(nodes.endpoints[0])
        async with httpx.AsyncClient() as http:
            return [(await http.get(url)).status_code for _ in range(2)]

    monkeypatch.setattr(ResponseSlots, "take", take_paid_only)
    monkeypatch.setattr(downloads, "BILLED_BYTES_MIN", GB // 2)
    with monkeypatch.context() as patch:
        patch.setattr(files, "get", get_twice)
        assert trader.pricing.get_file(cid, "copy") == [200, 400]
    assert trader.pricing.get_file(cid, "copy") == len("hold")
    with pytest.raises(RefusedByNode) as refused:
        trader.pricing.get_file(cid, "copy")
    assert refused.value.code == NoDownloadCredit.code
