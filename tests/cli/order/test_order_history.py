"""What became of orders, on the command line."""

import json
from collections.abc import Callable, Iterator
from typing import Any

import pytest
import trio

from outcry.client import Wallet
from outcry.exchange.types.actions import CancelAll, Conditional, Lifetime, Trigger
from outcry.node.api.server import serve_api
from tests.node.api.api_served import in_thread
from tests.node.api.api_world import Trader, World, buy, sell

Outcry = Callable[..., Any]


@pytest.fixture(scope="module")
def alice(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[str]]:
    """Options that name her wallet, and a node that knows her: she has had a stop that was
    triggered, another that was cancelled, and an order that met her own."""
    place, urls = tmp_path_factory.mktemp("world"), list[str]()

    async def furnish(world: World, nursery: trio.Nursery) -> None:
        alice, bob = Trader(1), Trader(2)
        await world.fund(alice, bob)
        await world.do(bob, buy(200, 5), buy(199, 5))
        for price in 200, 150:
            stop = Conditional(sell(190, 8), Trigger.FALLS, price, 0, "")
            await world.do(alice, stop)
        await world.do(alice, sell(200, 1, lifetime=Lifetime.IOC))
        await world.do(alice, CancelAll(None))
        await world.do(alice, sell(300, 2))
        await world.do(alice, buy(300, 1))
        nursery.start_soon(world.make_blocks)
        urls.append(await nursery.start(serve_api, world.node, "127.0.0.1", 0))

    Wallet(bytes([1]) * 32, bytes([101]) * 32).save(place / "wallet.json", "secret", light=True)
    with in_thread(place, furnish):
        yield ["--node", urls[0], "--wallet", str(place / "wallet.json")]


def test_nothing_that_was_asked_for_is_missing(alice: list[str], outcry: Outcry) -> None:
    rows = json.loads(outcry("order", "history", "--json", *alice).out)["orders"]
    told = [(row["kind"], row["status"], row["average"], row["trigger"]) for row in rows]
    assert told == [
        ("order", "open", "", ""),
        ("order", "self", "", ""),
        ("order", "filled", "199.5", ""),
        ("order", "filled", "200", ""),
        ("conditional", "cancelled", "", "150"),
        ("conditional", "triggered", "199.5", "200"),
    ]
    shown = outcry("order", "history", "--market", "btc-usd", *alice).out
    assert "cancelled: it would have traded with your own order" in shown


def test_the_table_has_a_fee_only_where_it_was_paid(alice: list[str], outcry: Outcry) -> None:
    rows = json.loads(outcry("order", "history", "--json", *alice).out)["orders"]
    (placed,) = [row for row in rows if row["placed_for"]]
    (stop,) = [row for row in rows if row["order"] == placed["placed_for"]]
    assert stop["fee"] == placed["fee"] != ""
    assert outcry("order", "history", *alice).out.count(placed["fee"]) == 1


def test_an_order_that_others_make_way_for_says_so(alice: list[str], outcry: Outcry) -> None:
    words = ["order", "place", "BTC-USD"]
    older = json.loads(outcry(*words, "sell", "0.0002", "400", "--json", *alice).out)["orders"]
    shown = outcry(*words, "buy", "0.0002", "400", *alice).out
    number = older[0]["order"]
    assert f"order {number} was cancelled: it would have traded with your new order" in shown


def test_a_triggered_stop_is_shown_with_its_result(alice: list[str], outcry: Outcry) -> None:
    oldest = outcry("order", "history", "--from", "2002-01-01", "--limit", "1", "--json", *alice)
    (stop,) = json.loads(oldest.out)["orders"]
    words = "order", "show", "BTC-USD", str(stop["order"]), *alice
    shown = json.loads(outcry(*words, "--json").out)
    assert (shown["status"], shown["type"]) == ("filled", "stop-loss")
    assert [fill["price"] for fill in shown["fills"]] == ["199", "200"]
    assert "taker" in outcry(*words).out
