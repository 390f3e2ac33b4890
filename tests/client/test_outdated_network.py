"""The SDK reads a network that runs an earlier protocol, and signs nothing for it."""

from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from outcry import NetworkOutdated
from outcry.client.synchronous import Trader
from outcry.client.transport.http import Nodes
from outcry.primitives.protocol_versions import PROTOCOL_VERSION


@pytest.fixture
def reported(monkeypatch):
    """The `version` that statuses have, and how many of them were read."""
    reported, get = SimpleNamespace(version=PROTOCOL_VERSION - 1, statuses=0), Nodes.get

    async def with_version(nodes, path, *others, **parameters):
        found = await get(nodes, path, *others, **parameters)
        if path != "/v1/status":
            return found
        reported.statuses += 1
        return replace(found, protocol=replace(found.protocol, version=reported.version))

    monkeypatch.setattr(Nodes, "get", with_version)
    return reported


@pytest.mark.usefixtures("reported")
def test_an_outdated_network_is_read_and_gets_no_signature(outcry_node):
    warnings, wallet = [], outcry_node.wallet(USD=100)
    with Trader.connect(outcry_node.url, wallet, on_unsafe=warnings.append) as trader:
        assert sum(one.free for one in trader.balances()) == 100 * 10**6
        for call in (
            trader.authorize,
            trader.cancel_all,
            lambda: trader.buy("XOM-USD", 10, 1),
            lambda: trader.withdraw("USD", 10),
        ):
            with pytest.raises(NetworkOutdated, match=r"release 0\.4\.0 until .* have upgraded"):
                call()
        assert trader.statistics().envelopes_sent == 0
    assert ["have upgraded" in warning for warning in warnings] == [True]


@pytest.mark.long
def test_a_trader_goes_on_after_the_upgrade_and_asks_no_more(outcry_node, reported, monkeypatch):
    monkeypatch.setattr("outcry.client.envelopes.submission.HEIGHT_AGE_S_MAX", 3_600)
    with Trader.connect(outcry_node.url, outcry_node.wallet(USD=100)) as trader:
        reported.version = PROTOCOL_VERSION
        trader.confirm(trader.authorize())
        trader.sign([trader.order("XOM-USD", "buy", 10, 1)])
        reported.version, reported.statuses = 1, 0
        trader.sign([trader.order("XOM-USD", "buy", 10, 1)])
    assert reported.statuses == 0
