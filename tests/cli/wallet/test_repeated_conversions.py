"""No error of `outcry convert` leads a user to convert a second time."""

import pytest

from outcry.client.synchronous import Trader
from tests.client.envelopes.test_payments import Scene, denying, dollars_left
from tests.lying.proxy import LyingNode, honest

pytestmark = pytest.mark.long


@pytest.fixture
def scene(outcry_node, outcry, tmp_path, monkeypatch):  # noqa: ARG001  # `outcry` clears variables
    """The book offers 100 XOM at 1 USD, and 100 more at 2 USD."""
    with Trader.connect(outcry_node.url, outcry_node.wallet(XOM=1_000)) as maker:
        maker.confirm(maker.authorize())
        for price in 1, 2:
            maker.confirm(maker.sell("XOM-USD", 100, price))
    with LyingNode(outcry_node) as liar:
        scene = Scene(liar, tmp_path / "wallet.json")
        monkeypatch.setenv("OUTCRY_NODE", liar.url)
        monkeypatch.setenv("OUTCRY_WALLET", str(scene.file))
        yield scene


def repeated(scene, outcry, line):
    """The second run of a command whose first a node has executed, and called refused."""
    scene.liar.script = denying("E105", forwards=True)
    assert outcry(*line.split()).code
    scene.liar.script = honest
    return outcry(*line.split())


def test_a_repetition_that_fails_early_says_that_the_first_run_may_have_converted(scene, outcry):
    refused = repeated(scene, outcry, "convert 200 USD XOM --limit 140")
    assert "no route" in refused.err
    assert "may have been executed" in refused.err
    assert dollars_left(scene) == 800


def test_a_limit_that_the_quote_misses_is_refused_before_anything_is_signed(scene, outcry):
    for line in "100 USD XOM --limit 101", "50 USD XOM --exact-output --limit 49":
        refused = outcry("convert", *line.split())
        assert "E680" in refused.err
        assert "--limit" in refused.err
        assert "slippage" not in refused.err
    assert scene.liar.captured == {}
