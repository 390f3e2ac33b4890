"""Exits that wait for their entry: when they begin to live, for how much, and what ends them."""

import pytest

from outcry.exchange.orders import places, triggers
from outcry.exchange.types import actions
from outcry.exchange.types.events import Armed, Disarmed, Placed
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.world import BASE, QUOTE, World, buy, codes, sell

IOC = actions.Lifetime.IOC
MARKETS = [
    Market("PLAIN", BASE, QUOTE, 1_000, 2, 0, 0),
    Market("DEAR", BASE, QUOTE, 1_000, 2, 1_000, 2_000),
    Market("CALL", BASE, QUOTE, 10, 2, 0, 0, MarketRules(auction_ms=1_000)),
]
PLAIN, DEAR, CALL = range(3)


@pytest.fixture
def world() -> World:
    """Bob offers to buy five at 99 and at each price down to 90, and to sell five at 110."""
    world = World(markets=MARKETS)
    world.run(world.bob.envelope(*[buy(price, 5) for price in range(90, 100)], sell(110, 5)))
    return world


def stop(price: int = 95, size: int = 5, **order) -> actions.Conditional:
    other = order.pop("other", "profit")
    exit_ = sell(0, size, lifetime=IOC, client_id="stop", **order)
    return actions.Conditional(exit_, actions.Trigger.FALLS, price, 0, other)


def bracket(entry: actions.Action | None = None, market: int = PLAIN) -> actions.Bracket:
    """Buy five at 100, sell them at 105, or when the price has fallen to 95."""
    entry = entry or buy(100, 5, client_id="entry", market=market)
    profit = sell(105, 5, client_id="profit", market=market)
    return actions.Bracket(entry, [profit, stop(market=market)])


def waiting(world: World) -> list[tuple[str, int, int]]:
    """(client id, size, number of the entry) of what Alice has waiting."""
    view = world.exchange.account(world.alice.address)
    orders = [(item, getattr(item.request, "order", item.request)) for item in view.waiting_orders]
    return [(order.client_id, item.size, item.entry) for item, order in orders]


def open_orders(world: World) -> list[tuple[str, int]]:
    return [(o.client_id, o.remaining) for o in world.exchange.open_orders(world.alice.address)]


def said(result, kind) -> list:
    return [event for event in result.events if isinstance(event, kind)]


def reasons(result) -> list[str]:
    return [event.reason for event in said(result, Disarmed)]


# ---- when, and for how much -------------------------------------------------------------------


def test_exits_wait_while_the_entry_rests(world):
    result = world.run(world.alice.envelope(bracket()))
    entry = said(result, Placed)[0].order
    assert waiting(world) == [("profit", 5, entry), ("stop", 5, entry)]
    assert [event.entry for event in said(result, Armed)] == [entry, entry]
    assert open_orders(world) == [("entry", 5)]


def test_they_live_before_the_next_envelope_once_it_is_filled(world):
    world.run(world.alice.envelope(bracket()))
    result = world.run(world.bob.envelope(sell(100, 5)), world.bob.envelope(buy(105, 5)))
    assert codes(result) == []
    assert reasons(result) == ["other"]  # the profit is filled already, and has ended the stop
    assert waiting(world) == open_orders(world) == []


def test_they_live_at_once_when_the_entry_is_filled_at_once(world):
    world.run(world.bob.envelope(sell(100, 5)))
    assert codes(world.run(world.alice.envelope(bracket()))) == []
    assert open_orders(world) == [("profit", 5)]
    assert waiting(world) == [("stop", 5, 0)]


def test_a_stop_ends_the_profit_and_sells(world):
    world.run(world.alice.envelope(bracket()), world.bob.envelope(sell(100, 5)))
    result = world.run(world.alice.envelope(sell(95, 21, client_id="push")))
    assert [event.client_id for event in said(result, Placed)] == ["push", "stop"]
    assert open_orders(world) == waiting(world) == []


