"""The ASGI application of a node: all routes and the stream, behind one middleware.

application = build_application(node)
await nursery.start(application.run)      # what the streams live from
await application(scope, receive, send)
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, Final

import trio
from starlette.applications import Starlette
from starlette.exceptions import HTTPException
from starlette.routing import Route as StarletteRoute
from starlette.routing import WebSocketRoute
from starlette.types import Receive, Scope, Send

from outcry.answers.queries import Nothing
from outcry.features.parts.api import ApiPart
from outcry.node.api.allowance import Allowance
from outcry.node.api.channels.registry import make_channels
from outcry.node.api.graphql.service import GRAPHQL_ROUTE, GraphQL
from outcry.node.api.hub import Hub
from outcry.node.api.middleware import BODIES_BYTES_MAX, Middleware
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.openapi import openapi_document
from outcry.node.api.outbox import UNREAD_BYTES_MAX
from outcry.node.api.page import Start, installed_page
from outcry.node.api.posts import Posts
from outcry.node.api.proxies import Proxies
from outcry.node.api.route import QUERY_THREADS_MAX, Call, Route, Services
from outcry.node.api.routes.accounts import ACCOUNT_ROUTES
from outcry.node.api.routes.activity import ACTIVITY_ROUTES
from outcry.node.api.routes.blocks import BLOCK_ROUTES
from outcry.node.api.routes.chat import CHAT_ROUTES
from outcry.node.api.routes.directory import DIRECTORY_ROUTES
from outcry.node.api.routes.envelopes import ENVELOPE_ROUTES
from outcry.node.api.routes.fees import FEE_ROUTES
from outcry.node.api.routes.files import FILE_ROUTES
from outcry.node.api.routes.holdings import HOLDINGS_ROUTES
from outcry.node.api.routes.ledger import LEDGER_ROUTES
from outcry.node.api.routes.markets import MARKET_ROUTES
from outcry.node.api.routes.meta import META_ROUTES
from outcry.node.api.routes.orders import ORDER_ROUTES
from outcry.node.api.routes.risk import RISK_ROUTES
from outcry.node.api.routes.settlement import SETTLEMENT_ROUTES
from outcry.node.api.routes.statistics import STATISTICS_ROUTES
from outcry.node.api.routes.worth import WORTH_ROUTES
from outcry.node.api.sending import (
    EXPORTS_MAX,
    EXPORTS_PER_CLIENT_MAX,
    LONG_ANSWERS_MAX,
    LONG_ANSWERS_PER_CLIENT_MAX,
    ResponseSlots,
)
from outcry.node.api.shares import Shares
from outcry.node.api.sign_in.routes import SIGN_IN_ROUTES
from outcry.node.api.sign_in.sessions import Sessions
from outcry.node.api.stream import Streams
from outcry.node.directory import EMPTY, Directory
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.node.telemetry.repetition import flush_repeated
from outcry.primitives.runtime.news import News

STREAM_PATH: Final = "/v1/stream"
_MIDDLEWARE: Final = Shown(
    frozenset({"answers", "by_status", "by_code", "guarded"}),
    {"by_status": "status", "by_code": "code"},
)
_ALLOWANCE: Final = Shown(
    frozenset({"refused_requests", "refused_envelopes", "refused_messages"})
    | {"refused_proofs", "refused_entries"}
)
_STREAMS: Final = Shown(
    frozenset({"changes", "feeds_lost", "received", "ended", "worker_failures"}), {"ended": "code"}
)
_SHARES: Final = Shown(frozenset({"refused"}))

Source = Callable[[], Iterable[Metric]]


async def read_openapi(_call: Call[Nothing, Nothing]) -> Any:
    return DOCUMENT


ROUTES: Final[tuple[Route, ...]] = (
    *META_ROUTES,
    Route("GET", "/v1/openapi.json", "This document", read_openapi, dict[str, Any]),
    GRAPHQL_ROUTE,
    *SIGN_IN_ROUTES,
    *DIRECTORY_ROUTES,
    *MARKET_ROUTES,
    *STATISTICS_ROUTES,
    *FEE_ROUTES,
    *ACCOUNT_ROUTES,
    *ORDER_ROUTES,
    *ACTIVITY_ROUTES,
    *LEDGER_ROUTES,
    *RISK_ROUTES,
    *WORTH_ROUTES,
    *HOLDINGS_ROUTES,
    *ENVELOPE_ROUTES,
    *BLOCK_ROUTES,
    *SETTLEMENT_ROUTES,
    *CHAT_ROUTES,
    *FILE_ROUTES,
    *ApiPart.gather(lambda part: part.routes),
)
DOCUMENT: Final = openapi_document(ROUTES)


class Application:
    """The ASGI application of a node.

    `sources` give the numbers that /metrics shows beside the node's.
    """

    def __init__(self, node: NodeInterface, directory: Directory = EMPTY) -> None:
        api = node.config.api
        self.sources: list[Source] = [self._metrics]
        self.allowance = Allowance(
            api.requests_per_second, api.envelopes_per_second, api.messages_per_second
        )
        self.proxies = Proxies(api.proxies)
        self.bodies = Shares("bytes of requests", BODIES_BYTES_MAX)
        self.unread = Shares("unread bytes", UNREAD_BYTES_MAX)
        services = Services(
            node=node,
            allowance=self.allowance,
            threads=trio.CapacityLimiter(QUERY_THREADS_MAX),
            bodies=self.bodies,
            unread=self.unread,
            files=ResponseSlots(LONG_ANSWERS_MAX, LONG_ANSWERS_PER_CLIENT_MAX),
            exports=ResponseSlots(EXPORTS_MAX, EXPORTS_PER_CLIENT_MAX),
            metrics=lambda: (metric for source in self.sources for metric in source()),
            sessions=Sessions(node),
            recorded=News(),
            graphql=lambda call: self.graphql.answer(call),
            directory=directory,
        )
        self.middleware = Middleware(services)
        self.graphql: GraphQL = GraphQL(self.middleware, services.allowance, ROUTES, DOCUMENT)
        self.hub = Hub(node, make_channels(services))
        self.streams = Streams(services, self.hub, self.middleware)
        self.hub.on_batch.append(lambda block: services.recorded.announce(*block.transactions))
        self.hub.on_batch.append(self.streams.push_outcomes)
        self.posts = Posts(self.middleware, self.proxies, self.bodies, ENVELOPE_ROUTES)
        starlette = Starlette(
            routes=[
                *(
                    StarletteRoute(
                        path, self.middleware.endpoint(by_method), methods=list(by_method)
                    )
                    for path, by_method in _by_path(ROUTES).items()
                ),
                WebSocketRoute(STREAM_PATH, self.streams.serve),
                *installed_page().routes(Start(other_chains=directory.other_chains)),
            ],
            exception_handlers={HTTPException: self.middleware.refuse_http},
        )
        starlette.router.redirect_slashes = False
        self._app = self.middleware.admitting(starlette)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        self.proxies.look_behind(scope)
        await self._app(scope, receive, send)

    async def run(self, task_status: Any = trio.TASK_STATUS_IGNORED) -> None:
        """Spread the node's updates to the streams until cancelled; then end the streams."""
        async with trio.open_nursery() as nursery:
            logs = self.middleware.log_mistakes, self.hub.log_failed, self.streams.log_failed
            nursery.start_soon(flush_repeated, logs)
            nursery.start_soon(self.graphql.run)
            await nursery.start(self.streams.run)
            await self.hub.run(task_status=task_status)

    def _metrics(self) -> Iterator[Metric]:
        yield from from_statistics("outcry_api", self.middleware.statistics(), _MIDDLEWARE)
        yield from from_statistics("outcry_api_allowance", self.allowance.statistics(), _ALLOWANCE)
        yield from from_statistics("outcry_api_stream", self.streams.statistics(), _STREAMS)
        yield from from_statistics("outcry_api_bodies", self.bodies.statistics(), _SHARES)
        yield from from_statistics("outcry_api_unread", self.unread.statistics(), _SHARES)


def _by_path(routes: Sequence[Route]) -> dict[str, dict[str, Route]]:
    paths: dict[str, dict[str, Route]] = {}
    for route in routes:
        paths.setdefault(route.path, {})[route.method] = route
    return paths


def build_application(node: NodeInterface, directory: Directory = EMPTY) -> Application:
    """The ASGI application that serves `node`."""
    return Application(node, directory)
