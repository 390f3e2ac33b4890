"""Orders that wait for a price: when they are placed, what ends them, and what is refused."""

import pytest

from outcry.exchange.envelope import Scope
from outcry.exchange.orders import triggers
from outcry.exchange.types.actions import (
    Cancel,
    CancelAll,
    CancelClient,
    Conditional,
    Lifetime,
    Place,
    Replace,
    SelfTrade,
    Transfer,
    Trigger,
    Withdraw,
)
from outcry.exchange.types.events import (
    ActionRejected,
    Armed,
    Closed,
    Disarmed,
    Filled,
    Placed,
    Triggered,
    Unplaced,
)
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.test_bounds import steps
from tests.exchange.world import BASE, QUOTE, World, buy, codes, sell

IOC = Lifetime.IOC
MARKETS = [
    Market("PLAIN", BASE, QUOTE, 10, 2, 0, 0),
    Market("FIRST", BASE, QUOTE, 10, 2, 0, 0, MarketRules(cancels_first=True)),
    Market("CALL", BASE, QUOTE, 10, 2, 0, 0, MarketRules(auction_ms=1_000)),
]
PLAIN, FIRST, CALL = range(3)


@pytest.fixture
def world() -> World:
    """Bob offers to buy 100 at each price from 81 to 99, and to sell 100 at 101 to 119."""
    world = World(markets=MARKETS)
    for market in (PLAIN, FIRST):
        for price in range(1, 20):
            orders = buy(100 - price, 10, market=market), sell(100 + price, 10, market=market)
            world.run(world.bob.envelope(*orders))
    return world


def on(
    when: Trigger,
    price: int,
    order: Place,
    *,
    trail: int = 0,
    other: str = "",
    instead: int | str = 0,
) -> Conditional:
    return Conditional(order, when, price, trail, other, instead)


def falls(price: int, order: Place, **more) -> Conditional:
    return on(Trigger.FALLS, price, order, **more)


def rises(price: int, order: Place, **more) -> Conditional:
    return on(Trigger.RISES, price, order, **more)


def down_to(price: int, market: int = PLAIN) -> Place:
    """Sells to Bob until one lot has traded at `price`."""
    return sell(price, 10 * (99 - price) + 1, market=market, lifetime=IOC)


def up_to(price: int) -> Place:
    return buy(price, 10 * (price - 101) + 1, lifetime=IOC)


def said(result, kind) -> list:
    return [event for event in result.events if isinstance(event, kind)]


def ended(result) -> list[tuple[int, str]]:
    return [(event.order, event.reason) for event in said(result, Disarmed)]


def waiting(world: World) -> list[tuple[int, int]]:
    """(trigger price, size) of what Alice has waiting."""
    view = world.exchange.account(world.alice.address)
    return [(item.trigger, item.size) for item in view.waiting_orders]


# ---- what triggers ----------------------------------------------------------------------------


def test_an_order_is_placed_before_the_next_envelope_once_its_price_was_traded(world):
    stop = falls(98, sell(0, 5, lifetime=IOC, client_id="stop"))
    world.run(world.alice.envelope(stop))
    result = world.run(world.alice.envelope(down_to(98)), world.bob.envelope(CancelAll(None)))
    kinds = [type(event) for event in result.events]
    assert kinds[kinds.index(Triggered) :][:4] == [Triggered, Placed, Filled, Closed]
    assert [(event.price, event.size) for event in said(result, Filled)][-1] == (98, 5)
    assert said(result, Placed)[-1].client_id == "stop"
    assert waiting(world) == []


def test_it_waits_until_then_and_reserves_nothing(world):
    before = [world.balance(world.alice, token) for token in (BASE, QUOTE)]
    world.run(world.alice.envelope(falls(97, sell(90, 50)), rises(104, buy(110, 50))))
    assert [world.balance(world.alice, token) for token in (BASE, QUOTE)] == before
    assert said(world.run(world.alice.envelope(down_to(98), up_to(103))), Triggered) == []
    assert waiting(world) == [(97, 50), (104, 50)]


