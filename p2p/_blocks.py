"""Blocks by their CID, exchanged with any peer that speaks Bitswap, Kubo among them.

Wants travel on a stream of the requester; blocks, and the word that one is absent, on a stream that
the other end opens, as Bitswap has it. Between Outcry nodes the same messages go under a name of
the network's own, and blocks may be larger than other software takes.

This is not py-libp2p's client: that one keeps every block that any peer sends, and answers on the
stream of the requester, where Kubo and Helia expect nothing. Nodes do not use its DHT either:
strangers could fill its store, and make the node dial any address.

Nothing that was not asked for is kept, and what a peer wants waits in a bounded list: while that is
full, the peer's stream is not read.
"""

from collections import OrderedDict
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from hashlib import sha256
from typing import Final

import structlog
import trio
from libp2p.abc import INetStream
from libp2p.custom_types import TProtocol
from libp2p.host.basic_host import BasicHost

from outcry.p2p import faults
from outcry.p2p._bitswap import BITSWAP, Message, Want, decode, encode, prefix_of
from outcry.p2p._budget import Budget
from outcry.p2p._ledger import ANSWERED_BYTES_MAX, BlockRequest, Ledger
from outcry.p2p._pace import Pace
from outcry.p2p.limits import Limits
from outcry.p2p.logs import warn
from outcry.p2p.peers import PEERS_MAX, Peer, PeerTable
from outcry.p2p.statistics import BlockStatistics
from outcry.p2p.transport.dialler import Dialler
from outcry.p2p.transport.streams import (
    STREAM_ERRORS,
    CreditReader,
    finish,
    open_stream,
    reset,
    send_all,
)
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import read_cid

FOREIGN_BLOCK_BYTES_MAX: Final = 2_097_152  # other software takes no larger ones: absent to it
OWN_BLOCK_BYTES_MAX: Final = 12_582_912  # the largest batch fits; larger: absent
WANTS_PER_FRAME: Final = 1_024  # more: refused; Kubo sends some hundreds
WANTS_BYTES_MAX: Final = 262_144  # a frame of a peer that was asked for nothing; larger: refused
STREAMS_MAX: Final = 32  # for blocks, of one peer, at once; more: refused
PACKED_BYTES: Final = 65_536  # small blocks go together until a frame has so many
WHETHER_BYTES_MAX: Final = 1_024  # who asks whether such a small block is here gets it at once
ANSWER_COST_BYTES: Final = 16_384  # what an answer counts against the rates, however short
READ_SHARE: Final = 16  # and if no more is sent than that a block is here, this part of it: it was
#                         read and hashed for that
LATE_MS_MAX: Final = 30_000  # after a request its blocks may still come; then they are unwanted
FRAME_MS_MAX: Final = 30_000  # a frame that takes longer: refused
IDLE_MS_MAX: Final = 600_000  # a stream without a frame for so long is closed
LINGER_MS: Final = 1_000  # an answering stream waits for further wants
WINDOW_BYTES: Final = 4_194_304  # credit of a stream that brings blocks

_FRAME_ROOM_BYTES: Final = 2 * PACKED_BYTES  # of a frame, beside its largest block
_LENGTH_BYTES_MAX: Final = 4

Read = Callable[[bytes], Awaitable[bytes | None]]

log = structlog.get_logger(__name__)


