"""All work is charged to an allowance, which only money and fees refill."""

import pytest
from msgspec.structs import replace

from outcry.exchange import BlockInput, unsealed
from outcry.exchange.admission import are_exits
from outcry.exchange.matching import engine, fillability
from outcry.exchange.pauses import feature_pause
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import (
    CancelAll,
    CloseAccount,
    Conditional,
    Iceberg,
    Lifetime,
    Pay,
    Together,
    Transfer,
    Trigger,
    Twap,
    Withdraw,
)
from outcry.exchange.types.events import ChildPlaced, Closed, Filled, Forfeited, Placed, Withdrawn
from outcry.exchange.types.faults import EnvelopesWait, Overdrawn
from outcry.exchange.work import allowance
from outcry.exchange.work.allowances import Allowances
from outcry.exchange.work.bucket import Bucket
from outcry.features.funds.types.actions import Allocate
from outcry.primitives import codec
from tests.exchange.work.world import BURN, BURN_WORK, CENT, DOLLAR, WorkWorld, of, sealed
from tests.exchange.world import BASE, QUOTE, buy, codes, restored, sell

IOC = Lifetime.IOC
ORDERS = [buy(100, 1)] * 64


@pytest.fixture
def world():
    return WorkWorld()


def overdraw(world, who):
    """Reach the bound of the debt, as only a dishonest node lets an owner."""
    assert "E117" in codes(world.run(*(who.envelope(buy(1, 1), *BURN[1:]) for _ in range(12))))


def publish(world):
    world.run(world.whale.envelope(Withdraw(QUOTE, DOLLAR, world.whale.address)))
    world.wait(1_000)


@pytest.mark.parametrize(("actions", "work"), [(ORDERS[:1], 8), (ORDERS, 134), (BURN, BURN_WORK)])
def test_an_envelope_costs_its_weights_its_events_and_its_refusals(world, actions, work):
    who = world.person(1)
    world.wait(10**6)
    world.run(who.envelope(*actions))
    assert world.available(who) == 1_000 - work


