"""Routes that take signed envelopes, and tell what became of them.

A receipt is the node's signed word that it took an envelope. What it says nothing about is
whether the envelope executes: that is reported by GET /v1/envelopes/{id}, and by the stream.
"""

from collections.abc import Awaitable, Callable
from typing import Annotated, Any, Final

import msgspec
import trio
from msgspec import UNSET, UnsetType

from outcry.answers.orders import EnvelopeStatus, ReceiptView, Result, Results
from outcry.answers.parameters import GivenHex, GivenHex32, WaitMs
from outcry.answers.queries import Nothing
from outcry.exchange.admission import ACTIONS
from outcry.exchange.envelope import (
    ENVELOPE_BYTES_MAX,
    Authorization,
    Envelope,
    SignedWithdrawal,
    Transaction,
)
from outcry.exchange.types.actions import (
    Accept,
    AllOrNone,
    Bracket,
    Cancel,
    CancelAfter,
    CancelAll,
    CancelClient,
    CloseAccount,
    Commit,
    Conditional,
    Fence,
    Iceberg,
    Offer,
    Participate,
    Pay,
    Place,
    PlaceUntil,
    Reduce,
    Replace,
    Reveal,
    Together,
    Transfer,
    Twap,
    Withdraw,
)
from outcry.exchange.types.faults import EnvelopesWait, Overdrawn
from outcry.exchange.types.receipt import Receipt
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.reasons import in_decimals, reason_of
from outcry.node.api.refusals import refusal_of
from outcry.node.api.route import JSON, MSGPACK, Call, Route, Services, if_found
from outcry.node.api.texts import hexed, unhexed
from outcry.node.faults import BadRequest, NetworkBusy, NotFound, ShareWaits, WrongActions
from outcry.primitives import codec
from outcry.primitives.codec import Malformed, Oversized
from outcry.primitives.faults import RemoteFault

ENVELOPES_ITEMS_MAX: Final = 256  # more in one request: refused with E401
SUBMISSION_BYTES_MAX: Final = 4 << 20  # a larger body: refused with E413
ONE_ENVELOPE_BYTES_MAX: Final = 65_536  # the limit where one envelope is taken


