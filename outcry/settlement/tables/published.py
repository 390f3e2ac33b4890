"""Finds balance tables that were published on the chain, outside any rollup block. Synchronous."""

from collections.abc import Callable, Iterator
from contextlib import suppress

from web3 import Web3

from outcry.primitives.evm.anchors import data_hash
from outcry.primitives.evm.balance_table import (
    TABLE_FORMAT,
    UNREAD_ROLLUPS_MIN,
    BalanceTable,
    TableAssembler,
)
from outcry.settlement.deployment import Deployment
from outcry.settlement.faults import ChainContradiction, TableUnusable
from outcry.settlement.reading import LogReader, read_block, view
from outcry.settlement.rebuild import IS_PUBLISHED, PUBLISHED, Rebuild
from outcry.settlement.tables.checking import TableCheck


def adopt_published(rebuild: Rebuild) -> None:
    """Skip to the newest valid table on the chain, if many rollup blocks are unread.

    The search makes at most one request for each of those, so it costs no more than reading them.
    Errors: `ChainUnreachable`.
    """
    with suppress(ChainContradiction):  # reading the logs reports an endpoint that has none
        unread = rebuild.unread()
        if unread < UNREAD_ROLLUPS_MIN:
            return
        for table in published_tables(
            rebuild.web3, rebuild.deployment, lambda: rebuild.block, unread
        ):
            with suppress(TableUnusable):  # anybody can publish anything
                rebuild.adopt(table)


def published_tables(
    web3: Web3, deployment: Deployment, after_block: Callable[[], int], pages_max: int
) -> Iterator[BalanceTable]:
    """Yield the tables of rollup blocks that came after a block, the last published one first.

    The caller checks each, and raises `after_block` if it is valid. The search goes on to that
    block, so that an old table which somebody publishes again hides no newer one.
    Errors: `ChainContradiction`, `ChainUnreachable`.
    """
    first_hash = data_hash([TABLE_FORMAT])
    if not view(web3, deployment.vault, IS_PUBLISHED, first_hash):
        return
    logs, assembler = LogReader(web3, deployment.vault), TableAssembler(first_hash)
    scan = logs.scan(
        [PUBLISHED.topic], deployment.block, read_block(web3).number, newest_first=True
    )
    for _ in range(pages_max):
        scan.first = max(scan.first, after_block())
        if scan.is_done:
            return
        for log in reversed(logs.page(scan)):
            for table in assembler.add(*PUBLISHED.read(log)):
                if table.block > after_block() and TableCheck(web3, deployment, table).fits_logs():
                    yield table
