"""Markets that open with an auction, and halt, against the slow book, over random flows."""

from itertools import zip_longest
from unittest.mock import patch

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from msgspec.structs import replace

from outcry.exchange.matching import halts
from outcry.exchange.types.actions import Action, Conditional
from outcry.exchange.types.events import Event, Filled, Halted, Reopened
from outcry.exchange.types.genesis import MarketRules
from tests.exchange.matching.reference_halts import ReferenceHalts
from tests.exchange.matching.test_engine_invariants import ask_reference
from tests.exchange.orders.test_trigger_invariants import FUNDS, MARKET, random_flow
from tests.exchange.orders.test_trigger_invariants import told as told_of_orders
from tests.exchange.world import World
from tests.sizes import sized

RULES = MarketRules(band_ppm=250_000, halt_ms=20, opening_ms=10)  # blocks are 10 ms apart
GUARDED = replace(MARKET, rules=RULES)
FLOWS = 2  # of twelve blocks, one after the other

seeds = st.integers(0, 2**64 - 1)
Block = list[tuple[int, list[Action]]]


def long_flow(seed: int) -> list[Block]:
    return [block for number in range(FLOWS) for block in random_flow(seed + number)]


def without_conditions(block: Block) -> Block:
    """The same without orders that wait for a price, of which the slow book knows nothing."""
    found = [(who, [item for item in said if type(item) is not Conditional]) for who, said in block]
    return [(who, said) for who, said in found if said]


def run(world: World, block: Block) -> tuple[Event, ...]:
    """The events of a block in a market that may halt often."""
    said = [(world.alice, world.bob)[who].envelope(*actions) for who, actions in block]
    with patch.object(halts, "OPEN_RATIO", 1):
        return world.run(*said).events


def told(event: Event, traders: list[bytes]) -> tuple[object, ...]:
    if isinstance(event, Halted):
        return ("halted", event.order, event.price)
    return told_of_orders(event, traders)


def difference(flow: list[Block]) -> str:
    """Where the exchange and the slow book part; empty if they do not."""
    world = World(markets=[GUARDED])
    traders, book = [world.alice.address, world.bob.address], world.exchange.engine.books[0]
    slow = ReferenceHalts(GUARDED, [[FUNDS, FUNDS], [FUNDS, FUNDS]], is_calling=True)
    for number, block in enumerate(map(without_conditions, flow)):
        slow.said.clear()
        slow.band, slow.may_halt = book.band, book.may_halt
        for who, actions in block:
            for action in actions:
                refused = ask_reference(slow, who, action)
                if refused:
                    slow.said.append(("refused", who, refused))
        events = run(world, block)
        reopened = [at for at, event in enumerate(events) if isinstance(event, Reopened)]
        said = [told(event, traders) for event in (events[: reopened[0]] if reopened else events)]
        for does, should in zip_longest(said, slow.said):
            if does != should:
                return f"in block {number} comes {does}, not {should}"
        if reopened:
            slow.auction()  # says nothing of its trades: the money shows them
        views = [world.exchange.account(address).balances for address in traders]
        if views != [
            tuple(zip(slow.funds[who], slow.reserved(who), strict=True)) for who in range(2)
        ]:
            return f"after block {number} they own {views}, not {slow.funds}"
    return ""


@settings(max_examples=sized(5, 500))
@given(seeds)
@pytest.mark.long
def test_a_market_with_a_band_does_what_the_slow_book_does(seed):
    assert difference(long_flow(seed)) == ""


@given(seeds)
@pytest.mark.long
def test_no_trade_is_beyond_the_band_and_none_comes_before_the_auction_of_a_halt(seed):
    world = World(markets=[GUARDED])
    book = world.exchange.engine.books[0]
    for block in long_flow(seed):
        low, high = book.band or (0, 2**62)
        has_halted = book.is_calling
        for event in run(world, block):
            if isinstance(event, Reopened):
                break  # what trades now trades in the auction, or by a new reference price
            has_halted = has_halted or isinstance(event, Halted)
            if isinstance(event, Filled):
                assert not has_halted
                assert low <= event.price <= high
        assert book.is_calling or book.clearing() is None
