"""Whoever checks the proofs of a block, the node comes to the same state."""

import threading

import psutil
import pytest
import trio
from msgspec.structs import replace

from outcry.features.notes.rules import Notes
from outcry.features.notes.service.proofs import PROOFS, TURN_ITEMS_MAX, Proofs
from outcry.features.notes.types.errors import ProofWrong
from outcry.node import worker_pool
from outcry.node.execution.executor import Execution
from outcry.node.execution.state import State
from outcry.primitives import groth16
from outcry.primitives.runtime.calls import framed
from outcry.primitives.runtime.children import module_command
from tests.children import children_running
from tests.exchange.pool_world import WRONG, PoolWorld
from tests.exchange.recovering import plant
from tests.node.pool_world import ASKED, BOND, FEE, open_pool_world
from tests.waiting import WAIT_S, until


def workers():
    return children_running(PROOFS.module)


async def bring_right_and_wrong(world, pairs=1):
    """Alice carries them by turns; she earns for the one and pays for the other."""
    before, spends = world.free(world.alice), []
    for _ in range(pairs):
        spends += [world.spend(by=world.alice), replace(world.spend(), proof=WRONG)]
    status = await world.node.envelope(await world.do(world.alice, *spends))
    assert status.rejections == [(place, ProofWrong.code) for place in range(1, 2 * pairs, 2)]
    assert world.free(world.alice) == before + pairs * (ASKED - FEE - BOND)


def replayed_root(node):
    """That of a node which executes the stored blocks again, without any verdict."""
    execution = Execution(State.first(node.genesis), node.genesis.domain())
    execution.replay(node.index)
    return execution.exchange.root


async def test_no_proof_is_checked_in_the_event_loop(tmp_path, monkeypatch):
    threads, verify = [], groth16.verify

    def noted(*arguments):
        threads.append(threading.current_thread())
        return verify(*arguments)

    monkeypatch.setattr(groth16, "verify", noted)
    async with open_pool_world(tmp_path) as world:
        await bring_right_and_wrong(world)
        await world.carry(world.spend())
        await world.block()
    assert len(threads) == 4
    assert threading.current_thread() not in threads


@pytest.mark.process
async def test_workers_start_with_the_first_proof_and_no_accident_changes_a_verdict(
    tmp_path, monkeypatch
):
    monkeypatch.setattr(worker_pool, "RESTART_PAUSE_S", 0)
    async with open_pool_world(tmp_path, workers=1) as world:
        numbers = world.node.pool.proofs.statistics
        assert workers() == []
        await bring_right_and_wrong(world)
        for accident in (psutil.Process.kill, psutil.Process.suspend):
            await until(lambda: numbers().workers)
            delegated = numbers().delegated
            with monkeypatch.context() as patch:  # a slow worker is not one that hangs
                patch.setattr(worker_pool, "ANSWER_S_MAX", WAIT_S)
                await bring_right_and_wrong(world, TURN_ITEMS_MAX // 2 + 1)
            assert numbers().delegated == delegated + TURN_ITEMS_MAX + 2
            (worker,) = workers()
            accident(worker)
            await bring_right_and_wrong(world)
            await until(lambda gone=worker: not gone.is_running())
        assert replayed_root(world.node) == world.node.exchange.root
    assert workers() == []


@pytest.mark.parametrize("last_words", [b"", framed("outcry/checks/0")])
async def test_a_worker_ends_quietly_if_its_node_is_gone_or_of_another_release(last_words):
    done = await trio.run_process(
        module_command(PROOFS.module), stdin=last_words, capture_stdout=True, capture_stderr=True
    )
    assert (done.returncode, done.stdout, done.stderr) == (0, b"", b"")


async def test_a_defect_in_the_forecast_is_left_to_the_block(monkeypatch):
    world = PoolWorld()
    world.fill()
    envelope = world.bob.envelope(world.spend())
    plant(monkeypatch, Notes, "check_unspent")
    assert await Proofs().of_block(world.exchange, [envelope], world.exchange.time_ms) == {}
