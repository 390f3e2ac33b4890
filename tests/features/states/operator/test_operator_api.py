"""What an operator refuses of requests, and of its own file."""

import re
from pathlib import Path

import httpx
import msgspec
import pytest
import trio

from outcry.exchange.types.actions import Side
from outcry.features.states.api import SignedStateOrder, StateCancellation
from outcry.features.states.operator import server
from outcry.features.states.operator.faults import OperatorTermsInvalid
from outcry.features.states.operator.terms import devnet_terms, read_terms
from outcry.node.api.proxies import Proxies
from outcry.node.api.server import open_port
from tests.features.states.operator.rig import MARKET

pytestmark = pytest.mark.long
PAGE = Path(__file__).parents[4] / "docs/operations/states.md"


def test_requests_are_answered_or_refused_with_a_code(world, rig, monkeypatch):
    signing = world.order(world.bob, *MARKET.amounts(Side.SELL, 20, 3)), world.bob.key
    order = msgspec.to_builtins(SignedStateOrder.of(*signing, world.state.domain))
    cancellation = msgspec.to_builtins(StateCancellation.of(*signing, world.state.domain))
    monkeypatch.setattr(server, "KEY_REQUESTS", 1_000)
    cases = [
        ("orders", order | {"signature": ["0x" + "f" * 64] * 5}, 400, "E850"),
        ("orders", order | {"head": "0x" + "f" * 64}, 400, "E850"),
        ("orders", order | {"terms": "0x"}, 400, "E401"),
        ("orders", [order] * 9, 413, "E413"),
        ("cancellations", cancellation, 404, "E858"),
        ("orders", order, 200, '"state":"open"'),
        ("markets/XOM-USD/book", None, 200, '"asks":[[20,3]]'),
        ("accounts/2", None, 200, '"next_number":2'),
        ("cancellations", cancellation, 200, '"reason":"cancelled"'),
        ("orders", order, 200, '"state":"closed"'),
        ("accounts/2/orders/0/1", None, 200, '"state":"closed"'),
        ("accounts/2/orders/0/4294967296", None, 400, "E401"),
        ("accounts/-1", None, 400, "E401"),
        ("accounts/3", None, 404, "E858"),
        ("markets/X/book", None, 404, "E858"),
        ("markets", None, 200, '"fee_units":[5,5]'),
        ("orders", None, 404, "E404"),
        ("snapshot", None, 404, "no snapshot yet"),
        ("exit-key", None, 429, "E429"),
    ]

    async def ask():
        api = server.OperatorApi(rig.operator, b"", proxies := Proxies([]))
        async with open_port("127.0.0.1", 0) as port, trio.open_nursery() as nursery:
            nursery.start_soon(port.serve_other, api, proxies)
            async with httpx.AsyncClient(base_url=f"{port.url}/v1", trust_env=False) as client:
                for path, body, status, text in cases:
                    answer = await client.request("POST" if body else "GET", path, json=body)
                    assert (answer.status_code, text in answer.text) == (status, True), answer.text
            nursery.cancel_scope.cancel()

    trio.run(ask)


@pytest.mark.parametrize("wrong", ["base = 0", "base = 2", "base = -1", "basis = 1", "base"])
def test_the_manuals_terms_are_read_and_wrong_ones_refused(tmp_path, wrong):
    path, text = tmp_path / "terms.toml", re.findall(r"```toml(.*?)```", PAGE.read_text(), re.S)[0]
    path.write_text(text)
    assert read_terms(path, 2).markets
    path.write_text(text.replace("base = 1", wrong))
    with pytest.raises(OperatorTermsInvalid):
        read_terms(path, 2)


def test_a_devnet_has_a_market_in_usd_for_each_other_token(world):
    terms = devnet_terms(world.state.tokens()[::-1])
    assert [market.symbol for market in terms.markets] == ["ETH-USD", "XOM-USD"]
    assert msgspec.json.decode(msgspec.json.encode(terms), type=type(terms)) == terms
