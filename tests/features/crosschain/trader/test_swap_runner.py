"""One side of a swap, while disks, keys and endpoints fail, and nodes lie."""

import json
import math
from contextlib import suppress
from unittest.mock import AsyncMock, Mock, patch

import pytest
import trio
from msgspec.structs import replace

from outcry.client import Scope, Wallet
from outcry.client.faults import ClientFault, NodeMisbehaved, NodeUnreachable, RefusedByNode
from outcry.features.crosschain.client import journal
from outcry.features.crosschain.client.faults import PaymentNotSwept, SwapJournalUnwritable
from outcry.features.crosschain.client.runner import SwapRunner, payment_of
from outcry.features.crosschain.lib.policy import Payment
from tests.features.crosschain.trader.scene import (
    ONE,
    STIPEND,
    TURN_S,
    lie,
    moves,
    showing,
    some_terms,
)

pytestmark = pytest.mark.long

DOWN = NodeUnreachable("the test's endpoint", "down")


def full_disk():
    return patch(
        "outcry.primitives.runtime.durable.replacing", Mock(side_effect=OSError("no space"))
    )


async def confirmed_deposit(user, maker):
    terms = await user.opened("deposit", maker)
    assert await moves(user.runner(terms), maker.runner(terms)) == "pay confirm"
    return terms


async def test_a_full_disk_stops_a_payment_but_no_take(user, maker, tmp_path):
    user.client.wallet.save(tmp_path / "wallet", "passphrase", light=True)
    terms = await user.opened("deposit", maker)
    runner = user.runner(terms)
    with full_disk(), pytest.raises(SwapJournalUnwritable):
        await runner.step()
    assert await user.money() == (1_000, 1_000)
    assert await moves(runner, maker.runner(terms)) == "pay confirm"
    with full_disk():
        assert await moves(runner, runner) == "take done"


async def test_nothing_is_paid_if_another_program_returns_the_lock_meanwhile(user, maker):
    terms, pay = await user.opened("deposit", maker), user.chain.pay

    async def overtaken(*arguments):
        await user.swaps.cancel(user.share(terms).lock_id)
        await pay(*arguments)

    user.chain.pay = overtaken
    assert (await user.runner(terms).run()).seen.lock.status == "returned"
    assert await user.money() == (1_000, 1_000)


@pytest.mark.long
async def test_an_old_copy_of_the_journal_returns_no_paid_lock(user, maker):
    terms, copy = await user.opened("deposit", maker), journal.SwapJournal(user.client.network)
    copy.begin(terms)
    restored = SwapRunner(user.client, terms, user.chain, copy)
    restored.back_out()
    assert await moves(user.runner(terms), restored) == "pay wait"


async def test_a_payment_counts_when_its_gas_is_final_too(user, maker, solana):
    lock = await user.lock(await user.opened("withdrawal", maker))
    joint, seen = user.chain.address_of(lock.joint_point), []
    for asset, units in (user.asset, 49 * ONE), (user.asset, 51 * ONE), ("", STIPEND):
        solana.finality_s = math.inf
        solana.mint(joint, asset, units)
        seen.append(await payment_of(lock, user.chain))
    assert seen == [Payment.MISSING, Payment.SHORT, Payment.PENDING]


@pytest.mark.long
async def test_a_lock_is_taken_back_without_its_chain_and_with_an_expired_key(user, maker, node):
    await user.client.confirm(await user.client.authorize(valid_s=60))
    runner = user.runner(await user.opened("withdrawal", maker))
    user.chain.balance = AsyncMock(side_effect=DOWN)
    assert (await runner.step(), runner.swap.fault) == ("wait", DOWN)
    node.advance(4 * TURN_S, step=60)
    unlisted = SwapRunner(user.client, runner.terms, None)
    assert await moves(runner, unlisted, runner) == "cancel take done"
    assert str(runner.swap.refunded) == "100 USD"


async def test_a_limited_key_stays_limited(user, maker):
    client = user.client
    await client.confirm(await client.authorize(Scope.CHAT))
    assert (await user.runner(await confirmed_deposit(user, maker)).run()).state == "completed"
    key = (await client.account(client.address)).key(client.wallet.trading.public)
    assert key.scope == Scope.CHAT


async def test_a_lock_is_not_closed_while_its_payment_lies_there(user, maker):
    terms = await confirmed_deposit(user, maker)
    await user.runner(terms).step()
    runner = maker.runner(terms)
    with patch.object(maker.chain, "sweep", return_value=0), pytest.raises(PaymentNotSwept):
        await runner.step()
    with patch.object(maker.chain, "balance", side_effect=[0, STIPEND]):  # an endpoint lags
        assert await moves(runner, runner) == "sweep done"
    assert await maker.money() == (900, 1_100)
    assert (await maker.lock(terms)).is_closed


