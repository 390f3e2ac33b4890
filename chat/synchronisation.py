"""Chat synchronisation: how two nodes find out which messages one of them lacks.

First the one who asks sends a digest of each room (`Overview`), and hears in which of them the
other has something else. For each of these it cuts what it shows into ranges by (time, CID) and
sends a digest of each. The one who answers sends all messages of the ranges whose digest differs
from its own, in pages: a response that ends with a cursor is followed by another request from
there. Heads alone would not do: a node may show a message without some that it follows, and would
never be offered those. A digest is a plain hash over the sorted CIDs: sums of hashes can be made to
collide.

Both look only at messages from before a time that the asking node names: younger ones are still on
their way, and rooms in which people talk would always differ.
"""

from bisect import bisect_left
from collections.abc import Sequence
from hashlib import sha256
from itertools import pairwise
from typing import Annotated, Final, TypeVar

import msgspec

from outcry.chat._retention import Key
from outcry.chat.bodies import Cid
from outcry.chat.faults import MalformedSync
from outcry.chat.message import ROOM_CHARS_MAX, RoomName
from outcry.primitives import codec
from outcry.primitives.codec import Bytes32, Malformed, Oversized, Record, Unsigned

OVERVIEW_ROOMS_MAX: Final = 1_024  # more in an overview: MalformedSync
SYNC_RANGES_ITEMS_MAX: Final = 64  # more in a request: MalformedSync
SYNC_MESSAGES_MAX: Final = 256  # more to send: in further pages; more received: MalformedSync
SYNC_PAGES_MAX: Final = 64  # pages that one synchronisation may take; then ask somebody else
SYNC_REQUEST_BYTES_MAX: Final = OVERVIEW_ROOMS_MAX * (ROOM_CHARS_MAX + 40)  # more: MalformedSync
SYNC_RESPONSE_BYTES_MAX: Final = 1_114_112  # longer responses: MalformedSync

Shape = TypeVar("Shape")


class RoomDigest(Record):
    """All that a node shows of a room, hashed."""

    room: RoomName
    digest: Bytes32


class Overview(Record, tag=1):
    """Digests of one node's messages from before `before_ms`, by room."""

    network: Bytes32
    before_ms: Unsigned
    rooms: Annotated[list[RoomDigest], msgspec.Meta(max_length=OVERVIEW_ROOMS_MAX)]


class Differing(Record):
    """The response to an `Overview`: those of its rooms in which another node differs."""

    network: Bytes32
    rooms: Annotated[list[RoomName], msgspec.Meta(max_length=OVERVIEW_ROOMS_MAX)]


class Cursor(Record):
    """A place among the messages of a room: after this one."""

    time_ms: Unsigned
    cid: Cid


class Range(Record):
    """The messages after `start` (None: from the first) up to the next range's start, hashed."""

    start: Cursor | None
    digest: Bytes32


Ranges = Annotated[list[Range], msgspec.Meta(min_length=1, max_length=SYNC_RANGES_ITEMS_MAX)]


class SyncRequest(Record, tag=2):
    """A request for missing messages, with digests of a room from before `before_ms`.

    Messages up to `after` are not wanted again.
    """

    network: Bytes32
    room: RoomName
    before_ms: Unsigned
    ranges: Ranges
    after: Cursor | None


class SyncResponse(Record):
    """Messages on the wire, ascending by (time, CID); `after` is set when there are more."""

    network: Bytes32
    room: RoomName
    messages: Annotated[list[bytes], msgspec.Meta(max_length=SYNC_MESSAGES_MAX)]
    after: Cursor | None


def request_for(
    network: bytes, room: str, keys: Sequence[Key], before_ms: int, after: Cursor | None
) -> SyncRequest:
    """A request from a node that shows `keys` (ascending), all from before `before_ms`."""
    width = max(1, -(-len(keys) // SYNC_RANGES_ITEMS_MAX))
    ranges = [
        Range(Cursor(*keys[at - 1]) if at else None, digest_of(keys[at : at + width]))
        for at in range(0, max(1, len(keys)), width)
    ]
    return SyncRequest(network, room, before_ms, ranges, after)


def wanted(request: SyncRequest, keys: Sequence[Key]) -> tuple[list[Key], bool]:
    """Of `keys` (ascending) the next page that the request asks for, and whether more follow."""
    starts = [_after(item.start, keys) for item in request.ranges]
    ends = [*starts[1:], len(keys)]
    first = _after(request.after, keys)
    found: list[Key] = []
    for item, start, end in zip(request.ranges, starts, ends, strict=True):
        if end > first and digest_of(keys[start:end]) != item.digest:
            found += keys[max(start, first) : end]
        if len(found) > SYNC_MESSAGES_MAX:
            break
    return found[:SYNC_MESSAGES_MAX], len(found) > SYNC_MESSAGES_MAX


def digest_of(keys: Sequence[Key]) -> bytes:
    """One hash over messages, given in ascending order."""
    return sha256(b"".join(cid for _, cid in keys)).digest()


def decode_request(data: bytes, network: bytes) -> Overview | SyncRequest:
    """The request in `data`.

    Errors: `MalformedSync`.
    """
    request: Overview | SyncRequest = _decode(
        Overview | SyncRequest,  # type: ignore[arg-type]
        data,
        network,
        SYNC_REQUEST_BYTES_MAX,
    )
    if isinstance(request, SyncRequest):
        _check_ranges(request.ranges)
    return request


def decode_differing(data: bytes, network: bytes) -> Differing:
    """The answer to an overview.

    Errors: `MalformedSync`.
    """
    return _decode(Differing, data, network, SYNC_REQUEST_BYTES_MAX)


def decode_response(data: bytes, network: bytes) -> SyncResponse:
    """The response in `data`; its messages are not yet checked.

    Errors: `MalformedSync`.
    """
    response = _decode(SyncResponse, data, network, SYNC_RESPONSE_BYTES_MAX)
    if response.after is not None and not response.messages:
        raise MalformedSync("a page without messages that promises more")
    return response


def _check_ranges(ranges: Sequence[Range]) -> None:
    """Raise `MalformedSync` unless the ranges start at the first message and ascend."""
    starts = [item.start for item in ranges]
    if starts[0] is not None or None in starts[1:]:
        raise MalformedSync("the first range, and only that, begins at the first message")
    keys = [(start.time_ms, start.cid) for start in starts if start is not None]
    if any(left >= right for left, right in pairwise(keys)):
        raise MalformedSync("the ranges do not ascend")


def _decode(shape: type[Shape], data: bytes, network: bytes, bytes_max: int) -> Shape:
    try:
        value = codec.decode(shape, data, bytes_max=bytes_max)
    except (Malformed, Oversized) as fault:
        raise MalformedSync(fault.sentence) from None
    if value.network != network:  # type: ignore[attr-defined]
        raise MalformedSync("it is for another network")
    return value


def _after(cursor: Cursor | None, keys: Sequence[Key]) -> int:
    """The position of the first key after `cursor`."""
    if cursor is None:
        return 0
    position = bisect_left(keys, (cursor.time_ms, cursor.cid))
    return position + (position < len(keys) and keys[position] == (cursor.time_ms, cursor.cid))
