"""The web3 transport and the trio transport treat endpoints alike: each test runs against both."""

import json
import threading
import time
from collections import Counter
from contextlib import suppress
from dataclasses import replace
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
import trio

from outcry.client import faults as sdk_faults
from outcry.client.evm.rpc import Rpc
from outcry.evm import failover, needs
from outcry.evm.faults import EndpointUnfit
from outcry.evm.heads import COMPARISON_INTERVAL_S, HEAD_KEPT_S
from outcry.evm.logs import LogScan
from outcry.evm.responses import LOGS, SEND
from outcry.settlement import faults as node_faults
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.reading import LogReader, RpcRefused, ask
from tests.waiting import WAIT_S

HEAD, BLOCK = "eth_blockNumber", "eth_getBlockByNumber"
KEY = "s3cretKeyOfMine"
CONTRACT = "0x" + 20 * "11"
UNREACHABLE = sdk_faults.ChainUnreachable, node_faults.ChainUnreachable
REFUSED = sdk_faults.ChainRefused, RpcRefused
WRONG_CHAIN = sdk_faults.WrongChain, node_faults.ChainMismatch


def http(status, body=b"", retry_after="0"):
    return status, body, retry_after


def result(value):
    return http(200, json.dumps({"jsonrpc": "2.0", "id": 1, "result": value}).encode())


def error(message, status=200):
    answer = {"jsonrpc": "2.0", "id": 1, "error": {"code": -32000, "message": message}}
    return http(status, json.dumps(answer).encode())


class Handler(BaseHTTPRequestHandler):
    disable_nagle_algorithm = True

    def do_POST(self):
        call = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status, body, retry_after = self.server.respond(call["method"], call["params"])
        with suppress(ConnectionError):
            self.send_response(status)
            self.send_header("Retry-After", retry_after)
            self.end_headers()
            self.wfile.write(body)

    def log_message(self, *_):
        pass


class Endpoint(ThreadingHTTPServer):
    """Gives the responses in `script` for a method, and then those of a chain at block `number`.

    Each block has one log. A query for more than three blocks gets the response `too_wide`.
    """

    def __init__(self, script=None, *, number=7, age_s=0, chain_id=1, too_wide=None):
        super().__init__(("127.0.0.1", 0), Handler)
        self.script, self.number, self.age_s, self.chain_id = script or {}, number, age_s, chain_id
        self.too_wide, self.asked = too_wide, Counter()
        self.url = f"http://127.0.0.1:{self.server_port}"

    def respond(self, method, params):
        self.asked[method] += 1
        if self.script.get(method):
            response = self.script[method].pop(0)
            return response() if callable(response) else response
        if method == LOGS:
            blocks = range(int(params[0]["fromBlock"], 16), int(params[0]["toBlock"], 16) + 1)
            logs = [{"blockNumber": hex(one), "topics": [], "data": "0x"} for one in blocks]
            return self.too_wide if len(blocks) > 3 else result(logs)
        block = {"number": hex(self.number), "timestamp": hex(int(time.time() - self.age_s))}
        known = {"eth_chainId": hex(self.chain_id), BLOCK: block, "eth_call": "0x00"}
        return result(known.get(method, hex(self.number)))


class Web3Client:
    """`Endpoints` behind the interface of `Rpc`."""

    def __init__(self, urls, chain_id):
        self._endpoints = Endpoints(urls, chain_id)
        self.failover, self.provider = self._endpoints.failover, self._endpoints

    async def call(self, method, *params):
        return ask(self, method, list(params), object)

    async def call_each(self, method):
        return self._endpoints.answers(method, [])

    async def check(self, wanted):
        return self._endpoints.check(wanted)

    async def blocks_with_logs(self, first, last):
        pages = LogReader(self, CONTRACT).spans([], first, last)
        return [log.block for _, logs in pages for log in logs]

    async def aclose(self):
        self._endpoints.close()


class TrioClient(Rpc):
    async def blocks_with_logs(self, first, last):
        scan, logs = LogScan([{}], first, last), []
        while not scan.is_done:
            logs += await self.next_logs(scan)
        return [int(log["blockNumber"], 16) for log in logs]


@pytest.fixture(params=[Web3Client, TrioClient], ids=["web3", "trio"])
async def connect(request, monkeypatch):
    """Serves some endpoints, and makes a client for them."""
    monkeypatch.setattr(failover, "BUSY_PAUSE_S_MIN", 0.001)
    monkeypatch.setattr(failover, "ROUND_PAUSE_S", 0)
    monkeypatch.setattr(failover, "COMPARISON_TIMEOUT_S", WAIT_S)
    clients, servers = [], []

    def make(*endpoints, path=""):
        for one in endpoints:
            servers.append(one)
            threading.Thread(target=partial(one.serve_forever, 0.005)).start()
        clients.append(request.param([one.url + path for one in endpoints], 1))
        return clients[-1]

    yield make
    for server in servers:
        server.shutdown()
        server.server_close()
    for client in clients:
        await client.aclose()


