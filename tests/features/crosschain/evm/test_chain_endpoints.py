"""The error for endpoints that are away."""

import socket
from contextlib import aclosing

import pytest
from msgspec.structs import replace

from outcry.client import Wallet
from outcry.evm import failover
from outcry.features.crosschain.client.chains.faults import TooFewEndpoints
from outcry.features.crosschain.client.chains.settings import open_chain


@pytest.mark.long
async def test_an_endpoint_that_is_away_is_named_once(dev_chain, monkeypatch):
    monkeypatch.setattr(failover, "ROUND_PAUSE_S", 0)
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        port = f":{closed.getsockname()[1]}"
        endpoints = dev_chain.settings.endpoints[0], f"http://127.0.0.1{port}"
        settings = replace(dev_chain.settings, endpoints=endpoints)
        async with aclosing(open_chain(settings, Wallet.create())) as chain:
            with pytest.raises(TooFewEndpoints) as caught:
                await chain.balance(chain.address, "")
    assert str(caught.value).count(port) == 1, str(caught.value)
