"""Every route answers what its shape declares, over a real exchange and a real server."""

import re
from typing import Any

import httpx
import msgspec
import pytest

from outcry.answers.blocks import BlockDetail, Blocks
from outcry.answers.markets import BookView, Candles, Trades
from outcry.exchange.types.faults import UnknownAccount
from outcry.node.api.application import DOCUMENT, ROUTES
from outcry.node.api.openapi import answers
from outcry.node.api.route import JSON, Media
from outcry.node.genesis.document import NetworkGenesis
from outcry.primitives.evm.anchors import withdrawal_leaf
from outcry.primitives.evm.keccak_tree import verify as verify_keccak
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.cid import from_text, matches
from outcry.primitives.merkle import verify as verify_merkle
from outcry.primitives.text import document
from outcry.storage import ArchiveReader
from tests.node.api.api_promise import breaches
from tests.node.api.api_served import served
from tests.node.api.api_world import MARKET
from tests.node.api.routes.examples import READ, example


@pytest.fixture(scope="module")
def api(tmp_path_factory):
    with served(tmp_path_factory.mktemp("api")) as furnished:
        yield furnished


@pytest.fixture(scope="module")
def client(api):
    with httpx.Client(base_url=api.url, trust_env=False) as client:
        yield client


def read(client, path, shape=None, status=200):
    response = client.get(path)
    assert response.status_code == status, response.text
    return response.json() if shape is None else msgspec.json.decode(response.content, type=shape)


@pytest.mark.parametrize("route", READ, ids=[route.path for route in READ])
def test_a_live_answer_has_exactly_the_declared_shape(api, client, route):
    response = client.get(example(api, route.path))
    assert response.status_code == 200, response.text
    if isinstance(route.answer, Media):
        assert response.headers["content-type"].startswith(route.answer.content_type)
        return
    (shape,) = answers(route)
    value = msgspec.json.decode(response.content, type=shape)
    assert msgspec.json.decode(msgspec.json.encode(value)) == response.json()
    operation = DOCUMENT["paths"][route.path]["get"]
    told = operation["responses"]["200"]["content"][JSON]["schema"]
    assert list(breaches(told, response.json(), DOCUMENT["components"]["schemas"])) == []


def test_the_document_names_every_route_and_no_other(client):
    found = read(client, "/v1/openapi.json")
    assert found["openapi"].startswith("3.1")
    told = {
        (method.upper(), path) for path, methods in found["paths"].items() for method in methods
    }
    assert told == {(route.method, route.path) for route in ROUTES}


def test_the_genesis_document_is_that_of_the_network(api, client):
    genesis = document.parse(NetworkGenesis, read(client, "/v1/genesis"))
    assert genesis.network_id() == api.world.network


def test_the_book_is_that_of_the_exchange(api, client):
    book = read(client, f"/v1/markets/{MARKET}/book", BookView)
    mine = api.world.node.exchange.book(0, 100)
    assert (book.bids, book.asks) == (mine.bids, mine.asks)
    assert (book.sequence, book.checksum) == (mine.sequence, mine.checksum)
    assert book.bids == [(100, 3), (90, 7)]
    assert len(read(client, f"/v1/markets/{MARKET}/book?depth=1", BookView).bids) == 1


def test_trades_and_candles_tell_of_the_same_trade(client):
    (trade,) = read(client, f"/v1/markets/{MARKET}/trades", Trades).trades
    assert (trade.number, trade.price, trade.size, trade.side) == (1, 100, 2, "sell")
    (candle,) = read(client, f"/v1/markets/{MARKET}/candles?interval=1h", Candles).candles
    assert (candle.open, candle.volume, candle.trades) == (100, 2, 1)


def test_without_from_the_newest_candles_are_shown(client):
    (candle,) = read(client, f"/v1/markets/{MARKET}/candles?limit=1", Candles).candles
    assert candle.start_ms % 60_000 == 0


def test_an_account_shows_its_money_keys_and_nonces(api, client):
    account = read(client, f"/v1/accounts/{api.alice.hex.upper().replace('0X', '0x')}")
    assert account["address"] == api.alice.hex
    usd, btc, _ = account["balances"]
    assert (usd["symbol"], usd["reserved"]) == ("USD", (3 * 100 + 7 * 90) * 100)
    assert btc["reserved"] == 3 * 10_000
    (key,) = account["keys"]
    assert key["key"] == "0x" + api.alice.key.public.hex()
    assert key["next_nonce"] == api.alice.nonce
    assert account["authorization_sequence"] == 1


