"""The routes of feeds and outcome markets, on a node in this process."""

import threading
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import patch

import httpx
import pytest

from outcry.features.feeds.rules.timing import KEPT_MS
from outcry.features.feeds.service.history import FeedRecorder, stored_feed
from outcry.features.feeds.service.proofs import FeedProofs
from outcry.features.feeds.service.tables import EndedFeedRow
from outcry.features.outcomes.types.actions import OpenOutcome
from outcry.storage import ChainRecord
from tests.features.outcomes.local import (
    add_feed,
    advance_to,
    decide,
    next_stage,
    report,
    send,
    trader_of,
)
from tests.features.outcomes.world import buy, sell
from tests.node.api.api_perpetual_world import route_of
from tests.node.api.api_promise import breaches
from tests.waiting import WAIT_S

ANY_FEE = 10**12


@pytest.fixture
def get(outcry_node):
    with httpx.Client(base_url=f"{outcry_node.url}/v1/", timeout=60, trust_env=False) as http:
        document = http.get("openapi.json").json()

        def get(path, status=200, **parameters):
            response = http.get(path, params=parameters)
            assert response.status_code == status, response.text
            if status == 200:
                responses = document["paths"][route_of(f"/v1/{path}")]["get"]["responses"]
                [declared], shapes = responses["200"]["content"].values(), document["components"]
                assert not [*breaches(declared["schema"], response.json(), shapes["schemas"])]
            return response.json()

        yield get


def fields(item, names):
    return tuple(item[name] for name in names.split())


def test_routes_follow_a_market_from_its_opening_to_its_payout(outcry_node, get):
    feed, dollar = add_feed(outcry_node), get("outcome-terms")["contract_units"]
    with trader_of(outcry_node) as alice, trader_of(outcry_node) as bob:
        send(alice, OpenOutcome(feed, 10, ANY_FEE), buy(15, "yes", 60))
        send(bob, buy(10, "no", 40), buy(3, "no", 30))
        send(alice, sell(4, "yes", 80))
    own = f"accounts/0x{alice.address.hex()}"
    market, account = get("outcomes/1"), get(f"{own}/outcomes")
    assert market["question"] == "Rain in Berlin: above 1 mm?"
    assert fields(market, "state result bid ask last interest") == ("open", None, 60, 70, 60, 10)
    assert get("outcomes/1/book") == {"bids": [[60, 5]], "asks": [[70, 3], [80, 4]]}
    assert [fields(one, "yes no yes_offered") for one in account["positions"]] == [(10, 0, 4)]
    assert [fields(one, "side remaining") for one in account["orders"]] == [("buy", 5), ("sell", 4)]
    assert account["bond_units"] == 100 * dollar
    assert stored_feed(bytes.fromhex(get("feeds/1/signed-proof")["record"][2:])).state == "pending"

    report(outcry_node, feed, 25)
    assert [one["value_text"] for one in get("feeds/1/reports")["reports"]] == ["2.5 mm"]
    assert fields(get("outcomes/1"), "state bid") == ("closed", None)
    next_stage(outcry_node, feed)
    assert fields(get("outcomes/1"), "state result") == ("decided", "yes")
    next_stage(outcry_node, feed)

    paid = get("outcomes/1")
    assert fields(paid, "state result last volume") == ("paid", "yes", 60, 10)
    assert fields(paid, "question opener") == fields(market, "question opener")
    assert get("outcomes") == get("outcomes", state="paid", feed=2) == {"outcomes": []}
    assert get("outcomes", state="paid") == get("outcomes", state="paid", feed=1)
    assert get("outcomes", state="paid") == {"outcomes": [paid]}
    trades, entries = get("outcomes/1/trades")["trades"], get(f"{own}/outcome-history")["entries"]
    assert [fields(one, "side price size") for one in trades] == [("sell", 60, 10)]
    assert [fields(one, "kind yes units") for one in entries] == [
        ("result", 10, 10 * dollar),
        ("buy", 10, 6 * dollar),
    ]
    assert stored_feed(bytes.fromhex(get("feeds/1/signed-proof")["record"][2:])).state == "final"


@pytest.mark.long
def test_a_feed_that_has_left_the_state_is_in_the_history_without_a_proof(outcry_node, get):
    node = outcry_node._validator.node
    decide(outcry_node, add_feed(outcry_node), None)
    add_feed(outcry_node)
    void = get("feeds/1")
    assert fields(void, "state reason") == ("void", "cancelled")
    joined = FeedRecorder().add_snapshot(ChainRecord(node.index.newest()), node.exchange)
    assert [row.feed for row in joined.rows_of(EndedFeedRow)] == [1]

    advance_to(outcry_node, outcry_node.time_ms + KEPT_MS)
    assert [one["feed"] for one in get("feeds")["feeds"]] == [2]
    assert get("feeds/1") == void
    assert "has left the state" in get("feeds/1/signed-proof", 404)["error"]["message"]


@pytest.mark.long
def test_a_node_without_a_signed_state_asks_for_blocks_until_it_has_one(outcry_node, get):
    add_feed(outcry_node)
    outcry_node.advance(0)
    node, asked = outcry_node._validator.node, threading.Event()
    node.service(FeedProofs)._states._states.clear()  # as after a restart
    with patch.object(node, "want_blocks", asked.set), ThreadPoolExecutor() as apart:
        proof, height = apart.submit(get, "feeds/1/signed-proof"), outcry_node.height
        assert asked.wait(WAIT_S)
        while not proof.done():
            outcry_node.advance(0)
    assert proof.result()["state"]["proof"]["height"] > height