def test_while_it_is_filled_in_part_they_wait_and_once_it_ends_are_for_that_part(world):
    world.run(world.alice.envelope(bracket()))
    world.run(world.bob.envelope(sell(100, 2)))
    assert [name for name, _, _ in waiting(world)] == ["profit", "stop"]
    world.run(world.alice.envelope(actions.CancelClient(PLAIN, "entry")))
    assert open_orders(world) == [("profit", 2)]
    assert waiting(world) == [("stop", 2, 0)]


def test_what_it_bought_counts_less_the_fees_in_whole_lots(world):
    world.run(world.alice.envelope(bracket(market=DEAR)))
    world.run(world.bob.envelope(sell(100, 5, market=DEAR)))
    assert open_orders(world) == [("profit", 4)]


def test_an_entry_may_sell(world):
    exit_ = buy(99, 5, client_id="back")
    world.run(world.alice.envelope(actions.Bracket(sell(105, 3), [exit_])))
    world.run(world.bob.envelope(actions.CancelAll(None), buy(105, 3)))
    assert open_orders(world) == [("back", 3)]


@pytest.mark.parametrize(
    ("end", "reason"),
    [
        (actions.CancelClient(PLAIN, "entry"), "unfilled"),
        (actions.CancelAll(None), "cancelled"),
        (actions.Fence(), "cancelled"),
    ],
)
def test_an_entry_that_ends_without_a_trade_ends_them(world, end, reason):
    world.run(world.alice.envelope(bracket()))
    assert reasons(world.run(world.alice.envelope(end))) == [reason, reason]
    assert waiting(world) == []


def test_so_does_one_that_finds_nobody(world):
    for before in ([], [buy(98, 1), actions.CancelClient(PLAIN, "none")]):
        entry = buy(100, 5, lifetime=IOC)
        result = world.run(world.alice.envelope(*before, bracket(entry)))
        assert reasons(result) == ["unfilled", "unfilled"]


def test_when_its_time_is_over_what_it_has_bought_has_exits(world):
    world.run(world.alice.envelope(bracket(actions.PlaceUntil(buy(100, 5), 1_000))), time_ms=100)
    world.run(world.bob.envelope(sell(100, 1)), time_ms=200)
    world.run(time_ms=1_000)
    assert open_orders(world) == [("profit", 1)]


def test_a_switch_ends_all_of_it(world):
    world.run(world.alice.envelope(bracket(), actions.CancelAfter(5_000)), time_ms=100)
    world.run(world.bob.envelope(sell(100, 1)), time_ms=200)
    assert reasons(world.run(time_ms=9_000)) == ["cancelled", "cancelled"]
    assert open_orders(world) == []


# ---- a replaced entry -------------------------------------------------------------------------


def change(price: int, size: int) -> actions.Replace:
    return actions.Replace(PLAIN, "entry", price, size, False, actions.SelfTrade.CANCEL_RESTING)


def test_they_stay_with_what_replaces_the_entry(world):
    world.run(world.alice.envelope(bracket()))
    world.run(world.bob.envelope(sell(100, 2)))
    result = world.run(world.alice.envelope(change(101, 5)))
    number = said(result, Placed)[0].order
    assert [entry for _, _, entry in waiting(world)] == [number, number]
    world.run(world.bob.envelope(sell(101, 3)))
    assert open_orders(world) == [("profit", 5)]


def test_a_replacement_may_fill_it_or_end_it(world):
    for ask, lots in ((change(110, 5), 5), (change(100, 1), 2)):
        world.run(world.alice.envelope(bracket()))
        world.run(world.bob.envelope(sell(100, 2), sell(110, 5)))
        world.run(world.alice.envelope(ask))
        assert open_orders(world) == [("profit", lots)]
        world.run(world.alice.envelope(actions.CancelAll(None)))


