"""The route by which a wallet gets the exit's proving key before its first deposit."""

from collections.abc import AsyncIterator
from contextlib import ExitStack
from typing import Final

from starlette.responses import Response

from outcry.answers.queries import Nothing
from outcry.features.proven.service.duties.service import ProvenDuties
from outcry.node.api.route import Call, Media, Route
from outcry.node.api.routes.files import BYTES_MEDIA
from outcry.node.api.sending import LongAnswer

PART_BYTES: Final = 1 << 18


async def read_exit_key(call: Call[Nothing, Nothing]) -> Response:
    """Stream the file. Errors: `ExitKeyNotServed`, `TooManyRequests`, `NotReady`.

    You need it to leave contracts of version 1 without the validators. For those, store it before
    your first deposit, and compare its SHA-256 with that in the contract `Verifier`. If the node
    lacks it, you get E887.
    """
    with ExitStack() as held:
        held.enter_context(call.services.files.take(call.client))
        content = await call.node.service(ProvenDuties).exit_key()
        return LongAnswer(_parts(content), len(content), held.pop_all(), BYTES_MEDIA, "exit.key")


async def _parts(content: bytes) -> AsyncIterator[bytes]:
    for start in range(0, len(content), PART_BYTES):
        yield content[start : start + PART_BYTES]


EXIT_KEY_ROUTE = Route(
    "GET",
    "/v1/proven/exit-key",
    "The file with the exit's proving key",
    read_exit_key,
    Media(BYTES_MEDIA),
)
