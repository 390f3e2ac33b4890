"""HTTP to the nodes of a network: failover, retries of what may be repeated, bounds.

Every request of the API may be repeated: reading changes nothing, and an envelope is known by
the hash of its bytes. So what a node did not answer goes to the next one with the same bytes,
and the answer says whether an earlier attempt may have had an effect. A node that hangs takes
connections and says nothing: the next one is asked soon, and all of them get more time after that.
A busy network takes no orders for a moment, and the same bytes are sent again for as long as the
caller allows.
"""

from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from contextlib import aclosing, asynccontextmanager, suppress
from dataclasses import dataclass, replace
from functools import lru_cache
from random import uniform
from typing import Any, TypeVar

import httpx
import msgspec
import trio

from outcry.answers.sign_in import SCOPE_HEADER
from outcry.client.faults import (
    NodeMisbehaved,
    NodeUnreachable,
    RefusedByNode,
    StreamBroken,
    Unanswered,
)
from outcry.client.logs import get_logger
from outcry.client.transport.trust import authorities, reason_of
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.endpoints import shown
from outcry.primitives.text.mismatch import complaint

log = get_logger(__name__)

ANSWER_BYTES_MAX = 16 << 20  # a larger answer is refused with E443
ATTEMPT_TIMEOUT_S = 10.0  # without a byte from a node; it may be busy, or hang
PATIENCE_S = (2.0, 5.0, 10.0)  # likewise in each round of all nodes, if there are several
EACH_TIMEOUT_S = 2.0  # for all nodes at once; an answer that comes later is ignored
CONNECT_TIMEOUT_S = 3.0
STREAM_TIMEOUT_S = 120.0  # without a byte from or to a node; it may be busy with a large file
ENDPOINTS_ITEMS_MAX = 32  # more are not accepted
PAUSE_S_MIN = 0.1  # between two rounds, doubled each time
RETRY_AFTER_S_MAX = 5.0  # a node that asks for a longer pause counts as refusing
CONNECTIONS_MAX = 64
HELD_REQUESTS_MAX = 8  # wait at a node for their answers; each takes a connection meanwhile
BUSY_S = 10.0  # default time for which a request to a busy network is retried
BUSY_PAUSE_S = 1.0  # between two attempts, if the node does not say how long
BUSY_JITTER = 0.5  # a part of the pause that is added at random: others wait, too

NO_ALLOWANCE = frozenset({"E117", "E118"})  # the owner's other work comes first
BUSY = NO_ALLOWANCE | {"E497", "E498"}  # too much waits to be executed, and this was not taken

_HEADERS = {"User-Agent": "outcry", "Accept-Encoding": "gzip"}
_SHIELDED = ("/v1/pool", "/v1/loans", "/v1/funds")  # get no token, which would name the owner
_NOT_READY = "E494"  # the node's own word that it did nothing
_HISTORY_BEHIND = "E605"
_DEADLINE_PASSED = 408  # the node gave up on it; what was sent may have had its effect
_TOO_MANY = 429
_SERVER_ERRORS = 500

_NOT_SENT = (
    httpx.ConnectError,
    httpx.ConnectTimeout,
    httpx.PoolTimeout,
    httpx.UnsupportedProtocol,
)

T = TypeVar("T")


class _Error(msgspec.Struct):
    """`answers.node.Refusal` allows no further field; a later node may have one."""

    code: str
    message: str
    next: str = ""


class _Refusal(msgspec.Struct):
    error: _Error


@dataclass(frozen=True, slots=True)
class Answer:
    """A 2xx body and the endpoint that sent it. `repeated`: an earlier attempt may have had its
    effect.
    """

    body: bytes
    endpoint: str
    repeated: bool

    def read(self, shape: type[T]) -> T:
        """The JSON value of type `shape`. Errors: `NodeMisbehaved`."""
        try:
            return msgspec.json.decode(self.body, type=shape)
        except UNDECODABLE as error:
            raise NodeMisbehaved(
                self.endpoint, f"something else than the API ({complaint(error)})"
            ) from None


@dataclass(frozen=True, slots=True)
class HttpStatistics:
    """Attempts since the start, those that failed, and changes of endpoint."""

    attempts: int
    failed: int
    failovers: int


class _Lost(Exception):
    """One attempt brought nothing; `sent` when it may have had an effect.

    `refused` is what a node said that was asked too often.
    """

    def __init__(
        self,
        reason: str,
        *,
        sent: bool,
        pause_s: float = 0.0,
        refused: RefusedByNode | None = None,
    ) -> None:
        super().__init__(reason)
        self.sent = sent
        self.pause_s = pause_s
        self.refused = refused


