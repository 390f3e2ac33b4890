"""The declaration of an HTTP route: its parameters, its response and its handler.

    Route("GET", "/v1/markets/{symbol}/book", "The best levels of a market", read_book,
          answer=Book, parameters=BookQuery)

Routes are data: the application is built from their table, and so is the OpenAPI document.
A handler gets a `Call` and returns its answer or raises a fault.
"""

from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache, partial
from types import UnionType
from typing import Any, Final, Generic, TypeVar, get_args
from urllib.parse import parse_qsl

import msgspec
import trio
from starlette.responses import Response

from outcry.answers.history import HistoryKind
from outcry.answers.parameters import PageQuery
from outcry.answers.queries import Nothing, Query
from outcry.node.api.allowance import Allowance
from outcry.node.api.integers import PARAMETER, Integers, form_named, written
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.sending import ResponseSlots
from outcry.node.api.shares import Shares
from outcry.node.api.sign_in.sessions import Sessions
from outcry.node.api.texts import span_of
from outcry.node.directory import EMPTY, Directory
from outcry.node.faults import BadRequest
from outcry.node.telemetry.metrics import Metric
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.runtime.news import News
from outcry.primitives.text.mismatch import request_mismatch

QUERY_FIELDS_MAX: Final = 16  # more parameters in one query: refused with E401
QUERY_THREADS_MAX: Final = 4  # reads of the index at once; further ones wait for their turn
NUMBER_CHARS_MAX: Final = 19  # longer numbers in a query are refused with E401
ERROR_CHARS_MAX: Final = 200  # the rest of a long complaint is cut off
RECORDING_INTERVAL_S: Final = 0.02  # until an index that lacks a block is read again
JSON: Final = "application/json"
MSGPACK: Final = "application/msgpack"

P = TypeVar("P")
B = TypeVar("B")
T = TypeVar("T")


NOTHING: Final = Nothing()


@dataclass(frozen=True)
class Services:
    """The node, and the limits and services that all requests share."""

    node: NodeInterface
    allowance: Allowance
    threads: trio.CapacityLimiter
    bodies: Shares
    unread: Shares
    files: ResponseSlots
    exports: ResponseSlots
    metrics: Callable[[], Iterable[Metric]]
    sessions: Sessions
    recorded: News  # of envelopes, when their blocks are
    graphql: Callable[["Call[Any, Any]"], Awaitable[Any]]
    directory: Directory = EMPTY

    async def read(self, query: Callable[..., T], *arguments: Any) -> T:
        """Run a blocking read of storage in a thread; at a deadline it is left to finish alone."""
        return await trio.to_thread.run_sync(  # type: ignore[call-arg]
            query, *arguments, limiter=self.threads, abandon_on_cancel=True
        )

    async def wait_recorded(self, height: int) -> int:
        """Wait until the index has the executed blocks up to `height`; its newest height."""
        executed = min(height, self.node.exchange.height)
        while (newest := await self.read(self.node.index.newest)) and newest.height < executed:
            await trio.sleep(RECORDING_INTERVAL_S)
        return newest.height if newest else 0


@dataclass(frozen=True)
class Call(Generic[P, B]):
    """One request, checked against its route's shapes. `client` is what rate limits count by."""

    services: Services
    parameters: P
    body: B
    client: str

    @property
    def node(self) -> NodeInterface:
        return self.services.node

    async def read_page(self, read: Callable[..., T], *arguments: object) -> T:
        """Read the page of a list in the index that the parameters, a `PageQuery`, select."""
        query = self.parameters
        assert isinstance(query, PageQuery)
        page = partial(read, limit=query.limit, before=query.before, span=span_of(query))
        return await self.services.read(page, *arguments)


@dataclass(frozen=True)
class Media:
    """Bytes of this content type instead of JSON.

    For such an answer the handler returns a `Response`; such a body comes to it as an asynchronous
    iterator, unread and unbounded.
    """

    content_type: str


@dataclass(frozen=True)
class Route:
    """One HTTP route: its parameters, its response and its handler.

    `body` gives the shape of the body for each content type it may have, or is a `Media`; `answer`
    is a shape, a `Media`, or several shapes of which one is answered.

    `history` names the kinds of history that it reads, whose horizon its responses then announce.
    `is_complete` tells by the parameters that a successful answer lacks nothing at any horizon.
    """

    method: str
    path: str
    summary: str
    handler: Callable[[Call[Any, Any]], Awaitable[Any]]
    answer: Any
    parameters: type[msgspec.Struct] = Nothing
    body: Mapping[str, Any] | Media | None = None
    body_bytes_max: int = 0
    deadline_s: float | None = None
    history: Sequence[HistoryKind] = ()
    is_complete: Callable[[Any], bool] | None = None

    @classmethod
    def of(
        cls,
        query: Query[T],
        handler: Callable[[Call[Any, Nothing]], Awaitable[T]],
        *,
        deadline_s: float | None = None,
        history: Sequence[HistoryKind] = (),
        is_complete: Callable[[Any], bool] | None = None,
    ) -> "Route":
        """The route by which `handler` answers a feature's query."""
        shapes = query.response, query.parameters
        return cls(
            "GET",
            query.path,
            query.summary,
            handler,
            *shapes,
            deadline_s=deadline_s,
            history=history,
            is_complete=is_complete,
        )

    @property
    def path_names(self) -> list[str]:
        """The names in braces."""
        return [part[1:-1] for part in self.path.split("/") if part.startswith("{")]


