"""Blocks go from peer to peer over Bitswap, between our own nodes and with a real Kubo."""

from dataclasses import replace
from functools import partial

import pytest
import trio

from outcry.p2p import Limits, PeerUnreachable, open_network
from outcry.p2p._blocks import FOREIGN_BLOCK_BYTES_MAX, OWN_BLOCK_BYTES_MAX
from outcry.primitives.ipfs.cid import RAW, cid_of
from outcry.storage import Index

SMALL = {cid_of(data, RAW): data for data in (b"%d" % n * 9 for n in range(100))}
LARGE = {cid_of(data, RAW): data for data in (bytes([n]) * 262_144 for n in range(40))}


@pytest.fixture
def index(tmp_path):
    opened = Index.open(tmp_path / "index.db", bytes(32))
    yield opened
    opened.close()


def reader_of(blocks):
    async def read(cid):
        return blocks.get(cid)

    return read


async def test_a_peer_sends_the_blocks_that_it_has(open_mesh):
    async with open_mesh(2, validators=1) as (one, two):
        one.serve_blocks(reader_of(SMALL | LARGE))
        wanted = [*SMALL, cid_of(b"absent"), *LARGE]
        with trio.fail_after(60):
            found = await two.request_blocks(one.peer_id, wanted, deadline_ms=60_000)
        assert found == SMALL | LARGE
        served, fetched = one.statistics().blocks, two.statistics().blocks
        assert served.served == fetched.fetched == len(found)
        assert served.served_bytes == sum(map(len, found.values()))


async def test_both_serve_each_other_at_once(open_mesh):
    async with open_mesh(2, validators=2) as (one, two):
        one.serve_blocks(reader_of(SMALL))
        two.serve_blocks(reader_of(LARGE))
        found = {}

        async def fetch(network, peer, cids):
            found[peer] = await network.request_blocks(peer, cids, deadline_ms=15_000)

        async with trio.open_nursery() as nursery:
            nursery.start_soon(fetch, one, two.peer_id, list(LARGE))
            nursery.start_soon(fetch, two, one.peer_id, list(SMALL))
        assert found == {one.peer_id: SMALL, two.peer_id: LARGE}


@pytest.mark.long
async def test_large_blocks_go_only_to_our_own_nodes(make_config):
    """Members of another network are strangers, with whom plain Bitswap is all there is."""
    sizes = (FOREIGN_BLOCK_BYTES_MAX, FOREIGN_BLOCK_BYTES_MAX + 1, OWN_BLOCK_BYTES_MAX)
    blocks = {cid_of(data, RAW): data for data in map(bytes, sizes)}
    too_large = bytes(OWN_BLOCK_BYTES_MAX + 1)
    everything = blocks | {cid_of(too_large, RAW): too_large}
    async with (
        open_network(make_config(0, 1)) as network,
        open_network(make_config(5, 1)) as own,
        open_network(replace(make_config(6, 1), network=b"else" * 8)) as stranger,
    ):
        network.serve_blocks(reader_of(everything))
        found = []
        for asking in (own, stranger):
            await asking.connect(network.address)
            found.append(
                await asking.request_blocks(network.peer_id, list(everything), deadline_ms=30_000)
            )
        assert found == [blocks, dict([next(iter(blocks.items()))])]


async def test_a_peer_that_is_away_is_unreachable(make_config):
    async with open_network(make_config(0, 1)) as network:
        async with open_network(make_config(5, 1)) as other:
            await network.connect(other.address)
            assert await network.request_blocks(other.peer_id, [], deadline_ms=1_000) == {}
            assert await network.request_blocks(other.peer_id, list(SMALL), deadline_ms=9_000) == {}
        for peer_id in (other.peer_id, "somebody"):
            with pytest.raises(PeerUnreachable):
                await network.request_blocks(peer_id, list(SMALL), deadline_ms=9_000)


async def test_a_peer_that_leaves_in_the_middle_ends_the_request(open_mesh):
    asked = trio.Event()

    async def never(_cid):
        asked.set()
        await trio.sleep_forever()

    async with open_mesh(2, validators=1) as (one, two):
        one.serve_blocks(never)
        with trio.fail_after(60):
            async with trio.open_nursery() as nursery:
                nursery.start_soon(
                    partial(two.request_blocks, one.peer_id, list(SMALL), deadline_ms=60_000)
                )
                await asked.wait()
                await one.disconnect(two.peer_id)


@pytest.mark.long
async def test_thousands_of_blocks_can_be_asked_for_at_once(open_mesh):
    limits = Limits(block_bytes=1e9, block_bytes_per_peer=1e9)
    async with open_mesh(2, validators=1, limits=limits) as (one, two):
        one.serve_blocks(reader_of(SMALL))
        found = []

        async def ask(first):
            wanted = [cid_of(b"%d" % n) for n in range(first, first + 3_000)]
            found.append(
                await two.request_blocks(one.peer_id, [*wanted, *SMALL], deadline_ms=30_000)
            )

        with trio.fail_after(60):
            async with trio.open_nursery() as nursery:
                for first in (0, 1_500, 4_500):
                    nursery.start_soon(ask, first)
        assert found == [SMALL] * 3


async def test_who_gives_up_leaves_others_what_they_asked_for(open_mesh):
    waiting, go_on = trio.Event(), trio.Event()

    async def read(cid):
        waiting.set()
        await go_on.wait()
        return SMALL.get(cid)

    async with open_mesh(2, validators=1) as (one, two):
        one.serve_blocks(read)
        found = []

        async def ask(deadline_ms):
            found.append(
                await two.request_blocks(one.peer_id, list(SMALL), deadline_ms=deadline_ms)
            )

        async with trio.open_nursery() as nursery:
            nursery.start_soon(ask, 15_000)
            await waiting.wait()
            await ask(200)
            go_on.set()
        assert found == [{}, SMALL]