def test_trades_before_it_came_do_not_count(world):
    world.run(world.alice.envelope(falls(90, sell(90, 1))))
    result = world.run(world.alice.envelope(down_to(97), rises(99, buy(101, 1))))
    assert codes(result) == []
    assert said(result, Triggered) == []


def test_the_price_reached_first_comes_first_and_then_age(world):
    prices = (97, 98, 97, 98)
    armed = world.run(world.alice.envelope(*[falls(price, sell(119, 1)) for price in prices]))
    numbers = [event.order for event in said(armed, Armed)]
    result = world.run(world.alice.envelope(down_to(97)))
    assert [event.order for event in said(result, Triggered)] == [
        numbers[place] for place in (1, 3, 0, 2)
    ]


def test_what_it_trades_triggers_others(world):
    stops = falls(96, sell(119, 1)), falls(98, down_to(96))
    world.run(world.alice.envelope(*stops))
    assert len(said(world.run(world.alice.envelope(down_to(98))), Triggered)) == 2


def test_what_is_beyond_the_limit_of_a_block_comes_first_in_the_next(world, monkeypatch):
    monkeypatch.setattr(triggers, "TRIGGERED_ORDERS_PER_BLOCK_MAX", 2)
    stops = [falls(98, sell(0, 10, lifetime=IOC, client_id=name)) for name in "abcd"]
    world.run(world.alice.envelope(*stops))
    names = [
        [event.client_id for event in said(world.run(*batch), Placed)]
        for batch in (
            [world.alice.envelope(down_to(98))],
            [world.alice.envelope(CancelClient(PLAIN, "d"), sell(119, 1, client_id="new"))],
        )
    ]
    assert names == [["", "a", "b"], ["c", "d", "new"]]


def test_no_market_holds_up_what_was_triggered_in_another(world, monkeypatch):
    monkeypatch.setattr(triggers, "TRIGGERED_ORDERS_PER_BLOCK_MAX", 2)
    stop = falls(98, sell(0, 1, lifetime=IOC, market=FIRST, client_id="stop"))
    world.run(world.alice.envelope(*[falls(98, sell(110, 1))] * 9, stop))
    result = world.run(world.alice.envelope(down_to(98), down_to(98, FIRST)))
    assert "stop" in [event.client_id for event in said(result, Placed)]


def test_if_the_money_is_gone_the_order_is_refused_and_its_owner_told(world):
    asked = world.alice.envelope(falls(98, sell(90, 50_000, client_id="stop")))
    world.run(world.alice.authorize(Scope.TRADE | Scope.WITHDRAW), asked)
    world.run(world.alice.envelope(Withdraw(BASE, 900_000, b"a" * 20)))
    result = world.run(world.alice.envelope(down_to(98)))
    refusal = ActionRejected(asked.id, 0, world.alice.address, "E105", "stop")
    assert said(result, ActionRejected) == [refusal]
    (triggered,), (unplaced,) = said(result, Triggered), said(result, Unplaced)
    assert (unplaced.order, unplaced.reason) == (triggered.order, "E105")
    assert unplaced.action == sell(90, 50_000, client_id="stop")


def test_what_an_order_has_traded_counts_once_however_often_it_is_replaced():
    """Else its stop would be for less than nothing, and somebody would sell at his own bid."""
    world = World()
    alice, bob = world.alice, world.bob
    again = Replace(1, "x", 45, 5_000, False, SelfTrade.CANCEL_RESTING)
    world.run(bob.envelope(buy(1, 2, market=1)))
    world.run(alice.envelope(Transfer(BASE, 500_000, 1)))
    stop = falls(40, sell(0, 1, market=1, lifetime=IOC), other="x")
    world.run(alice.envelope(sell(50, 5_000, market=1, client_id="x"), stop))
    world.run(alice.envelope(buy(45, 4_999, market=1), subaccount=1))
    world.run(alice.envelope(again, again))
    events = world.run(alice.envelope(sell(1, 1, market=1), subaccount=1)).events
    assert [event.size for event in events if isinstance(event, Placed)] == [1, 1]


# ---- one instead of the other -----------------------------------------------------------------


