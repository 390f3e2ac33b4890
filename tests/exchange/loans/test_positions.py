"""What an owner's proof may do with a position."""

from dataclasses import replace as with_
from unittest.mock import patch

import pytest
from msgspec.structs import replace

from outcry.features.loans.types.errors import DeedMalformed, LendersShort, PricesMoved
from outcry.features.notes.lib.changes import Basis
from outcry.features.notes.lib.records import Kind
from outcry.features.notes.lib.wallet import Wallet
from outcry.features.notes.rules import feature, publishing
from outcry.features.notes.types.errors import (
    NoteSpent,
    PoolBusy,
    PoolFeeWrong,
    ProofWrong,
    TreeFull,
)
from outcry.primitives.notes import cover
from outcry.primitives.notes.entries import NO_NOTES
from outcry.primitives.notes.operations import NO_COLLATERAL
from outcry.primitives.notes.tree import root_above
from tests.exchange.loan_world import COIN, FEE, lent
from tests.exchange.perpetual_world import BTC_TOKEN, ETH, ETH_TOKEN, USD, USD_TOKEN, XOM
from tests.exchange.pool_world import STRANGER


def changed(person, intent, **changes):
    """The proof for an intent with another deed; the notes give what that says."""
    deed = replace(intent.deed, **changes)
    return person.action(
        replace(intent, deed=deed, units=-deed.lent if deed.debt else intent.units)
    )


def loan(person, dollars):
    return person.world.basis().borrow(person.position, USD_TOKEN, dollars * USD)


def test_a_position_is_opened_pledged_borrowed_on_repaid_and_emptied_with_real_proofs():
    world = lent(proves=True)
    alice = world.borrower(1_000, ETH=1)
    alice.shield(USD=1)
    alice.borrow(-1_000)
    alice.pledge(ETH=-1)
    assert (alice.position.pledges, alice.position.debt) == (NO_COLLATERAL, 0)
    assert alice.has(ETH_TOKEN) == 2 * COIN - 3 * FEE
    kinds = [moved.kind for moved in alice.wallet.history if moved.position]
    assert kinds == [Kind.PLEDGED, Kind.BORROWED, Kind.REPAID, Kind.TAKEN_OUT]
    world.count_with_secrets()


@pytest.mark.long
def test_all_pledges_cover_one_debt():
    alice = lent().borrower(ETH=1, BTC=0.05)
    alice.borrow(4_000)
    assert alice.position.pledges == (5 * 10**6, COIN, 0, 0)


def test_a_wallet_that_was_saved_goes_on_with_its_positions():
    world = lent()
    alice = world.borrower(2_000, ETH=1)
    copy = Wallet.from_bytes(alice.key.viewing, alice.wallet.to_bytes())
    world.set_price(240_000, ETH)
    world.liquidate()
    copy.read(world.notes.entries[copy.entries :])
    assert (copy.positions(), copy.history) == (alice.wallet.positions(), alice.wallet.history)
    [own] = copy.positions()
    assert own.liquidations == 1
    assert root_above(own.now.leaf, own.now.place, copy.path(own.now)) == copy.root


