"""The index, its guards, halts, and funding."""

from fractions import Fraction

import pytest

from outcry.exchange import BlockInput, EpochInput, Reported
from outcry.exchange.matching.auctions import clear
from outcry.exchange.types.actions import Lifetime, Side
from outcry.exchange.types.events import Filled
from outcry.exchange.types.faults import InvalidGenesis
from outcry.exchange.types.genesis import Market, Token
from outcry.features.perpetuals.rules import reopening
from outcry.features.perpetuals.rules.funding import premium, rate_for
from outcry.features.perpetuals.rules.oracle import Oracle
from outcry.features.perpetuals.rules.terms import terms_of
from outcry.features.perpetuals.types.actions import AddMargin, RemoveMargin
from outcry.features.perpetuals.types.events import Funded, FundingSettled, PriceStateChanged
from outcry.primitives.prices import Price
from tests.exchange.perpetual_world import (
    BTC,
    BTC_LOT,
    BTC_TOKEN,
    ETH,
    MARKETS,
    TOKENS,
    USD,
    USD_TOKEN,
    PerpetualWorld,
    of,
    reduce,
)
from tests.exchange.perpetuals.history import BookedWorld
from tests.exchange.world import World, buy, codes, make_genesis, restored, sell


@pytest.fixture
def world():
    made = BookedWorld(50_000 * USD, funding_ms=60_000)
    made.alice, made.bob = made.trader(9_000 * USD), made.trader(90_000 * USD)
    made.trade(made.alice, made.bob, 1_000, 600_000)
    return made


def seconds_until(world, state, said=None):
    for count in range(1, 100):
        world.tick(said=said)
        if world.market().state == state:
            return count
    return None


def test_the_perpetual_markets_come_behind_those_of_the_genesis():
    world = World(tokens=TOKENS, markets=MARKETS)
    assert codes(world.run(world.alice.envelope(AddMargin(USD_TOKEN, 5)))) == []
    symbols = [market.symbol for market in restored(world.exchange).markets]
    assert symbols == ["XOM-USD", "BTC-PERP", "ETH-PERP", "XOM-PERP"]


def test_reports_change_the_root():
    def root(*prices):
        world = World(funded=False, tokens=TOKENS, markets=MARKETS)
        return world.exchange.apply(BlockInput(1, 0, (), prices=prices)).root

    report = Reported(0, 0, [Price(BTC, 1, 0, 1)])
    assert root() != root(report)


def test_only_a_development_chain_has_xom_futures_or_other_minutes():
    genesis = make_genesis(tokens=TOKENS, markets=MARKETS, chain_id=1)
    assert [terms.asset for terms in terms_of(genesis)] == ["BTC", "ETH"]
    with pytest.raises(InvalidGenesis):
        PerpetualWorld(chain_id=1)


def test_a_dollar_with_two_decimals_has_larger_lots_and_a_taken_name_is_left_out():
    taken = Market("ETH-PERP", 0, 1, 1, 1, 0, 0)
    genesis = make_genesis(tokens=[Token("WBTC", 8), Token("USDC", 2)], markets=[taken], chain_id=1)
    (terms,) = terms_of(genesis)
    assert (terms.lot, terms.tick, terms.collateral) == (Fraction(1, 10), Fraction(1, 10), None)


@pytest.mark.long
def test_the_first_opening_takes_a_minute_and_a_price_of_10_000_ticks():
    world = PerpetualWorld(opened=False, chain_id=1, funding_ms=60_000)
    assert seconds_until(world, "good", [{BTC: 9_999}] * 4) is None
    world.fall_silent(), world.tick(said=[], ms=5_000)
    assert seconds_until(world, "good") == 60


def test_two_thirds_of_the_power_are_not_enough():
    world = PerpetualWorld(powers=[2, 1, 1, 2])
    assert seconds_until(world, "stale", [world.prices] * 3) == 4
    assert world.market().reporting_ppm == 666_666


def test_a_clock_that_is_ahead_does_not_make_a_report_last(world):
    time_ms = world.exchange.time_ms + 1_000
    ahead = [Reported(place, 2 * 10**12, [Price(BTC, 600_000, 0, 3)]) for place in range(4)]
    world.carry_out(BlockInput(world.exchange.height + 1, time_ms, (), prices=tuple(ahead)))
    assert seconds_until(world, "stale", []) == 4