def test_orders_are_open_or_all(api, client):
    path = f"/v1/accounts/{api.alice.hex}/orders"
    assert {item["status"] for item in read(client, path)["orders"]} == {"open"}
    (sold,) = read(client, f"/v1/accounts/{api.bob.hex}/orders?status=all")["orders"]
    assert (sold["status"], sold["filled"]) == ("filled", 2)
    assert read(client, path + "?market=ETH-USD")["orders"] == []


def test_orders_are_paged_by_position(api, client):
    path = f"/v1/accounts/{api.alice.hex}/orders?limit=1"
    seen, before = [], ""
    while page := read(client, path + before)["orders"]:
        seen.append(page[0]["order"])
        before = f"&before={page[0]['position']}"
    assert len(seen) == 3
    assert seen == sorted(seen, reverse=True)


def test_own_trades_tell_the_role(api, client):
    for trader, role in ((api.alice, "maker"), (api.bob, "taker")):
        path = f"/v1/accounts/{trader.hex}/trades?market={MARKET}"
        assert [item["role"] for item in read(client, path)["trades"]] == [role]


def test_the_parts_of_each_rollup_block_hash_to_its_state_root(client):
    network = bytes.fromhex(read(client, "/v1/status")["network"].removeprefix("0x"))
    rollups = read(client, "/v1/rollups")["rollups"]
    assert rollups
    for rollup in rollups:
        told = read(client, f"/v1/rollups/{rollup['number']}/root-parts")
        parts = [bytes.fromhex(told[name][2:]) for name in ("accounts_root", "history", "counters")]
        assert "0x" + digest("outcry/state/1", network, *parts).hex() == rollup["root"]


def test_withdrawals_come_with_a_proof_that_verifies(api, client):
    claims = read(client, f"/v1/accounts/{api.bob.hex}/withdrawals")["withdrawals"]
    assert [claim["units"] for claim in claims] == [70_000, 500]
    for claim in claims:
        told = read(client, f"/v1/rollups/{claim['rollup']}")
        leaf = withdrawal_leaf(
            claim["rollup"],
            claim["index"],
            api.bob.address,
            claim["token"],
            claim["units"],
            claim["fee"],
        )
        root = bytes.fromhex(told["rollup"]["withdrawal_root"][2:])
        siblings = [bytes.fromhex(item[2:]) for item in claim["proof"]]
        assert verify_keccak(root, leaf, claim["index"], siblings)
        assert told["withdrawals"][claim["index"]]["units"] == claim["units"]


def test_an_account_proof_verifies(api, client):
    proof = read(client, f"/v1/accounts/{api.alice.hex}/proof")
    path = [[bytes.fromhex(item[2:]) for item in level] for level in proof["path"]]
    root, leaf = bytes.fromhex(proof["accounts_root"][2:]), bytes.fromhex(proof["leaf"][2:])
    assert verify_merkle(root, proof["index"], leaf, path)
    assert not verify_merkle(root, proof["index"] + 1, leaf, path)
    parts = [bytes.fromhex(proof[name][2:]) for name in ("accounts_root", "history", "counters")]
    state = digest("outcry/state/1", api.world.network, *parts)
    assert proof["root"] == "0x" + state.hex() == "0x" + api.world.node.exchange.root.hex()
    unknown = f"/v1/accounts/{api.stranger.hex}/proof"
    assert read(client, unknown, status=404)["error"]["code"] == "E108"


def test_an_unknown_account_is_not_found(api, client):
    error = read(client, f"/v1/accounts/{api.stranger.hex}", status=404)["error"]
    assert error["code"] == "E108"
    assert error["next"] == UnknownAccount.advice


def test_an_envelope_tells_how_far_it_has_come(api, client):
    placed = read(client, f"/v1/envelopes/0x{api.placed.hex()}")
    assert placed["height"] == 3
    refused = read(client, f"/v1/envelopes/0x{api.rejected.hex()}")
    assert refused["rejections"] == [[0, "E105"]]
    assert read(client, f"/v1/envelopes/0x{bytes(32).hex()}", status=404)["error"]["code"] == "E404"


