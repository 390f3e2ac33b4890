"""Opening auctions, bands around the last trades, and halts."""

import pytest

from outcry.exchange.matching.halts import FOLLOW_MS, OPEN_RATIO
from outcry.exchange.types import actions
from outcry.exchange.types.events import Closed, Filled, Halted, Reopened
from outcry.exchange.types.faults import InvalidGenesis
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.test_bounds import steps
from tests.exchange.world import World, buy, codes, sell

HALT_MS = 1_000
BAND = MarketRules(band_ppm=100_000, halt_ms=HALT_MS)
IOC, FOK = actions.Lifetime.IOC, actions.Lifetime.FOK


def open_world(rules: MarketRules = BAND) -> World:
    return World(markets=[Market("BASE-QUOTE", 0, 1, 10, 2, 0, 0, rules)])


@pytest.fixture
def world() -> World:
    """The last trade was at 100, and the band goes from 90 to 110."""
    world = open_world()
    world.run(world.alice.envelope(sell(100, 1)), world.bob.envelope(buy(100, 1)))
    assert world.exchange.book(0).band == (90, 110)
    return world


def fills(result) -> list[tuple[int, int]]:
    return [(event.price, event.size) for event in result.events if isinstance(event, Filled)]


def ends(result) -> list[tuple[int, str]]:
    return [(event.remaining, event.reason) for event in result.events if isinstance(event, Closed)]


def halt(world: World) -> None:
    """Bob wants 5 lots at up to 120, and Alice offers 3 for 115."""
    world.run(world.alice.envelope(sell(115, 3)), world.bob.envelope(buy(120, 5)))
    assert world.exchange.book(0).reopens_ms == world.exchange.time_ms + HALT_MS


def wait(world: World, ms: int):
    return world.run(time_ms=world.exchange.time_ms + ms)


# ---- openings ---------------------------------------------------------------------------------


def test_a_market_opens_with_an_auction_so_long_after_the_first_block():
    world = open_world(MarketRules(opening_ms=500))  # that was at 10 ms
    met = world.alice.envelope(sell(100, 3)), world.bob.envelope(buy(104, 3))
    assert fills(world.run(*met, time_ms=509)) == []
    assert fills(wait(world, 1)) == [(102, 3)]
    after = world.run(world.alice.envelope(sell(90, 1)), world.bob.envelope(buy(95, 1)))
    assert fills(after) == [(90, 1)]


def test_a_market_opens_without_a_trade_if_nobody_meets():
    world = open_world(MarketRules(opening_ms=500, band_ppm=1, halt_ms=1))
    assert [type(event) for event in wait(world, 500).events] == [Reopened]
    assert world.exchange.book(0).band is None


# ---- the band ---------------------------------------------------------------------------------


def test_an_order_that_insists_trades_up_to_the_band_and_then_the_market_halts(world):
    offers = world.alice.envelope(sell(110, 2), sell(111, 3))
    result = world.run(offers, world.bob.envelope(buy(115, 9)))
    assert fills(result) == [(110, 2)]
    assert [event for event in result.events if isinstance(event, Halted)] == [Halted(0, 5, 111)]
    assert world.exchange.book(0).bids == [(115, 7)]
    assert fills(wait(world, HALT_MS - 1)) == []
    assert fills(wait(world, 1)) == [(115, 3)]
    assert world.exchange.book(0).reopens_ms == 0


def test_who_names_no_price_or_does_not_wait_gets_what_there_is_up_to_the_band(world):
    world.run(world.alice.envelope(sell(110, 2), sell(111, 9)))
    result = world.run(world.bob.envelope(buy(0, 3, lifetime=IOC)))
    assert (fills(result), ends(result)[-1]) == ([(110, 2)], (1, "band"))
    assert ends(world.run(world.bob.envelope(buy(111, 3, lifetime=IOC)))) == [(3, "band")]
    assert world.exchange.book(0).reopens_ms == 0


