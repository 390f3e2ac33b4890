"""A trader learns an outcome with one request, which waits at the node."""

import pytest

from outcry import CancelAll
from outcry.client.synchronous import Trader
from outcry.testing import local_node
from tests.lying.proxy import LyingNode, honest


@pytest.fixture(scope="module")
def liar():
    with local_node() as node, LyingNode(node) as proxy:
        yield proxy


def requests_for_an_outcome(liar, answer_held):
    """Whether each request asked the node to wait."""
    held = []

    def script(request):
        if request.path.startswith("/v1/envelopes/"):
            held.append("wait_ms" in request.target)
            return answer_held(request) if held[-1] else None
        return None

    liar.script = honest
    with Trader.connect(liar.url, liar.node.wallet(USD=100)) as trader:
        trader.confirm(trader.authorize())
        liar.script = script
        assert trader.confirm(trader.batch([CancelAll(None)])).state == "executed"
    return held


def test_one_request_brings_the_outcome(liar):
    assert requests_for_an_outcome(liar, honest) == [True]


@pytest.mark.parametrize("code", ["E401", "E404", "E429"])
def test_a_node_that_refuses_to_wait_is_polled(liar, code):
    assert requests_for_an_outcome(liar, lambda request: request.denied(code)) == [True, False]