class _HistoryLost(_Lost):
    """An attempt that a node refused because its history is unavailable."""

    def __init__(self, error: RefusedByNode, endpoint: str) -> None:
        super().__init__(error.sentence, sent=True, pause_s=error.retry_after_s)
        self.fault = NodeUnreachable(endpoint, error.sentence)  # the type that callers retry
        self.fault.code, self.fault.args, self.fault.advice = error.code, error.args, error.advice


def _warn_of_outage(fault: StreamBroken) -> None:
    log.warning("stream_waits_for_node", reason=fault.told()[0])


class Nodes:
    """The HTTP client for the nodes of one network. The one that answered last is asked first.

    A busy network is sent the same again for `busy_s` seconds, and `on_busy` hears why each time.
    `on_outage` hears of each stream that keeps waiting for a node.
    `protocol_version` is the one that a node has reported, or 0. `tokens` has the token of each
    endpoint at which the trader is signed in; one that its node no longer counts is removed.
    `held` counts the requests that a node may keep waiting.
    """

    def __init__(self, endpoints: Sequence[str]) -> None:
        if not 0 < len(endpoints) <= ENDPOINTS_ITEMS_MAX:
            raise ValueError(f"1 to {ENDPOINTS_ITEMS_MAX} endpoints")
        self.endpoints = [endpoint.rstrip("/") for endpoint in endpoints]
        for endpoint in self.endpoints:
            if not endpoint.startswith(("http://", "https://")):
                raise NodeUnreachable(endpoint, "an address begins with http:// or https://")
        # Without a client around it, which would keep a node's cookies and log keys in addresses.
        self._transport = httpx.AsyncHTTPTransport(
            limits=httpx.Limits(max_connections=CONNECTIONS_MAX),
            verify=authorities(self.endpoints),
            trust_env=False,
        )
        self._attempts = self._failed = self._failovers = 0
        self.tokens: dict[str, str] = {}
        self.busy_s = BUSY_S
        self.on_busy: Callable[[RefusedByNode], None] = lambda _: None
        self.on_outage: Callable[[StreamBroken], None] = _warn_of_outage
        self.protocol_version = 0
        self.held = trio.CapacityLimiter(HELD_REQUESTS_MAX)

    async def aclose(self) -> None:
        """Close the connections."""
        await self._transport.aclose()

    def statistics(self) -> HttpStatistics:
        return HttpStatistics(self._attempts, self._failed, self._failovers)

    def authorization(self, endpoint: str, path: str) -> dict[str, str]:
        """The header with the token for a request, if there is one."""
        if endpoint not in self.tokens or path.startswith(_SHIELDED):
            return {}
        return {"Authorization": f"Bearer {self.tokens[endpoint]}"}

    async def get(self, path: str, shape: type[T], **parameters: Any) -> T:
        """Read `path`. Parameters that are None are left out.

        Errors: `RefusedByNode`, `NodeUnreachable`, `NodeMisbehaved`.
        """
        given = {name: value for name, value in parameters.items() if value is not None}
        try:
            return (await self.ask("GET", path, parameters=given)).read(shape)
        except Unanswered as fault:
            raise NodeUnreachable(", ".join(self.endpoints), fault.reason) from None

    async def get_from(self, endpoint: str, path: str, shape: type[T], /, **parameters: Any) -> T:
        """Read `path` from this endpoint only, once. Errors: as `get`."""
        given = {name: value for name, value in parameters.items() if value is not None}
        fault = NodeUnreachable(endpoint, "it took too long")
        with trio.move_on_after(PATIENCE_S[1] if len(self.endpoints) > 1 else ATTEMPT_TIMEOUT_S):
            try:
                body = await self._attempt("GET", endpoint, path, given, None)
                return Answer(body, endpoint, repeated=False).read(shape)
            except _HistoryLost as lost:
                fault = lost.fault
            except _Lost as lost:
                fault = NodeUnreachable(endpoint, str(lost))
        self._failed += 1
        self.demote(endpoint)
        raise fault

    async def get_each(self, path: str, shape: type[T]) -> dict[str, T]:
        """The answer of every endpoint that answers within `EACH_TIMEOUT_S`."""
        responses = {}
        for answer in await self._ask_each("GET", path, None):
            with suppress(NodeMisbehaved):
                responses[answer.endpoint] = answer.read(shape)
        return responses

    async def post_each(self, path: str, body: Any) -> None:
        """Send `body` to every endpoint; errors are ignored."""
        await self._ask_each("POST", path, msgspec.json.encode(body))

    async def _ask_each(self, method: str, path: str, content: bytes | None) -> list[Answer]:
        results: list[Answer] = []

        async def hear(endpoint: str) -> None:
            with suppress(_Lost, RefusedByNode, NodeMisbehaved):
                answered = await self._attempt(method, endpoint, path, None, content)
                results.append(Answer(answered, endpoint, repeated=False))

        with trio.move_on_after(EACH_TIMEOUT_S):
            async with trio.open_nursery() as nursery:
                for endpoint in self.endpoints:
                    nursery.start_soon(hear, endpoint)
        return results

    def busy_until(self) -> float:
        """Until when a request that begins now may wait for a busy network."""
        return trio.current_time() + self.busy_s

    async def post(
        self,
        path: str,
        body: Any,
        *,
        busy_until: float | None = None,
        repeated: bool = False,
        waits_for: frozenset[str] = BUSY,
    ) -> Answer:
        """Send `body` as JSON; it is `repeated` if it may have arrived in another way before.

        Errors: as `get`, and `Unanswered`.
        """
        until = busy_until or self.busy_until()
        while True:
            try:
                answer = await self.ask("POST", path, body=body)
                return replace(answer, repeated=answer.repeated or repeated)
            except NodeUnreachable as fault:
                if repeated:
                    raise Unanswered(str(fault)) from None
                raise
            except RefusedByNode as fault:
                repeated = fault.repeated = fault.repeated or repeated
                if fault.code not in waits_for or not await self.wait_busy(fault, until):
                    raise

    async def wait_busy(self, refused: RefusedByNode, until: float) -> bool:
        """Wait for as long as a busy node asks; False if that would be later than `until`."""
        pause_s = (refused.retry_after_s or BUSY_PAUSE_S) * uniform(1, 1 + BUSY_JITTER)
        if trio.current_time() + pause_s > until:
            return False
        self.on_busy(refused)
        await trio.sleep(pause_s)
        return True

    async def ask(
        self,
        method: str,
        path: str,
        *,
        parameters: Mapping[str, Any] | None = None,
        body: Any = None,
        only: str | None = None,
    ) -> Answer:
        """One request to the first endpoint that answers it, or `only` to this one.

        A refusal that comes after an unanswered attempt carries `repeated`.
        Errors: `RefusedByNode`, `NodeMisbehaved`, `NodeUnreachable` when nothing can have
        arrived, `Unanswered` when it may have.
        """
        sent, reason = False, "nothing was tried"
        refused: RefusedByNode | None = None
        unavailable: NodeUnreachable | None = None
        pause_s = PAUSE_S_MIN
        content = None if body is None else msgspec.json.encode(body)
        for attempt, patience_s in enumerate(PATIENCE_S):
            wanted_s = 0.0
            silent_s = patience_s if len(self.endpoints) > 1 else ATTEMPT_TIMEOUT_S
            for endpoint in [only] if only else list(self.endpoints):
                arguments = method, endpoint, path, parameters, content, silent_s
                try:
                    answered = await self._attempt(*arguments)
                except _Lost as lost:
                    self._failed += 1
                    sent, reason = sent or lost.sent, str(lost)
                    refused = lost.refused or refused
                    unavailable = lost.fault if isinstance(lost, _HistoryLost) else unavailable
                    wanted_s = max(wanted_s, lost.pause_s)
                    self.demote(endpoint)
                    log.debug("attempt_failed", endpoint=shown(endpoint), path=path, reason=reason)
                    continue
                except RefusedByNode as fault:
                    fault.repeated, fault.endpoint = sent, endpoint
                    raise
                return Answer(answered, endpoint, sent)
            if refused is not None and refused.code in BUSY:
                refused.repeated = sent
                raise refused
            if attempt + 1 < len(PATIENCE_S):
                await trio.sleep(max(pause_s, wanted_s))
                pause_s *= 2
        if sent:
            raise unavailable if unavailable and method == "GET" else Unanswered(reason)
        if refused is not None:
            raise refused
        raise NodeUnreachable(", ".join(self.endpoints), reason)

    @asynccontextmanager
    async def stream(
        self,
        method: str,
        url: str,
        *,
        parameters: Mapping[str, str] | None = None,
        headers: Mapping[str, str] | None = None,
        content: AsyncIterator[bytes] | None = None,
    ) -> AsyncIterator[httpx.Response]:
        """A request with a body of any length, or such an answer, which is still to be read.

        It goes to one endpoint, once. Errors: `RefusedByNode`, `NodeUnreachable`, `NodeMisbehaved`.
        """
        self._attempts += 1
        endpoint, prefix, rest = url.rpartition("/v1/")
        headers = {**(headers or {}), **self.authorization(endpoint, prefix + rest)}
        request = _request(method, url, parameters, headers, content, STREAM_TIMEOUT_S)
        try:
            async with aclosing(await self._transport.handle_async_request(request)) as response:
                if not response.is_success:
                    raise _parse_error(response, (await bounded(response, url)).body, url)
                yield response
        except httpx.HTTPError as error:
            self._failed += 1
            raise NodeUnreachable(url, reason_of(error)) from None

    async def _attempt(
        self,
        method: str,
        endpoint: str,
        path: str,
        parameters: Mapping[str, Any] | None,
        content: bytes | None,
        silent_s: float = ATTEMPT_TIMEOUT_S,
    ) -> bytes:
        self._attempts += 1
        authorization = self.authorization(endpoint, path)
        headers = authorization | ({} if content is None else {"Content-Type": "application/json"})
        try:
            request = _request(method, endpoint + path, parameters, headers, content, silent_s)
            async with aclosing(await self._transport.handle_async_request(request)) as response:
                data = (await bounded(response, endpoint)).body
        except _NOT_SENT as error:
            raise _Lost(reason_of(error), sent=False) from None
        except httpx.HTTPError as error:
            raise _Lost(reason_of(error), sent=True) from None
        except httpx.InvalidURL:  # what it says may hold a part of a key
            raise _Lost("not an address", sent=False) from None
        if authorization and SCOPE_HEADER not in response.headers:
            self.tokens.pop(endpoint, None)
        if response.is_success:
            return data
        raise _refusal(response, data, endpoint)

    def demote(self, endpoint: str) -> None:
        """Ask another endpoint first next time. Tasks that run side by side may have done so."""
        if self.endpoints[0] == endpoint and len(self.endpoints) > 1:
            self.endpoints.append(self.endpoints.pop(0))
            self._failovers += 1


