"""Posts of envelopes are answered alike, whether they go the short way or the general one."""

import json
import re

import msgspec
import pytest
import trio

from outcry.node.api import connection as connections
from outcry.node.api import posts
from outcry.node.api import server as servers
from outcry.node.api.allowance import Allowance, Standing
from outcry.node.api.posts import Posts
from tests.node.api.api_world import Trader, buy
from tests.node.api.test_api_server import WAIT_S, dialled, serving

pytestmark = pytest.mark.usefixtures("no_stalls")

ANSWER = object()  # in place of a piece: wait for one error before sending more
PAUSE_S = 0.03
LAST = b"GET /livez HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"
TYPE = b"Content-Type: application/json\r\n"


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path, proxies=["127.0.0.1"]) as world:
        yield world


def post(body, *, path=b"/v1/envelopes", headers=TYPE, length=None):
    size = len(body) if length is None else length
    return b"POST %b HTTP/1.1\r\nHost: x\r\n%bContent-Length: %d\r\n\r\n%b" % (
        path,
        headers,
        size,
        body,
    )


BAD = b'{"envelope": "0x1234"}'
ORDINARY = {
    "an envelope that is none": post(BAD),
    "an order that is none": post(BAD, path=b"/v1/orders"),
    "several that are none": post(b'{"envelopes": ["0x12", "0x34"]}'),
    "a body that is no JSON": post(b"{nonsense"),
    "a body with other fields": post(b'{"order": 1}'),
    "a body that is too short for an envelope": post(b'{"envelope": "0x"}'),
    "digits that are none": post(b'{"envelope": "0x12g4"}'),
    "an odd number of digits": post(b'{"envelope": "0x123"}'),
    "msgpack": post(
        msgspec.msgpack.encode([b"one", b"two"]), headers=b"content-type: application/msgpack\r\n"
    ),
    "upper-case names": post(
        BAD, headers=TYPE.upper().replace(b"APPLICATION/JSON", b"application/json")
    ),
    "headers of a browser": post(
        BAD,
        headers=TYPE + b"Origin: http://x\r\nAccept: */*\r\nConnection: keep-alive\r\nDNT:1\r\n",
    ),
    "the client of a proxy": post(BAD, headers=TYPE + b"X-Forwarded-For: 10.1.1.1, 10.2.2.2\r\n"),
}
ODD = {
    "msgpack for a route without it": post(
        b"\x91\xc4\x01x", path=b"/v1/orders", headers=b"Content-Type: application/msgpack\r\n"
    ),
    "folded headers": post(BAD, headers=TYPE + b"X: a\r\n b\r\n"),
    "two lengths that agree": post(BAD, headers=TYPE + b"Content-Length: %d\r\n" % len(BAD)),
    "two lengths that differ": post(BAD, headers=TYPE + b"Content-Length: 3\r\n"),
    "a length with a sign": post(BAD).replace(b"Length: ", b"Length: +"),
    "a length and chunks": post(
        b"%x\r\n%b\r\n0\r\n\r\n" % (len(BAD), BAD), headers=TYPE + b"Transfer-Encoding: chunked\r\n"
    ),
    "chunks": b"POST /v1/envelopes HTTP/1.1\r\nHost: x\r\n"
    + TYPE
    + b"Transfer-Encoding: chunked\r\n\r\n%x\r\n%b\r\n0\r\n\r\n" % (len(BAD), BAD),
    "an expectation": post(BAD, headers=TYPE + b"Expect: 100-continue\r\n"),
    "a compressed body": post(BAD, headers=TYPE + b"Content-Encoding: gzip\r\n"),
    "a type with parameters": post(BAD, headers=TYPE.replace(b"json", b"json; charset=utf-8")),
    "another type": post(BAD, headers=b"Content-Type: text/plain\r\n"),
    "no type": post(BAD, headers=b""),
    "two types": post(BAD, headers=TYPE * 2),
    "two hosts": post(BAD, headers=TYPE + b"Host: y\r\n"),
    "no host": post(BAD).replace(b"Host: x\r\n", b""),
    "no length": post(BAD).replace(b"Content-Length", b"X-Length"),
    "no body": post(b""),
    "a name with a space": post(BAD, headers=TYPE + b"X Y: z\r\n"),
    "a value that is not ASCII": post(BAD, headers=TYPE + b"X: \xff\r\n"),
    "a value with a zero": post(BAD, headers=TYPE + b"X: \x00\r\n"),
    "lines without a return": post(BAD).replace(b"\r\n", b"\n"),
    "an empty line before it": b"\r\n" + post(BAD),
    "a query": post(BAD, path=b"/v1/envelopes?x=1"),
    "an escaped path": post(BAD, path=b"/v1/%65nvelopes"),
    "a path of another host": post(BAD, path=b"http://x/v1/envelopes"),
    "HTTP/1.0": post(BAD).replace(b"HTTP/1.1", b"HTTP/1.0"),
    "the last request": post(BAD, headers=TYPE + b"Connection: close\r\n"),
    "an upgrade": post(BAD, headers=TYPE + b"Connection: Upgrade\r\nUpgrade: websocket\r\n"),
    "two requests at once": post(BAD) + post(BAD, path=b"/v1/orders"),
    "bytes behind the body": post(BAD, length=len(BAD) - 1),
    "a large body": post(BAD + b" " * posts.BODY_BYTES_MAX),
    "a body that is too large": post(BAD + b" " * 66_000, path=b"/v1/orders"),
}


