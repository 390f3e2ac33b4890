"""A node proves the events of its newest blocks, within bounds."""

import httpx
import pytest

from outcry.client.synchronous import Trader
from outcry.node.api.allowance import Allowance
from outcry.node.api.routes import blocks
from outcry.node.execution import recent_blocks
from outcry.testing import local_node
from tests.node.api.api_promise import breaches


@pytest.fixture(scope="module")
def node():
    with local_node() as running:
        yield running


def events(node, height):
    return httpx.get(f"{node.url}/v1/blocks/{height}/signed-events", trust_env=False)


def executed(node):
    with Trader.connect(node.url, node.wallet(USD=10)) as trader:
        return trader.confirm(trader.authorize())


@pytest.mark.long
def test_the_blocks_reach_from_the_height_to_a_signed_state(node):
    done = executed(node)
    view = events(node, done.height).json()
    assert len(view["blocks"]) == view["height"] - done.height + 1
    assert done.id[2:] in view["blocks"][0]
    assert view["signatures"]
    document = httpx.get(f"{node.url}/v1/openapi.json", trust_env=False).json()
    schemas = document["components"]["schemas"]
    assert list(breaches(schemas["SignedEventsView"], view, schemas)) == []


@pytest.mark.parametrize("limit", ["RECENT_BLOCKS_MAX", "RECENT_BYTES_MAX"])
def test_a_block_beyond_the_limits_is_forgotten(node, monkeypatch, limit):
    old = executed(node)
    monkeypatch.setattr(recent_blocks, limit, 1)
    executed(node)
    assert events(node, old.height).json()["error"]["code"] == "E404"


def test_later_and_large_blocks_are_refused_at_once(node, monkeypatch):
    done = executed(node)
    assert events(node, done.height + 10**6).json()["error"]["code"] == "E404"
    monkeypatch.setattr(blocks, "EVENTS_BYTES_MAX", 10)
    assert "too large" in events(node, done.height).json()["error"]["message"]


@pytest.mark.long
def test_a_client_is_charged_for_the_bytes_of_the_blocks(node, monkeypatch):
    done, charged = executed(node), []
    monkeypatch.setattr(Allowance, "spend_bytes", lambda _self, _client, size: charged.append(size))
    shown = events(node, done.height).json()["blocks"]
    assert charged == [sum(len(bytes.fromhex(one[2:])) for one in shown)]
