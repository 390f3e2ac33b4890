"""Orders in perpetual markets: the margin that they need, and every kind that spot markets have."""

import pytest

from outcry.exchange.snapshots import take
from outcry.exchange.types import actions as asked
from outcry.exchange.types.actions import Lifetime, Side, Trigger
from outcry.exchange.types.events import Closed, Disarmed, FeeShared, Filled, ParentEnded, Triggered
from outcry.exchange.types.genesis import FeeRules, FeeTier, Token
from outcry.features.perpetuals.rules.order_entry import ORDERS_PER_MARKET_MAX
from outcry.features.perpetuals.rules.plan import FOK_ORDERS_MAX
from outcry.features.perpetuals.types.actions import AddMargin, Backstop, RemoveMargin, SetLeverage
from tests.exchange.perpetual_world import (
    BTC,
    ETH,
    SPOT,
    USD,
    USD_TOKEN,
    XOM_PERP,
    PerpetualWorld,
    of,
    reduce,
    stop,
)
from tests.exchange.perpetuals.history import BookedWorld
from tests.exchange.world import codes, place

BUY, SELL, IOC, FOK = Side.BUY, Side.SELL, Lifetime.IOC, Lifetime.FOK


def buy(price, size, **changes):
    return place(BUY, price, size, **{"market": BTC} | changes)


def sell(price, size, **changes):
    return place(SELL, price, size, **{"market": BTC} | changes)


def reasons(result, kind=Closed):
    return [event.reason for event in of(result, kind)]


@pytest.fixture
def world():
    """Alice is long 100 lots with 1,000 USD; Bob is short, and has plenty."""
    made = BookedWorld(200_000 * USD)
    made.alice, made.bob = made.trader(1_000 * USD), made.trader(100_000 * USD)
    made.trade(made.alice, made.bob, 100, 600_000)
    return made


def test_leverage_is_20_unless_chosen(world):
    carol = world.trader(309 * USD, leverage=0)  # 300, and the fee
    assert codes(world.act(carol, buy(600_000, 101))) == ["E213"]
    world.must(carol, buy(600_000, 100))
    assert world.margin(carol).free == 0


def test_orders_on_both_sides_need_the_margin_of_the_larger_one(world):
    carol = world.trader(78 * USD)
    world.must(carol, buy(599_990, 100), sell(600_000, 100))
    assert world.margin(carol).initial == 60 * USD + 8_999_850 + 9 * USD


def test_what_an_order_would_lose_at_once_needs_margin_too(world):
    assert codes(world.act(world.trader(100 * USD), buy(610_000, 100))) == ["E213"]


def test_a_far_limit_is_judged_at_the_price_that_it_gets_and_does_not_rest_without_margin(world):
    carol = world.trader(100 * USD)
    world.must(world.bob, sell(600_000, 10))
    assert reasons(world.must(carol, buy(630_000, 100))) == ["filled", "margin"]
    assert world.size(carol) == 10


@pytest.mark.parametrize(
    ("action", "code"),
    [
        (reduce(BUY), "E216"),
        (reduce(SELL, market=ETH), "E216"),
        (sell(2**31, 1), "E207"),
        (buy(630_001, 1), "E253"),
        (buy(1, 2**40), "E248"),
        (SetLeverage(XOM_PERP, 11), "E218"),
        (SetLeverage(BTC, 2), "E213"),
        (SetLeverage(SPOT, 2), "E219"),
        (Backstop(buy(0, 1, market=SPOT)), "E219"),
        (Backstop(buy(0, 1, lifetime=IOC)), "E207"),
        (Backstop(buy(0, 10**6)), "E213"),
        (SetLeverage(99, 2), "E201"),
        (AddMargin(9, 1), "E217"),
        (AddMargin(USD_TOKEN, 10**15), "E105"),
        (RemoveMargin(USD_TOKEN, 392 * USD), "E214"),
        (asked.CloseAccount(), "E251"),
    ],
)
def test_a_refused_action_says_its_code_and_changes_nothing(world, action, code):
    before = world.perpetuals.record(), world.balance(world.alice, USD_TOKEN)
    assert codes(world.act(world.alice, action)) == [code]
    assert (world.perpetuals.record(), world.balance(world.alice, USD_TOKEN)) == before


