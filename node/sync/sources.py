"""Answers requests for blocks and batches from the copies that [storage] `sources` lists.

To `node.sync.requests` they are one more peer, which is trusted no more than any other.
"""

from hashlib import sha256
from typing import Final

import httpx
import structlog
import trio

from outcry.consensus import decode_block
from outcry.node.config import Config
from outcry.node.sync.copies import Copy, Part, open_copy
from outcry.node.sync.wire import (
    CHAIN_BLOCKS_ITEMS_MAX,
    CHAIN_BYTES_MAX,
    PROTOCOL_BATCHES,
    PROTOCOL_CHAIN,
    REQUEST_BYTES_MAX,
    BatchesAnswer,
    BatchesWanted,
    ChainAnswer,
    ChainWanted,
)
from outcry.node.telemetry.repetition import Repeated
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.storage.faults import SourceUnusable

HINTS_NAME: Final = "sources"  # in the data directory
SILENCE_S_MAX: Final = 60  # a server that sends nothing for so long is passed over
TURN_S_MAX: Final = 600  # for one answer; then the next source is asked
IDLE_S: Final = 30  # without a request for so long, fetched segments leave the memory
ANSWERED_ITEMS_MAX: Final = 16  # requests that are recognised when they are repeated

log = structlog.get_logger(__name__)


class Sources:
    """Reads from one source for as long as its answers are of use, and then from the next."""

    def __init__(self, config: Config, network: bytes) -> None:
        self._config = config
        self._network = network
        self._http = httpx.AsyncClient(timeout=SILENCE_S_MAX, trust_env=False)
        self._copies: dict[str, Copy] = {}
        self._current = 0
        self._answered: dict[tuple[Part, int], int] = {}  # which source answered a request
        self._lock = trio.Lock()
        self._is_idle = True
        self._failures = Repeated("source_failed", logger=log)

    async def run(self) -> None:
        """Free the memory of idle sources; close their connections when cancelled."""
        async with self._http:
            while True:
                await trio.sleep(IDLE_S)
                async with self._lock:
                    if self._is_idle:
                        self._copies.clear()
                    self._is_idle = True

    async def answer(self, protocol: str, request: bytes) -> ChainAnswer | BatchesAnswer | None:
        """Answer as a peer would, or with None. Errors: those of `decode_block`."""
        if protocol == PROTOCOL_BATCHES:
            wanted = codec.decode(BatchesWanted, request, bytes_max=REQUEST_BYTES_MAX)
            return BatchesAnswer(await self._read("batch", wanted.first, 1, wanted.count))
        if protocol == PROTOCOL_CHAIN:
            above = codec.decode(ChainWanted, request, bytes_max=REQUEST_BYTES_MAX).height
            if blocks := await self._read("block", above + 1, 2, CHAIN_BLOCKS_ITEMS_MAX + 1):
                certificate = decode_block(blocks.pop(), self._network).qc
                return ChainAnswer(blocks, certificate, more=True)
        return None

    async def _read(self, part: Part, first: int, least: int, most: int) -> list[bytes]:
        """Return the parts from `first` on, of the first source that has `least` of them.

        A request is repeated if its answer was wrong, so it then goes to the next source.
        """
        sources = self._config.storage.sources
        async with self._lock:
            self._is_idle = False
            start = self._answered.pop((part, first), self._current - 1) + 1
            for turn in range(start, start + len(sources)):
                number = turn % len(sources)
                found = await self._read_from(sources[number], part, first, least, most)
                if len(found) >= least:
                    self._current = self._answered[part, first] = number
                    if len(self._answered) > ANSWERED_ITEMS_MAX:
                        del self._answered[next(iter(self._answered))]
                    return found
        return []

    async def _read_from(
        self, source: str, part: Part, first: int, least: int, most: int
    ) -> list[bytes]:
        copy, size = self._copy(source), 0
        found: list[bytes] = []
        try:
            with trio.move_on_after(TURN_S_MAX):
                while len(found) < least or (len(found) < most and size < CHAIN_BYTES_MAX):
                    found.append(await copy.read(first + len(found), part))
                    size += len(found[-1])
        except (RemoteFault, OSError) as error:
            fault = error if isinstance(error, RemoteFault) else SourceUnusable(str(error))
            if len(found) < least:
                self._failures.log(source, source=source, code=fault.code, reason=fault.sentence)
        return found

    def _copy(self, source: str) -> Copy:
        if source not in self._copies:
            config, name = self._config, sha256(source.encode()).hexdigest()[:16]
            place = source.rstrip("/") if "://" in source else config.path(source)
            hints = config.path(config.node.data) / HINTS_NAME / name
            self._copies[source] = open_copy(place, hints, self._http, self._network)
        return self._copies[source]
