"""Decides which endpoint of a chain is asked, and when. This module does no I/O.

    failover = Failover(urls, identity, clock=time.monotonic, rest_s=2.0, on_event=log.info)
    outcome = run_steps(failover.call("eth_blockNumber", [], deadline), perform)

A call goes to the endpoint that answered last. If that one fails, refuses, is busy or is behind,
the next one is asked. An endpoint proves that it serves the right chain before its first call, and
again after each failure. Every write is a signed transaction, so repeating it is harmless.

The effects are performed by a transport: `settlement.endpoints` for web3, and `client.evm.rpc`
for trio.
"""

import math
import threading
import time
from collections.abc import Callable, Generator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, NamedTuple, TypeVar

from outcry.evm.faults import EndpointUnfit
from outcry.evm.heads import COMPARISON_INTERVAL_S, HEAD_AGE_S_MAX, Head, quantity, read_head
from outcry.evm.needs import EndpointCheck, Need
from outcry.evm.responses import LOGS, SEND, Answer, NoAnswer, is_conclusive, limit_exceeded
from outcry.primitives.evm.endpoints import shown
from outcry.primitives.faults import Fault

ENDPOINTS_ITEMS_MAX = 16  # more are not accepted
ROUNDS_MAX = 2  # a failing endpoint is asked this often in one call; a busy one is waited for
ROUND_PAUSE_S = 0.2
BUSY_PAUSE_S_MIN = 0.25  # for a busy endpoint that names no pause; doubled each time
BUSY_PAUSE_S_MAX = 8.0
REFUSED_WAIT_S_MAX = 2.0  # once an endpoint has refused a call, busy ones are awaited this long
COMPARISON_TIMEOUT_S = 2.0  # a spare endpoint that takes longer for its head is not compared

SWITCHED = "endpoint_switched"
_BLOCK = "eth_getBlockByNumber"
_LATEST = ("latest", False)


class Request(NamedTuple):
    """The effect of posting one call. It gives an `Answer`, or raises `NoAnswer`."""

    url: str
    method: str
    params: Any


class Pause(NamedTuple):
    """The effect of waiting."""

    seconds: float


@dataclass(frozen=True)
class Gather:
    """The effect of running independent steps, concurrently or not. It gives their results."""

    parts: "Sequence[Steps[Any]]"
    request_s_max: float = math.inf


T = TypeVar("T")
Effect = Request | Pause | Gather
Steps = Generator[Effect, Any, T]


class IdentityCheck(NamedTuple):
    """A call that identifies the chain. `verify(url, result)` raises a `Fault` for a wrong one."""

    method: str
    params: Sequence[Any]
    verify: Callable[[str, Any], None]


@dataclass
class Outcome:
    """The end of a call: an `answer`, which may be a refusal, or the `reason` why there is none.

    `may_have_arrived` says that an endpoint may have acted on the call without answering.
    """

    answer: Answer | None = None
    reason: str = "all are busy"
    may_have_arrived: bool = False


@dataclass(eq=False)
class _Endpoint:
    url: str
    is_verified: bool = False
    is_unfit: bool = False  # the last check found that it lacks a capability
    outages: int = 0  # failures since its last answer, except for rate limits and queries for logs
    opens_at: float = -math.inf  # it is busy, and is not asked before this time
    rests_until: float = -math.inf  # it has failed, and is asked last until this time
    busy_pause_s: float = 0.0  # the last pause of its back-off
    head: Head | None = None
    compared_at: float = -math.inf
    reached: int = 0  # its last answer to eth_blockNumber


@dataclass
class _Call(Outcome):
    """A call in progress. The `finished` endpoints would only say the same again."""

    mismatch: Fault | None = None
    may_be_too_large: bool = False
    finished: set[_Endpoint] = field(default_factory=set)
    behind: set[_Endpoint] = field(default_factory=set)


