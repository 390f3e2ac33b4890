"""Withdrawing everything repays loans first, from whatever money can be had."""

import pytest

from outcry.client.unwinding.plans import StepBlocked, WithdrawalIncomplete
from outcry.features.loans.client.borrower import Borrower
from outcry.features.loans.rules.deals import Deals
from tests.people import person
from tests.people.commands import unreachable
from tests.people.person import invested

pytestmark = pytest.mark.long


@pytest.fixture
def node(tmp_path_factory):
    """A network for each test, whose outcome depends on who else has lent."""
    with person.network(tmp_path_factory.mktemp("network"), proven=False) as running:
        yield running


def test_a_failed_repayment_keeps_its_token_and_the_next_run_repays_from_the_account(
    node, run, monkeypatch
):
    with invested(node, person.notes, person.loans) as ann:
        ann.notes.wallet(ann.wallet).withdraw("USD", "all", ann.address)
        with monkeypatch.context() as patch:
            patch.setattr(Borrower, "repay", unreachable)
            said = run(ann, "withdraw all --yes", code=1)
        assert WithdrawalIncomplete.code in said
        assert f"{StepBlocked.code}, the token is still needed to repay loan 1" in said
        assert [one.symbol for one in ann.balances() if one.free] == ["USD"]
        report = ann.withdraw_all()
        assert report.is_complete, str((report.failed, report.left))


def test_a_loan_is_repaid_from_the_account_while_lenders_wait(node, run, monkeypatch):
    with invested(node, person.notes, person.loans, person.other_lender) as ann:
        private = ann.notes.wallet(ann.wallet)
        private.withdraw("USD", "all", ann.address)
        with monkeypatch.context() as patch:
            patch.setattr(Deals, "are_lenders_waiting", True)
            assert "E137" in run(ann, "withdraw all --yes", code=1)
        assert not any(position.debt for position in private.positions())
        report = ann.withdraw_all()
        assert report.is_complete, str((report.failed, report.left))


def test_lent_money_repays_a_loan_if_lenders_wait_only_while_the_plan_is_read(node, monkeypatch):
    with invested(node, person.notes, person.loans, person.other_lender) as ann:
        person.keep_too_little_to_repay(ann)
        with monkeypatch.context() as patch:
            patch.setattr(Deals, "are_lenders_waiting", True)
            plan = ann.plan_withdraw_all()
        assert [one.what for one in plan.waiting if one.place == "loan"] == []
        report = ann.withdraw_all(plan)
        assert report.is_complete, str((report.failed, report.left))


def test_lent_money_that_a_repayment_frees_is_redeemed_in_the_same_run(node):
    with invested(node, person.notes, person.loans) as ann:
        person.keep_too_little_to_repay(ann)
        report = ann.withdraw_all()
        assert report.is_complete, str((report.failed, report.left))


def test_a_loan_that_the_account_covers_does_not_depend_on_a_redemption(node, monkeypatch):
    with invested(node, person.notes, person.loans, person.other_lender, person.small_loan) as ann:
        person.keep_too_little_to_repay(ann)
        monkeypatch.setattr(Deals, "are_lenders_waiting", True)
        ann.withdraw_all()
        assert [one.number for one in ann.notes.wallet(ann.wallet).positions() if one.debt] == [1]
