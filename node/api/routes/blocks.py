"""Routes about committed blocks: lists, one block, raw bytes, and archives for replay."""

import os
import tempfile
from collections.abc import AsyncIterator
from contextlib import ExitStack
from pathlib import Path
from typing import BinaryIO, Final, cast

import msgspec
import trio
from starlette.responses import Response

from outcry.answers.blocks import (
    BlockDetail,
    Blocks,
    BlockView,
    Outcome,
    SignedEventsView,
    TransactionView,
)
from outcry.answers.parameters import GivenCid, GivenNumber, Limit
from outcry.answers.queries import Nothing
from outcry.node.api.route import Call, Media, Route, if_found
from outcry.node.api.routes.account_state import signature_views
from outcry.node.api.routes.signed_states import LOOK_S
from outcry.node.api.sending import LongAnswer
from outcry.node.api.texts import cid_bytes, hexed
from outcry.node.faults import BadRequest, NotFound
from outcry.primitives.ipfs.cid import to_text
from outcry.storage import BlockRow, Index, TransactionRow, export_heights

BLOCKS: Final = 100
TRANSACTIONS: Final = 1_000
EXPORT_HEIGHTS_MAX: Final = 2_000  # more heights in one archive: E401
EXPORT_DEADLINE_S: Final = 120.0  # an archive that takes longer to make: E491
EXPORT_CHUNK_BYTES: Final = 65_536
EVENTS_BYTES_MAX: Final = 2 << 20  # larger blocks up to the next signed state: E404
RAW_MEDIA: Final = "application/vnd.ipld.raw"
CAR_MEDIA: Final = "application/vnd.ipld.car"


class BlocksQuery(
    msgspec.Struct,
    frozen=True,
    forbid_unknown_fields=True,
    rename={"first": "from", "last": "to"},
):
    """An inclusive range of heights; without `from` the newest."""

    first: GivenNumber | None = None
    last: GivenNumber | None = None
    limit: Limit = BLOCKS


class BlockQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    height: GivenNumber
    after: GivenNumber | None = None
    limit: Limit = TRANSACTIONS


class HeightQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    height: GivenNumber


class RawQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    cid: GivenCid


class ExportQuery(
    msgspec.Struct,
    frozen=True,
    forbid_unknown_fields=True,
    rename={"first": "from", "last": "to"},
):
    """The inclusive range of heights to export."""

    first: GivenNumber
    last: GivenNumber


def block_view(row: BlockRow) -> BlockView:
    return BlockView(
        row.height, to_text(row.block), to_text(row.batch), row.time_ms, hexed(row.root)
    )


def transaction_view(row: TransactionRow) -> TransactionView:
    return TransactionView(hexed(row.source), row.position, cast(Outcome, row.status), row.code)


def newest_blocks(index: Index, last: int | None, limit: int) -> list[BlockRow]:
    """The last `limit` recorded blocks up to height `last`, oldest first."""
    newest = index.newest()
    if newest is None:
        return []
    last = newest.height if last is None else min(last, newest.height)
    return index.heights(max(0, last - limit + 1), last, limit)


async def list_blocks(call: Call[BlocksQuery, Nothing]) -> Blocks:
    query, index = call.parameters, call.node.index
    await call.services.wait_recorded(query.last or call.node.exchange.height)
    if query.first is None:
        rows = await call.services.read(newest_blocks, index, query.last, query.limit)
    else:
        last = query.first + query.limit - 1 if query.last is None else query.last
        rows = await call.services.read(index.heights, query.first, last, query.limit)
    return Blocks([block_view(row) for row in rows])


async def read_block(call: Call[BlockQuery, Nothing]) -> BlockDetail:
    """One block with its transactions. Errors: `NotFound`.

    For further transactions, set `after` to the `position` of the last one.
    """
    query, index = call.parameters, call.node.index
    await call.services.wait_recorded(query.height)
    row = await call.services.read(index.block, query.height)
    if row is None:
        if query.height > call.node.exchange.height:
            call.node.want_blocks()
        raise NotFound(f"no block of height {query.height} is recorded here; see /v1/blocks")
    transactions = await call.services.read(
        index.transactions_at, query.height, query.limit, query.after
    )
    view = block_view(row)
    return BlockDetail(
        view.height,
        view.cid,
        view.batch,
        view.time_ms,
        view.root,
        [transaction_view(item) for item in transactions],
    )


