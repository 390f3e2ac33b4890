"""Mistakes in the rules by which a market trades.

auction-time   orders meet when an auction is due, not before
auction-price  all trade at one price, and as many lots, as trying every price gives
auction-fees   both sides pay the maker's fee
own-orders     nobody trades with itself
ioc-passes     an order for one auction is gone after it
money          balances, reservations and the state tree add up
leaves-first   nobody trades with an order that its owner cancels in the same block
answered-once  an action is carried out or refused, not both
"""

import random
from contextlib import AbstractContextManager
from dataclasses import dataclass

import outcry.exchange.work.scheduler
from outcry.exchange.envelope import Admitted
from outcry.exchange.orders.cancellations import cancel_first
from outcry.exchange.types.actions import CancelClient, Lifetime, SelfTrade, Side
from outcry.exchange.types.events import Event, Filled, Placed
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import PPM, Market, MarketRules
from tests.exchange.matching.reference_auction import best_price
from tests.exchange.world import World, buy, codes, place, sell
from tests.mutants.engines import BySeed, Finding
from tests.mutants.money import changed
from tests.mutants.registry import Mutant, patched

AUCTION_MS = 1_000
AUCTIONS = 12
ORDERS = 6
DEPTH = 1_000
# Fees come out without a rest, so that each fill can be judged by itself.
LOT_UNITS, TICK_UNITS, MAKER_PPM, TAKER_PPM = 1_000, 100, 10_000, 50_000


def open_world(rules: MarketRules) -> World:
    market = Market("A-B", 0, 1, LOT_UNITS, TICK_UNITS, MAKER_PPM, TAKER_PPM, rules)
    return World(markets=[market])


def fills(events: tuple[Event, ...]) -> list[Filled]:
    return [event for event in events if isinstance(event, Filled)]


@dataclass(frozen=True)
class Auctions(BySeed):
    """Two traders whose orders cross, their own as well; calm, no two orders do."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "auctions"

    def run(self) -> Finding | None:
        return self._play(0, list(Lifetime)[:2])

    def calm(self) -> Finding | None:
        return self._play(20, [Lifetime.GTC])

    def _play(self, spread: int, lifetimes: list[Lifetime]) -> Finding | None:
        dice = random.Random(self.seed)
        world = open_world(MarketRules(auction_ms=AUCTION_MS))
        for number in range(1, AUCTIONS):
            said = []
            for _ in range(ORDERS):
                side = dice.choice(list(Side))
                price = dice.randint(95, 105) + (spread if side is Side.SELL else 0)
                modes = {"lifetime": dice.choice(lifetimes), "self_trade": dice.choice(SELF_TRADE)}
                order = place(side, price, dice.randint(1, 4), **modes)
                said.append(dice.choice([world.alice, world.bob]).envelope(order))
            try:
                finding = _judge(world, said, number * AUCTION_MS)
            except StateCorrupt as fault:
                return Finding("money", fault.sentence)
            if finding is not None:
                return finding
        return None


SELF_TRADE = list(SelfTrade)


def _judge(world: World, said: list[Admitted], due_ms: int) -> Finding | None:
    """One interval: a block that brings orders, and one that holds the auction."""
    brought = world.run(*said, time_ms=due_ms - AUCTION_MS // 2).events
    if fills(brought):
        return Finding("auction-time", f"orders met before {due_ms} ms")
    book = world.exchange.book(0, DEPTH)
    expected = best_price(book.bids, book.asks)
    traded = fills(world.run(time_ms=due_ms).events)
    if any(fill.maker_account == fill.taker_account for fill in traded):
        return Finding("own-orders", "an account traded with itself")
    prices, lots = {fill.price for fill in traded}, sum(fill.size for fill in traded)
    if (prices, lots) != (({expected[0]}, expected[1]) if expected else (set(), 0)):
        return Finding("auction-price", f"{lots} lots at {prices} instead of {expected}")
    for fill in traded:
        due = {fill.size * LOT_UNITS, fill.size * fill.price * TICK_UNITS}
        if {fill.maker_fee, fill.taker_fee} != {units * MAKER_PPM // PPM for units in due}:
            return Finding("auction-fees", f"{fill.maker_fee} and {fill.taker_fee} were paid")
    passing = {e.order for e in brought if isinstance(e, Placed) and e.lifetime is Lifetime.IOC}
    traders = world.alice, world.bob
    left = {view.order for who in traders for view in world.exchange.open_orders(who.address)}
    return Finding("ioc-passes", f"{passing & left} stayed") if passing & left else None


@dataclass(frozen=True)
class Leaving(BySeed):
    """One trader takes what the other cancels in the same block; calm, nobody cancels."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "cancels first"

    def run(self) -> Finding | None:
        world = open_world(MarketRules(cancels_first=True))
        world.run(world.alice.envelope(sell(100, 5, client_id="mine")))
        take, leave = buy(100, 5), CancelClient(0, "mine")
        result = world.run(world.bob.envelope(take), world.alice.envelope(leave))
        if fills(result.events):
            return Finding("leaves-first", "an order traded that was being cancelled")
        refused = codes(result)
        return Finding("answered-once", f"cancelled, and refused: {refused}") if refused else None

    def calm(self) -> Finding | None:
        world = open_world(MarketRules(cancels_first=True))
        result = world.run(world.alice.envelope(sell(100, 5)), world.bob.envelope(buy(100, 5)))
        return None if fills(result.events) else Finding("leaves-first", "nothing traded")


