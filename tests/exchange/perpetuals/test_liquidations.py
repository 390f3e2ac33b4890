"""Who is liquidated, who takes over, and who pays."""

import pytest

from outcry.exchange import BlockInput
from outcry.exchange.types import actions
from outcry.exchange.types.events import Closed, Disarmed, Triggered
from outcry.features.perpetuals.rules import liquidations
from outcry.features.perpetuals.types.actions import AddMargin, Backstop, RemoveMargin
from outcry.features.perpetuals.types.events import (
    InsurancePaid,
    Liquidating,
    LossShared,
    PositionChanged,
)
from tests.exchange.perpetual_world import (
    BTC,
    BTC_LOT,
    BTC_TOKEN,
    ETH,
    USD,
    USD_TOKEN,
    WALLET,
    PerpetualWorld,
    of,
    stop,
)
from tests.exchange.perpetuals.history import BookedWorld
from tests.exchange.perpetuals.test_mistakes import long_and_short
from tests.exchange.world import buy, codes, sell

DAY_MS = 86_400_000


def test_an_account_is_liquidated_at_the_price_that_it_was_told_and_not_a_tick_before():
    world, alice, bob = long_and_short(short=900)
    for trader, back in ((alice, 1), (bob, -1)):
        (held,) = world.margin(trader).positions
        assert of(world.set_price(held.liquidation_price + back), Liquidating) == []
        assert world.margin(trader).health == "warning"
        (found,) = of(world.set_price(held.liquidation_price), Liquidating)
        assert found.account == trader.address


def test_a_position_without_leverage_has_no_liquidation_price():
    world, alice, _ = long_and_short(long=61_000)
    assert world.margin(alice).positions[0].liquidation_price is None


def test_its_orders_are_cancelled_first_but_for_its_stops():
    world, alice, _ = long_and_short()
    world.must(
        alice,
        sell(700_000, 10, market=BTC),
        stop(actions.Side.SELL, actions.Trigger.FALLS, 500_000),
    )
    (result,) = world.set_price(595_000)
    kinds = [type(event).__name__ for event in result.events]
    assert (kinds[:3], of(result, Closed)[0].reason) == (
        ["Closed", "Liquidating", "Placed"],
        "liquidation",
    )
    assert len(world.exchange.account(alice.address).waiting_orders) == 1


def test_the_book_comes_first_then_backstop_offers_by_age_and_the_rest_stays():
    world, *_ = long_and_short(insurance=200_000)
    first, picky, second, bidder = (world.trader(1_000 * USD) for _ in range(4))
    world.must(first, Backstop(buy(0, 20, market=BTC)))
    world.must(picky, Backstop(buy(592_509, 500, market=BTC)))
    world.must(second, Backstop(buy(592_510, 30, market=BTC)))
    world.must(bidder, buy(594_000, 5, market=BTC))
    world.set_price(595_000)
    assert [world.size(one) for one in (bidder, first, picky, second)] == [5, 20, 0, 30]
    assert world.exchange.book(BTC).asks == [(592_510, 130)]
    assert world.market().waiting == 1


def test_a_backstop_offer_ends_if_its_account_cannot_afford_the_lots():
    world, *_ = long_and_short(insurance=200_000)
    carol = world.trader(200 * USD)
    world.must(carol, Backstop(buy(0, 200, market=BTC)), RemoveMargin(USD_TOKEN, 0))
    assert [event.reason for event in of(world.set_price(595_000), Disarmed)] == ["margin"]


def test_the_account_can_neither_change_nor_get_rid_of_its_liquidation():
    world, alice, _ = long_and_short()
    (found,) = of(world.set_price(595_000), Liquidating)
    smaller = actions.Replace(BTC, found.order, 592_510, 1, False, actions.SelfTrade.CANCEL_RESTING)
    cancel = actions.Cancel(BTC, found.order)
    assert codes(world.act(alice, smaller, cancel, actions.CancelAll(BTC))) == ["E249"] * 2
    assert codes(world.act(alice, actions.Together(), cancel))[0] == "E249"
    world.must(alice, actions.Together(), actions.CancelAll(BTC))
    assert world.exchange.book(BTC).asks == [(592_510, 185)]