def _request(
    method: str,
    url: str,
    parameters: Mapping[str, Any] | None,
    headers: Mapping[str, str],
    content: bytes | AsyncIterator[bytes] | None,
    silent_s: float,
) -> httpx.Request:
    """A request that fails after `silent_s` without a byte. Errors: `httpx.InvalidURL`."""
    timeout = httpx.Timeout(silent_s, connect=min(silent_s, CONNECT_TIMEOUT_S))
    request = httpx.Request(
        method,
        address := _parsed(url),
        params=parameters or None,
        headers={**_HEADERS, **headers},
        content=content,
        extensions={"timeout": timeout.as_dict()},
    )
    if address.userinfo:
        return next(httpx.BasicAuth(address.username, address.password).auth_flow(request))
    return request


@lru_cache
def _parsed(url: str) -> httpx.URL:
    """A parsed address. Every order goes to the same one, and parsing costs more than signing."""
    return httpx.URL(url)


async def bounded(response: httpx.Response, endpoint: str) -> Answer:
    """The whole answer of an endpoint. Errors: `NodeMisbehaved` for one that is too large."""
    chunks, size = [], 0
    async for chunk in response.aiter_bytes():
        chunks.append(chunk)
        size += len(chunk)
        if size > ANSWER_BYTES_MAX:
            raise NodeMisbehaved(endpoint, f"more than {ANSWER_BYTES_MAX} bytes")
    return Answer(b"".join(chunks), endpoint, repeated=False)