def test_who_replaces_the_entry_and_drops_the_exits_leaves_nothing_behind(world):
    world.run(world.alice.envelope(bracket()))
    drop = actions.CancelClient(PLAIN, "profit"), actions.CancelClient(PLAIN, "stop")
    world.run(world.alice.envelope(change(101, 5), *drop))
    world.run(world.bob.envelope(sell(101, 5)))
    assert open_orders(world) == waiting(world) == []


# ---- exits that come late, and alone ----------------------------------------------------------


def test_a_stop_that_the_market_has_passed_already_is_placed_at_once(world):
    world.run(world.bob.envelope(actions.CancelAll(None)))
    world.run(world.alice.envelope(bracket(), buy(93, 5, client_id="low")))
    result = world.run(world.bob.envelope(sell(93, 6, client_id="sweep")))
    assert [event.client_id for event in said(result, Placed)] == ["sweep", "profit", "stop"]
    assert ("profit", 5) not in open_orders(world)


def test_one_that_is_cancelled_leaves_the_other_alone(world):
    world.run(world.alice.envelope(bracket()))
    world.run(world.alice.envelope(actions.CancelClient(PLAIN, "profit")))
    assert codes(world.run(world.bob.envelope(sell(100, 5)))) == []
    assert waiting(world) == [("stop", 5, 0)]


def test_one_that_is_refused_leaves_the_other_alone(world):
    profit = sell(105, 5, client_id="profit", lifetime=actions.Lifetime.FOK)
    world.run(world.alice.envelope(actions.Bracket(buy(100, 5), [profit, stop()])))
    assert codes(world.run(world.bob.envelope(sell(100, 5)))) == ["E206"]
    assert waiting(world) == [("stop", 5, 0)]


def test_one_that_is_filled_at_once_ends_the_other(world):
    world.run(world.bob.envelope(sell(100, 5)))
    profit = sell(98, 5, client_id="profit")
    result = world.run(world.alice.envelope(actions.Bracket(buy(100, 5), [profit, stop()])))
    assert reasons(result) == ["other"]
    assert waiting(world) == open_orders(world) == []


def test_one_that_is_filled_in_part_at_once_leaves_the_rest_to_the_other(world):
    world.run(world.bob.envelope(actions.CancelAll(None), sell(100, 5), buy(99, 2)))
    profit = sell(99, 5, client_id="profit")
    world.run(world.alice.envelope(actions.Bracket(buy(100, 5), [profit, stop()])))
    assert open_orders(world) == [("profit", 3)]
    assert waiting(world) == [("stop", 3, 0)]


def test_exits_beyond_the_limit_of_a_block_come_first_in_the_next(world, monkeypatch):
    monkeypatch.setattr(triggers, "TRIGGERED_ORDERS_PER_BLOCK_MAX", 1)
    world.run(world.alice.envelope(bracket()))
    world.run(world.bob.envelope(sell(100, 5)))
    assert [name for name, _, _ in waiting(world)] == ["stop"]
    world.run()
    assert waiting(world) == [("stop", 5, 0)]


# ---- what is refused --------------------------------------------------------------------------


def one(*exits: actions.Action, entry: actions.Place | None = None) -> actions.Bracket:
    return actions.Bracket(entry or buy(100, 5), list(exits))


