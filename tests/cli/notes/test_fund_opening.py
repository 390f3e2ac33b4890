"""Operators deploy a factory, and open funds only with a genuine one."""

import pytest

from outcry.client.synchronous import Viewer
from outcry.features.funds.types.errors import FundRefused
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.faults import FactoryUnfit
from tests.features.tokens.journey import operators


@pytest.mark.long
def test_a_fund_opens_once_for_a_range_and_only_with_a_genuine_factory(network, trade, make_wallet):
    [operator] = operators(network.local.log.parents[2])
    operator.save("outcry-wallet.json", "secret", light=True)
    factory = trade("fund", "deploy-factory", "--wallet", make_wallet("ann"), "--json")["factory"]
    opening = "fund", "open", "XOM-USD", "--factory"
    with Viewer.connect(network.url) as viewer:
        for other in (operator.address, checksum_address(viewer.genesis.vault)):
            assert FactoryUnfit.code in trade(*opening, other, code=1).err
        trade(*opening, factory, "--around", "3")
        for price in ("3", "inf"):
            assert FundRefused.code in trade(*opening, factory, "--around", price, code=1).err
        [fund] = viewer.funds.all()
        bounds = (viewer.liquidity.price_at(fund.market, one) for one in (fund.lower, fund.upper))
        low, high = map(float, bounds)
    assert 1.4 * low < 3 < high / 1.4
    assert high / low == pytest.approx(4, rel=0.01)
