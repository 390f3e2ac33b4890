r"""Declares endpoints and streams. A handler's keyword arguments are its parameters.

    API = Api()

    @API.public("GET /api/v3/depth", "GET /fapi/v1/depth", method="depth")
    async def depth(context: Context, *, symbol: Symbol, limit: Limit = 100) -> Json: ...

    @API.stream(r"(?P<symbol>\w+)@trade")
    async def trades(context: Context, send: Send, *, symbol: Symbol) -> None: ...

`start_time` is Binance's `startTime`, and `type_` its `type`. Values are converted as annotated,
and a request with any other parameter is refused. If a handler has a second positional argument
`stamp`, it gets the request's `Stamp`.
"""

import inspect
import re
import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from enum import Enum, auto
from functools import partial
from hashlib import sha256
from typing import Annotated, Any, TypeVar, get_args, get_origin, get_type_hints

import msgspec

from outcry.client.trader import Trader
from outcry.connector.errors import ApiError, Code
from outcry.connector.symbols import Symbol, Symbols
from outcry.primitives.codec import UNDECODABLE

ROWS_ITEMS_MAX = 1_000  # of a list; a higher `limit` is refused
MICROSECONDS_FROM = 10**14  # a time that is so high is in microseconds
NAME_CHARS_MAX = 40  # of an unknown parameter; its error leaves out the rest

Json = dict[str, Any]
Send = Callable[[Any], Awaitable[None]]
Limit = Annotated[int, msgspec.Meta(ge=1, le=ROWS_ITEMS_MAX)]
Natural = Annotated[int, msgspec.Meta(ge=0, le=2**62)]  # an id, or a time in milliseconds
Function = TypeVar("Function", bound=Callable[..., Awaitable[Any]])

_decode_json = msgspec.json.Decoder(float_hook=str).decode
_ROUNDING_US = {"startTime": 999, "endTime": 0}  # a period keeps only its whole milliseconds
_FUTURES_PATHS = ("/fapi/", "/futures/", "/fstream", "/ws-fapi/")


def now_ms() -> int:
    """Return the machine's time, which is also that of the bot."""
    return time.time_ns() // 1_000_000


def is_futures_path(path: str) -> bool:
    return path.startswith(_FUTURES_PATHS)


class Context:
    """What handlers work with. A connector has one for spot and one for futures."""

    def __init__(self, trader: Trader, *, is_futures: bool) -> None:
        self.trader = trader
        self.is_futures = is_futures
        self.symbols = Symbols(trader, is_futures=is_futures)


@dataclass(frozen=True, slots=True)
class Stamp:
    """The `id` that only repetitions of a signed request share, and the end of its `recvWindow`."""

    id: str
    until_ms: float

    def check_time(self) -> None:
        """Refuse a request that has had to wait for longer than it allows. Errors: `ApiError`."""
        if now_ms() > self.until_ms:
            raise ApiError(Code.BAD_TIMESTAMP)

    def of_item(self, index: int) -> "Stamp":
        """Return the stamp of one item in a batch."""
        return Stamp(digest_of(self.id, index), self.until_ms)


def digest_of(*parts: object) -> str:
    """Return 32 hex digits that stand for these values."""
    return sha256(msgspec.json.encode(parts, order="sorted")).hexdigest()[:32]


class Security(Enum):
    """What a request has to show."""

    NONE = auto()
    API_KEY = auto()
    SIGNATURE = auto()


@dataclass(frozen=True)
class _Parameter:
    keyword: str
    kind: Any
    is_list: bool  # then a query string has it as JSON


class Parameters:
    """The keyword-only arguments of a function or a dataclass, under Binance's names."""

    def __init__(self, target: Callable[..., Any]) -> None:
        kinds = get_type_hints(target, include_extras=True)
        declared = inspect.signature(target).parameters.values()
        named = {_camel(one.name): one for one in declared if one.kind is one.KEYWORD_ONLY}
        self._required = [name for name, one in named.items() if one.default is one.empty]
        self._known = {
            name: _Parameter(one.name, kinds[one.name], _has_list(kinds[one.name]))
            for name, one in named.items()
        }
        # ccxt writes the names of some lists in lower case.
        self._known |= {name.lower(): one for name, one in self._known.items() if one.is_list}
        self._takes_others = any(one.kind is one.VAR_KEYWORD for one in declared)

    def read(self, given: Mapping[str, Any], symbols: Symbols) -> Json:
        """Convert a request's parameters to keyword arguments. Errors: `ApiError`."""
        for name in self._required:
            if given.get(name) in (None, ""):
                raise missing(name)
        arguments = {}
        for name, value in given.items():
            if parameter := self._known.get(name):
                arguments[parameter.keyword] = _convert(name, value, parameter, symbols)
            elif self._takes_others and name.isalnum():
                arguments[name] = value
            else:
                raise unknown(name)
        return arguments


