"""Routes about the node itself: status, health, genesis, metrics."""

from http import HTTPStatus
from typing import Any

from starlette.responses import Response

from outcry.answers.node import Alive, Health, Refused, Status
from outcry.answers.queries import Nothing
from outcry.node.api.faults import StandsStill
from outcry.node.api.refusals import refusal_of
from outcry.node.api.route import Call, Media, Route, respond
from outcry.node.api.starting import LIVE_PATH
from outcry.node.faults import SettlementFailing
from outcry.node.telemetry.metrics import METRICS_CONTENT_TYPE, exposition
from outcry.primitives.text import document


async def read_status(call: Call[Nothing, Nothing]) -> Status:
    return await call.node.status()


async def read_health(call: Call[Nothing, Nothing]) -> Health:
    """Confirm that the node takes orders, and that rollup blocks reach the vault.

    Errors: `NotReady`, `VaultStopped`, `SettlementFailing`.
    """
    closed = call.node.closed()
    if closed is not None:
        raise closed
    if trouble := call.node.settlement_trouble:
        raise SettlementFailing(trouble)
    return _health(call)


def _health(call: Call[Nothing, Nothing]) -> Health:
    return Health(ready=True, height=call.node.exchange.height, time_ms=call.node.time_ms())


async def read_live(_call: Call[Nothing, Nothing]) -> Alive:
    """That there is an answer is the answer: the event loop runs."""
    return Alive(live=True)


async def read_ready(call: Call[Nothing, Nothing]) -> Health | Response:
    """Whether people should be sent here: always 200, or 503 with the reason."""
    stalled_s = call.node.stalled_s
    fault = call.node.closed() or (StandsStill(stalled_s) if stalled_s else None)
    if fault is None:
        return _health(call)
    response = respond(Refused(refusal_of(fault)))
    response.status_code = HTTPStatus.SERVICE_UNAVAILABLE
    return response


async def read_genesis(call: Call[Nothing, Nothing]) -> Any:
    return document.render(call.node.genesis)


async def read_metrics(call: Call[Nothing, Nothing]) -> Response:
    metrics = [*await call.node.metrics(), *call.services.metrics()]
    return Response(exposition(metrics), media_type=METRICS_CONTENT_TYPE)


META_ROUTES = [
    Route("GET", "/v1/status", "The state of this node", read_status, Status),
    Route("GET", "/v1/health", "Whether orders are taken and settled", read_health, Health),
    Route("GET", LIVE_PATH, "Whether the node's process runs", read_live, Alive),
    Route(
        "GET", "/readyz", "Whether this node takes orders and new blocks arrive", read_ready, Health
    ),
    Route("GET", "/v1/genesis", "The genesis document", read_genesis, dict[str, Any]),
    Route("GET", "/metrics", "Prometheus metrics", read_metrics, Media(METRICS_CONTENT_TYPE)),
]