@pytest.mark.parametrize("owners", [1, 10])
def test_money_refills_the_same_however_many_owners_hold_it(world, owners):
    people = [world.person(1_000 // owners) for _ in range(owners)]
    world.run(*(who.envelope(*BURN) for who in people))
    before = sum(map(world.available, people))
    world.wait(10_000)
    assert sum(map(world.available, people)) - before == 100


def test_money_that_is_passed_on_refills_one_owner_at_a_time(world):
    first, second = world.person(1_000), world.person(0.001)
    world.burn(second, 3)
    world.wait(100_000)
    before = world.available(second)
    world.run(first.envelope(*(Pay(at, 500 * DOLLAR, second.address) for at in (BASE, QUOTE))))
    publish(world)
    assert world.allowance(first).refill(1_000) == 0
    assert world.allowance(second).refill(1_000) == 10_000
    assert world.allowance(second).size - world.available(second) >= 1_000 - before - 11


def test_subaccounts_share_the_allowance_and_bring_their_money(world):
    who = world.person(100)
    world.run(who.envelope(Transfer(QUOTE, 50 * DOLLAR, 1)))
    publish(world)
    world.wait(10**6)
    world.run(who.envelope(*BURN, subaccount=1))
    assert world.available(who) == 1_060 - BURN_WORK


def test_each_side_of_a_trade_gets_work_for_its_own_fee(world):
    maker, taker = world.person(100), world.person(100)
    world.wait(10**6)
    world.run(maker.envelope(sell(10_000, 1_000)), taker.envelope(buy(10_000, 1_000)))
    assert world.available(maker) == 1_060 - 8 + 2_000
    assert world.available(taker) == 1_060 - 9 + 4_000


def test_a_token_beyond_the_genesis_brings_no_work():
    table = allowance.AllowanceTable([CENT, CENT])
    assert [table.value(token, CENT) for token in range(3)] == [1_000, 1_000, 0]


def test_a_node_tells_an_overdrawn_owner_when_to_come_back(world):
    who = world.person(100)
    world.burn(who, 5)
    order = who.envelope(buy(100, 1))
    with pytest.raises(Overdrawn) as refused:
        world.check(order)
    world.wait(1_000 * (refused.value.retry_after_s - 2))
    with pytest.raises(Overdrawn):
        world.check(order)
    world.wait(2_000)
    world.check(order)


def test_the_bursts_of_many_owners_wait_while_steady_traders_go_on(world):
    table = world.exchange.context.the(Allowances).table
    table.bursts = Bucket(3 * BURN_WORK, allowance.BURST_WORK_PER_S)
    steady, *many = (world.person(10) for _ in range(5))
    world.run(*(who.envelope(*BURN) for who in (world.whale, *many)), steady.envelope(buy(1, 1)))
    for actions in BURN, ORDERS[:1]:
        with pytest.raises(Overdrawn):
            world.check(many[0].envelope(*actions))
    world.check(many[0].envelope(CancelAll(None)))
    for who in steady, world.whale:
        world.check(who.envelope(*ORDERS))
    world.run(time_ms=world.exchange.due_ms())
    world.check(many[0].envelope(*ORDERS))


def test_an_overdrawn_treasury_can_end_an_allocation_but_not_make_one():
    assert [are_exits([Allocate(255, 1, units, 0)]) for units in (0, 1)] == [True, False]


def test_a_short_debt_keeps_the_network_from_resting(world):
    who = world.person(1_000)
    world.run(*(who.envelope(*ORDERS) for _ in range(12)))
    assert world.available(who) < 0
    for _ in range(10):
        if world.exchange.due_ms() <= world.exchange.time_ms + 500:
            world.wait(500)
    assert world.available(who) > 0
    assert world.exchange.due_ms() > world.exchange.time_ms + 20_000


def test_a_node_takes_no_more_sealed_envelopes_than_the_debt_could_cover(world):
    item = replace(sealed(world.person(10).envelope(buy(100, 1))), actions=())
    world.check(item, under_way=12)
    with pytest.raises(EnvelopesWait):
        world.check(item, under_way=13)


def test_the_debt_is_bounded_whatever_a_dishonest_node_lets_in(world):
    who = world.person(1)
    result = world.run(*(who.envelope(*ORDERS) for _ in range(100)))
    assert len(of(result, Placed)) < 1_000
    assert codes(result).count("E117") == 85
    assert -1_200 < world.available(who) <= -1_000


def test_a_sealed_order_is_not_withdrawn_for_free_by_an_overdraft(world):
    who = world.person(1)
    world.run(*(who.envelope(*ORDERS) for _ in range(14)))
    result = world.run(sealed(who.envelope(*BURN[1:], buy(1, 1))), sealed(who.envelope(buy(1, 1))))
    assert codes(result)[-2:] == ["E670", "E117"]
    assert [one.units for one in of(result, Forfeited)] == [CENT, CENT]


def test_a_group_that_exceeds_the_debt_is_refused_whole(world):
    who = world.person(1)
    world.run(*(who.envelope(*ORDERS) for _ in range(14)), who.envelope(*ORDERS[:45]))
    result = world.run(who.envelope(Together(), *[sell(20_000, 1)] * 40))
    assert codes(result) == ["E670", "E670"]
    assert of(result, Placed) == []


def test_an_overdrawn_owner_can_cancel_and_withdraw_unsealed(world):
    who = world.person(1)
    overdraw(world, who)
    leaving = who.envelope(CancelAll(None), Withdraw(QUOTE, DOLLAR // 2, who.address))
    with pytest.raises(Overdrawn):
        world.check(replace(sealed(leaving), actions=()))
    world.check(leaving)
    world.check(who.authorize())
    assert [one.units for one in of(world.run(leaving), Withdrawn)] == [DOLLAR // 2]


def test_exits_are_no_way_to_flood_and_come_back_without_money(world):
    who = world.person(0.000002)
    assert codes(world.burn(who, 50)).count("E117") >= 37
    leaving = who.envelope(CancelAll(None))
    with pytest.raises(Overdrawn) as refused:
        world.check(leaving)
    assert refused.value.retry_after_s < 30
    world.wait(1_000 * refused.value.retry_after_s)
    world.check(leaving)
    assert codes(world.run(leaving)) == []


def test_children_are_charged_and_skipped_while_their_owner_is_overdrawn(world):
    who = world.person(2)
    world.run(world.whale.envelope(sell(1, 100_000)))
    world.run(who.envelope(Twap(buy(1, 10, lifetime=IOC), 10, 9_000)))
    before = world.available(who)
    assert len(of(world.wait(1_000), ChildPlaced)) == 1
    assert world.available(who) < before
    world.burn(who, 5)
    assert of(world.wait(1_000), ChildPlaced) == []


def test_a_stop_order_is_placed_and_charged_although_its_owner_is_overdrawn(world):
    who, seller = world.person(2), world.person(100)
    world.run(world.whale.envelope(buy(50, 100)))
    world.run(who.envelope(Conditional(sell(50, 1, lifetime=IOC), Trigger.FALLS, 50, 0, "")))
    overdraw(world, who)
    before = world.available(who)
    fills = of(world.run(seller.envelope(sell(50, 1))), Filled)
    assert [one.taker_account for one in fills] == [seller.address, who.address]
    assert world.available(who) < before


def test_one_order_meets_a_limited_number_of_makers():
    world = WorkWorld()
    for maker in [world.person(100_000_000) for _ in range(8)]:
        world.run(*(maker.envelope(*ORDERS) for _ in range(10)))
    result = world.run(world.person(200).envelope(sell(100, 5_120)))
    assert (len(of(result, Filled)), of(result, Closed)[-1].reason) == (5_000, "steps")


def test_a_sealed_envelope_closes_its_account_only_once():
    world, twice = WorkWorld(), [CloseAccount()] * 2
    item = replace(sealed(world.person(1).envelope(Together())), actions=())
    assert codes(world.run(unsealed(item, codec.encode(twice)))) == ["E112"]


@pytest.mark.parametrize(("shown_max", "refusals"), [(100, []), (50, ["E206"])])
def test_fill_or_kill_behind_an_iceberg_is_never_cut(world, monkeypatch, shown_max, refusals):
    monkeypatch.setattr(engine, "ORDER_EVENTS_MAX", 20)
    monkeypatch.setattr(fillability, "SHOWN_ORDERS_MAX", shown_max)
    world.run(world.whale.envelope(Iceberg(buy(100, 100), 1), *ORDERS[1:]))
    result = world.run(world.person(10).envelope(sell(100, 90, lifetime=Lifetime.FOK)))
    assert codes(result) == refusals
    assert sum(one.size for one in of(result, Filled)) == (0 if refusals else 90)


def test_tiny_orders_of_others_do_not_overdraw_a_taker(world):
    who = world.person(2)
    world.run(world.whale.envelope(*[buy(1, 1)] * 64))
    before = world.available(who)
    assert len(of(world.run(who.envelope(sell(1, 64))), Filled)) == 64
    assert before - world.available(who) <= 9


def test_no_key_can_prevent_its_revocation(world):
    who = world.person(1)
    world.burn(who, 20)
    with pytest.raises(Overdrawn):
        world.check(who.envelope(CancelAll(None)))
    world.check(who.authorize(0))


def test_a_deposit_to_an_unopened_subaccount_counts_once(world):
    who, table = world.person(2), world.exchange.context.the(Allowances).table
    world.run(report=[world.chain.add(who.at(1), QUOTE, 100 * DOLLAR)])
    world.run(who.envelope(Transfer(QUOTE, CENT, 1)))
    assert take(restored(world.exchange)) == take(world.exchange)
    publish(world)
    assert table.funds - world.allowance(world.whale).funds == table.value(QUOTE, 102 * DOLLAR)


def test_nobody_is_refused_while_the_allowances_are_paused(world):
    who, exchange = world.person(1), world.exchange
    overdraw(world, who)
    pauses = (feature_pause(Allowances),)
    world.carry_out(BlockInput(exchange.height + 1, exchange.time_ms, (), pauses=pauses))
    world.exchange = restored(exchange)
    order = who.envelope(buy(1, 1))
    world.check(order)
    assert codes(world.run(order)) == []


def test_admission_leaves_no_trace_in_a_snapshot(world):
    who = world.person(1)
    world.burn(who, 2)
    world.wait(5_000)
    before = take(world.exchange)
    world.check(sealed(who.envelope(buy(1, 1))))
    assert take(world.exchange) == before == take(restored(world.exchange))
