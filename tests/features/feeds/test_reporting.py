"""A node in this process reports feeds, and its operator checks their sources."""

import json

import pytest

from outcry.features.feeds.cli.doctor import check_feeds
from outcry.features.feeds.lib.kinds import SIMULATED
from outcry.features.feeds.service import reporting, schedule
from outcry.features.feeds.service.sources import FeedSource
from outcry.node.config import load_config
from outcry.testing import local_node
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.feeds.source_server import RIVER, Raw, source_server
from tests.features.outcomes import local
from tests.waiting import wait_until

pytestmark = pytest.mark.long

PROPOSED = """[[feeds]]
title = "{0}"
kind = "rivers"
closes = "2099-01-01 00:00"
at = "2099-01-02 00:00"
cap = 10
arguments = {{ pointer = "/{0}" }}
"""


def write_settings(path, node, sources=""):
    config = node._validator.node.config
    path.write_text(
        f'[node]\nname = "eve"\ngenesis = "{config.path(config.node.genesis)}"\n'
        f'[evm]\nendpoints = ["embedded"]\n[api]\nlisten = "{node.url.partition("//")[2]}"\n'
        f"[feeds.sources]\n{sources}"
    )
    return load_config(path)


def test_a_voter_withdraws_a_value_that_its_source_takes_back(monkeypatch):
    monkeypatch.setattr("outcry.features.feeds.service.sources.REQUEST_MS_MAX", 60_000)

    def read_anew(answer):
        """The voter's reports, once it has acted on this answer."""
        server.answers["/"], reads = answer, source.readings.total()
        wait_until(lambda: node.advance(60, step=60) or source.readings.total() > reads + 1)
        node.advance(3)
        return list(local.feeds_of(node).reported[1].values())

    with source_server() as server:
        source = FeedSource(server.url, 1)
        monkeypatch.setattr(reporting, "sources_of", lambda *_: {"rivers": source})
        monkeypatch.setattr(schedule, "PAUSE_MS_MAX", 1_000)
        with local_node() as node:
            local.add_feed(node, kind="rivers", arguments=RIVER.arguments, deadline_ms=10**9)
            assert read_anew({"level": 2.5}) == read_anew(Raw(503)) == [25]
            assert read_anew({"level": None}) == []


def test_the_doctor_names_pending_feeds_without_an_address(outcry_node, tmp_path, monkeypatch):
    def finding(sources):
        config = write_settings(tmp_path / "node.toml", outcry_node, sources)
        (found,) = check_feeds(config, outcry_node._validator.node.genesis)
        return found

    monkeypatch.setattr("outcry.features.feeds.cli.doctor.ROWS_MAX", 1)
    monkeypatch.setattr("outcry.features.feeds.cli.doctor.RPC_TIMEOUT_S", 60)
    for kind in ("rivers", SIMULATED):
        local.add_feed(outcry_node, kind=kind)
    assert finding("").what.endswith("'rivers' has no address, so these feeds get no report: 1")
    assert finding('rivers = "https://example.org"').state == "ok"
    assert finding('rivers = "example.org"').state == "fail"


def test_an_operator_checks_a_feed_and_a_file(outcry_node, outcry, tmp_path, monkeypatch):  # noqa: F811
    def check(*words):
        done = outcry("feed", "check", *words, "--config", "node.toml", "--node", outcry_node.url)
        return done.code, done.out

    monkeypatch.setattr("outcry.features.feeds.service.sources.REQUEST_MS_MAX", 60_000)
    local.add_feed(outcry_node, kind="rivers", arguments=RIVER.arguments)
    (tmp_path / "feeds.toml").write_text("".join(map(PROPOSED.format, ["level", "flow", "name"])))
    with source_server() as server:
        server.answers["/"] = {"level": 2.55, "name": "Rhine"}
        write_settings(tmp_path / "node.toml", outcry_node, f'rivers = "{server.url}"')
        assert check("1") == (0, "value      Rain in Berlin: 2.6 mm\n")
        code, out = check("feeds.toml", "--json")
    assert [row["state"] for row in json.loads(out)["feeds"]] == ["value", "missing", "failed"]
    assert (code, len(server.asked)) == (1, 2)
