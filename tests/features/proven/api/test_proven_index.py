"""The index of the proven ledger: after a snapshot, when it is pruned, and for earlier values."""

from contextlib import closing
from functools import partial

import pytest

from outcry.exchange.types.actions import Side
from outcry.features.proven.service import tables
from outcry.features.proven.service.history import order_view
from outcry.features.proven.service.holdings import ProvenHoldings
from outcry.features.proven.service.recorder import ProvenRecorder
from outcry.features.proven.types.actions import CancelProven
from outcry.features.states.types.slots import Target
from outcry.node.risk.past import Reading
from outcry.node.tables import feature_tables
from outcry.storage import BlockRow, ChainRecord, Index
from outcry.storage.history import pruning
from tests.all_features.readers import Recorder
from tests.exchange.world import NETWORK, restored
from tests.features.proven.rules.world import ALICE, BOB, TERMS, ProvenWorld
from tests.postgresql import on_both
from tests.storage.history.plans import assert_searches, plan_of


class RecordedWorld(ProvenWorld):
    """From `join` on it writes an index, several blocks in one transaction."""

    recorder = None

    def join(self):
        first = BlockRow(self.exchange.height, b"", b"", self.exchange.time_ms, b"")
        self.file.record_block(
            ProvenRecorder().add_snapshot(ChainRecord(first), restored(self.exchange))
        )
        self.recorder = Recorder(self.file, NETWORK)

    def carry_out(self, block):
        result = super().carry_out(block)
        if self.recorder:
            self.recorder.record(block, result, self.exchange)
        return result

    @property
    def index(self):
        self.recorder.flush()
        return self.file

    def orders(self, account):
        rows = self.index.page(tables.ORDERS_OF_OWNER["all"], (self.traders[account].address,), 100)
        return [(one.state, one.remaining, one.filled, one.void) for one in map(order_view, rows)]

    def recorded_trades(self):
        return self.index.page(tables.TRADES_OF_MARKET, ("BASE-QUOTE",), 9)

    def commit(self):
        self.wait(TERMS.block_s)
        self.reach(self.ledger.backlog.cut[-1].serial, "committed")

    def prune(self):
        height = self.run() and self.exchange.height
        list(self.index.prune(height, restartable_at=height))


@pytest.fixture
def world(tmp_path, history_url):
    world = RecordedWorld.opened()
    path = tmp_path / "index.db"
    with Index.open(path, NETWORK, tables=feature_tables(), history_url=history_url) as world.file:
        yield world


@on_both
def test_a_node_that_joins_knows_open_orders_and_the_states_of_their_fills(world):
    for ticks, finish in (12, world.settle), (11, world.commit):
        world.place(ALICE, Side.SELL, ticks)
        world.place(BOB, Side.BUY, ticks, 2)
        finish()
    world.place(ALICE, Side.BUY, 9)
    world.join()
    assert world.orders(ALICE) == [("open", 5, 0, 0), ("open", 3, 2, 0), ("open", 3, 2, 0)]
    world.send(ALICE, CancelProven(ALICE, None))
    assert [state for state, *_ in world.orders(ALICE)] == ["closed", "committed", "final"]
    world.reach(3, "void")
    assert [state for state, *_ in world.orders(ALICE)] == ["closed", "void", "final"]


@on_both
def test_a_second_revert_makes_earlier_fills_void_too(world):
    world.join()
    world.place(ALICE, Side.SELL)
    for _ in range(2):
        world.send(BOB, *(world.order(BOB, Side.BUY, 10, 1) for _ in range(2)))
        world.commit()
    world.reach(3, "void")
    assert world.orders(ALICE) == [("void", 0, 2, 2)]
    world.reach(2, "void")
    assert world.orders(ALICE) == [("void", 0, 0, 4)]


def test_pruning_keeps_open_orders_and_all_that_is_not_final(world, monkeypatch):
    monkeypatch.setattr(pruning, "_PAGE_ROWS", 2)
    world.join()
    world.place(ALICE, Side.SELL)
    world.send(BOB, world.order(BOB, Side.BUY, 9), CancelProven(BOB, None))
    for finish in world.settle, world.commit, world.prune:
        world.place(BOB, Side.BUY, 10, 1)
        finish()
    assert world.orders(BOB) == [("matched", 0, 1, 0), ("committed", 0, 1, 0)]
    assert [row.trade for row in world.recorded_trades()] == [3, 2]
    world.settle()
    world.prune()
    assert (world.orders(BOB), world.recorded_trades()) == ([], [])
    assert world.orders(ALICE) == [("open", 2, 3, 0)]


@on_both
def test_earlier_holdings_are_what_the_ledger_had_but_for_void_trades(world):
    def note():
        units = world.ledger.balances(ALICE).items()
        held[world.exchange.time_ms + 1] = {TERMS.token_id(token): some for token, some in units}
        world.wait(1)

    def found(holdings):
        unknown, *known = holdings(Reading(world.index, [], 100), [0, *held]).amounts
        assert unknown is None
        return [+amounts for amounts in known[:-1]]

    world.join()
    held, owner = {}, world.traders[ALICE].address
    for account, target, other in (
        (ALICE, Target.WALLET, 0),
        (ALICE, Target.OWN, 0),
        (ALICE, Target.PAYEE, BOB),
        (BOB, Target.PAYEE, ALICE),
    ):
        note()
        world.send(account, world.payment(account, 9, target=target, other=other))
    note()
    world.enter(world.entry(ALICE, Target.WALLET, 0), world.entry(ALICE, Target.OWN, 1, 7))
    world.settle()
    note()
    world.trade()
    note()
    world.commit()
    before = ProvenHoldings().past(world.exchange, owner)
    world.reach(world.ledger.backlog.cut[0].serial, "void")
    *earlier, traded = held.values()
    assert found(before) == [*earlier, traded]
    assert found(ProvenHoldings().past(world.exchange, owner)) == [*earlier, earlier[-1]]


def test_no_page_scans_or_sorts_a_table(tmp_path):
    with closing(Index.open(tmp_path / "index.db", NETWORK, tables=feature_tables())) as index:
        for by in (
            tables.TRADES_OF_MARKET,
            tables.FILLS_OF_ORDER,
            *tables.ORDERS_OF_OWNER.values(),
            *tables.ENTRIES_OF_OWNER.values(),
        ):
            plan = plan_of(index, partial(index.page, by, [1] * len(by.columns[1:]), 9))
            assert_searches(plan, by.name, len(by.columns))
