"""A node carries the private payments of others, earns its fee, and never loses a bond."""

from dataclasses import replace as with_keys

import pytest
import trio
from msgspec.structs import replace

from outcry.exchange.envelope import Envelope, Scope, SealedEnvelope, sign_authorization
from outcry.features.notes.service import faults, relayer
from outcry.features.notes.service.relayer import HEIGHTS_LEFT_MIN
from outcry.features.notes.service.service import Pool
from outcry.features.notes.types.errors import DayLimitReached, NoteSpent, RootUnknown, SpendExpired
from outcry.features.notes.types.responses import CarriedView
from outcry.node import own_account
from outcry.node.faults import NotReady
from tests.exchange.pool_world import STRANGER, WRONG
from tests.node.pool_world import ASKED, BOND, BONDS, FEE, HIDDEN, USD, open_pool_world


@pytest.fixture
async def world(tmp_path):
    async with open_pool_world(tmp_path) as made:
        yield made


def kinds(answers):
    return [type(answer) for answer in answers]


def name_of(carried):
    return bytes.fromhex(carried.envelope[2:])


def envelope_of(world, carried):
    return world.node.mempool.get(name_of(carried)).verdict.transaction


def own_keys(world):
    return world.node.exchange.accounts.known(world.carrier.address).keys


async def test_a_spend_travels_sealed_and_its_carrier_earns_the_fee(world):
    (carried,) = await world.carry(world.spend(out=ASKED + 500, recipient=STRANGER))
    assert isinstance(envelope_of(world, carried), SealedEnvelope)
    await world.block()
    status = await world.node.envelope(name_of(carried))
    assert (status.state, status.rejections) == ("executed", [])
    assert world.free(world.carrier) == BONDS * BOND + ASKED - FEE
    assert world.node.exchange.accounts.known(STRANGER).wallets[USD].free == 500


async def test_a_spend_travels_open_if_nobody_can_be_sealed_to(tmp_path):
    async with open_pool_world(tmp_path, staked=False) as world:
        (carried,) = await world.carry(world.spend())
        assert isinstance(envelope_of(world, carried), Envelope)
        await world.block()
        assert len(world.notes.entries) == 2


async def test_spends_that_come_together_share_envelopes_and_each_is_told_its_place(
    world, monkeypatch
):
    monkeypatch.setattr(relayer, "GATHER_MS", 300)
    spends = [world.spend() for _ in range(12)]
    answers = await world.carry(*spends)
    assert len({carried.envelope for carried in answers}) < len(spends)
    events = (await world.block()).result.events
    entries = {(event.source, event.position): event.entry for event in events}
    for spend, carried in zip(spends, answers, strict=True):
        assert (
            spend.nullifiers[0] in world.notes.entries[entries[name_of(carried), carried.position]]
        )


async def test_the_key_is_authorized_with_the_first_spend_and_only_to_transfer(world):
    assert world.node.pool.view().carrier is not None
    assert not own_keys(world)
    await world.carry(world.spend())
    await world.carry(world.spend())
    assert [key.scope for key in own_keys(world).values()] == [Scope.TRANSFER]
    assert world.node.exchange.accounts.known(world.carrier.address).sequence == 0


async def test_a_key_that_is_about_to_expire_is_authorized_again(world):
    await world.carry(world.spend())
    (public,) = own_keys(world)
    soon_ms, domain = world.node.exchange.time_ms + 60_000, world.node.genesis.domain()
    owner = world.keys[0].evm_key()
    await world.submit(sign_authorization(owner, domain, public, Scope.TRANSFER, soon_ms, 7))
    await world.block()
    assert kinds(await world.carry(world.spend())) == [CarriedView]
    assert own_keys(world)[public].expires_ms > soon_ms + own_account.KEY_LEFT_MS_MIN


async def test_spends_are_refused_and_can_come_again_if_the_authorization_takes_too_long(
    world, monkeypatch
):
    spend = world.spend()
    with monkeypatch.context() as hurried:
        hurried.setattr(own_account, "AUTHORIZING_S_MAX", 0)
        with pytest.raises(faults.CarrierBusy):
            await world.node.pool.carry(spend)
    await world.block()
    assert kinds(await world.carry(spend)) == [CarriedView]


