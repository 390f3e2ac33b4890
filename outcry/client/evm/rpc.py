"""EVM JSON-RPC over httpx, with failover between several endpoints of one chain.

    rpc = Rpc(["https://one.example.org/KEY", "https://two.example.org/KEY"], chain_id=1)
    await rpc.call("eth_blockNumber")                      # the first that can answer does
    await rpc.call_each("eth_getTransactionReceipt", tx)   # all that answer now, each for itself

This is the trio transport of `evm.failover`, which decides what endpoint is asked and when.
Errors and logs never show the API keys in the endpoints' addresses.
"""

import logging
import math
from collections.abc import Mapping, Sequence
from typing import Any, TypeVar

import httpx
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
from outcry.evm.failover import Effect, Failover, Gather, IdentityCheck, Pause, Request, Steps
from outcry.evm.logs import LogScan, RawLog
from outcry.evm.needs import EndpointCheck, Need
from outcry.evm.refusals import is_known
from outcry.evm.responses import HTTP_ERRORS, LOGS, Answer, NoAnswer, http_failure, read_answer
from outcry.evm.responses import SEND as SEND
from outcry.evm.steps import run_steps_async
from outcry.primitives.evm.endpoints import Discreet

log = get_logger(__name__)

ANSWER_BYTES_MAX = 4 << 20  # a larger answer counts as none
ATTEMPT_S_MAX = 10.0  # the whole of one request; then the next endpoint is asked
EACH_S_MAX = 3.0  # one request, if all endpoints are asked at once
CALL_S_MAX = 30.0  # all attempts and pauses of a call; then `ChainUnreachable`
REST_AFTER_FAILURE_S = 30.0  # other endpoints go first for so long

_EXECUTION_REVERTED = 3
_REVERT_WORDS = "execution reverted"
_ERROR_SELECTOR = "0x08c379a0"  # Error(string)

T = TypeVar("T")


