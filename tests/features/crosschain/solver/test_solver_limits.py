"""A solver against copies and floods of requests, a node that hides locks, and forks."""

import math
from types import SimpleNamespace
from unittest.mock import AsyncMock, Mock, patch

import pytest
from msgspec.structs import replace

from outcry.client import Wallet
from outcry.client.background import beside
from outcry.client.faults import RefusedByNode
from outcry.features.crosschain.client import watch
from outcry.features.crosschain.client.solver.solver import REQUESTS_PER_S
from outcry.features.crosschain.client.viewer import CrosschainViewer
from outcry.features.crosschain.types.actions import SetSolverBond
from outcry.primitives.rates import BURST_S, RateTable
from tests.features.crosschain.solver.scene import USD, finish
from tests.features.crosschain.trader.scene import hiding, lie
from tests.waiting import until

pytestmark = pytest.mark.long


@pytest.fixture
def base(solana):
    """Here the scene is on Solana, where an address needs a proof."""
    return solana


async def served(solver, requests):
    """Those of the requests that the solver begins to answer, if they come at one instant."""
    nursery, take = Mock(), RateTable.take
    with (
        patch.object(CrosschainViewer, "requests", AsyncMock(return_value=(requests, 0))),
        patch.object(solver._rates, "take", lambda key, _: take(solver._rates, key, 0)),
    ):
        await solver._listen(nursery)
    return [call.args[1] for call in nursery.start_soon.call_args_list]


async def test_copies_and_new_traders_do_not_use_up_a_returning_traders_rate(scene, trader):
    solver, burst = await scene.start(), int(REQUESTS_PER_S * BURST_S)
    solver.ledger.is_returning = trader.address.__eq__
    first, second = scene.request(trader.wallet), scene.request(trader.wallet)
    copies = [replace(first, address_proof=bytes([number])) for number in range(burst)]
    new = [scene.request(Wallet.create()) for _ in range(burst + 1)]
    assert await served(solver, [first, *copies, *new, second]) == [first, *new[:-1], second]


async def test_accounts_that_deposit_from_one_address_share_its_limit(scene, trader):
    solver, source = await scene.start(trader_swaps_max=1), scene.open(trader.wallet)
    scene.fund(trader.wallet)
    assert await scene.answer(trader.wallet, "deposit") == "opened"
    other = scene.request(Wallet.create(), "deposit", address=source.address)
    proof = source.prove_address(other.request.terms.lock_id(trader.network))
    assert await solver.answer(replace(other, address_proof=proof)) == "limit"


async def test_new_traders_can_bind_only_half_of_the_bond(scene, trader):
    solver = await scene.start()
    own = await trader.crosschain.solvers(scene.account.address)
    half = replace(own, solvers=[replace(one, bound=one.bond // 2) for one in own.solvers])
    with patch.object(CrosschainViewer, "solvers", AsyncMock(return_value=half)):
        assert await scene.answer(trader.wallet) == "limit"
        solver.ledger.is_returning = trader.address.__eq__
        assert await scene.answer(trader.wallet) == "opened"


async def test_a_swap_is_refused_once_its_gas_costs_more_than_it_brings(scene, trader):
    solver = await scene.start(prices={"SOL": 100})
    for price, answer in (150, "price"), (105, "opened"):
        solver.settings.prices["SOL"] = price
        assert await scene.answer(trader.wallet, amount=10) == answer


async def test_a_solver_whose_clock_is_ahead_opens_no_lock(scene, trader, monkeypatch):
    await scene.start()
    monkeypatch.setattr(watch, "machine_ms", lambda: scene.node.time_ms + 300_000)
    assert await scene.answer(trader.wallet) == "chain"
    assert "clock" in scene.said("error")[0].text


async def test_a_trader_who_moves_the_money_away_holds_no_stock_for_free(scene):
    solver = await scene.start()
    with patch.object(solver._checks, "_check_funds"), pytest.raises(RefusedByNode):
        await scene.answer(scene.node.wallet(USD=1), amount=400)
    assert (solver.ledger.open_swaps(), solver.ledger.totals().abandoned) == ({}, 1)


async def test_a_restarted_solver_does_not_forget_a_lock_that_its_node_hides(scene, trader):
    await scene.start()
    scene.fund(trader.wallet)
    depositor, _ = await scene.begin(trader, "deposit")
    scene.node.advance(200, step=200)
    solver, nursery = await scene.start(), Mock()
    lie(SimpleNamespace(client=scene.account, node=scene.node), hiding)
    await solver._resume(nursery)
    nursery.start_soon.assert_called_once_with(solver._carry, depositor.terms)
    assert len(solver.ledger.open_swaps()) == len(solver.journal.entries()) == 1


async def test_a_sweep_that_a_fork_has_undone_is_repeated(scene, trader, monkeypatch):
    solver, chain = await scene.start(), scene.chain
    scene.fund(trader.wallet)
    depositor, own = await scene.begin(trader, "deposit")
    assert [await depositor.step(), await own.step()] == ["pay", "confirm"]
    chain.finality_s = math.inf
    await finish(depositor, own)
    chain.ledger.drop_unfinalized()
    monkeypatch.setattr(watch, "machine_ms", lambda: scene.node.time_ms + 600_000)
    async with beside(solver.run):
        await until(lambda: chain.balance(solver.pairs[0].chain.address, scene.usdc) == 600 * USD)


async def test_a_solver_that_has_bonded_all_its_stake_token_stops_quoting(scene, solver, trader):
    running = await scene.start()
    bond = 3_000 * 10**solver.stake_token.decimals
    await solver.confirm(await solver.batch([SetSolverBond(bond)]))
    assert await scene.answer(trader.wallet) == "stock"
    assert (await running.publish()).quotes == []
    assert "deposit some XOM" in scene.said("error")[0].text
