"""A proof is checked last, once, and with the same result whoever checks it."""

from unittest.mock import patch

import pytest
from msgspec import structs

from outcry.exchange import BlockInput, Refused
from outcry.exchange.types.actions import Pay, Together
from outcry.exchange.types.events import ActionRejected, Forfeited
from outcry.exchange.types.genesis import Token
from outcry.features.notes.rules import Check, verifying
from outcry.features.notes.rules.limits import SECOND_ITEMS_MAX
from outcry.features.notes.types.errors import CarrierBondMissing, PoolBusy, ProofWrong
from outcry.primitives import groth16
from outcry.primitives.notes.entries import BOX_BYTES
from tests.exchange.pool_world import BOND, FEE, KEYS, STRANGER, WRONG, filled, known_key
from tests.exchange.world import BASE, FEES, NETWORK, QUOTE, Trader, codes, restored

KEY = KEYS.transaction


def test_a_wrong_proof_costs_its_carrier_a_bond_and_nothing_else_happens():
    world = filled()
    spend, before, bob = world.spend(700, STRANGER), world.notes.view(), world.bob.address
    _, lost, refused = world.carry(world.spend(), structs.replace(spend, proof=WRONG)).events
    assert lost == Forfeited(lost.source, 1, bob, BASE, BOND, "proof")
    assert refused == ActionRejected(lost.source, 1, bob, ProofWrong.code, "")
    assert world.balance(world.bob, BASE) == (1_000_000 - BOND, 0)
    assert world.exchange.account(FEES).balances[BASE] == (2 * FEE + BOND, 0)
    view = world.notes.view()
    assert (view.entries, view.wrong_proofs) == (before.entries + 1, 1)
    assert codes(world.carry(spend)) == [], "its notes are not spent"


def test_no_proof_is_checked_for_who_cannot_pay_for_a_wrong_one():
    world = filled()
    world.run(world.bob.envelope(Pay(BASE, 1_000_000 - 2 * BOND + 1, world.alice.address)))
    wrong = [world.spend(proof=WRONG) for _ in range(2)]
    assert codes(world.carry(*wrong)) == [ProofWrong.code, CarrierBondMissing.code]
    world.refuses(world.bob, world.spend(), CarrierBondMissing)


def test_without_bonds_in_the_network_anybody_carries():
    world = filled(tokens=[Token("BASE", 6), Token("QUOTE", 6)])
    assert codes(world.carry(world.spend(), world.spend(proof=WRONG))) == [ProofWrong.code]
    assert world.balance(world.bob, BASE) == (1_000_000, 0)


def test_a_proof_is_bound_to_all_that_is_public_and_to_its_carrier():
    world = filled()
    world.fill(token=QUOTE)
    older = world.notes.view().root
    world.fill()
    spend, other = world.proved(world.spend(700, STRANGER, fee=2 * FEE)), world.spend()
    changes = {name: getattr(other, name) for name in ("nullifiers", "leaves", "blank", "told")}
    changes |= {"root": older, "token": QUOTE, "out": spend.out + 1, "fee": spend.fee + 1}
    changes |= {"recipient": FEES, "last_valid": spend.last_valid + 1, "box": b"b" * BOX_BYTES}
    assert {*changes, "proof"} == set(spend.__struct_fields__)
    changed = [structs.replace(spend, **{name: value}) for name, value in changes.items()]
    assert codes(world.carry(*changed)) == [ProofWrong.code] * len(changed)
    assert codes(world.run(world.alice.envelope(spend))) == [ProofWrong.code]
    assert codes(world.carry(spend)) == []