def test_margin_that_comes_in_time_ends_a_liquidation():
    world, alice, bob = long_and_short()
    world.set_price(595_000)
    world.must(alice, AddMargin(USD_TOKEN, 100 * USD))
    world.must(bob, buy(595_000, 185, market=BTC))
    assert world.size(alice) == 1_000


def test_the_weakest_come_first_and_no_more_wait_in_the_book_than_an_update_offers(monkeypatch):
    monkeypatch.setattr(liquidations, "OFFERS_PER_UPDATE_MAX", 2)
    world = BookedWorld()
    bob, longs = world.trader(90_000 * USD), [world.trader(n * USD) for n in (920, 900, 910, 790)]
    for trader in longs:
        world.insured_trade(trader, bob, 1_000, 600_000)
    found = [event.account for event in of(world.set_price(594_000), Liquidating)]
    assert list(dict.fromkeys(found)) == [longs[at].address for at in (3, 1, 2)]


@pytest.mark.long
def test_small_bankrupts_are_not_all_closed_against_the_oldest_accounts():
    """One by one, each of their single lots would go to the first account of the class."""
    world = BookedWorld(5_000 * USD)
    shorts, rich = [world.trader(10_000 * USD) for _ in range(4)], world.trader(10_000 * USD)
    for short in shorts:
        world.trade(rich, short, 8, 600_000)
        for _ in range(2):
            world.trade(world.trader(USD), short, 1, 600_000)
    world.set_price(570_000)
    assert [world.size(short) for short in shorts] == [-8] * 4


def test_a_liquidation_waits_for_a_good_price_unless_the_account_has_less_than_nothing():
    for price, health, size in ((287_000, "waiting", 1_000), (280_000, "healthy", 0)):
        world, alice, bob = long_and_short(long=1_500)
        world.insured_trade(alice, bob, 10_000, 300_000, ETH)
        world.tick(said=[{ETH: price}] * 4, ms=4_000)
        assert (world.margin(alice).health, world.size(alice), world.size(alice, ETH)) == (
            health,
            size,
            0,
        )


def test_the_insurance_pays_a_tenth_of_its_money_in_a_day_also_on_its_first():
    world, *_ = long_and_short(insurance=30_000)
    results = world.set_price(540_000)
    assert [event.units for event in of(results, InsurancePaid)] == [3_001_200_000]
    assert [event.reason for event in of(results, LossShared)] == ["profit"]
    assert (world.perpetuals.funds().insurance_paid, world.perpetuals.funds().shared) == (
        3_001_200_000,
        2_188_800_000,
    )


@pytest.mark.parametrize(("ms", "paid"), [(1_000, 1), (DAY_MS, 2_700)])
def test_the_tenth_is_for_all_debts_of_a_day(ms, paid):
    """Fees that came in meanwhile raise it a little."""
    world, *_ = long_and_short(insurance=30_000)
    world.set_price(540_000)
    world.tick(ms=ms)
    world.set_price(540_000)
    world.insured_trade(world.trader(900 * USD), world.trader(9_000 * USD), 1_000, 540_000)
    (event,) = of(world.set_price(486_000), InsurancePaid)
    assert paid <= event.units // USD <= paid + 2


def test_what_winners_cannot_pay_is_shared_by_holders_before_idle_margin():
    world, alice, bob = long_and_short(short=40_000)
    idle, carol = world.trader(5_000 * USD), world.trader(90_000 * USD)
    world.insured_trade(bob, carol, 300_000, 300_000, ETH)
    world.set_price(292_250, ETH)  # bob needs most of what he will win as maintenance margin
    results = world.set_price(570_000)
    shared = {(event.account, event.reason) for event in of(results, LossShared)}
    assert shared == {
        (bob.address, "profit"),
        (bob.address, "socialised"),
        (carol.address, "socialised"),
    }
    assert (world.margin(alice).value, world.margin(idle).value) == (0, 5_000 * USD)
    assert world.balance(carol, USD_TOKEN) == (WALLET, 0)


