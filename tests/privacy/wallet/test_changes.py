"""The amounts that a wallet asks of a position."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.features.loans.rules.deals import SLACK_PARTS
from outcry.features.notes.lib.changes import Basis, largest_loan, rounded_shares, standard_parts
from outcry.features.notes.lib.faults import NotEnough
from outcry.features.notes.lib.planning import Intent, most_for_position, plan
from outcry.features.notes.lib.records import GIVEN_UP, Note
from outcry.primitives.notes import cover
from outcry.primitives.notes.cover import ONE
from outcry.primitives.notes.operations import Change, Quote
from outcry.privacy.statements import Position

USD = 10**6
INDEXES = st.integers(ONE, 50 * ONE)


@pytest.mark.parametrize(
    ("dollars", "index", "parts"),
    [(1_000, ONE + 9_000, [1_000]), (1_234, ONE, [1_000, 200, 20, 10]), (0.4, ONE, [])],
)
def test_a_loan_is_rounded_to_three_digits_and_sent_in_standard_parts(dollars, index, parts):
    shares = rounded_shares(int(dollars * USD), index, USD)
    assert [part // USD for part in standard_parts(shares, USD)] == parts


@given(st.integers(100, 10**9), INDEXES)
def test_rounding_changes_a_loan_by_little_and_takes_nine_proofs_at_most(dollars, index):
    units = cover.debt_units(dollars * USD, index)
    shares = rounded_shares(units, index, USD)
    parts = list(standard_parts(shares, USD))
    assert (sum(parts), len(parts) <= 9) == (shares, True)
    assert cover.debt_units(shares, index) == pytest.approx(units, rel=0.005)


@given(st.integers(0, 10**12), st.integers(0, 10**12), st.integers(1, 10**4), INDEXES)
def test_what_a_wallet_offers_to_borrow_or_take_out_is_covered(pledge, debt, price, index):
    basis = Basis.of(Quote((0, price * ONE, 0, 0), index), is_good=True)

    def position(pledge, debt):
        return Position((0, pledge, 0, 0), debt, 7, 0, 0, ())

    now = position(pledge, debt)
    more = rounded_shares(largest_loan(basis.borrowable(now), index, USD), index, USD)
    assert not more or basis.spare(position(pledge, debt + more)) >= 0
    less = basis.removable(now, 1)
    assert not less or basis.spare(position(pledge - less, debt)) >= 0
    assert less == pledge or basis.spare(position(pledge - less - 1, debt)) < 0


def deeds(price, index, shares=1_000 * USD):
    basis, held = Basis.of(Quote((0, price, 0, 0), index), True), Position((), 0, 7, 0, 0, ())
    loans = [basis.borrow(held, 0, sign * shares) for sign in (1, -1)]
    return [intent.deed for intent in (*loans, basis.move_collateral(held, 1, 1, 5))]


def test_the_low_digits_of_a_quote_do_not_reach_a_deed():
    assert deeds(3 * ONE, ONE + 1_000) == deeds(3 * ONE - 12_345, ONE + 13_345)


@given(st.integers(10**6, 10**15), INDEXES, st.sampled_from([USD, 5 * USD, 10**6 * USD]))
def test_rounded_deeds_keep_their_margins_and_stay_within_the_slack(price, index, shares):
    loan, repayment, _ = deeds(price, index, shares)
    assert 0.9939 * price < loan.prices[1] <= 0.995 * price
    for now in (index, index + 2 * index // (365 * 24 * 60)):
        assert loan.limit >= cover.borrowing_limit(now)
        for deed in (loan, repayment):
            due = cover.debt_units(deed.debt, now)
            assert due - abs(due) // SLACK_PARTS <= deed.lent <= due


@given(st.lists(st.integers(1, 100), max_size=6), st.integers(-20, 300), st.integers(0, 9))
def test_notes_are_merged_until_one_covers_a_change(amounts, units, fee):
    notes = [Note(at, 0, one, GIVEN_UP, bytes(32), bytes(32), 0) for at, one in enumerate(amounts)]
    intent = Intent(0, units, Change(0, True, 0, 0, 0, (0, 0, 0, 0)), 0, position=99)
    try:
        found = plan(notes, intent, fee)
    except NotEnough:
        assert units > most_for_position(notes, 0, fee) or units <= 0 < units + fee
        return
    for left in range(found.proofs, 1, -1):
        step = plan(notes, intent, fee)
        assert (step.proofs <= left, step.step.transfer) == (True, None)
        merged = sum(note.units for note in notes if note.place in step.step.places) - fee
        notes = [note for note in notes if note.place not in step.step.places]
        notes.append(Note(10 + left, 0, merged, GIVEN_UP, bytes(32), bytes(32), 0))
    last = plan(notes, intent, fee).step
    assert len(last.leaves) <= 2
    assert sum(note.units for note in notes if note.place in last.places) >= last.due
