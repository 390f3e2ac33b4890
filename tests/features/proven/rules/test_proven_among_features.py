"""Proven markets meet pauses, snapshots and rollup blocks, and those who want something free."""

import pytest
from msgspec.structs import replace

from outcry.exchange import BlockInput
from outcry.exchange.pauses import action_pause
from outcry.exchange.types.actions import CancelAll, Lifetime, Pay, Side
from outcry.exchange.types.events import Transferred
from outcry.exchange.types.faults import TooManyOrders
from outcry.exchange.types.pauses import ActionPaused, Pause
from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.proven.rules import Proven, feature
from outcry.features.proven.types.events import ProvenClosed, ProvenFilled, ProvenMoved
from outcry.features.proven.types.terms import provers_address
from outcry.features.staking.types.actions import RotateKeys
from outcry.features.states.rules.sequencer import Sequencer
from outcry.features.states.types.slots import Target
from tests.exchange.recovering import Recovering, plant
from tests.exchange.staking.staking_world import VALIDATORS, make_keys
from tests.exchange.test_bounds import steps
from tests.exchange.world import FEES, NETWORK, codes, restored
from tests.features.proven.rules.world import ALICE, BOB, MARKET, TERMS, ProvenWorld, events_of

PROVERS = provers_address(NETWORK)


class RecoveringWorld(ProvenWorld, Recovering):
    pass


@pytest.fixture
def world():
    return ProvenWorld.opened()


def pause(world, name):
    at = world.exchange.height + 1, world.exchange.time_ms
    world.carry_out(BlockInput(*at, (), pauses=(Pause("feature", name),)))


def test_no_order_can_be_taken_after_a_pause_in_which_it_could_not_be_cancelled(world):
    world.place(ALICE, Side.SELL)
    pause(world, "proven")
    world.exchange.pauses.end_with_epoch(world.exchange.height)
    world.exchange = restored(world.exchange)
    result = world.begin(transactions=(world.traders[BOB].envelope(world.order(BOB, Side.BUY)),))
    assert not events_of(result, ProvenFilled)
    assert [event.reason for event in events_of(result, ProvenClosed)] == ["pause"]
    assert events_of(world.place(ALICE, Side.SELL), ProvenFilled)


def test_a_defect_in_a_proven_book_pauses_no_cancellation_of_others(monkeypatch):
    world = RecoveringWorld.opened()
    world.place(ALICE, Side.SELL)
    plant(monkeypatch, Sequencer, "cancel")
    assert codes(world.send(ALICE, CancelAll(None))) == [ActionPaused.code]
    paused = [item.pause for item in world.exchange.pauses.in_force]
    assert paused == [action_pause(CancelAll, world.traders[ALICE].address)]
    assert not codes(world.send(BOB, CancelAll(None)))


def test_paused_resolutions_stop_the_votes_but_let_no_entry_become_overdue(world):
    pause(world, "resolutions")
    assert set(codes(world.vote(TERMS))) == {ActionPaused.code}
    assert events_of(world.enter(world.entry(ALICE, Target.OWN, 0, 1)), ProvenMoved)


def test_a_restored_order_keeps_its_lifetime(world):
    world.send(ALICE, replace(world.order(ALICE, Side.SELL), lifetime=Lifetime.POST_ONLY))
    [taken] = restored(world.exchange).context.the(Proven).ledger.sequencer.open_orders()
    assert taken.lifetime is Lifetime.POST_ONLY


def test_anybody_can_pay_the_provers_before_their_first_fees(world):
    assert not codes(world.send(ALICE, Pay(1, 100, PROVERS)))


def test_the_provers_money_is_not_lost_if_the_vault_stops():
    world = ProvenWorld()
    world.run(report=[world.chain.add(PROVERS, 1, 100)])
    world.begin()
    assert world.exchange.accounts.known(PROVERS).published[0] == FEES


def test_a_validator_gains_nothing_by_registering_the_address_of_a_prover(world):
    sender, copier = VALIDATORS[1].evm, world.operators[0]
    assert not codes(world.ask(copier, RotateKeys(make_keys(9, copier, evm=sender))))
    world.begin()
    world.trade()
    world.wait(TERMS.block_s)
    world.reach(2, "committed", "proved", sender=sender)
    world.run(report=[world.chain.add(PROVERS, 1, 100)])
    paid = events_of(world.begin(), Transferred)
    assert [(one.recipient, one.units) for one in paid] == [(sender, 100)]


@pytest.mark.parametrize("free", [{"maker_ppm": 0, "taker_ppm": 0}, {"minimum_units": 0}])
def test_no_terms_let_two_accounts_fill_the_backlog_for_nothing(world, free):
    result = world.vote(replace(TERMS, markets=[replace(MARKET, **free)]))
    assert set(codes(result)) == {MotionRefused.code}


def test_full_books_take_few_orders_of_each_account_and_all_that_do_not_rest(world, monkeypatch):
    monkeypatch.setattr(feature, "PROVEN_ORDERS_MAX", 3)
    monkeypatch.setattr(feature, "ASSURED_ORDERS_MAX", 2)
    for account, refused in (ALICE, 1), (BOB, 2):
        result = world.send(account, *(world.order(account, Side.SELL) for _ in range(4)))
        assert codes(result) == [TooManyOrders.code] * refused
    taking = replace(world.order(BOB, Side.BUY), lifetime=Lifetime.IOC)
    assert events_of(world.send(BOB, taking), ProvenFilled)


def test_a_refused_order_costs_no_more_if_many_blocks_wait(world):
    world.vote(replace(TERMS, block_slots=4, backlog_slots=100))
    world.bob, costs = world.traders[BOB], []
    for _ in range(2):
        world.enter(*[world.entry(ALICE, Target.OWN, 0, 1)] * 40)
        invalid = world.order(BOB, Side.BUY, target=Target.WALLET)
        steps(world, invalid)  # this block also has the work that the entries have left
        costs.append(steps(world, invalid, invalid) - steps(world, invalid))
    assert costs[1] <= costs[0]