def test_a_debt_that_only_the_rounding_of_funding_has_made_is_paid_from_the_pot():
    """No margin has anything, and neither has the insurance."""
    world = BookedWorld(funding_ms=1_000)
    house, (alice, bob) = world.perpetuals.clearing, (world.trader(), world.trader())
    contract, known = house.contracts[ETH], world.exchange.accounts.known
    for trader, lots in ((alice, 1), (bob, -1)):  # as if all that they had was lost to others
        house.fill(house.of(known(trader.address)), contract, lots, contract.mark, 0, "end")
    PerpetualWorld.carry_out(world, _next_second(world))
    assert [world.margin(one).value for one in (alice, bob)] == [0, 0]
    assert (world.market(ETH).open_lots, world.perpetuals.funds().held) == (0, 0)


def _next_second(world):
    last = world.blocks[-1]
    return BlockInput(last.height + 1, last.time_ms + 1_000, ())


def test_collateral_is_taken_as_far_as_the_insurance_could_buy_it_and_in_whole_lots():
    world = BookedWorld(600 * USD)
    heidi = world.trader()
    world.deposit(heidi.address, BTC_TOKEN, 20 * BTC_LOT)
    wanted = [AddMargin(BTC_TOKEN, units) for units in (11 * BTC_LOT, BTC_LOT + 1, 10 * BTC_LOT)]
    assert codes(world.act(heidi, *wanted)) == ["E217", "E217"]
    assert world.margin(heidi).equity == 480 * USD


def test_collateral_leaves_as_far_as_the_rest_is_a_tenth_of_the_positions():
    world = BookedWorld(6_000 * USD)
    heidi, ivan = world.trader(5 * USD), world.trader(3_000 * USD)
    world.deposit(heidi.address, BTC_TOKEN, 20 * BTC_LOT)
    world.must(heidi, AddMargin(BTC_TOKEN, 20 * BTC_LOT))
    world.trade(heidi, ivan, 1_000, 300_000, ETH)
    world.must(heidi, RemoveMargin(BTC_TOKEN, 0))
    assert world.margin(heidi).equity == 500_000 + 7 * 48 * USD


@pytest.mark.parametrize("price", [10**9, 2**31 - 1])
def test_no_price_makes_a_number_that_cannot_be_told_or_kept(price):
    world = PerpetualWorld()
    world.set_price(1_000)
    whales = [world.trader(10**10 * USD) for _ in range(2)]
    world.insured_trade(*whales, 9 * 10**10, 1_000)
    results = world.set_price(price)
    assert [event.size for event in of(results, PositionChanged)] == [0, 0]
    assert sum(world.margin(one).value for one in whales) == world.perpetuals.funds().held


def test_a_price_update_looks_only_at_accounts_near_their_limit():
    """Whoever is looked at gets new alarms, with a new stamp."""
    world = PerpetualWorld()
    bob, longs = world.trader(90_000 * USD), [world.trader(n * USD) for n in (900, *[9_000] * 5)]
    for trader in longs:
        world.insured_trade(trader, bob, 1_000, 600_000)
    world.tick()
    stamps = {margin: margin.stamp for margin in world.perpetuals.clearing.margins.values()}
    world.prices[BTC] = 597_000
    world.tick()
    looked = [margin for margin, stamp in stamps.items() if margin.stamp != stamp]
    assert [margin.account.address for margin in looked] == [longs[0].address]


def test_a_liquidation_spares_the_stop_loss_of_a_bracket_whose_entry_is_partly_filled():
    world = BookedWorld(200_000 * USD)
    alice, bob = world.trader(900 * USD), world.trader(100_000 * USD)
    world.must(bob, sell(600_000, 1_000, market=BTC))
    exit_ = stop(actions.Side.SELL, actions.Trigger.FALLS, 594_000, 1_001)
    world.must(alice, actions.Bracket(buy(600_000, 1_001, market=BTC), [exit_]))
    world.set_price(595_000)
    world.must(bob, buy(594_000, 1_000, market=BTC))
    assert of(world.set_price(594_000), Triggered)
    assert world.size(alice) == 0


def test_orders_that_only_close_keep_no_account_among_those_that_each_update_looks_at():
    """Their fees can be more than is free, and nothing is ever done about that."""
    world, alice, _ = long_and_short()
    world.must(alice, sell(2**31 - 1, 1_000, market=BTC))
    world.tick()
    assert (world.margin(alice).free < 0, world.perpetuals.alarms.near) == (True, set())
