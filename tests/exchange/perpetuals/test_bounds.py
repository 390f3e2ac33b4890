"""Every loop of a price update ends, or fails; and no number grows beyond what can be stored."""

import pytest

from outcry.exchange.matching.engine import Engine
from outcry.exchange.types.actions import SIZE_LOTS_MAX
from outcry.exchange.types.events import Closed
from outcry.exchange.types.faults import StateCorrupt
from outcry.features.perpetuals.rules import liquidations, reopening
from outcry.features.perpetuals.rules.order_entry import OrderEntry
from outcry.features.perpetuals.rules.steps import STEPS_PER_POSITION_MAX, next_step
from outcry.features.perpetuals.types.events import Liquidating
from outcry.primitives import codec
from tests.exchange.perpetual_world import BTC, ETH, USD, PerpetualWorld, of
from tests.exchange.perpetuals.history import BookedWorld
from tests.exchange.world import buy, restored


def test_a_market_ends_while_the_order_of_a_liquidation_rests():
    world = BookedWorld()
    world.set_price(1_003, ETH)
    alice, bob = world.trader(8_800_000), world.trader(1_000 * USD)
    world.trade(alice, bob, 75_000, 1_003, ETH)
    results = world.set_price(997, ETH)
    (step,) = of(results, Liquidating)
    assert [(event.order, event.reason) for event in of(results, Closed)] == [
        (step.order, "withdrawn")
    ]
    assert (world.market(ETH).state, world.size(alice, ETH)) == ("ended", 0)
    twin = restored(world.exchange)
    assert world.run() == twin.apply(world.blocks[-1])


@pytest.mark.parametrize(
    ("price", "stuck", "work"),
    [
        (588_000, [(liquidations, "deleverage", None)], "deleveraging"),
        (588_000, [(OrderEntry, "force", 0)], "a liquidation"),
        (500_000, [(reopening, "_meet", None)], "an auction"),
        (999, [(Engine, "cancel_all", None), (OrderEntry, "remove", None)], "cancelling"),
    ],
)
def test_a_loop_that_makes_no_progress_fails(monkeypatch, price, stuck, work):
    world = PerpetualWorld()
    alice, bob, carol = (world.trader(dollars * USD) for dollars in (900, 9_000, 9_000))
    world.insured_trade(alice, bob, 1_000, 600_000)
    world.must(carol, buy(1, 1, market=BTC))
    if work == "an auction":
        world.tick(ms=10_000)
        world.trade(bob, carol, 1, price)
    for owner, name, answer in stuck:
        monkeypatch.setattr(owner, name, lambda *_, answer=answer: answer)
    with pytest.raises(StateCorrupt, match=f"{work} .*has not ended after"):
        world.set_price(price)


def test_the_smallest_steps_close_the_largest_position_within_their_bound():
    house = PerpetualWorld().perpetuals.clearing
    contract, margin, count = house.contracts[BTC], house.of(house.insurance), 0
    margin.trade(contract, SIZE_LOTS_MAX, contract.mark)
    while margin.positions:
        equity, needed = margin.health()
        margin.cash += needed - equity - 1
        margin.trade(contract, next_step(margin).lots, contract.mark)
        count += 1
    assert STEPS_PER_POSITION_MAX // 2 < count < STEPS_PER_POSITION_MAX


def test_profits_and_debts_beyond_64_bits_are_stored_and_told():
    world = PerpetualWorld(funding_ms=1_000)
    world.set_price(1_000)
    alice, bob = world.trader(10**10 * USD), world.trader(10**10 * USD)
    world.insured_trade(alice, bob, 9 * 10**10, 1_000)
    results = world.set_price(2**31 - 1)
    funds = world.perpetuals.funds()
    assert funds.shared > 2**64
    assert restored(world.exchange).perpetuals.funds() == funds
    for event in results[-1].events:
        assert codec.decode(type(event), codec.encode(event), bytes_max=1_000) == event
