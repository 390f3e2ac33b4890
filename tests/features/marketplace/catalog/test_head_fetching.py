"""Peers bring no more of a bundle than is needed, and missing bundles hold up no other."""

from contextlib import asynccontextmanager

import trio

from outcry.features.marketplace.service.fetching import BATCH_ITEMS_MAX, Head, HeadFetcher
from outcry.node.files.downloads import Downloads
from outcry.primitives.ipfs.unixfs import UNIXFS_V1
from tests.node.files.test_downloads import CONTENT, Peers, cut

DATA = b"{}\n" + CONTENT[:1_000_000]
ROOT, BLOCKS = cut(DATA)


@asynccontextmanager
async def fetching(peers):
    send, heads = trio.open_memory_channel(0)

    async def deliver(found):
        for head in found:
            fetcher.forget(head.cid)
            await send.send(head)

    fetcher = HeadFetcher(Downloads({}, peers), deliver)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(fetcher.run)
        yield fetcher, heads
        nursery.cancel_scope.cancel()


def asked(peers):
    return {cid for _, cids in peers.asked for cid in cids}


async def test_a_head_takes_two_blocks_and_one_batch_among_thousands_that_nobody_has():
    peers = Peers(empty={}, holder=BLOCKS)
    with trio.fail_after(60):
        async with fetching(peers) as (fetcher, heads):
            for number in range(2_000):
                fetcher.want(cut(b"%d" % number)[0], b"junk", is_held=True)
                if number == 1_000:
                    fetcher.want(ROOT, b"real", is_held=True)
            assert await heads.receive() == Head(ROOT, len(DATA), b"{}\n")
            assert len(asked(peers)) == BATCH_ITEMS_MAX + 1


async def test_the_pause_before_a_retry_doubles(mock_clock):
    peers = Peers(empty={})
    async with fetching(peers) as (fetcher, _):
        fetcher.want(ROOT, b"", is_held=True)
        for attempts, pause_s in enumerate([1, 2, 4], 1):
            while fetcher.failed < attempts:
                await trio.lowlevel.checkpoint()
            assert fetcher.missing[ROOT].due_s == trio.current_time() + pause_s
            assert len(peers.asked) == attempts
            mock_clock.jump(pause_s)


async def test_a_span_takes_only_its_own_blocks():
    peers, chunk = Peers(holder=BLOCKS), UNIXFS_V1.chunk_bytes
    download = await Downloads({}, peers).open(ROOT, range(2 * chunk - 1, 3 * chunk))
    assert b"".join([piece async for piece in download.pieces()]) == DATA[2 * chunk - 1 : 3 * chunk]
    assert len(asked(peers)) == 3
