"""A pool never crosses its book, and does not quote while its providers cannot leave."""

import pytest

from outcry.exchange import BlockInput
from outcry.exchange.due import NOW
from outcry.exchange.pauses import action_pause, feature_pause
from outcry.exchange.snapshots import take as snapshot
from outcry.exchange.types.actions import CancelAll, Conditional, Side, Trigger
from outcry.exchange.types.events import Closed, Halted, Reopened, Triggered
from outcry.exchange.types.resolutions import Suspend
from outcry.features.amm.rules import Amm
from outcry.features.amm.types.actions import RemoveLiquidity
from outcry.primitives.liquidity.lots import NO_KEY
from tests.exchange.world import buy, codes, place, restored, sell
from tests.features.amm.rules.world import HALTING, PRICE, LiquidityWorld, add, events, fills, take
from tests.features.funds.rules.world import FundWorld
from tests.features.marketplace.rules.world import Shop

FAR, SCREEN = 10**11, 65  # so many positions have more bounds than a pool looks through
ASK, HIDDEN_BID = PRICE + 1, 5 * PRICE


def with_hidden_bid(ask=ASK, **terms):
    """A deep book, and a pool whose bid above the asks lies behind positions without a lot."""
    world = LiquidityWorld(**terms)
    world.do(world.carol, sell(PRICE, 1), sell(ask, 10**6), buy(PRICE - 1, 10**6))
    world.do(world.bob, take(Side.BUY, 1))
    for upper in range(world.bound_at(FAR), 0, -120)[:SCREEN]:
        world.provide(upper - 60, upper, 0, 10**6, price=FAR)
    lower = world.bound_at(HIDDEN_BID)
    world.provide(lower, lower + 60, 0, 10**6)
    return world


def uncover(world, *then):
    """Remove the positions that hide the bid; more actions can follow in the same block."""
    actions = *map(RemoveLiquidity, range(1, SCREEN + 1)), *then
    return world.run(*(world.alice.envelope(one, last_valid=999) for one in actions))


def test_no_trade_is_printed_above_the_best_ask():
    [(price, _, _)] = fills(uncover(with_hidden_bid(), take(Side.SELL, 1)))
    assert price <= ASK


def test_the_pool_takes_the_crossed_orders_at_their_price_in_the_next_block():
    world = with_hidden_bid()
    world.do(world.bob, Conditional(buy(1, 1), Trigger.RISES, ASK, 0, ""))
    uncover(world)
    twin = restored(world.exchange)
    assert world.amm.due_ms() == twin.context.the(Amm).due_ms() == NOW
    result = world.run()
    assert {(price, is_pools) for price, _, is_pools in fills(result)} == {(ASK, True)}
    assert events(result, Triggered)
    assert twin.apply(world.blocks[-1]) == result
    assert world.amm.due_ms() != NOW


def test_the_rest_of_an_order_does_not_cross_a_lot_that_its_own_trade_has_uncovered():
    world, high = LiquidityWorld(), 10**9
    top = world.bound_at(high)
    for width, hundredths in (60, 202), (120, 201), (180, 201):
        world.provide(
            top - width, top, 0, hundredths * high // 100, price=high, is_range_order=True
        )
    world.provide(top - 12_000, top - 11_940, 0, 100 * high)
    for upper in range(top - 300, 0, -120)[:63]:  # with the range orders, just too many
        world.provide(upper - 60, upper, 0, 10**6)
    world.do(world.bob, sell(PRICE, 20))
    twin, result = restored(world.exchange), world.run()
    assert fills(result)
    assert twin.apply(world.blocks[-1]) == result


def test_an_ask_below_the_band_is_taken_at_its_edge():
    world = with_hidden_bid(rules=HALTING)
    world.do(world.carol, CancelAll(0), sell(1, 1))
    uncover(world)
    lowest, _ = world.pool.book.band
    assert fills(world.run()) == [(lowest, 1, True)]


def test_a_pool_does_not_quote_while_shares_of_its_fund_cannot_be_redeemed():
    world = FundWorld()
    world.buy()
    assert fills(world.ask(world.bob, take(Side.SELL, 10)))
    world.vote(Suspend("feature", "notes", 1))
    assert fills(world.ask(world.bob, take(Side.SELL, 10))) == []


def test_the_pool_quotes_again_once_the_crossed_orders_are_cancelled():
    world = with_hidden_bid(ask=2 * PRICE, rules=HALTING)
    uncover(world)
    assert (fills(world.run()), world.pool.book.bids.pool_key) == ([], NO_KEY)  # beyond the band
    assert world.amm.due_ms() != NOW
    world.do(world.carol, CancelAll(0))
    twin = restored(world.exchange)
    assert twin.engine.books[0].bids.pool_key == world.pool.book.bids.pool_key > 2 * PRICE
    assert snapshot(twin) == snapshot(world.exchange)


def test_a_bid_that_crosses_the_book_causes_no_halt():
    result = uncover(with_hidden_bid(rules=HALTING), sell(ASK, 1))
    assert not events(result, Halted)


def test_no_order_is_cancelled_if_the_pool_runs_out_of_steps():
    world = with_hidden_bid(rules=HALTING)
    for price in range(HIDDEN_BID - 1_000, 4 * PRICE, -1_000):
        world.provide(world.bound_at(price), world.bound_at(price) + 60, 0, 10**6)
    world.pool.book.call()
    world.do(world.alice, *map(RemoveLiquidity, range(1, 6)))
    result = world.wait(HALTING.halt_ms)
    assert events(result, Reopened)
    assert "steps" not in [one.reason for one in events(result, Closed)]
    assert {price for price, _, _ in fills(world.run())} == {ASK}


@pytest.mark.parametrize("side", Side)
@pytest.mark.parametrize("pause", [feature_pause(Amm), action_pause(RemoveLiquidity)], ids=str)
def test_a_pool_that_cannot_be_left_waits_and_then_meets_the_new_prices(pause, side):
    world = Shop()
    provider, taker, *_ = world.outsiders
    assert codes(world.ask(provider, add(base=10**5, quote=10**5))) == []
    height, price = world.exchange.height + 1, {Side.BUY: 7, Side.SELL: 3}[side]
    world.carry_out(BlockInput(height, world.exchange.time_ms, (), pauses=(pause,)))
    assert fills(world.ask(taker, place(side, price, 2))) == []
    assert restored(world.exchange).engine.books[0].bids.pool_key == NO_KEY
    world.exchange.pauses.end_with_epoch(height)
    assert fills(world.begin()) == [(price, 2, True)]