def test_a_loan_ends_at_seventy_percent_of_the_pledges():
    world = lent()
    alice = world.borrower(2_000, ETH=1)
    exact = Basis(world.lenders.index, world.lenders.index, world.quote().prices, True)
    world.carry(alice.borrowing(50, exact))
    assert world.refusal(alice.borrowing(100, exact)) == ProofWrong.code
    assert world.refusal(alice.pledging(ETH_TOKEN, -COIN // 10)) == ProofWrong.code


def test_a_proof_counts_on_no_better_limit_or_price_than_the_true_ones():
    world = lent()
    alice = world.borrower(ETH=1)
    limit, (btc, eth, *_) = cover.borrowing_limit(world.lenders.index), world.quote().prices
    for lie in {"limit": limit - 1}, {"prices": (btc, eth + 1, 0, 0)}, {"prices": (btc, eth, 1, 0)}:
        assert world.refusal(changed(alice, loan(alice, 1_000), **lie)) == PricesMoved.code
    world.carry(changed(alice, loan(alice, 1_000), limit=limit, prices=(btc, eth, 0, 0)))


def test_a_proof_survives_a_small_fall_and_no_large_one():
    world = lent()
    alice = world.borrower(ETH=1)
    deal = alice.borrowing(1_000)
    world.set_price(298_000, ETH)
    assert world.refusal(deal) == PricesMoved.code
    world.set_price(299_000, ETH)
    world.carry(deal)


@pytest.mark.long
def test_a_loan_is_never_more_than_its_debt_and_never_much_less():
    world = lent()
    alice = world.borrower(1_000, ETH=1)
    lies = (100, 100 * USD + 1), (100, 99 * USD), (-100, -100 * USD + 1), (-100, -101 * USD)
    for dollars, units in lies:
        assert world.refusal(changed(alice, loan(alice, dollars), lent=units)) == PricesMoved.code


def test_a_debt_changes_by_standard_numbers_only():
    world = lent()
    alice = world.borrower(100, ETH=1)
    for shares in 300 * USD, 100 * USD + 1, USD // 2, -30 * USD:
        deal = alice.action(world.basis().borrow(alice.position, USD_TOKEN, shares))
        assert world.refusal(deal) == DeedMalformed.code


def test_no_more_is_lent_than_the_lenders_have():
    world = lent(999)
    assert world.refusal(world.borrower(ETH=1).borrowing(1_000)) == LendersShort.code


def test_a_token_is_pledged_in_its_own_slot_only():
    world = lent()
    alice = world.borrower(ETH=1)
    alice.shield(USD=100)
    for token, slot in (ETH_TOKEN, 0), (ETH_TOKEN, 2), (USD_TOKEN, 1):
        deal = alice.action(world.basis().move_collateral(alice.position, token, slot, 1_000))
        assert world.refusal(deal) == DeedMalformed.code
    deal = alice.borrowing(100)
    assert world.refusal(replace(deal, token=XOM)) == DeedMalformed.code
    as_btc = replace(deal, token=BTC_TOKEN, deed=replace(deal.deed, slot=0))
    assert world.refusal(as_btc) == DeedMalformed.code


def test_a_deed_pays_its_fee_and_nothing_else():
    world = lent()
    deal = world.borrower(ETH=1).borrowing(100)
    for lie in {"out": FEE + 1}, {"recipient": STRANGER}, {"box": NO_NOTES}:
        assert world.refusal(replace(deal, **lie)) == DeedMalformed.code
    assert world.refusal(replace(deal, fee=FEE - 1, out=FEE - 1)) == PoolFeeWrong.code


def test_a_proof_is_bound_to_its_deed():
    world = lent()
    alice, bob = world.person(ETH=1), world.person(ETH=1)
    stolen = replace(alice.opening(), deed=bob.opening().deed)
    assert world.refusal(stolen) == ProofWrong.code


def test_a_position_changes_once():
    world = lent()
    alice = world.borrower(ETH=1)
    first, second = alice.borrowing(2_000), alice.borrowing(2_000)
    world.carry(first)
    assert world.refusal(second) == NoteSpent.code


@pytest.mark.long
def test_a_weak_position_cannot_dodge_a_round_by_a_small_change():
    world = lent()
    alice = world.borrower(2_000, ETH=1)
    world.set_price(240_000, ETH)
    crumb = world.basis().move_collateral(alice.position, ETH_TOKEN, 1, 1)
    assert world.refusal(alice.action(crumb)) == ProofWrong.code
    assert world.refusal(changed(alice, crumb, limit=0)) == PricesMoved.code
    assert world.refusal(alice.borrowing(-1)) == ProofWrong.code
    alice.pledge(ETH=0.05)
    assert world.weak() == []


@pytest.mark.long
def test_without_a_good_price_owners_add_and_repay_and_take_out_only_without_debt():
    world = lent()
    alice = world.borrower(100, ETH=1)
    alice.shield(USD=1)
    world.fall_silent()
    stale = with_(world.basis(), is_good=True)
    assert world.refusal(alice.borrowing(100, stale)) == PricesMoved.code
    assert world.refusal(alice.pledging(ETH_TOKEN, -1_000, stale)) == PricesMoved.code
    assert world.refusal(alice.pledging(ETH_TOKEN, -1_000)) == ProofWrong.code
    alice.pledge(ETH=0.5)
    alice.borrow(-100)
    alice.pledge(ETH=-1.5)


@pytest.mark.long
def test_a_full_tree_still_lets_money_out_of_loans():
    world = lent()
    alice = world.borrower(1_000, ETH=1)
    with patch.object(feature, "USABLE_LEAVES_MAX", world.notes.log.leaves):
        assert world.refusal(alice.borrowing(100)) == TreeFull.code
        alice.borrow(-500)
        alice.pledge(ETH=0.1)
        alice.pledge(ETH=-0.6)
        world.carry(world.people[0].redeeming(1_000 * USD))
        world.set_price(100_000, ETH)
        world.liquidate()


@pytest.mark.long
def test_a_flood_of_payments_keeps_no_owner_from_saving_a_position():
    world = lent()
    alice = world.borrower(1_000, ETH=1)
    others = alice.borrowing(100), alice.pledging(ETH_TOKEN, -COIN // 10)
    with patch.object(publishing, "BACKLOG_ITEMS_MAX", 0):
        assert {world.refusal(action) for action in others} == {PoolBusy.code}
        alice.pledge(ETH=0.1)
    world.notes.verifier.rate.used_ms = world.exchange.time_ms + 60_000
    assert world.refusal(alice.borrowing(100)) == PoolBusy.code
    alice.borrow(-500)
    world.loans.deals.reliefs.used_ms = world.notes.verifier.rate.used_ms
    assert world.refusal(alice.borrowing(-100)) == PoolBusy.code
