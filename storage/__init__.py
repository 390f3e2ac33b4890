"""Blocks, the vote journal, and the index of what the chain did: durable, synchronous.

    journal = Journal.open(directory / "journal.db", key.public, network, once=("vote",))
    index = Index.open(directory / "index.db", network)
    index.record_block(ChainRecord(BlockRow(height, cid, batch, time_ms, root), blocks=blocks))
    index.trades(market, limit=100)
    root = import_file(file, index.blocks)

Calls block on the disk: make them from a worker thread. One thread writes at a time, reads run
beside it. What can go wrong is in `storage.faults`: a LocalFault means that this process must
stop before it signs anything.
"""

from outcry.storage._carrying import CARRIED_MARKS as CARRIED_MARKS
from outcry.storage._database import SQLITE_SUFFIXES as SQLITE_SUFFIXES
from outcry.storage._database import ReaderPool as ReaderPool
from outcry.storage._database import Writer as Writer
from outcry.storage._steps import Freed as Freed
from outcry.storage._transfer import JournalSummary as JournalSummary
from outcry.storage._transfer import KindSummary as KindSummary
from outcry.storage._transfer import export_journal as export_journal
from outcry.storage._transfer import import_journal as import_journal
from outcry.storage._transfer import inspect_journal as inspect_journal
from outcry.storage._transfer import resume_journal as resume_journal
from outcry.storage._versions import MigrationProgress as MigrationProgress
from outcry.storage.archive import ArchiveReader as ArchiveReader
from outcry.storage.archive import ArchiveSummary as ArchiveSummary
from outcry.storage.archive import export_dag as export_dag
from outcry.storage.archive import export_heights as export_heights
from outcry.storage.archive import import_archive as import_archive
from outcry.storage.archive import write_archive as write_archive
from outcry.storage.blockstore import BLOCK_BYTES_MAX as BLOCK_BYTES_MAX
from outcry.storage.blockstore import Blockstore as Blockstore
from outcry.storage.blockstore import BlockstoreStatistics as BlockstoreStatistics
from outcry.storage.blockstore import SqliteBlockstore as SqliteBlockstore
from outcry.storage.candles import DAY_MS as DAY_MS
from outcry.storage.candles import INTERVALS_MS as INTERVALS_MS
from outcry.storage.candles import day_start as day_start
from outcry.storage.changes import Change as Change
from outcry.storage.changes import Changes as Changes
from outcry.storage.faults import BlockDamaged as BlockDamaged
from outcry.storage.faults import BlockMismatch as BlockMismatch
from outcry.storage.faults import BlocksUnavailable as BlocksUnavailable
from outcry.storage.faults import DagInvalid as DagInvalid
from outcry.storage.faults import DiskFull as DiskFull
from outcry.storage.faults import FileInvalid as FileInvalid
from outcry.storage.faults import JournalExported as JournalExported
from outcry.storage.faults import QueryInvalid as QueryInvalid
from outcry.storage.faults import SlotTaken as SlotTaken
from outcry.storage.faults import SnapshotMalformed as SnapshotMalformed
from outcry.storage.faults import StorageFault as StorageFault
from outcry.storage.history.spans import Span as Span
from outcry.storage.index import Index as Index
from outcry.storage.ipfs.dag import walk as walk
from outcry.storage.ipfs.retrieval import retrieve as retrieve
from outcry.storage.ipfs.unixfs import FileReader as FileReader
from outcry.storage.ipfs.unixfs import import_file as import_file
from outcry.storage.ipfs.unixfs import read_file as read_file
from outcry.storage.journal import Journal as Journal
from outcry.storage.journal import JournalStatistics as JournalStatistics
from outcry.storage.pins import Draft as Draft
from outcry.storage.pins import Pin as Pin
from outcry.storage.pins import Pins as Pins
from outcry.storage.pins import PinStatistics as PinStatistics
from outcry.storage.queries import QUERY_ROWS_MAX as QUERY_ROWS_MAX
from outcry.storage.rows import MARGIN_TOKEN as MARGIN_TOKEN
from outcry.storage.rows import BlockRow as BlockRow
from outcry.storage.rows import CandleRow as CandleRow
from outcry.storage.rows import ChainRecord as ChainRecord
from outcry.storage.rows import ChatRow as ChatRow
from outcry.storage.rows import FlowRow as FlowRow
from outcry.storage.rows import GivenRow as GivenRow
from outcry.storage.rows import KeyRow as KeyRow
from outcry.storage.rows import MergedOrder as MergedOrder
from outcry.storage.rows import OpeningBalanceRow as OpeningBalanceRow
from outcry.storage.rows import OrderClosed as OrderClosed
from outcry.storage.rows import OrderFilled as OrderFilled
from outcry.storage.rows import OrderResized as OrderResized
from outcry.storage.rows import OrderRow as OrderRow
from outcry.storage.rows import PrivateTradeRow as PrivateTradeRow
from outcry.storage.rows import RejectionRow as RejectionRow
from outcry.storage.rows import RollupRow as RollupRow
from outcry.storage.rows import RoomRole as RoomRole
from outcry.storage.rows import RoomRow as RoomRow
from outcry.storage.rows import TradeRow as TradeRow
from outcry.storage.rows import TransactionRow as TransactionRow
from outcry.storage.rows import TransactionStatus as TransactionStatus
from outcry.storage.rows import WithdrawalRow as WithdrawalRow
from outcry.storage.snapshots import Snapshot as Snapshot
from outcry.storage.snapshots import SnapshotFolder as SnapshotFolder
from outcry.storage.succession import Succession as Succession
from outcry.storage.succession import following_journal as following_journal
from outcry.storage.succession import retired_journal as retired_journal
from outcry.storage.succession import succession as succession
from outcry.storage.tables import Table as Table
from outcry.storage.tables import TableIndex as TableIndex
from outcry.storage.tables import Update as Update
from outcry.storage.verification import Finding as Finding
from outcry.storage.view import IndexStatistics as IndexStatistics
from outcry.storage.view import IndexView as IndexView
