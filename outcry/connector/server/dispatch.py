"""Authenticates a request and calls its handler, whether it came by REST or by WebSocket."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from outcry.client.logs import get_logger
from outcry.connector.api import (
    MICROSECONDS_FROM,
    Api,
    Handler,
    Security,
    Stamp,
    digest_of,
    is_futures_path,
    missing,
    now_ms,
)
from outcry.connector.credentials import Credentials
from outcry.connector.errors import ApiError, Code, translate
from outcry.connector.trading.context import AccountContext
from outcry.primitives.faults import RemoteFault

log = get_logger(__name__)

RECV_WINDOW_MS = 5_000  # unless a request names another one
RECV_WINDOW_MS_MAX = 60_000
AHEAD_MS_MAX = 1_000  # a timestamp that is further in the future is refused

_AUTHENTICATION = frozenset({"apiKey", "signature", "timestamp", "recvWindow"})
_TIME = re.compile(r"[0-9]{1,16}(\.[0-9]{1,3})?")


@dataclass(frozen=True, slots=True)
class Request:
    """A request's parameters and API key. Its signature may be for any of the `payloads`.

    In a session that `is_logged_on`, it needs neither key nor signature. There, the `id` of
    its call tells it from an equal request of the same millisecond.
    """

    parameters: dict[str, str]
    api_key: str
    payloads: Iterable[str]
    is_logged_on: bool = False
    id: int | str | None = None


@dataclass(frozen=True)
class Dispatcher:
    """What all connections share."""

    api: Api
    credentials: Credentials
    spot: AccountContext
    futures: AccountContext

    def context(self, path: str) -> AccountContext:
        return self.futures if is_futures_path(path) else self.spot

    def authenticate(self, request: Request, security: Security) -> None:
        """Check what `security` asks of a request. Errors: `ApiError`."""
        if security is Security.NONE:
            return
        if not request.is_logged_on and not self.credentials.has_key(request.api_key):
            raise ApiError(Code.BAD_API_KEY)
        if security is Security.SIGNATURE:
            if not request.is_logged_on:
                self._check_signature(request)
            _check_time(request.parameters)
            self.spot.switch.note_life()

    async def call(self, context: AccountContext, handler: Handler, request: Request) -> Any:
        """Return the result of a request. Errors: `ApiError`."""
        self.authenticate(request, handler.security)
        given = {k: v for k, v in request.parameters.items() if k not in _AUTHENTICATION}
        try:
            arguments = handler.parameters.read(given, context.symbols)
            if handler.takes_stamp:
                return await handler.function(context, _stamp(request), **arguments)
            return await handler.function(context, **arguments)
        except Exception as error:  # noqa: BLE001  # guard: one request must not end all others
            raise as_api_error(error, context) from None

    def _check_signature(self, request: Request) -> None:
        if not (signature := request.parameters.get("signature")):
            raise missing("signature")
        if not any(self.credentials.has_signed(one, signature) for one in request.payloads):
            raise ApiError(Code.BAD_SIGNATURE)


def as_api_error(error: Exception, context: AccountContext) -> ApiError:
    """Return what a bot is told of a handler's error, and log an unexpected one."""
    while isinstance(error, ExceptionGroup):
        error = error.exceptions[0]
    if isinstance(error, ApiError):
        return error
    if isinstance(error, RemoteFault):
        return translate(error, is_futures=context.is_futures)
    log.error("request_failed", exc_info=error)
    return ApiError(Code.UNKNOWN)


def _stamp(request: Request) -> Stamp:
    signed = {name: text for name, text in request.parameters.items() if name != "signature"}
    identity = digest_of(signed, request.id if request.is_logged_on else None)
    return Stamp(identity, sum(_window(request.parameters)))


def _check_time(parameters: dict[str, str]) -> None:
    signed_ms, window_ms = _window(parameters)
    if not -AHEAD_MS_MAX < now_ms() - signed_ms <= window_ms:
        raise ApiError(Code.BAD_TIMESTAMP)


def _window(parameters: dict[str, str]) -> tuple[float, float]:
    """Return when a request was signed, and for how long it is valid, in milliseconds."""
    timestamp = _time(parameters, "timestamp")
    window_ms = _time(parameters, "recvWindow") if "recvWindow" in parameters else RECV_WINDOW_MS
    if window_ms > RECV_WINDOW_MS_MAX:
        raise ApiError(Code.BAD_RECV_WINDOW)
    return timestamp / 1_000 if timestamp >= MICROSECONDS_FROM else timestamp, window_ms


def _time(parameters: dict[str, str], name: str) -> float:
    if not _TIME.fullmatch(text := parameters.get(name, "")):
        raise missing(name)
    return float(text)
