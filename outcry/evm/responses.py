"""Interprets an endpoint's HTTP response: as a result, a refusal, a rate limit or a failure."""

import time
from collections.abc import Sequence
from email.utils import parsedate_to_datetime
from http import HTTPStatus
from typing import Any

import httpx
import msgspec

from outcry.evm.json_nesting import is_shallow
from outcry.evm.refusals import is_busy, is_known, is_revert
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.endpoints import without_secrets

RETRY_AFTER_S_MAX = 3_600.0  # an endpoint that asks for a longer pause is tried again after this
MESSAGE_CHARS_MAX = 300  # of an endpoint's error message; the rest is left out

SEND = "eth_sendRawTransaction"
LOGS = "eth_getLogs"
HTTP_ERRORS = (httpx.HTTPError, httpx.InvalidURL)
_LIMIT_EXCEEDED = -32005  # EIP-1474
_TOO_LARGE = (HTTPStatus.BAD_REQUEST, HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
_NOT_SENT = (
    httpx.ConnectError,
    httpx.ConnectTimeout,
    httpx.PoolTimeout,
    httpx.UnsupportedProtocol,
)

Answer = dict[str, Any]
"""A JSON-RPC response object. It has a `result`, or an `error` with a `code` and a `message`."""


class NoAnswer(Exception):
    """An endpoint gave no usable answer. If `is_sent`, the request may have reached it anyway.

    `pause_s` is None unless the endpoint is busy. It is 0 if a busy endpoint names no time.
    """

    def __init__(self, reason: str, *, is_sent: bool = True, pause_s: float | None = None) -> None:
        super().__init__(reason)
        self.is_sent = is_sent
        self.pause_s = pause_s
        self.may_have_restarted = pause_s is None  # then it may serve another chain now


def http_failure(error: Exception, reason: str, urls: Sequence[str]) -> NoAnswer:
    """Convert one of the `HTTP_ERRORS`, and remove the secrets of `urls` from its `reason`."""
    if isinstance(error, httpx.InvalidURL):
        return NoAnswer("not an address", is_sent=False)
    return NoAnswer(_redacted(reason, urls), is_sent=not isinstance(error, _NOT_SENT))


def read_answer(method: str, response: httpx.Response, body: bytes, urls: Sequence[str]) -> Answer:
    """Return the answer in a response, without the secrets of `urls`. Errors: `NoAnswer`."""
    answer, status = _decoded(body), response.status_code
    error, reason = answer.get("error"), f"HTTP {status}"
    is_valid = answer.get("jsonrpc") == "2.0"
    if error:
        error["message"] = _redacted(error["message"], urls)
        reason = error["message"] or f"error {error['code']}"
    if is_valid and (error or response.is_success) and is_conclusive(method, answer):
        return answer
    pause_s = _retry_after_s(response)
    if status == HTTPStatus.TOO_MANY_REQUESTS or (pause_s and not response.is_success):
        raise NoAnswer(reason, pause_s=pause_s)
    if error and is_busy(method, error["code"], reason):
        raise NoAnswer(reason, pause_s=pause_s)
    if response.is_server_error:
        # A proxy without a backend is worth waiting for, but logs may simply have taken too long.
        failure = NoAnswer(reason, pause_s=None if error or method == LOGS else 0.0)
        failure.may_have_restarted = True
        raise failure
    if is_valid and error:
        return answer
    if method == LOGS and status in _TOO_LARGE:
        return limit_exceeded(reason)
    raise NoAnswer(reason)


def is_conclusive(method: str, answer: Answer) -> bool:
    """Whether an answer is a result, a revert, or says that the sent transaction is known."""
    error = answer.get("error")
    return error is None or is_revert(error) or (method == SEND and is_known(error["message"]))


def limit_exceeded(reason: str) -> Answer:
    """Make a refusal, after which the caller asks for the logs of fewer blocks."""
    return {"jsonrpc": "2.0", "id": 0, "error": {"code": _LIMIT_EXCEEDED, "message": reason}}


def _redacted(text: str, urls: Sequence[str]) -> str:
    return without_secrets(text, urls)[:MESSAGE_CHARS_MAX]


def _decoded(body: bytes) -> Answer:
    """Decode an object with a result or a well-formed error. Anything else gives an empty one."""
    try:
        answer = msgspec.json.decode(body) if is_shallow(body) else None
    except UNDECODABLE:
        return {}
    if not isinstance(answer, dict):
        return {}
    error = answer.pop("error", None)
    if error is None:
        return answer if "result" in answer else {}
    if not isinstance(error, dict) or not isinstance(error.get("message"), str):
        return {}
    code = error.get("code")
    answer.pop("result", None)
    return {**answer, "error": {**error, "code": code if isinstance(code, int) else 0}}


def _retry_after_s(response: httpx.Response) -> float:
    wanted = response.headers.get("Retry-After", "0")
    try:
        seconds = float(wanted)
    except ValueError:
        try:
            seconds = parsedate_to_datetime(wanted).timestamp() - time.time()
        except (ValueError, OverflowError):
            seconds = 0.0
    return min(max(0.0, seconds), RETRY_AFTER_S_MAX)
