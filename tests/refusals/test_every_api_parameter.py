"""Each parameter of each route and stream request refuses wrong values in plain words."""

import json
from typing import get_args
from urllib.parse import quote

import httpx
import pytest
from msgspec.structs import fields
from trio_websocket import open_websocket_url

from outcry.node.api.application import ROUTES
from outcry.node.api.route import JSON, MSGPACK
from outcry.node.api.topics import TOPICS, Request
from outcry.primitives import codec
from tests.refusals.wrong import TEXTS, VALUES, flaw
from tests.sizes import sample, sized


@pytest.fixture(scope="module")
def client(node):
    with httpx.Client(base_url=node.url, trust_env=False) as client:
        yield client


@pytest.fixture(scope="module")
def right(node):
    """Values that pass, so that the one wrong value is what gets refused."""
    address = node.wallet(USD=100).address
    return {
        **dict.fromkeys(["address", "account", "accounts"], address),
        **dict.fromkeys(["symbol", "market", "room", "ticker_id"], "BTC-PERP"),
        **dict.fromkeys(["id", "lock"], "0x" + "00" * 32),
        "side": "buy",
    }


def flaw_of(response):
    assert response.status_code not in (429, 500), response.request.url
    return "" if response.is_success else flaw(str(response.json()["error"]))


@pytest.mark.long
def test_paths_and_queries(client, right):
    flaws = {}
    for route in ROUTES:
        known = {field.encode_name: field.required for field in fields(route.parameters)}
        needed = {name: right.get(name, "1") for name in known if known[name]}
        others = ["integers", "unknown"] if route.path == "/v1/status" else []
        for name in [*known, *others]:
            for text in sized(TEXTS[1:3], TEXTS):
                query = needed | {name: text}
                parts = {part: quote(query.pop(part), safe="") for part in route.path_names}
                response = client.request(route.method, route.path.format(**parts), params=query)
                flaws[flaw_of(response)] = route.path, name
    assert list(flaws) == [""], flaws


def test_bodies(client):
    flaws, values = {}, ["0x12", *sample(VALUES, 2)]
    for route in [route for route in ROUTES if isinstance(route.body, dict)]:
        names = [field.encode_name for field in fields(route.body[JSON])]
        for body in [*values, *({name: value} for name in [*names, "x"] for value in values)]:
            flaws[flaw_of(client.request(route.method, route.path, json=body))] = route.path
        for value in values if MSGPACK in route.body else ():
            packed = codec.encode([str(value) if value == 10**30 else value])
            response = client.post(route.path, content=packed, headers={"content-type": MSGPACK})
            flaws[flaw_of(response)] = route.path
    assert list(flaws) == [""], flaws


def stream_requests(right, values):
    for kind in get_args(Request):
        for name in ["op", "unknown", *kind.__struct_fields__]:
            request = {"op": kind.__struct_config__.tag}
            if "channel" not in kind.__struct_fields__:
                yield from (request | {name: value} for value in values)
                continue
            channels = [channel for channel, topic in TOPICS.items() if name in topic.fields]
            for channel in channels or ["trades"]:
                topic = {part: right[part] for part in TOPICS[channel].fields if part in right}
                yield from ({**request, "channel": channel, **topic, name: one} for one in values)


async def test_stream_requests(node, right, monkeypatch):
    monkeypatch.setattr("outcry.node.api.stream.FAULTS_MAX", 1_000)  # all go over one stream
    flaws = {}
    for value in [TEXTS[2], *sample(VALUES, 2)]:
        async with open_websocket_url(node.url.replace("http", "ws") + "/v1/stream") as socket:
            for request in [value, *stream_requests(right, [value])]:
                await socket.send_message(json.dumps(request))
                answer = json.loads(await socket.get_message())
                assert answer.get("error", {}).get("code") != "E429"
                flaws[flaw(str(answer.get("error") or answer.get("results")))] = str(request)[:99]
    assert list(flaws) == [""], flaws


@pytest.mark.parametrize(
    ("path", "meant"),
    [
        *((f"markets/{name}/book", "XOM-USD") for name in ("xom_usd", "XOM/USD", "XMO-USD")),
        ("markets/XOMUSDT/trades", "XOM-USD"),
        ("perpetuals/BTC PERP", "BTC-PERP"),
        ("accounts/{address}/risk?reference=USDC", "USD"),
        ("markets/XOM-USD/book?dept=1", "depth"),
    ],
)
def test_a_misspelt_name_gets_the_near_one(client, right, path, meant):
    error = client.get("/v1/" + path.format(**right)).json()["error"]
    assert f"did you mean {meant}" in error["message"]
