"""The SDK verifies feeds, and operators vote on them with commands."""

import json
import re
from pathlib import Path

import pytest
from msgspec.structs import replace

from outcry.client import NodeMisbehaved, RefusedByNode
from outcry.client.synchronous import Viewer
from outcry.client.transport.http import Nodes
from outcry.features.feeds.types import queries
from outcry.features.feeds.types.actions import AddFeeds
from outcry.primitives import codec
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.feeds.world import MATCH
from tests.features.outcomes import local
from tests.features.outcomes.commands import command_for

pytestmark = pytest.mark.long

FEEDS_FILE = """
[[feeds]]
title = "My first feed"
kind = "simulated-weather"
unit = "°C"
decimals = 1
closes = {closes_s}
at = {at_s}
deadline = "1m"
extension = "1m"
cap = 1000
"""


def test_only_the_signed_record_of_the_right_feed_is_proven(outcry_node, monkeypatch):
    node = outcry_node
    with local.trader_of(node, local.operator_wallet(node)) as operator:
        terms = [local.terms_from_now(node), local.terms_from_now(node, MATCH)]
        operator.confirm(operator.feeds.vote_to_add(terms))
        operator.confirm(operator.feeds.vote_to_void([2]))
    local.decide(node, 1, 25)
    local.next_stage(node, 1)
    node.advance(2)
    with Viewer.connect(node.url) as viewer:
        feed, other = viewer.feeds.proven(1).feed, viewer.feeds.proven(2).feed
        assert (feed.terms, feed.state, feed.value, other.state) == (terms[0], "final", 25, "void")
        with pytest.raises(RefusedByNode, match="no feed 3"):
            viewer.feeds.proven(3)
        proof = viewer.query(queries.PROOF, feed=1)
        forged = [
            viewer.query(queries.PROOF, feed=2),
            replace(proof, record="0x" + codec.encode(replace(feed, value=26)).hex()),
            replace(proof, record="0x00"),
            replace(proof, state=replace(proof.state, signatures=[])),
        ]

        async def lie(*_):
            return forged.pop()

        monkeypatch.setattr(Nodes, "get_from", lie)
        for _ in range(len(forged)):
            with pytest.raises(NodeMisbehaved, match="false proof"):
                viewer.feeds.proven(1)


def test_an_operator_adds_and_voids_a_feed(outcry_node, outcry):  # noqa: F811
    node = outcry_node
    run = command_for(node, outcry, local.operator_wallet(node))
    closes_s = node.time_ms // 1_000 + 300
    Path("feeds.toml").write_text(FEEDS_FILE.format(closes_s=closes_s, at_s=closes_s + 10), "utf-8")
    assert run("vote feeds feeds.toml --dry-run --json")["feeds"][0]["contracts_max"] == 1_000
    assert "no feeds" in run("feed list")
    assert "the motion has passed" in run("vote feeds feeds.toml")
    assert "My first feed" in run("feed list")
    assert re.search(r"steps of 0.1 °C.*none yet", run("feed show 1"), re.S)
    assert run("vote void-feeds 1 1 --json")["is_resolved"]
    assert "void: resolution" in run("feed show 1")
    assert "feed 1 is void, so no vote changes it" in run("vote void-feeds 1 --json", code=1)
    local.advance_to(node, node.time_ms + 300_000)
    assert "in the feed 'My first feed'" in run("vote feeds feeds.toml", code=1)


def test_an_operator_reads_and_seconds_a_motion_without_its_file(outcry_node, outcry):  # noqa: F811
    node, wallet = outcry_node, local.operator_wallet(outcry_node)
    run = command_for(node, outcry, wallet)
    motion = AddFeeds([local.terms_from_now(node, kind="simulated-weather")])
    # A vote of this node's only operator would pass at once.
    local.feeds_of(node)._resolutions.restore_votes([(wallet.account, motion)])
    shown = run("feed motions")
    assert re.search("Rain in Berlin.*simulated-weather.*5 seconds.*1000 contracts", shown, re.S)
    assert motion.name().hex() in json.dumps(run("feed motions --json"))
    assert "no such motion" in run("vote feeds --second 0x12", code=2)
    run(re.search("outcry (vote feeds .*)", shown)[1])
    assert local.feeds_of(node).table.find(1).terms == motion.feeds[0]
