"""The commands with which operators admit a candidate, on a running node."""

import pytest

from outcry.client.synchronous import Trader
from outcry.node.keys import create_keys
from outcry.testing import local_node
from tests.features.tokens.journey import operators

EPOCH_S = 86_400  # of a local node


@pytest.mark.long
def test_a_candidate_is_elected_only_after_its_admission(outcry, tmp_path):
    def vote(*words):
        return outcry("vote", *words, "--wallet", "operator", "--node", node.url)

    with (
        local_node(folder := tmp_path / "network", realtime=True) as node,
        Trader.connect(node.url, node.wallet(XOM=20_000)) as eve,
    ):
        operators(folder)[0].save("operator", "secret", light=True)
        assert vote("admission", "required").code == 0
        early = vote("validator", eve.wallet.address)
        assert (early.code, "E196" in early.err) == (1, True)

        eve.confirm(eve.validators.authorize_staking())
        keys = create_keys().prove(eve.genesis.network_id(), eve.wallet.account, "eve", "")
        eve.confirm(eve.validators.join(keys, 10_000))
        node.advance(1.25 * EPOCH_S, step=EPOCH_S / 8)
        waiting = eve.validators.get("eve")
        assert (waiting.awaits_admission, waiting.power_next) == (True, 0)
        assert f"outcry vote validator {waiting.operator}" in waiting.reason

        assert vote("validator", eve.wallet.address).code == 0
        assert eve.validators.get("eve").reason == "attests until the ballots elect it"
        node.advance(1.25 * EPOCH_S, step=EPOCH_S / 8)
        assert eve.validators.get("eve").status == "entering"
