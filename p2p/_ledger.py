"""The Bitswap ledger: the blocks that one peer and this node want from each other."""

from collections import OrderedDict
from collections.abc import Sequence
from typing import Final

import trio

from outcry.p2p._bitswap import Want
from outcry.p2p._pace import Pace
from outcry.p2p.faults import FrameTooLarge
from outcry.p2p.limits import Limits
from outcry.p2p.peers import Peer
from outcry.p2p.transport.streams import CreditReader

WANTS_WAITING_MAX: Final = 1_024  # of one peer; more stay unread
FIELDS_PER_SECOND: Final = 32_768.0  # of one peer's messages, a want has six; more stay unread
FRAMES_ARRIVING_MAX: Final = 8  # of the largest size, of one peer, at once; more: refused
ANSWERED_BYTES_MAX: Final = 33_554_432  # a request ends when so many came; the rest is cancelled


class BlockRequest:
    """Blocks asked of one peer, until all came or are known to be absent."""

    def __init__(self, cids: Sequence[bytes]) -> None:
        self.blocks: dict[bytes, bytes] = {}
        self.done = trio.Event()
        self._room = ANSWERED_BYTES_MAX
        self._missing: dict[bytes, list[bytes]] = {}  # by digest: the bytes have no other name
        for cid in dict.fromkeys(cids):
            self._missing.setdefault(cid[-32:], []).append(cid)
        self._check()

    @property
    def missing(self) -> list[bytes]:
        """The CIDs without an answer."""
        return [cid for cids in self._missing.values() for cid in cids]

    def came(self, digest: bytes, data: bytes) -> bool:
        """Take a block; False when it is not wanted here."""
        cids = self._missing.pop(digest, [])
        self.blocks.update(dict.fromkeys(cids, data))
        self._room -= len(data) if cids else 0
        self._check()
        return bool(cids)

    def is_absent(self, cid: bytes) -> None:
        """The peer does not have a block."""
        cids = self._missing.get(cid[-32:], [])
        if cid in cids:
            cids.remove(cid)
        if not cids:
            self._missing.pop(cid[-32:], None)
        self._check()

    def _check(self) -> None:
        if not self._missing or self._room <= 0:
            self.done.set()


class Ledger:
    """The Bitswap wantlists between one peer and this node, in both directions."""

    def __init__(self, peer: Peer, limits: Limits) -> None:
        self.peer = peer
        self.streams = 0
        self.requests: set[BlockRequest] = set()
        self.unwanted_bytes = 0  # since the last request
        self.late_until_s = 0.0
        self.wants: OrderedDict[bytes, Want] = OrderedDict()
        self.wanted = trio.Event()  # something is
        self.taken = trio.Event()  # a want was, since somebody waited for it
        self.is_served = False
        self.arriving_bytes = 0  # of frames that have begun
        self.reading = Pace(FIELDS_PER_SECOND)
        self.writing = Pace(limits.block_bytes_per_peer)

    @property
    def expects_blocks(self) -> bool:
        """Whether the peer was asked for blocks not long ago."""
        return bool(self.requests) or trio.current_time() < self.late_until_s

    async def receive(
        self, reader: CreditReader, size: int, buffer: bytearray, size_max: int
    ) -> bytes:
        """The frame of `size` bytes that begins. Errors: `FrameTooLarge`, those of `reader`."""
        limit = min(size_max, FRAMES_ARRIVING_MAX * size_max - self.arriving_bytes)
        if size > limit:
            raise FrameTooLarge(size, max(0, limit))
        self.arriving_bytes += size
        try:
            return await reader.receive_exactly(size, buffer)
        finally:
            self.arriving_bytes -= size

    def note(self, wants: Sequence[Want]) -> None:
        """Put wants on the list, and take cancelled ones off."""
        for want in wants:
            if want.cancel:
                self.wants.pop(want.cid, None)
            else:
                self.wants[want.cid] = want
        if self.wants:
            self.wanted.set()

    def next_want(self) -> Want:
        """Take the want that waits for longest."""
        _, want = self.wants.popitem(last=False)
        if not self.wants:
            self.wanted = trio.Event()
        self.taken.set()
        return want

    def forget_wants(self) -> None:
        """The peer cannot be answered."""
        self.wants.clear()
        self.wanted = trio.Event()
        self.taken.set()

    async def wait_for_room(self) -> None:
        """Return when the list takes more."""
        while len(self.wants) >= WANTS_WAITING_MAX:
            if self.taken.is_set():
                self.taken = trio.Event()
            await self.taken.wait()
