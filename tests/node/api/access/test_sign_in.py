"""A signature buys a token, with which rate limits count by funded owner."""

import time
from contextlib import suppress
from itertools import count

import httpx
import jwt
import msgspec
import pytest
import trio
from eth_account import Account
from eth_account.messages import encode_defunct
from trio_websocket import open_websocket_url

from outcry.answers.sign_in import SCOPE_HEADER, SignInRequest, sign_in_digest
from outcry.client.transport.sign_in import sign_in_message
from outcry.exchange.envelope import sign_authorization
from outcry.exchange.types.actions import Pay
from outcry.exchange.types.faults import KeyNotAuthorized
from outcry.node.api import allowance
from outcry.node.api.allowance import Allowance, SignedIn
from outcry.node.api.sign_in import nonces
from outcry.node.api.sign_in.faults import ForeignDomain, NotFunded, SignInRefused
from outcry.node.api.sign_in.sessions import TOKEN_S, Sessions
from outcry.node.api.texts import hexed
from outcry.node.faults import BadRequest, TooManyRequests
from tests.node.api.api_client import Client
from tests.node.api.api_world import Trader
from tests.node.api.test_api_stream import serving

NODE = "https://node.example.org"
REQUESTS, ENVELOPES = 20, 2
ALICE, BOB = Trader(1), Trader(2)


@pytest.fixture
async def world(tmp_path, monkeypatch):
    monkeypatch.setattr(allowance, "WINDOW_S", 3_600)
    limits = {"requests_per_second": REQUESTS, "envelopes_per_second": ENVELOPES}
    names = {"domains": ["Node.example.org"], "proxies": ["127.0.0.1"]}
    async with serving(tmp_path, **names, **limits) as world:
        await world.fund(ALICE, BOB)
        world.now_s = 1_800_000_000  # 2027-01-15T08:00:00Z
        world.sessions = Sessions(world.node, lambda: world.now_s)
        url = "http" + world.url.removeprefix("ws").removesuffix("/v1/stream")
        async with httpx.AsyncClient(base_url=url, trust_env=False, timeout=None) as world.http:
            yield world


def message_of(sessions, trader):
    return sign_in_message(NODE, trader.address, 1337, sessions.challenge().nonce)


def by_wallet(trader, message):
    signed = Account.sign_message(encode_defunct(text=message), trader.owner.secret)
    return SignInRequest(message, hexed(bytes(signed.signature)))


def by_key(world, trader, message):
    signature = trader.key.sign(sign_in_digest(message, world.network))
    return SignInRequest(message, hexed(signature), hexed(trader.key.public))


def client_of(sessions, trader):
    access = sessions.sign_in(by_wallet(trader, message_of(sessions, trader)))
    return sessions.signed_in("address", access.token)


async def token_of(world, trader):
    nonce = (await world.http.get("/v1/sign-in")).json()["nonce"]
    request = by_key(world, trader, sign_in_message(NODE, trader.address, 1337, nonce))
    return (await world.http.post("/v1/sign-in", json=msgspec.to_builtins(request))).json()["token"]


def bearer(token):
    return {"authorization": f"Bearer {token}"}


@pytest.mark.long
async def test_owners_at_one_address_have_their_own_limits_and_tokens_of_one_share(world):
    first, second, bob = [bearer(await token_of(world, one)) for one in (ALICE, ALICE, BOB)]
    for _ in range(REQUESTS):
        anonymous = await world.http.get("/v1/tokens")
        assert (await world.http.get("/v1/tokens", headers=first)).is_success
    assert anonymous.status_code == 429
    assert (await world.http.get("/v1/tokens", headers=second)).status_code == 429
    answer = await world.http.get("/v1/tokens", headers=bob)
    assert (answer.status_code, answer.headers[SCOPE_HEADER]) == (200, "owner")


async def test_envelopes_count_for_their_owner_on_every_path(world):
    token, body = await token_of(world, ALICE), {"envelopes": ["0x00"]}
    ways = [bearer(token), bearer(token) | {"te": "trailers"}]  # the shortcut, and the general one
    answers = [await world.http.post("/v1/envelopes", json=body, headers=way) for way in ways * 2]
    assert [answer.status_code for answer in answers] == [200, 200, 429, 429]
    async with open_websocket_url(world.url, extra_headers=[*bearer(token).items()]) as socket:
        stream = Client(socket)

        async def submit():
            await socket.send_message(msgspec.msgpack.encode([1, [b"\0"]]))
            return (await stream.hear())["type"], (await stream.ask(op="submit", **body))["type"]

        assert await submit() == ("error", "error")
        assert (await stream.ask(op="sign_in", token="né"))["error"]["code"] == "E018"
        told = await stream.ask(op="sign_in", token=await token_of(world, BOB))
        assert told["owner"] == BOB.hex
        assert await submit() == ("receipts", "receipts")
        assert await submit() == ("error", "error")
    assert (await world.http.post("/v1/envelopes", json=body)).is_success


async def test_a_request_with_a_bad_token_is_served_and_counts_by_address(world):
    claims = {"sub": ALICE.hex, "key": "", "exp": int(time.time()) + TOKEN_S}
    forged = jwt.encode(claims, None, "none"), jwt.encode(claims, bytes(32))
    for token in (*forged, "a.b.c", "x" * 5_000, "é"):
        headers = {"authorization": f"Bearer {token}".encode()}
        answer = await world.http.get("/v1/tokens", headers=headers)
        assert (answer.status_code, answer.headers.get(SCOPE_HEADER)) == (200, None)