class Rpc:
    """The endpoints of the chain `chain_id`; the one that answered last is asked first."""

    _IDENTITY = "eth_chainId"  # the method whose answer `_check_identity` gets

    def __init__(
        self, endpoints: Sequence[str], chain_id: int, *, only_sends: bool = False
    ) -> None:
        """With `only_sends`, endpoints need not name their chain: a signed transaction does."""
        identity = IdentityCheck(
            self._IDENTITY, [], lambda _url, found: self._check_identity(found)
        )
        self.failover = Failover(
            endpoints,
            [] if only_sends else [identity],
            clock=trio.current_time,
            rest_s=REST_AFTER_FAILURE_S,
            on_event=_log_event,
        )
        self.urls = tuple(endpoints)
        self._chain_id = chain_id
        trusted = authorities(endpoints)
        self._http = httpx.AsyncClient(timeout=ATTEMPT_S_MAX, verify=trusted, trust_env=False)
        self._discreet = Discreet(endpoints)
        logging.getLogger("httpx").addFilter(self._discreet)
        self.calls = 0

    @property
    def failed(self) -> int:
        """The number of attempts that got no answer."""
        return self.failover.failures

    async def aclose(self) -> None:
        """Close the connections."""
        logging.getLogger("httpx").removeFilter(self._discreet)
        await self._http.aclose()

    def saw(self, block: int) -> None:
        """From now on an endpoint answers only once it has this block, too."""
        self.failover.require_block(block)

    async def call(self, method: str, *params: Any) -> Any:
        """Return the result of one call, or None for a transaction that the endpoint has already.

        Errors: `Reverted`; `ChainRefused` if the endpoints that answer refuse it;
        `ChainUnreachable` if none answers in `CALL_S_MAX`; both say whether it may have had its
        effect all the same. `WrongChain`.
        """
        deadline = trio.current_time() + CALL_S_MAX
        steps = self.failover.call(method, params, min(deadline, trio.current_effective_deadline()))
        outcome = await self._run(steps, ATTEMPT_S_MAX, deadline)
        fault: ChainRefused | ChainUnreachable
        if outcome.answer is None:
            await trio.lowlevel.checkpoint()  # the caller's own deadline may be the cause
            fault = ChainUnreachable(", ".join(self.urls), outcome.reason)
        elif error := outcome.answer.get("error"):
            _raise_if_reverted(method, error)
            if method == SEND and is_known(error["message"]):
                return None
            message = error["message"] or "refused"
            fault = ChainRefused(f"{method}: {message} (code {error['code']})")
        else:
            return outcome.answer["result"]
        fault.may_have_arrived = outcome.may_have_arrived
        raise fault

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
        calls = [(method, params) for method, *params in questions]
        return await self._run(self.failover.call_each(calls), EACH_S_MAX)

    async def check(self, needs: Sequence[Need]) -> EndpointCheck:
        """Test whether each endpoint has the capabilities that the caller needs."""
        return await self._run(self.failover.check(needs), EACH_S_MAX)

    async def next_logs(self, scan: LogScan) -> list[RawLog]:
        """Read the next page of a search for logs. Errors: those of `call`; `NodeMisbehaved`."""

        async def fetch(query: dict[str, Any]) -> list[RawLog]:
            logs = await self.call(LOGS, query)
            if isinstance(logs, list) and all(isinstance(one, dict) for one in logs):
                return logs
            raise NodeMisbehaved("the EVM endpoint", f"{str(logs)[:40]!r} instead of logs")

        page = scan.next_page(lambda error: isinstance(error, ChainRefused))
        return await run_steps_async(page, fetch)

    def _check_identity(self, answer: Any) -> None:
        try:
            found = integer(answer)
        except NodeMisbehaved as fault:
            raise NoAnswer(fault.sentence, is_sent=False) from None
        if found != self._chain_id:
            raise WrongChain(found, self._chain_id)

    async def _run(self, steps: Steps[T], request_s_max: float, deadline: float = math.inf) -> T:
        async def perform(effect: Effect) -> Any:
            if isinstance(effect, Pause):
                return await trio.sleep(effect.seconds)
            limit_s = max(0.0, min(request_s_max, deadline - trio.current_time()))
            if isinstance(effect, Gather):
                return await self._gather(effect, min(limit_s, effect.request_s_max), deadline)
            with trio.move_on_after(limit_s):
                return await self._post(effect)
            raise NoAnswer(f"nothing in {limit_s:.2g} s")

        return await run_steps_async(steps, perform)

    async def _gather(self, effect: Gather, request_s_max: float, deadline: float) -> list[Any]:
        results: list[Any] = [None] * len(effect.parts)

        async def run(place: int) -> None:
            results[place] = await self._run(effect.parts[place], request_s_max, deadline)

        async with trio.open_nursery() as nursery:
            for place in range(len(results)):
                nursery.start_soon(run, place)
        return results

    async def _post(self, request: Request) -> Answer:
        self.calls += 1
        url, method, params = request
        body = {"jsonrpc": "2.0", "id": self.calls, "method": method, "params": list(params)}
        received = bytearray()
        try:
            async with self._http.stream("POST", url, json=body) as response:
                async for chunk in response.aiter_bytes():
                    received += chunk
                    if len(received) > ANSWER_BYTES_MAX:
                        raise NoAnswer(f"more than {ANSWER_BYTES_MAX} bytes")
        except HTTP_ERRORS as error:
            raise http_failure(error, reason_of(error), self.urls) from None
        return read_answer(method, response, bytes(received), self.urls)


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


def _log_event(event: str, **fields: Any) -> None:
    log.info(event, **fields)


def _raise_if_reverted(method: str, error: Mapping[str, Any]) -> None:
    message = error["message"]
    if error["code"] == _EXECUTION_REVERTED or message.startswith(_REVERT_WORDS):
        reason = message.removeprefix(_REVERT_WORDS).removeprefix(":").strip()
        raise Reverted(method, _reason(error.get("data")) or reason)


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
