"""The routes of feeds and outcome markets, on a node in this process."""

import httpx
import pytest

from outcry.features.feeds.service.history import stored_feed
from outcry.features.outcomes.types.actions import OpenIndexOutcome, OpenOutcome
from tests.features.outcomes.local import add_feed, next_stage, report, send, trader_of
from tests.features.outcomes.world import buy, sell

ANY_FEE = 10**12


@pytest.fixture
def get(outcry_node):
    with httpx.Client(base_url=f"{outcry_node.url}/v1/", timeout=60) as http:

        def get(path, status=200, **parameters):
            response = http.get(path, params=parameters)
            assert response.status_code == status, response.text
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
def test_lists_are_filtered_and_paged(outcry_node, get):
    feed, at_ms = add_feed(outcry_node), (outcry_node.time_ms // 60_000 + 3) * 60_000
    markets = outcry_node._validator.node.exchange.markets
    index = next(number for number, market in enumerate(markets) if market.is_perpetual)
    with trader_of(outcry_node) as alice:
        send(alice, OpenOutcome(feed, 10, ANY_FEE), OpenOutcome(feed, -5, ANY_FEE))
        send(alice, OpenIndexOutcome(index, at_ms, 1, ANY_FEE))
    report(outcry_node, feed, 0)

    def numbers(name, **parameters):
        return [one[name] for one in get(f"{name}s", **parameters)[f"{name}s"]]

    assert numbers("outcome") == [3, 2, 1]
    assert numbers("outcome", before=3, limit=1) == [2]
    assert numbers("outcome", state="closed") == numbers("outcome", feed=feed) == [2, 1]
    assert numbers("feed", state="pending") == [2, 1]
    assert numbers("feed", averages="false") == numbers("feed", before=2) == [1]
    assert numbers("feed", state="final") == []
    average = get("feeds/2")
    assert fields(average, "kind index") == ("index", markets[index].symbol)
    assert get("outcomes/3")["question"].endswith(f" UTC: above {average['step']} USD?")


@pytest.mark.long
@pytest.mark.outcry(version=8)
def test_a_network_before_protocol_9_has_neither_feeds_nor_markets(outcry_node, get):
    own = f"accounts/{outcry_node.wallet(USD=1).address}"
    for path in ("feeds", "outcomes", f"{own}/outcomes", f"{own}/outcome-history"):
        assert not any(get(path).values())
    for path in ("feeds/1", "feeds/1/reports", "feeds/1/signed-proof"):
        assert get(path, 404)["error"]["code"] == "E314"
    for path in ("outcomes/1", "outcomes/1/book", "outcomes/1/trades"):
        assert get(path, 404)["error"]["code"] == "E379"
    assert "protocol 9" in get("outcome-terms", 409)["error"]["message"]