def test_an_account_has_a_limited_number_of_orders_in_a_market(world):
    for _ in range(ORDERS_PER_MARKET_MAX // 50):
        world.must(world.bob, *[buy(500_000, 1)] * 50)
    assert codes(world.act(world.bob, buy(500_000, 1), buy(1, 1, market=ETH))) == ["E208"]


def test_an_order_pays_its_fee_rounded_up_once_however_many_fills_it_has(world):
    world.must(world.bob, *[sell(600_001, 1)] * 10)
    fills = of(world.must(world.alice, buy(600_001, 10)), Filled)
    assert sum(fill.taker_fee for fill in fills) == 900_002  # of 900,001.5
    assert {fill.maker_fee for fill in fills} == {30_001}


def test_a_reduce_only_order_is_cut_when_it_comes_and_when_it_trades(world):
    world.must(world.alice, reduce(SELL, 601_000, 10**6))
    assert world.exchange.book(BTC).asks == [(601_000, 100)]
    world.trade(world.bob, world.alice, 70, 600_000)
    result = world.must(world.bob, buy(601_000, 100, lifetime=IOC))
    assert (world.size(world.alice), reasons(result)) == (0, ["position", "unfilled"])


def test_a_replaced_order_stays_reduce_only(world):
    world.must(world.alice, reduce(SELL, 601_000, 50, client_id="a"))
    world.must(world.alice, asked.Replace(BTC, "a", 600_500, 500, False, asked.SelfTrade(1)))
    assert world.exchange.book(BTC).asks == [(600_500, 100)]


def test_a_replacement_needs_margin_for_itself_alone(world):
    world.must(world.alice, buy(599_000, 800, client_id="a"))
    world.must(world.alice, asked.Replace(BTC, "a", 599_100, 800, False, asked.SelfTrade(1)))
    assert world.exchange.book(BTC).bids == [(599_100, 800)]


def test_a_position_closes_no_more_than_5_percent_from_the_mark(world):
    world.must(world.bob, buy(570_000, 30), buy(569_999, 70))
    assert reasons(world.must(world.alice, reduce(SELL))) == ["filled", "unfilled"]
    assert reasons(world.must(world.alice, sell(1, 70))) == ["band"]
    assert world.size(world.alice) == 70


def test_a_closing_order_that_has_rested_cannot_leave_a_debt(world):
    """It needs no margin; but the mark may run away from it, and margin may leave."""
    carol = world.trader(100 * USD)
    world.trade(carol, world.bob, 100, 600_000)
    world.must(carol, reduce(SELL, 580_000))
    result = world.must(world.bob, buy(580_000, 100, lifetime=IOC))
    assert (reasons(result), world.size(carol)) == (["margin", "unfilled"], 100)


def test_fill_or_kill_counts_no_order_whose_account_cannot_trade(world):
    world.must(world.alice, *[reduce(SELL, 601_000)] * 2)
    assert codes(world.act(world.bob, buy(601_000, 101, lifetime=FOK))) == ["E206"]
    world.must(world.bob, buy(601_000, 100, lifetime=FOK))
    assert world.exchange.book(BTC).asks == []


def test_who_cannot_afford_orders_after_a_price_update_loses_the_newest(world):
    world.must(world.alice, sell(700_000, 100), *[buy(595_000, 260, client_id=n) for n in "abc"])
    assert reasons(world.set_price(590_000)) == ["margin"]
    assert [one.client_id for one in world.exchange.open_orders(world.alice.address)] == [
        "",
        "a",
        "b",
    ]


def test_a_stop_goes_by_the_mark_and_closes_the_whole_position(world):
    world.must(world.alice, stop(SELL, Trigger.FALLS, 590_000), stop(SELL, Trigger.RISES, 610_000))
    world.trade(world.trader(1_000 * USD), world.bob, 1, 580_000)
    world.trade(world.alice, world.bob, 50, 600_000)
    world.must(world.bob, buy(589_000, 500))
    results = world.set_price(590_000)
    assert [event.trade for event in of(results, Triggered)] == [0]
    assert (world.size(world.alice), reasons(results, Disarmed)) == (0, ["position"])


def test_a_stop_at_the_mark_or_beyond_is_refused(world):
    assert codes(world.act(world.alice, stop(SELL, Trigger.FALLS, 600_000))) == ["E245"]


def test_a_stop_comes_before_a_liquidation(world):
    carol = world.trader(75 * USD)
    world.trade(carol, world.bob, 100, 600_000)
    world.must(carol, stop(SELL, Trigger.FALLS, 597_000))
    world.must(world.bob, buy(596_000, 100))
    world.set_price(596_000)
    assert (world.size(carol), world.books.seen["Liquidating "]) == (0, 0)


def test_a_stop_without_offers_goes_on_until_there_are_some(world):
    world.must(world.alice, stop(SELL, Trigger.FALLS, 590_000))
    world.set_price(590_000)
    result = world.must(world.bob, buy(589_000, 500))
    assert (world.size(world.alice), reasons(result, ParentEnded)) == (0, ["filled"])


def test_a_trailing_stop_follows_the_mark(world):
    world.must(world.alice, stop(SELL, Trigger.FALLS, 590_000, trail=10_000))
    world.set_price(620_000)
    assert world.exchange.account(world.alice.address).waiting_orders[0].trigger == 610_000


def test_a_stop_for_the_next_position_outlives_the_one_that_the_same_envelope_closes(world):
    world.must(world.bob, buy(600_000, 200))
    world.must(world.alice, stop(SELL, Trigger.FALLS, 590_000))
    world.must(world.alice, sell(600_000, 200), stop(BUY, Trigger.RISES, 610_000))
    waiting = world.exchange.account(world.alice.address).waiting_orders
    assert [item.trigger for item in waiting] == [610_000]


def test_the_exits_of_a_bracket_are_for_all_that_its_entry_has_traded(world):
    carol = world.trader(1_000 * USD)
    exits = [stop(SELL, Trigger.RISES, 610_000, 30), stop(SELL, Trigger.FALLS, 590_000, 30)]
    world.must(world.bob, sell(600_000, 30))
    world.must(carol, asked.Bracket(buy(600_000, 30), exits))
    assert [item.size for item in world.exchange.account(carol.address).waiting_orders] == [30, 30]


def test_an_iceberg_hides_behind_what_is_shown(world):
    carol = world.trader(1_000 * USD)
    world.must(world.bob, asked.Iceberg(sell(600_000, 50), 10))
    world.must(carol, sell(600_000, 5))
    fills = of(world.must(world.alice, buy(600_000, 40, lifetime=FOK)), Filled)
    assert [fill.size for fill in fills] == [10, 5, 25]


def test_slices_wait_while_the_price_is_not_good(world):
    world.must(world.bob, sell(600_000, 100))
    world.fall_silent()
    world.must(world.alice, asked.Twap(buy(600_000, 30, lifetime=IOC), 3, 2_000))
    assert world.size(world.alice) == 100
    world.tick(), world.tick()
    assert world.size(world.alice) == 130


def test_orders_that_go_together_need_their_margin_together(world):
    both = asked.Together(), buy(599_000, 700), buy(598_000, 700)
    assert codes(world.act(world.alice, *both)) == ["E213", "E213"]
    world.must(world.alice, *both[:2], reduce(SELL, 610_000))
    assert len(world.exchange.open_orders(world.alice.address)) == 2


def test_a_private_offer_changes_positions_if_both_can_afford_it(world):
    carol = world.trader(10 * USD)
    world.must(world.bob, asked.Offer(sell(600_000, 100), carol.address, 0))
    (offer,) = world.exchange.offers(carol.address)
    assert codes(world.act(carol, asked.Accept(BTC, offer.offer, 100))) == ["E213"]
    world.must(carol, asked.Accept(BTC, offer.offer, 10))
    assert (world.size(carol), world.size(world.bob)) == (10, -110)


def test_a_preview_says_what_the_order_then_does(world):
    world.must(world.bob, sell(600_000, 100), sell(600_200, 100))
    order, before = buy(0, 200, lifetime=IOC), take(world.exchange)
    found = world.perpetuals.preview(world.alice.address, order)
    assert take(world.exchange) == before
    world.must(world.alice, order)
    assert (found.price, found.needed, found.refusal) == (600_100, 120 * USD, None)
    assert found.after == world.margin(world.alice)


def test_a_preview_names_the_refusal(world):
    assert world.perpetuals.preview(world.alice.address, buy(600_000, 500), 5).refusal[0] == "E213"


def test_a_network_without_dollars_has_no_perpetual_markets():
    world = PerpetualWorld(opened=False, tokens=[Token("XOM", 8), Token("EUR", 6)])
    assert world.perpetuals is None
    assert codes(world.act(world.trader(leverage=0), AddMargin(USD_TOKEN, 1))) == ["E219"]


def test_a_fill_or_kill_order_meets_a_limited_number_of_others(world):
    world.must(world.bob, *[sell(600_000, 1)] * (FOK_ORDERS_MAX + 1))
    assert codes(world.act(world.alice, buy(0, FOK_ORDERS_MAX + 1, lifetime=FOK))) == ["E206"]
    world.must(world.alice, buy(0, FOK_ORDERS_MAX, lifetime=FOK))


def test_fees_count_for_tiers_and_referrals_and_no_tier_lowers_them():
    rules = FeeRules(USD_TOKEN, [FeeTier(1, 500_000, 500_000, 100_000)], 100_000, 50_000)
    world = PerpetualWorld(200_000 * USD, fees=rules)
    alice, bob = world.trader(1_000 * USD), world.trader(1_000 * USD)
    world.must(alice, asked.Refer(bob.address))
    results = [world.trade(alice, bob, 100, 600_000) for _ in range(2)]
    assert [fill.taker_fee for fill in of(results, Filled)] == [9 * USD] * 2
    shared = [(item.reason, item.token, item.units) for item in of(results[1], FeeShared)]
    parts = ("rebate", 900_000), ("referral", 900_000), ("referred", 450_000)
    assert shared == [(reason, USD_TOKEN, units) for reason, units in parts]


def test_a_child_that_meets_an_order_and_trades_nothing_is_seen_to_end(world):
    """Here it meets its owner's order. The world audits each block."""
    order = buy(600_100, 30, lifetime=IOC, self_trade=asked.SelfTrade.CANCEL_INCOMING)
    placed = world.must(world.bob, sell(600_000, 30), asked.Twap(order, 2, 4_000))
    results = [placed, *(world.tick() for _ in range(6))]
    assert (reasons(results), reasons(results, ParentEnded)) == (["self"] * 2, ["over"])
