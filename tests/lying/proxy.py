"""A dishonest node on loopback, in front of a `local_node`: HTTP, streams and the trading page.

    with local_node() as node, LyingNode(node) as liar:
        liar.script = SeededLies(liar, seed=7, thief=thief.account)     # or any `Script`
        ...                                                             # clients use `liar.url`
        liar.deliver_all()

It keeps every envelope that it sees, so a script holds one back by not forwarding it.
"""

import threading
from collections.abc import Iterable
from concurrent.futures import Future
from contextlib import suppress
from functools import cached_property, partial
from http.client import HTTPConnection, HTTPException
from queue import Empty, SimpleQueue
from typing import Any, Self
from urllib.parse import urlsplit

import httpx
import msgspec
import trio
from anycorn import Config, serve
from httpx_ws import AsyncWebSocketSession, HTTPXWSException, aconnect_ws
from starlette.requests import ClientDisconnect
from starlette.requests import Request as HttpRequest
from starlette.responses import Response
from starlette.types import Receive, Scope, Send
from starlette.websockets import WebSocket, WebSocketDisconnect

from outcry.exchange import envelope_id
from outcry.exchange.types.receipt import sign_receipt
from outcry.primitives.text import document
from outcry.testing import LocalNode
from tests.lying.messages import DROPPED, PUSH, SPENDS, STREAM, Reply, Request, Script, answer
from tests.lying.truth import wait_for_turns

UPSTREAM_TIMEOUT_S = 120
MESSAGE_BYTES_MAX = 16 << 20

_JSON = {"content-type": "application/json"}
_OF_ONE_HOP = {
    *("accept-encoding", "connection", "content-length", "date", "keep-alive", "server"),
    *("if-none-match", "transfer-encoding"),
}
_ENDED = (HTTPXWSException, WebSocketDisconnect, httpx.HTTPError, OSError, RuntimeError)


def honest(_request: Request) -> None:
    """The script of a node that tells the truth."""


class LyingNode:
    """A proxy at `url` that answers as its `script` says. Scripts run in worker threads."""

    def __init__(self, node: LocalNode, script: Script = honest) -> None:
        self.node = node
        self.script = script
        self.captured: dict[bytes, None] = {}
        """All envelopes since the last `deliver_all`, in the order in which they came."""
        self.spends: list[Request] = []
        """All requests to relay a proof since the last `deliver_all`."""
        self.network = node.genesis.network_id()
        self._idle: SimpleQueue[HTTPConnection] = SimpleQueue()
        self._thread = threading.Thread(target=trio.run, args=[self._serve], daemon=True)
        self._started: Future[str] = Future()
        self._failures: list[Exception] = []

    def __enter__(self) -> Self:
        self._thread.start()
        self.url = self._started.result(UPSTREAM_TIMEOUT_S)
        return self

    def __exit__(self, *_: object) -> None:
        self._token.run_sync_soon(self._scope.cancel)
        self._thread.join(UPSTREAM_TIMEOUT_S)
        while not self._idle.empty():
            self._idle.get().close()
        if self._failures:
            raise self._failures[0]

    def answer(self, request: Request) -> Reply:
        """Capture a request's envelopes, and return what the script says."""
        self.captured |= dict.fromkeys(request.envelopes)
        if request.path == SPENDS:
            self.spends.append(request)
        return self.script(request) or request.forward()

    def acknowledged(self, request: Request) -> Reply:
        """Return valid receipts for a request's envelopes, without passing them on."""
        key, node = self.node._keys.signing(), self.node
        receipts = [
            document.render(sign_receipt(key, self.network, name, node.height, node.time_ms))
            for name in self._names(request.envelopes)
        ]
        if request.is_batch:
            return answer({"results": [{"receipt": one} for one in receipts]})
        return answer(receipts[0] | {"receipt": receipts[0]})

    def deliver(self, wire: bytes) -> None:
        """Give an envelope to the honest node, and wait until it has had its turn."""
        body = msgspec.json.encode({"envelope": "0x" + wire.hex()})
        self.forward(Request("POST", "/v1/envelopes", body, _JSON, self.forward))

    def deliver_all(self) -> list[bytes]:
        """Deliver all captured envelopes, also those that were delivered before; return them."""
        wires, self.captured = list(self.captured), {}
        for wire in wires:
            self.deliver(wire)
        while self.spends:
            self.forward(self.spends.pop(0))
        return wires

    def truth(self, path: str) -> Any:
        """Return the JSON value that the honest node has at `path`."""
        return self.forward(Request("GET", path, b"", {}, self.forward)).json()

    @cached_property
    def openapi(self) -> Any:
        return self.truth("/v1/openapi.json")

    def forward(self, request: Request) -> Reply:
        """Return the honest node's reply, once the request's envelopes have had their turn."""
        reply = self._ask(request)
        if request.envelopes and reply.status == httpx.codes.OK:
            self.wait_for(request)
        elif request.path == SPENDS and reply.status == httpx.codes.OK:
            wait_for_turns(self.node, [bytes.fromhex(reply.json()["envelope"][2:])])
        return reply

    def wait_for(self, request: Request) -> None:
        """Wait until those of a request's envelopes that the node took have had their turn."""
        wait_for_turns(self.node, self._names(request.envelopes))

    def _names(self, wires: Iterable[bytes]) -> list[bytes]:
        return [envelope_id(wire, self.network) for wire in wires]

    def _ask(self, request: Request) -> Reply:
        with suppress(Empty, HTTPException, ConnectionError):  # the node closes idle connections
            return self._ask_on(self._idle.get_nowait(), request)
        address = urlsplit(self.node.url).netloc
        return self._ask_on(HTTPConnection(address, timeout=UPSTREAM_TIMEOUT_S), request)

    def _ask_on(self, connection: HTTPConnection, request: Request) -> Reply:
        headers = _passed_on(request.headers.items())
        try:
            connection.request(request.method, request.target, request.body or None, headers)
            response = connection.getresponse()
            reply = Reply(response.status, response.read(), _passed_on(response.getheaders()))
        except BaseException:
            connection.close()
            raise
        self._idle.put(connection)
        return reply

    # The server

    async def _serve(self) -> None:
        self._token = trio.lowlevel.current_trio_token()
        config = Config()
        config.bind, config.errorlog, config.graceful_timeout = ["127.0.0.1:0"], None, 0
        config.keep_alive_timeout = UPSTREAM_TIMEOUT_S
        async with trio.open_nursery() as nursery:
            self._scope = nursery.cancel_scope
            serving = partial(serve, self._application, config, shutdown_trigger=trio.sleep_forever)
            self._started.set_result((await nursery.start(serving))[0])

    async def _application(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] == "lifespan":
            while True:
                await send({"type": (await receive())["type"] + ".complete"})
        target = scope["raw_path"].decode()
        target += "?" + scope["query_string"].decode() if scope["query_string"] else ""
        if scope["type"] == "websocket":
            await _Relay(self, WebSocket(scope, receive, send)).run(target)
            return
        given = HttpRequest(scope, receive)
        try:
            request = Request(given.method, target, await given.body(), given.headers, self.forward)
        except ClientDisconnect:
            return
        reply = request.forward() if given.method == "OPTIONS" else await self.reply(request)
        headers = {"access-control-allow-origin": "*", **reply.headers}
        if reply.status == DROPPED.status:  # it promises a body, and ends without one
            await Response(headers=headers | {"content-length": "1"})(scope, receive, _head(send))
        else:
            await Response(reply.body, reply.status, headers)(scope, receive, send)

    async def reply(self, request: Request) -> Reply:
        """`answer` for the server's loop, after the reply's delay."""
        try:
            reply = await trio.to_thread.run_sync(self.answer, request)
        except (ConnectionError, HTTPException):  # the honest node has stopped
            return DROPPED
        except Exception as error:  # noqa: BLE001  # guard: a script's; `__exit__` raises it
            self._failures.append(error)
            return DROPPED
        await trio.sleep(reply.delay_s)
        return reply