def test_a_block_does_the_same_with_verdicts_and_without():
    world = filled()
    right, wrong = world.proved(world.spend()), world.proved(world.spend(), world.alice)
    transactions = (world.bob.envelope(right, wrong),)
    height, time_ms = world.exchange.height + 1, world.exchange.time_ms + 10
    checks = world.notes.claims(transactions, time_ms)
    proofs = {check.name: groth16.verify(KEY, check.proof, check.inputs) for check in checks}
    assert list(proofs.values()) == [True, False]
    alone = restored(world.exchange).apply(BlockInput(height, time_ms, transactions))
    with patch.object(groth16, "verify", side_effect=AssertionError("checked again")):
        told = BlockInput(height, time_ms, transactions, proofs=proofs)
        assert world.exchange.apply(told) == alone


def test_a_verdict_is_named_by_key_proof_and_inputs():
    usual = KEY, WRONG, (1, 2)
    others = [(known_key(3), WRONG, (1, 2)), (KEY, bytes(128), (1, 2)), (KEY, WRONG, (2, 1))]
    assert len({Check.of(*told).name for told in (usual, usual, *others)}) == 4


def test_what_would_be_refused_anyway_is_not_worth_a_check():
    world, forger = filled(), Trader(9)
    good, poor = world.spend(), world.newcomer()
    world.run(poor.envelope(Pay(BASE, 100_000, world.alice.address)))
    transactions = [
        Refused(bytes(32), "E101"),
        world.alice.authorize(),
        forger.envelope(world.spend()),
        world.bob.envelope(world.spend(), key=forger.key),
        poor.envelope(world.spend()),
        world.alice.envelope(world.spend(), nonce=0),
        world.alice.envelope(world.spend(), last_valid=world.exchange.height),
        world.alice.envelope(world.spend(), Together()),
        world.alice.envelope(world.shield(1), nonce=50),
        world.alice.envelope(world.spend(), nonce=50),
        world.bob.envelope(world.shield(1), world.spend(root=world.scalar()), good),
        world.bob.envelope(world.spend(nullifiers=good.nullifiers)),
    ]
    before = world.state()
    (check,) = world.notes.claims(transactions, world.exchange.time_ms)
    assert (check.proof, check.inputs) == (good.proof, good.claim(NETWORK, world.bob.address))
    assert world.state() == before


@pytest.mark.parametrize("passed_ms", [0, 25])
def test_no_more_is_checked_than_the_next_block_has_room_for(passed_ms):
    world = filled()
    world.use_up_proofs()
    transactions = [world.bob.envelope(*(world.spend() for _ in range(9)))]
    time_ms = world.exchange.time_ms + passed_ms
    room = passed_ms * SECOND_ITEMS_MAX // 1_000
    assert len(world.notes.claims(transactions, time_ms)) == room
    assert codes(world.run(*transactions, time_ms=time_ms)) == [PoolBusy.code] * (9 - room)


def test_proofs_that_the_block_refuses_for_nothing_are_not_checked_in_every_block():
    world = filled()
    bob, alice, now = world.bob, world.alice, world.exchange.time_ms
    spends = [bob.envelope(*(world.spend() for _ in range(20))) for _ in range(20)]
    away = bob.envelope(Pay(BASE, 1_000_000, alice.address))
    back = alice.envelope(Pay(BASE, 1_000_000, bob.address))
    checked = [len(world.notes.claims([away, *spends, back], now + ms)) for ms in (10, 20, 30)]
    assert checked == [400, 2, 2]
    assert set(codes(world.run(away, *spends, back))) == {CarrierBondMissing.code}


@pytest.mark.parametrize(("limit", "foreseen"), [(verifying.MISSES_ITEMS_MAX, 1), (4, 0)])
def test_the_forecast_stops_judging_after_a_few_refused_actions(limit, foreseen):
    world = filled()
    refused = [world.spend(root=world.scalar()) for _ in range(verifying.SENDER_MISSES_ITEMS_MAX)]
    flood = [world.bob.envelope(*refused, world.spend()) for _ in range(10)]
    transactions = [*flood, world.alice.envelope(world.spend())]
    with patch.object(verifying, "MISSES_ITEMS_MAX", limit):
        assert len(world.notes.claims(transactions, world.exchange.time_ms)) == foreseen
