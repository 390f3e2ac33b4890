"""Channel `blocks`: every executed block and what became of its transactions."""

from collections.abc import Collection, Iterator
from typing import Final

from outcry.answers.blocks import BlocksData, NewBlock, TransactionView
from outcry.node.api.channels.stateless import StatelessChannel
from outcry.node.api.hub import Change, Publish, Snapshot
from outcry.node.api.route import Services
from outcry.node.api.routes.blocks import newest_blocks
from outcry.node.api.texts import hexed
from outcry.node.api.topics import Topic
from outcry.node.execution.feed import BlockUpdate, Update
from outcry.node.execution.recording import outcomes
from outcry.primitives.ipfs.cid import to_text

SNAPSHOT_BLOCKS: Final = 10
_TOPIC: Final = Topic("blocks")


class BlocksChannel(StatelessChannel):
    def __init__(self, services: Services) -> None:
        self._services = services

    async def snapshot(self, _topic: Topic, _publish: Publish) -> Snapshot:
        rows = await self._services.read(
            newest_blocks, self._services.node.index, None, SNAPSHOT_BLOCKS
        )
        blocks = [
            NewBlock(row.height, to_text(row.block), row.time_ms, hexed(row.root)) for row in rows
        ]
        return Snapshot(
            rows[-1].height if rows else 0, BlocksData(blocks, *self._services.node.settled)
        )

    def changes(self, update: Update, _topics: Collection[Topic]) -> Iterator[Change]:
        if not isinstance(update, BlockUpdate):
            return
        block = NewBlock(
            update.height,
            to_text(update.cid),
            update.time_ms,
            hexed(update.result.root),
            [
                TransactionView(hexed(name), position, outcome, code)
                for position, (name, outcome, code) in enumerate(
                    outcomes(update.transactions, update.result)
                )
            ],
        )
        yield Change(_TOPIC, update.height, BlocksData([block], *self._services.node.settled))