def triggers_of(world: World) -> list[int]:
    """The prices for which Alice's orders wait."""
    return [item.trigger for item in world.exchange.account(world.alice.address).waiting_orders]


def test_a_stop_takes_the_place_of_another_or_leaves_it_there(world):
    alice = world.alice
    world.run(alice.envelope(falls(90, sell(0, 1, lifetime=IOC, client_id="stop"))))
    late = falls(101, sell(0, 1, lifetime=IOC, client_id="stop"), instead="stop")
    assert codes(world.run(alice.envelope(late))) == ["E245"]
    assert triggers_of(world) == [90]
    moved = falls(95, sell(0, 1, lifetime=IOC, client_id="stop"), instead="stop")
    result = world.run(alice.envelope(moved))
    assert (codes(result), [reason for _, reason in ended(result)]) == ([], ["replaced"])
    assert triggers_of(world) == [95]


def test_whose_place_is_taken_leaves_its_partner_to_the_next(world):
    alice = world.alice
    stop, profit = (sell(0, 1, lifetime=IOC, client_id=name) for name in ("stop", "profit"))
    world.run(alice.envelope(falls(90, stop), rises(110, profit, other="stop")))
    world.run(alice.envelope(rises(115, profit, instead="profit")))
    world.run(alice.envelope(falls(95, stop, instead="stop")))
    result = world.run(
        world.bob.envelope(CancelAll(PLAIN), buy(94, 5)), alice.envelope(sell(94, 1))
    )
    assert [reason for _, reason in ended(result)] == ["other"]
    assert waiting(world) == []


@pytest.mark.parametrize("name", ["open", "gone", 77])
def test_only_what_waits_for_a_price_gives_its_place_away(world, name):
    world.run(world.alice.envelope(sell(119, 1, client_id="open")))
    asked = world.alice.envelope(falls(90, sell(80, 1), instead=name))
    assert codes(world.run(asked)) == ["E203"]


# ---- trailing ---------------------------------------------------------------------------------


def test_the_limit_of_a_trailing_order_moves_with_its_trigger(world):
    world.run(world.alice.envelope(falls(95, sell(94, 1), trail=5)))
    world.run(world.alice.envelope(up_to(110)))
    world.run()
    placed = said(world.run(world.alice.envelope(down_to(90))), Placed)
    assert placed[-1].price == 104


def test_a_trailing_order_follows_the_last_price_of_each_block_one_way(world):
    world.run(world.alice.envelope(falls(95, sell(90, 1), trail=5), rises(120, buy(1, 1), trail=5)))
    seen = []
    for mover in (up_to(104), down_to(98), up_to(105)):
        world.run(world.alice.envelope(mover))
        seen.append([price for price, _ in waiting(world)])
    assert seen == [[99, 109], [103], []]


# ---- one cancels the other --------------------------------------------------------------------


def pair(world: World, size: int = 10) -> None:
    """A take-profit in the book at 100, and a stop for the same lots."""
    profit = sell(100, size, client_id="profit")
    stop = falls(97, sell(0, size, lifetime=IOC, client_id="stop"), other="profit")
    world.run(world.alice.envelope(profit, stop))


def test_when_the_named_order_is_filled_the_waiting_one_is_gone(world):
    pair(world)
    result = world.run(world.bob.envelope(buy(100, 10)))
    assert [reason for _, reason in ended(result)] == ["other"]
    assert waiting(world) == []


def test_it_is_for_no_more_than_what_is_left_of_the_named_one(world):
    pair(world)
    world.run(world.bob.envelope(buy(100, 4)))
    assert waiting(world) == [(97, 6)]


def test_when_it_is_triggered_the_named_one_goes_first_and_frees_the_money(world):
    mover, size = down_to(97), 10
    world.run(world.alice.envelope(Withdraw(BASE, 1_000_000 - 10 * (mover.size + size), b"a" * 20)))
    pair(world, size)
    result = world.run(world.alice.envelope(mover))
    assert codes(result) == []
    mine = [event for event in said(result, Closed) if event.account == world.alice.address]
    assert [event.reason for event in mine] == ["filled", "cancelled", "filled"]
    assert world.balance(world.alice, BASE) == (0, 0)


