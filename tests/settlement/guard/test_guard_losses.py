"""Who bears what dropped rollup blocks have paid."""

from copy import deepcopy
from itertools import permutations

import pytest
from msgspec.structs import replace

from outcry.primitives.evm.pool_commitment import WITHOUT_NOTES
from outcry.settlement.pool import open_call
from tests.settlement.guard.bench import WINDOW_S
from tests.settlement.guard.mistakes import catches
from tests.settlement.guard.rig import (
    ALICE,
    BLOCKS_MIN,
    BOB,
    CAROL,
    COIN,
    HOLDINGS,
    SENDER,
    THIEF,
    USD,
    accounts_root,
    refused,
)

pytestmark = pytest.mark.long


def drop(rig, *payouts):
    """Pay what can be paid of a new rollup block, drop it, and charge its receivers."""
    number = rig.commit(*payouts)
    rig.claim_all(number)
    rig.confirm(number)
    rig.charge(number)
    rig.wait(WINDOW_S)
    return number


@catches("losses.settle", "loss.recovered += deducted")
@catches("losses.settle", "loss.paid += due")
@catches("losses.settle", "holder.paid + due", "due")
@catches("losses._due", "min(holder.debt, units)", "0")
def test_deductions_and_losses_are_the_same_in_any_order_of_exits(rig):
    drop(rig, (ALICE, USD, 2_000), (BOB, USD, 1_000), (THIEF, USD, 997))
    for order in permutations(HOLDINGS):
        twin = deepcopy(rig)
        for holder in order:
            twin.exit(holder)
        for holder in order:
            twin.vault.collect(holder, USD)
            assert twin.guard.due(holder, USD, 0) == 0
        assert [twin.owned(holder) for holder in HOLDINGS] == [499_502, 299_701, 199_800]


@catches("losses.charge", "staticcall vault.claimed(number)", "chosen")
@catches("losses.charge", "self.charged[number] |= new")
@catches("losses.charge", "purse.bounded(one.fee, one.units)", "0")
def test_a_debt_is_what_its_owner_received_and_is_charged_once(rig):
    rig.charge(drop(rig, (ALICE, USD, 1_000, 900), (ALICE, USD, 50_000)))
    assert rig.guard.holders(ALICE, USD)[0] == rig.owned(ALICE) == 500


@catches("losses.charge", "disputed != 0", "True")
@catches("losses.charge", "number >= disputed", "True")
@catches("losses.charge", '"wrong payouts"')
def test_only_the_receivers_of_dropped_blocks_are_charged(rig):
    true = rig.commit((ALICE, USD, 1_000))
    rig.claim(true)
    with refused("not dropped"):
        rig.charge(true)
    forged = drop(rig, (THIEF, USD, 1_000))
    with refused("not dropped"):
        rig.charge(true)
    with refused("wrong payouts"):
        rig.guard.charge(forged, [(ALICE, USD, 1_000, 0)], 1)


@catches("losses.settle", "self.charges_until")
@catches("losses.settle", "loss.overpaid == 0", "False")
@catches("losses._due", "kind.contract != purse.COIN", "True")
def test_only_a_token_with_a_loss_waits_for_the_charges(rig):
    forged = rig.commit((THIEF, COIN, 1_000))
    rig.claim(forged)
    rig.confirm(forged)
    rig.exit(ALICE, USD)
    rig.wait(WINDOW_S - 1)
    with refused("not final yet"):
        rig.exit(ALICE, COIN)
    rig.wait(1)
    rig.exit(ALICE, COIN)
    assert (rig.owned(ALICE, USD), rig.owned(ALICE, COIN)) == (500_000, 499_500)


@catches("losses.settle", "self._charges_until_block")
def test_an_outage_after_the_drop_leaves_time_for_the_charges(rig):
    forged = rig.commit((BOB, USD, 2_000))
    rig.claim(forged)
    rig.confirm(forged)
    rig.wait(WINDOW_S, BLOCKS_MIN - 1)
    with refused("not final yet"):
        rig.exit(BOB)
    rig.charge(forged)
    rig.wait(1, blocks=1)
    rig.exit(BOB)
    assert rig.owned(BOB) == HOLDINGS[BOB]


@catches("losses.settle", "payable_from(last)")
def test_a_loss_is_not_fixed_while_it_can_grow(rig):
    first = rig.commit((THIEF, USD, 1_999))
    rig.claim(first)
    rig.alarm(first)
    drop(rig, (THIEF, USD, 1))
    with refused("not final yet"):
        rig.vault.collect(THIEF, USD)
    rig.confirm(first)
    rig.wait(WINDOW_S)
    rig.exit(ALICE)
    assert rig.owned(ALICE) == 499_000


@catches("losses.settle", "holder.debt - deducted", "holder.debt")
@catches("losses.settle", "min(holder.debt, units)", "holder.debt")
def test_a_deposit_that_was_withdrawn_in_a_dropped_block_is_not_paid_twice(rig):
    before, deposits = rig.owned(SENDER), (600, 700)
    for units in deposits:
        rig.deposit(units)
    drop(rig, (SENDER, USD, 1_000))
    for index, units in enumerate(deposits, 2):
        rig.vault.refund(index, SENDER, USD, units)
    assert rig.owned(SENDER) == before


@catches("claims.claim_all", "SETTLEMENT_GAS_MAX", "PAYMENT_GAS_MAX")
def test_notes_and_unclaimed_withdrawals_bear_their_part(rig):
    annex, holdings = replace(WITHOUT_NOTES, hidden=[200_000]), {ALICE: 500_000}
    true = rig.commit((BOB, USD, 300_000), holdings=holdings, annex=annex)
    drop(rig, (THIEF, USD, 1_000))
    rig.evm.send(SENDER, rig.pool, open_call(annex, accounts_root(holdings)))
    rig.vault.release(CAROL, USD, 200_000, by=rig.pool)
    rig.claim_all(true)
    rig.exit(ALICE)
    assert [rig.owned(holder) for holder in HOLDINGS] == [499_500, 299_700, 199_800]


@catches("Vault3.__init__", "self.contents[0]")
@catches("disputes.is_over", "number == 0", "False")
def test_deposits_come_back_at_once_if_the_first_block_is_dropped(rig):
    rig.found().fund().confirm(1)
    rig.vault.refund(0, SENDER, USD, sum(HOLDINGS.values()))
    assert rig.owned(rig.vault.address) == 0