async def heard(world, *pieces):
    """All that the node says to these pieces, and to a last request; as far as it is stable."""
    async with dialled(world) as stream:
        data = b""
        with trio.fail_after(WAIT_S):
            try:
                for piece in pieces:
                    if piece is ANSWER:
                        data += await error_answer(stream)
                        continue
                    await stream.send_all(piece)
                    await trio.sleep(PAUSE_S)
                while b"\r\n\r\n" not in data.removeprefix(b"HTTP/1.1 100"):
                    if not (chunk := await stream.receive_some()):
                        return stable(data)
                    data += chunk
                await trio.sleep(PAUSE_S)
                await stream.send_all(LAST)
                async for chunk in stream:
                    data += chunk
            except trio.BrokenResourceError:
                pass
    return stable(data)


async def error_answer(stream):
    data = b""
    async for chunk in stream:
        data += chunk
        if data.endswith(b"}}"):
            break
    return data


def stable(data):
    return re.sub(rb"(date|x-ratelimit-remaining|x-ratelimit-reset): [^\r]*", rb"\1", data)


async def counted(world):
    """Everything that the API has counted since its start."""
    text = (await heard(world, LAST.replace(b"/livez", b"/metrics"))).decode()
    found = re.findall(r"^(outcry_api_\w+_total\S*) ([\d.]+)", text, re.MULTILINE)
    return {name: float(value) for name, value in found}


@pytest.fixture
def both_ways(monkeypatch):
    """Send requests, each in pieces, the general way and then as they go by themselves: what was
    heard and counted each time, and how many went the short way."""
    short = []
    answer = Posts.answer

    async def counting(self, *told):
        short.append(told)
        return await answer(self, *told)

    monkeypatch.setattr(Posts, "answer", counting)

    async def send(world, *requests):
        found = []
        for read in (lambda *_: None, Posts.read):
            with monkeypatch.context() as patch:
                patch.setattr(Posts, "read", read)
                before = await counted(world)
                said = [await heard(world, *pieces) for pieces in requests]
                after = await counted(world)
            found.append((said, {name: after[name] - before.get(name, 0) for name in after}))
        return *found, len(short)

    return send


async def test_ordinary_posts_get_the_same_answers_the_short_way(world, both_ways):
    general, own, short = await both_ways(world, *([request] for request in ORDINARY.values()))
    assert dict(zip(ORDINARY, own[0], strict=True)) == dict(zip(ORDINARY, general[0], strict=True))
    assert own[1] == general[1]
    assert all(said.endswith(b'{"live":true}') for said in own[0])
    assert short == len(ORDINARY)


@pytest.mark.long
async def test_odd_requests_go_the_general_way(world, both_ways):
    general, own, short = await both_ways(world, *([request] for request in ODD.values()))
    assert dict(zip(ODD, own[0], strict=True)) == dict(zip(ODD, general[0], strict=True))
    assert own[1] == general[1]
    assert short == 0


async def test_a_receipt_is_the_same_either_way(world, both_ways):
    trader = Trader(1)
    await world.fund(trader)
    wire = trader.sign(world.network, buy(100, 5))
    for path in (b"/v1/envelopes", b"/v1/orders"):
        request = post(json.dumps({"envelope": "0x" + wire.hex()}).encode(), path=path)
        general, own, _ = await both_ways(world, [request])
        assert general == own
        assert b'"signature":"0x' in own[0][0]


@pytest.mark.parametrize("cut", [3, 40, len(post(BAD)) - len(BAD), len(post(BAD)) - 1])
async def test_a_post_in_pieces_gets_the_same_answer(world, both_ways, cut):
    request = post(BAD)
    general, own, short = await both_ways(world, [request[:cut], request[cut:]])
    assert general == own
    assert short == (cut > 40)  # a head in pieces is left to the server


