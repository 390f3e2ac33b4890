"""A wallet tells among how many owners a withdrawal hides, and what gives it away."""

import pytest

from outcry.features.notes.lib.clues import AT_ONCE_MS, EQUAL_FEES_MAX
from outcry.features.notes.lib.habits import Habit, assess
from outcry.features.notes.lib.records import Kind, Movement
from outcry.primitives.notes.entries import (
    BOX_BYTES,
    NO_RECIPIENT,
    SHIELD_BOX_BYTES,
    Shielding,
    Spending,
)

USD, ETH, FEE, DAY_MS, OTHERS = 0, 1, 10, 86_400_000, 20
MINE, NEW, ANOTHER, PAYER = (bytes([each]) * 20 for each in range(101, 105))
SHIELDED = 123_456
WORD = bytes(32)


def other(number):
    return bytes([1 + number]) * 20


class Pool:
    """Twenty others have each shielded more than this wallet, a day before it did."""

    def __init__(self, shielded=SHIELDED):
        self.entries, self.own, self.now_ms = [], [], 0
        for number in range(OTHERS):
            self.shield(other(number), 200_000 + 10_007 * number)
        if shielded:
            self.wait().shield(MINE, shielded)

    def wait(self, ms=DAY_MS):
        self.now_ms += ms
        return self

    def shield(self, account, units, token=USD):
        box = bytes(SHIELD_BOX_BYTES)
        self.entries.append(Shielding(self.now_ms, account, token, units, WORD, box))
        return self._note(Kind.SHIELDED, units, account, token) if account == MINE else self

    def spending(self, units, to, token=USD):
        hidden = (WORD,) * 3, (WORD,) * 3, WORD, WORD, bytes(BOX_BYTES)
        self.entries.append(Spending(self.now_ms, token, units + FEE, FEE, to, *hidden))
        return self

    def withdraw(self, units, to, token=USD):
        return self.spending(units, to, token)._note(Kind.WITHDRAWN, units, to, token)

    def receive(self, units):
        return self.spending(0, NO_RECIPIENT)._note(Kind.RECEIVED, units, b"", USD)

    def assess(self, units, to=NEW, token=USD):
        found = assess(iter(self.entries), self.own, token, units, to, self.now_ms, fee=FEE)
        assert 1 <= found.owners <= found.crowd
        return found.owners, [caution.habit for caution in found.warnings]

    def _note(self, kind, units, account, token):
        self.own.append(Movement(len(self.entries), self.now_ms, kind, token, units, 0, account))
        return self


def test_a_round_part_days_later_hides_among_all():
    assert Pool().wait().assess(50_000) == (OTHERS + 1, [])


def test_only_those_count_who_have_shielded_enough_of_the_token():
    pool = Pool().shield(ANOTHER, 49_999).shield(PAYER, 10**9, ETH).wait()
    assert pool.assess(50_000) == (OTHERS + 1, [])
    assert Pool(10**6).wait().assess(370_000) == (3 + 1, [])


def test_an_account_counts_once_however_often_it_shields():
    pool = Pool().shield(other(0), 300_000).shield(MINE, 400_000).wait()
    assert pool.assess(50_000) == (OTHERS + 1, [])


def test_the_shielding_account_hides_among_nobody():
    assert Pool().wait().assess(50_000, to=MINE) == (1, [Habit.SHIELDING_ACCOUNT])


