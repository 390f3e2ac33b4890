"""EVM JSON-RPC over httpx, with failover between several endpoints of one chain.

    rpc = Rpc(["https://one.example.org/KEY", "https://two.example.org/KEY"], chain_id=1)
    await rpc.call("eth_blockNumber")                      # the first that can answer does
    await rpc.call_each("eth_getTransactionReceipt", tx)   # all that answer now, each for itself

An endpoint that is away, overloaded, hanging, behind, or of another chain is passed over, and one
that asks for a pause gets it. Nothing that is said here shows the keys in addresses.
"""

import logging
from collections.abc import Sequence
from dataclasses import dataclass
from email.utils import parsedate_to_datetime
from time import time
from typing import Any

import httpx
import msgspec
import trio

from outcry.client.faults import (
    ChainRefused,
    ChainUnreachable,
    NodeMisbehaved,
    Reverted,
    WrongChain,
)
from outcry.client.logs import get_logger
from outcry.client.transport.trust import authorities, reason_of
from outcry.evm.refusals import TOO_MANY_REQUESTS, is_busy, is_known
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.endpoints import Discreet, shown, without_secrets

log = get_logger(__name__)

ANSWER_BYTES_MAX = 4 << 20  # a larger answer counts as none
ATTEMPT_S_MAX = 10.0  # the whole of one attempt; then the next endpoint is asked
EACH_S_MAX = 3.0  # one attempt, if all endpoints are asked at once
CALL_S_MAX = 30.0  # all attempts and pauses of a call; then `ChainUnreachable`
ENDPOINTS_ITEMS_MAX = 16  # more are not accepted
ROUNDS_MAX = 2  # how often endpoints are tried that are away; busy ones are waited for
ROUND_PAUSE_S = 0.2
BUSY_PAUSE_S_MIN = 0.25  # of an endpoint that names none; doubled each time
BUSY_PAUSE_S_MAX = 8.0
RETRY_AFTER_S_MAX = 3_600.0  # an endpoint that asks for a longer pause is tried again after this
LAST_S = 30.0  # an endpoint that was away is asked after the others for so long
WORDS_CHARS_MAX = 300  # of what an endpoint says; the rest is left out

SEND = "eth_sendRawTransaction"
LOGS = "eth_getLogs"
_EXECUTION_REVERTED = 3
_REVERT_WORDS = "execution reverted"
_ERROR_SELECTOR = "0x08c379a0"  # Error(string)
_TOO_MUCH = (400, 413)  # of logs, where no reason is given
_SERVER_ERRORS = 500
_NOT_SENT = (httpx.ConnectError, httpx.ConnectTimeout, httpx.PoolTimeout, httpx.UnsupportedProtocol)


class _Error(msgspec.Struct):
    code: int = 0
    message: str = ""
    data: Any = None


class _Answer(msgspec.Struct):
    result: Any = msgspec.UNSET
    error: _Error | None = None


@dataclass
class _Endpoint:
    """One address, and how it did so far; times are those of trio's clock."""

    url: str
    is_of_chain: bool = False
    head: int = 0  # the newest block that it was seen to have
    opens_at: float = 0.0  # not asked before: it is to have a pause
    last_until: float = 0.0  # asked after the others until then
    busy_pause_s: float = BUSY_PAUSE_S_MIN


class _Lost(Exception):
    """One attempt brought no answer; `is_sent` if it may have had an effect all the same.

    `pause_s` is what a busy endpoint asks for, 0 if it names no time; None if it was not busy.
    """

    def __init__(self, reason: str, *, is_sent: bool = True, pause_s: float | None = None) -> None:
        super().__init__(reason)
        self.is_sent = is_sent
        self.pause_s = pause_s


@dataclass
class _Tried:
    """The errors that the attempts of one call met."""

    reason: str = "no endpoint"
    is_sent: bool = False
    round_at: float = 0.0  # when the last round began
    fault: ChainRefused | WrongChain | None = None


