"""People talk at all nodes of a cluster, and are heard."""

import pytest
import trio

from benchmarks.chat import bring
from benchmarks.support.talking import TalkPlan, talking
from outcry.node.genesis.document import load_genesis

pytestmark = pytest.mark.cluster


def test_what_is_said_at_validators_is_heard_at_a_gateway(outcry_cluster):
    genesis = load_genesis(outcry_cluster.layout.genesis)
    people = range(500, 502)  # beyond those who trade in other tests
    trio.run(bring, outcry_cluster, genesis, people, False)
    with talking(outcry_cluster.state, genesis, TalkPlan(10, 1, ("XOM-USD",), people)) as report:
        found = report()
    assert (found.said, found.heard, found.refused) == (10, 10, {})
    assert found.latency_ms.p50 > 0
