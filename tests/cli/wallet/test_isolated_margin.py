"""The commands move an isolated margin's money once."""

import pytest

from outcry.client.synchronous import Trader
from tests.client.envelopes.test_payments import Scene, dollars_left
from tests.lying.proxy import LyingNode, honest
from tests.sizes import sized

pytestmark = pytest.mark.long

ADD = "margin", "add", "100", "USD", "--market", "ETH-PERP"


@pytest.fixture
def scene(outcry_node, outcry, tmp_path, monkeypatch):
    """A trader with an isolated position."""
    with Trader.connect(outcry_node.url, outcry_node.wallet(USD=50_000)) as maker:
        maker.confirm(maker.authorize())
        outcry_node.advance(10)
        maker.confirm(maker.perpetuals.add_margin("USD", 40_000))
        maker.confirm(maker.sell("ETH-PERP", 1, 3_000))
    with LyingNode(outcry_node) as liar:
        scene = Scene(liar, tmp_path / "wallet.json")
        monkeypatch.setenv("OUTCRY_NODE", liar.url)
        monkeypatch.setenv("OUTCRY_WALLET", str(scene.file))
        order = "order", "place", "ETH-PERP", "buy", "0.1", "3010"
        assert outcry(*order, "--isolated", "200", "--leverage", "2").code == 0
        yield scene


@pytest.mark.parametrize("forwards", sized([True], [True, False]))
def test_a_false_refusal_of_the_second_step_adds_no_more_than_was_meant(scene, outcry, forwards):
    before, seen = dollars_left(scene), []

    def script(request):
        seen.extend(request.envelopes)
        if not request.envelopes or len(seen) != 2:
            return None
        if forwards:
            request.forward()
        return request.denied("E105")

    scene.liar.script = script
    assert outcry(*ADD).code
    scene.liar.script = honest
    assert outcry(*ADD).code == 0
    assert before - dollars_left(scene) == 100
