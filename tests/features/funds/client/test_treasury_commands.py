"""`outcry fund treasury` with one signer."""

import pytest

from outcry.features.funds.client.faults import NoRebalancing
from tests.features.tokens.journey import operators


@pytest.mark.long
def test_a_treasury_is_appointed_allocates_and_rebalances(node, run, alice):
    assert "no treasury" in run("fund treasury show")
    assert NoRebalancing.code in run("fund treasury rebalance", 1)
    assert "E974" in run("fund treasury allocate 192 1000 --stake 1", 1)
    operators(node.log.parents[2])[0].save("operator.json", "secret", light=True)
    run(f"fund treasury appoint {alice.wallet.address} --wallet operator.json")
    run("fund treasury allocate 192 1000 --stake 1 --dollars 500")
    assert "1 XOM + 500 USD" in run("fund treasury show")
    assert "no order is needed" in run("fund treasury rebalance")
    run("fund treasury release 192 1000")
    assert run("fund treasury show --json")["allocations"] == []
    for target in (47, 50):
        rebalance = f"fund treasury rebalance --target {target} --slippage 5"
        run(run(rebalance).partition("proposal: outcry ")[2].splitlines()[0])
        assert abs(run(f"{rebalance} --json")["ratio_ppm"] - target * 10_000) < 10_000
