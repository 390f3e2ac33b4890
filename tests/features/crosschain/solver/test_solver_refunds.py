"""A solver keeps no lock that it has not paid for, and nobody pays for one that may be void."""

import pytest

from outcry.client.faults import RefusedByNode
from outcry.features.crosschain.client import watch
from outcry.features.crosschain.client.faults import LockUnbacked
from outcry.features.crosschain.lib.policy import Payment, SwapMove
from outcry.features.crosschain.types.errors import LocksSuspended
from outcry.node.node import Node
from tests.features.crosschain.solver.scene import USD, finish

pytestmark = pytest.mark.long
TURN_S = 120


@pytest.fixture
def node(outcry_node, monkeypatch):
    monkeypatch.setattr(watch, "machine_ms", lambda: outcry_node.time_ms)
    return outcry_node


@pytest.mark.parametrize("is_sent", [False, True])
async def test_an_absent_traders_lock_is_taken_only_if_it_was_paid_for(scene, trader, is_sent):
    await scene.start(turn_ms=TURN_S * 1_000)
    own, solvers = await scene.begin(trader)

    async def store_only(_to, _amount, _signed, keep):
        keep(b"a payment that a kill keeps from being sent")

    if not is_sent:
        solvers._chain.pay = store_only
    assert await solvers.step() is SwapMove.PAY
    scene.node.advance(7 * TURN_S + 10, step=60)
    solver = await scene.start(turn_ms=TURN_S * 1_000)
    await finish(solver.runner(own.terms))
    await solver.settle()
    free = (await trader.account(trader.address)).free(own.terms.token)
    outcome = free // USD, len(scene.said("completed")), len(scene.said("refunded"))
    assert outcome == ((900, 1, 0) if is_sent else (1_000, 0, 1))


async def test_a_slow_look_at_the_joint_address_leads_to_no_late_take(scene, trader, monkeypatch):
    await scene.start(turn_ms=TURN_S * 1_000)
    own, solvers = await scene.begin(trader)
    assert await solvers.step() is SwapMove.PAY
    scene.node.advance(7 * TURN_S + 10, step=60)

    async def answer_after_the_turn(_address, _asset):
        scene.node.advance(TURN_S, step=60)
        return int(own.terms.payment)

    monkeypatch.setattr(solvers._chain, "highest_balance", answer_after_the_turn)
    assert await solvers.step() is SwapMove.WAIT


async def test_a_payment_that_was_once_final_is_never_refunded(scene, trader, monkeypatch):
    solver = await scene.start(turn_ms=TURN_S * 1_000)
    own, solvers = await scene.begin(trader)
    while solvers._payment is not Payment.FINAL:
        await solvers.step()
    scene.node.advance(7 * TURN_S + 10, step=60)

    async def answer_from_an_old_block(_address, _asset):
        return 0

    monkeypatch.setattr(solvers._chain, "highest_balance", answer_from_an_old_block)
    assert await solver.runner(own.terms).step() is SwapMove.TAKE


async def test_no_swap_begins_or_is_paid_for_while_settlement_fails(scene, trader, monkeypatch):
    solver = await scene.start()
    scene.fund(trader.wallet)
    depositor, _ = await scene.begin(trader, "deposit")
    _, paying_solver = await scene.begin(trader)
    monkeypatch.setattr(Node, "settlement_trouble", "the vault refuses rollup block 7; wait")
    for payer in depositor, paying_solver:
        assert await payer.step() is SwapMove.RETURN
    assert await scene.answer(trader.wallet) == "chain"
    with pytest.raises(RefusedByNode) as refused:
        await trader.crosschain.relay(scene.request(trader.wallet))
    assert refused.value.code == LocksSuspended.code
    assert (await solver.publish()).quotes == []
    with pytest.raises(LockUnbacked, match="refuses rollup block 7"):
        await trader.crosschain.using([scene.listed]).withdraw("USD", 50, scene.listed.name)
