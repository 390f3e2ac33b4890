"""Random flows in which everybody asks for orders of every kind, in markets of every kind.

play(seed, hear)      # `hear(world, result)` after each block

Each flow draws its markets, the kinds of orders that there are, and how much a block does at most:
a few kinds that meet often find more than many that rarely do.
"""

from collections.abc import Callable
from contextlib import ExitStack
from random import Random
from unittest.mock import patch

from msgspec.structs import replace

from outcry.exchange import BlockResult, Exchange
from outcry.exchange.matching import halts
from outcry.exchange.orders import all_or_none, at_market, expiry, offers, switches, triggers, twaps
from outcry.exchange.orders import percentage_of_volume as participation
from outcry.exchange.orders.offers import Offers
from outcry.exchange.types.actions import (
    Accept,
    Action,
    AllOrNone,
    Bracket,
    Cancel,
    CancelAfter,
    CancelAll,
    CancelClient,
    Conditional,
    Fence,
    Iceberg,
    Lifetime,
    Offer,
    Participate,
    Place,
    PlaceUntil,
    Reduce,
    Replace,
    SelfTrade,
    Side,
    Together,
    Transfer,
    Trigger,
    Twap,
)
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.world import BASE, QUOTE, World

BLOCKS = 20
BOUNDS = [
    (triggers, "TRIGGERED_ORDERS_PER_BLOCK_MAX"),
    (twaps, "SLICES_PER_BLOCK_MAX"),
    (participation, "CHILD_ORDERS_PER_BLOCK_MAX"),
    (all_or_none, "TRIES_PER_BLOCK_MAX"),
    (at_market, "CHILD_ORDERS_PER_BLOCK_MAX"),
    (expiry, "ENDS_PER_BLOCK_ITEMS_MAX"),
    (switches, "CANCELLED_PER_BLOCK_ITEMS_MAX"),
    (offers, "OFFERS_ENDED_PER_BLOCK_ITEMS_MAX"),
]
RULES = [
    MarketRules(),
    MarketRules(cancels_first=True),
    MarketRules(band_ppm=250_000, halt_ms=2_000, opening_ms=1_000),
    MarketRules(band_ppm=200_000, halt_ms=1_000, cancels_first=True),
    MarketRules(auction_ms=3_000),
]
NAMES = ["", "", "x", "y", "z"]


