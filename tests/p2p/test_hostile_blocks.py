"""What peers can do with Bitswap costs them, and the others are served all the same."""

import secrets
from contextlib import suppress

import pytest
import trio
from libp2p.custom_types import TProtocol
from libp2p.exceptions import BaseLibp2pError

from outcry.p2p import Limits, _blocks, _ledger, open_network
from outcry.p2p._bitswap import BITSWAP, MESSAGE_FIELDS_MAX, Message, Want, encode
from outcry.primitives.ipfs import protobuf, varint
from outcry.primitives.ipfs.cid import RAW, cid_of
from tests.p2p.dialling import id_of
from tests.waiting import until

PROTOCOL = TProtocol(BITSWAP)
BLOCKS = {cid_of(data, RAW): data for data in (b"%d" % n * 99 for n in range(50))}


async def read(cid):
    return BLOCKS.get(cid)


def answering(host, network, frames):
    """Make a stock host answer wants with `frames`, on a stream of its own."""

    async def answer(stream):
        with suppress(BaseLibp2pError):  # as when the test is over
            await stream.read(1)
            back = await host.new_stream(id_of(network), [PROTOCOL])
            for frame in frames:
                await back.write(frame)
        await trio.sleep_forever()

    host.set_stream_handler(PROTOCOL, answer)


async def assert_serving(network, make_config):
    """A peer that follows the rules gets its blocks."""
    async with open_network(make_config(7, 1)) as other:
        await other.connect(network.address)
        found = await other.request_blocks(network.peer_id, list(BLOCKS), deadline_ms=15_000)
        assert found == BLOCKS


def block(data):
    return encode(Message(blocks=[(b"\x01\x55\x12\x20", data)]))


