"""A refusal names its real cause and the amount that would do, in the trader's units."""

import json

import httpx
import pytest
from trio_websocket import open_websocket_url

from outcry.client import AmountOffGrid, OrderRejected, Trader, synchronous
from outcry.client.transport.trust import reason_of
from outcry.exchange import reasons
from outcry.exchange.types.faults import WouldMatch
from outcry.exchange.types.scopes import Scope
from outcry.primitives.text.wording import duration_text
from tests.refusals.wrong import flaw
from tests.sizes import sample

DAY_S = 86_400


@pytest.fixture(scope="module")
def options(node, tmp_path_factory):
    """Options for a wallet with 1,000 USD, while another sells 2 XOM at 1.25 USD."""
    path, wallet = tmp_path_factory.mktemp("wallet") / "wallet.json", node.wallet(USD=1_000)
    with synchronous.Trader.connect(node.url, node.wallet(XOM=10, USD=5_000)) as maker:
        maker.confirm(maker.authorize())
        maker.confirm(maker.sell("XOM-USD", size="2", price="1.25"))
    with synchronous.Trader.connect(node.url, wallet) as trader:
        trader.confirm(trader.authorize(~Scope(0)))
    wallet.save(path, "secret", light=True)
    return ["--node", node.url, "--wallet", str(path)]


REFUSALS = [
    ("order place XOM-USD buy 1 1.26 --lifetime post-only", "would match at 1.25 USD"),
    ("order place XOM-USD buy 3 1.25 --lifetime fok", "offer 2 XOM"),
    ("order place XOM-USD buy 9 1.2 --twap 4s --slices 9", "at most 5 slices"),
    ("order place XOM-USD buy 9 1.2 --twap 4000d", "the time has to be"),
    ("order when XOM-USD falls 1.3 buy 1 1.3", "below 1.25 USD"),
    ("order place XMO-USD buy 1 1", "did you mean XOM-USD?"),
    ("order cancel-after 2", "5 seconds to 1 day"),
    ("order cancel-after 100000", "to 1 day"),
    ("order place BTC-PERP buy 1000000000 1", "has room for only"),
    ("position leverage BTC-PERP 101", "100"),
    ("margin add 0.0001 BTC", "steps of 0.001 BTC"),
    ("margin add 9000 BTC", "BTC more"),
    ("margin add 1 USDC", "did you mean USD?"),
    ("account balance", "outcry wallet balance"),
    ("withdraw 3 USD --fee 2", "1.5 USD"),
]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("command", "wanted"), sample(REFUSALS, 4))
def test_a_command_says_what_would_do(outcry, options, command, wanted):
    refusal = outcry(*command.split(), *options).err
    assert wanted in refusal
    assert not flaw(refusal)


async def test_a_lease_that_is_too_long_is_told_the_longest(node, tmp_path, monkeypatch):
    monkeypatch.setattr("outcry.features.leases.rules.LEASE_EPOCHS_MAX", 347)  # of a day each
    file, wallet = tmp_path / "file", node.wallet(USD=10)
    file.write_text("keep this")
    url = node.url.replace("http", "ws") + "/v1/stream"
    async with Trader.connect(node.url, wallet) as trader, open_websocket_url(url) as stream:
        await trader.confirm(await trader.authorize(~Scope(0)))
        await trader.confirm(await trader.leases.lease_file(file, 47 * DAY_S))
        request = {"op": "subscribe", "channel": "account", "account": wallet.address}
        await stream.send_message(json.dumps(request))
        await stream.get_message()
        with pytest.raises(OrderRejected, match="at most 347 days from now") as refused:
            await trader.confirm(await trader.leases.lease_file(file, 400 * DAY_S))
        (event,) = json.loads(await stream.get_message())["data"]["events"]
        assert event["next"] == refused.value.advice
        assert "for 300 days or less" in refused.value.advice
        await trader.confirm(await trader.leases.lease_file(file, 300 * DAY_S))
        with pytest.raises(OrderRejected, match="at most 347 days from now"):
            await trader.confirm(await trader.leases.lease_file(file, 10**12 * DAY_S))


async def test_the_sdk_refuses_what_is_no_duration(node):
    async with Trader.connect(node.url, node.wallet(USD=1)) as trader:
        for seconds in (float("nan"), float("inf"), "30 s", None):
            with pytest.raises(AmountOffGrid, match="give a number of seconds"):
                await trader.cancel_after(seconds)


def test_a_failed_connection_is_described_without_python():
    errors = httpx.ReadTimeout(""), httpx.ConnectError("[Errno 111] Connection refused")
    assert list(map(reason_of, errors)) == ["it took too long", "Connection refused"]


async def test_a_forgotten_reason_gives_way_to_the_meaning_of_its_code(node, monkeypatch):
    monkeypatch.setattr(reasons.Reasons, "find", lambda *_: None)
    async with Trader.connect(node.url, node.wallet(USD=10)) as trader:
        await trader.confirm(await trader.authorize())
        with pytest.raises(OrderRejected, match="cannot be cancelled automatically"):
            await trader.confirm(await trader.cancel_after(2))


def test_only_the_newest_reasons_are_kept(monkeypatch):
    monkeypatch.setattr(reasons, "REASONS_ITEMS_MAX", 1)
    kept = reasons.Reasons()
    for position in (0, 1):
        kept.note(b"id", position, WouldMatch("why"))
    assert [kept.find(b"id", position, WouldMatch.code) for position in (0, 1)] == [None, "why"]


def test_a_duration_is_never_rounded_up():
    texts = [duration_text(ms) for ms in (500, 60_000, 90_000, 30 * 10**9)]
    assert texts == ["0.5 seconds", "1 minute", "90 seconds", "347 days"]
