"""Blocks come from several peers, and none of them can spoil it. Time is virtual."""
# ruff: noqa: ARG001  # the clock acts by being there

import pytest
import trio

from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import RAW, cid_of
from outcry.storage import BlocksUnavailable, retrieve
from outcry.storage.ipfs.retrieval import BATCH_BLOCKS, PEERS_QUERIED_MAX

BLOCKS = {cid_of(data, RAW): data for data in (bytes([n % 256, n // 256]) * 50 for n in range(900))}


class Swarm:
    """Peers by name, each a coroutine function of the blocks it is asked for."""

    def __init__(self, **peers):
        self.peers = peers
        self.asked = {name: [] for name in peers}

    async def ask(self, peer, cids):
        self.asked.setdefault(peer, []).append(len(cids))
        return await self.peers[peer](cids)

    async def take_all(self, cids=BLOCKS, **options):
        """What comes, as a list, so that a block that comes twice is seen."""
        async with retrieve(cids, self.ask, lambda: list(self.peers), **options) as blocks:
            return [block async for block in blocks]


def honest(ms_per_block=1.0, having=BLOCKS):
    async def answer(cids):
        await trio.sleep(len(cids) * ms_per_block / 1_000)
        return {cid: having[cid] for cid in cids if cid in having}

    return answer


async def silent(_cids):
    await trio.sleep_forever()


async def forging(cids):
    return dict.fromkeys(cids, b"something else")


async def refusing(_cids):
    raise RemoteFault("not today")


async def empty(_cids):
    return {}


async def talkative(cids):
    """Right blocks that nobody asked for come with the others."""
    return {cid: BLOCKS[cid] for cid in cids} | {cid_of(b"advertisement"): b"advertisement"}


async def test_every_block_comes_once_from_several_peers(autojump_clock):
    swarm = Swarm(a=honest(), b=honest(), c=honest())
    assert sorted(await swarm.take_all()) == sorted(BLOCKS.items())
    assert all(swarm.asked.values())
    assert swarm.asked["a"][0] == BATCH_BLOCKS


async def test_nothing_is_asked_where_nothing_is_wanted(autojump_clock):
    swarm = Swarm(a=honest())
    assert await swarm.take_all([]) == []
    assert swarm.asked["a"] == []


async def test_a_block_that_is_named_twice_comes_once(autojump_clock):
    cid = next(iter(BLOCKS))
    assert await Swarm(a=honest()).take_all([cid, cid]) == [(cid, BLOCKS[cid])]


async def test_a_slower_peer_is_asked_for_less(autojump_clock):
    swarm = Swarm(fast=honest(1), slow=honest(50))
    await swarm.take_all()
    assert sum(swarm.asked["slow"]) < sum(swarm.asked["fast"]) / 5
    assert max(swarm.asked["slow"][1:], default=0) < BATCH_BLOCKS


@pytest.mark.parametrize("bad", [silent, forging, refusing, empty, talkative])
async def test_one_bad_peer_costs_seconds_and_not_the_job(autojump_clock, bad):
    swarm = Swarm(bad=bad, good=honest())
    started_s = trio.current_time()
    assert sorted(await swarm.take_all()) == sorted(BLOCKS.items())
    assert trio.current_time() - started_s < 5


@pytest.mark.parametrize("forger", [forging, talkative])
async def test_who_sends_other_bytes_is_asked_once(autojump_clock, forger):
    swarm = Swarm(forger=forger, good=honest())
    await swarm.take_all()
    assert len(swarm.asked["forger"]) == 1


async def test_peers_that_each_have_a_part_bring_the_whole(autojump_clock):
    items = list(BLOCKS.items())
    parts = {f"p{n}": honest(having=dict(items[n::3])) for n in range(3)}
    assert sorted(await Swarm(**parts).take_all()) == sorted(items)


async def test_a_peer_that_comes_later_is_asked(autojump_clock):
    swarm = Swarm()

    async def join():
        await trio.sleep(20)
        swarm.peers["late"] = honest()

    async with trio.open_nursery() as nursery:
        nursery.start_soon(join)
        assert len(await swarm.take_all()) == len(BLOCKS)


@pytest.mark.parametrize("bad", [silent, forging, refusing, empty])
async def test_what_nobody_brings_is_given_up_after_a_while(autojump_clock, bad):
    started_s = trio.current_time()
    with pytest.raises(BlocksUnavailable) as caught:
        await Swarm(bad=bad).take_all(patience_ms=12_000)
    assert caught.value.missing == len(BLOCKS)
    assert trio.current_time() - started_s == pytest.approx(12)


async def test_a_missing_block_does_not_keep_the_others_back(autojump_clock):
    came = []

    async def take():
        wanted = [cid_of(b"absent"), *BLOCKS]
        async with retrieve(wanted, Swarm(a=honest()).ask, lambda: ["a"]) as blocks:
            async for block in blocks:
                came.append(block)

    with pytest.raises(BlocksUnavailable) as caught:
        await take()
    assert caught.value.missing == 1
    assert sorted(came) == sorted(BLOCKS.items())


async def test_nobody_is_asked_for_more_while_the_caller_takes_nothing(autojump_clock):
    swarm = Swarm(**{f"p{n}": honest() for n in range(2 * PEERS_QUERIED_MAX)})
    async with retrieve(BLOCKS, swarm.ask, lambda: list(swarm.peers)) as blocks:
        await anext(blocks)
        await trio.sleep(60)
        assert sum(len(sizes) for sizes in swarm.asked.values()) <= PEERS_QUERIED_MAX + 1


async def test_a_failure_of_this_process_ends_the_retrieval(autojump_clock):
    async def broken(_cids):
        raise ZeroDivisionError

    with pytest.raises(BaseExceptionGroup) as caught:
        await Swarm(a=broken, b=honest()).take_all()
    assert caught.value.split(ZeroDivisionError)[1] is None


async def test_a_slow_line_is_used_as_far_as_it_goes(autojump_clock):
    """The only peer brings two blocks a second; its answers end after four."""

    async def slow(cids):
        await trio.sleep(min(4, len(cids) / 2))
        return {cid: BLOCKS[cid] for cid in cids[:8]}

    cids = list(BLOCKS)[:100]
    started_s = trio.current_time()
    assert len(await Swarm(slow=slow).take_all(cids, patience_ms=10_000)) == len(cids)
    assert trio.current_time() - started_s < 60
