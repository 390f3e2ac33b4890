"""Outcome markets in the SDK."""

import re
from pathlib import Path

import pytest
from msgspec.structs import replace

from outcry.client import AmountOffGrid, NodeMisbehaved, OrderRejected
from outcry.client.transport.http import Nodes
from outcry.features.feeds.service.views import feed_view
from outcry.features.feeds.types.records import Feed
from outcry.features.outcomes.client.tickets import NoOutcomeOffer
from outcry.features.outcomes.client.values import answer_of, contracts_of, price_ticks, target_of
from tests.features.feeds.world import MATCH, RAIN
from tests.features.outcomes.local import add_feed, operator_wallet, trader_of

PAGE = (Path(__file__).parents[3] / "docs/feeds/outcomes.md").read_text()
NUMBER, CHOICE = (feed_view(None, Feed(1, terms, 0)) for terms in (RAIN, MATCH))


@pytest.fixture
def maker(outcry_node):
    """The opener of market 1, who offers 6 Yes at 0.60, 2 at 0.62 and 9 at 0.63."""
    with trader_of(outcry_node) as trader:
        trader.confirm(trader.outcomes.open(add_feed(outcry_node), "1.0"))
        for size, price in (6, "0.40"), (2, "0.38"), (9, "0.37"):
            trader.confirm(trader.outcomes.buy(1, "no", size, price))
        yield trader


def test_values_are_read_as_people_write_them():
    thresholds = "1.5", "1,5 mm", "-2", "\N{MINUS SIGN}0.1", "0.0 mm", 0
    assert [target_of(NUMBER, one) for one in thresholds] == [15, 15, -20, -1, 0, 0]
    assert (target_of(CHOICE, "Draw"), price_ticks("0,4"), answer_of(" No")) == (1, 40, "no")


@pytest.mark.parametrize(
    ("read", "values"),
    [
        (price_ticks, ["0", "1", "40", "0.405", 0.4]),
        (contracts_of, ["0", "1.5", "1,000", 10**7]),
        (answer_of, ["maybe"]),
        (lambda it: target_of(NUMBER, it), ["1.55", "2 inches", "--1", "9" * 30, 1.5, ""]),
        (lambda it: target_of(CHOICE, it), ["tie", 1]),
    ],
)
def test_no_value_is_rounded_or_guessed(read, values):
    for value in values:
        with pytest.raises(AmountOffGrid):
            read(value)


@pytest.mark.long
def test_the_manuals_order_without_a_price_stops_near_the_best_offer(outcry_node, maker):
    with trader_of(outcry_node) as trader:
        names = {"trader": trader}
        exec(re.search(r"```python\n(.*?)```", PAGE, re.S)[1], names)  # noqa: S102
        ticket, result, history = names["ticket"], names["result"], trader.outcomes.history()
    cent = ticket.terms.contract_units // 100
    assert (ticket.units, ticket.fee_units, ticket.payout_units) == (620 * cent, cent, 1000 * cent)
    assert (result.filled, result.units, result.status) == (8, 484 * cent, "unfilled")
    assert result.fee == sum(one.fee for one in history) > 0
    assert [one.price for one in maker.outcomes.trades(1)] == [62, 60]
    with pytest.raises(NoOutcomeOffer, match="nobody offers No"):
        maker.outcomes.buy(1, "no", 1)


@pytest.mark.long
@pytest.mark.parametrize(("field", "lie"), [("contract_units", 100), ("token", "BTC")])
def test_a_node_cannot_change_the_cost_on_a_ticket(maker, monkeypatch, field, lie):
    honest = Nodes.get

    async def get(*arguments, **query):
        answer = await honest(*arguments, **query)
        return replace(answer, **{field: lie}) if hasattr(answer, "contract_units") else answer

    monkeypatch.setattr(Nodes, "get", get)
    with pytest.raises(NodeMisbehaved, match="contradict the genesis"):
        maker.outcomes.ticket(maker.outcomes.order(1, "buy", "yes", 1_000, "0.60"))


@pytest.mark.long
def test_a_holder_sells_after_operators_have_switched_markets_off(outcry_node, maker):
    with trader_of(outcry_node) as holder, trader_of(outcry_node) as other:
        other.confirm(other.outcomes.open_on_index("BTC-PERP", "$60000", in_a_minute(outcry_node)))
        holder.confirm(holder.outcomes.buy(1, "yes", 6))
        with trader_of(outcry_node, operator_wallet(outcry_node)) as operator:
            operator.confirm(operator.outcomes.vote_on_access(is_on=False))
        with pytest.raises(OrderRejected, match="switched off"):
            other.confirm(other.outcomes.buy(2, "yes", 1, "0.5"))
        holder.confirm(holder.outcomes.sell(1, "yes", 6, "0.5"))
        maker.confirm(maker.outcomes.sell(1, "no", 6))
    assert maker.outcomes.get(1).interest == 0


def in_a_minute(node):
    return (node.time_ms // 10_000 + 6) * 10_000