def keep_what_a_bid_reserved() -> AbstractContextManager[None]:
    return changed(("order.pays.free += reserved - pays", "order.pays.free += 0"))


def pay_the_best_bid() -> AbstractContextManager[None]:
    return changed(
        (
            "self.trade_all(book, found)",
            "self.trade_all(book, found._replace(price=book.bids.best.price))",
        )
    )


def charge_as_takers() -> AbstractContextManager[None]:
    return changed(("ppm = book.maker_ppm[", "ppm = book.taker_ppm["))


def meet_own_orders() -> AbstractContextManager[None]:
    return changed(("own = against.owned_by(account)", "own = []"))


def meet_with_every_block() -> AbstractContextManager[None]:
    return changed(("if before_ms // book.auction_ms < now_ms // book.auction_ms", ""))


def keep_orders_that_pass() -> AbstractContextManager[None]:
    return changed(("if order.number in order.account.orders.get(book.market, {}):", "if False:"))


def cancel_in_turn() -> AbstractContextManager[None]:
    return patched((outcry.exchange.work.scheduler, "cancel_first", lambda *_: set()))


def cancel_twice() -> AbstractContextManager[None]:
    def forgetful(*given):
        cancel_first(*given)
        return set()

    return patched((outcry.exchange.work.scheduler, "cancel_first", forgetful))


MUTANTS = [
    Mutant(
        "auction-keeps-the-difference",
        "A bid in an auction does not get back what it had reserved beyond the price.",
        "own",
        keep_what_a_bid_reserved,
        Auctions(),
        "money",
    ),
    Mutant(
        "auction-at-the-best-bid",
        "An auction's price is that of the best bid.",
        "own",
        pay_the_best_bid,
        Auctions(),
        "auction-price",
    ),
    Mutant(
        "auction-fee-of-takers",
        "Both sides of an auction pay what a taker pays.",
        "own",
        charge_as_takers,
        Auctions(),
        "auction-fees",
    ),
    Mutant(
        "auction-with-oneself",
        "Orders of one account may cross in a market that holds auctions.",
        "own",
        meet_own_orders,
        Auctions(),
        "own-orders",
    ),
    Mutant(
        "auction-in-every-block",
        "An auction is held whether or not it is due.",
        "own",
        meet_with_every_block,
        Auctions(),
        "auction-time",
    ),
    Mutant(
        "auction-keeps-ioc-orders",
        "An immediate-or-cancel order stays for further auctions.",
        "own",
        keep_orders_that_pass,
        Auctions(),
        "ioc-passes",
    ),
    Mutant(
        "cancels-in-turn",
        "A market that promises cancels first carries them out in their turn.",
        "own",
        cancel_in_turn,
        Leaving(),
        "leaves-first",
    ),
    Mutant(
        "cancels-twice",
        "A cancellation that came first is tried again at its place, and refused.",
        "own",
        cancel_twice,
        Leaving(),
        "answered-once",
    ),
]
