"""Twenty things that went wrong on other exchanges, and do not here.

`tests.mutants.perpetuals` plants each mistake, and holds that its test then fails.
"""

from fractions import Fraction

from outcry.exchange.due import NOW
from outcry.exchange.types.actions import Side
from outcry.exchange.types.genesis import Market
from outcry.features.perpetuals.types.actions import AddMargin, Backstop, RemoveMargin
from outcry.features.perpetuals.types.events import Liquidating, MarginMoved, PositionChanged
from outcry.primitives.prices import Price
from tests.exchange.perpetual_world import (
    BTC,
    BTC_LOT,
    BTC_TOKEN,
    ETH,
    INSURANCE,
    LARGE_FUND,
    USD,
    USD_TOKEN,
    PerpetualWorld,
    of,
    reduce,
)
from tests.exchange.perpetuals.history import BookedWorld
from tests.exchange.world import buy, codes, sell

ALL_OUT = RemoveMargin(USD_TOKEN, 0)


def long_and_short(long=900, short=9_000, insurance=0):
    """1 BTC at 60,000, with so many dollars of margin."""
    world = BookedWorld(insurance * USD)
    alice, bob = world.trader(long * USD), world.trader(short * USD)
    world.insured_trade(alice, bob, 1_000, 600_000)
    return world, alice, bob


def test_01_one_account_against_all_others_goes_bankrupt_and_the_insurance_pays():
    world, alice, bob = long_and_short(insurance=5_000)
    world.set_price(588_000)
    assert world.market().open_lots == 0
    assert (world.margin(alice).value, world.margin(bob).value) == (0, (9_000 - 30 + 1_200) * USD)


def test_02_nobody_is_liquidated_with_the_first_block_after_an_outage():
    world, alice, _ = long_and_short()
    world.prices[BTC] = 588_000
    result = world.tick(ms=8 * 3_600_000)
    assert (world.market().state, world.market().reason) == ("halted", "outage")
    assert (of(result, Liquidating), world.size(alice)) == ([], 1_000)


def test_02_a_time_without_blocks_is_no_rest_if_there_are_positions():
    world = PerpetualWorld()
    world.trade(world.trader(1_000 * USD), world.trader(1_000 * USD), 10, 600_000)
    assert world.exchange.due_ms() == NOW
    world.tick(ms=10_000)
    assert world.market().reason == "outage"


def test_03_a_winner_takes_out_only_what_losers_have_paid():
    world, _, bob = long_and_short()
    world.prices[BTC] = 570_000
    result = world.tick(world.envelope(bob, ALL_OUT))
    assert [event.units for event in of(result, MarginMoved)] == [-(9_000 - 30 + 810 + 12) * USD]


def test_04_open_profit_cannot_leave():
    world, alice, _ = long_and_short(long=9_000)
    world.set_price(650_000)
    world.must(alice, ALL_OUT)
    assert world.margin(alice).cash == 6_500 * USD


def test_05_open_profit_opens_nothing():
    world, alice, _ = long_and_short(insurance=200_000)
    world.set_price(650_000)
    assert codes(world.act(alice, buy(650_000, 100, market=BTC))) == ["E213"]


def test_05_a_crowded_market_needs_more_margin_from_everybody():
    world = PerpetualWorld(LARGE_FUND)
    whales = [world.trader(40_000_000 * USD) for _ in range(2)]
    world.trade(*whales, 500_000, 600_000)  # 30 million: half of the way to the whole value
    small = world.trader(1_000 * USD)
    assert codes(world.act(small, buy(600_000, 34, market=BTC))) == ["E213"]
    world.must(small, buy(600_000, 32, market=BTC))


def test_06_a_tenth_of_all_positions_stays_when_margin_leaves():
    world, _, bob = long_and_short(insurance=200_000)
    world.must(bob, ALL_OUT)
    assert world.margin(bob).equity == 6_000 * USD


def test_07_the_insurance_never_holds_a_position():
    world, *_ = long_and_short(insurance=50_000)
    results = world.set_price(588_000)
    assert INSURANCE not in {event.account for event in of(results, PositionChanged)}


def test_08_trades_do_not_move_the_mark():
    world, alice, bob = long_and_short()
    world.trade(world.trader(1_000 * USD), bob, 1, 580_000)
    world.tick()
    assert (world.market().mark, world.size(alice)) == (600_000, 1_000)


def test_09_a_market_has_no_price_until_validators_have_reported_one():
    world = PerpetualWorld(opened=False)
    alice = world.trader(1_000 * USD)
    for _ in range(5):
        world.tick(said=[])
    assert (world.market().state, world.market().mark) == ("halted", 0)
    assert codes(world.act(alice, buy(10, 1, market=BTC))) == ["E215"]


