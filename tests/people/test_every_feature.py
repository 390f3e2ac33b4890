"""A person's money in every feature is shown whole, and one command gets it out."""

from decimal import Decimal
from itertools import count
from unittest.mock import patch

import pytest

from outcry.client import NodeUnreachable, Trader
from outcry.client.unwinding.planning import NO_STEP, UNREAD
from outcry.client.unwinding.plans import TRANSIT, KeyStillNeeded
from outcry.features.notes.client.spending import StepRunner
from outcry.features.outcomes.types.actions import OpenIndexOutcome
from outcry.features.proven.client.money import ProvenMoney
from outcry.node.risk.holdings import holding_sources
from outcry.storage import DAY_MS
from tests.all_features.findings import Violation
from tests.all_features.holdings import check_holdings
from tests.people import person
from tests.people.commands import on_chain, places, unreachable, without_holdings
from tests.people.person import FUNDS, invested
from tests.sizes import sized

pytestmark = [pytest.mark.process, pytest.mark.long]

USD = 10**6
BROUGHT = 26_100 * USD  # dollars and ETH; XOM has no price
COSTS = 20 * USD  # at most: fees, and what her reward has paid to others
MOVED = 70  # dollars of an interrupted move between the ledgers, which stay in her wallet
KILL_PERIOD = sized(7, 1)  # in executed envelopes and proofs


class Killed(BaseException):
    """Ends a call without any handler of errors."""


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with person.network(tmp_path_factory.mktemp("network")) as running:
        yield running


def test_closing_revokes_the_key_only_once_the_proven_ledger_is_empty(node, run):
    with invested(node, person.proven) as ann:
        with patch.object(ProvenMoney, "withdraw", unreachable):
            assert KeyStillNeeded.code in run(ann, "account close", code=1)
        assert ann.account(ann.address).key(ann.wallet.trading.public).scope
        with without_holdings(NodeUnreachable("it", "no history")):
            assert UNREAD in [one.place for one in ann.plan_withdraw_all().waiting]
            assert "from the proven ledger" in run(ann, "account close")
        assert not places(ann)


def check_total(ann):
    """All that she has brought counts, also in the middle of a move, and none of it is profit."""
    killed = patch.object(ProvenMoney, "_enter_proven", side_effect=InterruptedError)
    with killed, pytest.raises(InterruptedError):
        ann.proven.move("USD", MOVED)
    found = ann.holdings()
    assert found.unread == []
    assert BROUGHT - COSTS < found.total <= BROUGHT
    assert -COSTS < found.pnl.profit < 0
    assert [row.units for row in found.holdings if row.place == TRANSIT] == [MOVED * USD]


def check_sources(node):
    """Each feature holds money now, so one that reports none has to fail the check."""
    exchange = node._validator.node.exchange

    async def between_blocks():
        check_holdings(exchange)
        for source in holding_sources():
            with patch.object(source, "holdings", return_value=()), pytest.raises(Violation):
                check_holdings(exchange)

    node._call(between_blocks)


def withdraw_despite_kills(run, ann, kills_max):
    """Repeat the command until it is not killed; its report, and the number of kills."""
    sent = count(1)

    def dying(method):
        async def call(*given, **named):
            result = await method(*given, **named)
            if next(sent) % KILL_PERIOD == 0:
                raise Killed
            return result

        return call

    with (
        patch.object(Trader, "confirm", dying(Trader.confirm)),
        patch.object(StepRunner, "carry", dying(StepRunner.carry)),
    ):
        for kills in range(kills_max):
            try:
                return run(ann, "withdraw all --yes --json"), kills
            except* Killed:
                pass
    raise AssertionError(f"it has not finished after {kills_max} kills")


def test_all_is_shown_and_what_can_leave_arrives_despite_kills(node, run):
    with invested(node) as ann:
        ann.confirm(ann.listings.open_market("ETH-USD", price_step="0.1", size_step="0.00001"))
        ann.confirm(ann.validators.delegate("v0", 5_000))
        at_ms, index = (node.time_ms // DAY_MS + 2) * DAY_MS, ann.grid("BTC-PERP").market
        ann.confirm(ann.batch([OpenIndexOutcome(index, at_ms, 1, USD)]))
        check_total(ann)
        check_sources(node)

        node.advance(60, step=5)
        earlier = len(ann.withdrawals())
        before, plan = ann.account(ann.address).balances, ann.plan_withdraw_all()
        assert [one for one in plan.waiting if one.reason == NO_STEP] == []
        shown = run(ann, "withdraw all --dry-run")
        for words in ("costs: ", "gas: ", "loss of privacy", "has to wait", "at about 59940"):
            assert words in shown
        assert "add --yes" in run(ann, "withdraw all", code=2)
        assert ann.account(ann.address).balances == before

        told, kills = withdraw_despite_kills(run, ann, 2 * len(plan.steps))
        assert kills * KILL_PERIOD > len(plan.steps) // 2
        assert {one["place"] for one in told["left"]["steps"]} <= {TRANSIT}
        waiting, locked = told["left"]["waiting"], {"escrow", "lock", "bond", "pool"}
        assert [one for one in waiting if one["reason"] == NO_STEP] == []
        named = {one["place"] for one in waiting} - {TRANSIT}
        assert named == places(ann) == locked | {"stake", "delegation"}
        assert {one["place"] for one in waiting if one["until_ms"]} >= locked
        assert not told["is_complete"]
        assert ann.notes.wallet(ann.wallet).balances() == []

        run(ann, "withdraw all --yes --receive")
        for symbol, moved in ("USD", MOVED), ("XOM", 0):
            assert abs(on_chain(ann, symbol) - moved - Decimal(plan.receives[symbol])) < 1
        assert len(ann.withdrawals()) == earlier + len(FUNDS)