class OneEnvelope(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    envelope: GivenHex


class Submission(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The body of a submission: either `envelope` or `envelopes`."""

    envelope: GivenHex | None = None
    envelopes: (
        Annotated[list[GivenHex], msgspec.Meta(min_length=1, max_length=ENVELOPES_ITEMS_MAX)] | None
    ) = None


PackedSubmission = Annotated[
    list[Annotated[bytes, msgspec.Meta(min_length=1)]],
    msgspec.Meta(min_length=1, max_length=ENVELOPES_ITEMS_MAX),
]


class EnvelopeQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """If the envelope is only `accepted`, the node waits up to `wait_ms` for its block."""

    id: GivenHex32
    wait_ms: WaitMs = 0


async def read_envelope(call: Call[EnvelopeQuery, Nothing]) -> EnvelopeStatus:
    """The status of an envelope. Errors: `NotFound`."""
    name, wait_ms = unhexed(call.parameters.id), call.parameters.wait_ms
    recorded = call.services.recorded.of(name)  # first, so that no block passes unnoticed
    status = await call.node.envelope(name)
    if status is None or status.height is None:
        call.node.want_blocks()  # its sender may be waiting for it to expire
        if wait_ms and status is not None:
            with trio.move_on_after(wait_ms / 1_000):
                await recorded.wait()
            status = await call.node.envelope(name)
    if status is None:
        raise NotFound(
            "this node does not know that envelope; ask the node that gave you the receipt"
        )
    return explained(call.node, status)


def explained(node: NodeInterface, status: EnvelopeStatus) -> EnvelopeStatus:
    """A status that says whether it left an order unfilled, and why it has its first error code."""
    if node.index.history.recent.is_unfilled(unhexed(status.id)):
        status = msgspec.structs.replace(status, unfilled=True)
    position, code = None, status.code
    if not code and status.rejections:
        position, code = status.rejections[0]
    if not code:
        return status
    reason = reason_of(node, unhexed(status.id), position, code)
    return msgspec.structs.replace(status, message=reason.message, next=reason.next)


_BUSY: Final = (NetworkBusy, ShareWaits, Overdrawn, EnvelopesWait)


async def submit(call: Call[Nothing, Submission | list[bytes]]) -> ReceiptView | Results:
    """Take envelopes of any kind.

    From: anybody.
    Checks: size, number, allowance; then all that admission checks, for each envelope.
    Effects: those that pass are spread; the node signs a receipt for each.
    Errors: for a single envelope its fault; for several each result tells its own, unless the
        network is too busy for all of them: `NetworkBusy`, `ShareWaits`, `Overdrawn`,
        `EnvelopesWait`.
    """
    body = call.body
    if isinstance(body, list):
        return await _submit_many(call, body)
    if (body.envelope is None) == (body.envelopes is None):
        raise BadRequest('the body needs either "envelope" or "envelopes"; send one of them')
    if body.envelope is not None:
        return await _submit_one(call, unhexed(body.envelope))
    wires = [unhexed(text) for text in body.envelopes or []]
    return await _submit_many(call, wires)


async def submit_many(services: Services, client: str, wires: list[bytes]) -> Results:
    """Results for several envelopes. Errors: `TooManyRequests`, then none was taken."""
    return results_of(services.node, wires, await _answers(services, client, wires))


async def _submit_many(call: Call[Nothing, Any], wires: list[bytes]) -> Results:
    """`submit_many`; a client that has to wait learns for how long from the answer's headers."""
    answers = await _answers(call.services, call.client, wires)
    busy = [answer for answer in answers if isinstance(answer, _BUSY)]
    if len(busy) == len(wires):
        raise busy[-1]
    return results_of(call.node, wires, answers)


async def _answers(
    services: Services, client: str, wires: list[bytes]
) -> list[Receipt | RemoteFault]:
    services.allowance.spend_envelopes(client, len(wires))
    return await services.node.submit(wires)


async def _submit_one(call: Call[Nothing, Any], wire: bytes) -> ReceiptView:
    (answer,) = await _answers(call.services, call.client, [wire])
    if isinstance(answer, RemoteFault):
        raise answer
    receipt = _receipt_view(answer)
    return msgspec.structs.replace(receipt, last_valid=_last_valid(wire), receipt=receipt)


def results_of(
    node: NodeInterface, wires: list[bytes], answers: list[Receipt | RemoteFault]
) -> Results:
    """The node's answers to envelopes, as the API shows them."""
    return Results([_result(node, *pair) for pair in zip(wires, answers, strict=True)])


def _result(node: NodeInterface, wire: bytes, answer: Receipt | RemoteFault) -> Result:
    if isinstance(answer, RemoteFault):
        return Result(error=in_decimals(node, refusal_of(answer)))
    return Result(receipt=_receipt_view(answer), last_valid=_last_valid(wire))


def _last_valid(wire: bytes) -> int | UnsetType:
    """Up to which height an envelope that was accepted can be executed; an authorization always
    can."""
    held: Transaction = codec.decode(_TRANSACTION, wire, bytes_max=ENVELOPE_BYTES_MAX)
    return UNSET if isinstance(held, Authorization) else held.last_valid


def _receipt_view(receipt: Receipt) -> ReceiptView:
    return ReceiptView(
        envelope=hexed(receipt.envelope),
        height=receipt.height,
        time_ms=receipt.time_ms,
        node=hexed(receipt.node),
        signature=hexed(receipt.signature),
    )


# One kind of actions each

_PARENTS: Final = (Twap, Participate, AllOrNone)
_WAITING: Final = (Bracket, Conditional, Offer, Accept, *_PARENTS)
_ORDERS: Final = (Place, Reduce, Iceberg, *_WAITING, PlaceUntil, Replace, Commit, Reveal, Together)
_CANCELS: Final = (Cancel, CancelClient, CancelAll, CancelAfter, Fence)
_TRANSFERS: Final = (Transfer, Pay, CloseAccount)
_WITHDRAWALS: Final = (Withdraw, SignedWithdrawal)
_TAKEN: Final[dict[str, tuple[tuple[type, ...], tuple[type, ...], str]]] = {
    # path: (kinds that may be in it, kinds of which one must be, how people call them)
    "/v1/orders": ((*_ORDERS, *_CANCELS), _ORDERS, "orders, and perhaps cancels"),
    "/v1/cancels": (_CANCELS, _CANCELS, "cancels"),
    "/v1/transfers": (_TRANSFERS, _TRANSFERS, "transfers, or the closing of an account"),
    "/v1/withdrawals": (_WITHDRAWALS, _WITHDRAWALS, "withdrawals"),
    "/v1/authorizations": ((Authorization,), (Authorization,), "an authorization"),
}


def _submit_only(path: str) -> Callable[[Call[Nothing, OneEnvelope]], Awaitable[ReceiptView]]:
    """A handler that takes one envelope, of the kinds that `path` is for."""
    allowed, needed, name = _TAKEN[path]

    async def submit_only(call: Call[Nothing, OneEnvelope]) -> ReceiptView:
        """Submit an envelope, provided that this route accepts its actions.

        Errors: `WrongActions`, and the envelope's fault.
        """
        wire = unhexed(call.body.envelope)
        kinds = _kinds(wire)
        if kinds and not (kinds <= set(allowed) and kinds & set(needed)):
            raise WrongActions(f"this route takes only {name}; send the envelope to /v1/envelopes")
        return await _submit_one(call, wire)

    return submit_only


def _kinds(wire: bytes) -> set[type]:
    """What an envelope holds; nothing for bytes that are none, which admission refuses."""
    try:
        held: Transaction = codec.decode(_TRANSACTION, wire, bytes_max=ENVELOPE_BYTES_MAX)
        if not isinstance(held, Envelope):
            return {type(held)}
        actions: list[Any] = codec.decode(_ACTIONS, held.payload, bytes_max=ENVELOPE_BYTES_MAX)
    except (Malformed, Oversized):
        return set()
    return {type(action) for action in actions}


_TRANSACTION: Any = Transaction
_ACTIONS: Any = ACTIONS

ENVELOPE_ROUTES = [
    Route(
        "GET",
        "/v1/envelopes/{id}",
        "The status of an envelope",
        read_envelope,
        EnvelopeStatus,
        EnvelopeQuery,
        history=["orders"],
        is_complete=if_found,
    ),
    Route(
        "POST",
        "/v1/envelopes",
        f"Submit 1 to {ENVELOPES_ITEMS_MAX} envelopes with any actions",
        submit,
        (ReceiptView, Results),
        body={JSON: Submission, MSGPACK: PackedSubmission},
        body_bytes_max=SUBMISSION_BYTES_MAX,
    ),
    *(
        Route(
            "POST",
            path,
            f"Submit an envelope with {_TAKEN[path][2]}",
            _submit_only(path),
            ReceiptView,
            body={JSON: OneEnvelope},
            body_bytes_max=ONE_ENVELOPE_BYTES_MAX,
        )
        for path in _TAKEN
    ),
]