async def test_a_lock_is_not_closed_while_its_payment_can_arrive(user, maker):
    terms = await user.opened("deposit", maker)
    payer, owner = user.runner(terms), maker.runner(terms)
    owner.back_out()
    with patch.object(user.chain, "pay", side_effect=lambda *given: given[-1](b"held back")):
        assert await moves(payer, owner, owner, payer, payer) == "pay cancel take sweep done"
    assert payer.swap.refunded is None
    user.dev.mint(user.chain.address_of(payer.swap.seen.lock.joint_point), user.asset, 100 * ONE)
    [swap] = await user.swaps.resume()
    assert (swap.state, str(swap.refunded)) == ("cancelled", "100 USDC")
    assert await user.swaps.pending() == []


@pytest.mark.long
async def test_a_run_outlives_its_node_and_says_so(user, maker):
    terms, heard = await confirmed_deposit(user, maker), []

    async def dead_at_first(_, ask):
        if not heard:
            raise DOWN
        return await ask()

    lie(user, dead_at_first)
    await SwapRunner(user.client, terms, None, on_progress=heard.append).run()
    assert (heard[0].fault, heard[-1].state) == (DOWN, "completed")


@pytest.mark.long
async def test_a_wait_of_a_day_takes_a_step_a_minute(autojump_clock):  # noqa: ARG001
    wallet = Wallet.create()
    terms = some_terms(solver=wallet.account, turn_ms=86_400_000)
    runner = SwapRunner(Mock(wallet=wallet, network=bytes(32), known_tokens={}), terms, None)
    runner.step, runner._watch.wait = AsyncMock(side_effect=DOWN), trio.sleep
    with trio.move_on_after(86_400):
        await runner.run()
    assert 1_440 < runner.step.call_count < 1_700


# ---- nodes that lie ---------------------------------------------------------------------------


@pytest.mark.parametrize("lie_about", ["the lock", "the point"])
async def test_nothing_is_paid_for_a_false_lock(user, maker, lie_about):
    true = await user.lock(await user.opened("deposit", maker))
    share = user.share(terms := user.begin("deposit", maker))
    invented = replace(true, id=share.lock_id, terms=terms, payer_point=share.point)
    false = invented if lie_about == "the lock" else replace(true, owner_point=share.point)
    lie(user, showing(false, true))
    with pytest.raises(NodeMisbehaved):
        await user.runner(false.terms).step()
    assert await user.money() == (1_000, 1_000)


async def test_a_false_turn_gets_no_share(user, maker):
    runner = user.runner(terms := await user.opened("deposit", maker))
    await runner.step()
    true = await user.lock(terms)
    lie(user, showing(replace(true, decision="confirmed"), true), honest=1)
    assert await moves(runner, maker.runner(terms), runner) == "wait confirm take"


async def test_a_stale_proof_gets_no_share(user, maker, node):
    terms, kept = await confirmed_deposit(user, maker), {}

    async def frozen(path, ask):
        return kept.setdefault(path, await ask())

    lie(user, frozen)
    await user.swaps.proven_lock((await user.lock(terms)).id)
    node.advance(8 * TURN_S, step=60)
    assert await user.runner(terms).step() == "wait"


@pytest.mark.parametrize("claim", ["absent", "forgotten"])
async def test_a_node_cannot_end_a_withdrawal_by_a_false_time(user, maker, claim):
    true = await user.lock(await user.opened("withdrawal", maker))
    ended = showing(replace(true, status="returned", kept_until_ms=1), true)

    async def answer(path, ask):
        if "/locks/" not in path:
            return await ask()
        if path.endswith("proof"):
            raise RefusedByNode("E031", "no such lock", status=404)
        body = json.loads(await ended(path, ask))
        body["clock"]["time_ms"] += 10**9
        return json.dumps(body | ({"lock": None} if claim == "absent" else {})).encode()

    lie(user, answer)
    assert await SwapRunner(user.client, true.terms, None).step() == "wait"


async def test_a_withheld_take_is_repeated_elsewhere_even_late_in_the_turn(user, maker, node):
    terms = await confirmed_deposit(user, maker)

    async def withholding(path, ask):
        if path == "/v1/envelopes":
            raise RefusedByNode("E101", "malformed")
        return await ask()

    lie(user, withholding)
    with pytest.raises(RefusedByNode):
        await user.runner(terms).step()
    node.advance(7 * TURN_S, step=60)
    lie(user, withholding, honest=1)
    restarted = user.runner(terms)
    for _ in range(3):
        with suppress(ClientFault):
            await restarted.step()
    assert await user.money() == (1_100, 900)
