"""`margin add --market` has two steps, and a repetition does each of them once."""

import pytest

from outcry.client.synchronous import Trader
from tests.client.envelopes.test_payments import Scene, dollars_left
from tests.lying.proxy import LyingNode, honest

ADD = "margin", "add", "100", "USD", "--market", "ETH-PERP"


@pytest.mark.long
@pytest.mark.parametrize("forwards", [True, False])
def test_a_false_refusal_of_the_second_step_adds_no_more_than_was_meant(
    outcry_node, outcry, tmp_path, monkeypatch, forwards
):
    with Trader.connect(outcry_node.url, outcry_node.wallet(USD=50_000)) as maker:
        maker.confirm(maker.authorize())
        outcry_node.advance(10)
        maker.confirm(maker.perpetuals.add_margin("USD", 40_000))
        maker.confirm(maker.sell("ETH-PERP", 1, 3_000))
    with LyingNode(outcry_node) as liar:
        scene, seen = Scene(liar, tmp_path / "wallet.json"), []
        monkeypatch.setenv("OUTCRY_NODE", liar.url)
        monkeypatch.setenv("OUTCRY_WALLET", str(scene.file))
        order = "order", "place", "ETH-PERP", "buy", "0.1", "3010"
        assert outcry(*order, "--isolated", "200", "--leverage", "2").code == 0
        before = dollars_left(scene)

        def script(request):
            seen.extend(request.envelopes)
            if not request.envelopes or len(seen) != 2:
                return None
            if forwards:
                request.forward()
            return request.denied("E105")

        liar.script = script
        assert outcry(*ADD).code
        liar.script = honest
        assert outcry(*ADD).code == 0
        assert before - dollars_left(scene) == 100