def skip_time(client, seconds):
    """Make all that the client knows about heads older."""
    for one in client.failover._endpoints:
        one.compared_at -= seconds
        one.head = one.head and replace(one.head, read_at=one.head.read_at - seconds)


@pytest.mark.long
@pytest.mark.parametrize(
    "response",
    [
        error("request limit reached"),
        error("method is not in your plan"),
        error("upstream connect error", 503),
        http(429, retry_after="600"),
        http(502, b"<html>"),
        http(200, b'{"id": 1, "result": "0x1"}'),
        http(200, b'{"jsonrpc": "2.0", "result": ' + 99 * b"[" + 99 * b"]" + b"}"),
    ],
)
async def test_the_next_endpoint_takes_over_from_one_without_an_answer(connect, response):
    client = connect(first := Endpoint({HEAD: [response]}), second := Endpoint())
    assert [await client.call(HEAD), await client.call(HEAD)] == ["0x7", "0x7"]
    assert (first.asked[HEAD], client.failover.current) == (1, second.url)


async def test_a_busy_endpoint_is_asked_again_if_its_pause_ends_while_a_spare_fails(connect):
    slow = Endpoint({HEAD: 9 * [lambda: time.sleep(0.02) or http(403)]})
    assert await connect(Endpoint({HEAD: 3 * [http(429)]}), slow).call(HEAD) == "0x7"


async def test_a_pause_that_an_endpoint_asks_for_is_kept(connect):
    endpoint, begun = Endpoint({HEAD: [http(429, retry_after="0.2")]}), time.monotonic()
    await connect(endpoint).call(HEAD)
    assert time.monotonic() - begun >= 0.2
    assert endpoint.asked[HEAD] == 2


@pytest.mark.parametrize(
    ("wanted", "told"), [("600", r"(600|59\d)"), ("Fri, 31 Dec 2100 23:59:59 GMT", r"(3600|359\d)")]
)
async def test_a_pause_that_is_too_long_is_reported_at_once(connect, wanted, told):
    client = connect(endpoint := Endpoint({HEAD: [http(429, retry_after=wanted)]}))
    for _ in range(2):
        with pytest.raises(UNREACHABLE, match=f"asked again in {told} s"):
            await client.call(HEAD)
    assert endpoint.asked[HEAD] == 1


async def test_a_refusal_waits_only_briefly_for_a_busy_spare(connect):
    spare = Endpoint({HEAD: [http(429), result("0x7"), http(429, retry_after="15")]})
    client = connect(Endpoint({HEAD: 2 * [error("not in your plan")]}), spare)
    assert await client.call(HEAD) == "0x7"
    with pytest.raises(REFUSED, match="not in your plan"):
        await client.call(HEAD)


async def test_a_revert_is_not_tried_elsewhere(connect):
    client = connect(Endpoint({"eth_call": [error("execution reverted: busy")]}), Endpoint())
    with pytest.raises((sdk_faults.Reverted, RpcRefused), match="busy"):
        await client.call("eth_call")


@pytest.mark.parametrize("status", [403, 502])
async def test_the_chain_is_verified_again_after_a_failure(connect, status):
    client = connect(endpoint := Endpoint())
    await client.call(HEAD)
    endpoint.script, endpoint.chain_id = {HEAD: [http(status)]}, 2
    with pytest.raises(WRONG_CHAIN):
        await client.call(HEAD)


async def test_a_send_that_may_have_arrived_counts_for_more_than_a_wrong_chain(connect):
    client = connect(Endpoint({SEND: 2 * [error("no upstream", 500)]}), Endpoint(chain_id=2))
    with pytest.raises(UNREACHABLE) as caught:
        await client.call(SEND, "0x00")
    assert caught.value.may_have_arrived


async def test_nothing_has_arrived_at_an_endpoint_that_was_never_verified(connect):
    with pytest.raises(UNREACHABLE) as caught:
        await connect(Endpoint({"eth_chainId": 2 * [http(403)]})).call(SEND, "0x00")
    assert not caught.value.may_have_arrived


async def test_an_error_message_is_short_and_shows_no_key(connect):
    client = connect(Endpoint({HEAD: [error(999 * f"{KEY} is wrong. ")]}), path=f"/v2/{KEY}")
    with pytest.raises(REFUSED, match="is wrong") as caught:
        await client.call(HEAD)
    assert KEY not in str(caught.value)
    assert len(str(caught.value)) < 500


async def test_an_endpoint_without_a_required_block_is_passed_over(connect):
    client = connect(Endpoint(), Endpoint(number=8))
    client.failover.require_block(8)
    assert await client.call("eth_gasPrice") == "0x8"


@pytest.mark.parametrize("too_wide", [error("range too wide", 400), http(413), http(504)])
async def test_each_log_is_read_once_whatever_range_an_endpoint_allows(connect, too_wide):
    assert await connect(Endpoint(too_wide=too_wide)).blocks_with_logs(2, 9) == [*range(2, 10)]


