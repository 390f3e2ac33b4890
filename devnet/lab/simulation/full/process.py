"""The memory of a full node's process."""

from collections import deque

from outcry.consensus import Event, Finalized
from outcry.exchange import BlockResult, Exchange, Rollup
from outcry.exchange.types.events import Withdrawn
from outcry.node.agreement.flush import PendingWrites
from outcry.node.orders.mempool.mempool import Mempool
from outcry.storage import Index, Journal


class FullProcess:
    """Memory of one process, from its start to its end."""

    def __init__(self, index: Index, journal: Journal, exchange: Exchange) -> None:
        self.index = index
        self.journal = journal
        self.exchange = exchange
        self.mempool = Mempool()
        self.pending = PendingWrites()
        self.inbox: deque[Event] = deque()
        self.commits: deque[Finalized] = deque()
        self.push: list[bytes] = []
        self.wanted: dict[bytes, None] = {}
        self.rollups: list[Rollup] = []
        self.withdrawn = [0] * len(exchange.genesis.tokens)
        self.requested_ms: int | None = None
        self.announced = 0
        self.reported = 0
        self.reported_ms: int | None = None

    def on_result(self, result: BlockResult) -> None:
        if result.rollup is not None:
            self.rollups.append(result.rollup)
        for event in result.events:
            if isinstance(event, Withdrawn):
                self.withdrawn[event.token] += event.units