@pytest.mark.parametrize("less", [FEE, (1 + EQUAL_FEES_MAX) * FEE, SHIELDED // 101])
def test_about_the_same_amount_hides_among_nobody(less):
    assert Pool().wait().assess(SHIELDED - less) == (1, [Habit.EQUAL_AMOUNTS])


def test_a_clearly_smaller_amount_is_not_the_same():
    assert Pool().wait().assess(SHIELDED * 98 // 100) == (OTHERS + 1, [])


def test_the_same_amount_hides_among_those_who_shielded_it_too():
    pool = Pool().shield(ANOTHER, SHIELDED).shield(PAYER, SHIELDED).wait()
    assert pool.assess(SHIELDED - FEE) == (3, [Habit.EQUAL_AMOUNTS])


def test_the_sum_of_two_shieldings_is_the_same_amount():
    pool = Pool().shield(MINE, 1_000 + 20_000).wait()
    assert pool.assess(SHIELDED + 21_000 - FEE) == (1, [Habit.EQUAL_AMOUNTS])


def test_what_is_visibly_left_is_the_same_amount():
    pool = Pool().wait().withdraw(50_000, MINE).wait()
    assert pool.assess(SHIELDED - 50_000 - 2 * FEE) == (1, [Habit.EQUAL_AMOUNTS])


def test_at_once_hides_among_those_who_have_just_shielded():
    assert Pool().shield(ANOTHER, 90_000).wait(AT_ONCE_MS).assess(50_000) == (2, [Habit.AT_ONCE])
    assert Pool().wait(AT_ONCE_MS + 1).assess(50_000) == (OTHERS + 1, [])


def test_parts_to_one_account_are_added_up():
    pool = Pool().wait().withdraw(50_000, NEW).wait()
    assert pool.assess(20_000) == (OTHERS + 1, [Habit.ONE_ACCOUNT])
    assert pool.assess(SHIELDED - 50_000 - 2 * FEE) == (1, [Habit.EQUAL_AMOUNTS, Habit.ONE_ACCOUNT])
    assert pool.assess(SHIELDED - 50_000 - 2 * FEE, to=ANOTHER) == (OTHERS + 1, [])


def test_parts_within_an_hour_are_added_up():
    pool = Pool().wait().withdraw(50_000, ANOTHER).spending(777, PAYER).wait(60_000)
    assert pool.assess(SHIELDED - 50_000 - 2 * FEE) == (1, [Habit.EQUAL_AMOUNTS, Habit.AT_ONCE])


def test_an_account_keeps_what_an_earlier_withdrawal_gave_away():
    assert Pool().withdraw(1_000, NEW).wait().assess(50_000) == (1, [Habit.ONE_ACCOUNT])


def test_two_tokens_to_one_account_hide_among_those_who_shielded_both():
    pool = Pool().shield(MINE, 900, ETH).shield(other(3), 800, ETH).wait().withdraw(100, NEW, ETH)
    assert pool.wait().assess(50_000) == (2, [Habit.ONE_ACCOUNT])


def test_those_who_have_visibly_left_hide_nobody():
    pool = Pool().wait().spending(200_000 - FEE, ANOTHER).spending(190_000, other(1)).wait()
    assert pool.assess(50_000) == (OTHERS - 2 + 1, [])


def test_private_payments_of_others_change_nothing():
    assert Pool().wait().spending(0, NO_RECIPIENT).assess(50_000) == (OTHERS + 1, [])


def test_a_payee_hides_among_all_who_could_have_paid():
    assert Pool(0).wait().receive(70_000).wait().assess(50_000) == (OTHERS, [])


def test_a_payee_who_takes_out_all_may_give_the_payer_away():
    pool = Pool(0).shield(PAYER, 70_000).wait().receive(70_000 - FEE).wait()
    assert pool.assess(70_000 - 2 * FEE) == (1, [Habit.EQUAL_AMOUNTS])


def test_a_payee_who_hurries_may_give_the_payer_away():
    pool = Pool(0).wait().shield(PAYER, 90_000).receive(70_000)
    assert pool.assess(50_000) == (1, [Habit.AT_ONCE])


def test_the_only_owner_of_a_token_hides_among_nobody():
    assert Pool().shield(MINE, 900, ETH).wait().assess(100, token=ETH) == (1, [])


@pytest.mark.parametrize("units", [0, 1, 2**63 - 1])
def test_any_amount_is_assessed_also_in_an_empty_pool(units):
    found = assess([], [], USD, units, NEW, now_ms=0)
    assert (found.owners, found.crowd, found.warnings) == (1, 1, ())