@pytest.mark.parametrize("age_s", [0, -3_600])
async def test_an_endpoint_that_freezes_is_left_whatever_its_timestamp(connect, age_s):
    client = connect(Endpoint(age_s=age_s), sound := Endpoint())
    await client.call(HEAD)
    sound.number = 9
    skip_time(client, COMPARISON_INTERVAL_S + 1)
    assert await client.call(HEAD) == "0x9"


async def test_an_endpoint_that_is_behind_is_used_only_when_the_other_is_long_gone(connect):
    client = connect(Endpoint(age_s=900), sound := Endpoint(number=9))
    assert await client.call(HEAD) == "0x9"
    sound.script = {HEAD: [http(429, retry_after="600")]}
    with pytest.raises(UNREACHABLE, match="2 blocks behind"):
        await client.call(HEAD)
    skip_time(client, HEAD_KEPT_S)
    assert await client.call(HEAD) == "0x7"
    assert client.failover.head_age_s >= 900


async def test_an_endpoint_that_is_behind_still_counts_when_all_are_asked(connect):
    client = connect(Endpoint(age_s=900), Endpoint(number=9))
    await client.call(HEAD)
    assert sorted(await client.call_each(HEAD)) == ["0x7", "0x9"]


async def test_a_chain_that_mines_on_demand_is_not_frozen_and_is_compared_rarely(connect):
    client = connect(first := Endpoint(age_s=86_400), spare := Endpoint(age_s=86_400))
    for _ in range(3):
        await client.call(HEAD)
    assert (first.asked[HEAD], first.asked[BLOCK], spare.asked[BLOCK]) == (3, 1, 1)


async def test_a_spare_cannot_displace_a_sound_endpoint_by_claiming_later_blocks(connect):
    client = connect(Endpoint(), Endpoint(number=10**9))
    await client.check([])
    assert await client.call(HEAD) == "0x7"


@pytest.mark.parametrize(
    ("need", "response"),
    [
        (needs.logs_of(CONTRACT), error("the method does not exist")),
        (needs.CALLS_BY_HASH, error("invalid argument 1")),
        (needs.STATE_OVERRIDES, result("0x")),
        (needs.FINALIZED_BLOCK, error("finalized block not found")),
    ],
)
async def test_a_check_names_the_endpoint_and_what_it_lacks(connect, need, response):
    head = [result({"number": "0x7", "timestamp": "0x1"})] if need.method == BLOCK else []
    client = connect(endpoint := Endpoint({need.method: [*head, response]}), path=f"/{KEY}")
    with pytest.raises(EndpointUnfit, match=f"{endpoint.url}/... cannot {need.description}"):
        (await client.check([need])).require_one()
    assert (await client.check([need])).faults == []


async def test_a_check_leaves_an_unfit_endpoint_and_does_not_blame_a_busy_one(connect):
    unfit, busy = (Endpoint({"eth_call": [one]}) for one in (result("0x"), http(429)))
    client = connect(unfit, sound := Endpoint(), busy)
    [fault] = (await client.check([needs.STATE_OVERRIDES])).require_one()
    assert (fault.code, client.failover.current) == ("E697", sound.url)


@pytest.mark.parametrize("failure", [http(403), http(502), error("no upstream", 500)])
async def test_a_spare_that_only_claims_later_blocks_does_not_stop_a_quiet_chain(connect, failure):
    client = connect(Endpoint(age_s=90), spare := Endpoint({HEAD: 99 * [failure]}, number=10**9))
    assert [await client.call(HEAD), await client.call(HEAD)] == ["0x7", "0x7"]
    assert spare.asked[HEAD] == 2


async def test_one_failure_or_slow_logs_do_not_lead_back_to_a_frozen_endpoint(connect):
    sound = Endpoint({HEAD: [http(403)]}, number=9, too_wide=http(504))
    client = connect(frozen := Endpoint(age_s=900), sound)
    assert await client.call(HEAD) == "0x9"
    await client.blocks_with_logs(2, 9)
    assert frozen.asked[LOGS] == 0


async def test_an_unfit_spare_with_later_blocks_does_not_displace_the_only_fit_one(connect):
    unfit = Endpoint({LOGS: 99 * [error("the method does not exist")]}, number=9)
    client = connect(Endpoint(age_s=90), unfit)
    await client.check([needs.logs_of(CONTRACT)])
    assert await client.blocks_with_logs(6, 7) == [6, 7]


async def test_an_unfit_spare_stands_in_for_a_busy_endpoint_only_during_its_pause(connect):
    client = connect(Endpoint({HEAD: [http(429)]}), Endpoint({"eth_call": 9 * [result("0x")]}))
    await client.check([needs.STATE_OVERRIDES])
    await client.call(HEAD)
    await trio.sleep(2 * failover.BUSY_PAUSE_S_MIN)
    assert await client.call("eth_call") == "0x00"