class Rpc:
    """The endpoints of the chain `chain_id`; the one that answered last is asked first."""

    _IDENTITY = "eth_chainId"  # the method whose answer `_check_identity` gets

    def __init__(self, endpoints: Sequence[str], chain_id: int) -> None:
        if not 0 < len(endpoints) <= ENDPOINTS_ITEMS_MAX:
            raise ValueError(f"1 to {ENDPOINTS_ITEMS_MAX} EVM endpoints")
        self.urls = tuple(endpoints)
        self._endpoints = [_Endpoint(url) for url in endpoints]
        self._chain_id = chain_id
        self._newest = 0
        trusted = authorities(endpoints)
        self._http = httpx.AsyncClient(timeout=ATTEMPT_S_MAX, verify=trusted, trust_env=False)
        self._discreet = Discreet(endpoints)
        logging.getLogger("httpx").addFilter(self._discreet)
        self.calls = 0
        self.failed = 0

    async def aclose(self) -> None:
        """Close the connections."""
        logging.getLogger("httpx").removeFilter(self._discreet)
        await self._http.aclose()

    def saw(self, block: int) -> None:
        """From now on an endpoint answers only once it has this block, too."""
        self._newest = max(self._newest, block)

    async def call(self, method: str, *params: Any) -> Any:
        """The `result` of one call.

        Errors: `Reverted`; `ChainRefused` if the endpoints that answer refuse it;
        `ChainUnreachable` if none answers in `CALL_S_MAX`; both say whether it may have had its
        effect all the same. `WrongChain`.
        """
        tried = _Tried()
        with trio.move_on_after(CALL_S_MAX) as limit:
            rounds = 0
            while rounds == 0 or await self._is_worth_waiting(tried, rounds):
                rounds, tried.round_at = rounds + 1, trio.current_time()
                for endpoint in self._ready():
                    try:
                        result = await self._attempt(endpoint, method, params, ATTEMPT_S_MAX)
                    except _Lost as lost:
                        tried.reason, tried.is_sent = str(lost), tried.is_sent or lost.is_sent
                    except (ChainRefused, WrongChain) as fault:
                        if not isinstance(tried.fault, ChainRefused):  # it is of this chain
                            tried.fault = fault
                    else:
                        self._endpoints.remove(endpoint)
                        self._endpoints.insert(0, endpoint)
                        return result
        is_sent = tried.is_sent or limit.cancelled_caught
        # What may have been sent counts for more than an endpoint that never had it.
        if isinstance(tried.fault, WrongChain) and not (is_sent and method == SEND):
            raise tried.fault
        where = ", ".join(endpoint.url for endpoint in self._endpoints)
        refused = tried.fault if isinstance(tried.fault, ChainRefused) else None
        found = refused or ChainUnreachable(where, tried.reason)
        found.may_have_arrived = is_sent
        raise found

    async def call_each(self, method: str, *params: Any) -> list[Any]:
        """The answers of all endpoints that answer now. An error of one is silence, not an answer.

        Those that were away just now are asked only if there are no others.
        """
        return [result for [result] in await self.ask_each([(method, *params)])]

    async def ask_each(self, questions: Sequence[tuple[Any, ...]]) -> list[list[Any]]:
        """The same for several questions, each a method and its parameters.

        An endpoint that leaves one of them unanswered is left out, so the answers of one endpoint
        belong together.
        """
        results: list[list[Any]] = []

        async def hear(endpoint: _Endpoint) -> None:
            try:
                results.append(
                    [
                        await self._attempt(endpoint, method, params, EACH_S_MAX)
                        for method, *params in questions
                    ]
                )
            except (_Lost, ChainRefused, Reverted, WrongChain) as silence:
                log.debug("endpoint_silent", asked=questions[0][0], fault=str(silence))

        ready, now = self._ready(), trio.current_time()
        async with trio.open_nursery() as nursery:
            for endpoint in [one for one in ready if one.last_until <= now] or ready:
                nursery.start_soon(hear, endpoint)
        return results

    def _ready(self) -> list[_Endpoint]:
        """The endpoints to ask now, in order."""
        now = trio.current_time()
        ready = [endpoint for endpoint in self._endpoints if endpoint.opens_at <= now]
        return sorted(ready, key=lambda endpoint: endpoint.last_until > now)

    async def _is_worth_waiting(self, tried: _Tried, rounds: int) -> bool:
        """Pause until an endpoint may answer; False if none will in time."""
        now = trio.current_time()
        opening = [one.opens_at for one in self._endpoints if one.opens_at > tried.round_at]
        if opening:
            if min(opening) > trio.current_effective_deadline():
                tried.reason += f"; to be asked again in {min(opening) - now:.0f} s"
                return False
            await trio.sleep_until(min(opening))
            return True
        if tried.fault is not None or rounds >= ROUNDS_MAX:
            return False
        await trio.sleep(ROUND_PAUSE_S)
        return True

    async def _attempt(
        self, endpoint: _Endpoint, method: str, params: Sequence[Any], limit_s: float
    ) -> Any:
        """The answer of one endpoint. Errors: `_Lost`, `Reverted`, `ChainRefused`, `WrongChain`."""
        try:
            with trio.fail_after(limit_s):
                await self._check(endpoint)
                result = await self._ask(endpoint, method, params)
        except trio.TooSlowError:
            lost = _Lost(f"nothing in {limit_s:g} s")
        except NodeMisbehaved as fault:
            lost = _Lost(fault.sentence, is_sent=False)
        except _Lost as fault:
            lost = fault
        else:
            endpoint.last_until, endpoint.busy_pause_s = 0.0, BUSY_PAUSE_S_MIN
            return result
        self.failed += 1
        now = trio.current_time()
        if lost.pause_s is None:
            endpoint.last_until = now + LAST_S
        else:
            endpoint.opens_at = now + (lost.pause_s or endpoint.busy_pause_s)
            endpoint.busy_pause_s = min(2 * endpoint.busy_pause_s, BUSY_PAUSE_S_MAX)
        log.info("endpoint_failed", endpoint=shown(endpoint.url), method=method, fault=str(lost))
        if method == LOGS and lost.pause_s is None and lost.is_sent:
            raise ChainRefused(f"{method}: {lost}")  # fewer blocks may be possible
        raise lost

    async def _check(self, endpoint: _Endpoint) -> None:
        """Whether it may speak: it is of this chain, and has the newest block that was seen."""
        if not endpoint.is_of_chain:
            self._check_identity(await self._ask(endpoint, self._IDENTITY, []))
            endpoint.is_of_chain = True
        if endpoint.head < self._newest:
            endpoint.head = integer(await self._ask(endpoint, "eth_blockNumber", []))
            if endpoint.head < self._newest:
                behind = self._newest - endpoint.head
                raise _Lost(f"it is {behind} blocks behind", is_sent=False, pause_s=0.0)

    def _check_identity(self, answer: Any) -> None:
        if (found := integer(answer)) != self._chain_id:
            raise WrongChain(found, self._chain_id)

    async def _ask(self, endpoint: _Endpoint, method: str, params: Sequence[Any]) -> Any:
        self.calls += 1
        body = {"jsonrpc": "2.0", "id": self.calls, "method": method, "params": list(params)}
        try:
            async with self._http.stream("POST", endpoint.url, json=body) as response:
                received = await _bounded(response)
        except _NOT_SENT as error:
            raise _Lost(self._words(error), is_sent=False) from None
        except httpx.HTTPError as error:
            raise _Lost(self._words(error)) from None
        except httpx.InvalidURL:
            raise _Lost("not an address", is_sent=False) from None
        try:
            answer = msgspec.json.decode(received, type=_Answer)
        except UNDECODABLE:  # a proxy's page is no answer
            answer = _Answer()
        if answer.error is not None:
            return self._refused(method, response, answer.error)
        if response.is_success and answer.result is not msgspec.UNSET:
            return answer.result
        if method == LOGS and response.status_code in _TOO_MUCH:
            raise ChainRefused(f"{method}: HTTP {response.status_code}")
        raise _Lost(f"HTTP {response.status_code}", pause_s=_pause(response))

    def _refused(self, method: str, response: httpx.Response, error: _Error) -> None:
        """Raise the fault that an error object stands for. It stands for none if it says that the
        transaction is known.

        Errors: `Reverted`, `_Lost`, `ChainRefused`.
        """
        words = self._words(error.message)
        if error.code == _EXECUTION_REVERTED or words.startswith(_REVERT_WORDS):
            reason = words.removeprefix(_REVERT_WORDS).removeprefix(":").strip()
            raise Reverted(method, _reason(error.data) or reason)
        if method == SEND and is_known(words):
            return
        is_limited = response.status_code == TOO_MANY_REQUESTS
        if is_limited or is_busy(method, error.code, words):
            raise _Lost(words or f"error {error.code}", pause_s=_pause(response) or 0.0)
        raise ChainRefused(f"{method}: {words or 'refused'} (code {error.code})")

    def _words(self, error: object) -> str:
        """The text of an error, without the keys that it may repeat."""
        text = reason_of(error) if isinstance(error, Exception) else str(error)
        urls = [endpoint.url for endpoint in self._endpoints]
        return without_secrets(text, urls)[:WORDS_CHARS_MAX]


