"""Icebergs: what they show, who trades with what they hide, and how they are kept in hand."""

import pytest

from outcry.exchange.types.actions import Cancel, Iceberg, Lifetime, PlaceUntil, Replace, SelfTrade
from outcry.exchange.types.events import Closed, Displayed, Filled
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.world import BASE, QUOTE, Trader, World, buy, codes, sell

FOK, IOC = Lifetime.FOK, Lifetime.IOC


@pytest.fixture
def world() -> World:
    return World(markets=[Market("PLAIN", BASE, QUOTE, 10, 2, 0, 0)])


@pytest.fixture
def carol(world) -> Trader:
    return world.newcomer()


def trades(result) -> list[tuple[int, int]]:
    return [(event.size, event.price) for event in result.events if isinstance(event, Filled)]


def makers(result) -> list[bytes]:
    return [event.maker_account for event in result.events if isinstance(event, Filled)]


def test_it_shows_a_part_and_the_next_goes_to_the_back_of_the_queue(world, carol):
    world.run(world.alice.envelope(Iceberg(sell(100, 12), 5)))
    assert world.exchange.book(0).asks == [(100, 5)]
    world.run(carol.envelope(sell(100, 5)), world.bob.envelope(buy(100, 5)))
    assert world.exchange.book(0).asks == [(100, 10)]
    result = world.run(world.bob.envelope(buy(100, 6)))
    assert makers(result) == [carol.address, world.alice.address]
    assert world.exchange.book(0).asks == [(100, 4)]


def test_a_part_that_is_not_used_up_keeps_its_place(world, carol):
    world.run(world.alice.envelope(Iceberg(sell(100, 12), 5)), carol.envelope(sell(100, 5)))
    world.run(world.bob.envelope(buy(100, 4)))
    assert makers(world.run(world.bob.envelope(buy(100, 1)))) == [world.alice.address]
    assert makers(world.run(world.bob.envelope(buy(100, 1)))) == [carol.address]


def test_nobody_pays_more_while_it_has_lots_at_a_better_price(world, carol):
    world.run(world.alice.envelope(Iceberg(sell(100, 12), 5)), carol.envelope(sell(105, 10)))
    result = world.run(world.bob.envelope(buy(105, 14)))
    assert trades(result) == [(5, 100), (7, 100), (2, 105)]


def test_what_others_show_at_its_price_comes_before_what_it_hides(world, carol):
    world.run(world.alice.envelope(Iceberg(sell(100, 90), 5)), carol.envelope(sell(100, 5)))
    result = world.run(world.bob.envelope(buy(100, 50)))
    assert trades(result) == [(5, 100), (5, 100), (40, 100)]
    assert makers(result) == [world.alice.address, carol.address, world.alice.address]
    assert world.exchange.book(0).asks == [(100, 5)]


def test_two_share_a_buyer_in_the_order_in_which_their_parts_were_used_up(world, carol):
    world.run(world.alice.envelope(Iceberg(sell(100, 12), 5)))
    world.run(carol.envelope(Iceberg(sell(100, 8), 2)))
    result = world.run(world.bob.envelope(buy(100, 16)))
    assert trades(result) == [(5, 100), (2, 100), (7, 100), (2, 100)]
    assert world.exchange.book(0).asks == [(100, 2)]
    assert trades(world.run(world.bob.envelope(buy(100, 9)))) == [(2, 100), (2, 100)]


@pytest.mark.parametrize("lifetime", [FOK, IOC])
def test_who_cannot_wait_finds_what_it_hides(world, lifetime):
    world.run(world.alice.envelope(Iceberg(sell(100, 12), 5)))
    assert trades(world.run(world.bob.envelope(buy(100, 12, lifetime=lifetime)))) == [
        (5, 100),
        (7, 100),
    ]


def test_it_reserves_all_that_it_may_have_to_pay(world):
    world.run(world.alice.envelope(Iceberg(sell(100, 12), 5)))
    assert world.balance(world.alice, BASE) == (1_000_000 - 120, 120)
    too_much = Iceberg(sell(100, 100_000), 1)
    assert codes(world.run(world.alice.envelope(too_much))) == ["E105"]


def test_what_it_takes_at_first_is_not_a_part(world):
    world.run(world.bob.envelope(buy(100, 7)))
    result = world.run(world.alice.envelope(Iceberg(sell(100, 12), 3)))
    assert trades(result) == [(7, 100)]
    assert world.exchange.book(0).asks == [(100, 3)]
    result = world.run(world.bob.envelope(buy(110, 5)))
    assert trades(result) == [(3, 100), (2, 100)]


