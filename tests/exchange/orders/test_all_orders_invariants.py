"""What holds whatever orders meet, in whatever markets, however little of it a block can do."""

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from outcry.exchange import BlockResult, Exchange
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import Lifetime, Together
from outcry.exchange.types.events import (
    ActionRejected,
    Placed,
    Rejected,
    Replaced,
    Resized,
    Unplaced,
)
from tests.exchange.matching.told_books import ToldBooks
from tests.exchange.orders.all_orders import play
from tests.exchange.world import World
from tests.sizes import sized

seeds = st.integers(0, 2**64 - 1)


def check_groups_are_whole(world: World, result: BlockResult) -> None:
    """What is asked for together is done whole or not at all."""
    refused = {event.source for event in result.events if isinstance(event, Rejected)}
    for item in world.blocks[-1].transactions:
        if Together not in map(type, item.actions):
            continue
        wrong = Placed | Replaced | Resized if item.id in refused else ActionRejected
        assert item.id not in [e.source for e in result.events if isinstance(e, wrong)]


def check_band_loses_no_order(result: BlockResult) -> None:
    """What waited is lost to offers beyond the band only if it asked for all at once or nothing."""
    lost = [e for e in result.events if isinstance(e, Unplaced) and e.reason == "E281"]
    assert {event.action.lifetime for event in lost} <= {Lifetime.FOK}


@given(seeds)
@example(1_907_346_813_825)  # with a fill-or-kill that finds nobody within the band
@settings(max_examples=sized(10, 500))
@pytest.mark.long
def test_orders_trade_by_price_and_age_groups_are_whole_and_the_band_loses_none(seed):
    told: list[ToldBooks] = []

    def hear(world: World, result: BlockResult) -> None:
        exchange = world.exchange
        books = told[0] if told else ToldBooks(exchange.genesis.markets)
        told[:] = [books]
        for event in result.events:
            books.hear(event)
        open_ = [order for account in exchange.accounts.by_index for order in account.open_orders()]
        assert {order.number: order.remaining for order in open_} == books.remaining
        check_groups_are_whole(world, result)
        check_band_loses_no_order(result)

    play(seed, hear)


@given(seeds)
@settings(max_examples=6)
def test_the_same_blocks_give_the_same_exchange_to_the_last_byte(seed):
    twins: list[Exchange] = []

    def hear(world: World, result: BlockResult) -> None:
        blocks = world.blocks[-1:] if twins else world.blocks
        twins[:] = twins or [Exchange(world.exchange.genesis, world.exchange.network)]
        assert [twins[0].apply(block) for block in blocks][-1] == result
        assert take(twins[0]) == take(world.exchange)

    play(seed, hear)