class Asker:
    """Draws what somebody asks for. `numbers` are those of his orders, `people` all addresses."""

    def __init__(self, dice: Random, markets: int, people: list[bytes]) -> None:
        self._dice = dice
        self._markets = markets
        self._people = people
        kinds: list[Callable[[], Action]] = [
            self.cancel,
            self.change,
            self.wait,
            self.leave,
            self.offer,
            self.accept,
            self.worked,
            self.move,
            self.fall_silent,
        ]
        self._kinds = dice.sample(kinds, dice.randint(1, 5))
        self.middle, self.time_ms = 6, 0
        self.numbers = [0]

    def actions(self) -> list[Action]:
        """What is in an envelope; half of it are plain orders."""
        dice = self._dice
        kinds = [self.order, dice.choice(self._kinds)]
        if dice.random() < 0.2:
            return [Together(), *[self._calm(dice.choice(kinds)()) for _ in range(2)]]
        asked = [dice.choice(kinds)() for _ in range(dice.randint(1, 4))]
        return [*asked, *asked] if dice.random() < 0.1 else asked

    def _calm(self, action: Action) -> Action:
        """Something like it that may be asked for together with others."""
        if isinstance(action, Cancel | Replace | Conditional):
            return action
        return self._limit(self._dice.choice([Lifetime.GTC, Lifetime.POST_ONLY]))

    def order(self, **changes: object) -> Place:
        dice = self._dice
        lifetime = dice.choice([Lifetime.GTC, Lifetime.GTC, *Lifetime])
        price = max(1, self.middle + dice.randint(-2, 2))
        if lifetime in (Lifetime.IOC, Lifetime.FOK) and dice.random() < 0.3:
            price = 0
        kind = dice.choice([Place, Place, Place, Reduce])
        drawn = kind(dice.randrange(self._markets), dice.choice(list(Side)), price,
                     dice.choice([1, 2, 4, 7]), lifetime, dice.choice(list(SelfTrade)),
                     dice.choice(NAMES))  # fmt: skip
        return replace(drawn, **changes)

    def _limit(self, lifetime: Lifetime) -> Place:
        """An order that something else places, or offers."""
        order = self.order(lifetime=lifetime)
        return Place(*(getattr(replace(order, price=order.price or 5), name)
                       for name in Place.__struct_fields__))  # fmt: skip

    def cancel(self) -> Action:
        dice = self._dice
        market, number = dice.randrange(self._markets), dice.choice(self.numbers)
        asked = [Cancel(market, number), CancelClient(market, dice.choice("xyz"))]
        return dice.choice([*asked, *asked, CancelAll(dice.choice([None, market])), Fence()])

    def change(self) -> Action:
        dice = self._dice
        name, size = dice.choice([*"xyz", *self.numbers]), dice.randint(1, 8)
        price, mode = max(1, self.middle + dice.randint(-2, 2)), dice.choice(list(SelfTrade))
        return Replace(dice.randrange(self._markets), name, price, size, dice.random() < 0.3, mode)

    def wait(self) -> Action:
        dice, when = self._dice, self._dice.choice(list(Trigger))
        price = max(1, self.middle + dice.randint(0, 3) * (1 if when is Trigger.RISES else -1))
        other, instead = dice.choice(NAMES), dice.choice([0, 0, 0, *"xyz", *self.numbers])
        return Conditional(self.order(), when, price, dice.choice([0, 0, 1, 2]), other, instead)

    def leave(self) -> Action:
        """An order with exits, or with an end."""
        dice, entry = self._dice, self.order()
        if dice.random() < 0.2:
            return PlaceUntil(entry, self.time_ms + dice.choice([500, 2_000]))
        buys = entry.side is Side.BUY
        side, when = (Side.SELL, Trigger.FALLS) if buys else (Side.BUY, Trigger.RISES)
        better, price = (1 if buys else -1), entry.price or self.middle
        profit = Place(entry.market, side, max(1, price + better * dice.randint(-1, 2)), 7,
                       dice.choice(list(Lifetime)), entry.self_trade, "p")  # fmt: skip
        stop = Place(entry.market, side, 0, 7, Lifetime.IOC, entry.self_trade, "q")
        falls = max(1, price - better * dice.randint(1, 2))
        return Bracket(entry, [profit, Conditional(stop, when, falls, dice.choice([0, 1]), "p")])

    def offer(self) -> Action:
        ends_ms = self._dice.choice([0, self.time_ms + 2_000])
        return Offer(self._limit(Lifetime.GTC), self._dice.choice(self._people), ends_ms)

    def accept(self) -> Action:
        market = self._dice.randrange(self._markets)
        return Accept(market, self._dice.choice(self.numbers), self._dice.randint(1, 2))

    def worked(self) -> Action:
        """An order that is traded part by part."""
        dice, kind = self._dice, self._dice.randrange(4)
        if kind == 0:
            lifetime = dice.choice([Lifetime.GTC, Lifetime.POST_ONLY])
            return Iceberg(self._limit(lifetime), dice.randint(1, 3))
        if kind == 1:
            return AllOrNone(self._limit(Lifetime.FOK))
        if kind == 2:
            return Twap(self._limit(Lifetime.IOC), dice.randint(2, 4), dice.randint(3, 5) * 1_000)
        return Participate(self._limit(Lifetime.IOC), dice.choice([333_333, 500_000]), 9_000)

    def move(self) -> Action:
        token, units = self._dice.choice([BASE, QUOTE]), self._dice.choice([1, 50_000, 300_000])
        return Transfer(token, units, self._dice.randint(0, 1))

    def fall_silent(self) -> Action:
        return CancelAfter(self._dice.choice([0, 5_000, 6_000]))


def play(seed: int, hear: Callable[[World, BlockResult], None]) -> None:
    """Two owners with two accounts each, and what they do to each other in some markets.

    `World.run` counts all money after each block, and goes on from snapshots.
    """
    dice = Random(seed)
    lot, tick = dice.choice([(100_000, 20_001), (10_000, 2_001)])
    markets = [
        Market(f"A{number}-B", BASE, QUOTE, lot, tick, 1_237, 23_456, dice.choice(RULES))
        for number in range(dice.randint(1, 2))
    ]
    world = World(markets=markets)
    owners = world.alice, world.bob
    half = [Transfer(token, 400_000, 1) for token in (BASE, QUOTE)]
    world.run(*[owner.envelope(*half) for owner in owners])
    people = [(owner, number) for owner in owners for number in (0, 1)]
    asker = Asker(dice, len(markets), [owner.at(number) for owner, number in people])
    most = dice.choice([1, 2, 1_000, 1_000])
    with ExitStack() as stack:
        for module, name in BOUNDS:
            stack.enter_context(patch.object(module, name, most))
        stack.enter_context(patch.object(halts, "OPEN_RATIO", 1))
        for _ in range(BLOCKS):
            asker.middle = min(12, max(3, asker.middle + dice.randint(-2, 2)))
            asker.time_ms = world.exchange.time_ms + dice.choice([0, 300, 1_000, 2_500])
            said = []
            for owner, number in dice.choices(people, k=dice.randint(0, 6)):
                asker.numbers = _numbers(world.exchange, owner.at(number))
                said.append(owner.envelope(*asker.actions(), subaccount=number))
            hear(world, world.run(*said, time_ms=asker.time_ms))


def _numbers(exchange: Exchange, address: bytes) -> list[int]:
    """Those of the orders and offers that an account can do something about."""
    account = exchange.accounts.known(address)
    received = exchange.context.the(Offers).received(address)
    found = [*account.open_orders(), *account.waiting_orders(), *received]
    return [item.number for item in found] or [0]
