"""One command gets all of a person's money out, or says what has to wait."""

from decimal import Decimal
from itertools import count

import pytest

from outcry.client import NodeUnreachable, RefusedByNode, Scope, Trader
from outcry.client.transport.http import Nodes
from outcry.client.unwinding import planning
from outcry.client.unwinding.planning import NO_STEP, UNREAD
from outcry.client.unwinding.plans import TRANSIT, KeyStillNeeded, NotOwnAccounts
from outcry.features.notes.client.spending import StepRunner
from outcry.features.proven.client.money import ProvenMoney
from tests.people import person
from tests.people.commands import on_chain, unreachable
from tests.people.person import FUNDS, invested
from tests.sizes import sized

pytestmark = [pytest.mark.process, pytest.mark.long]

KILL_PERIOD = sized(3, 1)  # in executed envelopes and proofs


class Killed(BaseException):
    """Ends a call without any handler of errors."""


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """A test that advances the clock gets its own by a parameter: new keys could store no files."""
    with person.network(tmp_path_factory.mktemp("network")) as running:
        yield running


def places(trader):
    return {row.place for row in trader.holdings(trader.address).holdings} - {TRANSIT}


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


def test_a_revoked_trading_key_stays_revoked(node):
    with invested(node, person.orders) as ann:
        ann.confirm(ann.authorize(Scope(0)))
        assert ann.withdraw_all().is_complete
        key = ann.account(ann.address).key(ann.wallet.trading.public)
        assert key is None or not key.scope
        with pytest.raises(NotOwnAccounts):
            ann.subaccount(2).withdraw_all()


def without_holdings(fault):
    async def get(nodes, path, *given, _get=Nodes.get, **named):
        if path.endswith("/holdings"):
            raise fault
        return await _get(nodes, path, *given, **named)

    return get


def test_closing_needs_no_list_of_holdings(node, run, monkeypatch):
    with invested(node, person.proven) as ann:
        monkeypatch.setattr(Nodes, "get", without_holdings(NodeUnreachable("it", "no history")))
        assert UNREAD in [one.place for one in ann.plan_withdraw_all().waiting]
        assert "from the proven ledger" in run(ann, "account close")


def test_a_node_that_lists_no_holdings_is_enough(node, monkeypatch):
    get = without_holdings(RefusedByNode("E404", "no such route", "", 404))
    with invested(node, person.orders, person.pools, person.shop, person.proven) as ann:
        with monkeypatch.context() as patch:
            patch.setattr(Nodes, "get", get)
            report = ann.withdraw_all()
        assert (report.is_complete, len(report.left.warnings), places(ann)) == (True, 1, set())


def test_a_part_that_cannot_be_read_is_named_and_stops_no_other(node, monkeypatch):
    with invested(node, person.orders) as ann:
        monkeypatch.setattr(Trader, "_order_markets", unreachable)
        report = ann.withdraw_all()
        assert UNREAD in [one.place for one in report.left.waiting]
        assert (report.is_complete, places(ann)) == (False, {"orders"})


def test_an_error_that_ends_the_run_names_the_steps_so_far(node, monkeypatch):
    with invested(node, person.orders) as ann:
        plan = ann.plan_withdraw_all()
        monkeypatch.setattr(planning, "_accounts", unreachable)
        with pytest.raises(NodeUnreachable) as raised:
            ann.withdraw_all(plan)
        executed = [one.what for one in plan.steps if one.place == "orders"]
        assert executed
        assert {f"executed: {what}" for what in executed} <= set(raised.value.__notes__)


def test_closing_revokes_the_key_only_once_the_proven_ledger_is_empty(node, run, monkeypatch):
    with invested(node, person.proven) as ann:
        with monkeypatch.context() as patch:
            patch.setattr(ProvenMoney, "withdraw", unreachable)
            assert KeyStillNeeded.code in run(ann, "account close", code=1)
        assert ann.account(ann.address).key(ann.wallet.trading.public).scope
        assert "from the proven ledger" in run(ann, "account close")
        assert not places(ann)


def test_closing_with_all_ends_what_would_prevent_it(node, run):
    with invested(node, person.orders) as ann:
        assert "outcry withdraw all" in run(ann, "account close", code=1)
        assert run(ann, "account close --all --yes --json")["envelope"]
        assert not places(ann)


@pytest.mark.parametrize("node", ["everything"], indirect=True)
def test_one_command_frees_all_that_can_leave_and_names_the_rest(node, run):
    with invested(node) as ann:
        node.advance(60, step=5)
        before = ann.account(ann.address).balances
        shown = run(ann, "withdraw all --dry-run")
        for words in ("costs: ", "gas: ", "loss of privacy", "has to wait", "at about 59940"):
            assert words in shown
        assert "add --yes" in run(ann, "withdraw all", code=2)
        assert ann.account(ann.address).balances == before

        told = run(ann, "withdraw all --yes --json")
        assert {one["place"] for one in told["left"]["steps"]} <= {TRANSIT}
        for plan in (told["plan"], told["left"]):
            assert [one for one in plan["waiting"] if one["reason"] == NO_STEP] == []
        ends = {one["place"]: one["until_ms"] for one in told["left"]["waiting"]}
        assert set(ends) - {TRANSIT} == places(ann) == {"escrow", "lock", "bond", "pool", "stake"}
        assert all(ends[place] for place in ("escrow", "lock", "bond", "pool"))
        assert not told["is_complete"]
        assert ann.notes.wallet(ann.wallet).balances() == []


@pytest.mark.parametrize("node", ["kills"], indirect=True)
def test_kills_on_the_way_change_nothing_of_what_arrives(node, run, monkeypatch):
    sent = count(1)

    def dying(method):
        async def call(*given, **named):
            result = await method(*given, **named)
            if next(sent) % KILL_PERIOD == 0:
                raise Killed
            return result

        return call

    with invested(node, *person.LIQUID) as ann:
        node.advance(60, step=5)
        plan = ann.plan_withdraw_all()
        with monkeypatch.context() as patch:
            patch.setattr(Trader, "confirm", dying(Trader.confirm))
            patch.setattr(StepRunner, "carry", dying(StepRunner.carry))
            for kills in count():
                assert kills < 2 * len(plan.steps)
                try:
                    run(ann, "withdraw all --yes")
                except* Killed:
                    is_done = False
                else:
                    is_done = True
                if is_done:
                    break
        assert kills * KILL_PERIOD > len(plan.steps) // 2
        assert "nothing is left" in run(ann, "withdraw all --yes --receive")
        for symbol in ("USD", "XOM"):
            assert abs(on_chain(ann, symbol) - Decimal(plan.receives[symbol])) < 1
        assert len(ann.withdrawals()) == len(FUNDS)
        assert not places(ann)