async def test_nothing_is_sent_that_a_block_would_refuse_or_that_pays_too_little(world):
    height = world.node.exchange.height
    refused = {
        RootUnknown: world.spend(root=world.scalar()),
        SpendExpired: world.spend(last_valid=height),
        DayLimitReached: world.spend(out=HIDDEN, recipient=STRANGER),
        faults.CarrierFeeTooLow: world.spend(fee=ASKED - 1),
        faults.SpendEndsTooSoon: world.spend(last_valid=height + HEIGHTS_LEFT_MIN - 1),
    }
    world.notes._day = replace(world.notes._day, staying=[HIDDEN // 2, 0, 0])
    assert kinds(await world.carry(*refused.values())) == [*refused]
    assert world.node.waiting == []
    assert world.node.pool.proofs.statistics().checked == 0
    counted = world.node.pool.relayer.statistics().refused
    assert counted == {fault.code: 1 for fault in refused}


async def test_a_wrong_proof_is_not_sent_and_holds_no_note_of_anybody(world):
    right = world.spend()
    wrong = [
        replace(right, proof=WRONG),
        replace(right, last_valid=right.last_valid + 1),
        world.spend(by=world.alice, nullifiers=right.nullifiers),
    ]
    assert kinds(await world.carry(*wrong)) == [faults.ProofRefused] * 3
    assert kinds(await world.carry(right)) == [CarriedView]
    await world.block()
    assert world.notes.view().wrong_proofs == 0


async def test_the_same_spend_is_sent_once_however_often_it_comes(world):
    spend = world.spend()
    answers = [*await world.carry(spend, spend), *await world.carry(spend)]
    assert len(set(answers)) == len(world.node.waiting) == 1
    await world.block()
    assert kinds(await world.carry(spend)) == [NoteSpent]
    assert world.node.pool.relayer.statistics().under_way == 0


async def test_another_spend_of_a_note_waits_for_the_first(world):
    first = world.spend()
    second = world.spend(nullifiers=(world.scalar(), first.nullifiers[0], world.scalar()))
    await world.carry(first)
    assert kinds(await world.carry(second)) == [faults.SpendUnderWay]


async def test_a_spend_that_another_carrier_overtakes_costs_nothing(world):
    slow = world.spend()
    quick = world.spend(by=world.alice, nullifiers=slow.nullifiers)
    (carried,) = await world.carry(slow)
    await world.submit(world.alice.sign(world.network, quick))
    world.node.waiting.reverse()
    await world.block()
    assert (await world.node.envelope(name_of(carried))).rejections == [(0, NoteSpent.code)]
    assert world.free(world.carrier) == BONDS * BOND


async def test_a_spend_whose_envelope_was_lost_can_be_sent_again_when_that_has_expired(
    world, monkeypatch
):
    monkeypatch.setattr(own_account, "LIFETIME_HEIGHTS_MAX", 2)
    spend = world.spend()
    (lost,) = await world.carry(spend)
    world.node.waiting.clear()
    while world.node.exchange.height < lost.last_valid:
        assert await world.carry(spend) == [lost]
        await world.block()
    (again,) = await world.carry(spend)
    await world.block()
    assert (await world.node.envelope(name_of(again))).state == "executed"


async def test_a_restarted_node_uses_no_nonce_of_what_is_still_under_way(world):
    node = world.node
    await world.carry(world.spend())
    await world.block()
    await world.carry(world.spend())
    node.pool = Pool(node)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(node.pool.run)
        await world.carry(world.spend())
        await world.block()
        nursery.cancel_scope.cancel()
    assert len(world.notes.entries) == 4


@pytest.mark.parametrize("bound", ["UNDER_WAY_ITEMS_MAX", "UNCHECKED_ITEMS_MAX"])
async def test_a_node_holds_only_so_many_spends(world, monkeypatch, bound):
    monkeypatch.setattr(relayer, bound, 2)
    answers = kinds(await world.carry(*(world.spend() for _ in range(3))))
    assert (answers.count(CarriedView), answers.count(faults.CarrierBusy)) == (2, 1)
    await world.block()
    assert kinds(await world.carry(world.spend())) == [CarriedView]


async def test_a_node_has_no_more_envelopes_under_way_than_bonds(tmp_path):
    async with open_pool_world(tmp_path, bonds=1) as world:
        second = world.spend()
        await world.carry(world.spend())
        assert kinds(await world.carry(second)) == [faults.CarrierBusy]
        await world.block()
        assert kinds(await world.carry(second)) == [CarriedView]


async def test_a_node_carries_as_soon_as_its_account_has_a_bond(tmp_path):
    async with open_pool_world(tmp_path, bonds=0) as world:
        pool = world.node.pool
        assert pool.view().carrier is None
        assert world.carrier.address.hex() in (await world.node.status()).pool.not_carrying
        assert kinds(await world.carry(world.spend())) == [faults.NotCarrying]
        world.deposit(world.carrier, USD, BOND)
        await world.block()
        assert (await world.node.status()).pool.not_carrying == ""
        assert kinds(await world.carry(world.spend())) == [CarriedView]


async def test_a_node_does_not_carry_if_it_is_told_so(tmp_path):
    async with open_pool_world(tmp_path, carry=False) as world:
        assert world.node.pool.view().carrier is None
        assert kinds(await world.carry(world.spend())) == [faults.NotCarrying]


async def test_a_node_does_not_carry_without_its_evm_key(world):
    node = world.node
    node.keys = with_keys(node.keys, evm=b"")
    pool = Pool(node)
    with pytest.raises(faults.NotCarrying, match="signer"):
        await pool.carry(world.spend())


async def test_a_node_that_catches_up_offers_and_carries_nothing(world):
    world.node.why_closed = NotReady("it catches up; wait")
    assert world.node.pool.view().carrier is None
    assert kinds(await world.carry(world.spend())) == [NotReady]
    assert not any(metric.name.startswith("outcry_pool") for metric in world.node.pool.metrics())
