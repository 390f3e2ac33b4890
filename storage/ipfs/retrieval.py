"""Fetches blocks from several peers at once, tolerating faulty ones.

    async with retrieve(cids, ask, peers) as blocks:
        async for cid, data in blocks:
            ...

Every free peer is asked for a batch, so that who answers faster is asked more often, and for more.
What a peer did not bring is asked of others; what it is slow to bring, too, once nothing else is
left. A peer that sends other bytes than it was asked for is asked no more; one that brings
nothing rests for longer each time.
"""

import math
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Collection, Iterable, Mapping
from contextlib import AbstractAsyncContextManager
from typing import Any, Final

import structlog
import trio

from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import matches
from outcry.storage.faults import BlocksUnavailable

PEERS_QUERIED_MAX: Final = 8  # at once; each may hold one answer in memory
BATCH_BLOCKS: Final = 32  # asked of a peer that has not answered yet
BATCH_BLOCKS_MAX: Final = 256  # asked of the fastest
BATCH_BYTES: Final = 8_388_608  # an answer of more makes the peer's next batch smaller
BATCH_MS: Final = 1_000  # so does one that takes longer
ANSWER_MS_MAX: Final = 15_000  # an answer that takes longer is given up with all that is in it
REST_MS: Final = 250  # of a peer that brought nothing; doubled each time
REST_MS_MAX: Final = 8_000  # the rest does not grow beyond
OVERDUE_MS: Final = 1_000  # blocks asked for longer ago are asked of another peer as well
PATIENCE_MS: Final = 30_000  # without any block from anybody: BlocksUnavailable
_LOOK_MS: Final = 100  # between two looks at who is there

Ask = Callable[[str, list[bytes]], Awaitable[Mapping[bytes, bytes]]]
Peers = Callable[[], Collection[str]]

log = structlog.get_logger(__name__)


def retrieve(
    cids: Iterable[bytes], ask: Ask, peers: Peers, *, patience_ms: int = PATIENCE_MS
) -> AbstractAsyncContextManager[AsyncIterator[tuple[bytes, bytes]]]:
    """Every block of `cids` once, as (cid, data) in any order, verified.

    ask: `await ask(peer, cids)` gives the blocks that came within a few seconds, by a deadline of
        its own, so that a slow peer's blocks are not lost; a RemoteFault counts as none. It bounds
        the bytes of an answer, of which up to PEERS_QUERIED_MAX + 1 are held; while the caller does
        not take them, nobody is asked.
    peers: who can be asked at this moment; it is called again and again.
    Errors: `BlocksUnavailable` when nobody has brought a block for `patience_ms`; in an exception
        group, whatever `ask` raises that is no RemoteFault.
    """
    # The stubs of trio_typing, which others install, are older than this decorator.
    safe: Any = trio.as_safe_channel  # type: ignore[attr-defined]
    blocks: AbstractAsyncContextManager[AsyncIterator[tuple[bytes, bytes]]]
    blocks = safe(_retrieve)(_Wanted(cids), ask, peers, patience_ms)
    return blocks


async def _retrieve(
    wanted: "_Wanted", ask: Ask, peers: Peers, patience_ms: int
) -> AsyncIterator[tuple[bytes, bytes]]:
    send, receive = trio.open_memory_channel[dict[bytes, bytes]](0)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(_Download(wanted, ask, peers, send).run)
        while wanted.missing:
            with trio.move_on_after(patience_ms / 1_000) as scope:
                answer = await receive.receive()
            if scope.cancelled_caught:
                break
            wanted.missing -= answer.keys()
            for block in answer.items():
                yield block
        nursery.cancel_scope.cancel()
    if wanted.missing:
        raise BlocksUnavailable(len(wanted.missing), patience_ms)


