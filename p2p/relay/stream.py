"""The streams of the relay protocol, and the copying of bytes between them.

    request  = length u8, CircuitRequest
    response = one byte that accepts it; a refusal resets the stream

All further bytes belong to the two validators, who begin with a Noise handshake.
"""

from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Annotated, Final

import trio
from libp2p.abc import INetStream
from msgspec import Meta

from outcry.p2p.discovery.records import PeerId
from outcry.p2p.faults import StreamBroken
from outcry.p2p.transport import streams
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault

PROTOCOL: Final = "relay/1"
HOPS_MAX: Final = 2  # relays in one circuit: the sentry of each end
IDLE_MS_MAX: Final = 90_000  # a circuit that moves nothing in one direction for so long is closed
ACCEPTED: Final = b"\x01"

CIRCUIT_ERRORS: Final = (RemoteFault, trio.TooSlowError, *streams.STREAM_ERRORS)


class CircuitRequest(codec.Record, frozen=True):
    """Asks for a circuit from `source` to `target` over at most `hops` more relays.

    A probe only asks whether the receiver has a route to the target.
    """

    source: PeerId
    target: PeerId
    hops: Annotated[int, Meta(ge=0, le=HOPS_MAX)]
    is_probe: bool


class RelayStream(trio.abc.Stream):
    """A libp2p stream of the relay protocol, with the interface of a trio stream."""

    def __init__(self, stream: INetStream) -> None:
        self._stream = stream
        self._reader = streams.CreditReader(stream)
        self._buffer = bytearray()

    async def request(self, request: CircuitRequest) -> None:
        """Send a request, and wait until it is accepted. Errors: any of CIRCUIT_ERRORS."""
        data = codec.encode(request)
        await self.send_all(bytes([len(data)]) + data)
        if await self._reader.receive_exactly(1, self._buffer) != ACCEPTED:
            raise StreamBroken("the relay did not accept the circuit")

    async def receive_request(self) -> CircuitRequest:
        """Read the request with which the stream begins. Errors: any of CIRCUIT_ERRORS."""
        (size,) = await self._reader.receive_exactly(1, self._buffer)
        data = await self._reader.receive_exactly(size, self._buffer)
        return codec.decode(CircuitRequest, data, bytes_max=size)

    async def receive_some(self, max_bytes: int | None = None) -> bytes:
        if not self._buffer:
            self._buffer += await self._reader.receive_some()
        return streams.take(self._buffer, max_bytes or streams.PACKET_BYTES_MAX)

    async def send_all(self, data: bytes | bytearray | memoryview) -> None:
        """Write without a deadline: a stalled circuit must not cost the connection to the relay."""
        await streams.write(self._stream, bytes(data))

    async def wait_send_all_might_not_block(self) -> None:
        await trio.lowlevel.checkpoint()

    async def aclose(self) -> None:
        await streams.reset(self._stream)


async def _unthrottled(_source: trio.abc.Stream, _size: int) -> None:
    await trio.lowlevel.checkpoint()


async def splice(
    one: trio.abc.Stream,
    other: trio.abc.Stream,
    throttle: Callable[[trio.abc.Stream, int], Awaitable[None]] = _unthrottled,
) -> None:
    """Copy bytes both ways until either stream ends, then close both.

    Nothing is queued: a side that does not read holds up the other. `throttle` is awaited with the
    source and the size of each chunk.
    """

    async def copy(source: trio.abc.Stream, sink: trio.abc.Stream) -> None:
        with suppress(*CIRCUIT_ERRORS), trio.move_on_after(IDLE_MS_MAX / 1_000) as idle:
            while data := await source.receive_some(streams.PACKET_BYTES_MAX):
                await sink.send_all(data)
                await throttle(source, len(data))
                idle.deadline = trio.current_time() + IDLE_MS_MAX / 1_000
        nursery.cancel_scope.cancel()

    async with one, other, trio.open_nursery() as nursery:
        nursery.start_soon(copy, one, other)
        nursery.start_soon(copy, other, one)
