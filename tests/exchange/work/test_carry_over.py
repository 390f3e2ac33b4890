"""Envelopes beyond the budget of a block are executed by the next ones, in their order."""

from random import Random

import pytest

from outcry.exchange import EntryKind
from outcry.exchange.due import NOW
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.orders.commitments import commitment
from outcry.exchange.orders.offers import Offers
from outcry.exchange.types.actions import (
    Cancel,
    CancelAll,
    CloseAccount,
    Commit,
    Pay,
    Reveal,
    Transfer,
)
from outcry.exchange.types.events import Closed, Filled, Forfeited, Placed, Revealed
from outcry.exchange.types.faults import EnvelopesWait
from outcry.exchange.types.genesis import MarketRules
from outcry.exchange.work import carry_over, scheduler
from tests.exchange.recovering import Recovering, plant
from tests.exchange.work.world import CENT, DOLLAR, WorkWorld, of, sealed
from tests.exchange.world import NETWORK, QUOTE, buy, codes, restored, sell


class RecoveringWorld(WorkWorld, Recovering):
    pass


@pytest.fixture(autouse=True)
def one_envelope_a_block(monkeypatch):
    monkeypatch.setattr(scheduler, "BLOCK_UNITS_MAX", 1)


def fillers(world, count=1):
    return [world.whale.envelope(buy(1, 1)) for _ in range(count)]


def drain(world):
    """The results of empty blocks until nothing waits, each on a node restored from a snapshot."""
    results = []
    while world.exchange.scheduler.carried():
        assert world.exchange.due_ms() == NOW
        world.exchange = restored(world.exchange)
        results.append(world.run())
    return results


@pytest.mark.parametrize("cancels_first", [False, True])
@pytest.mark.parametrize("seed", range(3))
@pytest.mark.exhaustive
def test_the_budget_changes_when_orders_trade_and_never_how(monkeypatch, seed, cancels_first):
    def history(budget):
        monkeypatch.setattr(scheduler, "BLOCK_UNITS_MAX", budget)
        world, rng = WorkWorld(MarketRules(cancels_first=cancels_first)), Random(seed)
        people = [world.person(1_000) for _ in range(3)]

        def action():
            order = rng.choice([buy, sell])(rng.randint(98, 102), rng.randint(1, 5))
            return rng.choices([order, Cancel(0, rng.randint(1, 40)), CancelAll(0)], [9, 9, 1])[0]

        blocks = [[who.envelope(action(), action()) for who in people * 2] for _ in range(8)]
        results = [world.run(*block) for block in blocks] + drain(world)
        return len(results), [event for result in results for event in result.events]

    (few, at_once), (many, carried) = history(10**6), history(40)
    assert many > few
    assert carried == at_once
    assert {Filled, Closed} <= set(map(type, carried))


def test_an_envelope_with_a_place_uses_its_nonce_at_once():
    world = WorkWorld()
    who = world.person(10)
    order = who.envelope(sell(500, 1))
    assert order.id in world.run(*fillers(world, 2), order).waiting
    assert codes(world.run(who.envelope(sell(600, 1), nonce=0))) == ["E104"]
    (result,) = drain(world)
    assert (result.resumed, result.carried) == ({order.id}, (order,))
    assert [one.price for one in of(result, Placed)] == [500]


def test_an_envelope_is_never_executed_after_its_last_valid_height():
    world = WorkWorld()
    who = world.person(10)
    order = sealed(who.envelope(sell(500, 1), last_valid=world.exchange.height + 1))
    world.run(*fillers(world), order)
    (result,) = drain(world)
    assert (codes(result), result.resumed) == (["E103"], {order.id})
    assert [one.units for one in of(result, Forfeited)] == [CENT]


def test_a_node_takes_only_exits_from_an_owner_whose_envelopes_wait():
    world = WorkWorld()
    other = world.person(10)
    world.run(*fillers(world, 2))
    with pytest.raises(EnvelopesWait):
        world.check(*fillers(world))
    world.check(world.whale.envelope(CancelAll(None)))
    world.check(other.envelope(buy(1, 1)))


def test_one_owner_cannot_fill_the_carry_over(monkeypatch):
    monkeypatch.setattr(carry_over, "CARRIED_ITEMS_MAX", 6)
    world = WorkWorld()
    order = world.person(10).envelope(buy(1, 1))
    result = world.run(*map(sealed, fillers(world, 6)), order)
    assert codes(result) == ["E118"] * 2
    assert [one.units for one in of(result, Forfeited)] == [CENT] * 2
    assert order.id in result.waiting


def test_closing_an_account_ends_its_envelopes_that_wait():
    world = WorkWorld()
    who = world.person(10)
    result = world.run(who.envelope(CloseAccount()), who.envelope(buy(1, 1)))
    assert (codes(result), result.waiting) == (["E109"], set())


@pytest.mark.parametrize("cancels_first", [False, True])
def test_a_request_through_the_vault_ends_the_orders_that_wait(cancels_first):
    world = WorkWorld(MarketRules(cancels_first=cancels_first))
    who = world.person(10)
    order = who.envelope(buy(1, 1))
    world.run(*fillers(world, 3), order)
    result = world.run(report=[world.chain.add(who.address, 0, 0, EntryKind.CANCEL)])
    assert codes(result) == ["E109"]
    assert order.id in result.resumed


def test_a_flood_does_not_cost_a_committed_order_its_bond():
    world = WorkWorld(MarketRules(auction_ms=4_000, reveal_ms=2_000, bond_units=5))
    who, order, salt = world.person(10), buy(100, 1), bytes(32)
    world.run(who.envelope(Commit(0, commitment(NETWORK, who.address, order, salt), (DOLLAR, 0))))
    world.wait(4_000)
    bogus, valid = (who.envelope(Reveal(one, salt)) for one in (buy(1, 1), order))
    result = world.run(*fillers(world, 9), bogus, valid)
    assert of(result, Revealed)
    assert bogus.id in result.waiting


def test_a_recovery_finds_the_failing_action_in_the_carry_over(monkeypatch):
    world = RecoveringWorld()
    who = world.person(10)
    plant(monkeypatch, Transfers, "act", lambda _, request: type(request.action) is Transfer)
    # Only the sound payment gives the transfer enough money to reach the defect.
    paying = world.whale.envelope(Pay(QUOTE, 100 * DOLLAR, who.address))
    world.run(*fillers(world), paying, who.envelope(Transfer(QUOTE, 50 * DOLLAR, 1)))
    monkeypatch.setattr(scheduler, "BLOCK_UNITS_MAX", 1_000)
    world.run()
    (found,) = world.exchange.pauses.in_force
    assert (found.pause.name, found.pause.owner) == ("Transfer", who.address)


def test_a_defect_in_the_work_after_a_beacon_is_recovered_from(monkeypatch):
    plant(monkeypatch, Offers, "on_beacon")
    world = RecoveringWorld()
    world.exchange.hear_beacon(bytes(32))
    assert world.exchange.due_ms() == NOW
    assert of(world.run(*fillers(world)), Placed)
    assert world.paused == ["feature offers"]