@pytest.mark.parametrize("mover", [down_to(97), up_to(103)])
def test_of_two_that_wait_the_first_triggered_ends_the_other(world, mover):
    low, high = falls(97, sell(90, 1, client_id="low")), rises(103, buy(110, 1), other="low")
    world.run(world.alice.envelope(low, high))
    result = world.run(world.alice.envelope(mover))
    assert len(said(result, Triggered)) == 1
    assert [reason for _, reason in ended(result)] == ["other"]
    assert world.exchange.statistics().waiting_orders == 0


def test_who_cancels_one_keeps_the_other(world):
    pair(world)
    world.run(world.alice.envelope(CancelClient(PLAIN, "profit")))
    assert waiting(world) == [(97, 10)]
    assert codes(world.run(world.alice.envelope(down_to(97)))) == []


# ---- cancelling -------------------------------------------------------------------------------


@pytest.mark.parametrize("market", [PLAIN, FIRST])
def test_it_is_cancelled_by_number_by_client_id_or_with_all(world, market):
    def stop(market: int) -> Conditional:
        return falls(98, sell(90, 1, market=market, client_id="stop"))

    for cancel in (Cancel, CancelClient, CancelAll, lambda *_: CancelAll(None)):
        armed = said(world.run(world.alice.envelope(stop(market), stop(1 - market))), Armed)
        name = {Cancel: (armed[0].order,), CancelClient: ("stop",)}.get(cancel, ())
        result = world.run(world.alice.envelope(cancel(market, *name)))
        assert (armed[0].order, "cancelled") in ended(result)
        assert codes(result) == []
        world.run(world.alice.envelope(CancelAll(None)))
        assert waiting(world) == []


def test_where_cancels_come_first_it_is_gone_before_the_price_is_traded(world):
    world.run(world.alice.envelope(falls(98, sell(90, 1, market=FIRST, client_id="stop"))))
    mover = world.alice.envelope(down_to(98, FIRST))
    result = world.run(mover, world.alice.envelope(CancelClient(FIRST, "stop")))
    assert said(result, Triggered) == []
    assert codes(result) == []


# ---- what is refused --------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("action", "code"),
    [
        (falls(98, sell(90, 1, market=9)), "E201"),
        (falls(98, sell(90, 1), other="nobody"), "E203"),
        (falls(98, sell(90, 1, client_id="mine")), "E204"),
        (falls(98, sell(90, 1, client_id="stop")), "E204"),
        (falls(98, sell(0, 1)), "E207"),
        (falls(98, sell(2**40, 2**40)), "E207"),
        (falls(98, sell(90, 1, market=CALL)), "E211"),
        (falls(101, sell(90, 1)), "E245"),
        (rises(99, sell(90, 1)), "E245"),
        (buy(90, 1, client_id="stop"), "E204"),
    ],
)
@pytest.mark.exhaustive
def test_what_could_not_be_placed_is_refused_at_once(world, action, code):
    mine = buy(80, 1, client_id="mine"), falls(90, sell(80, 1, client_id="stop"))
    world.run(world.alice.envelope(*mine))
    result = world.run(world.alice.envelope(action))
    assert codes(result) == [code]
    assert len(result.events) == 1


def test_what_waits_for_another_price_makes_no_block_longer():
    def trading(stops: int) -> int:
        world = World()
        world.run(world.alice.envelope(*[sell(100 + price, 1) for price in range(9)]))
        world.run(world.bob.envelope(*[falls(50, sell(40, 1)), rises(200, buy(40, 1))] * stops))
        return steps(world, buy(105, 5))

    assert trading(stops=25) == trading(stops=1)


def test_what_trails_makes_no_block_longer_however_far_the_price_goes():
    def trading(stops: int) -> int:
        world = World()
        world.run(world.alice.envelope(*[sell(100 + price, 1) for price in range(9)]))
        trailing = [falls(50, sell(40, 1), trail=1 + distance) for distance in range(stops)]
        world.run(world.bob.envelope(*trailing))
        world.run(world.bob.envelope(buy(100, 1)))
        return steps(world, buy(101, 1))

    assert trading(stops=50) == trading(stops=2)
