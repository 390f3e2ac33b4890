"""Every loop of the state machine ends: by a bound in steps, or for a reason that is given here."""

import ast

import pytest
from msgspec.structs import replace

from outcry.exchange import BlockInput
from outcry.exchange.orders import all_or_none, percentage_of_volume, twaps
from outcry.exchange.types.actions import AllOrNone, Lifetime, Participate, Twap
from outcry.exchange.types.events import ChildPlaced
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.sources import FILES
from tests.exchange.test_bounds import steps
from tests.exchange.world import World, buy, sell

IOC = Lifetime.IOC
BANDED = MarketRules(band_ppm=50_000, halt_ms=1_000)
WHY_IT_ENDS = {
    "features/loans/rules/watch.py begin_block": "each step deletes an applicant",
    "exchange/matching/auctions.py clear": "each step uses up a level of one side",
    "exchange/matching/book.py orders": "walks a queue, to which nobody adds meanwhile",
    "exchange/matching/book.py best_keys": "counts down",
    "exchange/matching/engine.py _match": "each step trades lots or ends an own order, or raises",
    "exchange/matching/engine.py _step_over_own": "each step ends an own order, or raises",
    "exchange/matching/engine.py part_from_own": "each step ends an own order, or raises",
    "exchange/matching/engine.py trade_all": "each step fills an order whole, or trades the rest",
    "exchange/matching/engine.py _match_pooled": "each step trades lots or ends an order",
    "features/amm/rules/auctions.py hold": "each step fills an order whole, or trades the rest",
    "features/amm/rules/cover.py settle_due": "each step ends a cover, or ends or defers a wait",
    "features/amm/rules/quoting.py uncross": "each step counts on the meter, up to a bound",
    "features/amm/rules/rewards.py end_due": "each step ends a reward",
    "features/funds/rules/queues.py _try_batch": "each step forgets a filled ticket",
    "features/funds/rules/trades.py begin_block": "each step forgets a root",
    "features/funds/rules/treasury.py begin_block": "each step ends an allocation",
    "features/proven/rules/backlog.py finalize": "each step removes a block",
    "features/proven/rules/feature.py _follow_inbox": "each step consumes a reported entry",
    "features/staking/rules/counting.py advance": "each step advances a count of finite ballots",
    "features/staking/rules/delegations.py end_block": "each step adds work, up to a bound",
    "features/states/rules/sequencer.py advance": "each step closes orders",
    "features/listings/rules.py owners_in": "raises if a step leaves the first order there",
    "exchange/money/inbox.py agreed": "each step consumes a reported entry",
    "exchange/money/outflow.py wait_ms": "each day lets a tenth leave, and at least the floor",
    "exchange/money/overdue.py after_block": "each pass removes a rollup block from the list",
    "exchange/money/volumes.py _forget": "each step removes a volume or a day",
    "exchange/money/withdrawals.py take": "counts up to a bound",
    "exchange/orders/together.py best_key": "each step advances an iterator over a book",
    "exchange/orders/triggers.py follow": "each step takes a due order; only counted steps add any",
    "exchange/orders/waiting.py reached": "each step takes an order out",
    "exchange/recovery.py _needed": "each step shortens the list of candidates",
    "exchange/recovery.py find_pauses": "each step adds a pause from a finite list, or raises",
    "exchange/views.py merged_depth": "each step adds a level, up to the depth",
}


def while_loops(name):
    for function in ast.walk(ast.parse(FILES[name].read_text())):
        is_function = isinstance(function, ast.FunctionDef)
        if is_function and any(isinstance(node, ast.While) for node in ast.walk(function)):
            yield f"{name} {function.name}"


@pytest.mark.long
def test_a_new_while_loop_needs_a_reason_or_becomes_one_over_steps():
    found = {loop for name in FILES for loop in while_loops(name)}
    assert found == set(WHY_IT_ENDS)


class KeepsOrders(dict):
    """A defect in data, which compiled code meets too: it would not call a replaced method."""

    def __delitem__(self, number):
        pass


@pytest.mark.parametrize("rules", [MarketRules(), MarketRules(auction_ms=10_000)])
def test_self_trade_prevention_that_makes_no_progress_fails_the_block(rules):
    world = World(markets=[Market("BASE-QUOTE", 0, 1, 1_000, 2, 1_000, 2_000, rules)])
    world.run(world.alice.envelope(sell(100, 1)))
    orders = world.exchange.context.accounts.open(world.alice.address).orders
    orders[0] = KeepsOrders(orders[0])
    exchange, crossing = world.exchange, world.alice.envelope(buy(100, 1))
    with pytest.raises(StateCorrupt, match="has not ended after"):
        exchange.apply(BlockInput(exchange.height + 1, exchange.time_ms, (crossing,)))


def test_a_closed_market_costs_a_block_next_to_nothing():
    def lines(markets):
        world = World()
        context = world.exchange.context
        for number in range(markets):
            market = Market(f"BASE-QUOTE{number}", 0, 1, 1_000, 2, 1_000, 2_000, BANDED)
            context.engine.close_book(context.open_market(market))
        world.run()
        return steps(world, buy(5, 1))

    assert lines(200) - lines(100) <= 100 * 3


@pytest.mark.parametrize(
    ("module", "limit", "parent"),
    [
        (twaps, "SLICES_PER_BLOCK_MAX", lambda order: Twap(order, 2, 1_000)),
        (
            all_or_none,
            "TRIES_PER_BLOCK_MAX",
            lambda order: AllOrNone(replace(order, lifetime=Lifetime.FOK)),
        ),
        (
            percentage_of_volume,
            "CHILD_ORDERS_PER_BLOCK_MAX",
            lambda order: Participate(order, 500_000, 1_000),
        ),
    ],
)
def test_more_markets_than_a_block_has_children_starve_none(monkeypatch, module, limit, parent):
    monkeypatch.setattr(module, limit, 2)
    world = World(markets=[Market(f"BASE-QUOTE{n}", 0, 1, 1_000, 2, 0, 0) for n in range(3)])
    carol = world.newcomer()
    result = world.run(
        world.bob.envelope(*(sell(100, 10, market=n) for n in range(3))),
        world.alice.envelope(*(parent(buy(100, 2, market=n, lifetime=IOC)) for n in range(3))),
        carol.envelope(*(buy(100, 2, market=n) for n in range(3))),
    )
    assert sum(type(event) is ChildPlaced for event in result.events) == 3
