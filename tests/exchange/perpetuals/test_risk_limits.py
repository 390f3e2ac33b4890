"""Initial margin and a cap on open interest follow the insurance fund."""

from random import Random

import pytest

from outcry.exchange.types import actions as asked
from outcry.exchange.types.actions import Lifetime, Side, Trigger
from outcry.exchange.types.events import Closed, Triggered
from outcry.features.perpetuals.rules.risk_limits import limits_for
from outcry.features.perpetuals.types.actions import (
    AddMargin,
    Backstop,
    Isolate,
    Leveraged,
    RemoveMargin,
)
from outcry.features.perpetuals.types.events import DebtCancelled, LossShared, PositionChanged
from tests.exchange.perpetual_world import (
    BTC,
    ETH,
    FIRST,
    INSURANCE,
    USD,
    USD_TOKEN,
    PerpetualWorld,
    of,
    reduce,
)
from tests.exchange.perpetuals.test_band import privately, with_traders
from tests.exchange.perpetuals.test_orders import buy, reasons, sell
from tests.exchange.world import codes, place, restored
from tests.sizes import sized

MARK = FIRST[BTC]
THRESHOLD, CAP = 166, 4_166  # with an empty fund: 10,000 and 250,000 USD in lots of 60 USD
LOT_DOLLARS = {BTC: 60, ETH: 3}


def with_open_interest(lots, *dollars):
    """Return a world, a long and a short account with ample margin, and further traders."""
    world, long, short, *others = with_traders(200_000, 200_000, *dollars)
    world.trade(long, short, lots, MARK)
    return world, long, short, *others


def debts(results):
    return sum(event.units for event in of(results, DebtCancelled))


def test_a_hedged_pair_with_the_least_margin_does_not_gain_from_a_gap():
    world, _, _, loser, winner = with_open_interest(1_000, 6_089, 9_000)
    assert codes(world.act(loser, buy(MARK, 1_000))) == ["E213"]
    world.must(loser, AddMargin(USD_TOKEN, USD))
    world.trade(loser, winner, 1_000, MARK)
    world.set_price(552_000)
    assert world.margin(loser).value + world.margin(winner).value == (6_090 + 9_000 - 120) * USD


def test_an_empty_fund_allows_the_highest_leverage_up_to_the_threshold_of_all_accounts():
    world, _, short, first, second = with_open_interest(THRESHOLD - 100, 69, 1)
    assert world.market().limits == (THRESHOLD, CAP)
    world.trade(first, short, 100, MARK)
    assert codes(world.act(second, buy(MARK, 1))) == ["E213"]


def test_a_payment_into_the_fund_raises_both_limits_also_after_a_restart():
    world, trader = with_traders(790)
    world.deposit(INSURANCE, USD_TOKEN, 60_000 * USD)
    assert restored(world.exchange).perpetuals.market(BTC).limits == (1_000, 10_000)
    world.must(trader, buy(MARK, 1_000))


@pytest.mark.parametrize("markets", [10, 11, 35])
def test_the_budgets_of_all_markets_together_are_no_more_than_the_fund(markets):
    assert markets * limits_for(10**6, markets, 1, 1).threshold // 10 <= 10**6


def test_every_way_to_place_an_order_needs_the_gap_margin():
    world, _, short, trader = with_open_interest(THRESHOLD, 100)
    order = buy(MARK, 100)
    for action in (Isolate(order, 100 * USD, 100), Leveraged(order, USD, 100), Backstop(order)):
        assert codes(world.act(trader, action)) == ["E213"]
    assert codes(privately(world, short, sell(MARK, 100), trader)) == ["E213"]


def test_orders_that_have_waited_are_judged_by_the_open_interest_when_they_trade():
    world, long, short, resting, waiting = with_open_interest(1, 100, 100)
    world.must(resting, buy(MARK - 1, 100))
    world.must(waiting, asked.Conditional(buy(MARK, 100), Trigger.RISES, MARK + 1, 0, ""))
    world.trade(long, short, THRESHOLD, MARK)
    assert reasons(world.must(short, sell(MARK - 1, 100))) == ["margin"]
    assert of(world.set_price(MARK + 1), Triggered)
    assert (world.size(resting), world.size(waiting)) == (0, 0)


