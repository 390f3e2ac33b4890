"""A validator among very many leases. With `-s` it prints what each step costs the processor."""

from contextlib import contextmanager
from random import Random
from time import process_time
from types import SimpleNamespace

import pytest
import trio

from outcry.consensus import ValidatorSet
from outcry.features.leases.service import keeping
from outcry.features.leases.service.share import LeaseShare
from outcry.features.leases.types import FileToLease
from tests.exchange.lease_world import file
from tests.node.files.keeping_world import World
from tests.node.files.test_keeping import ask, cut, hold
from tests.node.files.test_share import MEMBERS, moved
from tests.sizes import sized

LEASES = sized(3_000, 100_000)
WAIT_S_MAX = 120


@contextmanager
def timed(what):
    begun = process_time()
    yield
    print(f"{what}: {1_000 * (process_time() - begun):.2f} ms")


async def settled(condition):
    with trio.fail_after(WAIT_S_MAX):
        while not condition():
            await trio.sleep(0.05)


@pytest.fixture
def world(tmp_path):
    """Five validators that do not run yet, and the leases."""
    world = World(tmp_path)
    for number in range(LEASES):
        world.leases.hold(world.exchange.exchange.accounts.fees, FileToLease(file(number), 9, b""))
    world.leases.give_keys(bytes(32))
    world.participation.sets = [ValidatorSet(1, MEMBERS[:5])]
    world.participation.election = None
    yield world
    for one in world.validators:
        one.index.close()


@pytest.mark.long
async def test_only_the_start_looks_at_all_leases(world, monkeypatch):
    one, told, drawn, includes = world.validators[0], world.participation, [], LeaseShare.includes
    share = LeaseShare(MEMBERS[0].consensus, 3)
    share.follow(told.sets)
    names = [(f"lease/{it.number}",) for it in world.leases.all() if share.includes(it, ())]
    with one.index.pins._writer.transaction() as connection:
        connection.executemany("INSERT INTO pins VALUES(NULL, ?, x'', 1, 9)", names)
    monkeypatch.setattr(LeaseShare, "includes", lambda *given: drawn.append(1) or includes(*given))
    monkeypatch.setattr(keeping, "LOOK_MS", 50)
    async with trio.open_nursery() as nursery:
        with timed(f"start with {len(names)} files of {LEASES}"):
            nursery.start_soon(one.run)
            await settled(lambda: len(drawn) >= LEASES)
        with timed("20 new leases"):
            for number in range(20):
                world.elsewhere |= cut(b"new %d" % number)[1]
                newest = hold(world, b"new %d" % number)
                names += [newest] * includes(share, newest, ())
            await settled(lambda: one.keeping.statistics().kept == len(names))
        with timed("an epoch whose powers move by up to 1%"):
            before, members = len(drawn), moved(MEMBERS[:5], Random(1), 0.01)
            told.election = SimpleNamespace(set=ValidatorSet(2, members))
            await settled(lambda: len(drawn) > before and not one.keeping._changed)
        nursery.cancel_scope.cancel()
    with timed("the challenges of an epoch"):
        ask(world)
    with timed("the leases of a CID"):
        assert list(world.leases.of_file(newest.cid)) == [newest]
    assert len(drawn) < 1.05 * LEASES