async def test_the_rest_of_a_long_body_is_read_in_one_turn(world, monkeypatch):
    sizes, arrived = [], connections.Connection.arrived

    async def noting(self, max_bytes):
        data = await arrived(self, max_bytes)
        sizes.append((max_bytes, len(data)))
        return data

    monkeypatch.setattr(connections.Connection, "arrived", noting)
    monkeypatch.setattr(posts, "PATIENCE_S", WAIT_S)
    request = post(BAD + b" " * 3 * connections.RECEIVE_BYTES_MAX)
    assert b"E101" in await heard(world, request)
    (first_max, first), (second_max, _), *_ = sizes
    assert (first_max, second_max) == (connections.RECEIVE_BYTES_MAX, len(request) - first)


async def test_a_body_that_takes_its_time_goes_the_general_way(world, both_ways, monkeypatch):
    monkeypatch.setattr(posts, "PATIENCE_S", PAUSE_S / 10)
    request = post(BAD)
    general, own, short = await both_ways(world, [request[:-10], request[-10:-5], request[-5:]])
    assert general == own
    assert short == 0


@pytest.mark.long
async def test_a_body_that_never_ends_is_refused_the_same_way(world, both_ways, monkeypatch):
    monkeypatch.setattr("outcry.node.api.middleware.BODY_TIMEOUT_S", 0.2)
    general, own, short = await both_ways(world, [post(BAD, length=100)])
    assert general == own
    assert b"E408" in own[0][0]
    assert short == 0


async def test_a_client_over_its_allowance_hears_the_same(world, both_ways, monkeypatch):
    spent = False, Standing(1, 0, 1)
    monkeypatch.setattr(Allowance, "spend_request", lambda _self, _client: spent)
    general, own, short = await both_ways(world, [post(BAD)])
    assert general == own
    assert b" 429 " in own[0][0]
    assert b"retry-after" in own[0][0]
    assert short == 1


async def test_more_envelopes_than_allowed_are_refused_the_same_way(tmp_path, both_ways):
    async with serving(tmp_path, envelopes_per_second=1) as world:
        two = post(b'{"envelopes": ["0x12", "0x34"]}')
        general, own, short = await both_ways(world, [two])
        assert general == own
        assert b"E429" in own[0][0]
        assert short == 1


@pytest.mark.long
async def test_a_defect_is_told_the_same_way(world, both_ways, monkeypatch):
    async def fail(_wires):
        raise RuntimeError("planted")

    monkeypatch.setattr(world.node, "submit", fail)
    general, own, short = await both_ways(world, [post(BAD)])
    assert general == own
    assert b"E490" in own[0][0]
    assert short == 1


async def test_a_post_without_an_answer_in_time_is_told_the_same_way(world, both_ways, monkeypatch):
    monkeypatch.setattr("outcry.node.api.middleware.REQUEST_DEADLINE_S", 0.05)

    async def hang(_wires):
        await trio.sleep_forever()

    monkeypatch.setattr(world.node, "submit", hang)
    general, own, short = await both_ways(world, [post(BAD)])
    assert general == own
    assert b"E491" in own[0][0]
    assert short == 1


async def test_both_ways_take_turns_on_one_connection(world):
    async with dialled(world) as stream:
        for _ in range(3):
            for request, answer in (
                (post(BAD), b"E"),
                (LAST.replace(b"close", b"Keep-Alive"), b"live"),
            ):
                await stream.send_all(request)
                data = b""
                with trio.fail_after(WAIT_S):
                    while answer not in data:
                        data += await stream.receive_some()
                assert data.startswith(b"HTTP/1.1 ")


async def test_a_connection_ends_after_so_many_requests_of_either_way(
    tmp_path, both_ways, monkeypatch
):
    monkeypatch.setattr(servers, "REQUESTS_PER_CONNECTION_MAX", 3)
    async with serving(tmp_path) as world:
        general, own, short = await both_ways(world, [post(BAD), ANSWER] * 3 + [post(BAD)])
        assert general == own
        assert own[0][0].count(b"HTTP/1.1 400") == 3
        assert own[0][0].count(b"connection: close") == 1
        assert short == 2


async def test_a_connection_is_idle_after_a_post_too(world, monkeypatch):
    monkeypatch.setattr(connections, "IDLE_TIMEOUT_S", 0.3)
    async with dialled(world) as stream:
        await stream.send_all(post(BAD))
        with trio.fail_after(connections.SILENT_TIMEOUT_S / 2):
            data = b"".join([chunk async for chunk in stream])
    assert data.startswith(b"HTTP/1.1 400 ")


async def test_a_client_that_leaves_within_its_body_is_forgotten(world):
    async with dialled(world) as stream:
        await stream.send_all(post(BAD, length=100))
        await trio.sleep(PAUSE_S)
        await stream.send_eof()
        with trio.fail_after(WAIT_S):
            assert b"E408" not in b"".join([chunk async for chunk in stream])
    assert (await counted(world))["outcry_api_server_guarded_total"] == 0
