"""Funds on a node that is busy, late, or lies."""

import pytest
from msgspec.structs import replace

from outcry.client import Trader
from outcry.client.faults import NodeMisbehaved
from outcry.client.synchronous import Trader as BlockingTrader
from outcry.features.funds.client.joining import QueueJoiner
from outcry.features.funds.service import views
from tests.client.terms.trusting import accept_any
from tests.features.funds.client.test_shares import SIZE, interrupt, shares_of
from tests.features.funds.local_fund import FUND


@pytest.mark.long
def test_no_preview_names_other_tokens_than_the_log(alice, notes, monkeypatch):
    notes.buy_shares(FUND, SIZE)
    true = views.fund_view
    monkeypatch.setattr(
        views, "fund_view", lambda *given: replace(true(*given), base_token=1, quote_token=0)
    )
    with pytest.raises(NodeMisbehaved, match="a market of other tokens"):
        alice.funds.join(FUND, SIZE // 10, 10, approve=lambda one: pytest.fail(str(one.fund)))
    with pytest.raises(NodeMisbehaved, match="tokens do not match the log"):
        notes.redeem_shares(FUND, SIZE, approve=lambda one: pytest.fail(str(one.fund)))


@pytest.mark.long
def test_a_ticket_that_is_filled_during_the_next_preview_is_not_taken_again(
    node, alice, monkeypatch
):
    late = interrupt(lambda: alice.funds.join(FUND, SIZE, 10), Trader, "batch", after=False)
    for _ in range(9):
        with BlockingTrader.connect(
            node.url, node.wallet(XOM=200, USD=200), approve_terms=accept_any
        ) as other:
            other.confirm(other.authorize())
            other.confirm(other.batch([replace(late[0], address=bytes(32))]))

    async def arrive(self, *_):
        await self._viewer.confirm(await self._viewer.batch(late))
        node.advance(3)

    monkeypatch.setattr(QueueJoiner, "_preview", arrive)
    alice.funds.join(FUND, SIZE, 10, approve=lambda _: None)
    assert (alice.funds.tickets(), shares_of(alice.notes.wallet(alice.wallet))) == ([], SIZE)