def test_it_is_cancelled_with_all_that_it_hides(world):
    world.run(world.alice.envelope(Iceberg(sell(100, 12), 5)))
    (order,) = world.exchange.open_orders(world.alice.address)
    assert (order.size, order.remaining, order.visible) == (12, 12, 5)
    world.run(world.bob.envelope(buy(100, 1)))
    (closed,) = world.run(world.alice.envelope(Cancel(0, order.order))).events
    assert isinstance(closed, Closed)
    assert closed.remaining == 11
    assert world.exchange.book(0).asks == []
    assert world.balance(world.alice, BASE)[1] == 0


def test_what_replaces_it_shows_as_much(world):
    world.run(world.alice.envelope(Iceberg(sell(100, 12, client_id="ice"), 5)))
    change = Replace(0, "ice", 101, 20, False, SelfTrade.CANCEL_RESTING)
    result = world.run(world.alice.envelope(change))
    assert [event.visible for event in result.events if isinstance(event, Displayed)] == [5]
    assert world.exchange.book(0).asks == [(101, 5)]


@pytest.mark.parametrize(("size", "shown", "then"), [(8, 5, 3), (4, 4, 0)])
def test_what_it_hides_goes_first_when_it_gets_smaller(world, size, shown, then):
    world.run(world.alice.envelope(Iceberg(sell(100, 12, client_id="ice"), 5)))
    world.run(world.alice.envelope(Replace(0, "ice", 100, size, False, SelfTrade.CANCEL_RESTING)))
    assert world.exchange.book(0).asks == [(100, shown)]
    world.run(world.bob.envelope(buy(100, shown)))
    assert world.exchange.book(0).asks == ([(100, then)] if then else [])


def test_it_may_have_an_end_and_may_refuse_to_take(world):
    ends_ms = world.exchange.time_ms + 1_000
    world.run(world.alice.envelope(Iceberg(PlaceUntil(sell(100, 12), ends_ms), 5)))
    assert world.exchange.book(0).asks == [(100, 5)]
    world.run(time_ms=ends_ms)
    assert world.exchange.book(0).asks == []
    world.run(world.bob.envelope(buy(100, 1)))
    careful = Iceberg(sell(100, 12, lifetime=Lifetime.POST_ONLY), 5)
    assert codes(world.run(world.alice.envelope(careful))) == ["E205"]


def test_an_auction_counts_all_of_it(carol_and_auction):
    world, carol = carol_and_auction
    world.run(world.alice.envelope(Iceberg(sell(101, 40), 5)), carol.envelope(sell(108, 30)))
    world.run(world.bob.envelope(buy(108, 30)))
    assert world.exchange.book(0).asks == [(101, 5), (108, 30)]
    result = world.run(time_ms=10_000)
    assert trades(result) == [(30, result_price(result))]
    assert makers(result) == [world.alice.address]
    assert world.exchange.book(0).asks == [(101, 5), (108, 30)]


@pytest.fixture
def carol_and_auction() -> tuple[World, Trader]:
    rules = MarketRules(auction_ms=10_000)
    world = World(markets=[Market("CALL", BASE, QUOTE, 10, 2, 0, 0, rules)])
    trader = Trader(3)
    world.chain.add(trader.address, BASE, 100_000)
    world.run(trader.authorize(), report=world.chain.entries)
    return world, trader


def result_price(result) -> int:
    return next(event.price for event in result.events if isinstance(event, Filled))


@pytest.mark.parametrize(
    ("action", "code"),
    [
        (Iceberg(sell(100, 12, market=9), 5), "E201"),
        (Iceberg(sell(100, 12, lifetime=IOC), 5), "E207"),
        (Iceberg(sell(0, 12), 5), "E207"),
        (Iceberg(PlaceUntil(sell(100, 12, lifetime=FOK), 10**6), 5), "E207"),
        (Iceberg(PlaceUntil(sell(100, 12), 1), 5), "E240"),
    ],
)
def test_what_is_refused_changes_nothing(world, action, code):
    result = world.run(world.alice.envelope(action))
    assert (codes(result), len(result.events)) == ([code], 1)


@pytest.mark.parametrize("mode", SelfTrade)
def test_who_has_an_order_of_his_own_before_what_it_hides_cannot_count_on_that(world, carol, mode):
    world.run(carol.envelope(Iceberg(sell(50, 10), 1)))
    world.run(world.bob.envelope(sell(50, 1)))
    order = buy(50, 5, lifetime=Lifetime.FOK, self_trade=mode)
    refused = codes(world.run(world.bob.envelope(order)))
    assert refused == ([] if mode is SelfTrade.CANCEL_RESTING else ["E206"])


def test_what_is_shown_before_an_own_order_is_enough(world, carol):
    world.run(carol.envelope(Iceberg(sell(50, 10), 1)))
    world.run(world.alice.envelope(sell(50, 4)))
    world.run(world.bob.envelope(sell(50, 1)))
    order = buy(50, 5, lifetime=Lifetime.FOK, self_trade=SelfTrade.CANCEL_INCOMING)
    assert codes(world.run(world.bob.envelope(order))) == []
