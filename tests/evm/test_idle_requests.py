"""Idle programs stay within a provider's free plan, and still notice when there is work."""

# ruff: noqa: F811

from contextlib import AsyncExitStack, closing
from types import SimpleNamespace

import pytest
import trio
from msgspec.structs import replace
from trio.testing import MockClock

from outcry.devnet.outside.chain import DevChain
from outcry.evm.polling import IDLE_POLL_S
from outcry.features.crosschain.client.solver import Solver
from outcry.features.crosschain.client.solver.solver import QUOTE_INTERVAL_S
from outcry.features.proven.service.duties.operation import LOGS_S_MAX, StateOperation
from outcry.features.proven.service.duties.service import ProvenDuties
from outcry.features.states.operator import operator as operating
from outcry.node.config import EvmSection, load_config
from outcry.node.keys import load_keys
from outcry.settlement import Chain
from outcry.settlement.evm import local_chain
from outcry.testing._validator import open_validator
from tests.endpoint_limits import ORDINARY
from tests.evm.idling import BLOCK_S, REQUESTS_PER_DAY_MAX, Simulation
from tests.features.crosschain.conftest import base, node, shared_base, solver  # noqa: F401
from tests.features.crosschain.solver.scene import Scene
from tests.features.proven.conftest import proven_template  # noqa: F401
from tests.features.proven.nodes import proven_copy
from tests.features.states.conftest import world, world_template  # noqa: F401
from tests.features.states.operator.rig import TERMS
from tests.features.states.world import USD, Party
from tests.providers import provider
from tests.sizes import sized
from tests.waiting import until

pytestmark = [pytest.mark.long, pytest.mark.endpoint(empty_block_s=None)]  # the simulation mines


@pytest.fixture
def clock():
    return MockClock(rate=1)


@pytest.fixture
def stopped(proven_template, tmp_path, is_proven):
    """A validator that has run once."""
    with proven_copy(proven_template, tmp_path, is_resolved=is_proven) as first:
        return first


@pytest.mark.parametrize("is_proven", sized([True], [False, True]))
async def test_an_idle_validator_sends_few_requests(stopped, is_proven, clock, monkeypatch):
    layout = stopped.layout
    config = load_config(layout.node("v0") / "config.toml")
    keys = load_keys(config.path(config.node.keystore), layout.passphrase.read_text())
    simulated_time = SimpleNamespace(monotonic=clock.current_time)
    monkeypatch.setattr("outcry.settlement.inbox.time", simulated_time)
    simulation = Simulation(clock, monkeypatch)
    simulation.wait_for(Chain, "_run")
    simulation.wait_for(StateOperation, "_step")
    with local_chain(layout.evm) as url, provider(url, simulation.endpoint) as counted:
        config = replace(config, evm=EvmSection([counted]))
        with DevChain(url) as chain:
            for _ in range(ORDINARY.finality_blocks):
                chain.rpc("evm_mine")
        async with open_validator(config, keys, stopped.time_ms) as validator:
            duties = validator.node.services[ProvenDuties]
            await until(lambda: validator.node.gas_account and validator.node.gas_account.seen)
            await until(lambda: not is_proven or getattr(duties.statistics(), "reverts", None) == 0)
            await simulation.run(url, BLOCK_S)
            assert 7_000 < await simulation.requests_per_day(url, LOGS_S_MAX) < REQUESTS_PER_DAY_MAX
            assert bool(simulation.endpoint.asked["eth_getLogs"]) == is_proven


async def test_an_idle_solver_sends_few_requests_until_a_trader_asks(
    node, base, solver, clock, tmp_path, monkeypatch
):
    simulation = Simulation(clock, monkeypatch, rate=1)
    for task in "publish", "_resume", "check_sweeps":
        simulation.wait_for(Solver, task)
    monkeypatch.setattr(Solver, "_listen", lambda *_: trio.Event().wait())  # it takes real time
    async with AsyncExitStack() as stack, trio.open_nursery() as nursery:
        scene, url = Scene(node, base, solver, tmp_path, stack), base.settings.endpoints[0]
        counted = stack.enter_context(provider(url, simulation.endpoint))
        scene.listed = replace(base.settings, endpoints=(url, counted))
        nursery.start_soon((await scene.start(pairs=())).run)
        await simulation.run(url, BLOCK_S)
        assert 0 < await simulation.requests_per_day(url, 120) < REQUESTS_PER_DAY_MAX
        assert await scene.answer(node.wallet(USD=1), turn_ms=1_000) == "terms"
        simulation.endpoint.asked.clear()
        await simulation.run(url, 2 * int(QUOTE_INTERVAL_S))
        assert simulation.endpoint.asked["eth_getBalance"] >= 2 * len(scene.solver.pairs)
        nursery.cancel_scope.cancel()


async def test_an_idle_state_operator_sends_few_requests_until_somebody_deposits(
    world, clock, tmp_path, monkeypatch
):
    monkeypatch.setattr(operating, "DEVELOPMENT_CHAINS", ())
    simulation = Simulation(clock, monkeypatch)
    simulation.wait_for(operating, "in_thread")
    settings = operating.OperatorSettings(tmp_path, block_s=60, confirmations=3)
    no_provers = SimpleNamespace(statistics=lambda: SimpleNamespace(workers=0))
    with (
        provider(world.url, simulation.endpoint) as counted,
        closing((own := Party(counted, world.deployment, 0)).chain),
        operating.StateOperator(own.state, own.wallet, TERMS, settings, print) as operator,
    ):
        await operator.start()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(operator.run, no_provers)
            await simulation.run(world.url, BLOCK_S)
            assert 0 < await simulation.requests_per_day(world.url, 240) < REQUESTS_PER_DAY_MAX
            world.open(world.alice, USD, 70)
            await simulation.run(world.url, int(IDLE_POLL_S) + 1)
            assert operator.history.accounts_of(world.alice.address) == [1]
            world.open(world.bob)
            await simulation.run(world.url, 1)
            assert operator.history.accounts_of(world.bob.address) == [2]
            nursery.cancel_scope.cancel()
