"""Each check of the driver fails on what it forbids."""

from dataclasses import replace
from unittest.mock import patch

import pytest
from msgspec import structs

from outcry.exchange import BlockInput, Exchange
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.money import Money
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.orders.expiry import Expiries
from outcry.exchange.types import actions
from outcry.exchange.types.genesis import PPM, Market
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.feature import ROLLUP_MOVE_PPM
from outcry.features.perpetuals.types.events import DebtCancelled
from outcry.features.pricing.rules import Budgets
from outcry.features.staking.rules.stakes import Staking
from outcry.node.api.channels import account_events
from outcry.node.execution import recording
from tests.all_features.findings import Violation
from tests.all_features.history import run_history
from tests.all_features.ledger import Ledger
from tests.all_features.planted import negative_child
from tests.all_features.rest import check_rest
from tests.all_features.scenario import TOPICS, scenario_of
from tests.all_features.search import run_seed
from tests.all_features.values import Draw
from tests.all_features.work import counting_steps, measured
from tests.exchange.perpetual_world import BTC, FIRST, LARGE_FUND, USD, PerpetualWorld, of
from tests.exchange.world import BASE, FEES, QUOTE, World, buy, sell

IOC = actions.Lifetime.IOC


class Accounted(World):
    """A world in which only the ledger looks at blocks."""

    def make_exchange(self, **changes):
        exchange = super().make_exchange(**changes)
        self.ledger = Ledger(exchange)
        return exchange

    def carry_out(self, block):
        result = self.exchange.apply(block)
        self.ledger.check(block, result)
        return result


def test_the_ledger_finds_the_theft_by_a_negative_child_order():
    world = Accounted(markets=[Market("BASE-QUOTE", 0, 1, 10, 2, 1_000, 2_000)])
    thief, victim, friend = world.alice, world.bob, world.newcomer()
    world.run(report=[world.chain.add(FEES, token, 10_000) for token in (BASE, QUOTE)])
    world.run(victim.envelope(sell(2_000, 1)), friend.envelope(buy(100, 1), buy(99, 480)))
    world.run(
        thief.envelope(
            actions.Participate(sell(100, 1, lifetime=IOC), 500_000, 60_000),
            actions.Participate(buy(2_000, 1, lifetime=IOC), 500_000, 60_000),
            actions.Conditional(sell(99, 480, lifetime=IOC), actions.Trigger.FALLS, 100, 0, ""),
        )
    )
    world.run(friend.envelope(buy(101, 2)))
    with (
        negative_child(),
        pytest.raises(Violation, match=r"Filled: order \d+ cannot trade -\d+ lots"),
    ):
        world.run(victim.envelope(sell(101, 2, lifetime=IOC)))
    assert sum(world.balance(victim, QUOTE)) < 100_000


class AccountedPerpetuals(Accounted, PerpetualWorld):
    pass


def test_a_debt_beyond_what_an_event_can_say_costs_others_no_more_than_was_lost():
    world = AccountedPerpetuals(LARGE_FUND)
    world.set_price(1_000)
    long, short = world.trader(10**10 * USD), world.trader(10**10 * USD)
    world.trade(long, short, 9 * 10**10, 1_000)
    assert of(world.set_price(2**31 - 1), DebtCancelled)
    assert world.perpetuals.funds().shared > 2**64


def changed(owner, name, change):
    """A plant that calls `change(original, ...)` in place of a function."""
    original = getattr(owner, name)
    return lambda: patch.object(owner, name, lambda *given: change(original, *given))


def pays_without_event(pay, money, payer, recipient, token, units):
    pay(money, payer, recipient, token, units + bool(payer.wallets[token].free > units))


def pays_another_account(act, transfers, request):
    if isinstance(request.action, actions.Pay):
        request = replace(
            request,
            action=structs.replace(request.action, to=transfers.context.fee_collector.address),
        )
    act(transfers, request)


