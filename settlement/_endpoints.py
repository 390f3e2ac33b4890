"""Several JSON-RPC endpoints of one chain as a single web3 provider.

A call goes to the endpoint that worked last; when that one is busy, fails to answer, or answers
nonsense, the next is asked. One that asks for a pause gets it. An endpoint is asked for its chain
id, and for the vault's code, before its first real call and again after each failure: a node of
another chain behind a familiar address is found out before it can say anything that matters. Every
write is one signed transaction, so repeating it elsewhere is harmless.

Addresses hold the keys of their owners: nothing here tells more of them than
`primitives.evm.endpoints` shows.
"""

import logging
import threading
import time
from collections.abc import Sequence
from email.utils import parsedate_to_datetime
from typing import Any, cast

import httpx
import msgspec
import structlog
from web3 import Web3
from web3.providers import JSONBaseProvider
from web3.types import RPCEndpoint, RPCResponse

from outcry.evm.json_nesting import is_shallow
from outcry.evm.refusals import TOO_MANY_REQUESTS, is_busy, is_revert
from outcry.primitives.evm.endpoints import Discreet, shown, without_secrets
from outcry.primitives.runtime.tls import trust_for
from outcry.settlement.faults import ChainMismatch, ChainUnreachable

log = structlog.get_logger(__name__)

ENDPOINTS_MAX = 16
CONNECT_TIMEOUT_S = 2.0
ANSWER_TIMEOUT_S = 10.0  # for the whole answer, however slowly it trickles in
CALL_S_MAX = 25.0  # no attempt begins later, and no pause ends later: `ChainUnreachable`
ANSWER_BYTES_MAX = 16_777_216  # longer: the endpoint has failed
CONNECTIONS_MAX = 8
ROUNDS_MAX = 2  # every endpoint is asked so often before a call fails; busy ones are waited for
ROUND_PAUSE_S = 0.2
REST_AFTER_FAILURE_S = 2.0  # other endpoints go first for so long
BUSY_PAUSE_S_MIN = 0.25  # of an endpoint that names none; doubled each time
BUSY_PAUSE_S_MAX = 8.0
RETRY_AFTER_S_MAX = 3_600.0  # an endpoint that asks for a longer one is tried again after this

LOGS = "eth_getLogs"
SEND = "eth_sendRawTransaction"
_TOO_MUCH = -32005  # "limit exceeded", EIP-1474
_SERVER_ERRORS = 500
_NOT_SENT = (httpx.ConnectError, httpx.ConnectTimeout, httpx.PoolTimeout, httpx.UnsupportedProtocol)


class _Endpoint:
    """One address, and what is known of it; times are those of `time.monotonic`."""

    def __init__(self, url: str) -> None:
        self.url = url
        self.verified = False
        self.rests_until = 0.0  # asked after the others
        self.opens_at = 0.0  # not asked at all before
        self.busy_pause_s = BUSY_PAUSE_S_MIN


class EndpointFailed(Exception):
    """One endpoint did not give a usable answer; `is_sent` if the question may have got there."""

    def __init__(self, reason: str, *, is_sent: bool = True) -> None:
        super().__init__(reason)
        self.is_sent = is_sent


class EndpointBusy(EndpointFailed):
    """An endpoint wants to be asked again in `pause_s`; zero when it names no time."""

    def __init__(self, reason: str, pause_s: float) -> None:
        super().__init__(reason)
        self.pause_s = pause_s


