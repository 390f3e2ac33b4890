"""Swaps with hidden locks, wrong clocks, undone sweeps, frozen receivers and pauses."""

import json
import math

import pytest
from msgspec.structs import replace

from outcry.client.faults import NodeMisbehaved, RefusedByNode
from outcry.exchange.pauses import PauseRecord, PausesRecord
from outcry.exchange.types.pauses import Pause
from outcry.features.crosschain.client import faults, watch
from outcry.features.crosschain.client.chains.solana_faults import TokenAccountUnusable
from tests.features.crosschain.failures.mishaps import freeze
from tests.features.crosschain.trader.scene import ONE, TURN_S, hiding, lie, moves, showing
from tests.waiting import until

pytestmark = pytest.mark.long


async def taken_withdrawal(user, maker, **fields):
    terms = user.begin("withdrawal", maker, **fields)
    await maker.open(user.request(terms))
    payer = maker.runner(terms)
    assert await moves(payer, user.runner(terms), payer) == "pay confirm take"
    return terms


@pytest.mark.parametrize("proof", ["of a neighbour", "from before"])
async def test_the_only_node_cannot_end_a_withdrawal_by_hiding_its_lock(user, maker, node, proof):
    runner, kept = user.runner(user.begin("withdrawal", maker)), {}

    async def replaying(path, ask):
        answer = await hiding(path, ask)
        return kept.setdefault(path, answer) if "absence" in path else answer

    lie(user, replaying)
    if proof == "from before":
        assert await user.swaps.proven_absence(runner.swap.id)
    await maker.open(user.request(runner.terms))
    node.advance(400, step=400)
    with pytest.raises(NodeMisbehaved):
        await runner.step()
    assert len(await user.swaps.pending()) == 1


async def test_a_state_without_a_time_does_not_make_terms_last_for_days(user, maker):
    async def tomorrow(path, ask):
        body = json.loads(await ask())
        later = {"time_ms": body["time_ms"] + 10**8} if path == "/v1/status" else {}
        return json.dumps(body | later).encode()

    async def before_any_solver(_):
        return None

    await maker.publish()
    lie(user, tomorrow)
    user.client.proven_counter = before_any_solver
    with pytest.raises(NodeMisbehaved):
        await user.swaps.deposit("USDC", 100, "solana", on_progress=lambda _: pytest.fail("begun"))


async def test_a_false_share_of_a_forgotten_lock_is_ignored(user, maker, node):
    terms = await taken_withdrawal(user, maker)
    await user.runner(terms).step()
    node.advance(7_200, step=3_600)
    true = await user.lock(terms)
    lie(user, showing(replace(true, share=bytes(32)), true))
    assert (await user.runner(terms).run()).state == "forgotten"


async def test_no_swap_begins_while_the_clock_is_ahead(user, maker, node, monkeypatch):
    await maker.publish()
    monkeypatch.setattr(watch, "machine_ms", lambda: node.time_ms + 300_000)
    with pytest.raises(faults.SwapClockAhead):
        await user.swaps.deposit("USDC", 100, "solana")
    assert user.journal.entries() == []


@pytest.mark.parametrize("call", ["resume", pytest.param("deposit", marks=pytest.mark.long)])
async def test_the_next_call_repeats_a_sweep_that_a_fork_has_undone(user, maker, solana, call):
    terms = await taken_withdrawal(user, maker)
    solana.finality_s = math.inf
    assert (await user.runner(terms).run()).state == "completed"
    assert await user.swaps.resume() == await user.swaps.pending() == []
    solana.ledger.drop_unfinalized()
    solana.finality_s = 0
    user.node.advance(600, step=600)

    async def accept(request):
        await until(lambda: solana.balance(user.chain.address, user.asset) == 1_100 * ONE)
        await maker.accept(request)

    if call == "deposit":
        async with maker.answering(accept):
            await user.swaps.deposit("USDC", 100, "solana")
    else:
        assert [str(swap.received) for swap in await user.swaps.resume()] == ["100 USDC"]
        assert await user.money() == (900, 1_100)
    user.node.advance(600, step=600)
    assert await user.swaps.resume() == user.journal.entries() == []


async def test_a_payment_that_its_receiver_cannot_get_is_recovered(user, maker, solana):
    runner = user.runner(await taken_withdrawal(user, maker, address=maker.chain.address))
    freeze(solana, maker.chain.address)
    with pytest.raises(TokenAccountUnusable):
        await runner.step()
    runner.back_out()
    assert await moves(runner, runner) == "sweep done"
    swap = runner.swap
    assert (swap.state, swap.received, str(swap.refunded)) == ("cancelled", None, "100 USDC")
    assert await user.money() == (900, 1_100)


def pause(node, *features):
    async def change():
        records = [PauseRecord(Pause("feature", name), node.height) for name in features]
        node._validator.node.exchange.pauses.restore(PausesRecord(records, []))

    node._call(change)


async def test_a_pause_delays_the_confirmation_but_no_take_or_sweep(user, maker, node, request):
    request.addfinalizer(lambda: pause(node))
    terms = await user.opened("withdrawal", maker)
    payer, owner = maker.runner(terms), user.runner(terms)
    await payer.step()
    pause(node, "crosschain")
    node.advance(9 * TURN_S, step=60)
    with pytest.raises(RefusedByNode, match="paused"):
        await owner.step()
    pause(node)
    assert await moves(payer, owner) == "wait confirm"
    pause(node, "crosschain")
    assert await moves(payer, payer, owner, owner) == "take done sweep done"
    assert (owner.swap.state, await user.money()) == ("completed", (900, 1_100))