@pytest.mark.usefixtures("no_stalls")
async def test_other_bytes_than_those_that_were_wanted_are_not_taken(
    make_config, stock_host, make_seed
):
    async with (
        open_network(make_config(0, 1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        right = next(iter(BLOCKS.items()))
        answering(peer, network, [block(b"forged"), block(right[1]), block(b"forged again")])
        found = await network.request_blocks(str(peer.get_id()), list(BLOCKS), deadline_ms=1_000)
        assert found == dict([right])
        assert network.statistics().blocks.unwanted == 2


async def test_blocks_without_end_end_the_request(make_config, stock_host, make_seed, monkeypatch):
    monkeypatch.setattr(_blocks, "ANSWERED_BYTES_MAX", 3_000_000)

    def endless():
        while True:
            yield block(secrets.token_bytes(1_000_000))

    async with (
        open_network(make_config(0, 1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        answering(peer, network, endless())
        with trio.fail_after(60):
            peer_id = str(peer.get_id())
            assert await network.request_blocks(peer_id, list(BLOCKS), deadline_ms=600_000) == {}
        assert network.statistics().refused == {"E539": 1}


async def test_a_silent_peer_costs_the_deadline(make_config, stock_host, make_seed):
    async with (
        open_network(make_config(0, 1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        answering(peer, network, [])
        with trio.fail_after(20):
            peer_id = str(peer.get_id())
            assert await network.request_blocks(peer_id, list(BLOCKS), deadline_ms=300) == {}


@pytest.mark.parametrize(
    ("frame", "code"),
    [
        (b"\xff" * 9, "E501"),
        (varint.encode(_blocks.WANTS_BYTES_MAX + 1), "E501"),
        (b"\x05hello", "E538"),
        (varint.encode(64) + secrets.token_bytes(64), "E538"),
        (encode(Message(wants=[Want(b"")])), "E538"),
        (encode(Message(wants=[Want(bytes(129))])), "E538"),
        (varint.encode(40_000) + protobuf.write_number(9, 1) * 20_000, "E538"),
        (encode(Message(wants=[Want(b"%032d" % number) for number in range(1_025)])), "E538"),
        (block(b"nobody asked for this"), "E539"),
    ],
    ids=["length", "size", "text", "noise", "no name", "long name", "fields", "wants", "unwanted"],
)
@pytest.mark.exhaustive
async def test_a_frame_against_the_rules_ends_its_stream(
    make_config, stock_host, make_seed, frame, code
):
    assert MESSAGE_FIELDS_MAX < 20_000
    async with open_network(make_config(0, 1)) as network:
        network.serve_blocks(read)
        async with stock_host(make_seed(9), [network.address]) as peer:
            stream = await peer.new_stream(id_of(network), [PROTOCOL])
            await stream.write(frame)
            await until(lambda: network.statistics().refused == {code: 1})
        await assert_serving(network, make_config)
        assert network.statistics().contained == 0


async def test_thousands_of_wants_wait_unread(make_config, stock_host, make_seed):
    """The peer's list stays short, and another peer does not wait behind it."""
    reads = 0

    async def slow(cid):
        nonlocal reads
        reads += 1
        await trio.sleep(0 if cid in BLOCKS else 0.01)
        return BLOCKS.get(cid)

    async with open_network(make_config(0, 1)) as network:
        network.serve_blocks(slow)
        async with stock_host(make_seed(9), [network.address]) as peer:
            answering(peer, network, [])
            stream = await peer.new_stream(id_of(network), [PROTOCOL])

            async def want():
                for start in range(0, 100_000, 500):
                    wants = [Want(cid_of(b"%d" % number)) for number in range(start, start + 500)]
                    await stream.write(encode(Message(wants=wants)))

            async with trio.open_nursery() as nursery:
                nursery.start_soon(want)
                await until(lambda: reads > 10)
                ledger = network._blocks._ledgers[str(peer.get_id())]
                assert 0 < len(ledger.wants) < _ledger.WANTS_WAITING_MAX + 500
                await assert_serving(network, make_config)
                assert 0 < len(ledger.wants) < _ledger.WANTS_WAITING_MAX + 500
                nursery.cancel_scope.cancel()


@pytest.mark.long
async def test_a_peer_gets_no_more_a_second_than_the_limits_say(open_mesh):
    limits = Limits(block_bytes_per_peer=400_000.0)
    large = {cid_of(data, RAW): data for data in (bytes([n]) * 100_000 for n in range(12))}

    async def read_large(cid):
        return large.get(cid)

    async with open_mesh(2, validators=1, limits=limits) as (one, two):
        one.serve_blocks(read_large)
        started_s = trio.current_time()
        found = await two.request_blocks(one.peer_id, list(large), deadline_ms=15_000)
        assert found == large
        assert trio.current_time() - started_s > 1.5  # three seconds' worth, one of them at once


@pytest.mark.long
async def test_a_reader_that_fails_is_contained(open_mesh):
    async def failing(_cid):
        raise ZeroDivisionError

    async with open_mesh(2, validators=1) as (one, two):
        one.serve_blocks(failing)
        assert await two.request_blocks(one.peer_id, list(BLOCKS), deadline_ms=2_000) == {}
        assert one.statistics().contained == 1
        one.serve_blocks(read)
        assert await two.request_blocks(one.peer_id, list(BLOCKS), deadline_ms=15_000) == BLOCKS


async def test_what_is_wanted_while_an_answer_ends_is_answered_too(
    make_config, stock_host, make_seed, monkeypatch
):
    """The other end never closes the stream with the answers, so that it takes a while to end."""
    monkeypatch.setattr(_blocks, "LINGER_MS", 50)
    first, second = list(BLOCKS)[:2]
    async with open_network(make_config(0, 1)) as network:
        network.serve_blocks(read)
        async with stock_host(make_seed(9), [network.address]) as peer:
            answering(peer, network, [])
            stream = await peer.new_stream(id_of(network), [PROTOCOL])
            await stream.write(encode(Message(wants=[Want(first)])))
            await until(lambda: network.statistics().blocks.served == 1)
            (ledger,) = network._blocks._ledgers.values()
            await until(lambda: not ledger.is_served)
            await stream.write(encode(Message(wants=[Want(second)])))
            await until(lambda: network.statistics().blocks.served == 2)


async def test_many_large_frames_at_once_are_refused(make_config, stock_host, make_seed):
    async with (
        open_network(make_config(0, 1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        for _ in range(_ledger.FRAMES_ARRIVING_MAX + 1):
            stream = await peer.new_stream(id_of(network), [PROTOCOL])
            await stream.write(varint.encode(_blocks.WANTS_BYTES_MAX) + bytes(9))
        await until(lambda: network.statistics().refused == {"E501": 1})