class Failover:
    """What is known of the endpoints of one chain. Several threads or tasks may use it at once."""

    def __init__(
        self,
        urls: Sequence[str],
        identity: Sequence[IdentityCheck],
        *,
        clock: Callable[[], float],
        rest_s: float,
        on_event: Callable[..., None],
    ) -> None:
        """An endpoint that has failed is avoided for `rest_s` of the monotonic `clock`.
        `on_event` gets the name and the fields of each line for the log."""
        if not 1 <= len(urls) <= ENDPOINTS_ITEMS_MAX:
            raise ValueError(f"{len(urls)} EVM endpoints; 1 to {ENDPOINTS_ITEMS_MAX} are possible")
        self._endpoints = [_Endpoint(url) for url in urls]
        self._preferred = self._endpoints[0]
        self._identity, self._clock, self._rest_s = identity, clock, rest_s
        self._on_event = on_event
        self._required = 0
        self._lock = threading.Lock()
        self.failures = 0
        self.failovers = 0

    @property
    def current(self) -> str:
        """The address of the endpoint that is asked first, without its secrets."""
        return shown(self._preferred.url)

    @property
    def head_age_s(self) -> float:
        """The age of the current endpoint's newest block when it was last read; 0 before that."""
        head = self._preferred.head
        return head.age_s if head else 0.0

    def require_block(self, number: int) -> None:
        """From now on, use an endpoint only once it has this block."""
        self._required = max(self._required, number)

    def call(self, method: str, params: Any, deadline: float) -> Steps[Outcome]:
        """Ask one endpoint after another. No attempt begins after the `deadline`.

        Errors: the fault of an `IdentityCheck`, if only endpoints of another chain answer.
        """
        call, rounds, waits_until = _Call(), 0, deadline
        while True:
            rounds, round_at = rounds + 1, self._clock()
            for endpoint in self._ready():
                if endpoint in call.finished or self._clock() >= deadline:
                    continue
                if (yield from self._attempt(call, endpoint, method, params)):
                    if not (endpoint.is_unfit and self._is_preferred_sound()):
                        self._prefer(endpoint)
                    return call
            if call.answer is not None:
                waits_until = min(waits_until, self._clock() + REFUSED_WAIT_S_MAX)
            elif cleared := {one for one in call.behind if not self._known_lag(one)}:
                call.behind -= cleared
                call.finished -= cleared
                continue
            pause_s = self._pause_s(call, rounds, round_at, waits_until)
            if pause_s is None:
                return self._give_up(call, method)
            yield Pause(pause_s)

    def call_each(self, questions: Sequence[tuple[str, Any]]) -> Steps[list[list[Any]]]:
        """Return the results of each endpoint that answers all questions without an error.

        Endpoints that have just failed are asked only if there are no others. One with an old head
        is asked, so that no endpoint can silence the others by claiming a later block.
        """
        ready, now = self._ready(), self._clock()
        chosen = [one for one in ready if one.rests_until <= now] or ready
        found = yield Gather([self._results(one, questions) for one in chosen])
        return [results for results in found if results is not None]

    def check(self, needs: Sequence[Need]) -> Steps[EndpointCheck]:
        """Test each endpoint for the `needs`, and leave the current one if it lacks any."""
        ready = self._ready()
        faults = yield Gather([self._unmet_need(one, needs) for one in ready])
        for endpoint, fault in zip(ready, faults, strict=True):
            endpoint.is_unfit = fault is not None
        usable = [one for one in ready if not one.is_unfit]
        if usable and faults[0] is not None:
            self._prefer(usable[0])
        return EndpointCheck([*filter(None, faults)], len(self._endpoints))

    # The attempts of one call

    def _ready(self) -> list[_Endpoint]:
        """Return the endpoints that may be asked now, in order."""
        first, now = self._preferred, self._clock()
        ready = [one for one in self._endpoints if one.opens_at <= now]
        return sorted(ready, key=lambda one: (one.rests_until > now, one is not first))

    def _attempt(self, call: _Call, endpoint: _Endpoint, method: str, params: Any) -> Steps[bool]:
        """Ask one endpoint and note in `call` what happened. Return whether the call is done."""
        is_asked = False
        try:
            if blocks := (yield from self._blocks_behind(endpoint)):
                self._on_event("endpoint_behind", endpoint=shown(endpoint.url), blocks=blocks)
                call.reason = f"{shown(endpoint.url)} is {blocks} blocks behind"
                call.behind.add(endpoint)
                call.finished.add(endpoint)
                return False
            is_asked = True
            answer = yield from self._ask(endpoint, method, params)
        except NoAnswer as failure:
            call.reason = str(failure)
            if is_asked and failure.is_sent:
                call.may_have_arrived = True
                call.may_be_too_large |= failure.pause_s is None
            return False
        except Fault as mismatch:
            call.mismatch = mismatch
            call.finished.add(endpoint)
            return False
        call.finished.add(endpoint)
        is_done = is_conclusive(method, answer)
        if is_done or call.answer is None:
            call.answer = answer
        return is_done

    def _pause_s(self, call: _Call, rounds: int, round_at: float, until: float) -> float | None:
        """Return the pause before the next round, or None if no endpoint can answer in time."""
        now = self._clock()
        left = [one for one in self._endpoints if one not in call.finished]
        # A pause that has ended during the round counts too: that endpoint was not asked again.
        times = [max(now, one.opens_at) for one in left if one.opens_at > round_at]
        if len(times) < len(left) and rounds < ROUNDS_MAX and call.answer is None:
            times.append(now + ROUND_PAUSE_S)
        return min(times) - now if times and min(times) < until else None

    def _give_up(self, call: _Call, method: str) -> Outcome:
        if call.answer is not None:
            return call
        if method == LOGS and call.may_be_too_large:
            call.answer = limit_exceeded(call.reason)
        # A transaction that may have been sent matters more than an endpoint that never had it.
        elif call.mismatch is not None and not (method == SEND and call.may_have_arrived):
            raise call.mismatch
        elif (pause_s := min(one.opens_at for one in self._endpoints) - self._clock()) > 0:
            call.reason += f"; to be asked again in {pause_s:.0f} s"
        return call

    def _is_preferred_sound(self) -> bool:
        return self._preferred.is_verified and not self._preferred.is_unfit

    def _prefer(self, endpoint: _Endpoint) -> None:
        with self._lock:
            if endpoint is not self._preferred:
                self._on_event(SWITCHED, old=self.current, new=shown(endpoint.url))
                self.failovers += 1
                self._preferred = endpoint

    # Endpoints that are frozen or behind

    def _blocks_behind(self, endpoint: _Endpoint) -> Steps[int]:
        """Return how many blocks an endpoint lacks if it has stopped following the chain, or 0."""
        now = self._clock()
        is_due = len(self._endpoints) > 1 and now >= endpoint.compared_at + COMPARISON_INTERVAL_S
        if is_due and self._has_old_head(endpoint):
            endpoint.compared_at = now
            yield from self._ask(endpoint, _BLOCK, _LATEST)
            if endpoint.head and self._has_old_head(endpoint):
                others = [one for one in self._ready() if one is not endpoint]
                heads = [self._results(one, [(_BLOCK, _LATEST)]) for one in others]
                yield Gather(heads, COMPARISON_TIMEOUT_S)
        if self._known_lag(endpoint):  # it may have got those blocks since it was last asked
            yield from self._ask(endpoint, _BLOCK, _LATEST)
        return self._known_lag(endpoint)

    def _has_old_head(self, endpoint: _Endpoint) -> bool:
        return endpoint.head is None or endpoint.head.age_at(self._clock()) >= HEAD_AGE_S_MAX

    def _known_lag(self, endpoint: _Endpoint) -> int:
        """Return how far an endpoint is behind those that could take its place."""
        if (own := endpoint.head) is None:
            return 0
        fit = [one for one in self._endpoints if endpoint.is_unfit or not one.is_unfit]
        heads = [one.head for one in fit if one.head and one.outages < ROUNDS_MAX]
        now = self._clock()
        return max((one.number - own.number for one in heads if own.is_behind(one, now)), default=0)

    # Requests to one endpoint

    def _results(
        self, endpoint: _Endpoint, questions: Sequence[tuple[str, Any]]
    ) -> Steps[list[Any] | None]:
        results = []
        for method, params in questions:
            try:
                answer = yield from self._ask(endpoint, method, params)
            except (NoAnswer, Fault):
                return None
            if "error" in answer:
                return None
            results.append(answer["result"])
        return results

    def _unmet_need(
        self, endpoint: _Endpoint, needs: Sequence[Need]
    ) -> Steps[EndpointUnfit | None]:
        with suppress(NoAnswer, Fault):  # later calls report an outage or a wrong chain
            yield from self._ask(endpoint, _BLOCK, _LATEST)
            if (head := endpoint.head) is None:
                return None
            for need in needs:
                answer = yield from self._ask(endpoint, need.method, need.params(head))
                if (error := answer.get("error")) or not need.accepts(answer["result"]):
                    reason = error["message"] if error else "it gives a wrong result"
                    return EndpointUnfit(shown(endpoint.url), need.description, reason)
        return None

    def _ask(self, endpoint: _Endpoint, method: str, params: Any) -> Steps[Answer]:
        """Get one answer. Errors: `NoAnswer`, the fault of an `IdentityCheck`."""
        try:
            yield from self._verify(endpoint)
            answer: Answer = yield Request(endpoint.url, method, params)
        except (NoAnswer, Fault) as failure:
            self._note_failure(endpoint, method, failure)
            raise
        endpoint.rests_until, endpoint.busy_pause_s, endpoint.outages = -math.inf, 0.0, 0
        if method == _BLOCK and "latest" in params:
            head = read_head(answer.get("result"), endpoint.head, self._clock(), time.time())
            endpoint.head = head or endpoint.head
        return answer

    def _verify(self, endpoint: _Endpoint) -> Steps[None]:
        """Check that an endpoint serves this chain, and has the required block."""
        if not endpoint.is_verified:
            for method, params, verify in self._identity:
                verify(endpoint.url, (yield from _preliminary(endpoint.url, method, params)))
            endpoint.is_verified = True
        if endpoint.reached < self._required:
            number = quantity((yield from _preliminary(endpoint.url, "eth_blockNumber", [])))
            if number is None:
                raise NoAnswer("its block number is malformed", is_sent=False)
            endpoint.reached = number
            if (blocks := self._required - number) > 0:
                raise NoAnswer(f"it is {blocks} blocks behind", is_sent=False, pause_s=0.0)

    def _note_failure(self, endpoint: _Endpoint, method: str, failure: Exception) -> None:
        with self._lock:
            self.failures += 1
            if isinstance(failure, NoAnswer) and failure.pause_s is not None:
                doubled_s = min(2 * endpoint.busy_pause_s, BUSY_PAUSE_S_MAX)
                endpoint.busy_pause_s = max(doubled_s, BUSY_PAUSE_S_MIN)
                endpoint.opens_at = self._clock() + (failure.pause_s or endpoint.busy_pause_s)
            else:
                endpoint.rests_until = self._clock() + self._rest_s
            if not isinstance(failure, NoAnswer) or failure.may_have_restarted:
                endpoint.is_verified, endpoint.reached = False, 0
                endpoint.outages += method != LOGS
        address = shown(endpoint.url)
        self._on_event("endpoint_failed", endpoint=address, method=method, fault=str(failure))


def _preliminary(url: str, method: str, params: Sequence[Any]) -> Steps[Any]:
    """Get a result that must precede the actual call. If this fails, that call was not sent."""
    try:
        answer = yield Request(url, method, params)
    except NoAnswer as failure:
        failure.is_sent = False
        raise
    if "error" in answer:
        raise NoAnswer(f"{method}: {answer['error']['message']}", is_sent=False)
    return answer["result"]