def test_a_market_order_is_refused_with_e281_where_all_offers_are_beyond_the_band(world):
    world.run(world.alice.envelope(sell(111, 9)))
    assert codes(world.run(world.bob.envelope(buy(0, 3, lifetime=IOC)))) == ["E281"]


def test_an_order_that_has_to_be_filled_is_not_filled_beyond_the_band(world):
    world.run(world.alice.envelope(sell(110, 2), sell(111, 9)))
    all_or_nothing = world.bob.envelope(buy(111, 3, lifetime=FOK), buy(111, 2, lifetime=FOK))
    result = world.run(all_or_nothing)
    assert (codes(result), fills(result)) == (["E206"], [(110, 2)])


def test_nobody_gets_an_offer_that_is_too_good(world):
    """Alice forgot a digit, and there was no bid to meet."""
    world.run(world.alice.envelope(sell(10, 9)))
    assert codes(world.run(world.bob.envelope(buy(0, 9, lifetime=IOC)))) == ["E281"]
    assert codes(world.run(world.bob.envelope(buy(10, 9, lifetime=FOK)))) == ["E206"]
    assert fills(world.run(world.bob.envelope(buy(10, 9)))) == []
    world.run(world.alice.envelope(actions.CancelAll(0)))
    assert fills(wait(world, HALT_MS)) == []


def test_who_meets_only_himself_halts_nothing(world):
    world.run(world.alice.envelope(sell(120, 3)))
    result = world.run(world.alice.envelope(buy(120, 3)))
    assert (ends(result), world.exchange.book(0).reopens_ms) == ([(3, "self")], 0)


def test_the_band_is_a_tick_wide_at_least():
    world = open_world()
    world.run(world.alice.envelope(sell(3, 1)), world.bob.envelope(buy(3, 1)))
    assert world.exchange.book(0).band == (2, 4)


