"""File downloads for any client: from this node's store, and missing blocks from its peers.

    download = await downloads.open(cid)
    async for piece in download.pieces():            # `download.size` bytes together
        ...

Nothing of it is kept, so nobody fills this node's disk by asking. Memory holds a few blocks of each
file that is on its way.
"""

import random
from collections.abc import AsyncIterator, Callable, Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

import trio

from outcry.node.agreement.interface import PeerNetwork
from outcry.node.faults import NotFound
from outcry.node.files.deny_list import DenyList
from outcry.node.files.uploads import deadline_s
from outcry.primitives.faults import RemoteFault
from outcry.storage import Blockstore, BlocksUnavailable, FileReader, retrieve
from outcry.storage.ipfs.unixfs import WHOLE_FILE

READING_THREADS_MAX: Final = 4  # blocks read at once for downloads; other reads do not wait
PIECE_BYTES: Final = 65_536  # given at a time, or up to a block more
FETCHED_BYTES_MAX: Final = 10_000_000_000  # a larger file is not fetched from peers: NotFound
FETCHED_BLOCKS: Final = 8  # asked of peers at a time, and held,
FETCHED_BYTES: Final = 1_048_576  # if they have no more than this together
FETCHES_MAX: Final = 8  # at once; further ones wait for their turn
ANSWER_MS_MAX: Final = 4_000  # what a peer has not sent by then is asked for again
PATIENCE_MS: Final = 5_000  # without a block from anybody the file is not to be had
LOCATING_PEERS_MAX: Final = 8  # asked at once which blocks they have
VISITED_KEEPERS_MAX: Final = 6  # dialled for one file that no peer has
LOCATED_BYTES_MAX: Final = 262_144  # a larger block that they send is not held, but fetched again


@dataclass(frozen=True)
class DownloadsStatistics:
    """Files that clients read.

    opened     files that clients have begun to read, since start
    fetched    blocks of these files that came from peers, since start
    missed     times since start that no peer sent a block in time
    """

    opened: int
    fetched: int
    missed: int


class Downloads:
    """Opens files for download, and fetches from peers the blocks that this node lacks."""

    def __init__(
        self, blocks: Blockstore, network: PeerNetwork, deny_list: DenyList | None = None
    ) -> None:
        self.blocks = blocks
        self.deny_list = deny_list or DenyList()
        self.reading = trio.CapacityLimiter(READING_THREADS_MAX)
        self._fetching = trio.CapacityLimiter(FETCHES_MAX)
        self._network = network
        self._counts = {"opened": 0, "fetched": 0, "missed": 0}
        self.keepers_of: Callable[[bytes], Mapping[str, str]] = lambda _cid: {}
        """The peer ids of the nodes that keep a file, each with its registered address, if any."""

    async def open(self, cid: bytes, span: range = WHOLE_FILE) -> "Download":
        """The file that `cid` names, as far as its first bytes; see `FileReader` for `span`.

        Errors: `NotFound` when neither this node nor a peer has it, `FileInvalid`, `Denied`.
        """
        download = Download(self, cid, span)
        await download.begin()
        self._counts["opened"] += 1
        return download

    async def fetch(self, cids: list[bytes], first: str) -> tuple[dict[bytes, bytes], str]:
        """All these blocks, and who brought the last of them; `first` is asked before others.

        Errors: `BlocksUnavailable`.
        """
        holder = first

        async def ask(peer: str, wanted: list[bytes]) -> Mapping[bytes, bytes]:
            nonlocal holder
            found = await self._network.request_blocks(peer, wanted, deadline_ms=ANSWER_MS_MAX)
            if found:
                holder = peer
            return found

        def peers() -> list[str]:
            here = [peer.peer_id for peer in self._network.peers() if peer.connected]
            return sorted(here, key=lambda peer: peer != first)

        async with self._fetching:
            try:
                async with retrieve(cids, ask, peers, patience_ms=PATIENCE_MS) as blocks:
                    found = {cid: data async for cid, data in blocks}
            except BlocksUnavailable:
                self._counts["missed"] += 1
                raise
        self._counts["fetched"] += len(found)
        return found, holder

    def visit_keepers(self, cid: bytes) -> bool:
        """Begin to connect to further keepers of a file. Return whether there are any."""
        if not (keepers := self.keepers_of(cid)):
            return False
        connected = {peer.peer_id for peer in self._network.peers() if peer.connected}
        further = [peer for peer in keepers if peer not in connected][:VISITED_KEEPERS_MAX]
        for peer in further:
            self._network.visit(peer, keepers[peer])
        return bool(further)

    async def locate(self, cids: Collection[bytes]) -> tuple[dict[bytes, str], dict[bytes, bytes]]:
        """Ask each peer once for these blocks; who has which, and the bytes of the small ones.

        Unlike `fetch`, it does not wait for blocks that all peers say they lack.
        """
        holders: dict[bytes, str] = {}
        blocks: dict[bytes, bytes] = {}
        peers = [peer.peer_id for peer in self._network.peers() if peer.connected]
        random.shuffle(peers)  # so that silent ones are not always in the way

        async def ask() -> None:
            while peers and (wanted := [cid for cid in cids if cid not in holders]):
                with suppress(RemoteFault):
                    peer = peers.pop()
                    sent = await self._network.request_blocks(
                        peer, wanted, deadline_ms=ANSWER_MS_MAX
                    )
                    holders.update(dict.fromkeys(sent, peer))
                    blocks.update(one for one in sent.items() if len(one[1]) <= LOCATED_BYTES_MAX)
            if len(holders) == len(cids):
                nursery.cancel_scope.cancel()

        with trio.move_on_after(PATIENCE_MS / 1_000):
            async with trio.open_nursery() as nursery:
                for _ in range(LOCATING_PEERS_MAX):
                    nursery.start_soon(ask)
        return holders, blocks

    def statistics(self) -> DownloadsStatistics:
        return DownloadsStatistics(**self._counts)


