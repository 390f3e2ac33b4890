"""Loans are paused whole: neither borrowers nor liquidators can act while the others cannot."""

import pytest

from outcry.features.loans.rules import Loans
from outcry.features.notes.rules import Notes
from outcry.features.notes.types.actions import Shield
from tests.exchange import loan_world
from tests.exchange.loan_world import LoanWorld, lent
from tests.exchange.perpetual_world import ETH, USD, USD_TOKEN
from tests.exchange.recovering import Recovering, plant
from tests.exchange.world import codes


class Network(LoanWorld, Recovering):
    pass


@pytest.mark.parametrize(
    ("kind", "method", "paused"),
    [(Loans, "act", "loans"), (Loans, "begin_block", "loans"), (Notes, "end_block", "notes")],
)
@pytest.mark.long
def test_collateral_stays_and_nobody_is_liquidated(monkeypatch, kind, method, paused):
    monkeypatch.setattr(loan_world, "LoanWorld", Network)
    network = lent(10_000)
    borrower = network.borrower(2_000, ETH=1)
    for price in (275_000, 255_000, 249_000):
        network.set_price(price, ETH)
    liquidation, repayment = network.proved(network.proposal()), borrower.borrowing(-1_000)
    plant(monkeypatch, kind, method)
    assert codes(network.act(network.validators[0], liquidation)) == ["E277"]
    assert codes(network.act(network.carrier, repayment)) == ["E277"]
    assert network.paused == [f"feature {paused}"]
    network.set_price(250_000, ETH)


def test_nobody_is_liquidated_while_nobody_can_shield_money_to_repay(monkeypatch):
    network = Network()
    plant(monkeypatch, Notes, "act")
    network.act(network.carrier, Shield(USD_TOKEN, 10 * USD, (1).to_bytes(32, "big"), bytes(64)))
    assert network.loans in network.exchange.pauses.features
