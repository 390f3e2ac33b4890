"""Conditional orders against the slow model, and what holds whatever they do."""

from itertools import zip_longest
from random import Random
from unittest.mock import patch

import pytest
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from outcry.exchange.orders import triggers
from outcry.exchange.types.actions import (
    Action,
    Cancel,
    CancelAll,
    CancelClient,
    Conditional,
    Lifetime,
    Place,
    Reduce,
    Replace,
    SelfTrade,
    Side,
    Trigger,
)
from outcry.exchange.types.events import (
    ActionRejected,
    Armed,
    Closed,
    Disarmed,
    Event,
    Filled,
    Placed,
    Replaced,
    Resized,
    Triggered,
    Unplaced,
)
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.matching.reference_book import ReferenceBook
from tests.exchange.orders.reference_triggers import ReferenceTriggers
from tests.exchange.world import BASE, QUOTE, World

# A trader can sell ten lots, and pay for as many at 5: money ends before orders do.
MARKET = Market("A-B", 0, 1, 100_000, 20_001, 1_237, 23_456)
FUNDS = 1_000_000
PLACED_MAX = 3

Flow = list[list[tuple[int, list[Action]]]]  # by block: who, and what is in the envelope


def random_flow(seed: int, markets: int = 1) -> Flow:
    """Twelve blocks in which prices wander, so that orders are triggered, some by each other."""
    dice = Random(seed)

    def order(middle: int) -> Place:
        side = dice.choice(list(Side))
        lifetime = dice.choice([Lifetime.GTC, Lifetime.GTC, Lifetime.IOC, *Lifetime])
        price = middle + dice.choice([-1, 0, 0, 1])
        if lifetime in (Lifetime.IOC, Lifetime.FOK) and dice.random() < 0.5:
            price = 0
        client_id = dice.choice(["", "", "x", "y", "z"])
        self_trade = dice.choice(list(SelfTrade))
        market, size = dice.randrange(markets), dice.choice([1, 1, 2, 4])
        kind = dice.choice([Place, Place, Place, Reduce])
        return kind(market, side, price, size, lifetime, self_trade, client_id)

    def action(middle: int) -> Action:
        kind = dice.random()
        if kind < 0.05:
            one = Cancel(dice.randrange(markets), dice.randint(1, 60))
            return dice.choice([one, CancelAll(None)])
        if kind < 0.1:
            return CancelClient(dice.randrange(markets), dice.choice("xyz"))
        if kind < 0.2:
            name = dice.choice([*"xyz", dice.randint(1, 60)])
            price, size = middle + dice.choice([-1, 0, 1]), dice.randint(1, 5)
            mode = dice.choice(list(SelfTrade))
            return Replace(dice.randrange(markets), name, price, size, dice.random() < 0.3, mode)
        if kind < 0.6:
            return order(middle)
        when = dice.choice(list(Trigger))
        price = middle + dice.randint(1, 2) * (1 if when is Trigger.RISES else -1)
        other = dice.choice(["", "", "x", "y", "z"])
        instead = dice.choice([0, 0, 0, *"xyz", dice.randint(1, 60)])
        return Conditional(order(price), when, price, dice.choice([0, 0, 1, 2]), other, instead)

    def envelope(middle: int) -> tuple[int, list[Action]]:
        return dice.randrange(2), [action(middle) for _ in range(dice.randint(1, 4))]

    return [[envelope(dice.randint(4, 8)) for _ in range(dice.randint(1, 6))] for _ in range(12)]


seeds = st.integers(0, 2**64 - 1)
flows = seeds.map(random_flow)


def told(event: Event, traders: list[bytes]) -> tuple[object, ...]:
    match event:
        case Placed():
            return ("placed", event.order, traders.index(event.account))
        case Filled():
            return ("filled", event.price, event.size, event.maker, event.maker_fee, event.taker,
                    event.taker_fee)  # fmt: skip
        case Closed():
            return ("closed", event.order, event.remaining, event.reason)
        case Resized():
            return ("resized", event.order, event.size)
        case Replaced():
            return ("replaced", event.order, event.by, event.filled)
        case Armed():
            return ("armed", event.order, traders.index(event.account))
        case Triggered():
            return ("triggered", event.order)
        case Disarmed():
            return ("disarmed", event.order, event.reason)
        case Unplaced():
            return ("unplaced", event.order, event.reason)
        case ActionRejected():
            return ("refused", traders.index(event.account), event.code)
        case _:
            raise AssertionError(event)


def play(world: World, flow: Flow) -> list[Event]:
    """All events of a flow; `World.run` counts all money after each block."""
    events: list[Event] = []
    for block in flow:
        said = [(world.alice, world.bob)[who].envelope(*asked) for who, asked in block]
        events += world.run(*said).events
    return events


def difference(flow: Flow) -> str:
    """Where the exchange and the slow model part; empty if they do not."""
    world = World(markets=[MARKET])
    traders = [world.alice.address, world.bob.address]
    slow = ReferenceTriggers(ReferenceBook(MARKET, [[FUNDS, FUNDS], [FUNDS, FUNDS]]), PLACED_MAX)
    with patch.object(triggers, "TRIGGERED_ORDERS_PER_BLOCK_MAX", PLACED_MAX):
        for number, block in enumerate(flow):
            before = len(slow.book.said)
            slow.block(block)
            said = [told(event, traders) for event in play(world, [block])]
            for does, should in zip_longest(said, slow.book.said[before:]):
                if does != should:
                    return f"in block {number} comes {does}, not {should}"
            waiting = sorted(
                (view.order, view.size, view.trigger)
                for address in traders
                for view in world.exchange.account(address).waiting_orders
            )
            expected = sorted((item.number, item.size, item.trigger) for item in slow.waiting)
            if waiting != expected or world.exchange.statistics().waiting_orders != len(expected):
                return f"after block {number} there wait {waiting}, not {expected}"
    return ""


@given(flows)
@pytest.mark.long
def test_conditional_orders_do_what_the_slow_model_does(flow):
    assert difference(flow) == ""


@given(flows)
@pytest.mark.long
def test_no_order_is_placed_before_its_market_has_traded_at_its_price(flow):
    events = play(World(markets=[MARKET]), flow)
    trades = {event.trade: at for at, event in enumerate(events) if isinstance(event, Filled)}
    armed = {event.order: at for at, event in enumerate(events) if isinstance(event, Armed)}
    for at, event in enumerate(events):
        if isinstance(event, Triggered):
            assert armed[event.order] < trades[event.trade] < at
            action, trade = events[armed[event.order]].action, events[trades[event.trade]]
            if action.trail:
                continue  # its price has moved: the slow model says whether rightly
            beyond = trade.price - action.price
            assert beyond >= 0 if action.when is Trigger.RISES else beyond <= 0


@given(seeds)
@pytest.mark.long
def test_money_is_conserved_and_never_negative_whatever_the_rules_of_the_markets(seed):
    rules = MarketRules(), MarketRules(cancels_first=True), MarketRules(auction_ms=30)
    markets = [replace(MARKET, symbol=f"A{n}-B", rules=rule) for n, rule in enumerate(rules)]
    world = World(markets=markets)
    play(world, random_flow(seed, len(markets)))
    wallets = [account.wallets for account in world.exchange.accounts.by_index]
    for token in (BASE, QUOTE):
        held = [(wallet[token].free, wallet[token].reserved) for wallet in wallets]
        assert min(map(min, held)) >= 0
        assert sum(map(sum, held)) == 2 * FUNDS