class _Wanted:
    """Which blocks are still to come, and who should be asked for them next.

    missing: what the caller has not been given
    """

    def __init__(self, cids: Iterable[bytes]) -> None:
        unique = dict.fromkeys(cids)
        self.missing = set(unique)
        self._open = set(unique)  # nobody has brought them
        self._queue = deque(unique)  # to be asked for
        self._requested: dict[bytes, float] = {}  # since when, the longest ago first

    def take(self, count: int, now_s: float) -> list[bytes]:
        """At most `count` blocks to ask for now."""
        batch: list[bytes] = []
        while self._queue and len(batch) < count:
            cid = self._queue.popleft()
            if cid in self._open:
                batch.append(cid)
        if not batch:
            for cid, since_s in self._requested.items():
                if len(batch) == count or now_s - since_s < OVERDUE_MS / 1_000:
                    break
                batch.append(cid)
        for cid in batch:
            self._requested.pop(cid, None)
            self._requested[cid] = now_s
        return batch

    def came(self, cid: bytes) -> bool:
        """Take note that a block is here; False when it was before."""
        self._requested.pop(cid, None)
        is_new = cid in self._open
        self._open.discard(cid)
        return is_new

    def give_back(self, batch: Iterable[bytes]) -> None:
        """Ask again for what is still missing of `batch`, after everything else."""
        for cid in batch:
            if self._requested.pop(cid, None) is not None:
                self._queue.append(cid)


class _Peer:
    """What to expect of one peer."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.is_busy = False
        self.has_lied = False
        self.batch_blocks = BATCH_BLOCKS
        self.rests_until_s = -math.inf
        self._failures = 0

    def learn(
        self, requested: int, answer: Mapping[bytes, bytes], took_s: float, now_s: float
    ) -> None:
        """Fit the next batch to what came of `requested` blocks: at most twice as many, as long as
        the answers stay quick and small."""
        if not answer:
            rest_ms = min(REST_MS << min(self._failures, 16), REST_MS_MAX)
            self._failures += 1
            self.rests_until_s = now_s + rest_ms / 1_000
            self.batch_blocks = BATCH_BLOCKS
            return
        self._failures = 0
        size = sum(map(len, answer.values()))
        room = min(2.0, BATCH_MS / 1_000 / max(took_s, 1e-3), BATCH_BYTES / max(size, 1))
        self.batch_blocks = max(1, min(int(requested * room), BATCH_BLOCKS_MAX))


class _Download:
    """Keeps every peer busy that is of use."""

    def __init__(
        self,
        wanted: _Wanted,
        ask: Ask,
        peers: Peers,
        answers: trio.MemorySendChannel[dict[bytes, bytes]],
    ) -> None:
        self._wanted = wanted
        self._ask = ask
        self._names = peers
        self._answers = answers
        self._peers: dict[str, _Peer] = {}
        self._changed = trio.Event()

    async def run(self) -> None:
        """Hand out batches until cancelled."""
        async with trio.open_nursery() as nursery:
            while True:
                self._changed = trio.Event()
                now_s = trio.current_time()
                for peer in self._free(now_s):
                    batch = self._wanted.take(peer.batch_blocks, now_s)
                    if not batch:
                        break
                    peer.is_busy = True
                    nursery.start_soon(self._employ, peer, batch)
                with trio.move_on_after(_LOOK_MS / 1_000):
                    await self._changed.wait()

    def _free(self, now_s: float) -> list[_Peer]:
        """Whom to ask now, the fastest first."""
        self._peers = {name: self._peers.get(name) or _Peer(name) for name in self._names()}
        busy = sum(peer.is_busy for peer in self._peers.values())
        free = [
            peer
            for peer in self._peers.values()
            if not (peer.is_busy or peer.has_lied) and peer.rests_until_s <= now_s
        ]
        free.sort(key=lambda peer: -peer.batch_blocks)
        return free[: max(0, PEERS_QUERIED_MAX - busy)]

    async def _employ(self, peer: _Peer, batch: list[bytes]) -> None:
        """Ask a peer for one batch, and pass on what is right of it."""
        requested_s = trio.current_time()
        answer: Mapping[bytes, bytes] = {}
        with trio.move_on_after(ANSWER_MS_MAX / 1_000):
            try:
                answer = await self._ask(peer.name, batch)
            except RemoteFault as fault:
                log.info("blocks_refused", peer=peer.name, code=fault.code, reason=fault.sentence)
        answered_s = trio.current_time()
        right = {cid: data for cid, data in answer.items() if matches(cid, data)}
        if len(right) < len(answer) or not right.keys() <= set(batch):
            peer.has_lied = True
            log.warning("blocks_forged", peer=peer.name)
        fresh = {cid: data for cid, data in right.items() if self._wanted.came(cid)}
        self._wanted.give_back(batch)
        peer.learn(len(batch), right, answered_s - requested_s, answered_s)
        if fresh:
            await self._answers.send(fresh)
        peer.is_busy = False
        self._changed.set()
