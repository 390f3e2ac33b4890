"""Debts are shared by the gain since the previous marks."""

from outcry.exchange.types import actions as asked
from outcry.exchange.types.actions import Side, Trigger
from outcry.features.perpetuals.types.events import DebtCancelled, LossShared
from tests.exchange.perpetual_world import BTC, ETH, USD, of, reduce, stop
from tests.exchange.perpetuals.test_band import privately, with_traders
from tests.exchange.perpetuals.test_orders import buy, reasons, sell


def paid(results, *traders):
    """The dollars of debts that each has paid out of a gain."""
    shared = [event for event in of(results, LossShared) if event.reason == "profit"]
    return [
        sum(event.units for event in shared if event.account == trader.address) // USD
        for trader in traders
    ]


def pair():
    """An honest short, and as large a one whose owner has a long account with little margin."""
    world, *people = with_traders(60_000, 60_000, 800, 30_000, 30_000)
    honest_long, honest, loser, winner, third = people
    world.trade(honest_long, honest, 1_000, 600_000)
    return world, honest, loser, winner, third


def test_the_price_of_entry_moves_no_debt_to_others():
    world, honest, loser, winner, third = pair()
    with world.large_fund():
        privately(world, winner, sell(570_000, 1_000), third)
        privately(world, third, sell(600_000, 1_000), loser)
    of_honest, of_winner = paid(world.set_price(552_000), honest, winner)
    assert of_honest == of_winner > 0


def test_a_take_profit_in_the_same_update_moves_no_debt_to_others():
    """It closes 4% above the new mark against a third account, which then has half of the gain."""
    world, honest, loser, winner, third = pair()
    world.insured_trade(loser, winner, 1_000, 600_000)
    world.must(third, sell(576_000, 1_000))
    world.must(winner, stop(Side.BUY, Trigger.FALLS, 560_000))
    of_honest, *of_owner = paid(world.set_price(552_000), honest, winner, third)
    assert world.size(winner) == 0
    assert abs(of_honest - sum(of_owner)) <= 1


def test_a_gain_that_is_given_away_in_the_auction_of_another_market_still_counts():
    world, honest, loser, winner, third = pair()
    world.insured_trade(loser, winner, 1_000, 600_000)
    world.tick(ms=10_000)
    world.trade(winner, third, 20_000, 315_000, ETH)
    of_honest, *of_owner = paid(world.set_price(552_000), honest, winner, third)
    assert min(of_owner) > 0
    assert abs(of_honest - sum(of_owner)) <= 1


def test_a_gain_that_a_hedge_moves_to_another_market_still_counts():
    world, honest, loser, winner, third = pair()
    world.insured_trade(loser, winner, 1_000, 600_000)
    world.trade(winner, third, 20_000, 300_000, ETH)
    world.prices[ETH] = 276_000
    of_honest, *of_owner = paid(world.set_price(552_000), honest, winner, third)
    assert of_owner == [0, of_honest] != [0, 0]


def test_an_older_profit_does_not_count_and_an_older_loss_does_not_spare():
    world, early, late, other, loser = with_traders(60_000, 60_000, 90_000, 800)
    for short, mark in ((early, 650_000), (late, 560_000)):
        world.set_price(mark)
        world.trade(other, short, 1_000, mark)
    world.set_price(600_000)
    world.insured_trade(loser, other, 1_000, 600_000)
    of_early, of_late = paid(world.set_price(570_000), early, late)
    assert of_early == of_late > 0


def test_a_maker_who_takes_over_at_the_new_mark_pays_nothing():
    world, honest, loser, winner, maker = pair()
    world.insured_trade(loser, winner, 1_000, 600_000)
    world.must(maker, buy(552_000, 1_000))
    results = world.set_price(552_000)
    assert (world.size(maker), paid(results, maker)) == (1_000, [0])
    assert paid(results, honest) == paid(results, winner) != [0]


def test_an_owner_of_many_accounts_leaves_no_more_debt_than_a_gap_beyond_the_maintenance_margin():
    """He can hand the rest of the margin to another account, by closing a part at a poor price."""
    world, _, loser, winner, third = pair()
    world.insured_trade(loser, winner, 1_000, 600_000)
    for _ in range(3):
        world.must(third, *[buy(570_000, 1)] * 60)
    assert reasons(world.must(loser, reduce(Side.SELL)))[-1] == "margin"
    world.must(third, asked.CancelAll(BTC))
    (held,) = world.margin(loser).positions
    (debt,) = of(world.set_price(552_000), DebtCancelled)
    assert 0 <= held.size * 48_000 * 100 - held.maintenance - debt.units < 3 * USD