def integer(value: Any) -> int:
    """A quantity or a word as JSON-RPC writes it.

    Errors: `NodeMisbehaved`; empty data is what calling an address without code gives.
    """
    if isinstance(value, str) and value.startswith("0x") and len(value) > 2:
        try:
            return int(value, 16)
        except ValueError:
            pass
    raise NodeMisbehaved("the EVM endpoint", f"{str(value)[:40]!r} where a number was expected")


async def _bounded(response: httpx.Response) -> bytes:
    """The whole answer. Errors: `_Lost` for one that is too large."""
    received = bytearray()
    async for chunk in response.aiter_bytes():
        received += chunk
        if len(received) > ANSWER_BYTES_MAX:
            raise _Lost(f"more than {ANSWER_BYTES_MAX} bytes")
    return bytes(received)


def _pause(response: httpx.Response) -> float | None:
    """For how many seconds not to ask again, 0 if that is not said; None if it is not busy."""
    if response.status_code != TOO_MANY_REQUESTS and response.status_code < _SERVER_ERRORS:
        return None
    wanted = response.headers.get("Retry-After", "0")
    try:
        seconds = float(wanted)
    except ValueError:
        try:
            seconds = parsedate_to_datetime(wanted).timestamp() - time()
        except ValueError:
            seconds = 0.0
    return min(max(0.0, seconds), RETRY_AFTER_S_MAX)


def _reason(data: Any) -> str:
    """The text of Error(string) revert data, empty when it is something else."""
    if not isinstance(data, str) or not data.startswith(_ERROR_SELECTOR):
        return ""
    try:
        body = bytes.fromhex(data[10:])
    except ValueError:
        return ""
    length = int.from_bytes(body[32:64], "big")
    return body[64 : 64 + min(length, len(body))].decode(errors="replace")
