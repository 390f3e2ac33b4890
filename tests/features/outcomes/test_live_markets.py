"""The outcome markets of `make devnet`, on a node in this process."""

import pytest
import trio

from outcry.client import Trader
from outcry.devnet.live.outcome_markets import PERIOD_MS, renew_outcomes
from tests.client.terms.trusting import accept_any
from tests.features.outcomes import local
from tests.features.outcomes.world import buy

pytestmark = pytest.mark.long


def test_two_markets_stay_open_and_quoted_across_restarts(outcry_node):
    node, wallet = outcry_node, outcry_node.wallet(USD=10_000)

    async def resolve(motion, _has_passed):
        await trio.to_thread.run_sync(local.send, operator, motion)

    async def start():
        async with Trader.connect(node.url, wallet, approve_terms=accept_any) as maker:
            await maker.confirm(await maker.authorize())
            await renew_outcomes(maker, resolve)
            markets = await maker.outcomes.list(state="open")
            return [(it.outcome, it.feed.kind, it.bid, it.ask) for it in markets]

    local.advance_to(node, (node.time_ms // PERIOD_MS + 1) * PERIOD_MS)
    node.advance(5)
    with (
        local.trader_of(node, local.operator_wallet(node)) as operator,
        local.trader_of(node) as bob,
    ):
        assert (first := trio.run(start)) == [
            (2, "simulated-weather", 48, 52),
            (1, "index", 48, 52),
        ]
        local.send(bob, buy(200, "yes", 55))
        assert bob.outcomes.get(1).ask == 60
        assert trio.run(start) == first
        local.advance_to(node, bob.outcomes.get(1).feed.at_ms)
        node.advance(5)
        assert trio.run(start) == [(4, "simulated-weather", 48, 52), (3, "index", 48, 52)]
