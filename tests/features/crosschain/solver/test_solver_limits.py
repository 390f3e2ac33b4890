"""A solver against copies and floods of requests, a node that hides locks, and forks."""

from types import SimpleNamespace
from unittest.mock import AsyncMock, Mock, patch

import pytest
from msgspec.structs import replace

from outcry.client import Wallet
from outcry.client.faults import RefusedByNode
from outcry.features.crosschain.client import watch
from outcry.features.crosschain.client.viewer import CrosschainViewer
from outcry.features.crosschain.types.actions import SetSolverBond
from tests.features.crosschain.trader.scene import hiding, lie

pytestmark = pytest.mark.long


@pytest.fixture
def base(solana):
    """Here the scene is on Solana, where an address needs a proof."""
    return solana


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


async def test_a_solver_that_has_bonded_all_its_stake_token_stops_quoting(scene, solver, trader):
    running = await scene.start()
    bond = 3_000 * 10**solver.stake_token.decimals
    await solver.confirm(await solver.batch([SetSolverBond(bond)]))
    assert await scene.answer(trader.wallet) == "stock"
    assert (await running.publish()).quotes == []
    assert "deposit some XOM" in scene.said("error")[0].text