async def read_signed_events(call: Call[HeightQuery, Nothing]) -> SignedEventsView:
    """The blocks from a recent height up to the next state that validators sign.

    For the rate limit, this counts as one more request for each 1,024 bytes of its blocks.

    Errors: `NotFound`, `TooManyRequests`.
    """
    node, first = call.node, call.parameters.height
    while blocks := node.recent_blocks.since(first):
        size = 0
        for count, block in enumerate(blocks, 1):
            if (size := size + len(block.encoded)) > EVENTS_BYTES_MAX:
                raise NotFound(
                    "these blocks are too large for a proof; replay them from /v1/export"
                )
            if (state := block.checkpointed) and (signed := node.checkpoint(block.height)):
                call.services.allowance.spend_bytes(call.client, size)
                return SignedEventsView(
                    history_before=hexed(blocks[0].history_before),
                    blocks=[hexed(one.encoded) for one in blocks[:count]],
                    height=state.height,
                    accounts_root=hexed(state.accounts_root),
                    counters=hexed(state.counters),
                    epoch=signed.epoch,
                    signatures=signature_views(signed),
                )
        node.want_checkpoint()
        await trio.sleep(LOOK_S)
    raise NotFound(f"block {first} is not among this node's newest; ask another node")


async def read_raw(call: Call[RawQuery, Nothing]) -> Response:
    """The bytes that a CID names: of a block, a batch, or a chat message.

    Errors: `BadRequest`, `NotFound`.
    """
    cid = cid_bytes(call.parameters.cid)
    data = await call.services.read(call.node.index.blocks.get, cid)
    if data is None:
        raise NotFound("no block with this CID is stored here; ask another node")
    headers = {"cache-control": "public, max-age=31536000, immutable"}
    return Response(data, media_type=RAW_MEDIA, headers=headers)


async def read_export(call: Call[ExportQuery, Nothing]) -> Response:
    """A CARv1 file with the blocks and batches of a range of heights.

    Errors: `BadRequest`, `QueryInvalid` when a height is not recorded, `TooManyRequests`,
        `NotReady`.
    """
    query = call.parameters
    if not query.first <= query.last < query.first + EXPORT_HEIGHTS_MAX:
        raise BadRequest(
            f"an archive holds 1 to {EXPORT_HEIGHTS_MAX} heights, those from `from` to `to`; ask "
            "for several archives"
        )
    await call.services.wait_recorded(query.last)
    name = f"{call.node.genesis.name}-{query.first}-{query.last}.car"
    with ExitStack() as held:
        held.enter_context(call.services.exports.take(call.client))
        file: BinaryIO = await trio.to_thread.run_sync(  # type: ignore[call-arg]
            _export, call.node.index, query.first, query.last, abandon_on_cancel=True
        )
        held.enter_context(file)
        size = file.seek(0, os.SEEK_END)
        file.seek(0)
        return LongAnswer(_chunks(file), size, held.pop_all(), CAR_MEDIA, name)


def _export(index: Index, first: int, last: int) -> BinaryIO:
    """An open archive whose name is gone already: closing it is all that is left to do."""
    with tempfile.TemporaryDirectory(prefix="outcry-export-") as directory:
        path = Path(directory, "archive.car")
        export_heights(index, path, first, last)
        return path.open("rb")


async def _chunks(file: BinaryIO) -> AsyncIterator[bytes]:
    while chunk := await trio.to_thread.run_sync(file.read, EXPORT_CHUNK_BYTES):
        yield chunk


BLOCK_ROUTES = [
    Route(
        "GET",
        "/v1/blocks",
        "Blocks, oldest first",
        list_blocks,
        Blocks,
        BlocksQuery,
        history=["blocks"],
    ),
    Route(
        "GET",
        "/v1/blocks/{height}",
        "A block and its transactions",
        read_block,
        BlockDetail,
        BlockQuery,
        history=["blocks", "orders"],
    ),
    Route(
        "GET",
        "/v1/blocks/{height}/signed-events",
        "The events of a recent block, under a state root that validators signed",
        read_signed_events,
        SignedEventsView,
        HeightQuery,
    ),
    Route(
        "GET",
        "/v1/blocks/{cid}/raw",
        "The bytes of a block, a batch or a chat message, by CID",
        read_raw,
        Media(RAW_MEDIA),
        RawQuery,
        history=["blocks"],
        is_complete=if_found,
    ),
    Route(
        "GET",
        "/v1/export",
        "An archive of a range of blocks, as a CAR file",
        read_export,
        Media(CAR_MEDIA),
        ExportQuery,
        deadline_s=EXPORT_DEADLINE_S,
        history=["blocks"],
        is_complete=if_found,
    ),
]