@pytest.mark.parametrize(
    ("action", "code"),
    [
        (one(buy(105, 5)), "E274"),
        (one(sell(105, 5, market=DEAR)), "E274"),
        (one(stop(other="nobody")), "E274"),
        (one(stop(), sell(105, 5, client_id="profit")), "E274"),
        (one(sell(105, 5, client_id="mine")), "E204"),
        (one(sell(105, 5, client_id="a"), sell(106, 5, client_id="a")), "E204"),
        (one(sell(105, 5, client_id="a"), entry=buy(100, 5, client_id="a")), "E204"),
        (one(stop(100, other="")), "E245"),
        (one(stop(110, other=""), entry=buy(0, 5, lifetime=IOC)), "E245"),
        (one(sell(0, 5)), "E207"),
        (one(sell(2**40, 2**40)), "E207"),
        (one(actions.Reduce(0, 1, 5, 5, 1, 1, ""), entry=sell(100, 5)), "E273"),
        (one(sell(105, 5), entry=buy(100, 10**6)), "E105"),
        (one(sell(105, 5, market=CALL), entry=buy(100, 5, market=CALL)), "E211"),
        (one(sell(105, 5), entry=buy(100, 5, market=9)), "E201"),
    ],
)
def test_what_does_not_fit_is_refused_whole(world, action, code):
    world.run(world.alice.envelope(buy(80, 1, client_id="mine")))
    result = world.run(world.alice.envelope(action))
    assert codes(result) == [code]
    assert len(result.events) == 1


def test_exits_count_among_the_orders_that_wait(world, monkeypatch):
    monkeypatch.setattr(places, "PLACES_PER_ACCOUNT_MAX", 1)
    assert codes(world.run(world.alice.envelope(bracket()))) == ["E246"]
    assert open_orders(world) == []


def test_no_other_order_is_paired_with_one_that_waits_for_its_entry(world):
    outsider = actions.Conditional(sell(90, 1), actions.Trigger.FALLS, 90, 0, "profit")
    assert codes(world.run(world.alice.envelope(bracket(), outsider))) == ["E203"]


def test_a_single_exit_is_cancelled_by_its_number(world):
    armed = said(world.run(world.alice.envelope(bracket())), Armed)
    world.run(world.alice.envelope(actions.Cancel(PLAIN, armed[0].order)))
    assert [name for name, _, _ in waiting(world)] == ["stop"]


def test_it_is_not_known_beforehand_whether_all_of_it_is_possible(world):
    assert codes(world.run(world.alice.envelope(actions.Together(), bracket()))) == ["E242", "E242"]


# ---- when something happens between the first exit and the second ------------------------------


@pytest.mark.parametrize(("bought", "left"), [(2, [("stop", 3, 0)]), (5, [])])
def test_what_the_first_exit_has_traded_before_the_second_lives_counts(
    world, monkeypatch, bought, left
):
    monkeypatch.setattr(triggers, "TRIGGERED_ORDERS_PER_BLOCK_MAX", 1)
    world.run(world.alice.envelope(bracket()))
    world.run(world.bob.envelope(sell(100, 5)), world.bob.envelope(buy(105, bought)))
    world.run()
    assert waiting(world) == left


def test_so_does_what_it_traded_before_it_was_cancelled(world, monkeypatch):
    monkeypatch.setattr(triggers, "TRIGGERED_ORDERS_PER_BLOCK_MAX", 1)
    world.run(world.alice.envelope(bracket()))
    cancel = world.alice.envelope(actions.CancelClient(PLAIN, "profit"))
    world.run(world.bob.envelope(sell(100, 5)), world.bob.envelope(buy(105, 2)), cancel)
    world.run()
    assert waiting(world) == [("stop", 3, 0)]


def test_a_first_exit_that_could_not_wait_leaves_the_rest_to_the_second(world):
    world.run(world.bob.envelope(actions.CancelAll(None), sell(100, 5), buy(99, 2)))
    profit = sell(99, 5, client_id="profit", lifetime=IOC)
    world.run(world.alice.envelope(actions.Bracket(buy(100, 5), [profit, stop()])))
    assert open_orders(world) == []
    assert waiting(world) == [("stop", 3, 0)]


def test_what_was_named_after_a_cancelled_exit_is_not_the_other_of_the_next(world):
    whole = actions.AllOrNone(sell(120, 2, client_id="profit", lifetime=actions.Lifetime.FOK))
    world.run(world.alice.envelope(bracket(), actions.CancelClient(PLAIN, "profit"), whole))
    assert codes(world.run(world.bob.envelope(sell(100, 5)))) == []
    assert ("stop", 5, 0) in waiting(world)
