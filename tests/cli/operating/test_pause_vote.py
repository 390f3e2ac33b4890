"""The commands with which operators pause a market and resume it, on a running node."""

import json

import pytest

from outcry.testing import local_node
from tests.features.tokens.journey import operators


@pytest.mark.long
def test_operators_pause_a_market_and_the_status_says_until_when(outcry, tmp_path):
    def vote(*words):
        return outcry("vote", *words, "--wallet", "operator", "--node", node.url)

    def paused():
        return json.loads(outcry("status", "--json", "--node", node.url).out)["paused"]

    with local_node(folder := tmp_path / "network", realtime=True) as node:
        operators(folder)[0].save("operator", "secret", light=True)
        assert vote("pause", "market", "XOM-USD", "--hours", "73").code == 2
        assert vote("pause", "everything", "XOM-USD").code == 2
        refused = vote("pause", "action", "Withdraw")
        assert (refused.code, "E196" in refused.err, "FlashLoan" in refused.err) == (1, True, True)

        assert "has passed" in vote("pause", "market", "xom-usd", "--hours", "2").out
        assert "has passed" not in vote("abstain").out
        node.advance(1)
        [pause] = paused()
        assert 3_600_000 < pause["until_ms"] - node.time_ms < 7_200_000
        assert "have paused the market XOM-USD" in outcry("status", "--node", node.url).out
        assert vote("resume", str(pause["height"])).code == 0
        assert [one["is_ending"] for one in paused()] == [True]
