"""An operator's HTTP API as an ASGI application. A node's server limits its connections."""

import os
import re
from collections.abc import AsyncIterator
from contextlib import ExitStack
from typing import Any, BinaryIO, Final, TypeVar, cast

import trio
from starlette.requests import ClientDisconnect, Request
from starlette.responses import Response
from starlette.types import Receive, Scope, Send

from outcry.answers.node import Refused
from outcry.features.states.api import SignedStateOrder, StateCancellation
from outcry.features.states.operator.faults import OperatorPaused, UnknownToOperator
from outcry.features.states.operator.operator import StateOperator
from outcry.features.states.types.slots import HEAD, Slot
from outcry.node.api.middleware import BODY_TIMEOUT_S, Body, client_of
from outcry.node.api.proxies import Proxies
from outcry.node.api.refusals import refusal_of, status_of
from outcry.node.api.route import JSON, read_body, respond
from outcry.node.api.sending import LongAnswer, ResponseSlots
from outcry.node.faults import BadRequest, BodyLate, BodyTooLarge, NotFound, TooManyRequests
from outcry.primitives.faults import RemoteFault
from outcry.primitives.rates import RateTable

BODY_BYTES_MAX: Final = 2_048  # more: E413
REQUESTS_PER_SECOND_MAX: Final = 100  # of a client; more: E429
KEY_REQUESTS: Final = 100  # the exit's key counts as so many
SNAPSHOT_REQUESTS: Final = 20  # and the snapshot
DOWNLOADS_MAX: Final = 16  # of the snapshot at once; more: E494
DOWNLOADS_PER_CLIENT_MAX: Final = 2  # more: E429
PART_BYTES: Final = 1 << 18
ORDERS_PER_REQUEST: Final = 10  # so many open orders in an account's view count as one more
CLIENTS_MAX: Final = 100_000  # whose rates are remembered

_BYTES: Final = "application/octet-stream"
_PAGE: Final = "docs/operations/states.md"
_STATUSES: Final = {OperatorPaused.code: 503, UnknownToOperator.code: 404}
T = TypeVar("T")


class OperatorApi:
    """The routes of `states.api`, with the exit's proving key if the contracts need one."""

    def __init__(self, operator: StateOperator, exit_key: bytes, proxies: Proxies) -> None:
        self._operator, self._exit_key, self._proxies = operator, exit_key, proxies
        self._rates = RateTable(REQUESTS_PER_SECOND_MAX, CLIENTS_MAX)
        self._downloads = ResponseSlots(DOWNLOADS_MAX, DOWNLOADS_PER_CLIENT_MAX)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            return await send({"type": "websocket.close"})
        self._proxies.look_behind(scope)
        body = Body(scope, receive)
        try:
            response = respond(await self._answer(Request(scope, body.receive)))
        except RemoteFault as fault:
            response = respond(Refused(refusal_of(fault)))
            response.status_code = _STATUSES.get(fault.code) or status_of(fault)
        await body.drain()
        return await response(scope, receive, send)

    async def _answer(self, request: Request) -> Any:
        operator, desk = self._operator, self._operator.desk
        self._spend(request, 1)
        match request.method, *request.scope["path"].split("/")[1:]:
            case "GET", "v1", "status":
                return operator.status()
            case "GET", "v1", "markets":
                return operator.terms
            case "GET", "v1", "markets", symbol, "book":
                return desk.book(symbol)
            case "GET", "v1", "accounts", account:
                account, history = _field("account", account), operator.history
                self._spend(request, len(desk.live(account).open) // ORDERS_PER_REQUEST)
                return desk.account(account, history.ledger, len(history.token_ids))
            case "GET", "v1", "accounts", account, "orders", fence, number:
                rank = Slot(fence=_field("fence", fence), number=_field("number", number)).rank
                return desk.order(_field("account", account), rank)
            case "GET", "v1", "exit-key":
                self._spend(request, KEY_REQUESTS)
                if not self._exit_key:
                    raise NotFound("this state needs no key for an exit; run outcry state exit")
                return Response(self._exit_key, media_type=_BYTES)
            case "GET", "v1", "snapshot":
                self._spend(request, SNAPSHOT_REQUESTS)
                return self._snapshot(client_of(request.scope))
            case "POST", "v1", "orders":
                return desk.submit(await _body(request, SignedStateOrder), operator.paused())
            case "POST", "v1", "cancellations":
                return desk.cancel(await _body(request, StateCancellation))
        raise NotFound(f"an operator has no such route; see {_PAGE}")

    def _snapshot(self, client: str) -> Response:
        with ExitStack() as held:
            held.enter_context(self._downloads.take(client))
            try:
                file = held.enter_context(self._operator.snapshot_file.open("rb"))
            except OSError:
                raise NotFound("the operator has no snapshot yet; read the chain's logs") from None
            size = os.fstat(file.fileno()).st_size
            return LongAnswer(_parts(file), size, held.pop_all(), _BYTES, "snapshot")

    def _spend(self, request: Request, requests: int) -> None:
        if not self._rates.take(client_of(request.scope), trio.current_time(), requests):
            raise TooManyRequests(f"the operator takes {REQUESTS_PER_SECOND_MAX} requests a second")


async def _parts(file: BinaryIO) -> AsyncIterator[bytes]:
    while part := await trio.to_thread.run_sync(file.read, PART_BYTES):
        yield part


def _field(name: str, text: str) -> int:
    if not re.fullmatch(r"[0-9]{1,10}", text) or int(text) >> HEAD[name]:
        raise BadRequest(f"the {name} must be from 0 to below 2^{HEAD[name]}; see {_PAGE}")
    return int(text)


async def _body(request: Request, shape: type[T]) -> T:
    data = b""
    try:
        with trio.fail_after(BODY_TIMEOUT_S):
            async for chunk in request.stream():
                if len(data := data + chunk) > BODY_BYTES_MAX:
                    raise BodyTooLarge(f"a body has at most {BODY_BYTES_MAX} bytes; send one order")
    except (trio.TooSlowError, ClientDisconnect):
        raise BodyLate(BODY_TIMEOUT_S) from None
    return cast(T, read_body(JSON, shape, data, page=_PAGE))
