"""Reports on feeds count for the duty "oracle"."""

import pytest
from msgspec.structs import replace

from outcry.client.synchronous import Trader
from outcry.consensus.participation import DUTY_WEIGHTS, SCORE_ONE, Measurement, Tally, quality
from outcry.exchange.types.reports import NONE_OWED, OwedReports
from outcry.exchange.types.scopes import Scope
from outcry.features.feeds.types.actions import AddFeeds
from outcry.node.validators.owed_reports import with_owed_reports
from outcry.testing import local_node
from tests.features.feeds.world import RAIN
from tests.features.tokens.journey import operators
from tests.waiting import wait_until

EPOCH_S = 86_400
PRICES = Tally(990, 1_000)


def test_the_worse_of_prices_and_feeds_counts():
    measured = Measurement(1, {b"a": {"oracle": PRICES}, b"b": {"oracle": PRICES}, b"c": {}}, ())
    assert with_owed_reports(measured, NONE_OWED) == measured
    duties = with_owed_reports(measured, OwedReports(2, {b"a": 2, b"b": 1})).duties
    assert [one["oracle"] for one in duties.values()] == [PRICES, Tally(1, 2), Tally(0, 2)]


def test_silence_on_a_feed_costs_a_fifth_of_the_quality_despite_good_prices():
    measured = Measurement(1, {b"a": dict.fromkeys(DUTY_WEIGHTS, Tally(10**6, 10**6))}, ())
    duties = with_owed_reports(measured, OwedReports(1, {})).duties[b"a"]
    assert quality(duties) * 100 // SCORE_ONE == 79


@pytest.mark.long
def test_the_score_of_a_voter_without_the_source_shows_each_missed_deadline(tmp_path):
    with (
        local_node(tmp_path / "network") as node,
        Trader.connect(node.url, operators(tmp_path / "network")[0]) as operator,
    ):
        names = "closes_ms", "at_ms", "deadline_ms"
        times = {name: node.time_ms + getattr(RAIN, name) for name in names}
        operator.confirm(operator.authorize(Scope.STAKE))
        operator.confirm(operator.batch([AddFeeds([replace(RAIN, kind="unknown", **times)])]))
        node.advance(400, step=10)
        node.advance(EPOCH_S, step=EPOCH_S / 4)
        wait_until(lambda: node.advance(1) or operator.status().epoch > 1)
        node.advance(1)
        score = operator.validators.score(operator.wallet.address, 1)
    assert [(one.hits, one.chances) for one in score.duties if one.name == "oracle"] == [(0, 25)]
    assert "feeds" in score.note
