"""Commands with a person's wallet, and what they have paid to it."""

import json
from decimal import Decimal
from unittest.mock import patch

import pytest

from outcry.client import NodeUnreachable
from outcry.client.transport.http import Nodes
from outcry.client.unwinding.plans import TRANSIT


@pytest.fixture
def run(node, outcry, monkeypatch, tmp_path):
    """Run a command with a trader's wallet; returns its JSON, or else all that it printed."""
    monkeypatch.setenv("OUTCRY_NODE", node.url)
    monkeypatch.setenv("OUTCRY_EVM", node.evm)

    def command(trader, line, code=0):
        if not (tmp_path / "outcry-wallet.json").exists():
            trader.wallet.save("outcry-wallet.json", "secret", light=True)
        done = outcry(*line.split())
        assert done.code == code, done.out + done.err
        return json.loads(done.out) if "--json" in line else done.out + done.err

    return command


def on_chain(trader, symbol):
    number, token = trader.known_tokens.find(symbol)
    units = trader.chain.token_balance(number) // trader.known_tokens.contracts[number].scale
    return Decimal(units).scaleb(-token.decimals)


async def unreachable(*_, **_named):
    """Stands in for a call whose node does not answer."""
    raise NodeUnreachable("the node", "no answer")


def places(trader):
    return {row.place for row in trader.holdings(trader.address).holdings} - {TRANSIT}


def without_holdings(fault):
    """A context in which nodes answer a request for holdings with this fault."""

    async def get(nodes, path, *given, _get=Nodes.get, **named):
        if path.endswith("/holdings"):
            raise fault
        return await _get(nodes, path, *given, **named)

    return patch.object(Nodes, "get", get)
