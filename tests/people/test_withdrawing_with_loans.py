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
    with person.network(tmp_path_factory.mktemp("network"), proven=False) as running:
        yield running


def test_a_failed_repayment_keeps_its_token_and_the_next_run_repays_from_the_account(
    node, run, monkeypatch
):
    with invested(node, person.notes, person.loans) as ann:
        private = ann.notes.wallet(ann.wallet)
        private.withdraw("USD", "all", ann.address)
        with monkeypatch.context() as patch:
            patch.setattr(Borrower, "repay", unreachable)
            said = run(ann, "withdraw all --yes", code=1)
        assert WithdrawalIncomplete.code in said
        assert f"{StepBlocked.code}, the token is still needed to repay loan 1" in said
        assert [one.symbol for one in ann.balances() if one.free] == ["USD"]

        with monkeypatch.context() as patch:
            patch.setattr(Deals, "are_lenders_waiting", True)
            assert "E137" in run(ann, "withdraw all --yes", code=1)
        assert not any(position.debt for position in private.positions())
        report = ann.withdraw_all()
        assert report.is_complete, str((report.failed, report.left))


def test_lent_money_that_a_repayment_frees_is_redeemed_in_the_same_run(node):
    with invested(node, person.notes, person.loans) as ann:
        person.keep_too_little_to_repay(ann)
        report = ann.withdraw_all()
        assert report.is_complete, str((report.failed, report.left))
