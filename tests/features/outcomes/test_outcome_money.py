"""Outcome markets in an owner's holdings, PnL and ledger."""

from datetime import UTC
from decimal import Decimal

import pytest

from outcry.client.ledger.formats import FORMATS
from outcry.features.outcomes.types.actions import OpenOutcome
from outcry.storage import DAY_MS
from tests.all_features.ledgers.owner_ledgers import ledger_of
from tests.features.outcomes.local import (
    add_feed,
    advance_to,
    decide,
    feeds_of,
    next_stage,
    report,
    send,
    trader_of,
)
from tests.features.outcomes.world import buy, sell
from tests.sizes import sized

pytestmark = pytest.mark.long

DOLLAR = 10**6


@pytest.fixture
def traders(outcry_node):
    """Carol has opened a market. Alice has made 10 Yes at 60, and Bob has taken No."""
    node = outcry_node
    add_feed(node, closes_ms=5 * DAY_MS, at_ms=5 * DAY_MS + 1, deadline_ms=5 * DAY_MS + 60_000)
    with trader_of(node) as alice, trader_of(node) as bob, trader_of(node) as carol:
        send(carol, OpenOutcome(1, 10, DOLLAR))
        send(alice, buy(10, "yes", 60))
        send(bob, buy(10, "no", 40))
        yield alice, bob, carol


def profit(trader, days=30):
    return trader.holdings(trader.address, pnl_days=days).pnl.profit / DOLLAR


def checked_ledger(local, trader):
    """The entries of a ledger, oldest first, which add up to the holdings."""
    total, node = trader.holdings(trader.address).total, local._validator.node
    entries = ledger_of(node.index, node.exchange, trader.address)
    assert sum(amount for one in entries for _, amount in one.changes()) * DOLLAR == total
    return entries[::-1]


def changes(entries):
    return [(one.type, str(amount)) for one in entries[1:] for _, amount in one.changes()]


@pytest.mark.parametrize(("value", "gain"), sized([(11, 4)], [(11, 4), (10, -6)]))
def test_a_result_is_no_profit_again_on_the_day_of_its_payout(outcry_node, traders, value, gain):
    node, holders, feeds = outcry_node, traders[:2], feeds_of(outcry_node)
    feeds.timing = feeds.timing._replace(delay_ms=DAY_MS)
    report(node, 1, value)
    noon_ms = (node.time_ms // DAY_MS + 1) * DAY_MS + DAY_MS // 2
    advance_to(node, noon_ms)
    assert [profit(one, 1) for one in holders] == [gain, -gain]
    for later_ms, state in (DAY_MS * 3 // 4, "decided"), (DAY_MS * 5 // 4, "paid"):
        advance_to(node, noon_ms + later_ms)
        assert holders[0].outcomes.get(1).state == state
        assert [profit(one, days) for days in (1, 2) for one in holders] == [0, 0, gain, -gain]


@pytest.mark.parametrize(
    ("value", "result"), sized([(11, "3")], [(11, "3"), (10, "-7"), (None, "-2")])
)
def test_sales_and_payouts_realise_their_proceeds_less_the_average_cost(
    outcry_node, traders, value, result
):
    alice, bob, carol = traders
    send(alice, buy(10, "yes", 80), sell(5, "yes", 90), buy(5, "no", 5))
    send(bob, buy(10, "no", 20))
    send(carol, buy(10, "yes", 95))
    decide(outcry_node, 1, value)
    assert profit(alice) == 2.25 + int(result)
    checked_ledger(outcry_node, alice)
    next_stage(outcry_node, 1)

    entries, *_ = [checked_ledger(outcry_node, one) for one in traders]
    realised = [amount for kind, amount in changes(entries) if kind != "outcome purchase"]
    assert realised == ["1", "1.25", result]
    assert profit(alice) == 2.25 + int(result)
    rows = [row for one in entries[1:] for row in FORMATS["koinly"].rows(one, UTC)]
    assert [Decimal(row[3] or f"-{row[1]}") for row in rows] == list(map(Decimal, realised))