class Download:
    """One file download in progress. Made by `Downloads.open`."""

    size = 0

    def __init__(self, source: Downloads, cid: bytes, span: range) -> None:
        self._source = source
        self._cid = cid
        self._reader = FileReader(cid, span)
        self._fetched: dict[bytes, bytes] = {}
        self._holder = ""
        self._first = b""
        self._waited_s = 0.0

    async def begin(self) -> None:
        """Read the first part of the file, and its size. Errors: those of `Downloads.open`."""
        self._first = await self._next()
        self.size = self._reader.size or 0

    async def pieces(self) -> AsyncIterator[bytes]:
        """The bytes of the file, in order. Errors: `NotFound`, `FileInvalid`, `Denied`."""
        while piece := await self.read():
            yield piece

    async def read(self) -> bytes:
        """The next of the `pieces`; empty at the end."""
        piece, self._first = self._first, b""
        return piece or await self._next()

    async def _next(self) -> bytes:
        """The bytes that follow; none at the end."""
        while self._reader.following(1):
            piece = await trio.to_thread.run_sync(self._read, limiter=self._source.reading)
            if piece:
                return piece
            if wanted := self._reader.following(FETCHED_BLOCKS, FETCHED_BYTES):
                await self._fetch(wanted)
        return b""

    def _read(self) -> bytes:
        """What follows, as far as it is at hand. Runs in a thread."""
        piece = bytearray()
        while len(piece) < PIECE_BYTES and (following := self._reader.following(1)):
            self._source.deny_list.check(following[0])
            data = self._fetched.get(following[0])
            if data is None:
                data = self._source.blocks.get(following[0])
            if data is None:
                break
            piece += self._reader.take(data)
        return bytes(piece)

    async def _fetch(self, wanted: list[bytes]) -> None:
        size = self._reader.size or 0
        if size > FETCHED_BYTES_MAX:
            raise NotFound(
                f"this node does not have the file, and its {size} bytes are more than it fetches "
                "from peers; ask a node that stores it, or use an IPFS tool"
            )
        if self._waited_s > deadline_s(size):
            raise NotFound(
                "this node does not have the file, and its peers send it too slowly; ask a node "
                "that stores it, or use an IPFS tool"
            )
        begun_s = trio.current_time()
        try:
            self._fetched, self._holder = await self._ask(wanted)
        except BlocksUnavailable:
            raise NotFound(
                "neither this node nor its peers have the whole file; ask the person who shared it"
            ) from None
        self._waited_s += trio.current_time() - begun_s

    async def _ask(self, wanted: list[bytes]) -> tuple[dict[bytes, bytes], str]:
        """Ask the peers, and then the file's keepers as well. Errors: `BlocksUnavailable`."""
        try:
            return await self._source.fetch(wanted, self._holder)
        except BlocksUnavailable:
            if not self._source.visit_keepers(self._cid):
                raise
        return await self._source.fetch(wanted, self._holder)