def trades_more(place, expiries, request):
    order = structs.replace(request.action.order, size=min(2**40, 2 * request.action.order.size))
    place(expiries, replace(request, action=structs.replace(request.action, order=order)))


def charges_more(fill, house, margin, contract, lots, price, fee, cause):
    fill(house, margin, contract, lots, price, fee + bool(fee), cause)


def publishes_for_nobody(leaf, rollups, account: Account, waiting):
    return FEES, leaf(rollups, account, waiting)[1]


def fails(*_):
    raise OverflowError


MISTAKES = [  # the topic of the histories, the mistake, and the beginning of its finding
    ("money", changed(Money, "pay", pays_without_event), "ledger: wallet"),
    ("money", changed(Transfers, "act", pays_another_account), "ledger: Transferred"),
    ("orders", changed(Expiries, "act", trades_more), "ledger: Filled"),
    ("margin", changed(Clearinghouse, "fill", charges_more), "ledger: positions"),
    ("staking", changed(Staking, "_slash", lambda do, *a: do(*a[:2], 7**7)), "ledger: Slashed"),
    (
        "offers",
        changed(Money, "release", lambda do, *a: do(*a[:3], max(0, a[3] - 1))),
        "reservations",
    ),
    ("money", changed(Rollups, "_leaf", publishes_for_nobody), "rollup"),
    ("orders", changed(Expiries, "restore", lambda *_: None), "twin"),
    ("orders", changed(recording, "_trade", fails), "recorder"),
    ("orders", changed(account_events, "notify", fails), "streams"),
]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("topic", "plant", "expected"), MISTAKES, ids=[m[2] for m in MISTAKES])
def test_a_mistake_is_found_by_its_check(topic, plant, expected):
    seeds = range(TOPICS.index(topic), 10 * len(TOPICS), len(TOPICS))
    finding = next(filter(None, (run_history(seed, plant).finding for seed in seeds)))
    assert f"{finding.check}: {finding.sentence}".startswith(expected), finding.line


def test_the_prices_of_the_rest_check_make_no_rollup_block_due():
    world = PerpetualWorld()
    lowest = FIRST[BTC] * (PPM - ROLLUP_MOVE_PPM) // PPM + 1
    for _ in range(30):
        world.prices[BTC] = max(lowest, world.prices[BTC] * 997 // 1_000)
        world.tick()
    assert (world.market().mark, world.perpetuals.wants_rollup()) == (lowest, False)
    assert check_rest(world.exchange)


def test_each_turn_of_a_loop_is_a_step_and_the_code_is_restored():
    def steps(count):
        world = World()
        block = BlockInput(2, 20, (world.alice.envelope(*[buy(1, 1)] * count),))
        return measured(world.exchange.apply, block)[1]

    code = Exchange.apply.__code__
    with counting_steps():
        few, more, most = steps(1), steps(11), steps(21)
    assert most - more == more - few >= 10
    assert Exchange.apply.__code__ is code
    assert steps(21) == 0


def test_extreme_values_reach_both_ends_of_what_the_wire_allows():
    scenario = scenario_of(0)
    draw = Draw(scenario, scenario.first_state())
    orders: list[actions.Place] = [
        draw.stretched(actions.Participate(buy(5, 5), 5, 5_000)).order for _ in range(999)
    ]
    for field, ends in (("market", (0, 4_095)), ("price", (0, 2**40)), ("size", (1, 2**40))):
        values = [getattr(order, field) for order in orders]
        assert (min(values), max(values)) == ends


@pytest.mark.long
def test_a_budget_that_gets_more_than_its_part_is_found(monkeypatch):
    earned = Budgets._earned
    monkeypatch.setattr(Budgets, "_earned", lambda self: earned(self) + earned(self))
    seeds = (seed for seed in range(30) if scenario_of(seed).genesis.budgets)
    assert "Transferred" in next(filter(None, (run_seed(seed).finding for seed in seeds))).line