class _Relay:
    """A client's stream, and the one to the honest node behind it."""

    def __init__(self, liar: LyingNode, client: WebSocket) -> None:
        self._liar, self._client = liar, client
        self._awaited: dict[Any, Future[Reply]] = {}

    async def run(self, target: str) -> None:
        token = {name: value for name, value in self._client.headers.items() if "auth" in name}
        try:
            async with (
                httpx.AsyncClient(trust_env=False, verify=False, headers=token) as http,
                aconnect_ws(
                    self._liar.node.url + target,
                    http,
                    max_message_size_bytes=MESSAGE_BYTES_MAX,
                    keepalive_ping_interval_seconds=None,
                ) as node,
                trio.open_nursery() as nursery,
            ):
                await self._client.accept()
                nursery.start_soon(self._pass_pushes, node)
                try:
                    await self._pass_requests(node)
                finally:
                    nursery.cancel_scope.cancel()
        except* _ENDED:
            with suppress(*_ENDED):
                await self._client.close()

    async def _pass_requests(self, node: AsyncWebSocketSession) -> None:
        while (message := await self._client.receive())["type"] == "websocket.receive":
            if data := message.get("bytes"):
                number, wires, *_ = msgspec.msgpack.decode(data)
                texts = ["0x" + wire.hex() for wire in wires]
                await self._submit(number, texts, partial(node.send_bytes, data))
            elif (sent := msgspec.json.decode(message["text"])).get("op") == "submit":
                passing = partial(node.send_text, message["text"])
                await self._submit(sent.get("id"), sent["envelopes"], passing)
            else:
                await node.send_text(message["text"])

    async def _submit(self, number: Any, texts: list[str], passing: Any) -> None:
        def forward(request: Request) -> Reply:
            self._awaited[number] = awaited = Future[Reply]()
            try:
                trio.from_thread.run(passing)
            except (*_ENDED, trio.Cancelled):
                return DROPPED
            reply = awaited.result(UPSTREAM_TIMEOUT_S)
            self._liar.wait_for(request)
            return reply

        body = msgspec.json.encode({"envelopes": texts})
        reply = await self._liar.reply(Request("POST", STREAM, body, _JSON, forward))
        if reply.status != DROPPED.status:
            kind = "receipts" if "results" in reply.json() else "error"
            await self._client.send_json(reply.json() | {"type": kind, "id": number})

    async def _pass_pushes(self, node: AsyncWebSocketSession) -> None:
        try:
            while True:
                pushed = Reply(200, (await node.receive_text()).encode())
                said = pushed.json()
                if said["type"] in ("receipts", "error") and said["id"] in self._awaited:
                    self._awaited.pop(said["id"]).set_result(pushed)
                    continue
                request = Request(PUSH, STREAM, b"", {}, lambda _, pushed=pushed: pushed)
                if (reply := await self._liar.reply(request)).status != DROPPED.status:
                    await self._client.send_text(reply.body.decode())
        finally:
            for awaited in self._awaited.values():
                awaited.set_result(DROPPED)


def _passed_on(headers: Iterable[tuple[str, str]]) -> dict[str, str]:
    return {name.lower(): value for name, value in headers if name.lower() not in _OF_ONE_HOP}


def _head(send: Send) -> Send:
    async def send_head(message: Any) -> None:
        if message["type"] == "http.response.start":
            await send(message)

    return send_head