def missing(name: str) -> ApiError:
    """Return the error for a request that lacks the parameter `name`."""
    words = f"Mandatory parameter '{name}' was not sent, was empty/null, or malformed."
    return ApiError(Code.MISSING_PARAMETER, words)


def invalid(name: str) -> ApiError:
    """Return the error for a parameter whose value is not served."""
    return ApiError(Code.BAD_PARAMETER, f"Data sent for parameter '{name}' is not valid.")


def unknown(name: str) -> ApiError:
    """Return the error for a parameter that is not served."""
    words = f"Outcry does not support the parameter '{name[:NAME_CHARS_MAX]}' here."
    return ApiError(Code.UNKNOWN_PARAMETER, words)


def check_time_unit(unit: str) -> None:
    """Refuse a wish for other times than milliseconds. Errors: `ApiError`."""
    if unit.upper() not in ("", "MILLISECOND"):
        raise ApiError(Code.BAD_PARAMETER, "Outcry tells all times in milliseconds.")


class Handler:
    """The function behind an endpoint or a stream."""

    def __init__(self, function: Callable[..., Awaitable[Any]], security: Security) -> None:
        self.function = function
        self.security = security
        self.parameters = Parameters(function)
        self.takes_stamp = "stamp" in inspect.signature(function).parameters


class Api:
    """Endpoints and streams, including all those of `parts`."""

    def __init__(self, *parts: "Api") -> None:
        self.routes: dict[str, Handler] = {}  # by verb and path
        self.methods: dict[tuple[bool, str], Handler] = {}  # by `is_futures` and name
        self.streams: dict[tuple[bool, re.Pattern[str]], Handler] = {}
        for part in parts:
            self.routes |= part.routes
            self.methods |= part.methods
            self.streams |= part.streams

    def public(self, *routes: str, method: str = "") -> Callable[[Function], Function]:
        """Declare an endpoint for anybody. `method` is its name in the WebSocket API."""
        return self._endpoint(routes, method, Security.NONE)

    def keyed(self, *routes: str, method: str = "") -> Callable[[Function], Function]:
        """Declare an endpoint that needs the API key."""
        return self._endpoint(routes, method, Security.API_KEY)

    def signed(self, *routes: str, method: str = "") -> Callable[[Function], Function]:
        """Declare an endpoint that needs the API key and a signature."""
        return self._endpoint(routes, method, Security.SIGNATURE)

    def stream(
        self, pattern: str, *, spot: bool = True, futures: bool = True
    ) -> Callable[[Function], Function]:
        """Declare the streams whose names match `pattern`; its named groups are the parameters.

        The handler sends events until it is cancelled. If it fails, the bot's socket is closed.
        """

        def declare(function: Function) -> Function:
            for is_futures, is_served in ((False, spot), (True, futures)):
                if is_served:
                    self.streams[is_futures, re.compile(pattern)] = Handler(function, Security.NONE)
            return function

        return declare

    def find_stream(self, context: Context, name: str) -> Callable[[Send], Awaitable[None]]:
        """Return the function that runs the stream `name`. Errors: `ApiError`."""
        for (is_futures, pattern), handler in self.streams.items():
            if is_futures == context.is_futures and (found := pattern.fullmatch(name)):
                given = {_camel(key): text for key, text in found.groupdict().items() if text}
                arguments = handler.parameters.read(given, context.symbols)
                return partial(handler.function, context, **arguments)
        raise ApiError(Code.UNSUPPORTED, f"Outcry has no stream '{name[:NAME_CHARS_MAX]}'.")

    def _endpoint(
        self, routes: tuple[str, ...], method: str, security: Security
    ) -> Callable[[Function], Function]:
        def declare(function: Function) -> Function:
            handler = Handler(function, security)
            for route in routes:
                self.routes[route] = handler
                if method:
                    self.methods[is_futures_path(route.split()[1]), method] = handler
            return function

        return declare


def _convert(name: str, value: Any, parameter: _Parameter, symbols: Symbols) -> Any:
    try:
        if parameter.is_list and isinstance(value, str):
            value = _decode_json(value)
        converted = msgspec.convert(
            value, parameter.kind, strict=False, dec_hook=lambda _, text: _symbol(text, symbols)
        )
    except UNDECODABLE:
        raise invalid(name) from None
    if name in _ROUNDING_US and converted >= MICROSECONDS_FROM:
        return (converted + _ROUNDING_US[name]) // 1_000
    return converted


def _symbol(name: object, symbols: Symbols) -> Symbol:
    return symbols.find(str(name))


def _has_list(kind: Any) -> bool:
    return get_origin(kind) is list or any(map(_has_list, get_args(kind)))


def _camel(name: str) -> str:
    first, *others = name.split("_")
    return first + "".join(map(str.capitalize, others))
