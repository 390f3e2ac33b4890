"""Loans are paused whole: neither borrowers nor liquidators can act while the others cannot."""

import pytest

from outcry.exchange import BlockInput
from outcry.exchange.types.pauses import Pause
from outcry.features.loans.rules import Loans
from outcry.features.loans.rules.deals import CALM_MS
from outcry.features.loans.types.actions import Bid
from outcry.features.loans.types.errors import LendersWait
from outcry.features.notes.rules import Notes
from outcry.features.notes.types.actions import Shield
from tests.exchange import loan_world
from tests.exchange.loan_world import VALIDATORS, LoanWorld, lent
from tests.exchange.perpetual_world import ETH, ETH_TOKEN, USD, USD_TOKEN
from tests.exchange.recovering import Recovering, plant
from tests.exchange.world import codes, restored
from tests.sizes import sample


class Network(LoanWorld, Recovering):
    pass


@pytest.mark.parametrize(
    ("kind", "method", "paused"),
    sample(
        [(Loans, "act", "loans"), (Loans, "begin_block", "loans"), (Notes, "end_block", "notes")], 1
    ),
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


@pytest.mark.parametrize("paused", ["loans", "notes"])
@pytest.mark.exhaustive
def test_lenders_wait_for_rounds_after_a_pause(paused):
    world = lent(10_000)
    world.borrower(2_000, ETH=1)
    redemption = world.people[0].redeeming(1_000 * USD)
    height, pause = world.exchange.height + 1, Pause("feature", paused)
    world.carry_out(BlockInput(height, world.exchange.time_ms, (), pauses=(pause,)))
    world.set_price(100_000, ETH)
    world.exchange = restored(world.exchange)
    world.exchange.pauses.end_with_epoch(height)
    world.begin_epoch(*range(VALIDATORS))
    for _ in range(CALM_MS // 1_000):
        assert world.refusal(redemption) == LendersWait.code
        world.tick()
    world.begin_epoch(*range(VALIDATORS))  # an epoch that ends no pause causes no wait
    world.carry(redemption)


@pytest.mark.parametrize("paused", ["loans", "notes"])
def test_a_bid_can_be_ended_but_not_changed_in_a_pause(paused):
    world = LoanWorld()
    bidder = world.bidder(ETH_TOKEN, 50, 1)
    now = world.exchange.height + 1, world.exchange.time_ms
    world.carry_out(BlockInput(*now, (), pauses=(Pause("feature", paused),)))
    assert world.refusal(Bid(ETH_TOKEN, 0, 20 * USD), bidder) == "E277"
    world.act(bidder, Bid(ETH_TOKEN, 0, 0))
    assert world.balance(bidder, USD_TOKEN)[1] == 0


@pytest.mark.parametrize(
    ("units", "paused"), [(0, {"feature loans", "feature releases"}), (50 * USD, {"feature loans"})]
)
@pytest.mark.exhaustive
def test_releases_are_paused_only_if_one_of_them_fails(monkeypatch, units, paused):
    network = Network()
    plant(monkeypatch, Loans, "act")
    assert codes(network.act(network.carrier, Bid(ETH_TOKEN, 0, units))) == ["E277"]
    assert set(network.paused) == paused
