"""What a page needs beyond the routes' bare data: grouped books, old candles, and sentences."""

import re

import httpx
import msgspec
import pytest

from outcry.answers.account_events import RejectedView
from outcry.answers.orders import EnvelopeStatus
from outcry.exchange.types.actions import CancelAll, Together
from outcry.node.api.channels.book import STREAM_LEVELS
from outcry.settlement import artifacts
from tests.node.api.api_client import connected
from tests.node.api.api_world import MARKET, Trader, buy, sell
from tests.node.api.routes.test_api_market_data import read
from tests.node.api.test_api_stream import checksum, serving


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path) as world:
        world.alice, world.bob = Trader(1), Trader(2)
        await world.fund(world.alice, world.bob)
        url = world.url.replace("ws://", "http://").removesuffix("/v1/stream")
        async with httpx.AsyncClient(base_url=url, trust_env=False) as world.client:
            yield world


async def test_a_grouped_book_reaches_beyond_the_best_levels_and_follows_them(world):
    for first in range(1_000, 1_000 + 3 * STREAM_LEVELS, 50):
        await world.do(world.alice, *(buy(price, 1) for price in range(first, first + 50)))
    async with connected(world) as client:
        told = await client.subscribe("book", market=MARKET, group=100)
        assert (told["group"], told["data"]["bids"]) == (
            100,
            [[1200, 100], [1100, 100], [1000, 100]],
        )
        await world.do(world.bob, buy(1_001, 5), sell(2_001, 7))
        told = (await client.hear())["data"]
        assert (told["bids"], told["asks"]) == ([[1000, 105]], [[2100, 7]])
        assert told["checksum"] == checksum({1200: 100, 1100: 100, 1000: 105}, {2100: 7})
        await world.do(world.alice, CancelAll(None))
        assert dict((await client.hear())["data"]["bids"]) == {1200: 0, 1100: 0, 1000: 5}


async def test_a_grouped_book_is_a_subscription_of_its_own(world):
    await world.do(world.alice, buy(99, 1))
    async with connected(world) as client:
        plain = await client.subscribe("book", market=MARKET)
        assert ("group" in plain, plain["data"]["bids"]) == (False, [[99, 1]])
        assert (await client.subscribe("book", market=MARKET, group=25))["data"]["bids"] == [
            [75, 1]
        ]
        left = await client.ask(op="unsubscribe", channel="book", market=MARKET, group=25)
        assert (left["type"], left["group"]) == ("unsubscribed", 25)
        await world.do(world.alice, buy(98, 2))
        assert (await client.hear())["data"]["bids"] == [[98, 2]]


@pytest.mark.parametrize(("channel", "group"), [("book", 0), ("book", 11), ("trades", 10)])
async def test_another_group_is_refused(world, channel, group):
    async with connected(world) as client:
        told = await client.ask(op="subscribe", channel=channel, market=MARKET, group=group)
    assert told["error"]["code"] == "E401"


async def test_candles_are_read_back_page_by_page(world, monkeypatch):
    monkeypatch.setattr("tests.node.api.api_world.BLOCK_MS", 3_600_000)
    for price in range(100, 105):
        await world.submit(
            world.alice.sign(world.network, sell(price, 1)),
            world.bob.sign(world.network, buy(price, 1)),
        )
        await world.block()
    closes, path = [], f"/v1/markets/{MARKET}/candles?limit=2"
    page = (await read(world, path))["candles"]
    while page:
        closes[:0] = [candle["close"] for candle in page]
        page = (await read(world, f"{path}&to={page[0]['start_ms']}"))["candles"]
    assert closes == [100, 101, 102, 103, 104]


async def rejections(world, *wires):
    """What Alice hears of being rejected in a block with these envelopes, and their ids."""
    async with connected(world) as client:
        await client.subscribe("account", account=world.alice.hex)
        names = ["0x" + name.hex() for name in await world.submit(*wires)]
        await world.block()
        events = (await client.hear())["data"]["events"]
    return [event for event in events if event["type"] == "rejected"], names


async def test_a_rejected_action_is_explained_on_the_stream_and_by_its_envelope(world):
    wire = world.alice.sign(world.network, buy(100, 1), buy(10**6, 10**7, client_id="big"))
    [event], [name] = await rejections(world, wire)
    told = (await read(world, "/v1/errors"))["errors"]["E105"]
    assert told["message"] == "the account's free balance does not cover the action"
    assert told["next"].startswith("deposit more")
    told = {"message": event["message"], "next": event["next"]}
    assert re.fullmatch(r"this needs [\d.]+ (\w+), and [\d.]+ \1 are free", told["message"])
    assert re.fullmatch(r"deposit [\d.]+ [A-Z]+ more, or cancel other orders", told["next"])
    place = {"type": "rejected", "envelope": name, "position": 1, "client_id": "big"}
    assert event == {**place, "code": "E105", "whole": False, **told}
    assert (await read(world, f"/v1/envelopes/{name}")).items() >= told.items()


async def test_an_envelope_that_is_refused_at_its_turn_reaches_its_account(world):
    wire = world.alice.sign(world.network, buy(100, 1), last_valid=world.node.exchange.height + 1)
    async with connected(world) as client:
        await client.subscribe("account", account=world.alice.hex)
        [name] = await world.submit(wire)
        world.node.waiting.clear()  # the next block leaves it out
        await world.block()
        world.node.waiting.append(name)
        await world.block()
        [event] = (await client.hear())["data"]["events"]
    status = await read(world, f"/v1/envelopes/0x{name.hex()}")
    assert (event["type"], event["code"], event["whole"]) == ("rejected", "E103", True)
    assert (event["envelope"], event["next"]) == (status["id"], status["next"])
    assert event["message"] == "the envelope was valid up to height 3, and the network is at 4"


async def test_all_or_none_is_told_once_with_the_action_that_was_the_reason(world):
    wire = world.alice.sign(world.network, Together(), buy(100, 1), buy(10**6, 10**7))
    [event], _ = await rejections(world, wire)
    assert (event["position"], event["code"], event["whole"]) == (2, "E105", True)


def test_what_an_older_node_says_of_a_rejection_is_understood():
    event = {"type": "rejected", "envelope": "0x", "position": 0, "code": "E105", "client_id": ""}
    assert not msgspec.convert(event, RejectedView).whole
    status = {"id": "0x", "state": "rejected", "height": 1, "position": 0, "code": "E103"}
    assert msgspec.convert(status | {"rejections": []}, EnvelopeStatus).message == ""


async def test_every_code_has_a_sentence_and_a_next_step(world):
    errors = (await read(world, "/v1/errors"))["errors"]
    assert {"E020", "E103", "E213", "E401", "E429", "E808"} <= errors.keys()
    assert all(told["message"] and told["next"] for told in errors.values())


async def test_the_vault_is_told_with_its_abi(world):
    told, known = await read(world, "/v1/vault"), await read(world, "/v1/settlement")
    assert (told["address"], told["chain_id"]) == (known["vault"], known["chain_id"])
    assert told["abi"] == artifacts.load(artifacts.VAULTS[3]).abi
    assert told["guard_abi"] == artifacts.load("Guard").abi


@pytest.mark.long
def test_a_new_network_tells_the_abis_of_the_third_vault_and_its_guard(outcry_node):
    told = httpx.get(f"{outcry_node.url}/v1/vault", trust_env=False, timeout=None).json()
    assert told["abi"] == artifacts.load("Vault3").abi
    assert told["guard_abi"] == artifacts.load("Guard").abi
