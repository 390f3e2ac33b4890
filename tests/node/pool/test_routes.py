"""What wallets ask a node about the pool, over HTTP."""

import hashlib
from contextlib import asynccontextmanager
from functools import reduce
from random import Random

import httpx
import msgspec
import pytest
import trio
from msgspec.structs import replace

from outcry.features.notes.service.key_file import PIECE_BYTES
from outcry.features.notes.service.routes import PAGE_ITEMS_MAX
from outcry.features.notes.types.responses import CarriedView, PoolPage, PoolView
from outcry.node.api import allowance
from outcry.node.api.application import DOCUMENT
from outcry.node.api.server import serve_api
from outcry.primitives import codec
from outcry.primitives.notes.entries import EMPTY_LOG, continued
from tests.exchange.pool_world import KEYS, WRONG
from tests.node.api.api_promise import breaches
from tests.node.api.api_world import open_world
from tests.node.pool_world import ASKED, FEE, HIDDEN, open_pool_world

KEY_FILE = Random(1).randbytes(2 * PIECE_BYTES + 7)
OF_KEY_FILE = replace(KEYS, proving=hashlib.sha256(KEY_FILE).digest())


@asynccontextmanager
async def serving(world):
    async with trio.open_nursery() as nursery:
        url = await nursery.start(serve_api, world.node, "127.0.0.1", 0)
        async with httpx.AsyncClient(base_url=url, trust_env=False, verify=False) as http:
            yield http
        nursery.cancel_scope.cancel()


@pytest.fixture
async def world(tmp_path):
    async with open_pool_world(tmp_path, fees={"btc": "0.00000003", "ETH": 0}) as made:
        yield made


@pytest.fixture
async def http(world):
    async with serving(world) as client:
        yield client


def refusal(response):
    return response.status_code, response.json()["error"]["code"]


def kept(response, shape):
    """An answer that is as the OpenAPI document promises."""
    shapes = DOCUMENT["components"]["schemas"]
    assert list(breaches(shapes[shape.__name__], response.json(), shapes)) == []
    return msgspec.json.decode(response.content, type=shape)


async def post(http, spend):
    return await http.post("/v1/pool/spends", json={"spend": "0x" + codec.encode(spend).hex()})


async def page(http, **query):
    response = await http.get("/v1/pool/entries", params=query)
    return msgspec.msgpack.decode(response.content, type=PoolPage)


async def test_the_pool_tells_all_that_a_wallet_needs_to_prove(world, http):
    view = kept(await http.get("/v1/pool"), PoolView)
    assert (view.is_open, view.entries, view.leaves) == (True, 1, 1)
    assert view.root == "0x" + world.notes.view().root.hex()
    assert msgspec.structs.astuple(view.tokens[0]) == (0, "USD", HIDDEN, HIDDEN, FEE)
    assert view.keys.verifying == "0x" + codec.encode(KEYS).hex()
    assert (view.keys.ceremony, view.keys.is_served) == (None, False)
    assert view.carrier.account == "0x" + world.carrier.address.hex()
    assert view.carrier.fees == [ASKED, FEE + 3, FEE]


async def test_the_pages_of_the_log_give_its_running_hash(world, http):
    await world.do(world.alice, *(world.shield(5) for _ in range(6)))
    pages = [await page(http, **{"from": first, "limit": 3}) for first in (0, 3, 6, 9)]
    assert [(one.first, one.total, len(one.entries)) for one in pages] == [
        (0, 7, 3),
        (3, 7, 3),
        (6, 7, 1),
        (9, 7, 0),
    ]
    entries = [entry for one in pages for entry in one.entries]
    assert reduce(continued, entries, EMPTY_LOG) == world.notes.view().running
    assert (await page(http)).entries == entries


@pytest.mark.parametrize("query", ["from=-1", "from=x", "limit=0", f"limit={PAGE_ITEMS_MAX + 1}"])
async def test_a_page_that_cannot_be_is_refused(http, query):
    assert refusal(await http.get(f"/v1/pool/entries?{query}")) == (400, "E401")


async def test_a_posted_spend_can_be_followed_to_its_execution(world, http):
    await world.carry(world.spend())
    spend = world.spend()
    carried = kept(await post(http, spend), CarriedView)
    assert carried.last_valid == spend.last_valid
    await world.block()
    assert (await http.get(f"/v1/envelopes/{carried.envelope}")).json()["state"] == "executed"
    assert refusal(await post(http, spend)) == (409, "E124")


async def test_what_is_no_spend_or_a_wrong_one_is_refused(world, http):
    assert refusal(await post(http, world.shield())) == (400, "E401")
    assert refusal(await post(http, replace(world.spend(), box=b""))) == (400, "E401")
    assert refusal(await post(http, replace(world.spend(), token=3))) == (404, "E202")
    assert refusal(await post(http, replace(world.spend(), proof=WRONG))) == (400, "E165")
    assert refusal(await post(http, bytes(3_000))) == (413, "E413")


async def test_a_client_has_only_so_many_proofs_checked_and_entries_sent(world, monkeypatch):
    monkeypatch.setattr(allowance, "PROOFS_PER_SECOND_MAX", 1)
    monkeypatch.setattr(allowance, "ENTRIES_PER_SECOND_MAX", 1)
    monkeypatch.setattr(allowance, "WINDOW_S", 3_600)
    wrong = replace(world.spend(), proof=WRONG)
    async with serving(world) as http:
        assert [refusal(await post(http, wrong))[1] for _ in range(2)] == ["E165", "E429"]
        assert [(await http.get("/v1/pool/entries")).status_code for _ in range(2)] == [200, 429]
    assert world.node.pool.proofs.statistics().checked == 1


async def test_a_node_hands_out_the_proving_keys_while_it_has_them(tmp_path):
    path = tmp_path / "the keys"
    path.write_bytes(KEY_FILE)
    async with (
        open_pool_world(tmp_path, OF_KEY_FILE, keys=str(path)) as world,
        serving(world) as http,
    ):
        assert kept(await http.get("/v1/pool"), PoolView).keys.is_served
        assert (await http.get("/v1/pool/keys")).content == KEY_FILE
        path.write_bytes(KEY_FILE[:-1])
        with pytest.raises(httpx.RemoteProtocolError):
            await http.get("/v1/pool/keys")


async def test_a_node_without_the_proving_keys_says_so(http):
    assert refusal(await http.get("/v1/pool/keys")) == (404, "E404")


async def test_a_network_without_a_pool_says_so_on_every_route(world, tmp_path):
    (tmp_path / "other").mkdir()
    async with open_world(tmp_path / "other") as plain, serving(plain) as http:
        view = kept(await http.get("/v1/pool"), PoolView)
        assert (view.is_open, view.keys, view.carrier) == (False, None, None)
        assert refusal(await http.get("/v1/pool/entries")) == (409, "E120")
        assert refusal(await http.get("/v1/pool/keys")) == (409, "E120")
        assert refusal(await post(http, world.spend())) == (409, "E120")
        assert ((await plain.node.status()).pool, [*plain.node.pool.metrics()]) == (None, [])


async def test_the_metrics_have_what_the_alerts_look_at(world):
    await world.do(world.alice, replace(world.spend(), proof=WRONG))
    metrics = world.node.pool.metrics()
    shown = {(metric.name, *metric.labels.items()): metric.value for metric in metrics}
    assert shown["outcry_pool_hidden_units", ("token", "USD")] == HIDDEN
    assert shown["outcry_pool_wrong_proofs",] == shown["outcry_proofs_checked_total",] == 1
    assert shown["outcry_carrier_ready",] == 1
