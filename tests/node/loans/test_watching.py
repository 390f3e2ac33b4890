"""A validator's tasks on a real exchange, whose blocks the test makes."""

from contextlib import asynccontextmanager
from types import SimpleNamespace

import pytest
import trio
from trio.testing import wait_all_tasks_blocked

from outcry.features.loans.lib import discovery
from outcry.features.loans.lib.proving import Setup
from outcry.features.loans.lib.watcher import WatcherRecord
from outcry.features.loans.service.blocks import Blocks
from outcry.features.loans.service.proposing import Proposer
from outcry.features.loans.service.provers import Provers
from outcry.features.loans.service.reporting import report
from outcry.features.notes.service import progress
from outcry.node.execution.feed import BlockUpdate, Feed
from outcry.primitives import groth16
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.entries import Exposed, Round
from outcry.privacy.keys import KeysUnusable
from tests.exchange.loan_world import lent
from tests.exchange.perpetual_world import BTC, ETH

SETUP = Setup(development_keys(), "")


class Node:
    """The first validator, with an account whose envelopes wait for the next `block`."""

    def __init__(self, world, folder):
        self.world, self.validator, self.waiting = world, world.validators[0], []
        self.feed, self.address = Feed(), self.validator.address
        saved = progress.LogProgress(folder / "progress", WatcherRecord, world.exchange.network)
        self.proposer = Proposer(world.exchange, world.loans, self.validator.keeper, self, saved)

    def has_bond(self):
        return True

    async def announce(self, actions):
        self.waiting.append(self.world.envelope(self.validator, *actions))
        return self.waiting[-1]

    async def seal(self, action):
        return await self.announce([action])

    def is_over(self, sent):
        return sent not in self.waiting

    async def block(self, ms=1_000):
        sent, self.waiting = self.waiting, []
        result = self.world.tick(*sent, ms=ms)
        self.feed.publish(BlockUpdate(result.height, b"", 0, result, ()))
        await wait_all_tasks_blocked(0.01)

    async def until(self, condition, ms=1_000):
        with trio.fail_after(60):
            while not condition():
                await self.block(ms)


@asynccontextmanager
async def running(world, folder):
    node = Node(world, folder)
    blocks, proposer = Blocks(node.feed), node.proposer
    async with trio.open_nursery() as nursery:
        nursery.start_soon(blocks.run)
        nursery.start_soon(proposer.run, blocks, lambda: True)
        told = blocks, lambda: proposer.overdue, lambda: True
        nursery.start_soon(report, world.loans, node.validator.keeper, node, *told)
        await wait_all_tasks_blocked(0.01)
        yield node
        nursery.cancel_scope.cancel()


@pytest.fixture
def world():
    made = lent()
    for debt in 2_000, 2_000, 500:
        made.borrower(debt, ETH=1)
    made.set_price(240_000, ETH)
    return made


@pytest.mark.long
async def test_a_validator_liquidates_what_it_can_while_one_token_has_no_price(tmp_path):
    world = lent()
    for bitcoin in {}, {"BTC": 0.0001}, {"BTC": 0.005}, {"BTC": 0.007}:
        world.borrower(2_000, ETH=1, **bitcoin)
    world.lose_price(BTC)
    world.set_price(140_000, ETH)
    async with running(world, tmp_path) as node:
        node.proposer.provers = Provers(SETUP, SETUP.load())
        await node.until(lambda: world.entries(Round), ms=1)
        await node.until(lambda: not node.proposer.discovery.weak, ms=100)
    assert [len(held.positions) for held in world.entries(Round)] == [2, 1]
    assert [bool(one.position.debt) for one in world.people[1:]] == [False, False, False, True]


@pytest.mark.long
async def test_weak_positions_that_nobody_liquidates_for_ten_minutes_are_exposed(world, tmp_path):
    async with running(world, tmp_path) as node:
        began_ms = world.exchange.time_ms
        await node.until(lambda: world.entries(Exposed), ms=discovery.STEP_MS_MAX)
        await node.block()
        assert (node.proposer.late, node.waiting) == (2, [])
    assert world.entries(Exposed)[0].time_ms - began_ms >= discovery.EXPOSE_MS
    assert [one.wallet.positions()[0].is_exposed for one in world.people[1:]] == [True, True, False]


@pytest.mark.long
async def test_a_restarted_validator_liquidates_from_saved_progress(world, tmp_path, monkeypatch):
    monkeypatch.setattr(progress, "UNSAVED_ENTRIES_MIN", 1)
    async with running(world, tmp_path) as node:
        await node.until((tmp_path / "progress").exists, ms=1)
    world.people[-1].pledge(ETH=-0.25)
    world.validators[0].keeper.secret_of = lambda _: pytest.fail("an opening was read again")
    async with running(world, tmp_path) as node:
        node.proposer.provers = Provers(SETUP, SETUP.load())
        await node.until(lambda: world.entries(Round) and not node.proposer.discovery.weak, ms=1)
    assert node.proposer.watcher.record() == world.watcher(1).record()


@pytest.mark.long
async def test_a_restart_tries_unread_positions_again(world, tmp_path, monkeypatch):
    monkeypatch.setattr(progress, "UNSAVED_ENTRIES_MIN", 1)
    world.validators[0].keeper.secret_of = lambda _: None
    async with running(world, tmp_path) as node:
        await node.until(lambda: node.proposer.discovery.quote, ms=1)
        await node.block(ms=1)
    world.validators[0].restart()
    async with running(world, tmp_path) as node:
        await node.until(lambda: node.proposer.discovery.quote, ms=1)
    assert len(node.proposer.watcher.positions.by_nullifier) == 3


@pytest.mark.process
async def test_workers_prove_what_the_node_would(world):
    tasks, provers = world.proposal().tasks, Provers(SETUP, SimpleNamespace())
    async with trio.open_nursery() as nursery:
        nursery.start_soon(provers.run, 1)
        with trio.fail_after(60):
            while not provers.running:
                await trio.sleep(0.05)
        proofs = await provers.prove(tasks)
        nursery.cancel_scope.cancel()
    key = development_keys().liquidation
    assert [
        groth16.verify(key, one, task.claim) for one, task in zip(proofs, tasks, strict=True)
    ] == [True] * 2


def test_a_file_that_has_no_keys_is_named(tmp_path):
    with pytest.raises(KeysUnusable, match=r"missing\.keys"):
        Setup(development_keys(), str(tmp_path / "missing.keys")).load()