def if_found(_parameters: object) -> bool:
    """The `Route.is_complete` of a route that looks up one item."""
    return True


def if_open(parameters: Any) -> bool:
    """The `Route.is_complete` of a list of orders: open ones are never pruned."""
    return bool(parameters.status == "open")


_encoder = msgspec.json.Encoder()


def respond(answer: Any, integers: Integers = "numbers") -> Response:
    """The HTTP response for what a handler returned."""
    if isinstance(answer, Response):
        return answer
    return Response(written(_encoder.encode(answer), integers), media_type=JSON)


def read_parameters(
    shape: type[T], path: Mapping[str, str], query: bytes, numbers: frozenset[str]
) -> tuple[T, Integers]:
    """The parameters of a request as `shape`, and the one that all routes take. `numbers` are the
    names of integer fields.

    Errors: `BadRequest`, naming the parameter.
    """
    found: dict[str, Any] = dict(path)
    try:
        pairs = parse_qsl(
            query.decode("ascii"),
            keep_blank_values=True,
            errors="strict",
            max_num_fields=QUERY_FIELDS_MAX,
        )
    except ValueError:
        raise BadRequest(
            f"the query is not UTF-8, or has more than {QUERY_FIELDS_MAX} parameters; encode it as "
            "UTF-8, with fewer parameters"
        ) from None
    for name, value in pairs:
        if name in found:
            raise BadRequest(f"parameter {name[:40]!r} is given twice; give it once")
        found[name] = value
    for name in numbers & found.keys():
        found[name] = _number(found[name])
    integers = form_named(found.pop(PARAMETER, "numbers"))
    try:
        return msgspec.convert(found, shape), integers
    except msgspec.ValidationError as error:
        raise BadRequest(f"parameters: {_error_text(error, shape)}; see /v1/openapi.json") from None


def _number(text: str) -> int | str:
    """An integer in its only form; anything else stays a text, which its shape refuses."""
    digits = text.removeprefix("-")
    if not digits.isascii() or not digits.isdigit() or len(digits) > NUMBER_CHARS_MAX:
        return text
    return int(text) if str(int(text)) == text else text


@cache
def number_fields(shape: type[msgspec.Struct]) -> frozenset[str]:
    """The names, as a query has them, of a shape's integer fields."""
    info = msgspec.inspect.type_info(shape)
    if not isinstance(info, msgspec.inspect.StructType):
        raise TypeError(f"{shape.__name__} is not a struct")
    return frozenset(item.encode_name for item in info.fields if _is_number(item.type))


def _is_number(kind: msgspec.inspect.Type) -> bool:
    if isinstance(kind, msgspec.inspect.UnionType):
        return any(_is_number(item) for item in kind.types)
    return isinstance(kind, msgspec.inspect.IntType)


def read_body(
    kind: str, shape: Any, data: bytes | bytearray, *, page: str = "/v1/openapi.json"
) -> Any:
    """A body of content type `kind` as `shape`, which `page` describes.

    Errors: `BadRequest`, naming the field.
    """
    try:
        return _decoder(kind, shape).decode(data)
    except msgspec.ValidationError as error:
        raise BadRequest(
            f"body: {_error_text(error, _chosen(kind, shape, data))}; see {page}"
        ) from None
    except UNDECODABLE:
        raise BadRequest(f"the body is not {kind}; see {page}") from None


@cache
def _decoder(kind: str, shape: Any) -> Any:
    return (msgspec.json if kind == JSON else msgspec.msgpack).Decoder(shape)


def _chosen(kind: str, shape: Any, data: bytes | bytearray) -> Any:
    """Of a union of structs the one whose tag the body has; else the shape itself."""
    if not isinstance(shape, UnionType):
        return shape
    with suppress(*UNDECODABLE):
        fields = _decoder(kind, dict[str, msgspec.Raw]).decode(data)
        for option in get_args(shape):
            config = option.__struct_config__
            if _decoder(kind, str).decode(fields.get(config.tag_field, b"")) == config.tag:
                return option
    return shape


def _error_text(error: msgspec.ValidationError, shape: Any) -> str:
    return request_mismatch(error, shape)[:ERROR_CHARS_MAX].replace(";", ",")
