"""Withdrawals that are paid before their rollup block is final."""

import pytest

from tests.settlement.guard.bench import ALLOWANCE, WINDOW_S
from tests.settlement.guard.mistakes import catches
from tests.settlement.guard.rig import ALICE, BOB, COIN, THIEF, USD, refused, terms

pytestmark = pytest.mark.long


@catches("allowances._payment_max", "PARTS", "9")
@catches("allowances.usage_after", "units == 0", "False")
@catches("claims.claim", "allowances.spend")
def test_a_tenth_of_what_is_left_is_paid_at_once_and_more_after_the_window(rig):
    sizes = 0, 2**255, 2_001, 2_000
    number = rig.commit(*((ALICE, USD, units) for units in sizes), (BOB, COIN, 2_000, 7))
    for index in range(3):
        with refused("not final yet"):
            rig.claim(number, index)
    rig.claim(number, 3)
    rig.claim(number, 4)
    assert (rig.owned(ALICE), rig.owned(BOB, COIN)) == (2_000, 1_993)
    for token in (USD, COIN):
        assert rig.vault.allowance(number, token) == (ALLOWANCE, 2_000, 1_800)
    rig.wait(WINDOW_S)
    rig.claim(number, 2)
    assert rig.owned(ALICE) == 4_001
    assert rig.vault.allowance(number + 1, USD) == (ALLOWANCE, 0, 2_000)


@catches("allowances._usage", "disputes.is_over(usage >> BOUNDARY & packed.MASK_32)", "False")
def test_a_payment_counts_for_at_least_one_window_and_at_most_two(rig):
    for count in range(1, 9):
        number = rig.commit((ALICE, USD, 100))
        rig.claim(number)
        assert 100 * min(count, 2) <= rig.vault.allowance(number, USD)[1] <= 400
        rig.wait(WINDOW_S // 2)


@catches("allowances._usage", "number <= newest", "number == newest")
def test_a_late_claim_of_an_older_block_frees_nothing_of_a_newer_one(rig):
    older = rig.commit((ALICE, USD, 1))
    rig.wait(WINDOW_S // 2)
    newer = rig.commit((THIEF, USD, 2_000))
    rig.claim(newer)
    rig.claim(older)
    rig.wait(WINDOW_S // 2)
    assert rig.vault.allowance(newer + 1, USD)[1] >= 2_000
    rig.confirm(newer)
    assert rig.vault.overpaid(USD) == 2_000


@catches("allowances.usage_after", "_refreshed")
@catches("allowances._payment_max", "max(usage >> LIMIT, used)", "usage >> LIMIT")
def test_a_higher_allowance_counts_when_it_is_final_and_a_lower_one_at_once(rig):
    rig.commit(terms=terms(50_000))
    rig.wait(WINDOW_S - 1)
    number = rig.commit((ALICE, USD, 5_000))
    with refused("not final yet"):
        rig.claim(number)
    rig.wait(1)
    rig.claim(number)
    assert rig.vault.allowance(rig.commit(terms=terms(10)), USD) == (10, 5_000, 0)


def test_a_refused_payment_uses_no_allowance(rig):
    number = rig.commit((rig.token.address, COIN, 2_000), (ALICE, COIN, 1_900), (ALICE, 256, 1))
    rig.claim_all(number)
    assert (rig.vault.claimed(number), rig.vault.allowance(number, COIN)[1]) == (0b10, 1_900)


@catches("allowances._can_pay", "disputes.first_dropped() == 0", "True")
def test_nothing_is_paid_early_after_a_drop(rig):
    true = rig.commit((ALICE, USD, 1))
    rig.confirm(rig.commit())
    with refused("not final yet"):
        rig.claim(true)
    rig.wait(WINDOW_S)
    rig.claim_all(true)
    assert rig.owned(ALICE) == 1


@catches("claims.claim", '"already claimed"')
@catches("claims.claim_all", "note_claims")
@catches("packed.claimed", "count > 128", "count > 129")
@catches("packed.note_claims", "bits > MASK_128", "False")
@catches("packed.note_claims", "bits & MASK_128", "bits")
def test_withdrawals_of_both_words_are_paid_once_and_leave_the_window_alone(rig):
    rig.wait(0, rig.evm.height % 2)  # a stray bit would make this number odd
    number = rig.commit(*[(ALICE, USD, 1)] * 129)
    rig.claim(number, 128)
    rig.claim_all(number, 0b11 << 127)
    for index in (127, 128):
        with refused("already claimed"):
            rig.claim(number, index)
    rig.wait(WINDOW_S)
    assert (rig.owned(ALICE), rig.vault.claimed(number)) == (2, 0b11 << 127)
    assert rig.is_final(number)


@catches("claims.claim", '"wrong proof"')
@catches("claims.claim_all", '"wrong payouts"')
def test_the_allowance_pays_only_what_was_signed(rig):
    number = rig.commit((ALICE, USD, 1))
    with refused("wrong proof"):
        rig.vault.claim(number, 0, THIEF, USD, 1, 0, [])
    with refused("wrong payouts"):
        rig.vault.claim_all(number, [(THIEF, USD, 1, 0)], 1)
