"""Operators deploy a factory, and open funds only with a genuine one."""

import pytest

from outcry.features.funds.types.errors import FundRefused
from outcry.settlement.faults import FactoryUnfit
from tests.features.tokens.journey import operators

VAULT = True


@pytest.mark.long
def test_a_fund_opens_once_for_a_range_and_only_with_a_genuine_factory(node, run, alice):
    [operator] = operators(node.log.parents[2])
    operator.save("operator.json", "secret", light=True)
    node.mint(alice.address)
    factory = run(f"fund deploy-factory --evm {node.evm} --json")["factory"]
    opening = f"fund open XOM-USD --wallet operator.json --evm {node.evm} --factory"
    for other in (alice.address, alice.genesis.vault):
        assert FactoryUnfit.code in run(f"{opening} 0x{other.hex()} --around 3", code=1)
    run(f"{opening} {factory} --around 3")
    for price in ("3", "inf"):
        assert FundRefused.code in run(f"{opening} {factory} --around {price}", code=1)
    _, fund = alice.funds.all()
    bounds = (alice.liquidity.price_at(fund.market, one) for one in (fund.lower, fund.upper))
    low, high = map(float, bounds)
    assert 1.4 * low < 3 < high / 1.4
    assert high / low == pytest.approx(4, rel=0.01)