def _parse_error(
    response: httpx.Response, data: bytes, endpoint: str
) -> RefusedByNode | NodeMisbehaved:
    """The error in an answer other than 2xx."""
    try:
        error = msgspec.json.decode(data, type=_Refusal).error
    except UNDECODABLE:
        return NodeMisbehaved(endpoint, f"status {response.status_code} without a reason")
    return RefusedByNode(error.code, error.message, error.next, response.status_code)


def _refusal(response: httpx.Response, data: bytes, endpoint: str) -> Exception:
    """The consequence of an answer other than 2xx for the attempt."""
    status, error = response.status_code, _parse_error(response, data, endpoint)
    if isinstance(error, RefusedByNode):
        error.retry_after_s = _pause(response)
        if error.code == _HISTORY_BEHIND:
            return _HistoryLost(error, endpoint)
    if status >= _SERVER_ERRORS or status == _DEADLINE_PASSED:
        return _Lost(error.sentence, sent=error.code != _NOT_READY, pause_s=_pause(response))
    if (
        isinstance(error, RefusedByNode)
        and status == _TOO_MANY
        and 0 < _pause(response) <= RETRY_AFTER_S_MAX
    ):
        return _Lost(error.sentence, sent=False, pause_s=_pause(response), refused=error)
    return error


def _pause(response: httpx.Response) -> float:
    """Seconds of a Retry-After header, 0 without one."""
    try:
        return max(0.0, float(response.headers.get("Retry-After", "0")))
    except ValueError:
        return 0.0