class Blocks:
    """A node's Bitswap service, which serves blocks and asks for them."""

    def __init__(
        self,
        host: BasicHost,
        peers: PeerTable,
        dialler: Dialler,
        budget: Budget,
        limits: Limits,
        own: str,
    ) -> None:
        self._host = host
        self._peers = peers
        self._dialler = dialler
        self._budget = budget
        self._limits = limits
        self._own = TProtocol(own)
        self._ledgers: OrderedDict[str, Ledger] = OrderedDict()
        self._writing = Pace(limits.block_bytes)
        self._nursery: trio.Nursery | None = None
        self._read: Read | None = None
        self.contained = 0
        self._served = self._served_bytes = self._fetched = self._fetched_bytes = 0
        self._unwanted = 0
        for protocol in (self._own, TProtocol(BITSWAP)):
            host.set_stream_handler(protocol, self._receive)

    def start(self, nursery: trio.Nursery) -> None:
        """Answer in tasks of `nursery` from now on."""
        self._nursery = nursery

    def end(self) -> None:
        """Start no more tasks."""
        self._nursery = None

    def serve(self, read: Read) -> None:
        """Serve what `read` finds."""
        self._read = read

    def _ledger_of(self, peer: Peer) -> Ledger:
        ledger = self._ledgers.get(peer.text)
        if ledger is None:
            if len(self._ledgers) >= PEERS_MAX:
                self._ledgers.popitem(last=False)
            ledger = self._ledgers[peer.text] = Ledger(peer, self._limits)
        self._ledgers.move_to_end(peer.text)
        return ledger

    # Asking

    async def request(
        self, peer_text: str, cids: Sequence[bytes], deadline_ms: int
    ) -> dict[bytes, bytes]:
        """Those of `cids` that the peer sent before the deadline, verified.

        Errors: `PeerUnreachable`.
        """
        peer = self._peers.get(peer_text)
        if peer is None:
            raise faults.PeerUnreachable(peer_text, "it was never seen")
        ledger, request = self._ledger_of(peer), BlockRequest(cids)
        ledger.unwanted_bytes = 0
        ledger.requests.add(request)
        peer.streams_due = max(peer.streams_due, len(cids))  # Kubo opens one for every block
        try:
            with trio.move_on_after(deadline_ms / 1_000):
                await self._dialler.connect(peer)
                await self._ask(ledger, request)
        except (faults.PeerFault, *STREAM_ERRORS) as error:
            peer.failed(error)
            if not request.blocks:
                raise faults.PeerUnreachable(
                    peer_text, f"{type(error).__name__}: {error}"
                ) from error
        finally:
            ledger.requests.discard(request)
            ledger.late_until_s = trio.current_time() + LATE_MS_MAX / 1_000
        return request.blocks

    async def _ask(self, ledger: Ledger, request: BlockRequest) -> None:
        """Say what is wanted, wait, and take back what did not come."""
        stream = await open_stream(self._host, ledger.peer.id, self._own, TProtocol(BITSWAP))
        try:
            await _say(stream, [Want(cid, say_if_not=True) for cid in request.missing])
            async with trio.open_nursery() as nursery:
                nursery.start_soon(self._watch, stream, ledger, request)
                await request.done.wait()
                nursery.cancel_scope.cancel()
        finally:
            others = {cid for each in ledger.requests - {request} for cid in each.missing}
            cancelled = [cid for cid in request.missing if cid not in others]
            with suppress(faults.PeerFault, *STREAM_ERRORS):
                await _say(stream, [Want(cid, cancel=True) for cid in cancelled])
            await reset(stream)

    async def _watch(self, stream: INetStream, ledger: Ledger, request: BlockRequest) -> None:
        """End a request with its stream. Some peers answer on it, which is as good."""
        try:
            await self._read_frames(stream, ledger)
        except (RemoteFault, *STREAM_ERRORS) as error:
            ledger.peer.failed(error)
        request.done.set()

    # Hearing

    async def _receive(self, stream: INetStream) -> None:
        """Take what a peer says on one stream.

        From: any peer.
        Checks: streams at once, sizes, rates; blocks must have been asked for.
        Effects: wants are answered by a task of their own; blocks go to who asked for them.
        Errors: `StreamsExceeded`, `FrameTooLarge`, `BitswapMalformed`, `BlocksUnwanted`,
            `RequestTimeout`; each ends what is asked of the peer.
        """
        ledger = self._ledger_of(self._peers.of(stream.muxed_conn.peer_id))
        ledger.streams += 1
        try:
            if ledger.streams > STREAMS_MAX:
                raise faults.StreamsExceeded(STREAMS_MAX, "for blocks at once")
            await self._read_frames(stream, ledger)
        except RemoteFault:
            for request in ledger.requests:
                request.done.set()
            raise
        finally:
            ledger.streams -= 1
        await stream.close()

    async def _read_frames(self, stream: INetStream, ledger: Ledger) -> None:
        """Handle every frame of a stream until it ends, or is idle."""
        reader = (
            CreditReader(stream, WINDOW_BYTES) if ledger.expects_blocks else CreditReader(stream)
        )
        buffer = bytearray()
        is_own = stream.get_protocol() == self._own
        while True:
            with trio.move_on_after(IDLE_MS_MAX / 1_000) as scope:
                if not buffer:
                    buffer += await reader.receive_some()
            if scope.cancelled_caught or not buffer:
                return
            with trio.move_on_after(FRAME_MS_MAX / 1_000) as scope:
                size = await _read_length(reader, buffer)
                limit = OWN_BLOCK_BYTES_MAX if is_own else FOREIGN_BLOCK_BYTES_MAX
                limit = limit + _FRAME_ROOM_BYTES if ledger.expects_blocks else WANTS_BYTES_MAX
                with self._budget.hold(ledger.peer, scope.cancel, size):
                    message = decode(await ledger.receive(reader, size, buffer, limit))
            if scope.cancelled_caught:
                raise faults.RequestTimeout(FRAME_MS_MAX)
            await self._handle(ledger, message, stream)

    async def _handle(self, ledger: Ledger, message: Message, stream: INetStream) -> None:
        if len(message.wants) > WANTS_PER_FRAME:
            raise faults.BitswapMalformed(f"{len(message.wants)} wants at once")
        for _, data in message.blocks:
            self._take(ledger, data)
        for cid in message.absent:
            for request in ledger.requests:
                request.is_absent(cid)
        if message.wants:
            ledger.note(message.wants)
            if ledger.wants and not ledger.is_served and self._nursery is not None:
                ledger.is_served = True
                self._nursery.start_soon(self._serve, ledger, stream.get_protocol())
            await ledger.wait_for_room()
        await ledger.reading.spend(message.fields)

    def _take(self, ledger: Ledger, data: bytes) -> None:
        """Hand a block to who asked for it. Errors: `BlocksUnwanted`."""
        if ledger.expects_blocks:
            digest = sha256(data).digest()
            if sum(request.came(digest, data) for request in ledger.requests):
                self._fetched += 1
                self._fetched_bytes += len(data)
                ledger.peer.received(len(data))
                return
        self._unwanted += 1
        ledger.unwanted_bytes += len(data)
        if not ledger.expects_blocks or ledger.unwanted_bytes > ANSWERED_BYTES_MAX:
            raise faults.BlocksUnwanted

    # Answering

    async def _serve(self, ledger: Ledger, protocol: TProtocol) -> None:
        """Send a peer what it wants, until it has wanted nothing for a while."""
        peer, stream = ledger.peer, None
        try:
            stream = await open_stream(self._host, peer.id, protocol)
            await self._answer(stream, ledger, protocol)
        except (RemoteFault, *STREAM_ERRORS) as error:
            peer.failed(error)
            ledger.forget_wants()
        except Exception as error:  # noqa: BLE001  # guard: of what a peer wants
            self.contained += 1
            ledger.forget_wants()
            warn(log, "blocks_not_served", peer=peer.text, exc_info=error)
        finally:
            ledger.is_served = False  # what it wants from now on is another task's
            if stream is not None:
                await finish(stream, CreditReader(stream))

    async def _answer(self, stream: INetStream, ledger: Ledger, protocol: TProtocol) -> None:
        limit = OWN_BLOCK_BYTES_MAX if protocol == self._own else FOREIGN_BLOCK_BYTES_MAX
        while True:
            with trio.move_on_after(LINGER_MS / 1_000):
                await ledger.wanted.wait()
            if not ledger.wants:
                return
            message, cost = await self._next_answers(ledger, limit)
            size = sum(len(data) for _, data in message.blocks)
            self._served += len(message.blocks)
            self._served_bytes += size
            ledger.peer.sent(size, len(message.blocks))
            with trio.CancelScope() as scope, self._budget.hold(ledger.peer, scope.cancel, size):
                await ledger.writing.spend(cost)
                await self._writing.spend(cost)
                await send_all(stream, encode(message))
            if scope.cancelled_caught:
                raise faults.StreamBroken("the memory for its blocks was needed for other peers")

    async def _next_answers(self, ledger: Ledger, block_bytes_max: int) -> tuple[Message, int]:
        """The answers that go into the next frame, one large block or several small ones, and what
        they count against the rates."""
        message, size = Message(), 0
        while ledger.wants and size < PACKED_BYTES:
            want = ledger.next_want()
            data = await self._find(want.cid)
            if data is None or len(data) > block_bytes_max:
                size += ANSWER_COST_BYTES
                if want.say_if_not:
                    message.absent.append(want.cid)
            elif want.only_whether and len(data) > WHETHER_BYTES_MAX:
                size += max(len(data) // READ_SHARE, ANSWER_COST_BYTES)
                message.present.append(want.cid)
            else:
                size += max(len(data), ANSWER_COST_BYTES)
                message.blocks.append((prefix_of(want.cid), data))
        return message, size

    async def _find(self, written: bytes) -> bytes | None:
        try:
            cid = read_cid(written)
        except ValueError:
            return None
        return None if self._read is None else await self._read(cid)

    def statistics(self) -> BlockStatistics:
        """Blocks that went through so far."""
        return BlockStatistics(
            served=self._served,
            served_bytes=self._served_bytes,
            fetched=self._fetched,
            fetched_bytes=self._fetched_bytes,
            unwanted=self._unwanted,
        )


async def _say(stream: INetStream, wants: list[Want]) -> None:
    """Write a wantlist; one that is cut off could not be taken back."""
    with trio.CancelScope(shield=True):
        for start in range(0, len(wants), WANTS_PER_FRAME):
            await send_all(stream, encode(Message(wants=wants[start : start + WANTS_PER_FRAME])))


async def _read_length(reader: CreditReader, buffer: bytearray) -> int:
    size = 0
    for index in range(_LENGTH_BYTES_MAX):
        (byte,) = await reader.receive_exactly(1, buffer)
        size |= (byte & 0x7F) << 7 * index
        if byte < 0x80:
            return size
    raise faults.FrameTooLarge(size, OWN_BLOCK_BYTES_MAX)
