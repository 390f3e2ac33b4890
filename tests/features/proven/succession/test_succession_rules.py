"""The exchange abandons a diverged state, and adopts a successor of a closed one."""

import pytest
from msgspec.structs import replace

from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import Side
from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.proven.rules import succession
from outcry.features.proven.service.views import earlier_states, ledger_of
from outcry.features.proven.types.errors import ProvenMarketsWait
from outcry.features.proven.types.events import ProvenFilled
from outcry.features.proven.types.reports import ProvenConditionReport, ProvenDivergenceReport
from outcry.features.states.types.errors import StateOrderUnsigned
from outcry.features.states.types.slots import Target
from outcry.node.tables import feature_tables
from outcry.storage import Index
from tests.exchange.world import NETWORK, codes, restored
from tests.features.proven.api.test_proven_index import RecordedWorld
from tests.features.proven.rules.world import ALICE, LOCATION, MARKET, TERMS, UNITS, events_of

SECOND, THIRD = (replace(TERMS, location=replace(LOCATION, state=number)) for number in (2, 3))


@pytest.fixture
def world():
    return RecordedWorld.opened()


def close(world):
    world.report(ProvenConditionReport(world.ledger.terms.location, "closed"))


def succeed(world, terms=SECOND):
    world.settle()
    close(world)
    world.vote(terms)
    assert world.ledger.terms == terms


def is_refused(world, terms):
    return set(codes(world.vote(terms))) == {MotionRefused.code}


def test_a_successor_needs_a_closed_state_without_pending_blocks(world):
    assert is_refused(world, SECOND)
    world.trade()
    close(world)
    assert is_refused(world, SECOND)
    world.reach(2, "void")
    world.vote(SECOND)
    assert (world.ledger.terms, world.ledger.owners, world.ledger.waiting(0)) == (SECOND, {}, "")
    assert [one.terms for one in earlier_states(restored(world.exchange))] == [TERMS]


def test_no_closed_state_returns_even_after_a_successor_without_accounts(world):
    succeed(world)
    assert is_refused(world, TERMS)
    assert is_refused(world, replace(TERMS, location=replace(LOCATION, contract=bytes(20))))
    world.vote(THIRD)
    assert (world.ledger.terms, len(earlier_states(world.exchange))) == (THIRD, 1)
    assert world.ledger.backlog.open.serial == 2


def test_a_successor_keeps_the_markets_but_may_number_its_tokens_anew(world):
    close(world)
    swapped = replace(SECOND, tokens=TERMS.tokens[::-1])
    assert is_refused(world, swapped)
    assert is_refused(world, replace(SECOND, markets=[]))
    succeed(world, replace(swapped, markets=[replace(MARKET, base=0, quote=1)]))


def test_the_list_of_earlier_states_is_bounded(world, monkeypatch):
    monkeypatch.setattr(succession, "EARLIER_STATES_ITEMS_MAX", 1)
    succeed(world)
    close(world)
    assert is_refused(world, THIRD)


def test_an_order_for_the_old_state_is_void_in_its_successor(world):
    order = world.order(ALICE, Side.SELL)
    succeed(world)
    world.open_accounts()
    assert codes(world.send(ALICE, order)) == [StateOrderUnsigned.code]


@pytest.mark.long
def test_the_index_keeps_equally_numbered_orders_of_two_states_apart(world, tmp_path):
    with Index.open(tmp_path / "index.db", NETWORK, tables=feature_tables()) as world.file:
        world.join()
        world.trade()
        succeed(world)
        world.open_accounts()
        world.numbers = iter((1, 2))
        assert events_of(world.trade(), ProvenFilled)[0].order == 1
        world.commit()
        world.reach(4, "void")
        assert world.orders(ALICE) == [("void", 0, 0, 5), ("final", 0, 5, 0)]
        assert [row.trade for row in world.recorded_trades()] == [2, 1]


def test_an_abandoned_state_undoes_its_backlog_and_takes_nothing_more(world):
    world.trade()
    world.enter(world.entry(ALICE, Target.OWN, units=1))
    world.report(ProvenDivergenceReport(LOCATION, 1))
    world.enter(world.entry(ALICE, Target.OWN, units=1))
    assert (world.ledger.backlog.slots, world.ledger.balances(ALICE)) == (0, {0: UNITS, 1: UNITS})
    assert codes(world.place(ALICE, Side.SELL)) == [ProvenMarketsWait.code]
    assert ledger_of(restored(world.exchange)).is_abandoned
    assert is_refused(world, TERMS)
    assert is_refused(world, SECOND)
    succeed(world)
    assert not ledger_of(restored(world.exchange)).is_abandoned


def test_reports_of_a_divergence_lapse_with_the_next_final_block(world):
    world.report(ProvenDivergenceReport(LOCATION, 1), validators=[0, 1])
    assert take(restored(world.exchange)) == take(world.exchange)
    world.trade()
    world.settle()
    for final in 1, 2:
        world.report(ProvenDivergenceReport(LOCATION, final), validators=[2, 3])
    assert not world.ledger.is_abandoned
