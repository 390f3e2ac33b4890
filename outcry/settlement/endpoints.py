"""Several JSON-RPC endpoints of one chain as a single web3 provider.

This is the blocking transport of `evm.failover`, which decides what endpoint is asked and when.
Errors and logs never show the API keys in the endpoints' addresses.
"""

import logging
import time
from collections.abc import Sequence
from functools import partial
from typing import Any, TypeVar, cast

import httpx
import structlog
from web3 import Web3
from web3.providers import JSONBaseProvider
from web3.types import RPCEndpoint, RPCResponse

from outcry.evm.failover import (
    SWITCHED,
    Effect,
    Failover,
    Gather,
    IdentityCheck,
    Pause,
    Request,
    Steps,
)
from outcry.evm.needs import EndpointCheck, Need
from outcry.evm.responses import HTTP_ERRORS, SEND, Answer, NoAnswer, http_failure, read_answer
from outcry.evm.steps import run_steps
from outcry.primitives.evm.endpoints import Discreet, shown
from outcry.primitives.runtime.tls import trust_for
from outcry.settlement.faults import ChainMismatch, ChainUnreachable

log = structlog.get_logger(__name__)

CONNECT_TIMEOUT_S = 2.0
ANSWER_TIMEOUT_S = 10.0  # for the whole answer, however slowly it trickles in
CALL_S_MAX = 25.0  # no attempt begins later, and no pause ends later: `ChainUnreachable`
ANSWER_BYTES_MAX = 16_777_216  # longer: the endpoint has failed
CONNECTIONS_MAX = 8
REST_AFTER_FAILURE_S = 2.0  # other endpoints go first for so long

T = TypeVar("T")


class Endpoints(JSONBaseProvider):
    """A web3 provider over the endpoints of one chain; safe to call from many threads."""

    global_ccip_read_enabled = False  # or an endpoint could have any URL requested (EIP-3668)

    def __init__(
        self, urls: Sequence[str], chain_id: int | None = None, vault: str | None = None
    ) -> None:
        """`chain_id` and `vault` (0x address) are what each endpoint must have; None: anything."""
        super().__init__()
        identity = []
        if chain_id is not None:
            identity.append(IdentityCheck("eth_chainId", [], partial(_verify_chain, chain_id)))
        if vault is not None:
            verify = partial(_verify_vault, vault)
            identity.append(IdentityCheck("eth_getCode", [vault, "latest"], verify))
        self.failover = Failover(
            urls, identity, clock=time.monotonic, rest_s=REST_AFTER_FAILURE_S, on_event=_log_event
        )
        self._urls = tuple(urls)
        self._client = httpx.Client(
            headers={"Content-Type": "application/json"},
            limits=httpx.Limits(max_connections=CONNECTIONS_MAX),
            verify=trust_for(urls),
            trust_env=False,
            follow_redirects=False,
        )
        self._discreet = Discreet(urls)
        logging.getLogger("httpx").addFilter(self._discreet)
        self.calls = 0
        self.unanswered_sends = 0  # transactions that an endpoint may have taken before it failed

    @property
    def current(self) -> str:
        """The address that is asked first, without its secrets."""
        return self.failover.current

    def close(self) -> None:
        """Close the connections."""
        logging.getLogger("httpx").removeFilter(self._discreet)
        self._client.close()

    def web3(self) -> Web3:
        """A client without web3's middleware, which would ask for the chain id before each call."""
        return Web3(self, middleware=[])

    def make_request(self, method: RPCEndpoint, params: Any) -> RPCResponse:
        """Ask until one endpoint answers. An error object is an answer if none has a better one.

        Errors: `ChainUnreachable`, or `ChainMismatch` when those that answer are of another
        chain.
        """
        steps = self.failover.call(method, params, time.monotonic() + CALL_S_MAX)
        outcome = self._run(steps, ANSWER_TIMEOUT_S)
        if method == SEND and outcome.may_have_arrived:
            self.unanswered_sends += 1
        if outcome.answer is None:
            what = f"{method}: {outcome.reason}"
            raise ChainUnreachable(what, may_have_arrived=outcome.may_have_arrived)
        self.calls += 1
        return cast(RPCResponse, outcome.answer)

    def answers(self, method: str, params: Any) -> list[Any]:
        """`answers_together` for one question."""
        return [result for [result] in self.answers_together([(method, params)])]

    def answers_together(self, questions: Sequence[tuple[str, Any]]) -> list[list[Any]]:
        """The results of each endpoint that answers all questions now: one may be wrong or late.

        Errors: `ChainUnreachable` when none does.
        """
        found = self._run(self.failover.call_each(questions), ANSWER_TIMEOUT_S)
        if not found:
            raise ChainUnreachable(questions[0][0])
        return found

    def check(self, needs: Sequence[Need]) -> EndpointCheck:
        """Test whether each endpoint has the capabilities that the caller needs."""
        return self._run(self.failover.check(needs), ANSWER_TIMEOUT_S)

    def _run(self, steps: Steps[T], request_s_max: float) -> T:
        def perform(effect: Effect) -> Any:
            if isinstance(effect, Pause):
                return time.sleep(effect.seconds)
            if isinstance(effect, Gather):
                limit_s = min(request_s_max, effect.request_s_max)
                return [self._run(part, limit_s) for part in effect.parts]
            return self._post(effect, request_s_max)

        return run_steps(steps, perform)

    def _post(self, request: Request, limit_s: float) -> Answer:
        body = self.encode_rpc_request(RPCEndpoint(request.method), request.params)
        timeout = httpx.Timeout(limit_s, connect=CONNECT_TIMEOUT_S)
        deadline, received = time.monotonic() + limit_s, bytearray()
        try:
            with self._client.stream("POST", request.url, content=body, timeout=timeout) as reply:
                for chunk in reply.iter_bytes():
                    received += chunk
                    if len(received) > ANSWER_BYTES_MAX:
                        raise NoAnswer(f"an answer of more than {ANSWER_BYTES_MAX} bytes")
                    if time.monotonic() > deadline:
                        raise NoAnswer(f"no whole answer in {limit_s:g} s")
        except HTTP_ERRORS as error:
            raise http_failure(error, f"{type(error).__name__}: {error}", self._urls) from None
        return read_answer(request.method, reply, bytes(received), self._urls)


def _verify_chain(chain_id: int, url: str, found: Any) -> None:
    if found != hex(chain_id):
        raise ChainMismatch(shown(url), f"chain id {found!s:.40}, not {hex(chain_id)}")


def _verify_vault(vault: str, url: str, code: Any) -> None:
    if not isinstance(code, str) or len(code) <= len("0x"):
        raise ChainMismatch(shown(url), f"no vault at {vault}")


def _log_event(event: str, **fields: Any) -> None:
    (log.warning if event == SWITCHED else log.info)(event, **fields)
