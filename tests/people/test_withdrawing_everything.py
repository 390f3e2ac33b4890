"""Withdrawing everything frees what it can if a market or a node fails it."""

import pytest

from outcry.client import NodeUnreachable, RefusedByNode, Scope, Trader
from outcry.client.unwinding import planning
from outcry.client.unwinding.planning import UNREAD
from outcry.client.unwinding.plans import NotOwnAccounts
from tests.people import person
from tests.people.commands import places, unreachable, without_holdings
from tests.people.person import invested

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with person.network(tmp_path_factory.mktemp("network"), proven=False) as running:
        yield running


def test_a_position_that_the_book_no_longer_takes_keeps_its_margin_and_stop_loss(node):
    makers = []
    with invested(node, person.positions, lambda _node, _ann, bob: makers.append(bob)) as ann:
        ann.confirm(ann.perpetuals.protect("BTC-PERP", stop_loss=50_000))
        stops = ann.order_numbers()
        ann.confirm(ann.buy("BTC-PERP", "0.01", 58_000, stop_loss=51_000))
        plan = ann.plan_withdraw_all()
        makers[0].confirm(makers[0].cancel_all())
        report = ann.withdraw_all(plan)
        assert {one.step.place for one in report.failed} == places(ann) == {"margin"}
        assert "open positions" in [one.what for one in report.left.waiting]
        assert ann.perpetuals.margin().cash > 990 * 10**6
        assert ann.order_numbers() == stops
        assert "orders" not in [one.place for one in report.left.steps]

        makers[0].confirm(makers[0].buy("BTC-PERP", "0.01", 59_000))
        assert ann.withdraw_all().failed == ann.order_numbers() == []


def test_closing_a_position_at_a_bad_limit_is_warned_of(node, run):
    with invested(node, person.positions) as ann:
        for line in (
            "position close ETH-PERP 50% --price 300",
            "position close ETH-PERP --price 300 --all-accounts --yes",
        ):
            assert "90% below the index price of 3000. You could lose about 135 " in run(ann, line)
        assert "below the index" not in run(ann, "position close BTC-PERP 50%")
        assert "lose about 270 " in run(ann, "order place BTC-PERP sell all 6000 --reduce-only")


def test_each_run_frees_what_the_node_lets_it_read(node, monkeypatch):
    with invested(node, person.orders) as ann:
        with pytest.raises(NotOwnAccounts):
            ann.subaccount(2).withdraw_all()
        with monkeypatch.context() as patch:
            patch.setattr(Trader, "_order_markets", unreachable)
            report = ann.withdraw_all()
        assert UNREAD in [one.place for one in report.left.waiting]
        assert (report.is_complete, places(ann)) == (False, {"orders"})

        ann.confirm(ann.authorize(Scope(0)))
        with without_holdings(RefusedByNode("E404", "no such route", "", 404)):
            report = ann.withdraw_all()
        assert (report.is_complete, len(report.left.warnings), places(ann)) == (True, 1, set())
        key = ann.account(ann.address).key(ann.wallet.trading.public)
        assert key is None or not key.scope, "a revoked key stays revoked"


def test_an_error_names_the_steps_so_far_and_closing_with_all_does_the_rest(node, run, monkeypatch):
    with invested(node, person.orders) as ann:
        assert "outcry withdraw all" in run(ann, "account close", code=1)
        plan = ann.plan_withdraw_all()
        with monkeypatch.context() as patch:
            patch.setattr(planning, "_accounts", unreachable)
            with pytest.raises(NodeUnreachable) as raised:
                ann.withdraw_all(plan)
        executed = [one.what for one in plan.steps if one.place == "orders"]
        assert executed
        assert {f"executed: {what}" for what in executed} <= set(raised.value.__notes__)

        assert run(ann, "account close --all --yes --json")["envelope"]
        assert not places(ann)
