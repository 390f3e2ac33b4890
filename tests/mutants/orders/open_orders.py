"""Mistakes with orders that are open.

whole      what cannot take the place of an order leaves that as it was
overtaken  a fill on the way makes nobody trade more than he asked for
on-time    nobody trades with an order whose end has come, or whose owner was silent
fenced     nothing that was signed before a fence comes after it
"""

from contextlib import AbstractContextManager
from dataclasses import dataclass

import msgspec

import outcry.exchange.orders.open_orders
from outcry.exchange.money.accounts import TradingKey
from outcry.exchange.orders.expiry import Expiries
from outcry.exchange.orders.replacement import replace
from outcry.exchange.orders.switches import Switches
from outcry.exchange.types.actions import CancelAfter, Fence, PlaceUntil, Replace, SelfTrade
from outcry.exchange.types.events import Filled
from tests.exchange.world import World, buy, codes, sell
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched

SOON_MS = 10_000


@dataclass(frozen=True)
class Keeping(BySeed):
    """Alice looks after an order while Bob trades; calm, she leaves it alone."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "open orders"

    def run(self) -> Finding | None:
        return _replace() or _end() or _fence()

    def calm(self) -> Finding | None:
        world = World()
        world.run(world.alice.envelope(sell(100, 5)))
        world.run(world.bob.envelope(buy(100, 5)), time_ms=2 * SOON_MS)
        is_sold = not world.exchange.open_orders(world.alice.address)
        return None if is_sold else Finding("whole", "an order that nobody touched did not trade")


def _replace() -> Finding | None:
    world = World()
    alice, bob = world.alice, world.bob
    world.run(alice.envelope(sell(100, 10, client_id="x")), bob.envelope(buy(100, 4), buy(90, 1)))
    to = Replace(0, "x", 101, 10, True, SelfTrade.CANCEL_RESTING)
    world.run(alice.envelope(msgspec.structs.replace(to, price=90)))
    if [view.price for view in world.exchange.open_orders(alice.address)] != [100]:
        return Finding("whole", "an order is gone that could not be replaced")
    world.run(alice.envelope(to))
    (view,) = world.exchange.open_orders(alice.address)
    left = view.remaining
    return None if left == 6 else Finding("overtaken", f"{left} lots are offered instead of 6")


def _end() -> Finding | None:
    for last in (PlaceUntil(sell(100, 5), SOON_MS), CancelAfter(SOON_MS - 1_000)):
        world = World()
        orders = [last] if isinstance(last, PlaceUntil) else [sell(100, 5), last]
        world.run(world.alice.envelope(*orders), time_ms=1_000)
        result = world.run(world.bob.envelope(buy(100, 5)), time_ms=SOON_MS)
        if any(isinstance(event, Filled) for event in result.events):
            return Finding("on-time", f"an order traded at its end: {type(last).__name__}")
    return None


def _fence() -> Finding | None:
    world = World()
    early = world.alice.envelope(sell(100, 5), nonce=1)
    result = world.run(world.alice.envelope(Fence(), nonce=2), early)
    return None if codes(result) == ["E104"] else Finding("fenced", "an older order came after it")


def cancel_before_placing() -> AbstractContextManager[None]:
    def hasty(engine, account, action, source):
        old = engine.find(account, action.market, action.order)
        try:
            return replace(engine, account, action, source)
        except Exception:
            engine.remove(old, "cancelled")
            raise

    return patched((outcry.exchange.orders.open_orders, "replace", hasty))


def forget_what_was_filled() -> AbstractContextManager[None]:
    def forgetful(engine, account, action, source):
        old = engine.find(account, action.market, action.order)
        size = action.size + old.size - old.remaining
        return replace(engine, account, msgspec.structs.replace(action, size=size), source)

    return patched((outcry.exchange.orders.open_orders, "replace", forgetful))


def end_after_the_block() -> AbstractContextManager[None]:
    return patched((Expiries, "begin_block", _a_moment_late(Expiries.begin_block)))


def wait_for_a_sign_of_life() -> AbstractContextManager[None]:
    return patched((Switches, "begin_block", _a_moment_late(Switches.begin_block)))


def _a_moment_late(begin_block):
    """What a feature does as a block begins, as if this came a millisecond earlier."""

    def begin(self):
        self.context.time_ms -= 1
        begin_block(self)
        self.context.time_ms += 1

    return begin


def leave_the_gaps_open() -> AbstractContextManager[None]:
    return patched((TradingKey, "fence", lambda *_: None))


MUTANTS = [
    Mutant(
        "replacement-cancels-first",
        "An order is gone although what was to replace it is refused.",
        "own",
        cancel_before_placing,
        Keeping(),
        "whole",
    ),
    Mutant(
        "replacement-forgets-fills",
        "The size of a replacement does not count what was filled before.",
        "own",
        forget_what_was_filled,
        Keeping(),
        "overtaken",
    ),
    Mutant(
        "expiry-a-block-late",
        "An order still trades in the block that reaches its end.",
        "own",
        end_after_the_block,
        Keeping(),
        "on-time",
    ),
    Mutant(
        "switch-a-block-late",
        "The orders of who was silent still trade in the block that ends his time.",
        "own",
        wait_for_a_sign_of_life,
        Keeping(),
        "on-time",
    ),
    Mutant(
        "fence-cancels-only",
        "A fence cancels open orders, and older envelopes place new ones.",
        "own",
        leave_the_gaps_open,
        Keeping(),
        "fenced",
    ),
]