def test_the_gap_margin_can_neither_leave_nor_back_a_high_leverage_in_another_market():
    world, _, short, trader = with_open_interest(THRESHOLD, 700)
    world.trade(trader, short, 100, MARK)
    assert codes(world.act(trader, place(Side.BUY, FIRST[ETH], 1_000, market=ETH))) == ["E213"]
    world.must(trader, RemoveMargin(USD_TOKEN, 0))
    assert world.margin(trader).value == 600 * USD


def test_no_trade_takes_the_open_interest_above_the_cap_and_resting_orders_stay():
    world, long, short = with_open_interest(CAP - 10)
    world.must(short, sell(MARK, 10), sell(MARK, 10))
    assert codes(world.act(long, buy(MARK, 20, lifetime=Lifetime.FOK))) == ["E248"]
    assert reasons(world.must(long, buy(MARK, 20))) == ["filled", "cap"]
    assert codes(world.act(long, buy(MARK, 1))) == ["E248"]
    assert codes(privately(world, short, sell(MARK, 1), long)) == ["E248"]
    assert world.market().open_lots == CAP
    assert len(world.exchange.open_orders(short.address, BTC)) == 1


def test_at_the_cap_a_bid_above_the_mark_does_not_keep_sellers_from_an_exit():
    world, long, short, newcomer = with_open_interest(CAP, 100_000)
    world.must(long, buy(629_000, 1))
    world.must(short, reduce(Side.BUY, MARK + 600, 1_000))
    assert reasons(world.must(newcomer, sell(MARK + 600, 1_000))) == ["cap", "filled", "filled"]
    assert world.size(short) == 1_000 - CAP


def test_at_the_cap_an_ask_below_the_mark_cannot_stay_to_set_the_funding_rate():
    world, _, short, newcomer = with_open_interest(CAP, 100_000)
    world.must(short, sell(594_000, 900))
    assert reasons(world.must(newcomer, buy(594_000, 900))) == ["cap"]
    assert not world.exchange.open_orders(short.address, BTC)


def test_an_auction_keeps_the_cap():
    world, long, short = with_open_interest(CAP)
    world.tick(ms=10_000)
    world.trade(long, short, 1, MARK)
    assert [event.reason for event in of(world.set_price(MARK), Closed)] == ["cap"]


def test_orders_that_only_rest_use_up_neither_limit():
    world, _, short, blocker, trader = with_open_interest(1, 200_000, 69)
    world.must(blocker, buy(MARK - 1, 2 * CAP), sell(MARK + 1, 2 * CAP))
    world.trade(trader, short, 100, MARK)
    assert world.size(trader) == 100


@pytest.fixture
def above_the_cap():
    """A world whose fund is gone, a long account at the highest leverage, and a newcomer."""
    world, long, short, trader, newcomer = with_traders(200_000, 200_000, 800, 9_000)
    with world.large_fund():
        world.trade(long, short, 2 * CAP, MARK)
        world.trade(trader, short, 1_000, MARK)
        world.must(trader, buy(MARK - 10, 1))
        before = world.margin(trader).positions, world.margin(short).withdrawable
    assert not of([world.tick(), world.tick()], Closed)
    assert world.market().limits == (THRESHOLD, CAP)
    assert (world.margin(trader).positions, world.margin(short).withdrawable) == before
    return world, trader, newcomer


def test_above_the_cap_a_position_can_be_closed_against_a_newcomer(above_the_cap):
    world, trader, newcomer = above_the_cap
    world.trade(newcomer, trader, 400, MARK)
    world.trade(newcomer, trader, 600, MARK, taker=trader)
    assert (world.size(trader), world.size(newcomer)) == (0, 1_000)


def test_above_the_cap_liquidations_and_deleveraging_work(above_the_cap):
    world, trader, newcomer = above_the_cap
    world.must(newcomer, Backstop(buy(0, 300)))
    causes = {event.cause for event in of(world.set_price(552_000), PositionChanged)}
    assert causes >= {"liquidation", "deleveraging"}
    assert (world.size(trader), world.size(newcomer)) == (0, 300)


def test_a_fund_that_shrinks_lowers_the_limits_and_liquidates_nobody():
    world = PerpetualWorld(60_000 * USD)
    loser, bystander, short = (world.trader(each * USD) for each in (790, 790, 50_000))
    world.trade(loser, short, 1_000, MARK)
    world.trade(bystander, short, 20_000, FIRST[ETH], ETH)
    world.set_price(552_000)
    world.tick()
    assert world.market(ETH).limits.threshold < world.size(bystander, ETH) == 20_000
    assert world.margin(bystander).health == "healthy"