def test_a_block_lists_its_transactions(api, client):
    block = read(client, "/v1/blocks/3", BlockDetail)
    assert [item.id for item in block.transactions] == ["0x" + api.placed.hex()]
    assert read(client, "/v1/blocks/3?after=0", BlockDetail).transactions == []
    assert read(client, "/v1/blocks/999", status=404)["error"]["code"] == "E404"


def test_blocks_without_from_are_the_newest(api, client):
    height = api.world.node.exchange.height
    newest = read(client, "/v1/blocks?limit=2", Blocks).blocks
    assert [block.height for block in newest] == [height - 1, height]
    upto = read(client, "/v1/blocks?to=2&limit=1", Blocks).blocks
    assert [block.height for block in upto] == [2]


def test_raw_bytes_are_what_their_cid_names(client):
    block = read(client, "/v1/blocks", Blocks).blocks[-1]
    for cid in (block.cid, block.batch):
        response = client.get(f"/v1/blocks/{cid}/raw")
        assert matches(from_text(cid), response.content)
        assert "immutable" in response.headers["cache-control"]


def test_an_archive_holds_the_range(client, tmp_path):
    response = client.get("/v1/export?from=1&to=3")
    path = tmp_path / "archive.car"
    path.write_bytes(response.content)
    with ArchiveReader.open(path) as archive:
        held = dict(archive)
    blocks = read(client, "/v1/blocks?from=1&to=3", Blocks).blocks
    assert {from_text(block.cid) for block in blocks} <= held.keys()
    assert int(response.headers["content-length"]) == len(response.content)


def test_an_archive_of_unrecorded_heights_is_refused(client):
    assert read(client, "/v1/export?from=1&to=900", status=400)["error"]["code"] == "E642"
    assert read(client, "/v1/export?from=3&to=1", status=400)["error"]["code"] == "E401"
    assert read(client, "/v1/export?from=1&to=9000", status=400)["error"]["code"] == "E401"


def test_metrics_are_prometheus_text(client):
    text = client.get("/metrics").text
    assert re.search(r"^outcry_exchange_height \d", text, re.MULTILINE)
    assert re.search(r"^outcry_api_server_connections \d", text, re.MULTILINE)
    assert re.search(r'^outcry_api_by_status_total\{status="200"\} \d', text, re.MULTILINE)


def test_head_is_answered_without_a_body(client):
    response = client.head("/v1/tokens")
    assert (response.status_code, response.content) == (200, b"")


def test_answers_say_where_the_client_stands(client):
    headers = client.get("/v1/tokens").headers
    assert int(headers["x-ratelimit-limit"]) == 2_000
    assert 0 < int(headers["x-ratelimit-remaining"]) < 2_000
    assert 0 <= int(headers["x-ratelimit-reset"]) <= 1


# Chat


def say(client, *wires: bytes) -> list[dict[str, Any]]:
    """What becomes of messages."""
    response = client.post("/v1/chat", json={"messages": ["0x" + wire.hex() for wire in wires]})
    assert response.status_code == 200, response.text
    found: list[dict[str, Any]] = response.json()["results"]
    return found


def test_messages_are_posted_and_read(api, client):
    heads = [from_text(cid) for cid in read(client, f"/v1/chat/{MARKET}")["heads"]]
    wire = api.bob.say(api.world.network, "hi there", heads=heads)
    stranger = api.stranger.say(api.world.network, "hi")
    said, refused = say(client, wire, stranger)
    assert refused["error"]["code"] == "E807"
    page = read(client, f"/v1/chat/{MARKET}")
    assert [item["text"] for item in page["messages"]] == ["hello", "hi there"]
    assert [item["type"] for item in page["messages"]] == ["say", "say"]
    assert page["messages"][1]["signed"] == "0x" + wire.hex()
    assert page["heads"] == [said["cid"]]
    before = read(client, f"/v1/chat/{MARKET}?limit=1&before={said['cid']}")
    assert [item["text"] for item in before["messages"]] == ["hello"]


def test_an_unknown_room_or_cursor_is_not_found(client):
    assert read(client, "/v1/chat/NOPE", status=404)["error"]["code"] == "E806"
    cid = read(client, "/v1/blocks", Blocks).blocks[0].cid
    path = f"/v1/chat/{MARKET}?before={cid}"
    assert read(client, path, status=404)["error"]["code"] == "E811"