def test_reports_of_places_and_markets_that_do_not_exist_are_dropped(world):
    before = world.perpetuals.price_reports(BTC)
    odd = (
        Reported(31, 0, [Price(BTC, 1, 0, 3)]),
        Reported(0, 0, [Price(0, 1, 0, 3), Price(2**62, 1, 0, 3)]),
    )
    world.carry_out(BlockInput(world.exchange.height + 1, world.exchange.time_ms, (), prices=odd))
    assert world.perpetuals.price_reports(BTC) == before


def test_while_validators_differ_positions_close_and_nothing_else_happens(world):
    world.must(world.bob, buy(600_000, 10, market=BTC))
    world.tick(said=[{BTC: 600_000}] * 2 + [{BTC: 606_001}] * 2)
    assert (world.market().state, world.market().mark) == ("unsure", 600_000)
    wanted = buy(500_000, 1, market=BTC), RemoveMargin(USD_TOKEN, 1), reduce(Side.SELL)
    assert codes(world.act(world.alice, *wanted)) == ["E215", "E215"]
    assert world.size(world.alice) == 990


def test_an_account_without_positions_takes_everything_out_whatever_the_price(world):
    carol = world.trader(5 * USD)
    world.deposit(carol.address, BTC_TOKEN, 3 * BTC_LOT)
    world.must(carol, AddMargin(BTC_TOKEN, 3 * BTC_LOT))
    world.fall_silent()
    world.must(carol, RemoveMargin(USD_TOKEN, 0), RemoveMargin(BTC_TOKEN, 0))
    assert world.margin(carol).equity == 0


def test_30_seconds_without_a_good_price_halt_and_ten_calm_ones_reopen(world):
    world.tick()
    assert seconds_until(world, "halted", []) == 3 + 30
    assert (world.market().reason, seconds_until(world, "good")) == ("silence", 10)


def test_a_restless_price_reopens_after_a_minute(world):
    world.tick(ms=10_000)
    for second in range(61):
        assert world.market().state == "halted"
        world.tick(said=[{BTC: 600_000 + 20_000 * (second % 2)}] * 4)
    assert world.market().state == "good"


def test_a_jump_halts_and_the_liquidation_meets_waiting_orders_at_one_price(world):
    carol, dave = world.trader(90_000 * USD), world.trader(90_000 * USD)
    world.prices[BTC] = 512_000
    changed = of(world.tick(), PriceStateChanged)
    assert changed == [PriceStateChanged(BTC, "halted", "jump", 600_000)]
    world.must(carol, buy(513_000, 400, market=BTC), buy(100, 1, market=BTC, lifetime=Lifetime.IOC))
    world.must(dave, buy(512_500, 900, market=BTC))
    assert codes(world.act(dave, buy(0, 1, market=BTC, lifetime=Lifetime.IOC))) == ["E280"]
    fills = of(world.set_price(512_000), Filled)
    assert {fill.price for fill in fills} == {512_500}
    assert world.size(carol) == 400
    assert world.exchange.open_orders(carol.address) == []


def test_margin_that_is_added_during_a_halt_saves_the_position(world):
    world.prices[BTC] = 400_000
    world.tick()
    world.must(world.alice, AddMargin(USD_TOKEN, 12_000 * USD))
    world.set_price(400_000)
    assert world.size(world.alice) == 1_000


def test_a_market_ends_below_1_000_ticks_and_returns_its_collateral(world):
    world.deposit(world.bob.address, BTC_TOKEN, BTC_LOT)
    world.must(world.bob, AddMargin(BTC_TOKEN, BTC_LOT), sell(900_000, 1, market=BTC))
    world.must(world.alice, AddMargin(USD_TOKEN, 60_000 * USD))
    world.set_price(999)
    assert (world.market().state, world.market().open_lots) == ("ended", 0)
    assert world.balance(world.bob, BTC_TOKEN) == (BTC_LOT, 0)
    refused = world.act(world.bob, buy(999, 1, market=BTC), AddMargin(BTC_TOKEN, BTC_LOT))
    assert codes(refused) == ["E201", "E217"]
    assert restored(world.exchange).perpetuals.market(BTC) == world.market()


@pytest.mark.parametrize(
    ("mean", "rate"),
    [(0, 100), (600, 100), (601, 101), (-400, 100), (-501, -1), (12_000, 7_500), (-9_000, -7_500)],
)
def test_the_rate_is_the_mean_premium_drawn_towards_the_interest(mean, rate):
    assert rate_for(mean * 720, 720) == rate


