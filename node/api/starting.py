"""The responses of the API's port while the node is starting.

A node may need long to start: it joins by a snapshot, or executes again what storage holds. Its
process works meanwhile, as `/livez` says, and clients hear that they should come back.
"""

from typing import Final

from starlette.responses import Response
from starlette.types import Receive, Scope, Send

from outcry.answers.node import Alive, Refused
from outcry.node.api.middleware import Body
from outcry.node.api.origins import SHARING, is_shared, preflight
from outcry.node.api.refusals import headers_of, refusal_of, status_of
from outcry.node.api.route import respond
from outcry.node.faults import NotReady

LIVE_PATH: Final = "/livez"


async def no_node_yet(scope: Scope, receive: Receive, send: Send) -> None:
    """The ASGI application of a node that is not there yet."""
    if scope["type"] == "http":
        await Body(scope, receive).drain()
    answer = respond(Alive(live=True)) if scope["path"] == LIVE_PATH else _later()
    answer = preflight(scope) or answer
    answer.raw_headers += SHARING if is_shared(scope) else ()
    answer.headers["connection"] = "close"  # the next request is for the node
    await answer(scope, receive, send)


def _later() -> Response:
    fault = NotReady("this node is starting; wait, or use another one")
    response = respond(Refused(refusal_of(fault)))
    response.status_code = status_of(fault)
    response.headers.update(headers_of(fault))
    return response