def test_the_band_follows_the_last_price_by_its_own_width_in_five_minutes(world):
    world.run(world.alice.envelope(sell(110, 1)), world.bob.envelope(buy(110, 1)))
    assert world.exchange.book(0).band == (90, 110)
    wait(world, FOLLOW_MS // 2)
    assert world.exchange.book(0).band == (95, 115)
    wait(world, FOLLOW_MS // 2)
    assert world.exchange.book(0).band == (99, 121)
    wait(world, 10 * FOLLOW_MS)
    assert world.exchange.book(0).band == (99, 121)


def test_trades_at_the_edge_move_it_no_faster_however_many_they_are(world):
    for _ in range(20):
        high = world.exchange.book(0).band[1]
        result = world.run(world.alice.envelope(sell(high, 9)), world.bob.envelope(buy(high, 9)))
        assert fills(result) == [(high, 9)]
    assert world.exchange.book(0).band == (90, 110)


# ---- halts ------------------------------------------------------------------------------------


def test_what_cannot_wait_is_refused_with_e280_in_a_halt(world):
    halt(world)
    refused = world.alice.envelope(sell(0, 1, lifetime=IOC), sell(100, 1, lifetime=FOK))
    assert codes(world.run(refused)) == ["E280", "E280"]


def test_an_ioc_order_is_good_for_the_auction_that_ends_a_halt(world):
    halt(world)
    world.run(world.alice.envelope(sell(118, 9, lifetime=IOC)))
    result = wait(world, HALT_MS)
    assert fills(result) == [(118, 3), (118, 2)]
    assert ends(result)[-1] == (7, "unfilled")


def test_orders_are_replaced_and_cancelled_in_a_halt(world):
    halt(world)  # by order 4
    change = actions.Replace(0, 4, 117, 4, False, actions.SelfTrade.CANCEL_RESTING)
    assert codes(world.run(world.bob.envelope(change))) == []
    assert world.exchange.book(0).auction == (117, 3, 1)
    world.run(world.alice.envelope(actions.Cancel(0, 3)))
    assert fills(wait(world, HALT_MS)) == []
    assert world.exchange.book(0).band == (90, 110)  # no trade, no other reference price


def test_no_account_meets_itself_in_the_auction(world):
    world.run(world.bob.envelope(sell(125, 1), sell(140, 1)))
    halt(world)
    assert world.exchange.book(0).asks == [(115, 3), (125, 1), (140, 1)]
    world.run(world.bob.envelope(sell(119, 2)))  # his bid of 120 gives way
    assert (world.exchange.book(0).bids, world.exchange.book(0).auction) == ([], None)


def test_the_price_of_the_auction_is_the_next_reference_price(world):
    halt(world)
    assert fills(wait(world, HALT_MS)) == [(120, 3)]
    assert world.exchange.book(0).band == (108, 132)


def test_a_halt_lasts_twice_as_long_if_the_price_would_be_two_bands_away(world):
    world.run(world.alice.envelope(sell(200, 3)), world.bob.envelope(buy(200, 3)))
    assert fills(wait(world, HALT_MS)) == []
    assert fills(wait(world, HALT_MS)) == [(200, 3)]
    assert world.exchange.book(0).band == (180, 220)


def test_a_market_does_not_halt_again_before_it_was_open_for_some_time(world):
    halt(world)
    world.run(world.bob.envelope(actions.CancelAll(0)))
    wait(world, HALT_MS)
    result = world.run(world.bob.envelope(buy(130, 5)))
    assert (fills(result), ends(result)) == ([], [(5, "band")])
    wait(world, OPEN_RATIO * HALT_MS)
    world.run(world.bob.envelope(buy(130, 5)))
    assert world.exchange.book(0).reopens_ms == world.exchange.time_ms + HALT_MS


# ---- orders that wait for a price -------------------------------------------------------------


def test_a_stop_loss_that_was_triggered_before_a_halt_is_placed_after_its_auction(world):
    stop = actions.Conditional(sell(0, 2, lifetime=IOC), actions.Trigger.FALLS, 95, 0, "")
    world.run(world.alice.envelope(stop), world.bob.envelope(buy(95, 1), buy(80, 9)))
    result = world.run(world.alice.envelope(sell(80, 4)))
    assert fills(result) == [(95, 1)]
    assert world.exchange.statistics().waiting_orders == 1
    assert fills(wait(world, HALT_MS)) == [(80, 3), (80, 2)]


def test_the_auction_triggers_orders(world):
    world.run(world.alice.envelope(sell(130, 1)))
    world.run(
        world.bob.envelope(actions.Conditional(buy(140, 1), actions.Trigger.RISES, 119, 0, ""))
    )
    halt(world)
    assert fills(wait(world, HALT_MS)) == [(120, 3), (130, 1)]


# ---- bounds and rules -------------------------------------------------------------------------


def halting(orders: int) -> int:
    """The steps of halting a market in which Alice has so many orders, and Bob a few."""
    world = open_world()
    world.run(world.alice.envelope(sell(100, 1)), world.bob.envelope(buy(100, 1)))
    for _ in range(orders // 50):
        world.run(world.alice.envelope(*[buy(50, 1)] * 25, *[sell(150, 1)] * 25))
    return steps(world, buy(160, 1), buy(151, 1), buy(152, 1))


def test_to_halt_costs_no_more_in_a_book_with_more_orders():
    assert halting(900) < 1.1 * halting(50)


@pytest.mark.parametrize(
    ("rules", "why"),
    [
        (MarketRules(auction_ms=100, opening_ms=1), "holds auctions all the time"),
        (MarketRules(auction_ms=100, band_ppm=1, halt_ms=1), "holds auctions all the time"),
        (MarketRules(band_ppm=1), "needs both"),
        (MarketRules(halt_ms=1), "needs both"),
    ],
)
def test_rules_that_do_not_fit_are_refused(rules, why):
    with pytest.raises(InvalidGenesis, match=why):
        open_world(rules)
