"""A node answers its own checks from an account without money, and nobody else's."""

# ruff: noqa: ARG001 - the clock works only as an argument

import dataclasses
from contextlib import asynccontextmanager
from types import SimpleNamespace

import pytest
import trio
from msgspec.structs import replace
from structlog.testing import capture_logs

from outcry.exchange import admit
from outcry.features.staking.service.attesting import Attesting, CheckStatistics
from outcry.features.staking.types.actions import Join
from outcry.node.faults import NotReady, ReceiptMissing
from outcry.node.keys import create_keys
from tests.exchange.staking.elected_world import EPOCH_MS, STAKE, ElectedWorld
from tests.exchange.world import DOMAIN, NETWORK


class AttesterNode:
    """Executes each envelope in a block of its own. A freeloader has registered its account."""

    role, rotation, groups, network = "validator", None, None, NETWORK
    genesis = SimpleNamespace(domain=lambda: DOMAIN)
    is_behind = is_refusing = False

    def __init__(self):
        self.world = world = ElectedWorld()
        self.exchange, self.keys, self.sent = world.exchange, create_keys(), 0
        self.freeloader, self.operator = world.owners(2)
        evm, consensus = self.keys.evm_address(), self.keys.signing().public
        world.do(self.freeloader, Join(replace(world.keys(), evm=evm), STAKE))
        world.do(self.operator, Join(replace(world.keys(), evm=evm, consensus=consensus), STAKE))
        world.begin()
        world.open_checks()

    async def submit(self, wires):
        self.sent += 1
        if self.is_refusing:
            return [NotReady("it is busy")]
        admitted = admit(wires[0], DOMAIN)
        self.exchange.check(admitted, self.exchange.height + 1)
        self.world.run(admitted)
        return [ReceiptMissing()]


@asynccontextmanager
async def attesting(node):
    async with trio.open_nursery() as nursery:
        service = Attesting(node)
        nursery.start_soon(service.run)
        await trio.sleep(60)
        yield service
        await trio.sleep(120)
        nursery.cancel_scope.cancel()


async def test_a_node_answers_only_its_own_check_and_logs_no_answer(autojump_clock):
    node = AttesterNode()
    with capture_logs() as logs:
        async with attesting(node) as service:
            assert list(node.world.checks.open) == [node.freeloader]
    assert (service.statistics(), node.sent) == (CheckStatistics(1, 0), 2)
    assert all(entry.keys() <= {"event", "epoch", "log_level"} for entry in logs)


@pytest.mark.parametrize(("trouble", "attempts"), [("is_behind", 0), ("is_refusing", 5)])
async def test_the_answer_follows_once_the_node_can_send(trouble, attempts, autojump_clock):
    node = AttesterNode()
    setattr(node, trouble, True)
    async with attesting(node) as service:
        assert node.sent == attempts
        setattr(node, trouble, False)
    assert service.statistics() == CheckStatistics(1, 0)


async def test_a_check_is_counted_as_missed_once_after_its_deadline(autojump_clock):
    node = AttesterNode()
    node.is_refusing = True
    async with attesting(node) as service:
        node.world.run(ms=EPOCH_MS // 4 + 1)
    assert service.statistics() == CheckStatistics(0, 1)


async def test_a_node_that_has_not_executed_the_block_sends_nothing(autojump_clock):
    node = AttesterNode()
    node.world.checks.answers.clear()
    async with attesting(node) as service:
        assert (service.statistics(), node.sent) == (CheckStatistics(0, 1), 0)


async def test_an_attester_that_has_registered_its_next_keys_still_answers(autojump_clock):
    node = AttesterNode()
    node.rotation = SimpleNamespace(next_consensus=node.keys.signing().public)
    node.keys = dataclasses.replace(node.keys, consensus=bytes(32))
    async with attesting(node) as service:
        assert service.statistics() == CheckStatistics(1, 0)