class Endpoints(JSONBaseProvider):
    """A web3 provider over one to `ENDPOINTS_MAX` endpoints; safe to call from many threads."""

    global_ccip_read_enabled = False  # or an endpoint could have any URL requested (EIP-3668)

    def __init__(
        self, urls: Sequence[str], chain_id: int | None = None, vault: str | None = None
    ) -> None:
        """`chain_id` and `vault` (0x address) are what each endpoint must have; None: anything."""
        if not 1 <= len(urls) <= ENDPOINTS_MAX:
            raise ValueError(f"{len(urls)} endpoints; 1 to {ENDPOINTS_MAX} are possible")
        super().__init__()
        self._chain_id = chain_id
        self._vault = vault
        self._all = [_Endpoint(url) for url in urls]
        self._preferred = self._all[0]
        self._lock = threading.Lock()
        self._client = httpx.Client(
            timeout=httpx.Timeout(ANSWER_TIMEOUT_S, connect=CONNECT_TIMEOUT_S),
            limits=httpx.Limits(max_connections=CONNECTIONS_MAX),
            verify=trust_for(urls),
            trust_env=False,
            follow_redirects=False,
        )
        self._discreet = Discreet(urls)
        logging.getLogger("httpx").addFilter(self._discreet)
        self.calls = 0
        self.failures = 0
        self.unanswered_sends = 0  # transactions that an endpoint may have taken before it failed
        self.failovers = 0

    @property
    def current(self) -> str:
        """The address that is asked first, without its secrets."""
        return shown(self._preferred.url)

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
        deadline, rounds = time.monotonic() + CALL_S_MAX, 0
        refusal: RPCResponse | None = None
        mismatch: ChainMismatch | None = None
        reason, is_sent, may_be_too_much = "busy", False, False
        while rounds == 0 or (refusal is None and self._is_worth_waiting(rounds, deadline)):
            rounds += 1
            for endpoint in self._in_order():
                if time.monotonic() > deadline:
                    break
                try:
                    answer = self._ask_verified(endpoint, method, params)
                except ChainMismatch as fault:
                    mismatch = fault
                    self._failed(endpoint, method, fault)
                except EndpointFailed as fault:
                    reason, is_sent = str(fault), is_sent or fault.is_sent
                    self._failed(endpoint, method, fault)
                    if method == SEND and fault.is_sent:
                        self.unanswered_sends += 1
                    may_be_too_much |= fault.is_sent and not isinstance(fault, EndpointBusy)
                else:
                    if "error" not in answer or is_revert(cast(dict[str, Any], answer["error"])):
                        self._worked(endpoint)
                        return answer
                    refusal = refusal or answer
        if refusal is not None:
            return refusal
        # What may have been sent counts for more than an endpoint that never had it.
        if mismatch is not None and not (is_sent and method == SEND):
            raise mismatch
        if method == LOGS and may_be_too_much:  # it may manage fewer blocks
            return {"jsonrpc": "2.0", "id": 0, "error": {"code": _TOO_MUCH, "message": reason}}
        if (pause_s := min(one.opens_at for one in self._all) - time.monotonic()) > 0:
            reason += f"; to be asked again in {pause_s:.0f} s"
        raise ChainUnreachable(f"{method}: {reason}", may_have_arrived=is_sent)

    def answers(self, method: str, params: Any) -> list[Any]:
        """`answers_together` for one question."""
        return [result for [result] in self.answers_together([(method, params)])]

    def answers_together(self, questions: Sequence[tuple[str, Any]]) -> list[list[Any]]:
        """The results of each endpoint that answers all questions now: one may be wrong or late.

        Errors: `ChainUnreachable` when none does.
        """
        found, now, ready = [], time.monotonic(), self._in_order()
        for endpoint in [one for one in ready if one.rests_until <= now] or ready:
            method, responses = "", []
            try:
                for method, params in questions:
                    answer = self._ask_verified(endpoint, RPCEndpoint(method), params)
                    if "error" in answer:  # who refuses says nothing else than the others
                        break
                    responses.append(answer["result"])
                else:
                    found.append(responses)
            except (ChainMismatch, EndpointFailed) as fault:
                self._failed(endpoint, method, fault)
        if not found:
            raise ChainUnreachable(questions[0][0])
        return found

    def _ask_verified(self, endpoint: _Endpoint, method: RPCEndpoint, params: Any) -> RPCResponse:
        if not endpoint.verified:
            self._verify(endpoint)
        return self._ask(endpoint, method, params)

    def _in_order(self) -> list[_Endpoint]:
        """Those that may be asked now."""
        with self._lock:
            first, now = self._preferred, time.monotonic()
            ready = [one for one in self._all if one.opens_at <= now]
            return sorted(ready, key=lambda one: (one.rests_until > now, one is not first))

    def _is_worth_waiting(self, rounds: int, deadline: float) -> bool:
        """Pause until an endpoint may answer; False if none will in time."""
        now = time.monotonic()
        opening = [one.opens_at for one in self._all if one.opens_at > now]
        if opening and min(opening) > deadline:
            return False
        if not opening and (rounds >= ROUNDS_MAX or now > deadline):
            return False
        time.sleep(max(0.0, min(opening) - now) if opening else ROUND_PAUSE_S)
        return True

    def _worked(self, endpoint: _Endpoint) -> None:
        with self._lock:
            self.calls += 1
            endpoint.rests_until, endpoint.busy_pause_s = 0.0, BUSY_PAUSE_S_MIN
            if endpoint is not self._preferred:
                self.failovers += 1
                old, new = shown(self._preferred.url), shown(endpoint.url)
                log.warning("endpoint_switched", old=old, new=new)
                self._preferred = endpoint

    def _failed(self, endpoint: _Endpoint, method: str, fault: Exception) -> None:
        with self._lock:
            self.failures += 1
            now = time.monotonic()
            if isinstance(fault, EndpointBusy):
                endpoint.opens_at = now + (fault.pause_s or endpoint.busy_pause_s)
                endpoint.busy_pause_s = min(2 * endpoint.busy_pause_s, BUSY_PAUSE_S_MAX)
            else:
                endpoint.verified = False
                endpoint.rests_until = now + REST_AFTER_FAILURE_S
        log.info("endpoint_failed", endpoint=shown(endpoint.url), method=method, fault=str(fault))

    def _verify(self, endpoint: _Endpoint) -> None:
        if self._chain_id is not None:
            found = self._ask_plainly(endpoint, "eth_chainId")
            if found != hex(self._chain_id):
                wanted = hex(self._chain_id)
                raise ChainMismatch(shown(endpoint.url), f"chain id {found}, not {wanted}")
        if self._vault is not None:
            code = self._ask_plainly(endpoint, "eth_getCode", self._vault, "latest")
            if not isinstance(code, str) or len(code) <= 2:
                raise ChainMismatch(shown(endpoint.url), f"no vault at {self._vault}")
        endpoint.verified = True

    def _ask_plainly(self, endpoint: _Endpoint, method: str, *params: Any) -> Any:
        answer = self._ask(endpoint, RPCEndpoint(method), params)
        if "error" in answer:
            raise EndpointFailed(f"{method}: {answer['error']}")
        return answer["result"]

    def _ask(self, endpoint: _Endpoint, method: RPCEndpoint, params: Any) -> RPCResponse:
        """One answer of one endpoint. Errors: `EndpointFailed`, `EndpointBusy`."""
        body = self.encode_rpc_request(method, params)
        try:
            status, pause_s, received = self._post(endpoint.url, body)
        except (httpx.HTTPError, httpx.InvalidURL) as fault:
            reason = without_secrets(str(fault), [endpoint.url])
            is_sent = not isinstance(fault, (*_NOT_SENT, httpx.InvalidURL))
            raise EndpointFailed(f"{type(fault).__name__}: {reason}", is_sent=is_sent) from None
        answer = _read(received)
        error = None if answer is None else answer.get("error")
        reason = f"HTTP status {status}"
        if error is not None:
            reason = without_secrets(error["message"], [endpoint.url])
            error["message"] = reason
        is_limited = status == TOO_MANY_REQUESTS or (pause_s > 0 and status != httpx.codes.OK)
        if is_limited or (error is not None and is_busy(method, error["code"], reason)):
            raise EndpointBusy(reason, pause_s)
        is_failure = status != httpx.codes.OK if error is None else status >= _SERVER_ERRORS
        if answer is None or is_failure:
            raise EndpointFailed(reason if status != httpx.codes.OK else "it is not JSON-RPC 2.0")
        return cast(RPCResponse, answer)

    def _post(self, url: str, body: bytes) -> tuple[int, float, bytes]:
        """HTTP status, the pause that is asked for, and what came."""
        deadline = time.monotonic() + ANSWER_TIMEOUT_S
        headers = {"Content-Type": "application/json"}
        with self._client.stream("POST", url, content=body, headers=headers) as response:
            received = bytearray()
            for chunk in response.iter_bytes():
                received += chunk
                if len(received) > ANSWER_BYTES_MAX:
                    raise EndpointFailed(f"an answer of more than {ANSWER_BYTES_MAX} bytes")
                if time.monotonic() > deadline:
                    raise EndpointFailed(f"no whole answer in {ANSWER_TIMEOUT_S} s")
            return response.status_code, _pause_s(response), bytes(received)


def _read(received: bytes) -> dict[str, Any] | None:
    """A JSON-RPC answer, with `error` only if it is one; None for anything else."""
    try:
        answer = msgspec.json.decode(received) if is_shallow(received) else None
    except (msgspec.DecodeError, RecursionError, UnicodeDecodeError):
        return None
    if not isinstance(answer, dict) or answer.get("jsonrpc") != "2.0":
        return None
    error = answer.pop("error", None)
    if error is None:
        return answer if "result" in answer else None
    if not isinstance(error, dict) or not isinstance(error.get("message"), str):
        return None
    code = error.get("code")
    return {**answer, "error": {**error, "code": code if isinstance(code, int) else 0}}


def _pause_s(response: httpx.Response) -> float:
    """For how many seconds an endpoint wants to be left alone, as `Retry-After` says it."""
    wanted = response.headers.get("Retry-After", "0")
    try:
        seconds = float(wanted)
    except ValueError:
        try:
            seconds = parsedate_to_datetime(wanted).timestamp() - time.time()
        except ValueError:
            seconds = 0.0
    return min(max(0.0, seconds), RETRY_AFTER_S_MAX)