async def test_only_a_right_message_signs_in_and_only_once(world):
    sessions = world.sessions
    message = message_of(sessions, ALICE)
    for text, fault, words in [
        (message.replace("node.example", "other.example"), ForeignDomain, "other.example.org"),
        (message.replace("ID: 1337", "ID: 1"), SignInRefused, "another chain"),
        (message_of(Sessions(world.node), ALICE), SignInRefused, "another node"),
        (message_of(sessions, BOB), SignInRefused, "has not signed"),
        (message + "\nExpiration Time: 1970-01-01T00:00:00Z", SignInRefused, "expired"),
        (message + "\nNot Before: 2099-01-01T00:00:00Z", SignInRefused, "not valid yet"),
        (message + "\nNot Before: 2020-13-01T00:00:00Z", BadRequest, "not a valid time"),
        (message + "\n", BadRequest, "EIP-4361"),
    ]:
        with pytest.raises(fault, match=words):
            sessions.sign_in(by_wallet(ALICE, text))
    with pytest.raises(KeyNotAuthorized):
        sessions.sign_in(by_key(world, BOB, message))
    with pytest.raises(SignInRefused, match="key has not signed"):
        sessions.sign_in(SignInRequest(message, hexed(bytes(64)), hexed(ALICE.key.public)))
    assert sessions.sign_in(by_wallet(ALICE, message)).owner == ALICE.hex
    with pytest.raises(SignInRefused, match="was used"):
        sessions.sign_in(by_wallet(ALICE, message))


@pytest.mark.parametrize(
    ("address", "status"), [("192.0.2.1", 403), ("127.0.0.1", 200), ("::1", 200)]
)
async def test_a_signature_for_localhost_is_not_taken_from_another_machine(world, address, status):
    nonce = (await world.http.get("/v1/sign-in")).json()["nonce"]
    request = by_wallet(ALICE, sign_in_message("http://localhost:9", ALICE.address, 1337, nonce))
    body, headers = msgspec.to_builtins(request), {"x-forwarded-for": address}
    assert (await world.http.post("/v1/sign-in", json=body, headers=headers)).status_code == status


async def test_a_message_may_use_all_options_of_the_standard(world):
    lines = message_of(world.sessions, ALICE).split("\n")
    del lines[3]  # the statement
    lines += ["Expiration Time: 2027-01-15T09:01:00.000+01:00", "Not Before: 2027-01-15T08:00:00Z"]
    lines += ["Request ID: 7", "Resources:", f"- {NODE}/terms"]
    assert world.sessions.sign_in(by_wallet(ALICE, "https://" + "\n".join(lines))).valid_s == 60


async def test_a_token_ends_with_its_key_or_its_time(world):
    sessions = world.sessions
    access = sessions.sign_in(by_key(world, ALICE, message_of(sessions, ALICE)))
    clients = sessions.signed_in("address", access.token), client_of(sessions, ALICE)

    def counted():
        return [Allowance(1, 1, 1).spend_request(client)[1].is_by_owner for client in clients]

    assert counted() == [True, True]
    domain = world.node.genesis.domain()
    await world.submit(sign_authorization(ALICE.owner, domain, ALICE.key.public, 0, 0, 2))
    await world.block()
    assert counted() == [False, True]
    world.now_s += TOKEN_S
    assert counted() == [False, False]


async def test_a_balance_that_is_passed_on_counts_for_one_owner(world):
    first, second, units = Trader(3), Trader(4), 100 * 10**6
    world.deposit(first, 0, units)
    world.deposit(second, 0, units // 2)
    await world.block()
    await world.submit(world.authorization(first))
    await world.block()
    client = client_of(world.sessions, first)
    with pytest.raises(NotFunded, match="has 5,000"):
        client_of(world.sessions, second)
    await world.do(first, Pay(0, units // 2, second.address))
    while client.is_valid():
        assert world.node.exchange.height < 100
        with pytest.raises(NotFunded):
            client_of(world.sessions, second)
        world.next_epoch()  # which cuts a rollup block
        await world.block()
    assert client_of(world.sessions, second).owner == second.hex


def test_used_nonces_are_bounded_for_each_owner_and_expire():
    table = nonces.Nonces()
    for _ in range(nonces.OWNER_USED_ITEMS_MAX):
        table.use(used := table.issue(0), "a", 0)
    with pytest.raises(TooManyRequests):
        table.use(table.issue(0), "a", 0)
    table.use(table.issue(0), "b", 0)
    table.use(table.issue(1), "a", nonces.NONCE_S)
    with pytest.raises(SignInRefused, match="older"):
        table.use(used, "a", nonces.NONCE_S)


async def test_many_owners_at_one_address_get_bounded_processor_time(monkeypatch, autojump_clock):
    whole_ns = allowance.DEPTH_MS_PER_SECOND_MAX * 1_000_000
    monkeypatch.setattr("time.thread_time_ns", count(0, whole_ns).__next__)
    limits, began_s = Allowance(1, 1, 1, clock=autojump_clock.current_time), []
    for client in ["proxy", *(SignedIn("proxy", owner, lambda: True) for owner in "abc")]:
        async with limits.computing_depth(client):
            began_s.append(trio.current_time())
    assert began_s == [0, 0, 0, 1]


@pytest.mark.parametrize(("owners", "share"), [(0, 0.2), (1, 0.2), (50, 0.4)])
def test_an_address_gets_a_share_of_graphql_however_long_its_queries_are(owners, share):
    now_s = busy_s = 0
    limits = Allowance(2_000, 1, 1, clock=lambda: now_s)
    clients = [SignedIn("a", str(one), lambda: True) for one in range(owners)] or ["a"]
    for now_s in range(0, 3_000, 3):
        client = clients[now_s % len(clients)]
        with suppress(TooManyRequests):
            limits.admit_graphql(client)
            limits.charge_graphql(client, 3_000)
            busy_s += 3
        limits.admit_graphql("b")
    assert busy_s / now_s == pytest.approx(share, abs=0.01)
