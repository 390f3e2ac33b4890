"""The readers of executed blocks: the node's recorder and its streams."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import fields
from pathlib import Path
from tempfile import TemporaryDirectory
from types import SimpleNamespace
from unittest.mock import patch

import msgspec

from outcry.consensus import Block
from outcry.exchange import BlockInput, BlockResult, Exchange
from outcry.features.amm.service.history import LiquidityRecorder
from outcry.features.proven.service.recorder import ProvenRecorder
from outcry.node.accounting.posting import before_block, with_postings
from outcry.node.api.channels.registry import make_channels
from outcry.node.api.texts import hexed
from outcry.node.api.topics import Topic
from outcry.node.execution.batch import Batch
from outcry.node.execution.fee_shares import fee_shares, fee_totals
from outcry.node.execution.feed import BlockUpdate
from outcry.node.execution.recording import chain_record, refused_whole
from outcry.node.tables import feature_tables
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import ChainRecord, Index
from tests.all_features.findings import require
from tests.all_features.scenario import XOM
from tests.waiting import WAIT_S

MEMORY = Path("/dev/shm")  # files there are written without waiting for a disk
RECORDS_ITEMS_MAX = 10  # in one transaction, as when a node's execution is behind

_EMPTY_BLOCK = dict.fromkeys(field.name for field in fields(Block))


class Recorder:
    """Makes the rows of each block as a node does, and writes them to an index."""

    def __init__(self, index: Index, network: bytes) -> None:
        self.index, self._network = index, network
        self._waiting: list[ChainRecord] = []
        self._before = ()
        self._previous: bytes | None = None

    def record(self, block: BlockInput, result: BlockResult, exchange: Exchange) -> ChainRecord:
        """The rows of a block. Its bytes and those of its envelopes are placeholders."""
        wire = codec.encode([block.height, block.time_ms])
        known = {
            "cid": cid_of(wire),
            "wire": wire,
            "height": block.height,
            "time_ms": block.time_ms,
        }
        agreed, wires = Block(**_EMPTY_BLOCK | known), tuple(one.id for one in block.transactions)
        batch = Batch(block.height, agreed.cid, self._previous, result.root, wires, wires)
        record = chain_record(agreed, batch, self._network, block.transactions, result, XOM, None)
        record = with_postings(record, result, exchange, self._before)
        self._before = before_block(exchange)
        for recorder in LiquidityRecorder(), ProvenRecorder():
            record = recorder.add_state(record, result.events, exchange)
        self._previous = record.block.batch
        self._waiting.append(record)
        if len(self._waiting) == RECORDS_ITEMS_MAX:
            self.flush()
        return record

    def flush(self) -> None:
        """Write the rows that wait."""
        waiting, self._waiting = self._waiting, []
        if waiting:
            self.index.record_executed(waiting)
            require(self.index.newest() == waiting[-1].block, "the index lacks the newest block")
            self.index.history.current()


@contextmanager
def recording(network: bytes) -> Iterator[Recorder]:
    """A recorder with a new index, which is deleted afterwards.

    Its queries get more time than a node's, so that a finding depends on the seed alone.
    """
    with (
        patch("outcry.storage.history.database.QUERY_MS_MAX", 1_000 * WAIT_S),
        patch("outcry.storage.view.QUERY_MS_MAX", 1_000 * WAIT_S),
        TemporaryDirectory(dir=MEMORY if MEMORY.is_dir() else None) as folder,
        closing(Index.open(Path(folder, "index.db"), network, tables=feature_tables())) as index,
    ):
        yield Recorder(index, network)


class Streams:
    """The API's channels with a subscriber to every account and market, who decodes all updates."""

    def __init__(self, exchange: Exchange) -> None:
        genesis = SimpleNamespace(exchange=exchange.genesis, epoch_ms=60_000)
        node = SimpleNamespace(exchange=exchange, genesis=genesis, settled=(0, 0))
        self._exchange, self._channels = exchange, make_channels(SimpleNamespace(node=node))
        self._fees = fee_totals(exchange)
        self._topics: dict[str, set[Topic]] = {}
        self._subscribed = 0

    def publish(self, block: BlockInput, result: BlockResult, record: ChainRecord) -> None:
        """Make the updates of the channels that tell events."""
        before, self._fees = self._fees, fee_totals(self._exchange)
        fees = fee_shares(before, self._fees, self._exchange, result.events)
        names = tuple(row.source for row in record.transactions)
        told = block.height, record.block.block, block.time_ms, result, names, fees
        update = BlockUpdate(*told, refused_whole(block.transactions, record))
        self._subscribe()
        for name in ("account", "trades", "liquidations", "blocks"):
            for change in self._channels[name].changes(update, self._topics[name]):
                _decode(change.data)

    def publish_states(self) -> None:
        """Make the updates of the channels that tell a state whole."""
        for name in ("margin", "perpetual"):
            for topic in self._topics[name]:
                _decode(self._channels[name].state(topic))

    def _subscribe(self) -> None:
        accounts, markets = self._exchange.accounts.by_index, self._exchange.markets
        if self._subscribed == len(accounts) + len(markets):
            return
        self._subscribed, self._topics = len(accounts) + len(markets), {"blocks": set()}
        for name in ("account", "margin"):
            self._topics[name] = {Topic(name, account=hexed(one.address)) for one in accounts}
        for name in ("trades", "liquidations", "perpetual"):
            shown = (one for one in markets if one.is_perpetual or name == "trades")
            self._topics[name] = {Topic(name, market=one.symbol) for one in shown}


def _decode(data: msgspec.Struct) -> None:
    msgspec.json.decode(msgspec.json.encode(data), type=type(data))