def test_10_a_price_of_0_is_none():
    world, *_ = long_and_short()
    world.tick(said=[{BTC: 0}] * 4)
    assert (world.market().state, world.market().index) == ("stale", 600_000)


def test_11_a_feed_that_has_stopped_is_not_believed():
    world, _, bob = long_and_short()
    for _ in range(4):
        world.tick(said=[])
    assert codes(world.act(bob, sell(600_000, 1, market=BTC), ALL_OUT)) == ["E215", "E215"]


def test_12_one_report_near_0_does_not_draw_the_index_down():
    world = PerpetualWorld()
    world.tick(said=[{BTC: 600_000}, {BTC: 600_010}, {BTC: 600_020}, {BTC: 1}])
    assert (world.market().state, world.market().mark) == ("good", 600_000)


def test_12_a_validator_whose_sources_disagree_does_not_count():
    world = PerpetualWorld()
    world.tick(said=[[Price(BTC, 590_000, 10_001, 5)]] * 4)
    assert (world.market().state, world.market().mark) == ("stale", 600_000)


def test_13_two_sources_are_too_few_on_a_real_chain():
    world = PerpetualWorld(opened=False, chain_id=1, funding_ms=60_000)
    world.tick(said=[[Price(BTC, 600_000, 0, 2), Price(ETH, 300_000, 0, 3)]] * 4)
    assert (world.market(BTC).index, world.market(ETH).index) == (0, 300_000)


def test_14_collateral_is_worth_its_mark_whatever_the_spot_book_says():
    spot = Market("BTC-USD", BTC_TOKEN, USD_TOKEN, BTC_LOT, 100, 0, 0)
    world = PerpetualWorld(50_000 * USD, markets=[spot])
    heidi, ivan = world.trader(), world.trader()
    world.deposit(heidi.address, BTC_TOKEN, 21 * BTC_LOT)
    world.must(heidi, AddMargin(BTC_TOKEN, 20 * BTC_LOT), sell(6_000_000, 1))
    world.must(ivan, buy(6_000_000, 1), buy(5_000_000, 1))
    world.tick()
    assert world.margin(heidi).equity == 960 * USD


def test_15_deleveraging_keeps_the_average_price_of_what_is_left():
    world, _, bob = long_and_short()
    world.insured_trade(world.trader(9_000 * USD), bob, 500, 600_000)
    world.set_price(588_000)
    (held,) = world.margin(bob).positions
    assert (held.size, Fraction(held.cost, held.size * 100)) == (-500, 600_000)


def test_16_funding_of_less_than_a_unit_a_minute_adds_up():
    world = BookedWorld(funding_ms=1_000)
    alice, bob = world.trader(100 * USD), world.trader(100 * USD)
    world.trade(alice, bob, 1, 300_000, ETH)
    for _ in range(16):  # 0.625 units each
        world.tick()
    assert [world.margin(one).positions[0].funding for one in (alice, bob)] == [-10, 10]


def test_17_whoever_takes_a_part_of_a_liquidation_helps():
    world, alice, _ = long_and_short()
    world.must(world.trader(100 * USD), buy(594_000, 5, market=BTC))
    world.set_price(595_000)
    assert (world.size(alice), world.margin(alice).health) == (995, "liquidating")


def test_18_a_step_follows_the_last_at_once_if_the_price_goes_on_falling():
    world, alice, _ = long_and_short()
    world.must(world.trader(9_000 * USD), Backstop(buy(0, 1_000, market=BTC)))
    world.set_price(595_000)
    results = world.set_price(593_500)
    assert len(of(results, Liquidating)) == 1
    assert world.margin(alice).health != "liquidating"


def test_19_deleveraging_takes_the_same_part_of_all_in_the_first_class_and_no_more():
    world = BookedWorld(5_000 * USD)
    alice, rich = world.trader(900 * USD), world.trader(500_000 * USD)
    calm, first, second = (world.trader(units * USD) for units in (100_000, 900, 2_500))
    for buyer, seller, lots in ((alice, calm, 1_000), (rich, first, 1_000), (rich, second, 1_500)):
        world.insured_trade(buyer, seller, lots, 600_000)
    world.set_price(588_000)
    assert [world.size(one) for one in (calm, first, second)] == [-1_000, -600, -900]


def test_20_a_liquidation_is_taken_back_when_its_price_is_not_good_any_more():
    world, alice, bob = long_and_short()
    world.set_price(595_000)
    assert world.exchange.book(BTC).asks == [(592_510, 185)]
    world.fall_silent()
    assert codes(world.act(bob, reduce(Side.BUY))) == ["E209"]
    assert (world.size(alice), world.margin(alice).health) == (1_000, "waiting")