class Attack:
    """One owner's accounts, which try to hold as much as they can with the least margin."""

    def __init__(self, seed):
        self.draw = draw = Random(seed)
        fund = draw.choice((0, 20_000, 100_000))
        self.world = world = PerpetualWorld(fund * USD)
        self.side = draw.choice(list(Side))
        self.threshold = max(fund, 10_000)
        self.hedge = world.trader(10**7 * USD)
        accounts = [world.trader() for _ in range(draw.randint(1, 8))]
        for market in (BTC, ETH):  # first a part of the threshold, at almost the highest leverage
            dollars = self.threshold // draw.choice((1, 1, 2))
            trader, lots = world.trader(dollars * USD // 60), dollars // LOT_DOLLARS[market]
            pair = (trader, self.hedge) if self.side is Side.BUY else (self.hedge, trader)
            world.trade(*pair, lots, FIRST[market], market)
        for _ in range(40):
            step = draw.choices((self.open, self.hand_over, self.withdraw), (5, 2, 1))[0]
            step(draw.choice(accounts), draw.choice((BTC, ETH)))

    def open(self, trader, market):
        """Add what the preview asks for, and trade as maker, as taker, or later."""
        draw, world = self.draw, self.world
        lots = self.threshold * draw.choice((1, 3, 9, 50, 90)) // 10 // LOT_DOLLARS[market]
        order = place(self.side, FIRST[market], lots, market=market)
        missing = -world.perpetuals.preview(trader.address, order).after.free
        world.act(trader, AddMargin(USD_TOKEN, max(1, missing)))
        other = place(self.side.opposite, FIRST[market], 2 * lots, market=market)
        for turn in draw.sample([(trader, order), (self.hedge, other)], draw.choice((1, 2, 2, 2))):
            world.act(*turn)
        world.must(self.hedge, asked.CancelAll(market))

    def hand_over(self, trader, market):
        """Close a part at the edge of the band, which moves margin to the hedge."""
        lots = max(1, abs(self.world.size(trader, market)) // self.draw.choice((1, 2, 12)))
        order = place(self.side, self.against(FIRST[market], 50), lots, market=market)
        self.world.act(self.hedge, order)
        self.world.act(trader, reduce(self.side.opposite, size=lots, market=market))
        self.world.must(self.hedge, asked.CancelAll(market))

    def withdraw(self, trader, market):
        self.world.act(trader, asked.CancelAll(market), RemoveMargin(USD_TOKEN, 0))

    def against(self, price, permille):
        return price + price * permille // 1_000 * (-1 if self.side is Side.BUY else 1)

    def move(self, markets, permille):
        """Move these markets against the accounts in one price update, and return its block."""
        for market in markets:
            self.world.prices[market] = self.against(self.world.prices[market], permille)
        return self.world.tick()

    @property
    def budget(self):
        return max(self.world.insured // 10, 1_000 * USD)


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(sized(2, 200)))
def test_a_gap_leaves_no_more_debt_than_its_part_of_the_threshold(seed):
    attack = Attack(seed)
    markets = attack.draw.choice(([BTC], [ETH], [BTC, ETH]))
    permille, is_funded = attack.draw.choice((80, 100)), attack.world.insured >= 1_000 * USD
    bound = len(markets) * 10 * attack.budget * permille // 1_000
    result = attack.move(markets, permille)
    assert 0 < debts(result) <= bound
    if is_funded and len(markets) == 1:
        assert not of(result, LossShared)


@pytest.mark.long
@pytest.mark.parametrize("seed", range(sized(1, 200)))
def test_after_a_slow_move_a_gap_leaves_no_more_debt_than_its_part_of_the_cap(seed):
    attack = Attack(seed)
    cap = max(100 * attack.budget, 250_000 * USD)
    assert attack.world.market().open_lots * LOT_DOLLARS[BTC] * USD <= cap
    for _ in range(20):
        attack.move([BTC, ETH], 4)
    bound = cap * attack.world.market().mark // MARK // 10
    assert debts(attack.move([BTC], 100)) <= bound