def test_a_premium_needs_50_000_dollars_that_could_trade(world):
    house = world.perpetuals.clearing
    carol = world.trader(100 * USD)
    world.trade(world.bob, carol, 10, 600_000)
    world.must(carol, *[reduce(Side.BUY, 606_000)] * 64)
    world.must(carol, *[reduce(Side.BUY, 606_000)] * 64)
    world.must(world.bob, buy(606_000, 823, market=BTC))
    assert premium(house, house.contracts[BTC]) == 0
    world.must(world.bob, buy(606_000, 1, market=BTC))
    assert premium(house, house.contracts[BTC]) == 10_000


def test_funding_comes_each_minute_and_shows_in_the_history(world):
    results = [world.tick() for _ in range(120)]
    assert [event for event in of(results, Funded) if event.market == BTC] == [
        Funded(BTC, 100, 600_000)
    ] * 2
    assert [event.units for event in of(results, FundingSettled)] == [-12_500, 12_500] * 2


def test_nobody_pays_for_an_outage(world):
    results = [world.tick(ms=3_600_000), *world.set_price(600_000)]
    assert of(results, Funded) == []


def test_who_sees_a_loss_coming_in_a_halt_cannot_trade_the_margin_away_in_another_market(world):
    friend = world.trader(9_000 * USD)
    world.prices[BTC] = 400_000
    world.tick()
    world.must(friend, sell(1_000_000, 1_000, market=ETH))
    assert codes(world.act(world.alice, buy(1_000_000, 1_000, market=ETH))) == ["E215"]


def test_a_place_that_changes_hands_loses_its_reports(world):
    oracle, holders = world.exchange.context.the(Oracle), [bytes([n]) * 20 for n in range(5)]
    oracle.begin_epoch(
        EpochInput(2, [], [], [], holders[:4], [1] * 4, bytes(32), [], [], 3_600_000)
    )
    world.tick()
    oracle.begin_epoch(
        EpochInput(
            3,
            [],
            [],
            [],
            [holders[0], holders[4], holders[2]],
            [1] * 3,
            bytes(32),
            [],
            [],
            3_600_000,
        )
    )
    assert [report.place for report in world.perpetuals.price_reports(BTC)] == [0, 2]


def test_a_loss_that_the_index_of_a_halt_shows_is_not_left_to_the_insurance():
    """Alice would close her other position cheaply against a friend, or buy dearly."""
    world = BookedWorld(1_000_000 * USD)
    alice, friend, bob = (world.trader(dollars * USD) for dollars in (10_000, 20_000, 100_000))
    world.trade(alice, bob, 1_000, 600_000)
    world.trade(alice, friend, 55_000, 300_000, ETH)
    world.must(alice, buy(306_000, 5_000, market=ETH))
    world.prices[BTC] = 510_000
    world.tick()
    assert not of(world.act(bob, sell(306_000, 5_000, market=ETH, lifetime=Lifetime.IOC)), Filled)
    world.must(friend, reduce(Side.BUY, 285_000, market=ETH))
    assert not of(world.act(alice, reduce(Side.SELL, market=ETH)), Filled)
    world.must(world.trader(20_000 * USD), buy(300_000, 55_000, market=ETH))
    world.must(alice, reduce(Side.SELL, market=ETH))
    assert world.size(alice, ETH) == 0


def test_orders_that_end_in_an_auction_have_its_price_sought_only_a_few_times(monkeypatch):
    """Each would have all others counted again. A limit beyond the band counts as its edge."""
    world, sought = BookedWorld(), []
    alice, bob, carol = (world.trader(10_000 * USD) for _ in range(3))
    world.trade(bob, alice, 100, 600_000)
    world.tick(ms=11_000)
    world.must(alice, *(reduce(Side.BUY, 700_000 + step) for step in range(50)))
    world.must(bob, sell(599_000, 10, market=BTC))
    world.must(carol, buy(601_000, 10, market=BTC))
    monkeypatch.setattr(reopening, "clear", lambda *sides: sought.append(1) or clear(*sides))
    results = world.set_price(600_000)
    assert len(sought) <= reopening.ROUNDS_MAX + 2  # the other markets reopen, too
    assert [(event.price, event.size) for event in of(results, Filled)] == [(630_000, 10)]


def test_an_order_that_may_not_close_at_its_price_makes_no_premium():
    world = BookedWorld()
    alice, bob = world.trader(900 * USD), world.trader(20_000 * USD)
    world.insured_trade(alice, bob, 900, 600_000)
    house = world.perpetuals.clearing
    for order in (reduce(Side.SELL, 570_000), sell(570_001, 900, market=BTC)):
        world.must(alice, order)
        assert premium(house, house.contracts[BTC]) == 0
