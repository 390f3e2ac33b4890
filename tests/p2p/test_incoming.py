"""What one read brings goes to its streams, whatever its pieces are."""

import struct
from types import SimpleNamespace

import pytest
import trio
from libp2p.custom_types import TProtocol

from outcry.p2p import open_network, parse_address
from outcry.p2p._links import PROTOCOL
from outcry.p2p.frames import encode_frame
from outcry.p2p.transport.incoming import READS_AT_ONCE, Incoming

MESSAGES = [(1, bytes([number]) * (number * 37 % 900)) for number in range(100)]


def data_frames(number, data, size):
    """`data` as Yamux frames of `size` bytes on stream `number`."""
    for start in range(0, len(data), size):
        part = data[start : start + size]
        yield struct.pack("!BBHII", 0, 0, 0, number, len(part)) + part


def connection_with(data, packet):
    """As much of libp2p's connection as is read past it, without encryption."""
    parts = [data[start : start + packet] for start in range(0, len(data), packet)]
    wire = b"".join(len(part).to_bytes(2, "big") + part for part in parts)

    async def read():
        return wire

    tcp = SimpleNamespace(stream=SimpleNamespace(read=read))
    packets = SimpleNamespace(decrypt=bytes, read_writer=SimpleNamespace(read_write_closer=tcp))
    return SimpleNamespace(
        secured_conn=SimpleNamespace(conn=packets, _drain=lambda _size: b""),
        streams={2: SimpleNamespace(closed=False, recv_window=6_000)},
        stream_buffers={2: bytearray()},
        stream_events={2: trio.Event()},
    )


@pytest.mark.parametrize(("frame", "packet"), [(7, 60_000), (1_000, 1), (3_000, 4_000), (500, 511)])
@pytest.mark.exhaustive
async def test_frames_arrive_whatever_packets_they_come_in(
    make_config, stock_host, make_seed, collect, frame, packet
):
    async with (
        open_network(make_config(0, validators=2)) as network,
        stock_host(make_seed(1), [network.address]) as peer,
    ):
        protocol = TProtocol(make_config(0, validators=2).protocol(PROTOCOL))
        stream = await peer.new_stream(parse_address(network.address).peer, [protocol])
        sent = MESSAGES[:9] if packet == 1 else MESSAGES
        wire = b"".join(encode_frame([message]) for message in sent)
        muxed = stream.muxed_stream
        raw = b"".join(data_frames(muxed.stream_id, wire, frame))
        async with muxed.conn._write_lock:
            for start in range(0, len(raw), packet):
                await muxed.conn.secured_conn.write(raw[start : start + packet])
        assert await collect(network, len(sent)) == sent


async def test_a_flood_of_tiny_frames_pauses_as_often_as_one_of_large_ones():
    """Strangers pay for their reads there, and others have their turn."""
    flood = b"".join(data_frames(2, bytes(1_000), 1))
    ping = struct.pack("!BBHII", 0, 2, 1, 0, 7)
    muxed, paused = connection_with(flood + ping, packet=130), []

    async def pause(reads):
        paused.append(reads)

    Incoming(muxed, pytest.fail, pause, lambda: None)
    assert await muxed.secured_conn.read(12) == ping
    assert muxed.stream_buffers[2] == bytes(1_000)
    assert muxed.streams[2].recv_window == 5_000
    assert all(reads == READS_AT_ONCE for reads in paused)
    assert len(paused) == (1_001 + 101) // READS_AT_ONCE
