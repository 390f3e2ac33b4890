"""Routes about the pool of private notes. None of them asks who the client is.

A wallet reads the whole log, so that no node learns which notes are its own. It believes the log by
the counters in the signed proof of any account.
"""

from contextlib import ExitStack
from typing import Annotated, Any, Final

import msgspec
from starlette.responses import Response

from outcry.answers.parameters import GivenHex, GivenNumber
from outcry.answers.queries import Nothing
from outcry.features.funds.types.actions import BuyShares, RedeemShares
from outcry.features.loans.types.actions import Deal
from outcry.features.notes.service.key_file import KEYS_NAME
from outcry.features.notes.service.service import Pool
from outcry.features.notes.types import queries
from outcry.features.notes.types.actions import Spend
from outcry.features.notes.types.responses import CarriedView, PoolView
from outcry.node.api.route import JSON, MSGPACK, Call, Media, Route
from outcry.node.api.routes.files import BYTES_MEDIA
from outcry.node.api.sending import LongAnswer
from outcry.node.api.texts import unhexed
from outcry.node.faults import BadRequest
from outcry.primitives import codec
from outcry.primitives.codec import Malformed

PAGE_ITEMS_MAX: Final = 2_000  # entries in one answer, some 1.2 MB; more: refused with E401
SPEND_BYTES_MAX: Final = 4_096  # a larger body: refused with E413
_CARRIED: Final[Any] = Spend | Deal | BuyShares | RedeemShares


class EntriesQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    first: GivenNumber = msgspec.field(default=0, name="from")
    limit: Annotated[int, msgspec.Meta(ge=1, le=PAGE_ITEMS_MAX)] = PAGE_ITEMS_MAX


class OneSpend(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A request to relay `spend`: a hex action whose proofs name this node's relayer.

    It is a `Spend`, a `Deal`, a `BuyShares` or a `RedeemShares`.
    """

    spend: GivenHex


async def read_pool(call: Call[Nothing, Nothing]) -> PoolView:
    """The pool of private notes, and this node's relayer.

    No route of the pool asks who you are, but the node sees your IP address. Without an open pool,
    the others answer E120.
    """
    return call.node.service(Pool).view()


async def list_entries(call: Call[EntriesQuery, Nothing]) -> Response:
    """A `PoolPage` in msgpack: hex would double what every wallet has to fetch.

    The answer is a map of `first`, `total` and `entries`, each entry as its bytes. Nodes never
    prune the log. A node could invent entries: docs/programming/api.md says how to verify them.

    Errors: `PoolClosed`, `TooManyRequests`.
    """
    page = call.node.service(Pool).page(call.parameters.first, call.parameters.limit)
    call.services.allowance.spend_entries(call.client, len(page.entries))
    return Response(msgspec.msgpack.encode(page), media_type=MSGPACK)


async def carry_spend(call: Call[Nothing, OneSpend]) -> CarriedView:
    """Relay a client's private payment, loan operation or fund trade with this node's account.

    A proof names its relayer, so read `carrier` in `GET /v1/pool` before you prove. The node checks
    all that a block would check, and refuses with the same codes, or with E160 to E165.

    If an answer gets lost, send the same spend again: while it is on its way, you get the same
    answer. `GET /v1/envelopes/{id}` shows whether the action at `position` was rejected, and then
    you can send it again too. A refusal does not prove that a node has thrown the spend away. Only
    a height above its `last_valid` does.

    Errors: `BadRequest`, `TooManyRequests`, and those of
    `features.notes.service.relayer.Relayer.carry`.
    """
    try:
        spend = codec.decode(_CARRIED, unhexed(call.body.spend), bytes_max=SPEND_BYTES_MAX)
    except Malformed as fault:
        raise BadRequest(
            f"this is not a spend: {fault.sentence}; see docs/programming/api.md"
        ) from None
    call.services.allowance.spend_proof(call.client)
    return await call.node.service(Pool).carry(spend)


async def read_keys(call: Call[Nothing, Nothing]) -> Response:
    """Stream the file of proving keys.

    Compare its SHA-256 with `keys.proving` in `GET /v1/pool`.

    Errors: `PoolClosed`, `NotFound`, `TooManyRequests`, `NotReady`.
    """
    await call.node.service(Pool).derive_keys()
    file = call.node.service(Pool).key_file()
    with ExitStack() as held:
        held.enter_context(call.services.files.take(call.client))
        return LongAnswer(file.pieces(), file.size, held.pop_all(), BYTES_MEDIA, KEYS_NAME)


ROUTES = [
    Route.of(queries.POOL, read_pool),
    Route(
        "GET",
        "/v1/pool/entries",
        "The pool's log, oldest first",
        list_entries,
        Media(MSGPACK),
        EntriesQuery,
    ),
    Route(
        "POST",
        "/v1/pool/spends",
        "Have this node carry a private payment",
        carry_spend,
        CarriedView,
        body={JSON: OneSpend},
        body_bytes_max=SPEND_BYTES_MAX,
    ),
    Route("GET", "/v1/pool/keys", "The file with the proving keys", read_keys, Media(BYTES_MEDIA)),
]
